package baton.controller.apply.notice;

import baton.controller.apply.change.Change;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.rules.setting.Settings;
import java.util.ArrayList;
import java.util.List;

/**
 * PrologSlurmctld and EpilogSlurmctld: run by the leader, on the controller's host. Nothing is
 * launched before the prolog has ended well; a job stays COMPLETING until its epilog has ended.
 */
public final class ControllerScripts {
  private ControllerScripts() {}

  public static boolean hasProlog(Change change) {
    return !Settings.PROLOG_SLURMCTLD.in(change.config()).isEmpty();
  }

  public static void oweProlog(Change change, Job job) {
    owe(change, job, EffectKind.RUN_PROLOG, "prolog_slurmctld", false);
  }

  /** Owes the epilog of a job that has just ended, if there is one. */
  public static void oweEpilog(Change change, Job job) {
    if (!Settings.EPILOG_SLURMCTLD.in(change.config()).isEmpty()) {
      owe(change, job, EffectKind.RUN_EPILOG, "epilog_slurmctld", true);
    }
  }

  private static void owe(Change change, Job job, EffectKind kind, String context, boolean ended) {
    List<String> environment = new ArrayList<>(ScriptEnvironment.of(change, job, ended));
    environment.add("SLURM_SCRIPT_CONTEXT=" + context);
    change.owe(
        Effect.builder()
            .kind(kind)
            .jobId(job.id())
            .restartCount(job.restartCount())
            .environment(environment));
  }
}
