package baton.controller.apply;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.EffectAnswered;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.LaunchDoubted;
import baton.controller.command.LaunchLost;
import baton.controller.command.LaunchesSending;
import baton.controller.command.NodeRegistered;
import baton.controller.command.NodeSilence;
import baton.controller.command.NodesSilent;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.SuspendJob;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateNodes;
import baton.controller.command.UpdateReservation;
import baton.controller.conf.NodeLineReader;
import baton.controller.fault.Failure;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.EffectKind;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.RunningStep;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A small cluster, driven command by command: nodes n1, n2 ... of four cores and 1,000 MiB. */
public final class Fixture {
  public static final Caller ROOT =
      Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).superUser(true).build();
  public static final Caller ALICE = Caller.builder().uid(Uid.of(2001)).gid(Gid.of(2001)).build();

  /** The setting after which jobs are told to slurmdbd. */
  public static final NodeLineReader NODE_LINES = new NodeLineReader(Map.of(), 6818, true, null);

  public static final Parameter SLURMDBD =
      Parameter.builder()
          .name("AccountingStorageType")
          .value("accounting_storage/slurmdbd")
          .build();

  private static final int MOST_AUDITED = 500;

  private final List<Consumer<Delta>> followers = new ArrayList<>();
  private final List<Witness> witnesses = new ArrayList<>();
  private ClusterState state = ClusterState.empty();
  private Instant now = Instant.ofEpochSecond(1_700_000_000);

  /** Sees a command, the state that it met, and its outcome. */
  public interface Witness {
    void saw(ClusterState before, Command command, Outcome outcome);
  }

  public static Fixture withNodes(int count) {
    return withNodes(count, Format.newest());
  }

  /** A cluster whose log is in that format. */
  public static Fixture withNodes(int count, Format format) {
    Fixture fixture = new Fixture();
    fixture.state = fixture.state.with(fixture.state.facts().toBuilder().format(format).build());
    fixture.apply(Configure.builder().time(fixture.now).config(config(count)).start(true).build());
    for (NodeName node : fixture.state.nodes().keys()) {
      fixture.register(node);
    }
    return fixture;
  }

  static ClusterConfig config(int nodeCount) {
    List<NodeDefinition> nodes = new ArrayList<>();
    List<NodeName> names = new ArrayList<>();
    for (int i = 1; i <= nodeCount; i++) {
      NodeName name = NodeName.of("n" + i);
      names.add(name);
      nodes.add(
          NodeDefinition.builder()
              .name(name)
              .cpus(4)
              .coresPerSocket(4)
              .realMemoryMiB(1000)
              .build());
    }
    Partition partition =
        Partition.builder().name(PartitionName.of("main")).members(names).flags(1).build();
    return ClusterConfig.builder()
        .clusterName("test")
        .nodes(nodes)
        .partitions(List.of(partition))
        .selectTypeParameters(0x14)
        .defaultMemoryMiB(100)
        .defaultMemoryPerCpu(true)
        .build();
  }

  /** A node that was asked at one time, and was given up at another. */
  public static NodesSilent silent(Instant time, Instant asked, NodeName node) {
    NodeSilence silence = NodeSilence.builder().node(node).askedTime(asked).build();
    return NodesSilent.builder().time(time).nodes(List.of(silence)).build();
  }

  /** Lines of slurm.conf, each as {@code Key=Value}. */
  public static List<Parameter> parameters(String... lines) {
    return parameters(Stream.of(lines));
  }

  public static List<Parameter> parameters(Stream<String> lines) {
    return lines
        .map(line -> line.split("=", 2))
        .map(pair -> Parameter.builder().name(pair[0]).value(pair[1]).build())
        .toList();
  }

  /** Sets MCSPlugin, and MCSParameters in place of all other parameters. */
  public static ClusterConfig.Builder withMcs(
      ClusterConfig.Builder config, String plugin, String options) {
    Parameter parameter = Parameter.builder().name("MCSParameters").value(options).build();
    return config.mcsPlugin(plugin).parameters(List.of(parameter));
  }

  /** The same cluster, whose jobs are told to slurmdbd. */
  public Fixture accounted() {
    configure(config -> config.parameters(List.of(SLURMDBD)));
    return this;
  }

  /** The same cluster with another configuration. */
  public void configure(UnaryOperator<ClusterConfig.Builder> changes) {
    ClusterConfig next = changes.apply(state.config().toBuilder()).build();
    apply(Configure.builder().time(now).config(next).build());
  }

  public ClusterState state() {
    return state;
  }

  /** Reports the delta of each command from now on. */
  public void onDelta(Consumer<Delta> follower) {
    followers.add(follower);
  }

  /** Reports each command from now on. */
  public void onCommand(Witness witness) {
    witnesses.add(witness);
  }

  public Instant now() {
    return now;
  }

  public void pass(long seconds) {
    now = now.plusSeconds(seconds);
  }

  /** Shows the state otherwise than commands made it. */
  public void show(UnaryOperator<ClusterState> change) {
    state = change.apply(state);
  }

  public Job job(JobId id) {
    return state.jobs().require(id);
  }

  /** Applies a command; whatever it does, its delta must tell. Benchmarks are not held up by it. */
  public Outcome apply(Command command) {
    return sound(applyWithBug(command));
  }

  /** An outcome in which nobody was passed over because of a bug. */
  public static Outcome sound(Outcome outcome) {
    for (Failure one : outcome.passedOver()) {
      throw new AssertionError(one.task() + " " + one.subject(), one.cause());
    }
    return outcome;
  }

  /** As {@link #apply}, where a record is there that the code did not provide for. */
  public Outcome applyWithBug(Command command) {
    Outcome outcome = StateMachine.apply(state, command);
    boolean small = outcome.next().nodes().size() + outcome.next().jobs().size() < MOST_AUDITED;
    if (small) {
      DeltaAudit.check(state, outcome.delta(), outcome.next());
    }
    witnesses.forEach(witness -> witness.saw(state, command, outcome));
    state = outcome.next();
    followers.forEach(follower -> follower.accept(outcome.delta()));
    return outcome;
  }

  public Outcome register(NodeName node, RunningStep... alive) {
    return register(node, registration -> registration.runningSteps(List.of(alive)));
  }

  /** A node of four cores and 1,000 MiB registers, unless {@code more} says otherwise. */
  public Outcome register(NodeName node, UnaryOperator<NodeRegistration.Builder> more) {
    NodeRegistration.Builder registration =
        NodeRegistration.builder()
            .node(node)
            .cpus(4)
            .sockets(1)
            .coresPerSocket(4)
            .threadsPerCore(1)
            .realMemoryMiB(1000);
    NodeRegistration said = more.apply(registration).build();
    if (said.bootTime() != null) {
      long uptime = Math.max(0, Duration.between(said.bootTime(), now).toSeconds());
      said = said.toBuilder().uptimeSeconds(uptime).build();
    }
    return apply(NodeRegistered.builder().time(now).registration(said).build());
  }

  public static JobRequest.Builder batch() {
    return JobRequest.builder()
        .name("job")
        .userId(Uid.of(2001))
        .groupId(Gid.of(2001))
        .batch(true)
        .requeue(true)
        .script(BlobId.of("00"))
        .memoryMiB(100);
  }

  public Reply submit(JobRequest request) {
    return apply(SubmitJob.builder().time(now).caller(ALICE).request(request).build()).reply();
  }

  public JobId accepted(JobRequest.Builder request) {
    return idIn(submit(request.build()));
  }

  /** The submission of a heterogeneous job. */
  public static SubmitHetJob together(Instant time, Caller caller, JobRequest.Builder... parts) {
    SubmitJob.Builder one = SubmitJob.builder().time(time).caller(caller);
    List<SubmitJob> all = Stream.of(parts).map(part -> one.request(part.build()).build()).toList();
    return SubmitHetJob.builder().time(time).components(all).build();
  }

  /** Alice submits a heterogeneous job. */
  public Reply submitTogether(JobRequest.Builder... components) {
    return apply(together(now, ALICE, components)).reply();
  }

  /** The same, and returns its leader. */
  public JobId acceptedTogether(JobRequest.Builder... components) {
    return idIn(submitTogether(components));
  }

  private static JobId idIn(Reply reply) {
    if (reply instanceof Reply.JobAccepted job) {
      return job.jobId();
    }
    throw new AssertionError("refused: " + reply);
  }

  /** An administrator brings a node to a state, as {@code scontrol update State=} does. */
  public void setNode(NodeName node, long to) {
    apply(
        UpdateNodes.builder()
            .time(now)
            .caller(ROOT)
            .nodes(List.of(node))
            .state(to)
            .reason("by hand")
            .build());
  }

  /** Alice changes a job. */
  public Reply update(JobId id, JobChanges.Builder changes) {
    return update(ALICE, id, changes);
  }

  public Reply update(Caller caller, JobId id, JobChanges.Builder changes) {
    return apply(
            UpdateJob.builder().time(now).caller(caller).jobId(id).changes(changes.build()).build())
        .reply();
  }

  /** An administrator's command that creates a reservation. */
  public static UpdateReservation creation(Instant time, ReservationChanges changes) {
    return UpdateReservation.builder()
        .time(time)
        .caller(ROOT)
        .create(true)
        .changes(changes)
        .build();
  }

  /** An administrator creates a reservation. */
  public Reply createReservation(ReservationChanges changes) {
    return reserve(changes, true);
  }

  /** An administrator changes a reservation. */
  public Reply updateReservation(ReservationChanges changes) {
    return reserve(changes, false);
  }

  /** An administrator creates or changes a reservation. */
  public Reply reserve(ReservationChanges changes, boolean create) {
    return apply(creation(now, changes).toBuilder().create(create).build()).reply();
  }

  /** An administrator suspends a job. */
  public Outcome suspend(JobId id) {
    return setSuspended(id, true);
  }

  /** An administrator suspends or resumes a job. */
  public Outcome setSuspended(JobId id, boolean suspended) {
    return apply(SuspendJob.builder().time(now).caller(ROOT).jobId(id).resume(!suspended).build());
  }

  /** Some nodes take the order for a job's prolog. If none is named, all that are owed it do. */
  public void takePrologOrder(JobId id, NodeName... nodes) {
    Effect order =
        state.effectsOf(id).stream()
            .filter(effect -> effect.kind() == EffectKind.LAUNCH_PROLOG)
            .findFirst()
            .orElseThrow(() -> new AssertionError("no prolog is owed for job " + id));
    List<NodeName> takers = nodes.length == 0 ? order.nodes() : List.of(nodes);
    apply(EffectAnswered.builder().time(now).effectId(order.id()).nodes(takers).build());
  }

  /** Marks the launch of a job as sent, if it is owed: a script that was not cannot end. */
  public void sendLaunch(JobId id) {
    apply(LaunchesSending.builder().time(now).effects(launches(id)).build());
  }

  /** The leader gives the launch of a job up. */
  public void loseLaunch(JobId id) {
    apply(LaunchLost.builder().time(now).effectId(launches(id).get(0)).build());
  }

  /** The answer to a job's launch is lost. */
  public void doubtLaunch(JobId id) {
    apply(LaunchDoubted.builder().time(now).effectId(launches(id).get(0)).build());
  }

  private List<EffectId> launches(JobId id) {
    return state.effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.LAUNCH_BATCH)
        .filter(effect -> effect.jobId().equals(id))
        .map(Effect::id)
        .toList();
  }

  /** A job's script ends, and its node cleans up. */
  public void end(JobId id, long waitStatus) {
    sendLaunch(id);
    NodeName node = job(id).batchHost();
    apply(
        BatchScriptCompleted.builder()
            .time(now)
            .caller(ROOT)
            .jobId(id)
            .node(node)
            .waitStatus(waitStatus)
            .build());
    apply(EpilogCompleted.builder().time(now).jobId(id).node(node).build());
  }

  public Plan schedule() {
    Plan plan = Scheduler.plan(state, now, Budget.unlimited());
    apply(plan.toCommand(now));
    return plan;
  }
}
