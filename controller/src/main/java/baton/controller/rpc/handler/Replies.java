package baton.controller.rpc.handler;

import baton.controller.apply.change.Reply;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobArrayError;
import baton.protocol.message.JobArrayErrors;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReturnCodeMessage;
import baton.protocol.message.SubmitBatchJobResponse;
import baton.protocol.net.server.Answer;
import baton.protocol.type.StepId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** What a command came to, as a client is told. */
public final class Replies {
  private Replies() {}

  /** An answer that is there already. */
  public static CompletionStage<Answer> now(Answer answer) {
    return CompletableFuture.completedStage(answer);
  }

  /** A request that is refused before it becomes a command. */
  public static CompletionStage<Answer> refusedNow(SlurmError error) {
    return now(Answer.returnCode(error));
  }

  /** The same with a text. */
  public static CompletionStage<Answer> refusedNow(Reply.Rejected refusal) {
    return now(refused(refusal));
  }

  /** An error with a text that the client shows. */
  public static Answer refused(SlurmError error, String text) {
    return refused(new Reply.Rejected(error, text));
  }

  /** Success, an error, or the outcome for each group of an array's tasks. */
  public static Answer done(Reply reply) {
    if (reply instanceof Reply.Rejected rejected) {
      return refused(rejected);
    }
    if (reply instanceof Reply.JobFailed failed) {
      return refused(failed.error(), failed.text());
    }
    if (reply instanceof Reply.Accepted accepted) {
      return Answer.returnCode(orSuccess(accepted.note()));
    }
    if (reply instanceof Reply.JobAccepted accepted) {
      return Answer.returnCode(orSuccess(accepted.note()));
    }
    if (reply instanceof Reply.StepCreated) {
      return Answer.success();
    }
    return byTask((Reply.ByTask) reply);
  }

  /** The answer to a submission; an unknown partition is named. */
  public static Answer submitted(Reply reply, JobRequest asked, ClusterState state) {
    if (reply instanceof Reply.Rejected rejected) {
      String text = detail(rejected.error(), rejected.text(), asked, state);
      return refused(rejected.error(), text);
    }
    if (reply instanceof Reply.JobAccepted accepted) {
      return Answer.of(
          MessageType.RESPONSE_SUBMIT_BATCH_JOB,
          SubmitBatchJobResponse.builder()
              .jobId(accepted.jobId())
              .stepId(StepId.BATCH.value())
              .errorCode(orSuccess(accepted.note()).wireNumber())
              .build());
    }
    return done(reply);
  }

  /** The text to the refusal of a submission; null for none. */
  public static String detail(SlurmError error, String text, JobRequest asked, ClusterState state) {
    if (text != null || error != SlurmError.ESLURM_INVALID_PARTITION_NAME) {
      return text;
    }
    return "invalid partition specified: "
        + asked.partitions().stream()
            .filter(name -> state.partitions().get(name).isEmpty())
            .map(PartitionName::value)
            .collect(Collectors.joining(","));
  }

  private static Answer refused(Reply.Rejected rejected) {
    if (rejected.text() == null) {
      return Answer.returnCode(rejected.error());
    }
    return Answer.of(
        MessageType.RESPONSE_SLURM_RC_MSG,
        ReturnCodeMessage.builder()
            .returnCode(rejected.error().wireNumber())
            .errorMessage(rejected.text())
            .build());
  }

  private static Answer byTask(Reply.ByTask reply) {
    List<JobArrayError> results = new ArrayList<>();
    for (Reply.TaskOutcome outcome : reply.outcomes()) {
      results.add(
          JobArrayError.builder()
              .jobIdString(outcome.tasks())
              .errorMessage(outcome.text())
              .errorCode(orSuccess(outcome.error()).wireNumber())
              .build());
    }
    return Answer.of(
        MessageType.RESPONSE_JOB_ARRAY_ERRORS, JobArrayErrors.builder().results(results).build());
  }

  private static SlurmError orSuccess(SlurmError note) {
    return note == null ? SlurmError.SLURM_SUCCESS : note;
  }
}
