package baton.controller.dispatch.dbd;

import baton.controller.clock.TimeSource;
import baton.protocol.message.PersistReturnCode;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends scripts and environments, and keeps those that slurmdbd could not store, as on a full disk.
 * It asks for each only once, so no job with that script would ever have it. They stay in this
 * process, so a new leader lacks them. For the agent's thread.
 */
final class RefusedScripts {
  private static final Logger LOG = LoggerFactory.getLogger(RefusedScripts.class);
  private static final long RETRY_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long MOST_BYTES = 64 << 20;

  private record RefusedScript(JobId job, Message content, int bytes) {}

  private final TimeSource time;
  private final Deque<RefusedScript> waiting = new ArrayDeque<>();
  private long bytes;
  private long triedNanos;

  RefusedScripts(TimeSource time) {
    this.time = time;
  }

  /**
   * @param packed the content in the session's release
   */
  void send(DbdSession session, JobId job, Message content, Bytes packed) throws IOException {
    if (isStored(session.read(session.call(packed)))) {
      return;
    }
    LOG.warn("slurmdbd cannot store the script or environment of job {} now", job);
    triedNanos = time.monotonicNanos();
    waiting.add(new RefusedScript(job, content, packed.length()));
    bytes += packed.length();
    while (bytes > MOST_BYTES) {
      RefusedScript oldest = waiting.remove();
      bytes -= oldest.bytes();
      LOG.error(
          "The script or environment of job {} is not stored: the retry queue is full",
          oldest.job());
    }
  }

  /** Tries them again, up to the first that fails. That goes last: it may never fit. */
  void retry(DbdSession session) throws IOException {
    if (waiting.isEmpty() || time.monotonicNanos() - triedNanos < RETRY_NANOS) {
      return;
    }
    triedNanos = time.monotonicNanos();
    while (!waiting.isEmpty()) {
      waiting.add(waiting.remove());
      if (!isStored(session.call(waiting.peekLast().content()))) {
        return;
      }
      bytes -= waiting.removeLast().bytes();
    }
  }

  private static boolean isStored(Message answer) {
    return !(answer.body() instanceof PersistReturnCode told) || told.returnCode() == 0;
  }
}
