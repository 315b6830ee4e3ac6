package baton.controller.rpc.job;

import baton.controller.apply.change.Reply;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.rpc.handler.TextLimits;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Access;
import baton.controller.rules.access.Permission;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.tres.TresPerTask;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.stream.Stream;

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
    if (!isNobody || !Behaviour.NOBODY_IS_REFUSED.in(EmulatedRelease.of(config))) {
      return refusal(owned, config);
    }
    boolean named = Behaviour.NOBODY_HAS_ITS_OWN_ERROR.in(EmulatedRelease.of(config));
    return new Reply.Rejected(
        named ? SlurmError.ESLURM_AUTH_NOBODY : SlurmError.ESLURM_USER_ID_INVALID, null);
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

  /**
   * The error for a new job that lacks what sbatch, salloc and srun always get right, and clients
   * of slurmrestd and libslurm may not; null if there is none.
   */
  static SlurmError creationRefusal(
      JobDescription asked, Release client, Access caller, ClusterState state) {
    Release release = EmulatedRelease.of(state.config());
    // A star marks a default wckey in accounting.
    if (asked.wckey() != null
        && asked.wckey().startsWith("*")
        && Behaviour.WCKEYS_HAVE_NO_STAR.in(release)) {
      return SlurmError.ESLURM_INVALID_WCKEY;
    }
    if (asked.maxNodes() == 0 && (asked.arrayIndexes() != null || asked.script() == null)) {
      return SlurmError.ESLURM_INVALID_NODE_COUNT;
    }
    boolean inContainer = asked.container() != null || asked.containerId() != null;
    if ((asked.workDir() == null || asked.workDir().isEmpty())
        && !inContainer
        && Behaviour.JOBS_NEED_A_WORK_DIR.in(release)) {
      return SlurmError.ESLURM_MISSING_WORK_DIR;
    }
    if (asked.jobId().value() != NoVal.NO_VAL) {
      return chosenIdRefusal(asked.jobId(), caller, state);
    }
    boolean knowsSlashes =
        Behaviour.GRES_ARE_ASKED_WITH_SLASHES.in(release)
            || Behaviour.GRES_ARE_ASKED_WITH_SLASHES.in(client);
    if (!knowsSlashes && TresPerTask.lacksColon(asked.tresPerTask())) {
      return SlurmError.ESLURM_INVALID_TRES;
    }
    return Stream.of(
                asked.tresPerJob(),
                asked.tresPerNode(),
                asked.tresPerSocket(),
                asked.tresPerTask(),
                asked.cpusPerTres(),
                asked.memoryPerTres())
            .anyMatch(text -> GresRequest.lacksPrefix(text, knowsSlashes))
        ? SlurmError.ESLURM_INVALID_TRES
        : null;
  }

  /** slurmctld lets root and SlurmUser choose a free id. Here nobody can. */
  private static SlurmError chosenIdRefusal(JobId id, Access caller, ClusterState state) {
    if (id.value() == 0 || !caller.may(Permission.SUBMIT_FOR_OTHERS)) {
      return SlurmError.ESLURM_INVALID_JOB_ID;
    }
    return state.jobs().get(id).isPresent()
        ? SlurmError.ESLURM_DUPLICATE_JOB_ID
        : SlurmError.ESLURM_NOT_SUPPORTED;
  }

  /** The error for a batch job without a script or an environment; null if it has both. */
  static SlurmError missingFile(JobDescription asked, ClusterConfig config) {
    if (asked.script() == null || asked.script().isEmpty()) {
      return SlurmError.ESLURM_JOB_SCRIPT_MISSING;
    }
    if (!asked.environment().isEmpty()) {
      return null;
    }
    return Behaviour.MISSING_ENVIRONMENTS_ARE_NAMED.in(EmulatedRelease.of(config))
        ? SlurmError.ESLURM_ENVIRONMENT_MISSING
        : SlurmError.ESLURM_WRITING_TO_FILE;
  }
}
