package baton.controller.dispatch.dbd;

import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.JobText;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.protocol.message.DbdJobHeavy;
import baton.protocol.message.DbdJobId;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Scripts and environments, which slurmdbd asks for when it has none with that digest yet. */
final class DbdScripts {
  private static final long WANTS_ENVIRONMENT = 1L << 6;
  private static final long WANTS_SCRIPT = 1L << 35;

  /** How slurmdbd names a digest: the number of its kind, SHA-256, and a colon. */
  private static final String DIGEST = "3:";

  private final DbdSession session;
  private final ClusterLog log;
  private final Quarantine quarantine;

  DbdScripts(DbdSession session, ClusterLog log, Quarantine quarantine) {
    this.session = session;
    this.log = log;
    this.quarantine = quarantine;
  }

  /**
   * Sends what the answers ask for; what cannot be read here is left out. slurmdbd asks once for
   * each digest.
   */
  void sendAsked(ClusterState state, List<DbdJobId> answers) throws IOException {
    for (DbdJobId answer : answers) {
      Job job = state.jobs().get(answer.jobId()).orElse(null);
      if (job == null || (answer.flags() & (WANTS_SCRIPT | WANTS_ENVIRONMENT)) == 0) {
        continue;
      }
      Bytes asked;
      try {
        asked = packed(job, answer.flags());
      } catch (IOException | RuntimeException unreadable) {
        quarantine.failed("reading for slurmdbd the script of job", job.id(), null, unreadable);
        continue;
      }
      session.call(asked);
    }
  }

  private Bytes packed(Job job, long flags) throws IOException {
    DbdJobHeavy.Builder content = DbdJobHeavy.builder();
    if ((flags & WANTS_SCRIPT) != 0) {
      Optional<byte[]> script = content(job.request().script());
      script.ifPresent(
          bytes ->
              content
                  .script(JobText.toScript(bytes))
                  .scriptHash(DIGEST + job.request().script().value()));
    }
    if ((flags & WANTS_ENVIRONMENT) != 0) {
      Optional<byte[]> environment = content(job.request().environment());
      environment.ifPresent(
          bytes ->
              content
                  .environment(String.join("\n", JobText.toEnvironment(bytes)) + "\n")
                  .environmentHash(DIGEST + job.request().environment().value()));
    }
    Message message = new Message(MessageType.DBD_JOB_HEAVY, content.build());
    return PersistentMessage.encode(message, session.release());
  }

  private Optional<byte[]> content(BlobId id) throws IOException {
    return id == null ? Optional.empty() : log.blob(id);
  }
}
