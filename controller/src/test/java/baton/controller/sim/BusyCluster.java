package baton.controller.sim;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.check.Tiers;
import baton.controller.check.Tiers.Tier;
import baton.controller.command.AccountingChanged;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateNodes;
import baton.controller.journal.JobText;
import baton.controller.model.Association;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.snapshot.BlobStore;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A simulated cluster without faults, with a random site and a long queue. Scripts end well just
 * before their limits. The same seed comes to the same moment, so a future can be lived twice.
 */
final class BusyCluster {
  static final String HIDDEN_PARTITION = "secret";

  private static final int JOBS = 14;
  private static final int LATEST_BEGIN_SECONDS = 400;

  /** Longer than the delay of a dependency, or of a requeued job. */
  private static final int IDLE_MINUTES = 3;

  private static final int USERS = 3;
  private static final int FIRST_UID = 2001;
  private static final int ENFORCE_LIMITS_AND_QOS = 0xb;

  /** Clocks drift, and a script that outlasts its limit would fail its dependents. */
  private static final int SPARE_SECONDS = 3;

  private static final List<String> QOS = List.of("normal", "brief", "wide", "foreign");

  private record Task(String name, long number) {}

  private final Chance chance;
  private final ClusterShape shape;
  private final Cluster cluster;
  private final List<Long> ids = new ArrayList<>();
  private final Map<Task, Instant> starts = new HashMap<>();
  private final boolean accounted;
  private long seenIndex = -1;

  BusyCluster(long seed) {
    Chance all = new Chance(seed);
    this.chance = all.of("site");
    this.accounted = chance.perMille(700);
    this.shape = shape(seed);
    Chance settings = all.of("settings");
    ClusterConfig config = config(shape.config(), settings);
    Plant site =
        new Plant() {
          @Override
          public ClusterConfig config(ClusterConfig plain) {
            return config;
          }
        };
    this.cluster = new Cluster(shape, site, new Trace(false), all);
    cluster.trouble().heal();
    pass(Duration.ofSeconds(15));
    if (accounted) {
      tell(accounting());
    }
    reserve();
    takeNodeOut();
    for (int job = 0; job < JOBS; job++) {
      submit("job" + job, config);
      pass(Duration.ofSeconds(chance.between(0, 5)));
    }
    pass(Duration.ofSeconds(5));
    starts.clear();
  }

  private ClusterShape shape(long seed) {
    List<Tier> tiers =
        List.of(
            new Tier(2, PreemptMode.OFF, 0, 0),
            new Tier(1, chance.pick(List.of(PreemptMode.CANCEL, PreemptMode.REQUEUE)), 30, 0));
    return new ClusterShape(
        seed % 10 == 0 ? 3 : 1,
        chance.number(3, 4),
        4,
        1000,
        2,
        300,
        120,
        60,
        false,
        false,
        chance.pick(List.of(0, 2)),
        chance.number(1, 2),
        Integer.MAX_VALUE,
        seed % 5 == 4 ? new Tiers(tiers, 0) : Tiers.NONE,
        null,
        false,
        false,
        CtldScripts.Shape.NONE);
  }

  private ClusterConfig config(ClusterConfig plain, Chance settings) {
    List<Parameter> parameters = new ArrayList<>(plain.parameters());
    ClusterConfig.Builder config =
        plain.toBuilder()
            .schedulerType(settings.perMille(850) ? "sched/backfill" : "sched/builtin");
    config.returnToService(shape.nodes() % 2 == 0 ? 0 : 2);
    if (accounted) {
      parameters.add(Fixture.SLURMDBD);
      config.accountingStorageEnforce(ENFORCE_LIMITS_AND_QOS);
    }
    if (!shape.tiers().preempts()) {
      List<NodeName> nodes = plain.partitions().get(0).members();
      List<NodeName> last = nodes.subList(nodes.size() - 2, nodes.size());
      config.partitions(
          List.of(
              partition("main", nodes.subList(0, nodes.size() - 1)).flags(1).build(),
              partition("short", last).maxTimeMinutes(settings.number(3, 5)).build(),
              partition("narrow", nodes).maxNodes(1).priorityTier(settings.number(1, 2)).build(),
              partition(HIDDEN_PARTITION, last).build()));
    }
    return config.parameters(parameters).build();
  }

  private static Partition.Builder partition(String name, List<NodeName> nodes) {
    return Partition.builder().name(PartitionName.of(name)).members(nodes);
  }

  private Command accounting() {
    List<Association> associations = new ArrayList<>();
    associations.add(Association.builder().id(AssociationId.of(1)).account("root").build());
    associations.add(
        Association.builder()
            .id(AssociationId.of(2))
            .parentId(AssociationId.of(1))
            .account("lab")
            .groupTres(TresAmounts.of("1=" + chance.number(8, 20)))
            .build());
    for (int user = 0; user < USERS; user++) {
      associations.add(
          Association.builder()
              .id(AssociationId.of(3 + user))
              .parentId(AssociationId.of(2))
              .account("lab")
              .user("user" + user)
              .userId(Uid.of(FIRST_UID + user))
              .isDefault(true)
              .maxJobs(chance.pick(List.of(2L, 4L, NoVal.INFINITE)))
              .defaultQos(QosId.of(1))
              .qos(List.of(QosId.of(1), QosId.of(2), QosId.of(3)))
              .build());
    }
    return AccountingChanged.builder()
        .time(now())
        .associations(associations)
        .qos(
            List.of(
                qos(1).maxJobsPerUser(chance.number(1, 3)).build(),
                qos(2).maxWallMinutesPerJob(chance.number(4, 6)).build(),
                qos(3).maxTresPerJob(TresAmounts.of("1=6")).groupJobs(2).build(),
                qos(4).build()))
        .build();
  }

  private static Qos.Builder qos(int id) {
    return Qos.builder().id(QosId.of(id)).name(QOS.get(id - 1));
  }

  private void reserve() {
    if (chance.perMille(600)) {
      ReservationChanges changes =
          ReservationChanges.builder()
              .name("course")
              .users("user0")
              .nodes(chance.pick(List.of("n1", "n[1-2]", "n[1-3]")))
              .flags(chance.perMille(300) ? ReservationFlag.MAINTENANCE.bit() : NoVal.NO_VAL64)
              .start(now().plusSeconds(chance.between(120, LATEST_BEGIN_SECONDS)))
              .durationMinutes(chance.number(5, 10))
              .build();
      tell(Fixture.creation(now(), changes));
    }
  }

  private void takeNodeOut() {
    if (chance.perMille(400)) {
      tell(
          UpdateNodes.builder()
              .time(now())
              .caller(Fixture.ROOT)
              .nodes(List.of(NodeName.of(ClusterShape.nodeName(chance.number(0, 2)))))
              .state(chance.perMille(500) ? NodeFlag.DRAIN.bit() : NodeState.DOWN.value())
              .reason("broken")
              .build());
    }
  }

  private void submit(String name, ClusterConfig config) {
    int user = chance.number(0, USERS - 1);
    int minutes = chance.number(2, 7);
    int nodes = chance.pick(List.of(1, 1, 1, 1, 2, 2, 3));
    int tasks = chance.perMille(120) ? chance.number(2, 4) : 1;
    byte[] script = JobText.ofScript(Script.text(minutes * 60L - SPARE_SECONDS, 0));
    byte[] environment = JobText.ofEnvironment(List.of("TOKEN=" + name));
    int partition = chance.perMille(600) ? 0 : chance.number(0, 2);
    List<Partition> partitions = config.partitions();
    JobRequest.Builder request =
        JobRequest.builder()
            .name(name)
            .userId(Uid.of(FIRST_UID + user))
            .groupId(Gid.of(FIRST_UID))
            .userName("user" + user)
            .workDir("/tmp")
            .batch(true)
            .requeue(true)
            .script(BlobStore.idOf(script))
            .environment(BlobStore.idOf(environment))
            .partitions(List.of(partitions.get(partition % partitions.size()).name()))
            .partitionGiven(true)
            .minNodes(nodes)
            .maxNodes(nodes)
            .minCpus(nodes == 1 ? chance.number(1, 4) : nodes)
            .memoryMiB(chance.between(100, 700))
            .timeLimitMinutes(minutes)
            .arrayIndexes(tasks == 1 ? null : "1-" + tasks);
    addWishes(request, user);
    cluster.auditor().submitting(name, tasks);
    Reply reply =
        ask(
            SubmitJob.builder()
                .time(now())
                .caller(caller(request.build()))
                .request(request.build())
                .script(Bytes.of(script))
                .environment(Bytes.of(environment))
                .build());
    if (reply instanceof Reply.JobAccepted accepted) {
      ids.add(accepted.jobId().value());
      if (request.reservation() != null) {
        // the auditor does not know that a reservation's end kills its jobs
        cluster.auditor().cancelAsked(accepted.jobId().value());
      }
    }
  }

  private void addWishes(JobRequest.Builder request, int user) {
    if (shape.gpus() > 0 && chance.perMille(300)) {
      request.tresPerNode("gres:gpu:" + chance.number(1, shape.gpus()));
    }
    if (chance.perMille(150)) {
      request.licenses(ClusterShape.LICENSE);
    }
    if (accounted && chance.perMille(400)) {
      request.qos(QOS.get(chance.number(1, 2)));
    }
    if (!ids.isEmpty() && chance.perMille(200)) {
      String kind = chance.pick(List.of("afterok", "afterok", "afterany", "after", "afternotok"));
      request.dependency(kind + ":" + chance.pick(ids) + (kind.equals("after") ? "+2" : ""));
    }
    if (user == 0 && !state().reservations().isEmpty() && chance.perMille(250)) {
      request.reservation("course");
    }
    if (chance.perMille(50)) {
      request.beginTime(now().plusSeconds(chance.between(120, LATEST_BEGIN_SECONDS)));
    }
    if (chance.perMille(50)) {
      request.priorityAsked(0);
    }
  }

  static Caller caller(JobRequest request) {
    return Caller.builder().uid(request.userId()).gid(request.groupId()).build();
  }

  /** The state of a follower, if there is one. */
  ClusterState state() {
    return cluster.controllers().stream()
        .map(ControllerMachine::life)
        .filter(life -> !life.isLeader())
        .findFirst()
        .orElseGet(this::leader)
        .state();
  }

  Instant now() {
    return leader().now();
  }

  private ControllerLife leader() {
    return cluster.controllers().stream()
        .map(ControllerMachine::life)
        .filter(ControllerLife::isLeader)
        .findFirst()
        .orElseThrow();
  }

  Reply ask(Command command) {
    CompletableFuture<CommitOutcome<Reply>> outcome =
        leader().propose(command).toCompletableFuture();
    live(Duration.ofMinutes(1), outcome::isDone);
    return ((CommitOutcome.Committed<Reply>) outcome.getNow(null)).reply();
  }

  private void tell(Command command) {
    if (ask(command) instanceof Reply.Rejected refusal) {
      throw new IllegalStateException(command + ": " + refusal);
    }
  }

  void pass(Duration time) {
    live(time, () -> false);
  }

  /** Lives until a job has started, or for so long. */
  Optional<Instant> awaitStart(Job waiting, Duration most) {
    live(most, () -> startOf(waiting).isPresent());
    return startOf(waiting);
  }

  /** Lives until nothing runs, no reservation is left, and no job waits for its time. */
  void runDry() {
    Instant lastTimer = now().plusSeconds(LATEST_BEGIN_SECONDS);
    int idleMinutes = 0;
    while (idleMinutes < IDLE_MINUTES) {
      pass(Duration.ofMinutes(1));
      boolean busy =
          now().isBefore(lastTimer)
              || !state().reservations().isEmpty()
              || state().jobs().values().stream().anyMatch(JobLifecycle::isActive);
      idleMinutes = busy ? 0 : idleMinutes + 1;
    }
  }

  /** When a job, or the first of the tasks that this record stood for, has started since. */
  Optional<Instant> startOf(Job waiting) {
    String name = waiting.request().name();
    if (!JobArrays.isUnsplit(waiting)) {
      return Optional.ofNullable(starts.get(new Task(name, waiting.arrayTaskId())));
    }
    return waiting.arrayPendingTasks().toBitSet().stream()
        .mapToObj(task -> starts.get(new Task(name, task)))
        .filter(Objects::nonNull)
        .min(Instant::compareTo);
  }

  private void live(Duration most, BooleanSupplier done) {
    long until = cluster.timeline().now() + most.toNanos();
    while (!done.getAsBoolean() && cluster.timeline().step(until)) {
      if (cluster.auditor().newestIndex() != seenIndex) {
        seenIndex = cluster.auditor().newestIndex();
        noteStarts(cluster.auditor().newest());
      }
    }
    if (cluster.auditor().violation() != null) {
      throw new IllegalStateException(cluster.auditor().violation().toString());
    }
  }

  private void noteStarts(ClusterState state) {
    for (Job job : state.jobs().values()) {
      if (JobLifecycle.isRunning(job)) {
        starts.putIfAbsent(new Task(job.request().name(), job.arrayTaskId()), job.startTime());
      }
    }
  }
}
