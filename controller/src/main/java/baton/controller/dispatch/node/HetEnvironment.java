package baton.controller.dispatch.node;

import baton.controller.dispatch.credential.Credentials;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.Qos;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.LinearFit;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.job.TaskCount;
import baton.controller.rules.node.NodeAliases;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.placement.ArbitraryLayout;
import baton.controller.rules.step.ReportedCpus;
import baton.controller.rules.step.TasksPerNode;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import baton.protocol.type.RunLengths;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * What a heterogeneous job's script is told of each component, in variables that end in the
 * component's number. Source: job_scheduler.c and env.c of 22.05; a recorded environment.
 */
final class HetEnvironment {
  /** How sacctmgr describes the QOS "normal". */
  private static final String USUAL_QOS = "Normal QOS default";

  private HetEnvironment() {}

  /** The variables of all components, under today's name and under the one of old. */
  static List<String> of(ClusterState state, List<Job> components, Release release) {
    List<String> variables = new ArrayList<>();
    for (String suffix : List.of("_HET_GROUP_", "_PACK_GROUP_")) {
      for (Job job : components) {
        component(variables, state, job, suffix + job.hetOffset(), release);
      }
    }
    variables.add("SLURM_HET_SIZE=" + components.size());
    variables.add("SLURM_PACK_SIZE=" + components.size());
    return variables;
  }

  private static void component(
      List<String> variables, ClusterState state, Job job, String suffix, Release release) {
    JobRequest request =
        LinearFit.withGrantedMemory(state.config(), job, GpuDefaults.of(state, job));
    set(variables, "SLURM_JOB_ACCOUNT" + suffix, request.account());
    set(
        variables,
        "SLURM_JOB_CPUS_PER_NODE" + suffix,
        each(job, share -> ReportedCpus.of(state, request, share)));
    set(variables, "SLURM_JOB_ID" + suffix, job.id().toString());
    set(variables, "SLURM_JOB_NAME" + suffix, request.name());
    set(variables, "SLURM_JOB_NODELIST" + suffix, Credentials.hosts(job));
    int nodes = Credentials.allocation(job).nodes().size();
    set(variables, "SLURM_JOB_NUM_NODES" + suffix, Integer.toString(nodes));
    // unlike SLURM_JOB_PARTITION itself, this is the whole list in every release
    set(variables, "SLURM_JOB_PARTITION" + suffix, TierOrder.asText(job, true));
    set(variables, "SLURM_JOB_QOS" + suffix, qos(state, job));
    set(variables, "SLURM_JOB_RESERVATION" + suffix, request.reservation());
    if (request.memoryMiB() != 0) {
      String name = request.memoryPerCpu() ? "SLURM_MEM_PER_CPU" : "SLURM_MEM_PER_NODE";
      set(variables, name + suffix, Long.toString(request.memoryMiB()));
    }
    set(variables, "SLURM_NODE_ALIASES" + suffix, NodeAliases.of(state, job, release));
    set(
        variables,
        "SLURM_TASKS_PER_NODE" + suffix,
        TasksPerNode.of(state, layoutOf(state, job, release), Credentials.allocation(job).nodes()));
  }

  /** Before 26.05, slurmctld lays out a component's total number of tasks in blocks. */
  private static JobRequest layoutOf(ClusterState state, Job job, Release release) {
    JobRequest request = job.request();
    return Behaviour.TASKS_PER_NODE_ARE_TOLD.in(release) || ArbitraryLayout.isAskedBy(request)
        ? request
        : request.toBuilder()
            .taskCount(TaskCount.of(state, job))
            .taskDistribution(TaskDistribution.BLOCK)
            .tasksPerNode(0)
            .build();
  }

  /** Up to 23.11 slurmctld says how a QOS is described, which is its name unless somebody cared. */
  private static String qos(ClusterState state, Job job) {
    Qos qos = state.accounting().qos().get(job.qosId()).orElse(null);
    if (qos == null) {
      return null;
    }
    boolean described =
        Behaviour.HET_JOBS_HAVE_DESCRIBED_QOS.in(EmulatedRelease.of(state.config()))
            && !USUAL_QOS.equals(qos.description());
    return described ? qos.description() : qos.name();
  }

  private static void set(List<String> variables, String name, String value) {
    if (value != null) {
      variables.add(name + "=" + value);
    }
  }

  /** A number of each node, equal neighbours counted: {@code 2,1(x3)}. */
  private static String each(Job job, ToIntFunction<NodeAllocation> number) {
    RunLengths runs = new RunLengths();
    Credentials.allocation(job).nodes().forEach(share -> runs.add(number.applyAsInt(share)));
    return runs.text();
  }
}
