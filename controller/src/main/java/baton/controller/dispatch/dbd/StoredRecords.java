package baton.controller.dispatch.dbd;

import baton.protocol.message.AccountedJob;
import baton.protocol.message.DbdJobList;
import baton.protocol.message.JobCondition;
import baton.protocol.message.MessageType;
import baton.protocol.message.SelectedStep;
import baton.protocol.message.StepId;
import baton.protocol.net.frame.Message;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads a job's record from slurmdbd. */
final class StoredRecords {
  private StoredRecords() {}

  /** The job's current record, if that has this submit time. */
  static Optional<AccountedJob> find(DbdSession session, String cluster, JobId id, long submitted)
      throws IOException {
    SelectedStep job = SelectedStep.builder().stepId(StepId.builder().jobId(id).build()).build();
    JobCondition condition =
        JobCondition.builder().clusters(List.of(cluster)).steps(List.of(job)).build();
    Message answer = session.call(new Message(MessageType.DBD_GET_JOBS_COND, condition));
    if (!(answer.body() instanceof DbdJobList told) || told.jobs() == null) {
      throw DbdSession.refusal("the query for job " + id, answer);
    }
    // the id of an array or of a heterogeneous job also selects its other tasks or components
    return told.jobs().stream()
        .filter(record -> record.jobId().equals(id) && record.submitTime() == submitted)
        .findFirst();
  }
}
