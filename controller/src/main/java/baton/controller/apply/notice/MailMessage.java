package baton.controller.apply.notice;

import baton.controller.apply.change.Change;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.rules.job.JobWords;
import baton.controller.rules.job.MailAddress;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** What a mail about a job says, and what its program is given. */
final class MailMessage {
  static final List<Type> OF_TIME =
      List.of(Type.TIME_100, Type.TIME_90, Type.TIME_80, Type.TIME_50);

  private MailMessage() {}

  /** What mail may be about: --mail-type's bits on the wire, slurm.h MAIL_*. */
  public enum Type {
    BEGIN(0x1, "Began"),
    END(0x2, "Ended"),
    FAIL(0x4, "Failed"),
    REQUEUE(0x8, "Requeued"),
    TIME_100(0x10, "Reached time limit"),
    TIME_90(0x20, "Reached 90% of time limit"),
    TIME_80(0x40, "Reached 80% of time limit"),
    TIME_50(0x80, "Reached 50% of time limit"),
    INVALID_DEPENDENCY(0x400, "Invalid dependency");

    private final int bit;
    private final String words;

    Type(int bit, String words) {
      this.bit = bit;
      this.words = words;
    }

    int bit() {
      return bit;
    }

    String words() {
      return words;
    }

    boolean isWanted(Job job) {
      return (job.request().mailType() & bit) != 0;
    }
  }

  /** What every mail's program is given. */
  static List<String> environment(Change change, Job job, Type type, boolean ended) {
    List<String> environment = new ArrayList<>(ScriptEnvironment.of(change, job, ended));
    environment.add("SLURM_JOB_MAIL_TYPE=" + type.words);
    environment.add("SLURM_JOB_STATE=" + JobWords.state(job.state()));
    return environment;
  }

  static void owe(Change change, Job job, String subject, List<String> environment) {
    change.owe(
        Effect.builder()
            .kind(EffectKind.SEND_MAIL)
            .jobId(job.id())
            .restartCount(job.restartCount())
            .arguments(List.of("-s", subject, MailAddress.of(change.config(), job.request())))
            .environment(environment));
  }

  /** Subject and environment have it. */
  static String time(Change change, Job job, Type type, List<String> environment) {
    if (type == Type.INVALID_DEPENDENCY || job.startTime() == null) {
      return "";
    }
    if (type == Type.BEGIN) {
      String queued = text(Duration.between(job.submitTime(), job.startTime()).toSeconds());
      environment.add("SLURM_JOB_QUEUED_TIME=" + queued);
      return ", Queued time " + queued;
    }
    Instant until = OF_TIME.contains(type) ? change.now() : job.endTime();
    Instant since = job.suspendTime() == null ? job.startTime() : job.suspendTime();
    long seconds = Duration.between(since, until).toSeconds();
    String ran = text(seconds + (job.suspendTime() == null ? 0 : job.beforeSuspendSeconds()));
    environment.add("SLURM_JOB_RUN_TIME=" + ran);
    return ", Run time " + ran;
  }

  static String how(Job job, List<String> environment) {
    boolean exited = (job.exitCode() & 0x7f) == 0;
    long exitCode = exited ? (job.exitCode() >> 8) & 0xff : 0;
    environment.add("SLURM_JOB_EXIT_CODE_MAX=" + exitCode);
    return ", " + JobWords.state(job.state()) + (exited ? ", ExitCode " + exitCode : "");
  }

  /** As Slurm writes a time: {@code 1-02:03:04}, days only if there are any. */
  private static String text(long seconds) {
    long days = seconds / 86_400;
    String day = days == 0 ? "" : days + "-";
    return day
        + String.format(
            Locale.ROOT, "%02d:%02d:%02d", seconds / 3600 % 24, seconds / 60 % 60, seconds % 60);
  }

  static String who(Job job) {
    String name = job.request().name() == null ? "(null)" : job.request().name();
    if (job.arrayTaskId() == NoVal.NO_VAL) {
      return "Slurm Job_id=" + job.id() + " Name=" + name;
    }
    return "Slurm Array Task Job_id="
        + job.arrayJobId()
        + "_"
        + job.arrayTaskId()
        + " ("
        + job.id()
        + ") Name="
        + name;
  }
}
