package baton.controller.dispatch.jobcomp;

import baton.controller.dispatch.credential.NameService;
import baton.controller.journal.ClusterLog;
import baton.controller.model.BlobId;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobRequest;
import baton.controller.replication.group.FailureText;
import baton.controller.rules.jobcomp.CompletedJob;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds to a record what is not in the state: its script, and the names that a job may lack. */
public final class CompletedJobs {
  private static final Logger LOG = LoggerFactory.getLogger(CompletedJobs.class);

  private final ClusterLog log;
  private final NameService names;

  public CompletedJobs(ClusterLog log, NameService names) {
    this.log = log;
    this.names = names;
  }

  /** May wait for the disk or the name service, and throws if the name service fails. */
  public CompletedJob of(JobCompRecord record) {
    CompletedJob stored = CompletedJob.of(record, script(record.script()));
    if (record.job() == null) {
      return stored;
    }
    JobRequest request = stored.request();
    String user = stored.userName();
    String group = stored.groupName();
    return new CompletedJob(
        record,
        user == null ? names.identity(request.userId(), request.groupId()).userName() : user,
        group == null ? names.groupName(request.groupId()).orElse(null) : group,
        stored.script());
  }

  private byte[] script(BlobId id) {
    try {
      return id == null ? null : log.blob(id).orElse(null);
    } catch (IOException unreadable) {
      LOG.warn("a job completion record goes without its script: {}", FailureText.of(unreadable));
      return null;
    }
  }
}
