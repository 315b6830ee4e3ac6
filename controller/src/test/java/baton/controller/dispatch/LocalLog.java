package baton.controller.dispatch;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.Command;
import baton.controller.command.LaunchesSending;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.CommandCodec;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.EffectId;
import baton.controller.model.machine.ControllerProcess;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.controller.snapshot.LogPosition;
import baton.protocol.error.SlurmError;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** A log of one member without disk: commands go through their bytes and are applied at once. */
public final class LocalLog implements ClusterLog {
  private final TimeSource time;
  private final List<StateFollower<ClusterState, Delta>> followers = new ArrayList<>();
  private final Map<BlobId, byte[]> blobs = new HashMap<>();
  private final List<Command> commands = new ArrayList<>();
  private final List<Command> failed = new ArrayList<>();
  private ClusterState state = ClusterState.empty();
  private boolean leading = true;
  private BooleanSupplier proven = () -> true;
  private boolean refusing;
  private Predicate<Command> failing = command -> false;
  private Function<Command, List<EffectId>> passingOver = command -> List.of();
  private UnaryOperator<ClusterState> shown = UnaryOperator.identity();
  private Predicate<ControllerProcess> ended = process -> false;
  private long starts = 1;
  private ControllerProcess self = ControllerProcess.of("alone", starts);
  private long index;
  private long lostConnections;

  public LocalLog(TimeSource time) {
    this.time = time;
  }

  public void follow(StateFollower<ClusterState, Delta> follower) {
    followers.add(follower);
    follower.loaded(new StateAt<>(state, new LogPosition(1, index)));
  }

  void forgetFollowers() {
    followers.clear();
  }

  /** Which commands cannot be carried out, as if applying them threw. */
  public void fail(Predicate<Command> which) {
    failing = which;
  }

  /** How those who ask are shown the state: with a record that nobody expects. */
  public void show(UnaryOperator<ClusterState> view) {
    shown = view;
  }

  /** Whether whatever is submitted is refused, as where the log has no room. */
  public void refuse(boolean all) {
    refusing = all;
  }

  public void lead(boolean leads) {
    leading = leads;
  }

  /** Whether a majority has said lately that this replica leads. */
  public void prove(boolean lead) {
    proven = () -> lead;
  }

  /** As {@link #prove(boolean)}, asked each time. */
  void prove(BooleanSupplier lead) {
    proven = lead;
  }

  public void put(BlobId id, byte[] content) {
    blobs.put(id, content);
  }

  /** Those that could not be carried out. */
  public List<Command> failed() {
    return failed;
  }

  public List<Command> commands() {
    return commands;
  }

  public Reply apply(Command command) {
    Command decoded = CommandCodec.decode(CommandCodec.encode(command, state));
    if (!decoded.equals(command)) {
      throw new AssertionError(command + " became " + decoded);
    }
    Outcome outcome = Fixture.sound(StateMachine.apply(state, decoded));
    state = outcome.next();
    commands.add(command);
    index++;
    StateAt<ClusterState> at = new StateAt<>(state, new LogPosition(1, index));
    followers.forEach(follower -> follower.changed(at, List.of(outcome.delta())));
    return outcome.reply();
  }

  @Override
  public CompletionStage<CommitOutcome<Reply>> submit(Command command) {
    if (refusing) {
      return CompletableFuture.completedStage(
          CommitOutcome.refused(CommitOutcome.Refusal.OVERLOADED));
    }
    if (failing.test(command)) {
      failed.add(command);
      return CompletableFuture.completedStage(
          new CommitOutcome.Committed<>(
              new LogPosition(1, index), new Reply.Rejected(SlurmError.ESLURM_INTERNAL, "a bug")));
    }
    List<EffectId> left = passingOver.apply(command);
    Reply reply = apply(left.isEmpty() ? command : without((LaunchesSending) command, left));
    return CompletableFuture.completedStage(
        new CommitOutcome.Committed<>(
            new LogPosition(1, index), left.isEmpty() ? reply : new Reply.InPart(left)));
  }

  private static Command without(LaunchesSending command, List<EffectId> left) {
    List<EffectId> marked =
        command.effects().stream().filter(effect -> !left.contains(effect)).toList();
    return command.toBuilder().effects(marked).build();
  }

  /** Carries marks of launches out without some, as if there were a bug. */
  public void passOver(Function<Command, List<EffectId>> some) {
    passingOver = some;
  }

  @Override
  public ClusterState state() {
    return shown.apply(state);
  }

  @Override
  public boolean isLeader() {
    return leading;
  }

  @Override
  public CompletionStage<CommitOutcome<Reply>> propose(Command command, Duration patience) {
    return submit(command);
  }

  @Override
  public boolean mayAct(Runnable then) {
    return leading && proven.getAsBoolean();
  }

  @Override
  public Instant now() {
    return time.now();
  }

  /** Another process of this member runs from now on, and leads with the same log. */
  public void startAnew() {
    self = ControllerProcess.of("alone", ++starts);
  }

  /** Whether a process that was of another member is known to have ended. */
  public void end(Predicate<ControllerProcess> which) {
    ended = which;
  }

  @Override
  public ControllerProcess self() {
    return self;
  }

  @Override
  public CompletionStage<Boolean> hasEnded(ControllerProcess process) {
    return CompletableFuture.completedStage(ended.test(process));
  }

  /** Another controller dies, and this one goes on leading. */
  public void loseFollower() {
    lostConnections++;
  }

  @Override
  public long lostConnections() {
    return lostConnections;
  }

  @Override
  public Optional<byte[]> blob(BlobId id) {
    return Optional.ofNullable(blobs.get(id));
  }
}
