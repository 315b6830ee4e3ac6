package baton.client;

import baton.protocol.error.SlurmError;
import baton.protocol.message.JobArrayErrors;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReturnCodeMessage;
import baton.protocol.net.client.Replied;
import baton.protocol.type.Release;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns a controller's return codes into exceptions. */
final class Replies {
  /** Most arrays have ended tasks, and callers pass over that refusal. It must not hide another. */
  private static final Comparator<RefusedException> ENDED_TASKS_LAST =
      Comparator.comparing(refusal -> refusal.is(SlurmError.ESLURM_JOB_FINISHED));

  private Replies() {}

  static <T> T body(Replied reply, Class<T> expected) throws SlurmException {
    requireSuccess(reply);
    if (!expected.isInstance(reply.body())) {
      throw new SlurmException(
          "The controller answered with " + reply.type() + ", which this client does not follow.");
    }
    return expected.cast(reply.body());
  }

  static void requireSuccess(Replied reply, SlurmError... harmless) throws SlurmException {
    if (reply.type() == MessageType.RESPONSE_SLURM_REROUTE_MSG) {
      throw new SlurmException(
          "The job belongs to another cluster of a federation. Connect to that one.");
    }
    Optional<RefusedException> refusal =
        refusals(reply).filter(one -> Stream.of(harmless).noneMatch(one::is)).min(ENDED_TASKS_LAST);
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  static Optional<RefusedException> refusal(Replied reply) {
    return refusals(reply).findFirst();
  }

  static RefusedException refusal(SlurmError error, String detail) {
    return refusal(error.wireNumber(), Release.NEWEST, detail);
  }

  private static Stream<RefusedException> refusals(Replied reply) {
    if (reply.body() instanceof JobArrayErrors tasks) {
      return tasks.results().stream()
          .filter(some -> some.errorCode() != 0)
          .map(some -> refusal(some.errorCode(), reply.release(), "job " + some.jobIdString()));
    }
    String detail = reply.body() instanceof ReturnCodeMessage told ? told.errorMessage() : null;
    return reply.returnCode().stream()
        .filter(code -> code != 0)
        .mapToObj(code -> refusal(code, reply.release(), detail));
  }

  private static RefusedException refusal(long code, Release release, String detail) {
    String name = SlurmError.of((int) code, release).map(SlurmError::name).orElse("UNKNOWN");
    String text = Vocabulary.errorText(name).orElse(name + " (error " + (int) code + ")");
    boolean isBare = detail == null || detail.isBlank();
    return new RefusedException(isBare ? text : text + ": " + detail.strip(), (int) code, name);
  }
}
