package baton.controller.rules.accounting;

import baton.controller.command.AccountingChanged;
import baton.controller.model.Accounting;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/** How what slurmdbd keeps differs from what the state has of it, in commands of bounded size. */
public final class AccountingDifference {
  /** Records that one command brings at most. */
  private static final int PART = 2000;

  private AccountingDifference() {}

  /**
   * Commands that make one of the other; none if they are equal. The first has all QOS.
   *
   * @param known what the state has
   * @param kept what it is to have
   */
  public static List<AccountingChanged> between(Accounting known, Accounting kept, Instant now) {
    if (known.equals(kept)) {
      return List.of();
    }
    AccountingChanged.Builder first = AccountingChanged.builder().time(now);
    first
        .tres(known.tres().equals(kept.tres()) ? List.of() : kept.tres())
        .removedAssociations(gone(known.associations().keys(), kept.associations()::contains))
        .removedQos(gone(known.qos().keys(), kept.qos()::contains))
        .removedUsers(gone(known.users().keys(), kept.users()::contains))
        .removedWckeys(gone(known.wckeys().keys(), kept.wckeys()::contains))
        .qos(other(kept.qos().values(), one -> known.qos().get(one.id()).orElse(null)))
        .wckeys(other(kept.wckeys().values(), one -> known.wckeys().get(one.id()).orElse(null)));
    List<AccountingChanged> changes = new ArrayList<>(List.of(first.build()));
    add(
        changes,
        now,
        other(kept.users().values(), one -> known.users().get(one.name()).orElse(null)),
        AccountingChanged.Builder::users);
    add(
        changes,
        now,
        other(kept.associations().values(), one -> known.associations().get(one.id()).orElse(null)),
        AccountingChanged.Builder::associations);
    for (int i = 0; i < changes.size() - 1; i++) {
      AccountingChanged part = changes.get(i);
      changes.set(i, part.toBuilder().moreFollow(!part.associations().isEmpty()).build());
    }
    return Collections.unmodifiableList(changes);
  }

  /**
   * A command in two, each with half of its records, so that one of them which cannot be taken over
   * is found; none if it has but one.
   */
  public static List<AccountingChanged> halves(AccountingChanged whole) {
    int count = new Cut(0, Integer.MAX_VALUE).of(whole).count;
    return count < 2
        ? List.of()
        : List.of(
            new Cut(0, count / 2).of(whole).part.build(),
            new Cut(count / 2, count).of(whole).part.build());
  }

  /** Some of the records of a command, counted through all of its lists. */
  private static final class Cut {
    private final int from;
    private final int until;
    private final AccountingChanged.Builder part = AccountingChanged.builder();
    private int count;

    Cut(int from, int until) {
      this.from = from;
      this.until = until;
    }

    Cut of(AccountingChanged whole) {
      part.time(whole.time())
          .removedAssociations(some(whole.removedAssociations()))
          .removedQos(some(whole.removedQos()))
          .removedUsers(some(whole.removedUsers()))
          .removedWckeys(some(whole.removedWckeys()))
          .qos(some(whole.qos()))
          .wckeys(some(whole.wckeys()))
          .users(some(whole.users()))
          .associations(some(whole.associations()));
      if (isNext(!whole.tres().isEmpty())) {
        part.tres(whole.tres());
      }
      if (isNext(whole.clusterNumber() != 0)) {
        part.clusterNumber(whole.clusterNumber());
      }
      if (isNext(whole.licensesTold())) {
        part.licensesTold(true).licenses(whole.licenses());
      }
      if (isNext(whole.afterConfigure() != 0)) {
        part.afterConfigure(whole.afterConfigure());
      }
      return this;
    }

    private <T> List<T> some(List<T> records) {
      int first = Math.max(0, Math.min(records.size(), from - count));
      int last = Math.max(first, Math.min(records.size(), until - count));
      count += records.size();
      return records.subList(first, last);
    }

    private boolean isNext(boolean isThere) {
      boolean isWithin = isThere && count >= from && count < until;
      count += isThere ? 1 : 0;
      return isWithin;
    }
  }

  private static <T> void add(
      List<AccountingChanged> changes,
      Instant now,
      List<T> records,
      BiFunction<AccountingChanged.Builder, List<T>, AccountingChanged.Builder> part) {
    for (int from = 0; from < records.size(); from += PART) {
      List<T> some = records.subList(from, Math.min(records.size(), from + PART));
      changes.add(part.apply(AccountingChanged.builder().time(now), some).build());
    }
  }

  private static <K> List<K> gone(Iterable<K> known, Function<K, Boolean> isKept) {
    List<K> gone = new ArrayList<>();
    known.forEach(key -> {
      if (!isKept.apply(key)) {
        gone.add(key);
      }
    });
    return gone;
  }

  private static <T> List<T> other(Iterable<T> kept, Function<T, T> known) {
    List<T> other = new ArrayList<>();
    kept.forEach(one -> {
      if (!one.equals(known.apply(one))) {
        other.add(one);
      }
    });
    return other;
  }
}
