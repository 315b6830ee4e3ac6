package baton.controller.query.tally;

import baton.controller.fault.Failures;
import baton.controller.model.Job;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeName;
import baton.controller.model.collection.SortedTable;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Follows the job table by comparing references, and recounts only the jobs that changed. */
@SuppressWarnings("ReferenceEquality") // a record that nobody changed is the same one
final class JobTally {
  private final Map<JobGroup, JobSum> sums = new LinkedHashMap<>();
  private final Map<NodeName, Integer> nodes = new HashMap<>();
  private final Map<String, Map<NodeName, Integer>> nodesByUser = new HashMap<>();
  private final Map<String, Map<NodeName, Integer>> nodesByAccount = new HashMap<>();
  private final QueueTally queue = new QueueTally();
  private SortedTable<JobId, Job> table = SortedTable.empty();

  /** The table's values. An array is faster to walk than the tree. */
  private Job[] counted = new Job[0];

  private JobTotals totals = JobTotals.NONE;

  void advance(SortedTable<JobId, Job> next, Failures failures) {
    if (next == table) {
      return;
    }
    Job[] jobs = next.values().toArray(new Job[0]);
    int old = 0;
    for (Job job : jobs) {
      while (old < counted.length
          && counted[old] != job
          && counted[old].id().compareTo(job.id()) <= 0) {
        count(counted[old++], -1, failures);
      }
      if (old < counted.length && counted[old] == job) {
        old++;
      } else {
        count(job, 1, failures);
      }
    }
    while (old < counted.length) {
      count(counted[old++], -1, failures);
    }
    table = next;
    counted = jobs;
    List<JobTotals.Row> rows = new ArrayList<>(sums.size());
    sums.forEach((group, sum) -> rows.add(new JobTotals.Row(group, sum)));
    totals = new JobTotals(Collections.unmodifiableList(rows));
  }

  JobTotals totals() {
    return totals;
  }

  List<QueueGroup> queue() {
    return queue.groups();
  }

  OccupiedNodes occupied() {
    return new OccupiedNodes(nodes.size(), sizes(nodesByUser), sizes(nodesByAccount));
  }

  /** A job that throws does so when it comes and when it goes, so the sums stay right. */
  private void count(Job job, int sign, Failures failures) {
    JobGroup group;
    JobSum sum;
    try {
      group = JobGroup.of(job);
      sum = JobSum.of(job);
    } catch (RuntimeException | StackOverflowError cause) {
      failures.add("counting job", job.id(), job, cause);
      return;
    }
    if (sums.merge(group, sign > 0 ? sum : sum.negated(), JobSum::plus).records() == 0) {
      sums.remove(group);
    }
    queue.count(job, sum.tasks(), sign);
    if (group.isActive() && !job.allocation().isEmpty()) {
      for (NodeAllocation share : job.allocation().get(0).nodes()) {
        add(nodes, share.node(), sign);
        add(nodesByUser, group.user(), share.node(), sign);
        add(nodesByAccount, group.account(), share.node(), sign);
      }
    }
  }

  private static void add(
      Map<String, Map<NodeName, Integer>> owners, String owner, NodeName node, int jobs) {
    Map<NodeName, Integer> own = owners.computeIfAbsent(owner, any -> new HashMap<>());
    add(own, node, jobs);
    if (own.isEmpty()) {
      owners.remove(owner);
    }
  }

  private static void add(Map<NodeName, Integer> counts, NodeName node, int jobs) {
    counts.merge(node, jobs, (one, other) -> one + other == 0 ? null : one + other);
  }

  private static Map<String, Integer> sizes(Map<String, Map<NodeName, Integer>> owners) {
    Map<String, Integer> sizes = new HashMap<>();
    owners.forEach((owner, own) -> sizes.put(owner, own.size()));
    return sizes;
  }
}
