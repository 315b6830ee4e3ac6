package baton.controller.apply.accounting;

import baton.controller.apply.accrue.AgeAccrual;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.apply.change.ReservationRule;
import baton.controller.command.AccountingChanged;
import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.Job;
import baton.controller.model.Qos;
import baton.controller.model.RemoteLicense;
import baton.controller.model.Reservation;
import baton.controller.model.accounting.AssociationId;
import baton.controller.rules.accounting.ReusedIds;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.reservation.AllowedNames;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** What slurmdbd keeps, as the cluster goes by it. */
public final class AccountingLists {
  private AccountingLists() {}

  public static Reply changed(Change change, AccountingChanged command) {
    Accounting next = change.accounting();
    if (!command.tres().isEmpty()) {
      next = next.withTres(command.tres());
    }
    next =
        each(
            change,
            "association",
            command.removedAssociations(),
            next,
            (all, gone) -> {
              UsageCount.leaveToParent(change, gone, all);
              return all.without(gone);
            });
    next =
        each(
            change,
            "QOS",
            command.removedQos(),
            next,
            (all, gone) -> {
              change.put(change.usages().without(gone));
              all.qos().get(gone).ifPresent(one -> takeFromReservations(change, one.name()));
              return all.without(gone);
            });
    next = each(change, "user", command.removedUsers(), next, Accounting::withoutUser);
    next = each(change, "wckey", command.removedWckeys(), next, Accounting::without);
    next = each(change, "QOS", command.qos(), next, (all, one) -> withQos(change, all, one));
    next = each(change, "user", command.users(), next, Accounting::with);
    boolean checked = change.follows(AccountingRule.NO_ACCOUNT_IS_ABOVE_ITSELF);
    next =
        each(
            change,
            "association",
            command.associations(),
            next,
            (all, one) -> checked ? withoutCircle(all, one) : all.with(one));
    next = each(change, "wckey", command.wckeys(), next, Accounting::with);
    change.put(next);
    RelativeQos.readAfter(change, command.afterConfigure());
    if (!command.associations().isEmpty()) {
      find(change);
      if (!command.moreFollow()) {
        change.attempt(
            "computing the fair share of", change, all -> "associations", UsageCount::rank);
      }
    } else if (!command.removedAssociations().isEmpty()
        && change.follows(AccountingRule.JOBS_FALL_BACK_TO_OTHER_ASSOCIATIONS)) {
      find(change);
    }
    if (!command.associations().isEmpty() || !command.qos().isEmpty()) {
      DerivedTimeLimits.adjust(change);
      AgeAccrual.limitsChanged(change);
    }
    if (command.licensesTold()) {
      change.put(
          change.facts().toBuilder()
              .remoteLicenses(
                  command.licenses().stream().map(one -> withDeficit(change, one)).toList()));
      MovedLicenses.follow(change);
    }
    if (command.clusterNumber() != 0) {
      change.put(change.facts().toBuilder().clusterNumber(command.clusterNumber()));
    }
    return Reply.ACCEPTED;
  }

  private static Accounting withQos(Change change, Accounting all, Qos reported) {
    return all.with(RelativeQos.reported(change, all, reported));
  }

  /** A reservation that was for this QOS alone is then for none. */
  private static void takeFromReservations(Change change, String qos) {
    if (!change.follows(ReservationRule.RESERVATIONS_ARE_FOR_QOS_AND_PARTITIONS)) {
      return;
    }
    for (Reservation one : change.reservations().values()) {
      AllowedNames allowed = AllowedNames.of(one.qos());
      if (allowed.names().contains(qos)) {
        change.put(one.toBuilder().qos(allowed.only(name -> !name.equals(qos)).text()).build());
        change.put(change.facts().toBuilder().reservationsChanged(change.now()));
      }
    }
  }

  /** Takes over what slurmdbd keeps, record by record. */
  private static <T> Accounting each(
      Change change,
      String kind,
      List<T> records,
      Accounting start,
      BiFunction<Accounting, T, Accounting> rule) {
    Accounting[] next = {start};
    change.each(
        "applying slurmdbd's " + kind,
        records,
        one -> one,
        one -> next[0] = rule.apply(next[0], one));
    return next[0];
  }

  /**
   * A change of many accounts comes in parts. Between two of them an account could stand above
   * itself, and whoever looks for limits from account to account would never come to an end. The
   * one that closes the circle has no account above it until slurmdbd is compared with again.
   */
  private static Accounting withoutCircle(Accounting accounting, Association next) {
    if (next.parentId().equals(next.id())) {
      return accounting.with(next.toBuilder().parentId(AssociationId.NONE).build());
    }
    Association one = accounting.above(next);
    while (one != null && !one.parentId().equals(next.id())) {
      one = accounting.above(one);
    }
    Accounting open =
        one == null
            ? accounting
            : accounting.with(one.toBuilder().parentId(AssociationId.NONE).build());
    return open.with(next);
  }

  /** What its server saw in use beyond what others may have, and what jobs hold here. */
  private static RemoteLicense withDeficit(Change change, RemoteLicense one) {
    if (change.follows(AccountingRule.DEFICITS_STAY_UNTIL_NEWS)) {
      for (RemoteLicense known : change.facts().remoteLicenses()) {
        if (known.equals(one.toBuilder().deficit(known.deficit()).build())) {
          return known;
        }
      }
    }
    long held = change.state().index().licenses().get(one.name()).orElse(0L);
    long deficit = Math.max(0, one.lastConsumed() - one.elsewhere() - held);
    return one.toBuilder().deficit(deficit).build();
  }

  /** Jobs whose association was gone count for the new one that their user has there. */
  private static void find(Change change) {
    Accounting accounting = change.accounting();
    if (change.follows(AccountingRule.WAITING_JOBS_LEAVE_OTHERS_ASSOCIATIONS)) {
      change.each(
          "checking the association of job",
          List.copyOf(change.jobs().values()),
          Job::id,
          job -> {
            if (JobLifecycle.isPending(job) && ReusedIds.countsForAnother(accounting, job)) {
              change.put(job.toBuilder().associationId(AssociationId.NONE));
            }
          });
    }
    find(
        change,
        job ->
            JobLifecycle.isPending(job)
                && !accounting.associations().contains(job.associationId()));
  }

  /** Jobs that ran before accounting was switched on count for their users' associations. */
  static void findForUnaccounted(Change change) {
    if (change.follows(AccountingRule.JOBS_FROM_BEFORE_ACCOUNTING_ARE_BOOKED)) {
      find(
          change,
          job -> !JobLifecycle.isFinished(job) && job.associationId().equals(AssociationId.NONE));
    }
  }

  private static void find(Change change, Predicate<Job> lacksOne) {
    Accounting accounting = change.accounting();
    change.each(
        "finding the association of job",
        List.copyOf(change.jobs().values()),
        Job::id,
        job -> {
          if (lacksOne.test(job)) {
            accounting
                .association(job.request().userId(), job.request().account(), job.partition())
                .ifPresent(found -> change.put(job.toBuilder().associationId(found.id())));
          }
        });
  }
}
