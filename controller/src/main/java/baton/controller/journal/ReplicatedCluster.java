package baton.controller.journal;

import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.command.ImportState;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateCrontab;
import baton.controller.fault.Failure;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobCompRecord;
import baton.controller.replication.state.Applied;
import baton.controller.replication.state.ReplicatedState;
import baton.controller.snapshot.BlobStore;
import baton.protocol.buffer.WireException;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** The cluster as the replicated log sees it: commands and states as bytes. Stateless. */
public final class ReplicatedCluster implements ReplicatedState<ClusterState, Reply, Delta> {
  private final BiFunction<ClusterState, Command, Outcome> rules;

  public ReplicatedCluster() {
    this(StateMachine::apply);
  }

  /**
   * @param rules what carries a command out: the state machine, or one with a bug that was planted
   */
  public ReplicatedCluster(BiFunction<ClusterState, Command, Outcome> rules) {
    this.rules = rules;
  }

  /** Every log begins in the first format: members that are there may know no other. */
  @Override
  public ClusterState initial() {
    ClusterState empty = ClusterState.empty();
    return empty.with(empty.facts().toBuilder().format(Format.V1).build());
  }

  /**
   * Applies a command. One whose rule throws is refused, and costs nobody but who submitted it: the
   * state is a value and as it was, and every replica comes to the same exception (ADR 0004).
   *
   * @throws WireException if it is a later Baton's, which other members may know
   */
  @Override
  public Applied<ClusterState, Reply, Delta> apply(ClusterState state, byte[] bytes) {
    Command command = null;
    try {
      command = CommandCodec.decode(bytes);
      Outcome outcome = rules.apply(state, command);
      return new Applied<>(
          outcome.next(),
          outcome.reply(),
          outcome.delta(),
          blobs(command, outcome.reply()),
          null,
          outcome.passedOver());
    } catch (RuntimeException e) {
      if (command == null
          && e instanceof WireException unreadable
          && CommandCodec.isOfLaterBaton(unreadable)) {
        throw e;
      }
      return failed(state, command == null ? "command" : command.getClass().getSimpleName(), e);
    }
  }

  private static Applied<ClusterState, Reply, Delta> failed(
      ClusterState state, String command, RuntimeException cause) {
    Outcome refused = StateMachine.failed(state);
    long number = refused.next().facts().commandsApplied();
    return new Applied<>(
        refused.next(),
        refused.reply(),
        refused.delta(),
        Map.of(),
        new Applied.Refusal(number, command, cause),
        List.of());
  }

  /** What a command brings, and the state knows by name only. */
  private static Map<BlobId, byte[]> blobs(Command command, Reply reply) {
    if (command instanceof ImportState part && reply instanceof Reply.Accepted) {
      return named(part.blobs());
    }
    if (!(reply instanceof Reply.JobAccepted || reply instanceof Reply.CrontabAccepted)) {
      return Map.of();
    }
    Map<BlobId, byte[]> blobs = new HashMap<>();
    if (command instanceof SubmitJob submit) {
      add(submit, blobs);
    } else if (command instanceof SubmitHetJob submit) {
      submit.components().forEach(component -> add(component, blobs));
    } else if (command instanceof UpdateCrontab update) {
      update.entries().forEach(entry -> add(entry, blobs));
    }
    return Collections.unmodifiableMap(blobs);
  }

  private static Map<BlobId, byte[]> named(List<Bytes> contents) {
    Map<BlobId, byte[]> blobs = new HashMap<>();
    for (Bytes content : contents) {
      byte[] bytes = content.toByteArray();
      blobs.put(BlobStore.idOf(bytes), bytes);
    }
    return blobs;
  }

  private static void add(SubmitJob submit, Map<BlobId, byte[]> blobs) {
    if (submit.script() != null && submit.request().script() != null) {
      blobs.put(submit.request().script(), submit.script().toByteArray());
    }
    if (submit.environment() != null && submit.request().environment() != null) {
      blobs.put(submit.request().environment(), submit.environment().toByteArray());
    }
  }

  @Override
  public List<Failure> write(ClusterState state, OutputStream out) throws IOException {
    return StateCodec.write(state, out);
  }

  @Override
  public ClusterState read(InputStream in) throws IOException {
    return StateCodec.read(in);
  }

  @Override
  public Iterable<BlobId> blobs(ClusterState state) {
    List<BlobId> blobs = new ArrayList<>();
    for (Job job : state.jobs().values()) {
      if (job.request().script() != null) {
        blobs.add(job.request().script());
      }
      if (job.request().environment() != null) {
        blobs.add(job.request().environment());
      }
    }
    for (JobCompRecord record : state.jobCompRecords().values()) {
      if (record.script() != null) {
        blobs.add(record.script());
      }
    }
    state.facts().savedFiles().forEach(file -> blobs.addAll(file.chunks()));
    blobs.addAll(state.facts().broughtContents());
    return blobs;
  }

  @Override
  public boolean knowsPacks(ClusterState state) {
    return state.facts().format().atLeast(Format.V5);
  }
}
