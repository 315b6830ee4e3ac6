package baton.controller.model;

import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.Resources;
import baton.protocol.type.BitString;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What one job holds on one node: an entry of the index from nodes to jobs, derived from the jobs'
 * allocations and never stored.
 *
 * @param jobId the job
 * @param node the node
 * @param partition the partition it runs in
 * @param userId its owner
 * @param mcsLabel its MCS label; null for none
 * @param held what it holds there
 * @param wholeNode as in {@link Allocation}
 * @param tenancy see {@link ShareMode#tenancy}; whole nodes hide it in {@code wholeNode}
 * @param suspended true while others may have its cores: an operator has suspended it
 */
public record Holding(
    JobId jobId,
    NodeName node,
    PartitionName partition,
    Uid userId,
    String mcsLabel,
    Resources held,
    int wholeNode,
    int tenancy,
    boolean suspended) {

  /**
   * What others cannot have meanwhile: the cores of a suspended job are free, its memory is not.
   */
  public Resources taken() {
    return suspended ? held.withoutCores() : held;
  }

  /** The GRES of several holdings on one node. A suspended job keeps its own. */
  public static Gres gresOf(List<Holding> holdings) {
    return holdings.stream().map(one -> one.held.gres()).reduce(Gres.NONE, Gres::plus);
  }

  /**
   * What a job holds: everything while it runs, and then each node until that node has cleaned up.
   * A null job holds nothing.
   */
  public static List<Holding> heldBy(Job job) {
    if (!holds(job)) {
      return List.of();
    }
    return isCompleting(job)
        ? on(job, new HashSet<>(job.completingNodes())::contains)
        : on(job, node -> true);
  }

  /** For what is the same on all nodes of a job, such as its owner. Empty if it holds nothing. */
  public static Optional<Holding> onFirstNode(Job job) {
    return holds(job)
        ? job.allocation().get(0).nodes().stream().findFirst().map(share -> of(job, share))
        : Optional.empty();
  }

  /** This holding, for a job that may overlap all but these cores. */
  public Holding keepingCores(BitString cores) {
    BitString kept = held.cores().and(cores);
    Resources rest = kept.isEmpty() ? held : held.withCores(kept);
    return new Holding(
        jobId, node, partition, userId, mcsLabel, rest, wholeNode, tenancy, kept.isEmpty());
  }

  /** This holding, without its claim to the whole node. A claim for a user or label stays. */
  public Holding sharingNode() {
    return wholeNode == 1
        ? new Holding(jobId, node, partition, userId, mcsLabel, held, 0, tenancy, suspended)
        : this;
  }

  private static boolean lendsCores(Job job) {
    return job.state() == JobState.SUSPENDED && !GangRole.isWaiting(job);
  }

  private static boolean holds(Job job) {
    return job != null
        && !job.allocation().isEmpty()
        && (job.state() == JobState.RUNNING
            || job.state() == JobState.SUSPENDED
            || isCompleting(job));
  }

  private static boolean isCompleting(Job job) {
    return JobFlag.COMPLETING.isIn(job.stateFlags());
  }

  /** What a job was given on one of its nodes. */
  public static Holding of(Job job, NodeAllocation share) {
    return new Holding(
        job.id(),
        share.node(),
        job.partition(),
        job.request().userId(),
        job.request().mcsLabel(),
        NodeResources.heldBy(share),
        job.allocation().get(0).wholeNode(),
        ShareMode.tenancy(job.request().shareMode()),
        lendsCores(job));
  }

  /** What a job was given on some of its nodes. */
  private static List<Holding> on(Job job, Predicate<NodeName> nodes) {
    List<Holding> held = new ArrayList<>();
    for (NodeAllocation share : job.allocation().get(0).nodes()) {
      if (nodes.test(share.node())) {
        held.add(of(job, share));
      }
    }
    return held;
  }

  /**
   * What a job gives up and what it takes when its record is replaced. A job on 10,000 nodes
   * changes once for each node's prolog and epilog, so such a change must not rebuild all that it
   * holds.
   *
   * @param left what it held before, and no longer holds in this form
   * @param taken what it holds now, and did not hold in this form
   */
  public record Difference(List<Holding> left, List<Holding> taken) {
    private static final Difference NONE = new Difference(List.of(), List.of());

    /** Null stands for no such job. */
    public static Difference between(Job old, Job next) {
      if (holdAlike(old, next)) {
        if (!isCompleting(old) && !isCompleting(next)) {
          return NONE;
        }
        Optional<Set<NodeName>> cleaned = cleanedUp(old, next);
        if (cleaned.isPresent()) {
          return new Difference(on(old, cleaned.get()::contains), List.of());
        }
      }
      List<Holding> before = heldBy(old);
      List<Holding> after = heldBy(next);
      return before.equals(after) ? NONE : new Difference(before, after);
    }

    /** Whether both hold the same on each node that they both hold. */
    private static boolean holdAlike(Job old, Job next) {
      return holds(old)
          && holds(next)
          && old.allocation().equals(next.allocation())
          && lendsCores(old) == lendsCores(next)
          && old.request().shareMode() == next.request().shareMode()
          && Objects.equals(old.partition(), next.partition())
          && Objects.equals(old.request().userId(), next.request().userId())
          && Objects.equals(old.request().mcsLabel(), next.request().mcsLabel());
    }

    /** The nodes that have cleaned up in between; nothing if more than that has happened. */
    private static Optional<Set<NodeName>> cleanedUp(Job old, Job next) {
      return isCompleting(old) && isCompleting(next)
          ? removed(old.completingNodes(), next.completingNodes()).map(Set::copyOf)
          : Optional.empty();
    }

    /** The nodes taken out of a list; nothing if it changed in another way. */
    static Optional<List<NodeName>> removed(List<NodeName> before, List<NodeName> after) {
      List<NodeName> removed = new ArrayList<>();
      int kept = 0;
      for (NodeName node : before) {
        if (kept < after.size() && node.equals(after.get(kept))) {
          kept++;
        } else {
          removed.add(node);
        }
      }
      return kept == after.size() ? Optional.of(removed) : Optional.empty();
    }
  }
}
