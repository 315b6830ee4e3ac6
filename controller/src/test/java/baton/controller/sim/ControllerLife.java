package baton.controller.sim;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.AdoptFormat;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.fault.FaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterClock;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.CommandCodec;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.NodeName;
import baton.controller.model.machine.ControllerProcess;
import baton.controller.replication.SimulatedProposals;
import baton.controller.replication.SimulatedProposals.LeaderNow;
import baton.controller.replication.SimulatedProposals.Sent;
import baton.controller.replication.SimulatedProposals.Taken;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.replication.state.Applied;
import baton.controller.replication.state.ReplicatedState;
import baton.controller.replication.state.StateAt;
import baton.controller.replication.state.StateFollower;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.node.SlurmdHandlers;
import baton.controller.sim.Timeline.Actor;
import baton.controller.snapshot.LogPosition;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One life of a controller: its replica, its agents and its handlers, all of them production's. */
final class ControllerLife
    implements ClusterLog, RaftMember.Surroundings, SimulatedProposals.Threads, FaultHandler {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final int ENTRIES_KEPT = 20;
  private static final long LOOK_AGAIN = 5 * Timeline.MILLI;

  private record Key(long client, long number) {}

  private final ControllerMachine machine;
  private final ControllerMachine.World world;
  private final Actor process;
  private final ControllerProcess self;
  private final Chance chance;
  private final Quarantine quarantine;
  private final ClusterClock clusterClock;
  private final ReplicatedState<ClusterState, Reply, Delta> replicated;
  private final SimulatedProposals<Reply> proposals;
  private final Map<Key, Long> known = new HashMap<>();
  private final Map<Long, List<Consumer<Taken>>> waiting = new HashMap<>();
  private final List<StateFollower<ClusterState, Delta>> followers = new ArrayList<>();
  private final HandlerTable handlers;
  private final Agents agents;
  private final RaftMember raft;
  private final Proof proof;
  private StateAt<ClusterState> published;
  private List<Delta> deltas = new ArrayList<>();
  private boolean deliveryPlanned;
  private long newsNanos;
  private boolean configured;
  private boolean othersLed;
  private boolean starting = true;

  ControllerLife(ControllerMachine machine, Actor process, long number, Chance chance) {
    this.machine = machine;
    this.world = machine.world();
    this.proof = new Proof(this);
    this.process = process;
    this.self = ControllerProcess.of(machine.name(), number);
    this.quarantine = new Quarantine(this, machine.clock()::monotonicNanos);
    this.chance = chance;
    this.clusterClock = new ClusterClock(machine.clock());
    this.replicated = world.replicated(machine.clock());
    this.published = load(machine.disk().snapshot());
    this.proposals = new SimulatedProposals<>(chance.bits(), this::leaderNow, this::send, this);
    this.raft =
        new RaftMember(
            machine.id(), world.shape().controllers(), machine.disk(), this, chance.of("raft"));
    this.agents = new Agents(this, world.plant().log(this), followers::add);
    agents.start();
    HandlerTable.Builder table = HandlerTable.builder();
    new SlurmdHandlers(this, clusterClock, () -> PATIENCE, () -> Fixture.NODE_LINES)
        .register(table);
    if (world.shape().hasSteps()) {
      StepRequests.register(this, clusterClock, table);
    }
    this.handlers = table.build(this::pass, quarantine);
    this.starting = false;
    feed(() -> followers.forEach(follower -> follower.loaded(published)));
  }

  ControllerMachine machine() {
    return machine;
  }

  Actor process() {
    return process;
  }

  Quarantine quarantine() {
    return quarantine;
  }

  Chance chance() {
    return chance;
  }

  TimeSource clock() {
    return machine.clock();
  }

  RaftMember raft() {
    return raft;
  }

  StateAt<ClusterState> published() {
    return published;
  }

  /** A node says that a launch came twice. */
  void doubtLaunch(NodeName node, Duration wait) {
    agents.doubtLaunch(node, wait);
  }

  /** Answers slurmd, slurmstepd and requests about steps. */
  CompletionStage<Answer> handle(Request request) {
    return handlers.handle(request);
  }

  /**
   * As long as there is no configuration nobody is answered, and nobody before this controller
   * knows all that was committed when it was asked (ADR 0035).
   */
  private CompletionStage<Answer> pass(Request request, Supplier<CompletionStage<Answer>> handle) {
    CompletableFuture<Boolean> current = new CompletableFuture<>();
    long deadline = world.timeline().now() + PATIENCE.toNanos();
    awaitApplied(world.auditor().newestIndex(), deadline, current);
    return current.thenCompose(known ->
        known && !state().nodes().isEmpty()
            ? handle.get()
            : CompletableFuture.completedStage(Answer.none()));
  }

  private void awaitApplied(long index, long deadline, CompletableFuture<Boolean> current) {
    boolean known = published.position().index() >= index;
    if (known || world.timeline().now() > deadline) {
      current.complete(known);
    } else {
      world.timeline().after(LOOK_AGAIN, process, () -> awaitApplied(index, deadline, current));
    }
  }

  // --- the log as the rest of a controller sees it ---

  @Override
  public CompletionStage<CommitOutcome<Reply>> submit(Command command) {
    return proposals.submit(CommandCodec.encode(command, state()));
  }

  @Override
  public CompletionStage<CommitOutcome<Reply>> propose(Command command, Duration patience) {
    return proposals.propose(CommandCodec.encode(command, state()), patience);
  }

  /** What a client asks for. */
  CompletionStage<CommitOutcome<Reply>> propose(Command command) {
    return propose(command, PATIENCE);
  }

  @Override
  public boolean mayAct(Runnable then) {
    return proof.isFresh(then);
  }

  @Override
  public ClusterState state() {
    return published.state();
  }

  @Override
  public boolean isLeader() {
    return raft != null && raft.leads();
  }

  @Override
  public Instant now() {
    return clusterClock.timeAfter(state());
  }

  @Override
  public ControllerProcess self() {
    return self;
  }

  /** As in production: nobody listens where it did, or another process answers. */
  @Override
  public CompletionStage<Boolean> hasEnded(ControllerProcess other) {
    if (other.member().equals(self.member())) {
      return CompletableFuture.completedStage(!other.equals(self));
    }
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    ControllerMachine there = world.controllers().get(other.member().charAt(1) - '1');
    if (there.isOff()) {
      return CompletableFuture.completedStage(false);
    }
    world
        .network()
        .<ControllerProcess>ask(
            machine.id(),
            process,
            there.id(),
            there::listener,
            answer -> answer.accept(there.life().self()),
            answered ->
                ended.complete(
                    answered instanceof Network.Answered.Told<ControllerProcess> told
                        ? !told.answer().equals(other)
                        : ((Network.Answered.Failed<ControllerProcess>) answered).failure().reason()
                            == SendFailure.Reason.REFUSED));
    return ended;
  }

  @Override
  public Optional<byte[]> blob(BlobId id) {
    return Optional.ofNullable(machine.blobs().get(id));
  }

  // --- what is proposed on its way to who leads ---

  private LeaderNow leaderNow() {
    if (raft == null || raft.leader() < 0) {
      return new LeaderNow(null, -1, false);
    }
    boolean own = raft.leader() == machine.id();
    if (own && !raft.leads()) {
      return new LeaderNow(null, -1, false);
    }
    return new LeaderNow(ControllerMachine.nameOf(raft.leader()), raft.term(), own);
  }

  private void send(Sent sent, Consumer<Taken> told) {
    if (sent.own()) {
      take(sent, told);
      return;
    }
    int leader = sent.leader().charAt(1) - '1';
    ControllerMachine there = world.controllers().get(leader);
    world
        .network()
        .<Taken>ask(
            machine.id(),
            process,
            leader,
            there::listener,
            answer -> there.life().take(sent, answer),
            answered ->
                told.accept(
                    answered instanceof Network.Answered.Told<Taken> answer
                        ? answer.answer()
                        : Taken.NO_ANSWER));
  }

  /** An entry comes in; a repeat of one that is in the log waits for that. */
  private void take(Sent sent, Consumer<Taken> told) {
    if (!raft.leads()) {
      told.accept(Taken.NOT_LEADER);
      return;
    }
    Long there = known.get(new Key(sent.client(), sent.number()));
    if (there != null && there <= raft.appliedIndex()) {
      told.accept(Taken.YES);
      return;
    }
    if (there == null) {
      if (sent.own()) {
        proposals.loggedHere(sent.number());
      }
      there = machine.disk().lastIndex() + 1;
      known.put(new Key(sent.client(), sent.number()), there);
      waiting.computeIfAbsent(there, index -> new ArrayList<>()).add(told);
      raft.append(sent.client(), sent.number(), sent.frame());
    } else {
      waiting.computeIfAbsent(there, index -> new ArrayList<>()).add(told);
    }
  }

  // --- the replica ---

  private StateAt<ClusterState> load(Disk.Snapshot snapshot) {
    if (snapshot.position().index() < 0) {
      return new StateAt<>(replicated.initial(), LogPosition.BEFORE_FIRST);
    }
    try {
      ClusterState state = replicated.read(new ByteArrayInputStream(snapshot.state()));
      return new StateAt<>(state, snapshot.position());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void apply(Disk.Entry entry) {
    LogPosition position = new LogPosition(entry.term(), entry.index());
    known.put(new Key(entry.client(), entry.number()), entry.index());
    boolean counted =
        proposals.apply(
            entry.frame(),
            position,
            world.plant().checksStamps(),
            commands -> apply(commands, position));
    if (!counted) {
      published = new StateAt<>(published.state(), position);
      world.auditor().applied(position, List.of(), published.state());
    }
    List<Consumer<Taken>> answered = waiting.remove(entry.index());
    if (answered != null) {
      answered.forEach(told -> told.accept(Taken.YES));
    }
    if (entry.index() - machine.disk().snapshot().position().index()
        >= world.shape().snapshotEvery()) {
      machine.disk().snapshot(new Disk.Snapshot(position, bytes(published.state())), ENTRIES_KEPT);
    }
  }

  private List<Reply> apply(List<byte[]> commands, LogPosition position) {
    ClusterState state = published.state();
    List<Reply> replies = new ArrayList<>(commands.size());
    for (byte[] command : commands) {
      Applied<ClusterState, Reply, Delta> applied = replicated.apply(state, command);
      if (applied.refusal() != null) {
        report("a command is refused", applied.refusal().cause());
      }
      quarantine.failed(applied.passedOver());
      machine.blobs().putAll(applied.blobs());
      world.auditor().commandApplied(position, state, applied.next());
      if ((world.shape().savesPower()
              || world.shape().hasHetJobs()
              || world.shape().hasSteps()
              || world.shape().hasCtldScripts())
          && position.index() > world.auditor().newestIndex()) {
        NodeTrace.sayChanges(world.trace(), state, applied.next());
      }
      state = applied.next();
      replies.add(applied.reply());
      deltas.add(applied.delta());
    }
    published = new StateAt<>(state, position);
    world.auditor().applied(position, replies, state);
    planDelivery();
    return replies;
  }

  private byte[] bytes(ClusterState state) {
    try {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      quarantine.failed(replicated.write(state, out));
      return out.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void install(Disk.Snapshot snapshot) {
    published = load(snapshot);
    known.clear();
    deltas = new ArrayList<>();
    world.controllers().forEach(other -> machine.blobs().putAll(other.blobs()));
    proposals.skippedTo(snapshot.position().term());
    feed(() -> followers.forEach(follower -> follower.loaded(published)));
  }

  @Override
  public void leads(boolean leading) {
    world.trace().say(machine.name(), leading ? "leads" : "leads no more", "in", raft.term());
    if (leading) {
      long term = raft.term();
      feed(() -> followers.forEach(follower -> follower.leading(term)));
      configure();
    } else {
      List<List<Consumer<Taken>>> all = List.copyOf(waiting.values());
      waiting.clear();
      known.values().removeIf(index -> index > raft.appliedIndex());
      all.forEach(told -> told.forEach(one -> one.accept(Taken.NOT_LEADER)));
      feed(() -> followers.forEach(StateFollower::notLeading));
    }
    leaderChanged();
  }

  @Override
  public void leaderChanged() {
    othersLed |= raft != null && raft.leader() >= 0 && raft.leader() != machine.id();
    // as in production another thread is told
    timeline().after(0, process, proposals::leadChanged);
  }

  /**
   * What the leader has read from slurm.conf, where nobody led before; all know the newest format.
   */
  private void configure() {
    if (!state().facts().format().atLeast(Format.newest())) {
      submit(AdoptFormat.builder().time(now()).format(Format.newest()).build());
    }
    if (!configured && !othersLed) {
      configured = true;
      ClusterConfig config = world.plant().config(world.shape().config());
      submit(Configure.builder().time(now()).config(config).start(true).build())
          .thenAccept(
              submission -> configured = submission instanceof CommitOutcome.Committed<Reply>);
    }
  }

  private void planDelivery() {
    if (!deliveryPlanned) {
      deliveryPlanned = true;
      feed(this::deliver);
    }
  }

  private void deliver() {
    deliveryPlanned = false;
    List<Delta> news = deltas;
    deltas = new ArrayList<>();
    if (!news.isEmpty()) {
      StateAt<ClusterState> current = published;
      followers.forEach(follower -> follower.changed(current, news));
    }
  }

  /** Something for the feed's thread, which is in order. */
  private void feed(Runnable event) {
    long due = timeline().now() + (starting ? 0 : world.moments().newsTakes());
    newsNanos = Math.max(newsNanos, due);
    timeline().after(newsNanos - timeline().now(), process, event);
  }

  // --- threads, timers and faults ---

  private Timeline timeline() {
    return world.timeline();
  }

  @Override
  public void send(int member, RaftMessage message) {
    ControllerMachine there = world.controllers().get(member);
    Actor receiver = there.listener();
    if (receiver != null) {
      world
          .network()
          .send(machine.id(), member, receiver, () -> there.life().raft().receive(message));
    }
  }

  @Override
  public void after(long nanos, Runnable work) {
    timeline().after(nanos, process, work);
  }

  @Override
  public long nowNanos() {
    return timeline().now();
  }

  @Override
  public long syncNanos() {
    return chance.between(500, 8000) * Timeline.MILLI / 1000;
  }

  @Override
  public void logFailed() {
    world.trace().say(machine.name(), "cannot write its log, and ends");
    machine.fail();
  }

  @Override
  public long nanoTime() {
    return machine.clock().monotonicNanos();
  }

  @Override
  public void after(Duration wait, Runnable work) {
    timeline().after(wait.toNanos(), process, work);
  }

  @Override
  public void answer(Runnable work) {
    timeline().after(chance.between(0, Timeline.MILLI), process, work);
  }

  @Override
  public void fatal(String what, Throwable cause) {
    throw new IllegalStateException(what, cause);
  }

  @Override
  public void report(String what, Throwable cause) {
    world.plant().reported(what, cause);
  }
}
