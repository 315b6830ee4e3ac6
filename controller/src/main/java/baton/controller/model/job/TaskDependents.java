package baton.controller.model.job;

import baton.controller.model.collection.SortedTable;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Waiting jobs whose dependency one task of an array can decide: they name it, or use aftercorr.
 * Those that wait for a whole array are not here. Derived; immutable.
 */
public record TaskDependents(SortedTable<Key, JobId> jobs) {
  public static final TaskDependents NONE = new TaskDependents(SortedTable.empty());

  /** As a task: each of its array. As an array: each array. */
  private static final long ANY = NoVal.NO_VAL;

  /** A longer text is not parsed at each change, but taken to be about any task. */
  private static final int LONGEST_PARSED = 1000;

  /** A job that waits for a task. */
  public record Key(long array, long task, JobId id) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int order = Long.compare(array, other.array);
      order = order == 0 ? Long.compare(task, other.task) : order;
      return order == 0 ? id.compareTo(other.id) : order;
    }
  }

  /**
   * A waiting job.
   *
   * @param task its own number in its array; NO_VAL for none
   */
  public record Dependent(JobId id, long task, String dependency) {
    private List<Key> keys() {
      if (dependency.indexOf('_') < 0
          && !dependency.contains(DependencyTerm.Kind.AFTER_CORRESPONDING.word())) {
        return List.of();
      }
      if (dependency.length() > LONGEST_PARSED) {
        return List.of(new Key(ANY, ANY, id));
      }
      List<Key> keys = new ArrayList<>();
      for (DependencyTerm term : DependencyExpression.of(dependency).terms()) {
        if (term.kind() == DependencyTerm.Kind.AFTER_CORRESPONDING) {
          keys.add(new Key(term.jobId(), task, id));
        }
        if (term.arrayTask() != NoVal.NO_VAL && term.arrayTask() != DependencyTerm.WHOLE_ARRAY) {
          keys.add(new Key(term.jobId(), term.arrayTask(), id));
        }
      }
      return Collections.unmodifiableList(keys);
    }
  }

  /** The index once {@code next} has replaced {@code old}; null stands for no dependency. */
  public TaskDependents with(Dependent old, Dependent next) {
    if (Objects.equals(old, next)) {
      return this;
    }
    SortedTable<Key, JobId> all = jobs;
    for (Key key : old == null ? List.<Key>of() : old.keys()) {
      all = all.without(key);
    }
    for (Key key : next == null ? List.<Key>of() : next.keys()) {
      all = all.with(key, key.id());
    }
    return new TaskDependents(all);
  }

  /** Those that this task may concern, and some with long dependencies that it does not. */
  public Set<JobId> of(JobId array, long task) {
    Set<JobId> found = new TreeSet<>(at(array.value(), task));
    found.addAll(at(array.value(), ANY));
    found.addAll(at(ANY, ANY));
    return found;
  }

  private Collection<JobId> at(long array, long task) {
    return jobs.range(
            new Key(array, task, JobId.of(0)), new Key(array, task, JobId.of(NoVal.INFINITE)))
        .values();
  }
}
