package baton.dist.watch;

import baton.controller.rules.SafeText;
import baton.controller.rules.job.JobSelector;
import baton.controller.web.events.JobEvent;
import baton.controller.web.events.NodeEvent;
import baton.controller.web.events.Synced;
import baton.dist.client.ApiClient;
import baton.dist.client.ServerEvent;
import baton.dist.console.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Follows one stream through its interruptions. Events count only once a position confirms them,
 * and what a resumed stream repeats is not printed again.
 */
final class Watch implements ApiClient.Listener {
  static final int MOST_REMEMBERED = 100_000;

  /** Allows for a controller whose clock is behind this host's. */
  private static final Duration CLOCK_SLACK = Duration.ofMinutes(1);

  /** When to stop. */
  enum Until {
    SYNCED,
    ENDED,
    INTERRUPTED
  }

  private final Until until;
  private final EventLines lines;
  private final PrintWriter err;
  private final AwaitedJobs awaited;
  private final List<ServerEvent> unconfirmed = new ArrayList<>();

  /** The data that was printed last for each record, the least recent first. */
  private final Map<String, String> printed = new LinkedHashMap<>();

  /**
   * In epoch seconds, how far the stream has certainly come. The time of reading does not tell: a
   * reader that was suspended, or whose output is blocked, reads old bookmarks.
   */
  private long seenUntil;

  private long skipsEndsBefore;
  private boolean inSnapshot;
  private boolean hasPartOfSnapshot;
  private boolean interrupted;
  private int exitCode = ExitCode.DONE;

  Watch(List<JobSelector> named, Until until, EventLines lines, PrintWriter err, Instant started) {
    this.seenUntil = started.getEpochSecond();
    this.until = until;
    this.lines = lines;
    this.err = err;
    this.awaited = new AwaitedJobs(until == Until.ENDED ? named : List.of());
  }

  int exitCode() {
    return exitCode;
  }

  /** Later snapshots leave out the jobs that had ended before the last end that was seen. */
  void skipOlderEnds() {
    skipsEndsBefore = seenUntil - CLOCK_SLACK.toSeconds();
  }

  @Override
  public boolean onEvent(ServerEvent event) throws IOException {
    switch (event.name()) {
      case "snapshot" -> {
        inSnapshot = true;
        if (hasPartOfSnapshot) {
          awaited.forgetAll();
        } else {
          awaited.forgetUnfinished();
        }
      }
      case "job", "node" -> {
        unconfirmed.add(event);
        // A snapshot has no bookmarks, and that of a million jobs does not fit in the heap.
        if (inSnapshot && unconfirmed.size() >= MOST_REMEMBERED) {
          confirm();
          hasPartOfSnapshot = true;
        }
      }
      case "bookmark" -> {
        confirm();
        return goesOn();
      }
      case "synced" -> {
        confirm();
        inSnapshot = false;
        hasPartOfSnapshot = false;
        lines.synced(event);
        return allAreKnown(event.as(Synced.class)) && goesOn() && until != Until.SYNCED;
      }
      default -> {} // "end" is followed by an interruption; newer controllers may send others
    }
    return true;
  }

  @Override
  public void onInterruption(String why) {
    unconfirmed.clear();
    if (!interrupted) {
      lines.interrupted();
      err.println(why + " Reconnecting.");
      err.flush();
    }
    interrupted = true;
  }

  private void confirm() throws IOException {
    for (ServerEvent event : unconfirmed) {
      if (event.name().equals("job")) {
        JobEvent job = event.as(JobEvent.class);
        awaited.add(job);
        if (job.isFinal() && job.endTime() != null) {
          seenUntil = Math.max(seenUntil, job.endTime());
        }
        if (!isOldEnd(job) && isNews("job " + job.key(), event)) {
          lines.job(job, event);
        }
      } else {
        NodeEvent node = event.as(NodeEvent.class);
        if (isNews("node " + node.name(), event)) {
          lines.node(node, event);
        }
      }
    }
    unconfirmed.clear();
    interrupted = false;
  }

  private boolean isOldEnd(JobEvent job) {
    return inSnapshot
        && job.isFinal()
        && job.endTime() != null
        && job.endTime() < skipsEndsBefore
        && !printed.containsKey("job " + job.key());
  }

  private boolean isNews(String key, ServerEvent event) {
    String last = printed.remove(key);
    printed.put(key, event.data());
    if (printed.size() > MOST_REMEMBERED) {
      printed.remove(printed.keySet().iterator().next());
    }
    return !event.data().equals(last);
  }

  private boolean allAreKnown(Synced synced) {
    List<String> unknown = synced.unknown().stream().filter(id -> !awaited.hasSeen(id)).toList();
    if (unknown.isEmpty()) {
      return true;
    }
    lines.flush();
    err.printf(
        "Job %s is unknown. It never existed, is not visible to you, or ended too long ago."
            + " Try sacct.%n",
        SafeText.printable(String.join(", ", unknown)));
    err.flush();
    exitCode = ExitCode.FAILED;
    return until == Until.INTERRUPTED;
  }

  private boolean goesOn() {
    // False if nobody reads any more, as after "| head".
    boolean isRead = lines.flush();
    if (until != Until.ENDED) {
      return isRead;
    }
    // A script depends on the exit code, so a wait outlasts its output.
    if (awaited.haveEnded()) {
      exitCode = awaited.haveSucceeded() ? ExitCode.DONE : ExitCode.DIFFERENT;
      return false;
    }
    return true;
  }
}
