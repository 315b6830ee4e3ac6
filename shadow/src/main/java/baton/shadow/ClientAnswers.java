package baton.shadow;

import baton.protocol.buffer.WireException;
import baton.protocol.net.frame.OverheardMessage;
import baton.shadow.compare.ComparisonQueue;
import baton.shadow.compare.ObservedRpc;
import baton.shadow.compare.OwnAnswers;
import baton.shadow.relay.CapturedTraffic;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes what the relay overheard, off its path, and puts it down for comparison. From here on
 * there are no credentials. What comes faster than it is read is dropped and counted. Thread-safe.
 */
final class ClientAnswers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientAnswers.class);
  private static final int MOST_WAITING = 1000;

  private final OwnAnswers own;
  private final ComparisonQueue queue;
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicLong others = new AtomicLong();
  private final ThreadPoolExecutor reader;

  ClientAnswers(OwnAnswers own, ComparisonQueue queue) {
    this.own = own;
    this.queue = queue;
    this.reader =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MOST_WAITING),
            ClientAnswers::thread,
            (work, pool) -> {
              dropped.incrementAndGet();
              ((Reading) work).overheard().forgotten().run();
            });
  }

  @SuppressWarnings("ThreadPriorityCheck") // slurmctld and the relay come first
  private static Thread thread(Runnable work) {
    Thread thread = new Thread(work, "overheard");
    thread.setDaemon(true);
    thread.setPriority(Thread.MIN_PRIORITY);
    return thread;
  }

  private final class Reading implements Runnable {
    private final CapturedTraffic overheard;

    Reading(CapturedTraffic overheard) {
      this.overheard = overheard;
    }

    CapturedTraffic overheard() {
      return overheard;
    }

    @Override
    public void run() {
      try {
        read(overheard);
      } catch (WireException notSlurm) {
        others.incrementAndGet();
        LOG.debug("a connection is not compared: {}", notSlurm.getMessage());
      } catch (RuntimeException fault) {
        others.incrementAndGet();
        LOG.warn("skipping the comparison of a connection after an internal error", fault);
      } finally {
        overheard.forgotten().run();
      }
    }
  }

  /** Takes what was said on a connection. Never blocks. */
  void heard(CapturedTraffic overheard) {
    reader.execute(new Reading(overheard));
  }

  private void read(CapturedTraffic overheard) {
    List<OverheardMessage> questions = OverheardMessage.read(overheard.sent(), false, own::answers);
    if (questions.size() != 1 || !own.answers(questions.get(0).type())) {
      others.incrementAndGet(); // from a node, or about slurmctld itself
      return;
    }
    OverheardMessage question = questions.get(0);
    OverheardMessage answer = OverheardMessage.read(overheard.received(), true, any -> true).get(0);
    queue.offer(
        new ObservedRpc(
            ObservedRpc.Origin.CLIENT,
            question.release(),
            question.type(),
            question.body(),
            answer.type(),
            answer.body(),
            overheard.asked(),
            overheard.answered()),
        (long) overheard.sent().length() + overheard.received().length());
  }

  /** Connections for which there was no time. */
  long dropped() {
    return dropped.get();
  }

  /** Connections on which nothing was asked that is compared. */
  long others() {
    return others.get();
  }

  @Override
  public void close() {
    reader.shutdownNow();
  }
}
