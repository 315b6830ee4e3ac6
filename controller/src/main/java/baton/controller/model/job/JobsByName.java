package baton.controller.model.job;

import baton.controller.model.collection.SortedTable;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;

/** The jobs that have not ended, by owner and name: singletons wait for these. Derived. */
public record JobsByName(SortedTable<Key, JobId> jobs) {
  public static final JobsByName NONE = new JobsByName(SortedTable.empty());

  /**
   * A job's place.
   *
   * @param name null for a job without one
   */
  public record Key(Uid owner, String name, JobId id) implements Comparable<Key> {
    private static final Comparator<String> NAMES =
        Comparator.nullsFirst(Comparator.naturalOrder());

    @Override
    public int compareTo(Key other) {
      int order = Long.compare(owner.value(), other.owner.value());
      order = order == 0 ? Objects.compare(name, other.name, NAMES) : order;
      return order == 0 ? id.compareTo(other.id) : order;
    }
  }

  /** The index once {@code next} has replaced {@code old}; null stands for no place. */
  public JobsByName with(Key old, Key next) {
    if (Objects.equals(old, next)) {
      return this;
    }
    SortedTable<Key, JobId> others = old == null ? jobs : jobs.without(old);
    return new JobsByName(next == null ? others : others.with(next, next.id()));
  }

  /** Those of one owner and name, in the order of their ids. */
  public Collection<JobId> of(Uid owner, String name) {
    Key end = new Key(owner, name, JobId.of(NoVal.INFINITE));
    return jobs.range(new Key(owner, name, JobId.of(0)), end).values();
  }
}
