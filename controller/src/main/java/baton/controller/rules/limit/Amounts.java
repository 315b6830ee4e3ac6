package baton.controller.rules.limit;

import baton.controller.model.resource.Tres;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresId;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;

/**
 * Amounts of trackable resources, by their numbers. Mutable where it counts what is used; not for
 * sharing then.
 */
final class Amounts {
  /** Those that each job has something of come first. */
  private static final long[] USUAL = {TresId.NODE, TresId.CPU, TresId.MEMORY, TresId.BILLING};

  private static final int NODES = 0;

  /** Beyond any limit in use, and a few of them can still be added. */
  private static final long MOST = Long.MAX_VALUE / 4;

  /** Never written to: amounts that know the same resources share it. */
  private long[] ids;

  private long[] amounts;

  private Amounts(long[] ids, long[] amounts) {
    this.ids = ids;
    this.amounts = amounts;
  }

  static Amounts none() {
    return new Amounts(USUAL, new long[USUAL.length]);
  }

  static Amounts of(JobTres job) {
    return of(job.tres(), job.others(), (long) job.billing());
  }

  static Amounts of(Tres tres, OtherTres others, long billing) {
    Amounts amounts =
        new Amounts(USUAL, new long[] {tres.nodes(), tres.cpus(), tres.memoryMiB(), billing});
    others.amounts().forEach((kind, count) -> amounts.add(kind.id(), count));
    return amounts;
  }

  /** Of a resource; 0 of those that are not counted. */
  long of(long id) {
    int place = place(id);
    return place < 0 ? 0 : amounts[place];
  }

  private int place(long id) {
    for (int i = 0; i < ids.length; i++) {
      if (ids[i] == id) {
        return i;
      }
    }
    return -1;
  }

  long nodes() {
    return amounts[NODES];
  }

  /** The same with another number of nodes. */
  Amounts withNodes(long nodes) {
    Amounts next = new Amounts(ids, amounts.clone());
    next.amounts[NODES] = nodes;
    return next;
  }

  /** What each node has of it on average; the number of nodes is no matter of one node. */
  long perNode(long id) {
    return id == TresId.NODE ? 0 : of(id) / Math.max(1, nodes());
  }

  Amounts times(long factor) {
    return each(amount -> amount * factor);
  }

  /**
   * For times that may be endless: no more than {@link #MOST}, where the product would overflow.
   */
  Amounts timesBounded(long factor) {
    return each(amount -> factor > 0 && amount > MOST / factor ? MOST : amount * factor);
  }

  /** Keeps a sum of many bounded products from overflowing. */
  void bound() {
    for (int i = 0; i < amounts.length; i++) {
      amounts[i] = Math.min(amounts[i], MOST);
    }
  }

  Amounts dividedBy(long divisor) {
    return each(amount -> amount / divisor);
  }

  private Amounts each(LongUnaryOperator next) {
    return new Amounts(ids, Arrays.stream(amounts).map(next).toArray());
  }

  Amounts plus(Amounts more) {
    Amounts sum = new Amounts(ids, amounts.clone());
    sum.add(more);
    return sum;
  }

  void add(Amounts more) {
    for (int i = 0; i < more.ids.length; i++) {
      if (i < ids.length && ids[i] == more.ids[i]) {
        amounts[i] += more.amounts[i];
      } else {
        add(more.ids[i], more.amounts[i]);
      }
    }
  }

  private void add(long id, long amount) {
    int place = place(id);
    if (place < 0) {
      place = ids.length;
      ids = Arrays.copyOf(ids, place + 1);
      amounts = Arrays.copyOf(amounts, place + 1);
      ids[place] = id;
    }
    amounts[place] += amount;
  }
}
