package baton.controller.rpc.job;

import baton.controller.apply.change.Reply;
import baton.controller.model.ClusterConfig;
import baton.controller.rpc.handler.TextLimits;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;

/** Whose job a submission is, and what is refused of it before it becomes a command. */
final class DescriptionCheck {
  /** slurm.h SLURM_AUTH_NOBODY. */
  private static final long NOBODY = 99;

  private DescriptionCheck() {}

  /** The description with its owner named, whom a client may leave to its credential. */
  static JobDescription owned(Request request, JobDescription asked) {
    long left = unnamed(request);
    JobDescription.Builder owned = asked.toBuilder();
    if (asked.userId().value() == left) {
      owned.userId(request.caller().uid());
    }
    if (asked.groupId().value() == left) {
      owned.groupId(request.caller().gid());
    }
    return owned.build();
  }

  /** Whether an update names a user, as {@code scontrol --uid} does. */
  static boolean namesUser(Request request, JobDescription update) {
    long uid = update.userId().value();
    return uid != NoVal.NO_VAL && uid != unnamed(request);
  }

  private static long unnamed(Request request) {
    return Behaviour.UNNAMED_OWNERS_ARE_NOBODY.in(request.release()) ? NOBODY : NoVal.NO_VAL;
  }

  /** An allocation is its caller's, whoever is named, where slurmctld has it so. */
  static JobDescription allocated(Request request, JobDescription asked, ClusterConfig config) {
    return Behaviour.ALLOCATIONS_ARE_THE_CALLERS.in(EmulatedRelease.of(config))
        ? asked.toBuilder().userId(request.caller().uid()).groupId(request.caller().gid()).build()
        : owned(request, asked);
  }

  /**
   * As {@link #refusal}, for a batch job or a trial. slurmd takes no credential of nobody: such a
   * job would wait for its turn, and then fail.
   */
  static Reply.Rejected batchRefusal(Request request, JobDescription owned, ClusterConfig config) {
    boolean isNobody =
        request.caller().uid().value() == NOBODY || request.caller().gid().value() == NOBODY;
    return isNobody && Behaviour.NOBODY_IS_REFUSED.in(EmulatedRelease.of(config))
        ? new Reply.Rejected(SlurmError.ESLURM_AUTH_NOBODY, null)
        : refusal(owned, config);
  }

  /** What is wrong with an owned description, whatever the cluster is like; null if nothing is. */
  static Reply.Rejected refusal(JobDescription owned, ClusterConfig config) {
    if (owned.userId().value() == NoVal.NO_VAL || owned.groupId().value() == NoVal.NO_VAL) {
      return new Reply.Rejected(SlurmError.ESLURM_USER_ID_MISSING, null);
    }
    SlurmError tooLong = TextLimits.refusal(owned, config);
    if (tooLong != null) {
      return new Reply.Rejected(tooLong, null);
    }
    boolean inNone =
        owned.partition() != null && JobDescriptions.partitions(owned.partition()).isEmpty();
    // or else it means the default one
    return inNone && !Behaviour.EMPTY_PARTITION_IS_THE_DEFAULT.in(EmulatedRelease.of(config))
        ? new Reply.Rejected(
            SlurmError.ESLURM_INVALID_PARTITION_NAME, "invalid partition specified: (null)")
        : null;
  }
}
