package baton.controller.dispatch.node;

import baton.controller.dispatch.credential.JobOwners;
import baton.controller.journal.ClusterLog;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Release;
import java.io.IOException;

/** Makes the messages that launch batch scripts, which needs files and the host's users. */
final class LaunchMessages {
  private final ClusterLog log;
  private final JobOwners owners;

  LaunchMessages(ClusterLog log, JobOwners owners) {
    this.log = log;
    this.owners = owners;
  }

  Message of(ClusterState state, Job job, Release release) throws IOException {
    return NodeMessages.batchLaunch(
        state,
        job,
        owners.of(job.request()),
        release,
        blob(job.request().script()),
        blob(job.request().environment()));
  }

  private byte[] blob(BlobId id) throws IOException {
    if (id == null) {
      return new byte[0];
    }
    return log.blob(id).orElseThrow(() -> new IOException("blob " + id + " is not here"));
  }
}
