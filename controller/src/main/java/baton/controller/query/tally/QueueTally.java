package baton.controller.query.tally;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Keeps the {@link QueueGroup}s while {@link JobTally} adds and removes jobs. */
final class QueueTally {
  /** All that decides who may see a job, and in which partitions it counts. */
  private record Key(
      Uid user,
      String account,
      String mcsLabel,
      List<PartitionName> asked,
      PartitionName in,
      boolean waits,
      boolean revoked) {}

  private static final class Sum {
    private final Job example;
    private long jobs;
    private long tasks;

    /** How many jobs became eligible at each time, so that the next is known when one leaves. */
    private final TreeMap<Instant, Integer> eligible = new TreeMap<>();

    Sum(Job example) {
      this.example = example;
    }
  }

  private final Map<Key, Sum> sums = new HashMap<>();

  /** The sign is 1 for a job that comes, and -1 for one that goes. */
  void count(Job job, long tasks, int sign) {
    boolean waits = JobLifecycle.isPending(job);
    if (!waits && !JobLifecycle.isActive(job)) {
      return;
    }
    JobRequest request = job.request();
    Key key =
        new Key(
            request.userId(),
            request.account(),
            request.mcsLabel(),
            request.partitions(),
            job.partition(),
            waits,
            JobFlag.REVOKED.isIn(job.stateFlags()));
    Sum sum = sums.computeIfAbsent(key, any -> new Sum(job));
    sum.jobs += sign;
    sum.tasks += sign * tasks;
    if (waits && job.priority() != 0 && job.eligibleTime() != null) {
      sum.eligible.merge(
          job.eligibleTime(), sign, (one, other) -> one + other == 0 ? null : one + other);
    }
    if (sum.jobs == 0) {
      sums.remove(key);
    }
  }

  List<QueueGroup> groups() {
    return sums.entrySet().stream().map(one -> group(one.getKey(), one.getValue())).toList();
  }

  private static QueueGroup group(Key key, Sum sum) {
    return new QueueGroup(
        sum.example,
        key.waits() && key.asked().size() > 1 ? key.asked() : Stream.ofNullable(key.in()).toList(),
        key.waits() ? 0 : sum.jobs,
        key.waits() ? sum.tasks : 0,
        sum.eligible.isEmpty() ? null : sum.eligible.firstKey());
  }
}
