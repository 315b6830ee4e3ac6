package baton.controller.rules.gres;

import baton.controller.model.ClusterConfig;
import baton.controller.model.StepRequest;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Whether what a step asks for of generic resources can be meant; and the counts of tasks and CPUs
 * that follow from it.
 *
 * <p>Source of the behaviour: 22.05 src/common/gres.c, 23.02-26.05 src/interfaces/gres.c.
 */
public final class StepGresCheck {
  /**
   * What came of it.
   *
   * @param request with the counts that follow
   * @param gres what it asks for
   * @param refusal null if it is accepted
   * @param text what srun shows with a refusal; null for no more than the error
   */
  public record Checked(StepRequest request, GresRequest gres, SlurmError refusal, String text) {
    /** Accepted. */
    public Checked(StepRequest request, GresRequest gres) {
      this(request, gres, null, null);
    }

    private static Checked refused(StepRequest request, SlurmError refusal, String text) {
      return new Checked(request, GresRequest.NONE, refusal, text);
    }
  }

  private StepGresCheck() {}

  /**
   * Checks.
   *
   * @param job what steps may ask for, in releases that check it
   * @param step with the texts that count
   */
  public static Checked of(ClusterConfig config, Supplier<GresRequest> job, StepRequest step) {
    GresRequest gres = GresRequest.of(step).orElse(null);
    if (gres == null) {
      return Checked.refused(step, SlurmError.ESLURM_INVALID_TRES, null);
    }
    if (gres.isNone()) {
      return new Checked(step, gres);
    }
    List<String> known = ConfiguredGres.names(config);
    if (!gres.needs().stream().allMatch(need -> known.contains(need.kind().name()))) {
      return Checked.refused(step, SlurmError.ESLURM_INVALID_GRES, null);
    }
    Release release = EmulatedRelease.of(config);
    if (Behaviour.STEPS_ASK_FOR_GRES_OF_THEIR_JOB.in(release)) {
      String text = beyond(job.get(), gres, step);
      if (text != null) {
        return Checked.refused(step, SlurmError.ESLURM_INVALID_GRES, text);
      }
    }
    StepRequest counted = withTasks(gres, step);
    boolean bringsCpus =
        step.cpusPerTres() != null && Behaviour.GPUS_OF_STEPS_BRING_CPUS.in(release);
    if (bringsCpus && counted.cpuCount() != 0) {
      long cpus = 0;
      for (GresNeed need : gres.needs()) {
        cpus += need.cpusEach() * total(need, counted);
      }
      if (cpus == 0) {
        String text = "cpus_per_gres also requires specifying the same gres";
        return Checked.refused(step, SlurmError.ESLURM_INVALID_GRES, text);
      }
      counted = counted.toBuilder().cpuCount(cpus).build();
    }
    return new Checked(counted, gres);
  }

  /**
   * What the step asks for that its job did not ask for, in slurmctld's words; null for nothing.
   */
  private static String beyond(GresRequest job, GresRequest gres, StepRequest step) {
    if (job.isNone()) {
      return "Step requested GRES but job doesn't have GRES";
    }
    for (GresNeed need : gres.needs()) {
      String name = need.kind().name();
      GresNeed own =
          job.needs().stream()
              .filter(one -> need.kind().includes(one.kind()))
              .findFirst()
              .orElse(null);
      if (own == null) {
        return String.format(
            "Step requested GRES (%s:%s) not found in the job",
            name, Objects.toString(need.kind().type(), "(null)"));
      }
      if (own.cpusEach() > 0 && need.cpusEach() > own.cpusEach()) {
        return String.format(
            "Step requested cpus_per_gres=%d is more than the job's cpu_per_gres=%d",
            need.cpusEach(), own.cpusEach());
      }
      if (need.perJob() > 0 && need.perJob() < step.minNodes()) {
        return String.format(
            "Step requested gres=%s:%d is less than the requested min nodes=%d",
            name, need.perJob(), step.minNodes());
      }
      String more = more("gres", name, need.perJob(), own.perJob());
      more = more == null ? more("gres_per_node", name, need.perNode(), own.perNode()) : more;
      more = more == null ? more("gres_per_socket", name, need.perSocket(), own.perSocket()) : more;
      more = more == null ? more("gres_per_task", name, need.perTask(), own.perTask()) : more;
      if (more != null) {
        return more;
      }
    }
    return null;
  }

  /** Where the job does not say, anything goes. */
  private static String more(String option, String name, long ofStep, long ofJob) {
    return ofJob == 0 || ofStep <= ofJob
        ? null
        : String.format(
            "Step requested %s=%s:%d is more than the job's %s=%s:%d",
            option, name, ofStep, option, name, ofJob);
  }

  /** As many tasks as there are GPUs for them. */
  private static StepRequest withTasks(GresRequest gres, StepRequest step) {
    boolean perGpu = step.tasksPerGpu() != NoVal.NO_VAL16 && step.tasksPerGpu() != 0;
    long gpus = 0;
    for (GresNeed need : gres.needs()) {
      boolean given = GresKind.isGpu(need.kind().name()) && need.tasksEach() == 0;
      gpus += given ? total(need, step) : 0;
    }
    long tasks = gpus * step.tasksPerGpu();
    if (!perGpu || tasks <= step.taskCount()) {
      return step;
    }
    long cpus = tasks * (step.cpuCount() / Math.max(1, step.taskCount()));
    boolean raised = step.cpuCount() != 0 && step.cpuCount() < cpus;
    return step.toBuilder().taskCount(tasks).cpuCount(raised ? cpus : step.cpuCount()).build();
  }

  private static long total(GresNeed need, StepRequest step) {
    long nodes = step.minNodes() == NoVal.INFINITE ? 1 : Math.max(1, step.minNodes());
    return Math.max(
        need.perJob(), Math.max(need.perNode() * nodes, need.perTask() * step.taskCount()));
  }
}
