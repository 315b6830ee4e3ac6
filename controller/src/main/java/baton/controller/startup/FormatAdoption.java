package baton.controller.startup;

import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.clock.Worker;
import baton.controller.command.AdoptFormat;
import baton.controller.journal.ReplicatorLog;
import baton.controller.model.Format;
import baton.controller.replication.proposal.CommitOutcome;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches to a newer log format once every member supports it (ADR 0051). During a rolling
 * upgrade, all members use the older format.
 */
public final class FormatAdoption implements Worker {
  private static final Logger LOG = LoggerFactory.getLogger(FormatAdoption.class);
  private static final long ASK_AGAIN_NANOS = Duration.ofSeconds(5).toNanos();

  private final ReplicatorLog log;
  private final Supplier<Format> knownToAll;
  private final TimeSource time;
  private long askAt;

  /**
   * @param knownToAll the newest format that every member knows; may block for a moment
   */
  public FormatAdoption(ReplicatorLog log, Supplier<Format> knownToAll, TimeSource time) {
    this.log = log;
    this.knownToAll = knownToAll;
    this.time = time;
    this.askAt = time.monotonicNanos();
  }

  @Override
  public int doWork() {
    boolean isNewest = log.state().facts().format().atLeast(Format.newest());
    if (isNewest || !log.leads() || time.monotonicNanos() - askAt < 0) {
      return 0;
    }
    adopt();
    askAt = time.monotonicNanos() + ASK_AGAIN_NANOS;
    return 0;
  }

  /** Puts in force what all know; returns when that is committed, or cannot be. */
  public void adopt() {
    Format known = knownToAll.get();
    if (!log.state().facts().format().atLeast(known)) {
      CommitOutcome<Reply> outcome =
          log.submit(AdoptFormat.builder().time(log.now()).format(known).build())
              .toCompletableFuture()
              .join();
      if (outcome instanceof CommitOutcome.Committed) {
        LOG.info("all controllers support log format {}: switching to it", known.value());
      }
    }
  }

  @Override
  public String roleName() {
    return "format";
  }
}
