package baton.controller.dispatch.node;

import baton.controller.dispatch.credential.Credentials;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.step.StepManagers;
import baton.controller.rules.step.TasksPerNode;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.List;

/** What the controller adds to a script's environment. */
final class BatchEnvironment {
  private static final int OPEN_MODE_APPEND = 1;
  private static final String STEP_MANAGER = "SLURM_STEPMGR";

  private BatchEnvironment() {}

  static List<String> of(ClusterState state, Job job, List<String> submitted, Release release) {
    List<String> variables = new ArrayList<>(submitted);
    // sbatch inside a job passes on that job's step manager, which srun would ask in vain
    variables.removeIf(variable -> variable.startsWith(STEP_MANAGER + "="));
    StepManagers.of(job).ifPresent(node -> set(variables, STEP_MANAGER, node.value()));
    job.request().addedEnvironment().forEach(added -> set(variables, added));
    if (JobArrays.isTask(job) && job.request().arrayIndexes() != null) {
      JobArrays.environment(job.request().arrayIndexes()).forEach(added -> set(variables, added));
    }
    if (!Behaviour.BATCH_KNOWS_ITS_OPTIONS.in(release)) {
      return variables;
    }
    JobRequest request = job.request();
    set(variables, "SLURM_JOB_NAME", request.name());
    if (request.openMode() != 0) {
      set(variables, "SLURM_OPEN_MODE", request.openMode() == OPEN_MODE_APPEND ? "a" : "t");
    }
    set(variables, "SLURM_JOB_DEPENDENCY", request.dependency());
    if (Behaviour.SCRIPTS_KNOW_THEIR_NETWORK.in(release)) {
      set(variables, "SLURM_NETWORK", request.network());
    }
    set(variables, "SLURM_PROFILE", OptionWords.profile(request));
    set(variables, "SLURM_ACCTG_FREQ", request.samplingIntervals());
    set(variables, "SLURM_CPU_FREQ_REQ", OptionWords.cpuFrequency(request));
    if (request.segmentSize() > 0 && Behaviour.SCRIPTS_KNOW_THEIR_SEGMENT_SIZE.in(release)) {
      set(variables, "SLURM_JOB_SEGMENT_SIZE", String.valueOf(request.segmentSize()));
    }
    if (Behaviour.EXCLUSIVE_IS_NOT_SHARING.in(release)) {
      ShownSharing sharing = ShownSharing.of(state, job);
      set(variables, "SLURM_JOB_OVERSUBSCRIBE", sharing.oversubscribeWord());
      set(variables, "SLURM_JOB_EXCLUSIVE", sharing.exclusiveWord());
    }
    if (Behaviour.TASKS_PER_NODE_ARE_TOLD.in(release)) {
      List<NodeAllocation> shares = Credentials.allocation(job).nodes();
      set(variables, "SLURM_TASKS_PER_NODE", TasksPerNode.of(state, request, shares));
    }
    return variables;
  }

  private static void set(List<String> variables, String variable) {
    int name = variable.indexOf('=');
    set(variables, variable.substring(0, Math.max(0, name)), variable.substring(name + 1));
  }

  private static void set(List<String> variables, String name, String value) {
    if (value != null) {
      variables.removeIf(variable -> variable.startsWith(name + "="));
      variables.add(name + "=" + value);
    }
  }
}
