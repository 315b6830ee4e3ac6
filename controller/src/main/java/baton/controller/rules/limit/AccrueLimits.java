package baton.controller.rules.limit;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.CountedFor;
import baton.controller.model.Job;
import baton.controller.model.JobSums;
import baton.controller.model.Qos;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.rules.AccountingSettings;
import baton.protocol.type.Uid;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * GrpJobsAccrue and MaxJobsAccrue: how many waiting jobs become more urgent with age. The tightest
 * of the job's QOS counts; where that sets none, the first of its association and those above.
 *
 * <p>Where many jobs are asked about, those that age are counted once and kept up from there: a
 * look at each costs no look at all others. Not for sharing.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/acct_policy.c.
 */
public final class AccrueLimits {
  private static final String NO_ACCOUNT = "";

  /**
   * Jobs of one QOS.
   *
   * @param whose those of a user or of an account, or all
   */
  private record OfQos(QosId qos, Optional<Object> whose) {}

  private final Supplier<ClusterState> current;
  private final Accounting accounting;
  private final boolean on;
  private final Tally counted = new Tally();
  private final Tally ignored = new Tally();
  private int questions;
  private boolean isCounted;

  /**
   * @param current the state as it is whenever it is asked for; its accounts stay as they are
   */
  public AccrueLimits(Supplier<ClusterState> current) {
    this.current = current;
    ClusterState state = current.get();
    this.accounting = state.accounting();
    this.on = AccountingSettings.enforcesLimits(state.config());
  }

  /** For a state that stays as it is: only {@link #add} takes room. */
  public static AccrueLimits counted(ClusterState state) {
    AccrueLimits limits = new AccrueLimits(() -> state);
    limits.count(state.index().ageing());
    return limits;
  }

  /** Of one job: the tightest limit, and what it leaves. */
  private final class Room {
    private long limit = Long.MAX_VALUE;
    private long left = Long.MAX_VALUE;

    private void add(long next, OfQos kind) {
      if (QosOrder.isSet(next) && next < limit) {
        limit = next;
        left = next + ignored.of(kind) - (mayCount() ? counted.of(kind) : ageing(kind));
      }
    }

    private void add(long next, AssociationId level) {
      if (QosOrder.isSet(next) && next < limit) {
        limit = next;
        left =
            next
                + ignored.of(level)
                - (mayCount() ? counted.of(level) : current.get().index().ageing().below(level));
      }
    }
  }

  /**
   * How many more jobs like this one may age; Long.MAX_VALUE where nothing limits them, and below 0
   * where there are too many.
   */
  public long room(Job job) {
    Room room = new Room();
    if (!on) {
      return room.left;
    }
    Association own = accounting.associations().get(job.associationId()).orElse(null);
    Qos qos = accounting.qos().get(job.qosId()).orElse(null);
    if (qos != null) {
      room.add(qos.groupJobsAccrue(), new OfQos(qos.id(), Optional.empty()));
      String account = own == null ? NO_ACCOUNT : own.account();
      room.add(qos.maxJobsAccruePerAccount(), new OfQos(qos.id(), Optional.of(account)));
      room.add(
          qos.maxJobsAccruePerUser(), new OfQos(qos.id(), Optional.of(job.request().userId())));
    }
    Association level = own;
    while (level != null && room.limit == Long.MAX_VALUE) {
      room.add(level.groupJobsAccrue(), level.id());
      if (level.equals(own)) {
        room.add(level.maxJobsAccrue(), level.id());
      }
      level = accounting.above(level);
    }
    return room.left;
  }

  /**
   * So many jobs like this one have begun to age since; less than nothing for those that do not any
   * more.
   */
  public void add(Job job, long count) {
    if (isCounted) {
      counted.add(CountedFor.of(job), count);
    }
  }

  /** So many jobs like this one age, but take no room from the jobs that are asked about next. */
  public void ignore(Job job, long count) {
    ignored.add(CountedFor.of(job), count);
  }

  /** True once there were more questions than there are numbers to add up. */
  private boolean mayCount() {
    JobSums ageing = current.get().index().ageing();
    questions++;
    if (!isCounted && questions > ageing.own().size()) {
      count(ageing);
    }
    return isCounted;
  }

  private void count(JobSums ageing) {
    ageing.own().entries().forEach(one -> counted.add(one.getKey(), one.getValue()));
    isCounted = true;
  }

  private long ageing(OfQos kind) {
    JobSums ageing = current.get().index().ageing();
    Predicate<CountedFor> theirs = jobs -> jobs.qos().equals(kind.qos());
    Object whose = kind.whose().orElse(null);
    if (whose instanceof Uid user) {
      return accounting.of(user).stream().mapToLong(one -> ageing.of(one.id(), theirs)).sum();
    }
    return whose instanceof String account ? ageing.of(account, theirs) : ageing.all(theirs);
  }

  /** Numbers of jobs, for each limit that they count against. */
  private final class Tally {
    private final Map<OfQos, Long> ofQos = new HashMap<>();
    private final Map<AssociationId, Long> below = new HashMap<>();

    private long of(OfQos kind) {
      return ofQos.getOrDefault(kind, 0L);
    }

    private long of(AssociationId level) {
      return below.getOrDefault(level, 0L);
    }

    private void add(CountedFor jobs, long count) {
      ofQos.merge(new OfQos(jobs.qos(), Optional.empty()), count, Long::sum);
      Association own = accounting.associations().get(jobs.association()).orElse(null);
      if (own == null) {
        return;
      }
      ofQos.merge(new OfQos(jobs.qos(), Optional.of(own.account())), count, Long::sum);
      ofQos.merge(new OfQos(jobs.qos(), Optional.of(own.userId())), count, Long::sum);
      for (Association one = own; one != null; one = accounting.above(one)) {
        below.merge(one.id(), count, Long::sum);
      }
    }
  }
}
