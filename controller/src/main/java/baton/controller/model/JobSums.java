package baton.controller.model;

import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.collection.SortedTable;
import baton.protocol.type.NoVal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Numbers of jobs, added up for those whom limits ask about: an account may have thousands of
 * users. Derived from the jobs and from the accounts. Immutable.
 *
 * @param own by whom they count for
 * @param below the same by the associations above: only by those that limit numbers of jobs, and
 *     for {@link AssociationId#NONE} all jobs
 * @param accounts the same by account, whatever stands below it
 */
public record JobSums(
    SortedTable<CountedFor, Integer> own,
    SortedTable<CountedFor, Integer> below,
    SortedTable<OfAccount, Integer> accounts) {
  public static final JobSums NONE =
      new JobSums(SortedTable.empty(), SortedTable.empty(), SortedTable.empty());

  /** Jobs of one kind that count for an account. */
  record OfAccount(String account, CountedFor kind) implements Comparable<OfAccount> {
    @Override
    public int compareTo(OfAccount other) {
      int order = account.compareTo(other.account);
      return order == 0 ? kind.compareTo(other.kind) : order;
    }
  }

  static JobSums of(Accounting accounting, Map<CountedFor, Integer> counts) {
    JobSums sums = NONE;
    for (Map.Entry<CountedFor, Integer> one : counts.entrySet()) {
      sums = sums.with(accounting, one.getKey(), one.getValue());
    }
    return sums;
  }

  /** The same numbers where accounts stand otherwise, or have other limits. */
  JobSums in(Accounting accounting) {
    JobSums sums = NONE;
    for (Map.Entry<CountedFor, Integer> one : own.entries()) {
      sums = sums.with(accounting, one.getKey(), one.getValue());
    }
    return sums;
  }

  /** With so many more jobs, or fewer. */
  JobSums with(Accounting accounting, CountedFor whose, int more) {
    Association first = accounting.associations().get(whose.association()).orElse(null);
    CountedFor any = whose.in(AssociationId.NONE);
    SortedTable<CountedFor, Integer> above = counted(below, any, more);
    // before format 5 an account could stand above itself
    Set<AssociationId> seen = new HashSet<>();
    for (Association one = first; one != null && seen.add(one.id()); one = accounting.above(one)) {
      above = isLimited(one) ? counted(above, whose.in(one.id()), more) : above;
    }
    boolean counts = first != null && first.account() != null;
    return new JobSums(
        counted(own, whose, more),
        above,
        counts ? counted(accounts, new OfAccount(first.account(), any), more) : accounts);
  }

  private static boolean isLimited(Association one) {
    return isSet(one.groupSubmitJobs())
        || isSet(one.groupJobs())
        || isSet(one.groupJobsAccrue())
        || isSet(one.maxJobsAccrue());
  }

  private static boolean isSet(long limit) {
    return limit != NoVal.INFINITE && limit != NoVal.NO_VAL;
  }

  private static <K extends Comparable<K>> SortedTable<K, Integer> counted(
      SortedTable<K, Integer> counts, K key, int more) {
    int count = counts.get(key).orElse(0) + more;
    return count == 0 ? counts.without(key) : counts.with(key, count);
  }

  /** How many jobs of a kind there are. */
  public long all(Predicate<CountedFor> kind) {
    return sum(of(below, AssociationId.NONE), kind);
  }

  /** How many of an association itself. */
  public long of(AssociationId id, Predicate<CountedFor> kind) {
    return sum(of(own, id), kind);
  }

  /** How many of an association that limits numbers of jobs, and of all below it. */
  public long below(AssociationId id) {
    return sum(of(below, id), any -> true);
  }

  /** How many of an account, but not of those below it. */
  public long of(String account, Predicate<CountedFor> kind) {
    CountedFor first = first(AssociationId.NONE);
    CountedFor end = first(next(AssociationId.NONE));
    long sum = 0;
    for (Map.Entry<OfAccount, Integer> one :
        accounts.range(new OfAccount(account, first), new OfAccount(account, end)).entries()) {
      sum += kind.test(one.getKey().kind()) ? one.getValue() : 0;
    }
    return sum;
  }

  private static SortedTable<CountedFor, Integer> of(
      SortedTable<CountedFor, Integer> counts, AssociationId id) {
    return counts.range(first(id), first(next(id)));
  }

  /** Stands before all that count for an association. */
  private static CountedFor first(AssociationId id) {
    return new CountedFor(id, QosId.NONE, List.of());
  }

  private static AssociationId next(AssociationId id) {
    return AssociationId.of(id.value() + 1);
  }

  private static long sum(SortedTable<CountedFor, Integer> counts, Predicate<CountedFor> kind) {
    long sum = 0;
    for (Map.Entry<CountedFor, Integer> one : counts.entries()) {
      sum += kind.test(one.getKey()) ? one.getValue() : 0;
    }
    return sum;
  }
}
