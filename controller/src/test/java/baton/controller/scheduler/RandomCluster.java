package baton.controller.scheduler;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.command.Caller;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterConfig;
import baton.controller.model.GresLine;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;

/** A small cluster of nodes, partitions and jobs of every kind, all from one seed. */
public final class RandomCluster {
  private static final List<String> RELEASES = List.of("22.05", "23.02", "24.11", "26.05");
  private static final List<String> PARTITIONS = List.of("main", "long", "other");
  private static final List<String> CONSTRAINTS =
      List.of("a", "b", "a&b", "a|b", "[a|b]", "a*2", "[a*1&b*1]");
  private static final List<String> RESERVATIONS = List.of("first", "second", "third");
  private static final List<ReservationFlag> RESERVATION_FLAGS =
      List.of(
          ReservationFlag.MAINTENANCE,
          ReservationFlag.DAILY,
          ReservationFlag.IGNORE_JOBS,
          ReservationFlag.ANY_NODES,
          ReservationFlag.OVERLAP,
          ReservationFlag.FLOATING,
          ReservationFlag.REPLACE,
          ReservationFlag.FLEXIBLE,
          ReservationFlag.MAGNETIC);

  private final Random random;
  private final int nodeCount;
  private final Fixture fixture;
  private UnaryOperator<JobRequest.Builder> options = UnaryOperator.identity();
  private boolean ownersSubmit;

  public RandomCluster(long seed) {
    this(seed, UnaryOperator.identity());
  }

  public RandomCluster(long seed, UnaryOperator<ClusterConfig.Builder> site) {
    random = new Random(seed);
    nodeCount = 1 + random.nextInt(9);
    fixture = Fixture.withNodes(nodeCount);
    fixture.configure(config -> site.apply(shape(config)));
    for (Node node : fixture.state().nodes().values()) {
      NodeDefinition defined = node.definition();
      fixture.register(
          node.name(),
          registration ->
              registration
                  .cpus(defined.cpus())
                  .sockets(defined.sockets())
                  .coresPerSocket(defined.coresPerSocket())
                  .threadsPerCore(defined.threadsPerCore())
                  .realMemoryMiB(defined.realMemoryMiB())
                  .gres(devices(defined)));
    }
  }

  private static List<GresLine> devices(NodeDefinition node) {
    return node.gres() == null
        ? List.of()
        : List.of(
            GresLine.builder()
                .name("gpu")
                .count(Long.parseLong(node.gres().substring("gpu:".length())))
                .flags(GresFlag.HAS_FILE.bit())
                .build());
  }

  public Fixture fixture() {
    return fixture;
  }

  /** Adds to each request from now on. The cluster's own random numbers stay the same. */
  public void addOptions(UnaryOperator<JobRequest.Builder> more) {
    UnaryOperator<JobRequest.Builder> earlier = options;
    options = request -> more.apply(earlier.apply(request));
  }

  /** Otherwise Alice submits all plain jobs, and those of the second user are refused. */
  public void letOwnersSubmit() {
    ownersSubmit = true;
  }

  private boolean chance(int ofTen) {
    return random.nextInt(10) < ofTen;
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }

  private ClusterConfig.Builder shape(ClusterConfig.Builder config) {
    List<NodeDefinition> nodes = new ArrayList<>();
    List<NodeName> names = new ArrayList<>();
    for (int i = 1; i <= nodeCount; i++) {
      int sockets = 1 + random.nextInt(2);
      int threads = 1 + random.nextInt(2);
      NodeName name = NodeName.of("n" + i);
      names.add(name);
      nodes.add(
          NodeDefinition.builder()
              .name(name)
              .sockets(sockets)
              .coresPerSocket(2)
              .threadsPerCore(threads)
              .cpus(2 * sockets * threads)
              .realMemoryMiB(500 + 500 * random.nextInt(3))
              .weight(1 + random.nextInt(2))
              .features(any(List.of("a", "b", "a,b")))
              .gres(chance(5) ? "gpu:" + (1 + random.nextInt(4)) : null)
              .build());
    }
    List<Partition> partitions = new ArrayList<>();
    for (String name : PARTITIONS) {
      List<NodeName> members = names.stream().filter(node -> chance(7)).toList();
      partitions.add(
          Partition.builder()
              .name(PartitionName.of(name))
              .members(members.isEmpty() ? names : members)
              .flags(
                  (partitions.isEmpty() ? PartitionFlag.DEFAULT.bit() : 0)
                      | (chance(1) ? PartitionFlag.LEAST_LOADED.bit() : 0))
              .priorityTier(1 + random.nextInt(2))
              .maxShare(any(List.of(1, 1, 1, 0, 2, 0x8002)))
              .build());
    }
    if (chance(4)) {
      int each = 1 + random.nextInt(3);
      config.topologies(
          List.of(
              any(
                  List.of(
                      TestTopologies.tree(nodeCount, each, 2),
                      TestTopologies.islands(nodeCount, each),
                      TestTopologies.blocks(nodeCount, each)))));
    }
    if (chance(1)) {
      config.schedulerParameters("pack_serial_at_end,bf_busy_nodes");
    }
    return config
        .parameters(List.of(parameter("GresTypes", "gpu"), parameter("Licenses", "cad:2")))
        .release(any(RELEASES))
        .nodes(nodes)
        .partitions(partitions)
        .selectTypeParameters(any(List.of(0x14, 0x14, 0x4014, 0x4, 0x11, 0x12)));
  }

  private static Parameter parameter(String name, String value) {
    return Parameter.builder().name(name).value(value).build();
  }

  /** Some jobs come in, some end, and time goes on. */
  public void liveOn() {
    int jobs = random.nextInt(8);
    for (int i = 0; i < jobs; i++) {
      // what could never run is refused, and makes no difference
      if (chance(1)) {
        submitTogether();
      } else {
        fixture.apply(submission(request().build()));
      }
    }
    if (chance(2)) {
      reserve();
    }
    for (Job job : List.copyOf(fixture.state().jobs().values())) {
      if (job.state() == JobState.RUNNING && chance(2)) {
        fixture.end(job.id(), 0);
      } else if (job.state() == JobState.PENDING && chance(1)) {
        fixture.update(job.id(), JobChanges.builder().timeLimitMinutes(minutes()));
      }
    }
    fixture.pass(random.nextInt(600));
  }

  /** Sometimes drains a node, or closes a partition to everybody. */
  public void hinder() {
    if (random.nextInt(4) == 0) {
      int node = 1 + random.nextInt(nodeCount);
      fixture.setNode(NodeName.of("n" + node), NodeFlag.DRAIN.bit());
    }
    if (random.nextInt(8) == 0) {
      List<Partition> partitions = new ArrayList<>(fixture.state().config().partitions());
      int one = random.nextInt(partitions.size());
      partitions.set(one, partitions.get(one).toBuilder().allowGroups("nobody").build());
      fixture.configure(config -> config.partitions(partitions));
    }
  }

  private SubmitJob submission(JobRequest request) {
    Caller caller =
        ownersSubmit ? Fixture.ALICE.toBuilder().uid(request.userId()).build() : Fixture.ALICE;
    return SubmitJob.builder().time(fixture.now()).caller(caller).request(request).build();
  }

  private long minutes() {
    return 1L + random.nextInt(chance(5) ? 20 : 300);
  }

  /** A heterogeneous job; in half of them the components differ in their number of nodes alone. */
  private void submitTogether() {
    JobRequest first = request().build();
    JobRequest.Builder second = chance(5) ? first.toBuilder().minNodes(1).minCpus(1) : request();
    fixture.apply(
        Fixture.together(
            fixture.now(), Fixture.ROOT, first.toBuilder(), second.batch(false).script(null)));
  }

  private JobRequest.Builder request() {
    int nodes = 1 + random.nextInt(chance(7) ? 2 : nodeCount);
    JobRequest.Builder request =
        Fixture.batch()
            .userId(Uid.of(2001 + random.nextInt(2)))
            .userName("alice")
            .partitions(List.of(PartitionName.of(any(PARTITIONS))))
            .timeLimitMinutes(minutes())
            .minNodes(nodes)
            .minCpus(nodes + random.nextInt(2 * nodes))
            .memoryMiB(any(List.of(0L, 50L, 100L, 400L)))
            .memoryPerCpu(chance(5));
    if (chance(3)) {
      request.maxNodes(nodes + random.nextInt(2));
    }
    if (chance(2)) {
      request.shareMode(any(List.of(0, 1, 2, 4)));
    }
    if (chance(2)) {
      request.features(any(CONSTRAINTS));
    }
    if (chance(1)) {
      request.requiredNodes("n" + (1 + random.nextInt(nodeCount)));
    }
    if (chance(1)) {
      request.excludedNodes("n" + (1 + random.nextInt(nodeCount)));
    }
    if (chance(2)) {
      request.tasksPerNode(1 + random.nextInt(2));
    }
    if (chance(2)) {
      request.cpusPerTask(2);
    }
    if (chance(1)) {
      request.reservation(any(RESERVATIONS));
    }
    if (chance(1)) {
      request.partitions(PARTITIONS.stream().map(PartitionName::of).toList());
    }
    if (chance(2)) {
      request.segmentSize(1 + random.nextInt(2)).nodeSwitches(1).waitForSwitchesSeconds(300);
    }
    if (chance(1)) {
      request.licenses("cad:" + (1 + random.nextInt(2)));
    }
    if (chance(1)) {
      request.contiguous(true);
    }
    if (chance(1)) {
      request.timeMinMinutes(1);
    }
    if (chance(1)) {
      request.prefer(any(CONSTRAINTS));
    }
    if (chance(7)) {
      countTasks(request);
    }
    return options.apply(chance(2) ? withGpus(request, nodes) : request);
  }

  /** sbatch derives the CPUs from the tasks. An update or a REST client may set them apart. */
  private static void countTasks(JobRequest.Builder request) {
    int perNode = request.tasksPerNode() == NoVal.NO_VAL16 ? 0 : request.tasksPerNode();
    int perTask = request.cpusPerTask() == NoVal.NO_VAL16 ? 1 : request.cpusPerTask();
    long tasks = perNode == 0 ? request.minCpus() : request.minNodes() * perNode;
    request.taskCount(tasks).minCpus(tasks * perTask);
  }

  private JobRequest.Builder withGpus(JobRequest.Builder request, int nodes) {
    return switch (random.nextInt(3)) {
      case 0 -> request.tresPerJob("gres/gpu:" + (nodes + random.nextInt(4)));
      case 1 -> request.tresPerTask("gres/gpu:1");
      default -> request.tresPerNode("gres/gpu:" + (1 + random.nextInt(2)));
    };
  }

  private long reservationFlags() {
    return RESERVATION_FLAGS.stream()
        .filter(flag -> chance(1))
        .mapToLong(ReservationFlag::bit)
        .sum();
  }

  private void reserve() {
    ReservationChanges.Builder changes =
        ReservationChanges.builder()
            .name(any(RESERVATIONS))
            .users(chance(7) ? "alice" : "root")
            .flags(reservationFlags())
            .start(fixture.now().plusSeconds(chance(3) ? 0 : random.nextInt(7200)))
            .durationMinutes(10 + random.nextInt(100));
    if (chance(1) && !ReservationFlag.DAILY.isIn(changes.flags())) {
      changes.durationMinutes(NoVal.INFINITE);
    }
    if (chance(7)) {
      changes.nodes("n" + (1 + random.nextInt(nodeCount)));
    } else {
      changes.nodeCount(1 + random.nextInt(2));
    }
    if (chance(2)) {
      long nodes = changes.nodes() == null ? changes.nodeCount() : 1;
      changes.coreCount(nodes * (1 + random.nextInt(2)));
    }
    if (chance(1)) {
      changes.licenses("cad:1");
    }
    RandomReservations.create(fixture, changes);
  }
}
