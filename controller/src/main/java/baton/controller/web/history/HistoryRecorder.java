package baton.controller.web.history;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.query.Requester;
import baton.controller.query.Visibility;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.web.Viewer;
import baton.controller.web.cluster.Capacity;
import baton.controller.web.cluster.Census;
import baton.controller.web.cluster.ClusterSummary;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;

/** Samples the cluster, and saves the samples from time to time. Thread-safe. */
public final class HistoryRecorder implements AutoCloseable {
  /** Well within the default MinJobAge, so that short jobs are still there to be counted. */
  public static final Duration SAMPLE_EVERY = Duration.ofMinutes(1);

  private static final int SAMPLES_PER_SAVE = 5;

  private final Census census;
  private final HistoryFile file;
  private volatile Timeline timeline = Timeline.EMPTY;
  private boolean loaded;
  private Instant lastSample;
  private int unsaved;

  public HistoryRecorder(Census census, Path data) {
    this.census = census;
    this.file = new HistoryFile(data);
  }

  Timeline timeline() {
    return timeline;
  }

  /** Reads the file, unless that is done. Blocks. */
  public synchronized void load() {
    if (!loaded) {
      timeline = file.read();
      loaded = true;
    }
  }

  /** Samples a current state. While slurmctld runs the cluster, there is nothing to see. Blocks. */
  public synchronized void sample(ClusterState state, Instant time) {
    load();
    if (!state.facts().ownership().runs()) {
      return;
    }
    Instant now = time.truncatedTo(ChronoUnit.SECONDS);
    boolean follows =
        lastSample != null && lastSample.plus(SAMPLE_EVERY.multipliedBy(2)).isAfter(now);
    List<Job> started = follows ? startedBetween(state, lastSample, now) : List.of();
    Release release = EmulatedRelease.of(state.config());
    Viewer nobody = Viewer.ANONYMOUS;
    Requester operator = new Requester(Uid.ROOT, Gid.of(0), true, release, 0, now);
    Requester anybody = new Requester(nobody.uid(), nobody.gid(), false, release, 0, now);
    Sums all = sums(state, operator, started);
    timeline =
        timeline.with(new Interval(now.getEpochSecond(), all, sums(state, anybody, started)));
    lastSample = now;
    if (++unsaved >= SAMPLES_PER_SAVE) {
      save();
    }
  }

  @Override
  public synchronized void close() {
    if (unsaved > 0) {
      save();
    }
  }

  private void save() {
    file.write(timeline);
    unsaved = 0;
  }

  private static List<Job> startedBetween(ClusterState state, Instant from, Instant until) {
    return state.jobs().values().stream()
        .filter(job -> !JobLifecycle.isPending(job) && !job.allocation().isEmpty())
        .filter(job -> job.startTime() != null)
        .filter(job -> !job.startTime().isBefore(from) && job.startTime().isBefore(until))
        .toList();
  }

  private Sums sums(ClusterState state, Requester requester, List<Job> started) {
    ClusterSummary seen = census.seenBy(state, requester).summary();
    Capacity none = new Capacity(0, 0, 0);
    Capacity cpus = seen.nodes() == null ? none : seen.nodes().cpus();
    Capacity gpus = seen.nodes() == null ? none : seen.nodes().gpus();
    Visibility visibility = new Visibility(state, requester);
    List<Job> shown = started.stream().filter(visibility::shows).toList();
    return new Sums(
        1,
        cpus.total(),
        cpus.allocated(),
        gpus.total(),
        gpus.allocated(),
        seen.jobs().running(),
        seen.jobs().pending(),
        shown.size(),
        shown.stream().mapToLong(HistoryRecorder::waitedSeconds).sum());
  }

  private static long waitedSeconds(Job job) {
    Instant eligible = Objects.requireNonNullElse(job.eligibleTime(), job.submitTime());
    return Math.max(0, Duration.between(eligible, job.startTime()).toSeconds());
  }
}
