package baton.controller.rpc;

import baton.controller.apply.Fixture;
import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.auth.JwtAuthenticator;
import baton.controller.auth.JwtSettings;
import baton.controller.clock.TimeSource;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.NodeRegistered;
import baton.controller.conf.NodeLineReader;
import baton.controller.dispatch.TwoClocks;
import baton.controller.dispatch.credential.AddressCredentials;
import baton.controller.dispatch.credential.PromptIdentities;
import baton.controller.dispatch.credential.StepCredentials;
import baton.controller.dispatch.names.LookupCache;
import baton.controller.dispatch.node.NodeTargets;
import baton.controller.fault.FaultHandler;
import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterClock;
import baton.controller.journal.ClusterLog;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.machine.ControllerProcess;
import baton.controller.query.Requester;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.rpc.cluster.NodeAddressHandlers;
import baton.controller.rpc.cluster.StatisticsHandlers;
import baton.controller.rpc.cluster.TokenHandlers;
import baton.controller.rpc.handler.Administration;
import baton.controller.rpc.handler.Gate;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.handler.SharedConfiguration;
import baton.controller.rpc.handler.TunedSetting;
import baton.controller.rpc.job.StepHandlers;
import baton.controller.rpc.job.SubmitHosts;
import baton.controller.rpc.node.SlurmdHandlers;
import baton.controller.rpc.submit.JobSubmitChain;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.controller.scheduler.SchedulerStatistics;
import baton.controller.snapshot.LogPosition;
import baton.protocol.auth.Caller;
import baton.protocol.error.SlurmError;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.ConfigResponse;
import baton.protocol.message.MessageType;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** All handlers over a state of two nodes and one partition, without network, disk or threads. */
final class RpcFixture implements ClusterLog {
  private static final Instant START = Instant.ofEpochSecond(1_700_000_000);

  private static final long WITHIN_SECONDS = 60;

  private final TwoClocks machine = new TwoClocks();
  private final ClusterClock clock = new ClusterClock(machine);
  private final HandlerTable table;
  private final StatisticsHandlers statistics;
  private ClusterState state = ClusterState.empty();
  private volatile Instant now = START;
  private long index;
  private boolean planted;
  private boolean plans;
  private Duration age = Duration.ZERO;

  /** An answer that a bug spoils is no answer here. */
  private final class NoFaults implements FaultHandler {
    @Override
    public void fatal(String what, Throwable cause) {
      throw new AssertionError(what, cause);
    }

    @Override
    public void report(String what, Throwable cause) {
      if (!planted) {
        throw new AssertionError(what, cause);
      }
    }
  }

  RpcFixture() {
    this(Optional.empty());
  }

  /**
   * @param leader answers what this one passes on; without it this one leads
   */
  RpcFixture(Optional<RpcFixture> leader) {
    this(leader, JobSubmitChain.builtIn(TimeSource.system()));
  }

  RpcFixture(Optional<RpcFixture> leader, JobSubmitChain plugins) {
    apply(Configure.builder().time(START).config(config()).start(true).build());
    for (NodeName node : List.copyOf(state.order().names())) {
      NodeRegistration said =
          NodeRegistration.builder()
              .node(node)
              .cpus(4)
              .sockets(1)
              .coresPerSocket(4)
              .threadsPerCore(1)
              .realMemoryMiB(1)
              .build();
      apply(NodeRegistered.builder().time(START).registration(said).build());
    }
    HandlerTable.Builder builder = HandlerTable.builder();
    new SlurmdHandlers(this, clock, () -> Duration.ZERO, () -> Fixture.NODE_LINES)
        .register(builder);
    Quarantine quarantine = new Quarantine(new NoFaults(), System::nanoTime);
    RpcContext context =
        new RpcContext(
            this::applyForClient,
            () -> state,
            id -> Optional.empty(),
            new Files(),
            new Nothing(leader),
            new Nobody(),
            new ClusterClock(TimeSource.system()),
            quarantine);
    new ClientHandlers(context, SubmitHosts.byDns(context.time()), plugins).register(builder);
    JwtSettings noTokens = new JwtSettings(false, "", "/", Uid.ROOT, Duration.ZERO, Release.NEWEST);
    new TokenHandlers(context, new JwtAuthenticator(() -> noTokens, TimeSource.system()))
        .register(builder);
    statistics = new StatisticsHandlers(context, builder.counters());
    statistics.register(builder);
    StepCredentials credentials =
        new StepCredentials(
            new PromptIdentities(
                (user, group) -> baton.protocol.message.Identity.DEFAULT,
                TimeSource.system(),
                Runnable::run),
            bytes -> CompletableFuture.completedStage(Optional.of("signed")));
    // what would be signed is told as it is
    AddressCredentials plain =
        new AddressCredentials(bytes ->
            CompletableFuture.completedStage(
                Optional.of(HexFormat.of().formatHex(bytes.toByteArray()))));
    NodeTargets targets =
        new NodeTargets(new LookupCache<>(RpcFixture::literal, TimeSource.system(), Runnable::run));
    new StepHandlers(context, credentials, targets).register(builder);
    new NodeAddressHandlers(context, targets, plain, Runnable::run).register(builder);
    table = builder.build(Gate.OPEN, quarantine);
  }

  /** No name service is asked. */
  private static InetAddress literal(String address) throws UnknownHostException {
    if (!address.matches("[0-9]+([.][0-9]+){3}")) {
      throw new UnknownHostException(address);
    }
    return InetAddress.getByName(address);
  }

  /** From now on a plan comes before each command of a client. */
  void keepPlanning() {
    plans = true;
  }

  private CompletionStage<Reply> applyForClient(Command command) {
    if (plans) {
      apply(Scheduler.plan(state, START, Budget.unlimited()).toCommand(START));
    }
    return CompletableFuture.completedStage(apply(command));
  }

  /** From now on the scheduler cannot tell what it did. */
  void plantBug() {
    planted = true;
  }

  /** Gives a node a flag without the commands that lead to it. */
  void mark(NodeName name, long flag) {
    Node node = state.nodes().require(name);
    Node marked = node.toBuilder().flags(node.flags() | flag).build();
    state = state.toBuilder().nodes(state.nodes().with(name, marked)).build();
  }

  /** Replaces a job without the commands that lead to it. */
  void put(Job job) {
    state = state.with(job);
  }

  /** Further requests have waited so long when they are handled. */
  void delayRequests(Duration waited) {
    age = waited;
  }

  HandlerTable table() {
    return table;
  }

  /** The answer; fails if there is none soon. */
  Answer ask(Release release, MessageType type, Object body, long uid) {
    return ask(InetAddress.getLoopbackAddress(), release, type, body, uid);
  }

  Answer ask(InetAddress from, Release release, MessageType type, Object body, long uid) {
    Request request =
        new Request(
            release,
            type,
            body,
            new Caller(Uid.of(uid), Gid.of(uid), Optional.empty()),
            new InetSocketAddress(from, 4711),
            Optional.empty(),
            0,
            () -> age);
    try {
      return table.handle(request).toCompletableFuture().get(WITHIN_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new AssertionError(type + " of " + release + " is not answered", e);
    } catch (ExecutionException e) {
      throw new AssertionError(type + " of " + release + " is not answered", e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  static ClusterConfig config() {
    List<NodeName> names = List.of(NodeName.of("n1"), NodeName.of("n2"));
    List<NodeDefinition> nodes =
        names.stream()
            .map(name -> NodeDefinition.builder().name(name).cpus(4).coresPerSocket(4).build())
            .toList();
    Partition main =
        Partition.builder().name(PartitionName.of("main")).members(names).flags(1).build();
    return ClusterConfig.builder()
        .clusterName("test")
        .release("22.05")
        .nodes(nodes)
        .partitions(List.of(main))
        .build();
  }

  Reply apply(Command command) {
    Outcome outcome = Fixture.sound(StateMachine.apply(state, command));
    state = outcome.next();
    index++;
    return outcome.reply();
  }

  @Override
  public CompletionStage<CommitOutcome<Reply>> submit(Command command) {
    Reply reply = apply(command);
    return CompletableFuture.completedStage(
        new CommitOutcome.Committed<>(new LogPosition(1, index), reply));
  }

  @Override
  public ClusterState state() {
    return state;
  }

  @Override
  public boolean isLeader() {
    return true;
  }

  @Override
  public CompletionStage<CommitOutcome<Reply>> propose(Command command, Duration patience) {
    return submit(command);
  }

  @Override
  public boolean mayAct(Runnable then) {
    return isLeader();
  }

  @Override
  public Instant now() {
    return now;
  }

  /** Lets real time pass. If the state is ahead of the clock, the cluster's time slews. */
  void passOnTheClock(Duration time) {
    machine.pass(time);
    now = clock.timeAfter(state);
  }

  void advance(Duration time) {
    now = now.plus(time);
  }

  @Override
  public ControllerProcess self() {
    return ControllerProcess.of("0", 1);
  }

  @Override
  public CompletionStage<Boolean> hasEnded(ControllerProcess process) {
    return CompletableFuture.completedStage(false);
  }

  @Override
  public Optional<byte[]> blob(BlobId id) {
    return Optional.empty();
  }

  /** A controller that cannot be administered. */
  private final class Nothing implements Administration {
    private final Optional<RpcFixture> leader;

    Nothing(Optional<RpcFixture> leader) {
      this.leader = leader;
    }

    @Override
    public CompletionStage<SlurmError> reconfigure() {
      return CompletableFuture.completedStage(SlurmError.SLURM_SUCCESS);
    }

    @Override
    public CompletionStage<SlurmError> takeOver() {
      return CompletableFuture.completedStage(SlurmError.SLURM_SUCCESS);
    }

    @Override
    public void shutdown() {}

    @Override
    public SchedulerStatistics scheduling() {
      if (planted) {
        throw new IllegalStateException("planted");
      }
      return SchedulerStatistics.NONE;
    }

    @Override
    public void resetScheduling() {}

    @Override
    public Optional<CompletionStage<byte[]>> askLeader(byte[] question) {
      return leader.map(other -> other.statistics.answer(question));
    }

    @Override
    public void doubtLaunch(Job job) {}
  }

  /** A host without users. */
  private static final class Nobody implements Identities {
    @Override
    public CompletionStage<Optional<Identities.Identity>> of(Uid uid, Gid gid) {
      return CompletableFuture.completedStage(Optional.empty());
    }

    @Override
    public CompletionStage<List<String>> strangers(List<String> users) {
      return CompletableFuture.completedStage(List.of());
    }

    @Override
    public CompletionStage<List<Long>> members(List<String> groups) {
      return CompletableFuture.completedStage(List.of());
    }

    @Override
    public CompletionStage<Set<String>> groupNames(Uid uid, Gid gid) {
      return CompletableFuture.completedStage(Set.of());
    }

    @Override
    public Set<String> lastGroupNames(Uid uid, Gid gid) {
      return Set.of();
    }

    @Override
    public CompletionStage<List<Long>> groupIds(List<String> groups) {
      return CompletableFuture.completedStage(List.of());
    }
  }

  /** A configuration that says nothing. */
  private static final class Files implements SharedConfiguration {
    @Override
    public ClusterConfiguration shown(ClusterFacts facts, Requester requester) {
      return ClusterConfiguration.builder().lastUpdate(requester.asOf().getEpochSecond()).build();
    }

    @Override
    public NodeLineReader nodeLineReader() {
      return Fixture.NODE_LINES;
    }

    @Override
    public boolean isTuned() {
      return false;
    }

    @Override
    public ConfigResponse files(Release release, boolean node) {
      return ConfigResponse.builder().build();
    }

    @Override
    public void tuned(TunedSetting setting) {}
  }
}
