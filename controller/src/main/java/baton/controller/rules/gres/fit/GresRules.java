package baton.controller.rules.gres.fit;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;

/**
 * How one job is to be given generic resources.
 *
 * @param bound whether only devices near its cores will do
 * @param followCores whether devices go to sockets by the cores that the job has there
 * @param severalShared whether it may have parts of several devices of a node
 * @param leastLoaded whether parts are taken of the device that has most of its own left
 * @param unevenTasks whether nodes may have different numbers of tasks under --ntasks-per-gpu
 * @param selectParameters SelectTypeParameters, as bits
 * @param format whose rules count: they decide which jobs are accepted
 */
public record GresRules(
    boolean bound,
    boolean followCores,
    boolean severalShared,
    boolean leastLoaded,
    boolean unevenTasks,
    int selectParameters,
    Format format) {

  public static GresRules of(ClusterConfig config, JobRequest request) {
    int parameters = config.selectTypeParameters();
    boolean followCores = Behaviour.GRES_FOLLOW_CORES.in(EmulatedRelease.of(config));
    return new GresRules(
        RequestFlag.GRES_ENFORCE_BINDING.isIn(request.bitFlags()),
        followCores,
        SelectTypeParameter.MULTIPLE_SHARING_GRES_PJ.isIn(parameters),
        SelectTypeParameter.LL_SHARED_GRES.isIn(parameters),
        Behaviour.TASKS_PER_GPU_MAY_BE_UNEVEN.in(EmulatedRelease.of(config)),
        parameters,
        Format.newest());
  }

  /** The same where a job may have parts of several devices. */
  public GresRules withSeveralShared() {
    return new GresRules(
        bound, followCores, true, leastLoaded, unevenTasks, selectParameters, format);
  }

  /** The same for a cluster whose log has this format. */
  public GresRules in(Format other) {
    boolean uneven = unevenTasks && other.atLeast(Format.V5);
    return new GresRules(
        bound, followCores, severalShared, leastLoaded, uneven, selectParameters, other);
  }
}
