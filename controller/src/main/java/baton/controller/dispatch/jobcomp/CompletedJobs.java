package baton.controller.dispatch.jobcomp;

import baton.controller.dispatch.credential.NameService;
import baton.controller.journal.ClusterLog;
import baton.controller.model.BlobId;
import baton.controller.model.JobCompRecord;
import baton.controller.model.JobRequest;
import baton.controller.rules.jobcomp.CompletedJob;
import baton.protocol.buffer.WireText;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Adds to a record what is not in the state: its script, and the names that a job may lack. */
public final class CompletedJobs {
  private final ClusterLog log;
  private final NameService names;

  public CompletedJobs(ClusterLog log, NameService names) {
    this.log = log;
    this.names = names;
  }

  /** May wait for the disk or the name service, and throws if they fail. */
  public CompletedJob of(JobCompRecord record) {
    if (record.job() == null) {
      return new CompletedJob(record, null, null, null);
    }
    JobRequest request = record.job().request();
    String user = request.userName();
    String group = request.groupName();
    return new CompletedJob(
        record,
        user == null ? names.identity(request.userId(), request.groupId()).userName() : user,
        group == null ? names.groupName(request.groupId()).orElse(null) : group,
        record.script() == null ? null : script(record.script()));
  }

  /** Up to its first zero byte, as slurmctld reads it. */
  private String script(BlobId id) {
    try {
      return log.blob(id)
          .map(bytes -> WireText.decode(bytes, 0, bytes.length).split("\0", 2)[0])
          .orElse(null);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
