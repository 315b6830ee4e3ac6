package baton.controller.rules.step;

import baton.controller.model.ClusterConfig;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.Resources;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How the emulated release counts the CPUs of one step.
 *
 * @param statedCpusPerTask from {@code --cpus-per-task}; 0 to derive them from the step's CPUs
 * @param sharesCores whether threads of one core may be for different tasks
 * @param needsAllThreads whether the job must hold all threads of the cores that the step uses
 * @param ownTasksPerCore whether the step's {@code --ntasks-per-core} counts, and not its job's
 * @param singleThreads whether threads that the step leaves out cost it nothing
 * @param usableThreads whether a node holds only as many CPUs as the job may use of its cores
 * @param keepsToIdleCores whether an overcommitted step makes do with the idle cores
 * @param needsIdleCore whether such a step waits if a node has none
 */
public record StepCpuRules(
    int statedCpusPerTask,
    boolean sharesCores,
    boolean needsAllThreads,
    boolean ownTasksPerCore,
    boolean singleThreads,
    boolean usableThreads,
    boolean keepsToIdleCores,
    boolean needsIdleCore) {

  /** What formats before 5 use for all releases. */
  public static final StepCpuRules OLDEST =
      new StepCpuRules(0, false, false, false, false, false, false, false);

  private static final Pattern CPUS = Pattern.compile("(?:^|,)cpu:(\\d{1,4})(?:,|$)");

  /**
   * The rules for one request.
   *
   * @param asked as srun sent it, without what it inherits from its job
   */
  public static StepCpuRules of(ClusterConfig config, StepRequest asked) {
    Release release = EmulatedRelease.of(config);
    Matcher cpus = CPUS.matcher(asked.tresPerTask() == null ? "" : asked.tresPerTask());
    return new StepCpuRules(
        Behaviour.STEPS_STATE_CPUS_PER_TASK.in(release) && cpus.find()
            ? Integer.parseInt(cpus.group(1))
            : 0,
        Behaviour.TASKS_SHARE_CORES.in(release),
        Behaviour.STEPS_NEED_ALL_THREADS_OF_THEIR_CORES.in(release),
        Behaviour.STEPS_HAVE_TASKS_PER_CORE.in(release),
        Behaviour.STEPS_TAKE_SINGLE_THREADS.in(release)
            && SelectTypeParameter.CR_CPU.isIn(config.selectTypeParameters()),
        ReportedCpus.excludesUnusedThreads(config),
        Behaviour.OVERCOMMIT_TAKES_IDLE_CORES.in(release),
        Behaviour.OVERCOMMIT_NEEDS_AN_IDLE_CORE.in(release));
  }

  /** The CPUs of one of the job's nodes, as slurmctld counts them when it sizes a step. */
  int cpusOf(StepResources room, int n) {
    Resources held = room.held(n);
    return usableThreads
        ? NodeCapacity.usable(room.job().request(), held.cpus(), held.cores())
        : held.cpus();
  }
}
