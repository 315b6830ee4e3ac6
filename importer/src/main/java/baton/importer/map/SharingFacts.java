package baton.importer.map;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Job;
import baton.controller.model.flag.ShareMode;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.fit.LinearFit;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;

/**
 * With whom a job shares its nodes. slurmctld keeps whether cores are shared, and whose the nodes
 * are, apart.
 */
final class SharingFacts {
  private static final int WHOLE = 1;
  private static final int WHOLE_FOR_USER = 2;

  /** Up to 23.11; then the next two. */
  private static final int WHOLE_FOR_LABEL = 3;

  private static final int LABEL_BIT = 4;
  private static final int TOPOLOGY_BIT = 8;

  private SharingFacts() {}

  /** In a partition that forces sharing, slurmctld marks also exclusive jobs as shared. */
  static int mode(SavedJobDetails saved) {
    if (saved.shareResources() == ShareMode.SHARED && saved.wholeNode() == 0) {
      return ShareMode.SHARED;
    }
    if ((saved.wholeNode() & ~WHOLE) == TOPOLOGY_BIT) {
      return ShareMode.FOR_TOPOLOGY;
    }
    return switch (wholeNode(saved.wholeNode(), saved)) {
      case WHOLE -> modeOnWholeNodes(saved.wholeNode());
      case WHOLE_FOR_USER -> ShareMode.FOR_USER;
      case WHOLE_FOR_LABEL -> ShareMode.FOR_LABEL;
      default -> saved.shareResources() == 0 ? ShareMode.APART : ShareMode.UNSET;
    };
  }

  private static int modeOnWholeNodes(int bits) {
    return switch (bits & ~WHOLE) {
      case WHOLE_FOR_USER -> ShareMode.FOR_USER;
      case LABEL_BIT -> ShareMode.FOR_LABEL;
      default -> ShareMode.ALONE;
    };
  }

  /**
   * Whose the nodes are, as one of the numbers that Baton stores. From 24.05 on slurmctld adds
   * {@link #WHOLE} to what the job asked for, for example in an exclusive partition. For a user's
   * nodes the sum is the old number of a label's; such a job shares no cores, which tells them
   * apart.
   *
   * @param number of the job's request, or of what it holds
   */
  static int wholeNode(int number, SavedJobDetails saved) {
    boolean isLabel =
        number == LABEL_BIT || (number == WHOLE_FOR_LABEL && saved.shareResources() != 0);
    return isLabel ? WHOLE_FOR_LABEL : (number & WHOLE) != 0 ? WHOLE : number;
  }

  /**
   * With select/linear it marks all jobs as wanting whole nodes, also those that share them. Only
   * the details say whether a job does.
   */
  static Job underLinear(Job job, SavedJobDetails saved) {
    boolean shares = saved.shareResources() == ShareMode.SHARED;
    int asked = job.request().shareMode();
    int mode = shares && asked == ShareMode.ALONE ? ShareMode.SHARED : asked;
    return job.toBuilder()
        .request(job.request().toBuilder().shareMode(mode).build())
        .allocation(
            job.allocation().stream()
                .map(held -> LinearFit.withSharing(held.toBuilder(), mode, shares))
                .toList())
        .build();
  }

  /** The details as the slurmctld of this release would have left them at the job's start. */
  static SavedJobDetails exported(
      ClusterConfig config, Release release, Job job, SavedJobDetails saved) {
    SavedJobDetails marked =
        SelectPlugin.isLinear(config) ? savedUnderLinear(job, saved) : savedWithCores(job, saved);
    return withTenant(release, job, in(release, marked));
  }

  /** Without this mark, select/linear would start sharing jobs on an exclusive job's nodes. */
  static SavedJobDetails savedUnderLinear(Job job, SavedJobDetails saved) {
    if (job.allocation().isEmpty()) {
      return saved;
    }
    Allocation held = job.allocation().get(0);
    return held.oversubscribed() && held.wholeNode() != WHOLE
        ? saved.toBuilder().shareResources(ShareMode.SHARED).build()
        : saved.toBuilder().shareResources(0).wholeNode(WHOLE).build();
  }

  /**
   * The same for select/cons_tres. slurmctld decides at a job's start whether FORCE overrides its
   * wish to be alone, and afterwards reads only this mark.
   */
  private static SavedJobDetails savedWithCores(Job job, SavedJobDetails saved) {
    if (job.allocation().isEmpty()) {
      return saved;
    }
    Allocation held = job.allocation().get(0);
    if (held.oversubscribed()) {
      return saved.shareResources() == 0
          ? saved.toBuilder().shareResources(ShareMode.SHARED).build()
          : saved;
    }
    // Without WHOLE, a requeued job of an exclusive partition would go on asking for all devices of
    // its old nodes (GresExport).
    int whole = WHOLE | (saved.wholeNode() & TOPOLOGY_BIT);
    return held.wholeNode() == WHOLE
        ? saved.toBuilder().shareResources(0).wholeNode(whole).build()
        : saved;
  }

  static void write(SavedJobDetails.Builder saved, int mode) {
    boolean apart = mode == ShareMode.ALONE || mode == ShareMode.APART;
    saved.shareResources(apart ? 0 : mode == ShareMode.SHARED ? 1 : NoVal.NO_VAL8);
    saved.wholeNode(
        switch (mode) {
          case ShareMode.ALONE -> WHOLE;
          case ShareMode.FOR_USER, ShareMode.FOR_LABEL -> mode;
          case ShareMode.FOR_TOPOLOGY -> TOPOLOGY_BIT;
          default -> 0;
        });
  }

  /** From 24.05, whole nodes keep their owner or label, which slurmctld reads from the details. */
  private static SavedJobDetails withTenant(Release release, Job job, SavedJobDetails saved) {
    int tenant =
        switch (job.request().shareMode()) {
          case ShareMode.FOR_USER -> WHOLE_FOR_USER;
          case ShareMode.FOR_LABEL -> LABEL_BIT;
          default -> 0;
        };
    boolean isWhole =
        job.allocation().stream()
            .anyMatch(held -> held.wholeNode() == WHOLE && !held.oversubscribed());
    return tenant != 0 && isWhole && Behaviour.WHOLE_NODES_ARE_BITS.in(release)
        ? saved.toBuilder().shareResources(0).wholeNode(tenant | WHOLE).build()
        : saved;
  }

  /** {@code --exclusive=mcs} has another number from 24.05 on. */
  static SavedJobDetails in(Release release, SavedJobDetails saved) {
    boolean bits = Behaviour.WHOLE_NODES_ARE_BITS.in(release);
    return wholeNode(saved.wholeNode(), saved) == WHOLE_FOR_LABEL
        ? saved.toBuilder().wholeNode(bits ? LABEL_BIT : WHOLE_FOR_LABEL).build()
        : saved;
  }
}
