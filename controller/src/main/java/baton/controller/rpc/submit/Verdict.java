package baton.controller.rpc.submit;

import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A plugin's answer.
 *
 * @param code 0 to accept; else the client's error, which may be a number that Slurm does not know
 * @param job the description to go on with; null if refused
 * @param message lines for the user, in either case; null for none
 * @param isOutage the plugin could not judge, so the refusal says nothing about the job
 */
public record Verdict(int code, JobDescription job, String message, boolean isOutage) {
  public Verdict {
    if ((code == 0) == (job == null)) {
      throw new IllegalArgumentException("only a verdict with code 0 has a description");
    }
  }

  public static Verdict accepted(JobDescription job) {
    return new Verdict(0, job, null, false);
  }

  public static Verdict refused(int code) {
    return new Verdict(code, null, null, false);
  }

  public static Verdict refused(SlurmError error) {
    return refused(error.number());
  }

  public static Verdict outage(SlurmError error) {
    return new Verdict(error.number(), null, null, true);
  }

  public Verdict withMessage(String text) {
    return new Verdict(code, job, text, isOutage);
  }

  public boolean isRefusal() {
    return code != 0;
  }

  /** The code as it is sent. */
  public long wireCode() {
    return Integer.toUnsignedLong(code);
  }

  /** For a plugin that waits for nothing. */
  public CompletionStage<Verdict> now() {
    return CompletableFuture.completedStage(this);
  }
}
