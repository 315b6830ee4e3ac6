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

  /** Tasks of an array, and jobs of one shell, follow each other with the same contents. */
  private final LastBlob script = new LastBlob();

  private final LastBlob environment = new LastBlob();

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
        script.read(job.request().script()),
        environment.read(job.request().environment()));
  }

  private final class LastBlob {
    private BlobId id;
    private byte[] content;

    byte[] read(BlobId wanted) throws IOException {
      if (wanted == null) {
        return new byte[0];
      }
      if (!wanted.equals(id)) {
        content =
            log.blob(wanted).orElseThrow(() -> new IOException("blob " + wanted + " is not here"));
        id = wanted;
      }
      return content;
    }
  }
}
