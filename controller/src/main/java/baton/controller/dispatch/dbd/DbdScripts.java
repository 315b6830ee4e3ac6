package baton.controller.dispatch.dbd;

import baton.controller.fault.Quarantine;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.JobText;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.flag.RequestFlag;
import baton.protocol.message.DbdJobHeavy;
import baton.protocol.message.DbdJobId;
import baton.protocol.message.DbdJobStart;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Scripts and environments, which slurmdbd asks for when it has none with that digest yet. */
final class DbdScripts {

  private final DbdSession session;
  private final ClusterLog log;
  private final RefusedScripts refused;
  private final Quarantine quarantine;

  DbdScripts(DbdSession session, ClusterLog log, RefusedScripts refused, Quarantine quarantine) {
    this.refused = refused;
    this.session = session;
    this.log = log;
    this.quarantine = quarantine;
  }

  /**
   * What slurmdbd wants of a job. It keeps each under the digest that the start had, which is of
   * another kind if slurmctld queued that start.
   *
   * @param scriptDigest null if the script is not wanted
   * @param environmentDigest null if the environment is not wanted
   */
  record Wanted(JobId job, String scriptDigest, String environmentDigest) {
    /**
     * @param mayBeRepeated whether slurmdbd may have had this start before. It asks only once, and
     *     no job with that script would ever have it stored. To send it twice does no harm.
     */
    static Wanted of(DbdJobStart start, DbdJobId answer, boolean mayBeRepeated) {
      boolean script = mayBeRepeated || RequestFlag.SEND_SCRIPT.isIn(answer.flags());
      boolean environment = mayBeRepeated || RequestFlag.SEND_ENVIRONMENT.isIn(answer.flags());
      return new Wanted(
          start.jobId(),
          script ? start.scriptHash() : null,
          environment ? start.environmentHash() : null);
    }
  }

  /** Sends each once; what cannot be read here is left out. */
  void send(ClusterState state, List<Wanted> all) throws IOException {
    Set<String> scripts = new HashSet<>();
    Set<String> environments = new HashSet<>();
    for (Wanted wanted : all) {
      Job job = state.jobs().get(wanted.job()).orElse(null);
      if (job == null) {
        continue;
      }
      String script = unlessSent(wanted.scriptDigest(), scripts);
      String environment = unlessSent(wanted.environmentDigest(), environments);
      if (script == null && environment == null) {
        continue;
      }
      Message content;
      Bytes packed;
      try {
        content = message(job, script, environment);
        packed = PersistentMessage.encode(content, session.release());
      } catch (IOException | RuntimeException unreadable) {
        quarantine.failed("loading the script to archive for job", job.id(), null, unreadable);
        continue;
      }
      refused.send(session, job.id(), content, packed);
    }
  }

  private static String unlessSent(String digest, Set<String> sent) {
    return digest != null && sent.add(digest) ? digest : null;
  }

  private Message message(Job job, String scriptDigest, String environmentDigest)
      throws IOException {
    DbdJobHeavy.Builder content = DbdJobHeavy.builder();
    if (scriptDigest != null) {
      content(job.request().script())
          .ifPresent(bytes -> content.script(JobText.toScript(bytes)).scriptHash(scriptDigest));
    }
    if (environmentDigest != null) {
      content(job.request().environment())
          .ifPresent(bytes ->
              content
                  .environment(String.join("\n", JobText.toEnvironment(bytes)) + "\n")
                  .environmentHash(environmentDigest));
    }
    return new Message(MessageType.DBD_JOB_HEAVY, content.build());
  }

  private Optional<byte[]> content(BlobId id) throws IOException {
    return id == null ? Optional.empty() : log.blob(id);
  }
}
