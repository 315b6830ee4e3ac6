package baton.shadow.compare;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.StateMachine;
import baton.controller.command.Configure;
import baton.controller.conf.ClusterConfigs;
import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.controller.model.Accounting;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.PartitionName;
import baton.controller.model.collection.SortedTable;
import baton.protocol.type.BitString;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;

/** What slurmctld saved of jobs on a node of two CPUs. */
final class OneNode {
  static final NodeName NODE = NodeName.of("n1");

  final TreeMap<JobId, Job> jobs = new TreeMap<>();
  Accounting accounting = Accounting.NONE;
  private final ClusterState empty;

  /**
   * @param settings more lines of slurm.conf
   */
  OneNode(Path directory, String settings) throws IOException {
    Path conf = directory.resolve("slurm.conf");
    Files.writeString(
        conf,
        """
        ClusterName=one
        SlurmctldHost=ctl
        SlurmUser=root
        NodeName=n1 CPUs=2 RealMemory=1000
        PartitionName=main Nodes=n1 Default=YES MaxTime=INFINITE
        """
            + settings);
    SlurmConf.Host host = new SlurmConf.Host("ctl", name -> OptionalLong.of(0));
    ConfOutcome.Loaded loaded =
        assertInstanceOf(ConfOutcome.Loaded.class, SlurmConf.load(conf, Release.V24_11, host));
    Configure configure =
        Configure.builder()
            .time(at(0))
            .config(ClusterConfigs.of(loaded.conf(), groups -> List.of()))
            .start(true)
            .build();
    ClusterState configured = StateMachine.apply(ClusterState.empty(), configure).next();
    ClusterState idle = configured;
    for (Node node : configured.nodes().values()) {
      idle = idle.with(node.toBuilder().baseState(NodeState.IDLE).build());
    }
    empty = idle.toBuilder().effects(SortedTable.empty()).build();
  }

  static Instant at(long second) {
    return Instant.ofEpochSecond(1000 + second);
  }

  /** The cluster with the jobs as they are now. */
  ClusterState state() {
    return empty.toBuilder().accounting(accounting).jobs(SortedTable.copyOf(jobs)).build();
  }

  /** A job waits since that second. */
  void waits(long id, int cpus, long since) {
    jobs.put(
        JobId.of(id),
        Job.builder()
            .id(JobId.of(id))
            .request(
                JobRequest.builder()
                    .userId(Uid.of(2001))
                    .groupId(Gid.of(2001))
                    .userName("alice")
                    .partitions(List.of(PartitionName.of("main")))
                    .minCpus(cpus)
                    .taskCount(cpus)
                    .build())
            .state(JobState.PENDING)
            .partition(PartitionName.of("main"))
            .priority(1000 - id)
            .timeLimitMinutes(60)
            .dependencySatisfied(true)
            .submitTime(at(since))
            .eligibleTime(at(since))
            .build());
  }

  /** slurmctld has started it. */
  void runs(long id, long since) {
    Job job = jobs.get(JobId.of(id));
    int cpus = (int) job.request().minCpus();
    NodeAllocation share =
        NodeAllocation.builder()
            .node(NODE)
            .cores(BitString.ofIndices(2, cpus == 1 ? new int[] {0} : new int[] {0, 1}))
            .cpuCount(cpus)
            .build();
    jobs.put(
        job.id(),
        job.toBuilder()
            .state(JobState.RUNNING)
            .startTime(at(since))
            .endTime(at(since + 3600))
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()))
            .build());
  }

  /** It has ended. */
  void ends(long id, long when) {
    jobs.computeIfPresent(
        JobId.of(id),
        (any, job) -> job.toBuilder().state(JobState.COMPLETE).endTime(at(when)).build());
  }
}
