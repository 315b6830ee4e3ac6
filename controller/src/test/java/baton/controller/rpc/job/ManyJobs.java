package baton.controller.rpc.job;

import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.dispatch.HandTime;
import baton.controller.dispatch.LocalLog;
import baton.controller.fault.FaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.JobText;
import baton.controller.leader.JobStream;
import baton.controller.leader.LeaderLoops;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.machine.ControllerProcess;
import baton.controller.query.Requester;
import baton.controller.replication.proposal.CommitOutcome;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * A program in which jobs come, run and are forgotten, some hundred at a time, under a controller
 * that leads and one that follows. In the end it names the classes of which there are more than
 * after the first jobs: as many jobs are known then, none.
 */
final class ManyJobs {
  /** So many instances more may be chance, such as what is kept up to a number. */
  private static final long CHANCE = 3000;

  private static final BlobId SCRIPT = BlobId.of("aa");
  private final HandTime time = new HandTime();
  private final LocalLog log = new LocalLog(time);
  private final Quarantine quarantine = new Quarantine(new Fatal(), time::monotonicNanos);
  private final Controller leader = new Controller(log);
  private final Controller follower = new Controller(new Following());

  private ManyJobs() {
    log.put(SCRIPT, JobText.ofScript("#!/bin/sh\n"));
    JobStream.start(time.now()).forEach(log::apply);
  }

  /** The argument is how many jobs there are to be. */
  public static void main(String[] arguments) throws JMException {
    int jobs = Integer.parseInt(arguments[0]);
    ManyJobs cluster = new ManyJobs();
    cluster.live(jobs / 10);
    Map<String, Long> before = instances();
    cluster.live(jobs - jobs / 10);
    Map<String, Long> after = instances();
    after.forEach((type, count) -> {
      long more = count - before.getOrDefault(type, 0L);
      if (more > CHANCE) {
        System.out.println(more + " more of " + type);
      }
    });
    System.out.println("ended " + cluster.log.state().facts().completed());
  }

  private void live(int jobs) {
    for (int done = 0; done < jobs; done += JobStream.AT_ONCE) {
      for (int i = 0; i < JobStream.AT_ONCE; i++) {
        log.apply(JobStream.submission(SCRIPT, time.now()).build());
      }
      work();
      ask();
      for (Job job : log.state().jobs().values()) {
        if (job.state() != JobState.RUNNING) {
          throw new IllegalStateException(job.toString());
        }
        log.apply(JobStream.end(job, time.now()));
      }
      work();
      time.pass(Duration.ofSeconds(4));
      work();
      if (!log.state().jobs().isEmpty() || !log.state().effects().isEmpty()) {
        throw new IllegalStateException("left over: " + log.state().jobs().values());
      }
      // the log is no part of what is looked at
      log.commands().clear();
    }
  }

  private void work() {
    int done = 1;
    while (done > 0) {
      done = leader.loops.work() + follower.loops.work();
    }
  }

  private void ask() {
    for (Release release : List.of(Release.V22_05, Release.V24_11)) {
      Requester requester = new Requester(Uid.of(2001), Gid.of(100), false, release, 0, time.now());
      leader.answers.all(log.state(), requester, bytes -> {});
      follower.answers.all(log.state(), requester, bytes -> {});
    }
  }

  /** Live instances by class, after a collection. */
  private static Map<String, Long> instances() throws JMException {
    String histogram =
        (String)
            ManagementFactory.getPlatformMBeanServer()
                .invoke(
                    new ObjectName("com.sun.management:type=DiagnosticCommand"),
                    "gcClassHistogram",
                    new Object[] {new String[0]},
                    new String[] {String[].class.getName()});
    Map<String, Long> counts = new TreeMap<>();
    for (String line : histogram.split("\n", -1)) {
      String[] words = line.trim().split("\\s+", -1);
      if (words.length >= 4 && words[0].endsWith(":")) {
        counts.put(words[3], Long.parseLong(words[1]));
      }
    }
    return counts;
  }

  /** What a controller has in memory beside the state. */
  private final class Controller {
    private final LeaderLoops loops;
    private final JobInfoCache answers =
        new JobInfoCache(() -> null, 128L << 20, 256L << 20, quarantine);

    Controller(ClusterLog seen) {
      loops = new LeaderLoops(seen, time, quarantine);
      loops.follow(log::follow);
    }
  }

  /** The log as a controller has it that does not lead. */
  private final class Following implements ClusterLog {
    @Override
    public CompletionStage<CommitOutcome<Reply>> submit(Command command) {
      throw new IllegalStateException("it does not lead: " + command);
    }

    @Override
    public CompletionStage<CommitOutcome<Reply>> propose(Command command, Duration patience) {
      return submit(command);
    }

    @Override
    public ClusterState state() {
      return log.state();
    }

    @Override
    public boolean isLeader() {
      return false;
    }

    @Override
    public boolean mayAct(Runnable then) {
      return false;
    }

    @Override
    public Instant now() {
      return log.now();
    }

    @Override
    public ControllerProcess self() {
      return log.self();
    }

    @Override
    public CompletionStage<Boolean> hasEnded(ControllerProcess process) {
      return CompletableFuture.completedStage(false);
    }

    @Override
    public Optional<byte[]> blob(BlobId id) {
      return log.blob(id);
    }
  }

  /** Nothing may go wrong here. */
  private static final class Fatal implements FaultHandler {
    @Override
    public void fatal(String what, Throwable cause) {
      throw new IllegalStateException(what, cause);
    }

    @Override
    public void report(String what, Throwable cause) {
      throw new IllegalStateException(what, cause);
    }
  }
}
