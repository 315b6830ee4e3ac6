package baton.controller.explain;

import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.scheduler.queue.JobQueue;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Components of a heterogeneous job share no node, so partitions may suit each but not all. */
final class JointNodes {
  /** A component needs so many of these nodes. */
  private record Need(long count, Set<NodeName> among) {}

  private JointNodes() {}

  /** Looks at the nodes that suit each component, and at those that suit any. */
  static Optional<Condition> of(Inquiry inquiry, List<Job> components) {
    List<Need> needs = components.stream().map(part -> need(inquiry, part)).toList();
    Set<Set<NodeName>> groups = new LinkedHashSet<>();
    Set<NodeName> all = new HashSet<>();
    for (Need need : needs) {
      if (need.count() > need.among().size()) {
        return Optional.empty(); // that component has a condition of its own
      }
      groups.add(need.among());
      all.addAll(need.among());
    }
    groups.add(all);
    for (Set<NodeName> group : groups) {
      long needed =
          needs.stream().filter(one -> group.containsAll(one.among())).mapToLong(Need::count).sum();
      if (needed > group.size()) {
        return Optional.of(shortage(inquiry, components, needed, group.size()));
      }
    }
    return Optional.empty();
  }

  private static Need need(Inquiry inquiry, Job part) {
    Set<NodeName> nodes = new HashSet<>();
    for (Partition partition : JobQueue.byTier(inquiry.state, part)) {
      inquiry.suitable(part, inquiry.members(partition)).forEach(node -> nodes.add(node.name()));
    }
    return new Need(part.request().minNodes(), nodes);
  }

  private static Condition shortage(Inquiry inquiry, List<Job> components, long needed, int exist) {
    boolean showsCounts =
        components.stream()
            .flatMap(part -> JobQueue.byTier(inquiry.state, part).stream())
            .allMatch(inquiry::showsNodes);
    return Inquiry.condition(
            JobReason.RESOURCES,
            "The components share no node, and together need more suitable ones than exist.")
        .with(Advice.COMPONENTS_LACK_NODES)
        .with(Outlook.NEVER)
        .with(
            showsCounts
                ? List.of(Words.count(needed, "node") + " needed, of " + Words.number(exist))
                : List.<String>of());
  }
}
