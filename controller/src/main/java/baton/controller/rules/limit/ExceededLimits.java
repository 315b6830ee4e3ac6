package baton.controller.rules.limit;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Partition;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.fit.PartitionMemory;
import baton.controller.rules.limit.ExceededLimit.Measure;
import baton.controller.rules.limit.ExceededLimit.Relief;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.tres.JobTres;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * All limits that hold a job, where {@link StartLimits} names the first. What would lift each is
 * found by checking again as if nothing ran, and as if nothing had ever run. Not for sharing.
 */
public final class ExceededLimits {
  private final ClusterState state;
  private final StartLimits scheduler;
  private final StartLimits.Prospect prospect;
  private final LimitLedger present;
  private final LimitLedger idle;
  private final LimitLedger unused;

  public ExceededLimits(ClusterState state, Instant now, StartLimits.Prospect prospect) {
    this.state = state;
    this.scheduler = new StartLimits(state, now, prospect);
    this.prospect = prospect;
    this.present = LimitLedger.of(state, now);
    this.idle = LimitLedger.ofNothing(state, now);
    this.unused = LimitLedger.unused(state, now);
  }

  /**
   * The limits that hold a job in a partition.
   *
   * @param free what it could have at once; null for nothing
   */
  public List<ExceededLimit> of(Job job, Partition partition, Allocation free) {
    if (!AccountingSettings.enforcesLimits(state.config())) {
      return List.of();
    }
    Allocation likely = prospect.of(job, partition).orElse(null);
    Allocation given = free != null ? free : likely;
    LimitedJob whole = LimitedJob.of(present, job, partition.name());
    LimitedJob started =
        given == null
            ? scheduler.asStarted(job, partition.name())
            : scheduler.asStarted(
                job, partition.name(), JobTres.judged(state, job, partition, given));
    LimitedJob asked = StartLimits.mayShrink(job, partition) ? started : whole;
    LimitedJob shortest = shortest(job, partition);

    List<ExceededLimit> found = selected(present, started, partition, given, free != null);
    boolean passesNow = free != null && found.isEmpty();
    for (ExceededLimit one : unselected(present, whole, asked, partition, likely)) {
      if (!one.isAmong(found) && !(passesNow && TresLimits.dependsOnNodes(one.reason()))) {
        found.add(one);
      }
    }
    if (found.isEmpty()) {
      return found;
    }
    LimitedJob walled = job.request().timeMinMinutes() != 0 ? shortest : whole;
    List<ExceededLimit> always = unselected(unused, walled, shortest, partition, likely);
    List<ExceededLimit> alone = selected(unused, shortest, partition, likely, true);
    List<ExceededLimit> spent = unselected(idle, walled, shortest, partition, likely);
    spent.addAll(selected(idle, shortest, partition, likely, true));
    Relief ofNodes = getsAlwaysAlike(job, partition) ? Relief.NONE : Relief.OTHER_NODES;
    found.replaceAll(one -> {
      if (one.isAmong(always) || one.isAmong(alone)) {
        return one.with(one.isAmong(always) ? Relief.NONE : ofNodes);
      }
      return one.isAmong(spent) ? one.with(Relief.USAGE_DECAYS) : one;
    });
    return found;
  }

  /**
   * The limits that a job exceeds alone, whichever nodes it gets.
   *
   * @param suitable all nodes that could be among the job's
   */
  public List<ExceededLimit> onAnyNodes(Job job, Partition partition, List<Node> suitable) {
    Allocation likely = prospect.of(job, partition).orElse(null);
    Set<NodeName> names = suitable.stream().map(Node::name).collect(Collectors.toSet());
    // a job that names some nodes may get others besides them
    if (likely == null || !likely.nodes().stream().allMatch(one -> names.contains(one.node()))) {
      return List.of();
    }
    List<List<Node>> singly = suitable.stream().map(node -> List.of(node)).toList();
    JobTres least = new LeastTres(state, job, partition, likely, singly).amounts();
    BitSet nodes = further((int) least.tres().nodes());
    // a lower bound of the sums says nothing about these two
    return check(unused, shortest(job, partition), least, nodes).stream()
        .filter(one -> one.rule().measure() != Measure.LEAST_AMOUNT)
        .filter(one -> one.rule().measure() != Measure.AMOUNT_PER_NODE)
        .toList();
  }

  /**
   * True for a minimum or a limit per node that the job passes on some other nodes.
   *
   * @param suitable all nodes that could be among the job's
   */
  public boolean passesElsewhere(
      Job job, Partition partition, ExceededLimit limit, Supplier<List<Node>> suitable) {
    return TresLimits.dependsOnNodes(limit.reason())
        && new OtherPlaces(state, job, partition, suitable.get())
            .by(prospect)
            .map(nodes -> selected(unused, shortest(job, partition), partition, nodes, true))
            .anyMatch(exceeded -> !limit.isAmong(exceeded));
  }

  private LimitedJob shortest(Job job, Partition partition) {
    JobRequest request = job.request();
    // a job without a time limit is shortened only by its --time-min or its deadline
    boolean shrinks =
        StartLimits.mayShrink(job, partition)
            && (request.timeMinMinutes() != 0 || request.deadline() != null);
    return shrinks
        ? LimitedJob.of(present, job, partition.name(), Math.max(1, request.timeMinMinutes()))
        : LimitedJob.of(present, job, partition.name());
  }

  /** What is checked before nodes are selected. */
  private List<ExceededLimit> unselected(
      LimitLedger books,
      LimitedJob counted,
      LimitedJob limited,
      Partition partition,
      Allocation likely) {
    LimitNotes counts = new LimitNotes(books, counted);
    new CountLimits(books, counted).noteAll(counts);
    JobRequest request = PartitionMemory.in(state, partition, limited.job().request());
    List<ExceededLimit> asked =
        check(books, limited, JobTres.asked(state, request, partition), null);
    if (likely != null
        && asked.stream().anyMatch(one -> scheduler.mayPass(request, one.reason()))) {
      List<ExceededLimit> judged =
          check(books, limited, JobTres.judged(state, limited.job(), partition, likely), null);
      asked.removeIf(one -> !one.isAmong(judged));
    }
    counts.found().addAll(asked);
    return counts.found();
  }

  /**
   * What is checked of the job's nodes.
   *
   * @param known false if it will get other nodes, which then count as further ones
   */
  private List<ExceededLimit> selected(
      LimitLedger books, LimitedJob limited, Partition partition, Allocation given, boolean known) {
    if (given == null) {
      return new ArrayList<>();
    }
    return check(
        books,
        limited,
        JobTres.judged(state, limited.job(), partition, given),
        known ? books.use().nodes(given) : further(given.nodes().size()));
  }

  /** So many nodes that no running job has. */
  private BitSet further(int count) {
    BitSet nodes = new BitSet();
    nodes.set(state.order().size(), state.order().size() + count);
    return nodes;
  }

  private static List<ExceededLimit> check(
      LimitLedger books, LimitedJob limited, JobTres amounts, BitSet nodes) {
    LimitNotes notes = new LimitNotes(books, limited);
    new TresLimits(books, limited, Amounts.of(amounts), nodes).noteAll(notes);
    return notes.found();
  }

  /** True if the job has a fixed number of whole nodes, or one node, and all nodes are alike. */
  private boolean getsAlwaysAlike(Job job, Partition partition) {
    JobRequest request = job.request();
    boolean whole = NodeCapacity.isExclusive(request, partition);
    boolean fixed = request.maxNodes() == request.minNodes() || request.minCpus() == 1;
    return (request.minCpus() == 1 || whole || request.maxNodes() == 1)
        && fixed
        && partition.members().stream()
                .flatMap(name -> state.nodes().get(name).stream())
                .map(NodeResources::offeredBy)
                .distinct()
                .limit(2)
                .count()
            == 1;
  }
}
