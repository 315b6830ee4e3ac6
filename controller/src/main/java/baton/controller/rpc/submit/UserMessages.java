package baton.controller.rpc.submit;

import baton.protocol.message.CrontabUpdateResponse;
import baton.protocol.message.JobArrayError;
import baton.protocol.message.JobArrayErrors;
import baton.protocol.message.JobWillRunResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.ResourceAllocationList;
import baton.protocol.message.ResourceAllocationResponse;
import baton.protocol.message.ReturnCode;
import baton.protocol.message.ReturnCodeMessage;
import baton.protocol.message.SubmitBatchJobResponse;
import baton.protocol.net.server.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.LongFunction;

/** Puts the messages of plugins into answers, where each client looks for them. */
public final class UserMessages {
  private UserMessages() {}

  /**
   * How an update ended for some records.
   *
   * @param message null for none
   */
  public record Outcome(long code, String message) {}

  /** A return code, with a text unless that is null. */
  public static Answer returnCode(long code, String text) {
    return text == null
        ? Answer.of(MessageType.RESPONSE_SLURM_RC, ReturnCode.builder().returnCode(code).build())
        : Answer.of(
            MessageType.RESPONSE_SLURM_RC_MSG,
            ReturnCodeMessage.builder().returnCode(code).errorMessage(text).build());
  }

  /** The answer with a message, which comes before the text of a refusal. */
  public static Answer added(Answer answer, String message) {
    if (message == null || answer.messages().isEmpty()) {
      return answer;
    }
    MessageType type = answer.messages().get(0).type();
    Object body = answer.messages().get(0).body();
    if (body instanceof ReturnCode plain) {
      return returnCode(plain.returnCode(), message);
    }
    if (body instanceof ReturnCodeMessage worded) {
      return returnCode(worded.returnCode(), message + "\n" + worded.errorMessage());
    }
    if (body instanceof SubmitBatchJobResponse batch) {
      return Answer.of(type, batch.toBuilder().jobSubmitUserMessage(message).build());
    }
    if (body instanceof ResourceAllocationResponse allocation) {
      return Answer.of(type, allocation.toBuilder().jobSubmitUserMessage(message).build());
    }
    if (body instanceof JobWillRunResponse estimate) {
      return Answer.of(type, estimate.toBuilder().jobSubmitUserMessage(message).build());
    }
    return answer;
  }

  /**
   * The same for a heterogeneous job.
   *
   * @param components one verdict for each component, in order
   */
  public static Answer added(Answer answer, List<Verdict> components) {
    if (answer.messages().isEmpty()
        || !(answer.messages().get(0).body() instanceof ResourceAllocationList list)) {
      return added(answer, numbered(components));
    }
    List<ResourceAllocationResponse> told = new ArrayList<>();
    for (ResourceAllocationResponse one : list.allocations()) {
      String message = components.get(told.size()).message();
      told.add(one.toBuilder().jobSubmitUserMessage(message).build());
    }
    return Answer.of(answer.messages().get(0).type(), list.toBuilder().allocations(told).build());
  }

  /** The same for the entries of a crontab. */
  public static Answer addedToCrontab(Answer answer, List<Verdict> entries) {
    StringBuilder text = new StringBuilder();
    entries.stream()
        .map(Verdict::message)
        .filter(Objects::nonNull)
        .forEach(message -> text.append(message).append('\n'));
    CrontabUpdateResponse body = (CrontabUpdateResponse) answer.messages().get(0).body();
    return text.isEmpty()
        ? answer
        : Answer.of(
            MessageType.RESPONSE_UPDATE_CRONTAB,
            body.toBuilder().jobSubmitUserMessage(text.toString()).build());
  }

  /**
   * The same for an update.
   *
   * @param outcomes what to tell instead of each code in the answer
   */
  public static Answer addedToUpdate(Answer answer, LongFunction<Outcome> outcomes) {
    Object body = answer.messages().get(0).body();
    if (body instanceof ReturnCode plain) {
      Outcome outcome = outcomes.apply(plain.returnCode());
      return returnCode(outcome.code(), outcome.message());
    }
    if (!(body instanceof JobArrayErrors byTask)) {
      return answer;
    }
    List<JobArrayError> told = new ArrayList<>();
    for (JobArrayError group : byTask.results()) {
      Outcome outcome = outcomes.apply(group.errorCode());
      told.add(
          group.errorMessage() != null
              ? group
              : group.toBuilder()
                  .errorCode(outcome.code())
                  .errorMessage(outcome.message())
                  .build());
    }
    return Answer.of(
        MessageType.RESPONSE_JOB_ARRAY_ERRORS, byTask.toBuilder().results(told).build());
  }

  /** All messages, each line after its component's number; null if there is none. */
  private static String numbered(List<Verdict> components) {
    StringJoiner lines = new StringJoiner("\n");
    for (int i = 0; i < components.size(); i++) {
      String message = components.get(i).message();
      for (String line : message == null ? new String[0] : message.split("\n", -1)) {
        if (!line.isEmpty()) {
          lines.add(i + ": " + line);
        }
      }
    }
    return lines.length() == 0 ? null : lines.toString();
  }
}
