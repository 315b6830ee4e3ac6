package baton.controller.rules.gres.fit;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;

/**
 * How one job is to be given generic resources.
 *
 * @param bound whether only devices near its cores will do
 * @param severalShared whether it may have parts of several devices of a node
 * @param oneTaskPerDevice whether no two of its tasks may have parts of one device
 * @param release the emulated one
 * @param selectParameters SelectTypeParameters, as bits
 * @param format whose rules count: they decide which jobs are accepted
 */
public record GresRules(
    boolean bound,
    boolean severalShared,
    boolean oneTaskPerDevice,
    Release release,
    int selectParameters,
    Format format) {

  public static GresRules of(ClusterConfig config, JobRequest request) {
    int parameters = config.selectTypeParameters();
    return new GresRules(
        RequestFlag.GRES_ENFORCE_BINDING.isIn(request.bitFlags()),
        SelectTypeParameter.MULTIPLE_SHARING_GRES_PJ.isIn(parameters),
        RequestFlag.ONE_TASK_PER_SHARING.isIn(request.bitFlags()),
        EmulatedRelease.of(config),
        parameters,
        Format.newest());
  }

  /** The same where a job may have parts of several devices. */
  public GresRules withSeveralShared() {
    return new GresRules(bound, true, oneTaskPerDevice, release, selectParameters, format);
  }

  /** The same for a cluster whose log has this format. */
  public GresRules in(Format other) {
    return new GresRules(bound, severalShared, oneTaskPerDevice, release, selectParameters, other);
  }

  /** Whether devices go to sockets by the cores that the job has there. */
  public boolean followCores() {
    return Behaviour.GRES_FOLLOW_CORES.in(release);
  }

  /** Whether each task chooses its own device (FitRule.SHARES_GO_BY_TASK). */
  boolean sharesByTask(GresNeed need) {
    return need.perTask() > 0
        && need.perNode() == 0
        && GresKind.isShare(need.kind().name())
        && SelectTypeParameter.MULTIPLE_SHARING_GRES_PJ.isIn(selectParameters)
        && format.atLeast(Format.V5);
  }

  /** How much the job can use of what one device has free. */
  long usable(GresNeed need, long free) {
    if (!sharesByTask(need)) {
      return free;
    }
    long tasks = free / need.perTask();
    return need.perTask() * (oneTaskPerDevice ? Math.min(1, tasks) : tasks);
  }

  /** Whether parts are taken of the device that has most of its own left. */
  boolean leastLoaded() {
    return SelectTypeParameter.LL_SHARED_GRES.isIn(selectParameters);
  }

  /** Whether a behaviour applies that formats before 5 did not know. */
  boolean follow(Behaviour behaviour) {
    return format.atLeast(Format.V5) && behaviour.in(release);
  }

  /** CR_ONE_TASK_PER_CORE still limits the tasks of a job whose devices may use all threads. */
  int tasksPerCore(JobRequest request) {
    boolean byDefault =
        format.atLeast(Format.V5)
            && request.tasksPerCore() == NoVal.INFINITE16
            && SelectTypeParameter.CR_ONE_TASK_PER_CORE.isIn(selectParameters);
    return byDefault ? 1 : request.tasksPerCore();
  }

  /**
   * The tasks that every node offers a job with --ntasks-per-gpu, or 0 if the number is not fixed.
   * slurmctld rounds it down, so the nodes together may offer fewer tasks than the job has.
   */
  public long evenTasks(JobRequest request) {
    boolean even =
        NodeCapacity.isLimit(request.tasksPerGpu())
            && request.tasksPerNode() == 0
            && !NodeCapacity.isLimit(request.tasksPerSocket())
            && !NodeCapacity.isLimit(tasksPerCore(request))
            && (!follow(Behaviour.TASKS_PER_GPU_MAY_BE_UNEVEN)
                || request.minNodes() == request.maxNodes());
    long count = request.taskCount() == NoVal.NO_VAL ? 0 : request.taskCount();
    return even ? Math.max(1, count / Math.max(1, request.minNodes())) : 0;
  }

  /** Whether the job keeps all cores of its sockets, though its tasks need fewer. */
  boolean keepsSockets() {
    return SelectTypeParameter.CR_SOCKET.isIn(selectParameters)
        && follow(Behaviour.GRES_LEAVE_SOCKETS_WHOLE);
  }
}
