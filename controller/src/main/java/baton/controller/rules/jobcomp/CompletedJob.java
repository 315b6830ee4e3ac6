package baton.controller.rules.jobcomp;

import baton.controller.model.Job;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobRequest;
import baton.controller.rules.job.JobWords;
import baton.protocol.buffer.WireText;
import baton.protocol.type.NoVal;

/**
 * A job completion record with what the leader adds from its host.
 *
 * @param record as the state has it
 * @param userName null if nobody knows it
 * @param groupName null if nobody knows it
 * @param script the batch script; null if the record names none
 */
public record CompletedJob(JobCompRecord record, String userName, String groupName, String script) {
  private static final long SIGNAL_BITS = 0x7f;

  /**
   * With the names that the job has stored.
   *
   * @param script the blob that the record names; null for none
   */
  public static CompletedJob of(JobCompRecord record, byte[] script) {
    if (record.job() == null) {
      return new CompletedJob(record, null, null, null);
    }
    JobRequest request = record.job().request();
    // slurmctld reads a script up to its first zero byte
    String text =
        script == null ? null : WireText.decode(script, 0, script.length).split("\0", 2)[0];
    return new CompletedJob(record, request.userName(), request.groupName(), text);
  }

  /** Null for a document that slurmctld had not sent. */
  public Job job() {
    return record.job();
  }

  public JobRequest request() {
    return record.job().request();
  }

  /** As Slurm's commands write the state. */
  public String stateName() {
    if (record.resized()) {
      return "RESIZING";
    }
    return JobWords.state(record.state());
  }

  /** In minutes, or UNLIMITED. */
  public String timeLimit() {
    long minutes = record.timeLimitMinutes();
    return minutes == NoVal.INFINITE ? "UNLIMITED" : Long.toString(minutes);
  }

  /** As CODE:SIGNAL. */
  public String exitCode() {
    return codeAndSignal(job().exitCode());
  }

  /** As CODE:SIGNAL. */
  public String derivedExitCode() {
    return codeAndSignal(job().derivedExitCode());
  }

  private static String codeAndSignal(long waitStatus) {
    long signal = waitStatus & SIGNAL_BITS;
    if (waitStatus == NoVal.NO_VAL || signal == SIGNAL_BITS) {
      return "0:0";
    }
    return signal == 0 ? ((waitStatus >> 8) & 0xff) + ":0" : "0:" + signal;
  }
}
