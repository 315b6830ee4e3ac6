package baton.controller.dispatch.dbd;

import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.JobText;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.protocol.message.DbdJobHeavy;
import baton.protocol.message.DbdJobId;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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
   * The answer to a start that slurmdbd may have had before. It would not ask a second time, and no
   * job with that script would ever have it stored. To send it twice does no harm.
   */
  static DbdJobId askedAgain(DbdJobId answer, DbdJobStart start) {
    long wanted =
        (start.scriptHash() == null ? 0 : WANTS_SCRIPT)
            | (start.environmentHash() == null ? 0 : WANTS_ENVIRONMENT);
    return answer.toBuilder().flags(answer.flags() | wanted).build();
  }

  /**
   * Sends what the answers ask for; what cannot be read here is left out. slurmdbd asks once for
   * each digest.
   */
  void sendAsked(ClusterState state, List<DbdJobId> answers) throws IOException {
    Set<BlobId> sent = new HashSet<>();
    for (DbdJobId answer : answers) {
      Job job = state.jobs().get(answer.jobId()).orElse(null);
      if (job == null) {
        continue;
      }
      boolean script = (answer.flags() & WANTS_SCRIPT) != 0 && sent.add(job.request().script());
      boolean environment =
          (answer.flags() & WANTS_ENVIRONMENT) != 0 && sent.add(job.request().environment());
      if (!script && !environment) {
        continue;
      }
      Bytes asked;
      try {
        asked = packed(job, script, environment);
      } catch (IOException | RuntimeException unreadable) {
        quarantine.failed("reading for slurmdbd the script of job", job.id(), null, unreadable);
        continue;
      }
      session.call(asked);
    }
  }

  private Bytes packed(Job job, boolean withScript, boolean withEnvironment) throws IOException {
    DbdJobHeavy.Builder content = DbdJobHeavy.builder();
    if (withScript) {
      Optional<byte[]> script = content(job.request().script());
      script.ifPresent(
          bytes ->
              content
                  .script(JobText.toScript(bytes))
                  .scriptHash(DIGEST + job.request().script().value()));
    }
    if (withEnvironment) {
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
