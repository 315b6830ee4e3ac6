package baton.controller.dispatch.dbd;

import baton.controller.model.DbdMessage;
import baton.controller.rules.accounting.PackedMessages;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.DbdStepComplete;
import baton.protocol.message.DbdStepStart;
import baton.protocol.message.MessageType;
import baton.protocol.type.JobId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Chooses messages that show whether slurmdbd can write where it refused one. They are of a job
 * that came later, and are sent again in their turn.
 */
final class WriteProbe {
  private WriteProbe() {}

  /**
   * Returns the start of another job, and for a refused step also a step of that job: when a disk
   * runs full, the table of steps may refuse while that of jobs still has room. Empty while there
   * is none; little is held up then.
   *
   * @param later what waits behind the refused message
   * @param skip how many to pass over, since those may be refused for good too
   * @param body of a message; null if it cannot be read
   */
  static List<DbdMessage> choose(
      DbdMessage refused, Iterable<DbdMessage> later, int skip, Function<DbdMessage, Object> body) {
    Object what = body.apply(refused);
    boolean isOfStep = what instanceof DbdStepStart || what instanceof DbdStepComplete;
    JobId own = what instanceof DbdJobStart start ? start.jobId() : null;
    Map<JobId, DbdMessage> starts = new HashMap<>();
    List<DbdMessage> probe = List.of();
    int found = 0;
    for (DbdMessage other : later) {
      // the queue may be long, and most of it is of no use here
      MessageType type = PackedMessages.type(other).orElse(null);
      boolean isOfUse =
          type == MessageType.DBD_JOB_START || (isOfStep && type == MessageType.DBD_STEP_START);
      Object told = isOfUse ? body.apply(other) : null;
      if (told instanceof DbdJobStart start && isOfStep) {
        starts.put(start.jobId(), other);
      } else if (told instanceof DbdJobStart start && !start.jobId().equals(own)) {
        probe = List.of(other);
        found++;
      } else if (told instanceof DbdStepStart step && starts.containsKey(step.stepId().jobId())) {
        probe = List.of(starts.remove(step.stepId().jobId()), other);
        found++;
      }
      if (found > skip) {
        break;
      }
    }
    return probe;
  }
}
