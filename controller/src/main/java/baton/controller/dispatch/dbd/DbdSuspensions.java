package baton.controller.dispatch.dbd;

import baton.protocol.message.AccountedJob;
import baton.protocol.message.DbdJobList;
import baton.protocol.message.DbdJobSuspend;
import baton.protocol.message.JobCondition;
import baton.protocol.message.MessageType;
import baton.protocol.message.SelectedStep;
import baton.protocol.message.StepId;
import baton.protocol.net.frame.Message;
import java.io.IOException;
import java.util.List;

/**
 * Ensures that a suspend or resume is reported once: slurmdbd subtracts successive times, so a
 * duplicate would record decades. On a new connection, it checks whether the first message had
 * already arrived.
 */
final class DbdSuspensions {
  private final DbdSession session;
  private boolean certain;

  DbdSuspensions(DbdSession session) {
    this.session = session;
  }

  /** From here on each message of this kind is one that was never sent. */
  void answered() {
    certain = true;
  }

  /** True if slurmdbd has the job in that state already. */
  boolean isKnown(String cluster, DbdJobSuspend message) throws IOException {
    if (certain) {
      return false;
    }
    SelectedStep job =
        SelectedStep.builder().stepId(StepId.builder().jobId(message.jobId()).build()).build();
    JobCondition condition =
        JobCondition.builder().clusters(List.of(cluster)).steps(List.of(job)).build();
    Message answer = session.call(new Message(MessageType.DBD_GET_JOBS_COND, condition));
    if (!(answer.body() instanceof DbdJobList told) || told.jobs() == null) {
      throw DbdSession.refusal("the query for job " + message.jobId(), answer);
    }
    certain = true;
    for (AccountedJob record : told.jobs()) {
      if (record.submitTime() == message.submitTime()) {
        return record.state() == message.jobState();
      }
    }
    return false;
  }
}
