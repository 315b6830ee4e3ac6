package baton.controller.forecast;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.NoVal;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Remembers what each job and task has ever been, and judges by that the dependency in a job's
 * comment. A dependency that was met stays met, even if the other job is requeued.
 */
final class DependencyAudit {
  private enum Event {
    BEGAN,
    SUCCEEDED,
    FAILED
  }

  /** A job, or one task of an array. */
  private record Task(long job, long index) {}

  private final Map<Task, Set<Event>> history = new HashMap<>();
  private Set<Task> waiting = Set.of();

  void see(ClusterState state) {
    Set<Task> cancelled = new HashSet<>(waiting);
    waiting = new HashSet<>();
    for (Job job : state.jobs().values()) {
      for (Task task : tasks(job)) {
        cancelled.remove(task);
        Set<Event> events = history.computeIfAbsent(task, any -> EnumSet.noneOf(Event.class));
        if (job.state() == JobState.PENDING) {
          waiting.add(task);
        } else {
          events.add(Event.BEGAN);
        }
        if (JobLifecycle.isFinished(job)) {
          events.add(job.state() == JobState.COMPLETE ? Event.SUCCEEDED : Event.FAILED);
        }
      }
    }
    cancelled.forEach(task -> history.get(task).addAll(List.of(Event.BEGAN, Event.FAILED)));
  }

  private static List<Task> tasks(Job job) {
    long id = (JobArrays.isPart(job) ? job.arrayJobId() : job.id()).value();
    return JobArrays.isUnsplit(job)
        ? job.arrayPendingTasks().indices().mapToObj(index -> new Task(id, index)).toList()
        : List.of(new Task(id, job.arrayTaskId()));
  }

  /** False if the job has started too early. */
  boolean allowsStart(Job job) {
    Predicate<String> isMet = term -> isMet(job, term);
    return needsOnlyOne(job) ? terms(job).anyMatch(isMet) : terms(job).allMatch(isMet);
  }

  /** On an idle cluster: false if a job has no reason to wait for its dependency. */
  boolean explainsWait(ClusterState state, Job job) {
    Predicate<String> isOpen =
        term -> term.equals("singleton") ? hasNamesake(state, job) : mayBeOpen(job, term);
    return needsOnlyOne(job) ? terms(job).allMatch(isOpen) : terms(job).anyMatch(isOpen);
  }

  private static boolean needsOnlyOne(Job job) {
    return job.request().comment() != null && job.request().comment().contains("?");
  }

  private static Stream<String> terms(Job job) {
    return Stream.ofNullable(job.request().comment())
        .flatMap(text -> Arrays.stream(text.split("[,?]")));
  }

  private boolean isMet(Job job, String term) {
    if (term.equals("singleton")) {
      return true;
    }
    List<Task> tasks = awaited(term, job.arrayTaskId());
    Predicate<Task> ended = has(Event.SUCCEEDED).or(has(Event.FAILED));
    return switch (term.substring(0, term.indexOf(':'))) {
      case "after" -> tasks.stream().allMatch(has(Event.BEGAN));
      case "afterany" -> tasks.stream().allMatch(ended);
      case "afternotok" ->
          tasks.stream().allMatch(ended) && tasks.stream().anyMatch(has(Event.FAILED));
      default -> tasks.stream().allMatch(has(Event.SUCCEEDED));
    };
  }

  private boolean mayBeOpen(Job job, String term) {
    return tasks(job).stream()
        .map(own -> awaited(term, own.index()))
        .allMatch(tasks -> tasks.stream().anyMatch(waiting::contains) || mayFail(term, tasks));
  }

  private boolean mayFail(String term, List<Task> tasks) {
    return switch (term.substring(0, term.indexOf(':'))) {
      case "after", "afterany" -> false;
      case "afternotok" -> tasks.stream().allMatch(has(Event.SUCCEEDED));
      default -> tasks.stream().anyMatch(has(Event.FAILED));
    };
  }

  private static boolean hasNamesake(ClusterState state, Job job) {
    return state.pendingJobs().stream()
        .anyMatch(other ->
            other.id().compareTo(job.id()) < 0
                && other.request().userId().equals(job.request().userId())
                && other.request().name().equals(job.request().name()));
  }

  private List<Task> awaited(String term, long ownIndex) {
    String[] parts = term.split("[:_]", -1);
    long id = Long.parseLong(parts[1]);
    if (parts.length > 2) {
      return List.of(new Task(id, Long.parseLong(parts[2])));
    }
    Task like = new Task(id, ownIndex);
    return parts[0].equals("aftercorr") && ownIndex != NoVal.NO_VAL && history.containsKey(like)
        ? List.of(like)
        : history.keySet().stream().filter(task -> task.job() == id).toList();
  }

  private Predicate<Task> has(Event event) {
    return task -> history.get(task).contains(event);
  }
}
