package baton.controller.scheduler;

import baton.controller.apply.Fixture;
import baton.controller.apply.TestTopologies;
import baton.controller.command.JobChanges;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateReservation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A small cluster of nodes, partitions and jobs of every kind, all from one seed. */
final class RandomCluster {
  private static final List<String> RELEASES = List.of("22.05", "23.02", "24.11", "26.05");
  private static final List<String> PARTITIONS = List.of("main", "long", "other");
  private static final List<String> CONSTRAINTS =
      List.of("a", "b", "a&b", "a|b", "[a|b]", "a*2", "[a*1&b*1]");

  private final Random random;
  private final int nodeCount;
  private final Fixture fixture;

  RandomCluster(long seed) {
    this(seed, UnaryOperator.identity());
  }

  RandomCluster(long seed, UnaryOperator<ClusterConfig.Builder> site) {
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
                  .realMemoryMiB(defined.realMemoryMiB()));
    }
  }

  Fixture fixture() {
    return fixture;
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
              .build());
    }
    List<Partition> partitions = new ArrayList<>();
    for (String name : PARTITIONS) {
      List<NodeName> members = names.stream().filter(node -> chance(7)).toList();
      partitions.add(
          Partition.builder()
              .name(PartitionName.of(name))
              .members(members.isEmpty() ? names : members)
              .flags(partitions.isEmpty() ? 1 : 0)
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
        .release(any(RELEASES))
        .nodes(nodes)
        .partitions(partitions)
        .selectTypeParameters(any(List.of(0x14, 0x14, 0x4014, 0x4, 0x11, 0x12)));
  }

  /** Some jobs come in, some end, and time goes on. */
  void liveOn() {
    int jobs = random.nextInt(8);
    for (int i = 0; i < jobs; i++) {
      // what could never run is refused, and makes no difference
      if (chance(1)) {
        submitTogether();
      } else {
        fixture.submit(request().build());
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

  private long minutes() {
    return 1L + random.nextInt(chance(5) ? 20 : 300);
  }

  /** A heterogeneous job; in half of them the components differ in their number of nodes alone. */
  private void submitTogether() {
    JobRequest first = request().build();
    JobRequest.Builder second = chance(5) ? first.toBuilder().minNodes(1).minCpus(1) : request();
    List<SubmitJob> components =
        Stream.of(first, second.batch(false).script(null).build())
            .map(
                one ->
                    SubmitJob.builder()
                        .time(fixture.now())
                        .caller(Fixture.ROOT)
                        .request(one)
                        .build())
            .toList();
    fixture.apply(SubmitHetJob.builder().time(fixture.now()).components(components).build());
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
      request.reservation("hers");
    }
    if (chance(1)) {
      request.partitions(PARTITIONS.stream().map(PartitionName::of).toList());
    }
    if (chance(2)) {
      request.segmentSize(1 + random.nextInt(2)).nodeSwitches(1).waitForSwitchesSeconds(300);
    }
    return request;
  }

  private void reserve() {
    ReservationChanges.Builder changes =
        ReservationChanges.builder()
            .name("hers")
            .users("alice")
            .nodes("n" + (1 + random.nextInt(nodeCount)))
            .start(fixture.now().plusSeconds(random.nextInt(7200)))
            .durationMinutes(10 + random.nextInt(100));
    fixture.apply(
        UpdateReservation.builder()
            .time(fixture.now())
            .caller(Fixture.ROOT)
            .create(true)
            .changes(changes.build())
            .build());
  }
}
