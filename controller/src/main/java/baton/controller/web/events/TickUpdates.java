package baton.controller.web.events;

import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The job updates of one tick, by job id. Hundreds of watchers that each name a few jobs look
 * theirs up here, instead of each reading all updates. Valid until the log changes.
 */
final class TickUpdates {
  /** More may not fit into a watcher's turn. */
  private static final int MOST_FOUND = 100;

  private final EventLog log;
  private final Position from;
  private final List<Update> updates = new ArrayList<>();

  /** Places in {@link #updates}. Null until somebody asks. */
  private Map<JobId, List<Integer>> places;

  /**
   * @param from the log's head at the tick before
   */
  TickUpdates(EventLog log, Position from) {
    this.log = log;
    this.from = from;
  }

  /**
   * In the log's order, all updates up to its head that any of the ids may select. Empty if the
   * watcher must read the log itself, because it is elsewhere or they are many.
   */
  Optional<List<Update>> after(Position position, Set<JobId> ids) {
    if (!position.equals(from)) {
      return Optional.empty();
    }
    if (places == null) {
      index();
    }
    List<Integer> found = new ArrayList<>();
    for (JobId id : ids.size() < places.size() ? ids : places.keySet()) {
      List<Integer> ofJob = ids.contains(id) ? places.getOrDefault(id, List.of()) : List.of();
      if (found.size() + ofJob.size() > MOST_FOUND) {
        return Optional.empty();
      }
      found.addAll(ofJob);
    }
    return Optional.of(
        found.isEmpty()
            ? List.of()
            : found.stream().sorted().distinct().map(updates::get).toList());
  }

  private void index() {
    places = new HashMap<>();
    EventLog.Batch batch = log.after(from);
    while (batch != null) {
      for (Update update : batch.updates()) {
        if (update instanceof Update.OfJob job) {
          add(job);
        }
      }
      batch = log.after(new Position(from.history(), batch.to()));
    }
  }

  private void add(Update.OfJob job) {
    List<JobId> ids = new ArrayList<>(job.after.event().ids());
    if (job.before != null) {
      job.before.ids().stream().filter(id -> !ids.contains(id)).forEach(ids::add);
    }
    ids.forEach(id -> places.computeIfAbsent(id, first -> new ArrayList<>()).add(updates.size()));
    updates.add(job);
  }
}
