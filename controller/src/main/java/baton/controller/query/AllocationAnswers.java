package baton.controller.query;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.node.NodeAliases;
import baton.controller.rules.node.NodeLifecycle;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.step.ReportedCpus;
import baton.controller.rules.step.TasksPerNode;
import baton.controller.rules.tres.OriginalRequest;
import baton.protocol.error.SlurmError;
import baton.protocol.message.ResourceAllocationResponse;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import baton.protocol.type.RunLengths;
import java.util.List;

/**
 * A job's allocation as srun and salloc are told of it: as the answer to their request, pushed to
 * them later, or asked for within the job.
 *
 * <p>Source: build_alloc_msg and build_job_info_resp of slurmctld, 22.05 to 26.05; recorded
 * answers.
 */
public final class AllocationAnswers {

  private AllocationAnswers() {}

  /** To who asked for the allocation: it was granted, or it waits. */
  public static ResourceAllocationResponse granted(
      ClusterState state, Job job, Release release, SlurmError note) {
    ResourceAllocationResponse.Builder answer =
        describe(state, job, release).errorCode(note == null ? 0 : note.wireNumber());
    int submitter = job.request().submitProtocolVersion();
    answer
        .startProtocolVersion(Math.min(submitter, lowest(state, job, submitter)))
        .tresPerNode(job.request().tresPerNode())
        .tresPerTask(tresPerTask(job.request()));
    if (Behaviour.TASKS_PER_NODE_ARE_TOLD.in(release) && !job.allocation().isEmpty()) {
      List<NodeAllocation> shares = state.order().sorted(job.allocation().get(0).nodes());
      String tasks = TasksPerNode.of(state, job.request(), shares);
      answer.environment(List.of("SLURM_TASKS_PER_NODE=" + tasks));
    }
    return answer.build();
  }

  /**
   * srun and salloc size their tasks by this. CPUs that MaxMemPerCPU adds for memory per node only
   * carry that memory, so the tasks keep their requested size.
   */
  private static String tresPerTask(JobRequest request) {
    return (request.memoryPerCpu() ? request : OriginalRequest.of(request)).tresPerTask();
  }

  /**
   * To who asks within the job, or of it. An srun that is newer than the job's nodes is told what
   * they speak, or it would launch its steps in words that they do not know.
   */
  public static ResourceAllocationResponse described(ClusterState state, Job job, Release release) {
    ResourceAllocationResponse.Builder answer = describe(state, job, release);
    int lowest = lowest(state, job, release.protocolVersion());
    boolean older = lowest < release.protocolVersion();
    if (older && Release.of(lowest).filter(release::knows).isPresent()) {
      answer.startProtocolVersion(lowest);
    }
    if (JobArrays.isTask(job)) {
      answer.environment(arrayVariables(job.request()));
    }
    return answer.build();
  }

  /** For an srun outside the batch script. An imported task brings them along. */
  private static List<String> arrayVariables(JobRequest request) {
    return request.arrayIndexes() != null
        ? JobArrays.environment(request.arrayIndexes())
        : request.addedEnvironment().stream()
            .filter(variable -> variable.startsWith("SLURM_ARRAY_TASK_"))
            .toList();
  }

  /** The lowest protocol version among the job's nodes and this one. */
  private static int lowest(ClusterState state, Job job, int ofClient) {
    int lowest = ofClient;
    for (Allocation allocation : job.allocation()) {
      for (NodeAllocation share : allocation.nodes()) {
        Node node = state.nodes().get(share.node()).orElse(null);
        if (node != null) {
          lowest = Math.min(lowest, NodeLifecycle.protocolVersion(node).orElse(lowest));
        }
      }
    }
    return lowest;
  }

  private static ResourceAllocationResponse.Builder describe(
      ClusterState state, Job job, Release release) {
    JobRequest request = job.request();
    ResourceAllocationResponse.Builder answer =
        ResourceAllocationResponse.builder()
            .jobId(job.id())
            .sluid(job.sluid().value())
            .account(request.account())
            .segmentSize(request.segmentSize())
            .aliasList(NodeAliases.ofAllocation(state, job, release))
            .partition(job.partition().value())
            .qos(JobQos.name(state, job))
            .reservation(Reservations.nameHolding(state.reservations(), job))
            .ntasksPerBoard(request.tasksPerBoard())
            .ntasksPerCore(request.tasksPerCore())
            .ntasksPerSocket(request.tasksPerSocket())
            .minMemory(minMemory(LinearFit.withGrantedMemory(state.config(), job, request)))
            .selectPluginId(SelectPlugin.idOf(state.config()))
            .groupId(request.groupId())
            .groupName(request.groupName())
            .userId(request.userId())
            .userName(request.userName());
    if (!job.allocation().isEmpty()) {
      holding(state, job, job.allocation().get(0), answer);
    }
    return answer;
  }

  private static void holding(
      ClusterState state,
      Job job,
      Allocation allocation,
      ResourceAllocationResponse.Builder answer) {
    RunLengths cpus = new RunLengths();
    List<NodeAllocation> shares = state.order().sorted(allocation.nodes());
    shares.forEach(share -> cpus.add(ReportedCpus.of(state, job.request(), share)));
    List<NodeName> names = shares.stream().map(NodeAllocation::node).toList();
    answer
        .batchHost(job.batchHost() == null ? null : job.batchHost().value())
        .nodeCount(names.size())
        .nodeList(NodeLists.counted(state.order(), names))
        .cpuGroupCount(cpus.size())
        .cpusPerNode(cpus.ints(0))
        .cpuCountRepetitions(cpus.repetitions());
  }

  private static long minMemory(JobRequest request) {
    if (!RequestFlag.MEMORY_GIVEN.isIn(request.bitFlags())) {
      return 0;
    }
    return request.memoryPerCpu() ? request.memoryMiB() | MemoryFlag.PER_CPU : request.memoryMiB();
  }
}
