package baton.controller.rules.limit;

import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.JobReason;
import baton.controller.model.Qos;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.limit.LimitPrecedence.Kind;
import baton.controller.rules.tres.TresId;
import java.util.BitSet;
import java.util.Optional;
import java.util.Set;

/**
 * Limits on the number of nodes that are reached. A job can still start on the nodes that count
 * against them already, so it must be looked for there: the best fit may be elsewhere.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/node_scheduler.c, which gives those nodes a
 * lower weight.
 */
public final class NodeLimit {
  /** The reasons of limits on the number of nodes. */
  public static final Set<JobReason> REASONS =
      Set.of(
          JobReason.QOS_GRP_NODE,
          JobReason.QOS_MAX_NODE_PER_ACCT,
          JobReason.QOS_MAX_NODE_PER_JOB,
          JobReason.QOS_MAX_NODE_PER_USER,
          JobReason.ASSOC_GRP_NODE,
          JobReason.ASSOC_MAX_NODE_PER_JOB);

  private final BitSet others = new BitSet();
  private final LimitPrecedence before;
  private final int nodeCount;
  private JobReason reason;

  private NodeLimit(LimitPrecedence before, int nodeCount) {
    this.before = before;
    this.nodeCount = nodeCount;
  }

  /** Null if none is reached. */
  static NodeLimit reached(LimitLedger books, LimitedJob limited) {
    NodeLimit found =
        new NodeLimit(LimitPrecedence.of(limited.job()), books.state().order().names().size());
    LimitUse use = books.use();
    for (Qos one : limited.qos()) {
      found.ofQos(Kind.GROUP, one.groupTres(), use.of(one), JobReason.QOS_GRP_NODE);
      found.ofQos(
          Kind.ACCOUNT,
          one.maxTresPerAccount(),
          use.of(one, limited.account()),
          JobReason.QOS_MAX_NODE_PER_ACCT);
      found.ofQos(
          Kind.USER,
          one.maxTresPerUser(),
          use.of(one, limited.job().request().userId()),
          JobReason.QOS_MAX_NODE_PER_USER);
    }
    for (Association one = limited.association();
        one != null;
        one = books.state().accounting().above(one)) {
      TresAmounts limits = TresLimits.scaled(one.groupTres(), limited.limitFactor());
      found.check(Kind.GROUP, limits, use.of(one), JobReason.ASSOC_GRP_NODE);
    }
    return found.reason == null ? null : found;
  }

  /** The tightest limit that allows fewer nodes than the job asks for, whatever else runs. */
  static Optional<JobReason> exceeded(LimitLedger books, LimitedJob limited) {
    Tightest tightest = new Tightest(books.state(), limited);
    for (Qos one : limited.qos()) {
      tightest.ofQos(Kind.ACCOUNT, one.maxTresPerAccount(), JobReason.QOS_MAX_NODE_PER_ACCT);
      tightest.ofQos(Kind.JOB, one.maxTresPerJob(), JobReason.QOS_MAX_NODE_PER_JOB);
      tightest.ofQos(Kind.USER, one.maxTresPerUser(), JobReason.QOS_MAX_NODE_PER_USER);
      tightest.ofQos(Kind.GROUP, one.groupTres(), JobReason.QOS_GRP_NODE);
    }
    double factor = limited.limitFactor();
    for (Association one = limited.association();
        one != null;
        one = books.state().accounting().above(one)) {
      tightest.check(
          Kind.GROUP, TresLimits.scaled(one.groupTres(), factor), JobReason.ASSOC_GRP_NODE);
      if (limited.isOwn(one)) {
        tightest.check(
            Kind.JOB,
            TresLimits.scaled(one.maxTresPerJob(), factor),
            JobReason.ASSOC_MAX_NODE_PER_JOB);
      }
    }
    return Optional.ofNullable(tightest.reason);
  }

  private static final class Tightest {
    private final LimitPrecedence before;
    private long nodes;
    private JobReason reason;

    Tightest(ClusterState state, LimitedJob limited) {
      nodes = limited.job().request().minNodes();
      before = LimitPrecedence.of(state, limited, nodes);
    }

    void ofQos(Kind kind, TresAmounts limits, JobReason why) {
      check(kind, limits, why);
      before.add(kind, limits);
    }

    void check(Kind kind, TresAmounts limits, JobReason why) {
      before.forEach(
          kind,
          limits,
          (id, limit) -> {
            if (id == TresId.NODE && limit < nodes) {
              nodes = limit;
              reason = why;
            }
          });
    }
  }

  /** A limit of a QOS hides that of others. */
  private void ofQos(Kind kind, TresAmounts limits, RunningUsage used, JobReason why) {
    check(kind, limits, used, why);
    before.add(kind, limits);
  }

  private void check(Kind kind, TresAmounts limits, RunningUsage used, JobReason why) {
    if (before
        .met(kind, limits, (id, limit) -> id == TresId.NODE && used.nodeCount() >= limit)
        .isPresent()) {
      others.or(used.otherNodes(nodeCount));
      reason = reason == null ? why : reason;
    }
  }

  /** Why a job waits that finds no room on the nodes that count. */
  public JobReason reason() {
    return reason;
  }

  /** The nodes that would be one too many, by their places in the cluster's order. */
  public BitSet others() {
    return (BitSet) others.clone();
  }
}
