package baton.controller.sim;

import baton.controller.apply.Fixture;
import baton.controller.check.Auditor;
import baton.controller.dispatch.dbd.DbdSession;
import baton.controller.dispatch.dbd.FakeSlurmdbd;
import baton.controller.dispatch.dbd.Slurmdbd;
import baton.controller.journal.ClusterLog;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Parameter;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.message.DbdJobComplete;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.DbdMessages;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The cluster has a slurmdbd, and sending the start of a certain job to it throws. slurmdbd must
 * hear of the end of every job all the same.
 */
final class RecordsThrow implements Plant {
  private final FakeSlurmdbd slurmdbd = new FakeSlurmdbd();
  private final Set<JobId> ended = new LinkedHashSet<>();
  private boolean mended;
  private int leftOut;

  @Override
  public ClusterConfig config(ClusterConfig sound) {
    List<Parameter> parameters = new ArrayList<>(sound.parameters());
    parameters.add(Fixture.SLURMDBD);
    return sound.toBuilder().parameters(parameters).build();
  }

  @Override
  public Optional<Slurmdbd> slurmdbd() {
    return Optional.of(() -> new Throwing(slurmdbd.connect()));
  }

  /** Notes jobs while they are there: the cluster forgets them before it comes to rest. */
  @Override
  public ClusterLog logOf(String role, ClusterLog log) {
    if (!role.equals("slurmdbd")) {
      return log;
    }
    return new WrappedLog(log) {
      @Override
      public ClusterState state() {
        ClusterState state = log.state();
        for (Job job : state.jobs().values()) {
          if (JobLifecycle.isCompleted(job)) {
            ended.add(job.id());
          }
        }
        leftOut = Math.max(leftOut, (int) state.facts().dbdMessagesRefused());
        return state;
      }
    };
  }

  @Override
  public void judge(Auditor auditor) {
    Set<JobId> untold = new LinkedHashSet<>(ended);
    for (Message message : slurmdbd.told) {
      if (message.body() instanceof DbdJobComplete end) {
        untold.remove(end.jobId());
      }
    }
    if (!untold.isEmpty()) {
      auditor.found("accounting", "slurmdbd has not heard of the end of " + untold);
    }
  }

  @Override
  public void mend() {
    mended = true;
  }

  @Override
  public int named() {
    return leftOut;
  }

  private final class Throwing implements DbdSession {
    private final DbdSession sound;

    Throwing(DbdSession sound) {
      this.sound = sound;
    }

    @Override
    public Bytes call(Bytes message) throws IOException {
      if (!mended && isPoisoned(message)) {
        throw new IllegalStateException("planted");
      }
      return sound.call(message);
    }

    private boolean isPoisoned(Bytes message) throws IOException {
      Object body = read(message).body();
      if (body instanceof DbdMessages several) {
        for (Bytes one : several.messages()) {
          if (isPoisoned(one)) {
            return true;
          }
        }
      }
      return body instanceof DbdJobStart start && start.jobId().equals(ContainedPlants.POISONED);
    }

    @Override
    public Release release() {
      return sound.release();
    }

    @Override
    public boolean isOpen() {
      return sound.isOpen();
    }

    @Override
    public void close() {
      sound.close();
    }
  }
}
