package baton.importer.map;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.query.IdentityText;
import baton.controller.rules.setting.Settings;
import baton.protocol.state.SavedJob;
import baton.protocol.type.NoVal;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** What a job's record itself says of what was asked; the rest is in {@link DetailFacts}. */
final class RequestFacts {
  static final long NICE_OFFSET = 0x80000000L;

  /** slurmctld cannot load a job whose identity has this user or group (SLURM_AUTH_NOBODY). */
  private static final long NOBODY = 99;

  /** Bits that the model tells from elsewhere; they stay as they were saved. */
  private static final long DERIVED =
      RequestFlag.GRACE_PREEMPT.bit()
          | RequestFlag.PARTITION_ASSIGNED.bit()
          | RequestFlag.DEPENDENT.bit()
          | RequestFlag.WAS_RUNNING.bit()
          | RequestFlag.USAGE_ADDED_UP.bit();

  private static final FactTable<SavedJob, SavedJob.Builder, JobRequest, JobRequest.Builder> TABLE =
      new FactTable<SavedJob, SavedJob.Builder, JobRequest, JobRequest.Builder>()
          .add(
              Conversion.TEXT,
              SavedJob::name,
              SavedJob.Builder::name,
              JobRequest::name,
              JobRequest.Builder::name)
          .add(
              SavedJob::userId,
              SavedJob.Builder::userId,
              JobRequest::userId,
              JobRequest.Builder::userId)
          .add(
              SavedJob::groupId,
              SavedJob.Builder::groupId,
              JobRequest::groupId,
              JobRequest.Builder::groupId)
          .add(
              Conversion.TEXT,
              SavedJob::userName,
              SavedJob.Builder::userName,
              JobRequest::userName,
              JobRequest.Builder::userName)
          .add(
              Conversion.TEXT,
              SavedJob::account,
              SavedJob.Builder::account,
              JobRequest::account,
              JobRequest.Builder::account)
          .add(
              Conversion.TEXT,
              SavedJob::wckey,
              SavedJob.Builder::wckey,
              JobRequest::wckey,
              JobRequest.Builder::wckey)
          // scontrol shows an empty comment, but not a missing one
          .add(
              SavedJob::comment,
              SavedJob.Builder::comment,
              JobRequest::comment,
              JobRequest.Builder::comment)
          .add(
              SavedJob::adminComment,
              SavedJob.Builder::adminComment,
              JobRequest::adminComment,
              JobRequest.Builder::adminComment)
          .add(
              Conversion.TEXT,
              SavedJob::extra,
              SavedJob.Builder::extra,
              JobRequest::extra,
              JobRequest.Builder::extra)
          .add(
              Conversion.TEXT,
              SavedJob::batchFeatures,
              SavedJob.Builder::batchFeatures,
              JobRequest::batchFeatures,
              JobRequest.Builder::batchFeatures)
          .add(
              Conversion.TEXT,
              SavedJob::licenses,
              // slurmctld works them out anew from those asked for when a job's tasks change
              (saved, licenses) -> saved.licenses(licenses).licensesRequested(licenses),
              JobRequest::licenses,
              JobRequest.Builder::licenses)
          .add(
              Conversion.TEXT,
              SavedJob::reservation,
              SavedJob.Builder::reservation,
              JobRequest::reservation,
              JobRequest.Builder::reservation)
          .add(
              Conversion.TEXT,
              SavedJob::network,
              SavedJob.Builder::network,
              JobRequest::network,
              JobRequest.Builder::network)
          .add(
              Conversion.TEXT,
              SavedJob::mcsLabel,
              SavedJob.Builder::mcsLabel,
              JobRequest::mcsLabel,
              JobRequest.Builder::mcsLabel)
          .add(
              Conversion.TEXT,
              SavedJob::burstBuffer,
              SavedJob.Builder::burstBuffer,
              JobRequest::burstBuffer,
              JobRequest.Builder::burstBuffer)
          .add(
              Conversion.TEXT,
              SavedJob::container,
              SavedJob.Builder::container,
              JobRequest::container,
              JobRequest.Builder::container)
          .add(
              Conversion.TEXT,
              SavedJob::containerId,
              SavedJob.Builder::containerId,
              JobRequest::containerId,
              JobRequest.Builder::containerId)
          .add(
              Conversion.TEXT,
              SavedJob::allocationNode,
              SavedJob.Builder::allocationNode,
              JobRequest::submitHost,
              JobRequest.Builder::submitHost)
          .add(
              SavedJob::allocationSessionId,
              SavedJob.Builder::allocationSessionId,
              JobRequest::submitSessionId,
              JobRequest.Builder::submitSessionId)
          .add(
              Conversion.FLAG,
              SavedJob::reboot,
              SavedJob.Builder::reboot,
              JobRequest::reboot,
              JobRequest.Builder::reboot)
          .add(
              Conversion.FLAG,
              SavedJob::killOnNodeFail,
              SavedJob.Builder::killOnNodeFail,
              JobRequest::killOnNodeFail,
              JobRequest.Builder::killOnNodeFail)
          .add(
              SavedJob::mailType,
              SavedJob.Builder::mailType,
              JobRequest::mailType,
              JobRequest.Builder::mailType)
          .add(
              SavedJob::requiredSwitches,
              SavedJob.Builder::requiredSwitches,
              JobRequest::nodeSwitches,
              JobRequest.Builder::nodeSwitches)
          .add(
              SavedJob::waitForSwitches,
              SavedJob.Builder::waitForSwitches,
              JobRequest::waitForSwitchesSeconds,
              JobRequest.Builder::waitForSwitchesSeconds)
          .add(
              Conversion.TEXT,
              SavedJob::tresPerJob,
              SavedJob.Builder::tresPerJob,
              JobRequest::tresPerJob,
              JobRequest.Builder::tresPerJob)
          .add(
              Conversion.TEXT,
              SavedJob::tresPerNode,
              SavedJob.Builder::tresPerNode,
              JobRequest::tresPerNode,
              JobRequest.Builder::tresPerNode)
          .add(
              Conversion.TEXT,
              SavedJob::tresPerSocket,
              SavedJob.Builder::tresPerSocket,
              JobRequest::tresPerSocket,
              JobRequest.Builder::tresPerSocket)
          .add(
              Conversion.TEXT,
              SavedJob::tresPerTask,
              SavedJob.Builder::tresPerTask,
              JobRequest::tresPerTask,
              JobRequest.Builder::tresPerTask)
          .add(
              Conversion.TEXT,
              SavedGres::cpusAsked,
              SavedJob.Builder::cpusPerTres,
              JobRequest::cpusPerTres,
              JobRequest.Builder::cpusPerTres)
          .add(
              Conversion.TEXT,
              SavedGres::memoryAsked,
              SavedJob.Builder::memoryPerTres,
              JobRequest::memoryPerTres,
              JobRequest.Builder::memoryPerTres)
          .add(
              Conversion.TEXT,
              SavedJob::tresBind,
              SavedJob.Builder::tresBind,
              JobRequest::tresBind,
              JobRequest.Builder::tresBind)
          .add(
              Conversion.TEXT,
              SavedJob::tresFrequency,
              SavedJob.Builder::tresFrequency,
              JobRequest::tresFrequency,
              JobRequest.Builder::tresFrequency)
          .add(
              Conversion.NONE_IS_ZERO,
              SavedJob::timeMin,
              SavedJob.Builder::timeMin,
              JobRequest::timeMinMinutes,
              JobRequest.Builder::timeMinMinutes)
          .add(
              Conversion.TIME,
              SavedJob::deadline,
              SavedJob.Builder::deadline,
              JobRequest::deadline,
              JobRequest.Builder::deadline)
          .add(
              Conversion.NONE_IS_ZERO,
              SavedJob::delayBoot,
              SavedJob.Builder::delayBoot,
              JobRequest::delayBootSeconds,
              JobRequest.Builder::delayBootSeconds)
          .add(
              SavedJob::warnSignal,
              SavedJob.Builder::warnSignal,
              JobRequest::warnSignal,
              JobRequest.Builder::warnSignal)
          .add(
              SavedJob::warnTime,
              SavedJob.Builder::warnTime,
              JobRequest::warnTimeSeconds,
              JobRequest.Builder::warnTimeSeconds)
          .add(
              saved -> saved.warnFlags() & ~KillFlag.WARN_SENT.bit(),
              (saved, flags) ->
                  saved.warnFlags((saved.warnFlags() & KillFlag.WARN_SENT.bit()) | flags),
              request -> request.warnFlags() & ~KillFlag.WARN_SENT.bit(),
              JobRequest.Builder::warnFlags)
          .add(
              SavedJob::profile,
              SavedJob.Builder::profile,
              JobRequest::profile,
              JobRequest.Builder::profile)
          .add(
              SavedJob::waitAllNodes,
              SavedJob.Builder::waitAllNodes,
              JobRequest::waitAllNodes,
              JobRequest.Builder::waitAllNodes)
          .add(
              SavedJob::spankEnvironment,
              SavedJob.Builder::spankEnvironment,
              JobRequest::spankEnvironment,
              JobRequest.Builder::spankEnvironment)
          .add(
              Conversion.TEXT,
              SavedJob::responseHost,
              SavedJob.Builder::responseHost,
              JobRequest::responseHost,
              JobRequest.Builder::responseHost)
          .add(
              SavedJob::allocationResponsePort,
              SavedJob.Builder::allocationResponsePort,
              JobRequest::responsePort,
              JobRequest.Builder::responsePort)
          .add(
              SavedJob::otherPort,
              SavedJob.Builder::otherPort,
              JobRequest::otherPort,
              JobRequest.Builder::otherPort)
          .add(
              Conversion.TEXT,
              SavedJob::originCluster,
              SavedJob.Builder::originCluster,
              JobRequest::originCluster,
              JobRequest.Builder::originCluster)
          .add(
              SavedJob::startProtocolVersion,
              SavedJob.Builder::startProtocolVersion,
              JobRequest::submitProtocolVersion,
              JobRequest.Builder::submitProtocolVersion)
          .add(
              Conversion.TEXT,
              SavedJob::selinuxContext,
              SavedJob.Builder::selinuxContext,
              JobRequest::selinuxContext,
              JobRequest.Builder::selinuxContext)
          .add(
              new Conversion<>(RequestFacts::partitions, RequestFacts::text),
              SavedJob::partition,
              SavedJob.Builder::partition,
              JobRequest::partitions,
              JobRequest.Builder::partitions)
          .add(
              new Conversion<Long, Long>(
                  factor -> factor == NoVal.NO_VAL ? NICE_OFFSET : factor, factor -> factor),
              SavedJob::siteFactor,
              SavedJob.Builder::siteFactor,
              JobRequest::siteFactor,
              JobRequest.Builder::siteFactor)
          .add(
              saved -> saved.batchFlag() != 0,
              (saved, batch) -> saved.batchFlag(batch ? Math.max(1, saved.batchFlag()) : 0),
              JobRequest::batch,
              JobRequest.Builder::batch)
          .add(
              saved -> saved.bitFlags() & ~DERIVED,
              (saved, flags) -> saved.bitFlags((saved.bitFlags() & DERIVED) | flags),
              JobRequest::bitFlags,
              JobRequest.Builder::bitFlags)
          .add(
              saved -> !RequestFlag.PARTITION_ASSIGNED.isIn(saved.bitFlags()),
              (saved, given) ->
                  saved.bitFlags(
                      given
                          ? saved.bitFlags() & ~RequestFlag.PARTITION_ASSIGNED.bit()
                          : saved.bitFlags() | RequestFlag.PARTITION_ASSIGNED.bit()),
              JobRequest::partitionGiven,
              JobRequest.Builder::partitionGiven)
          // slurmctld fills in the owner and MailDomain when it loads a job without an address
          .add(
              Conversion.TEXT,
              SavedJob::mailUser,
              SavedJob.Builder::mailUser,
              JobRequest::mailUser,
              JobRequest.Builder::mailUser);

  private RequestFacts() {}

  static void take(SavedJob saved, JobRequest.Builder request) {
    TABLE.take(saved, request);
    request.identity(identity(saved));
    request.timeLimitMinutes(LimitFacts.wasGiven(saved) ? NoVal.NO_VAL : saved.timeLimit());
    request.priorityAsked(saved.directSetPriority() != 0 ? saved.priority() : NoVal.NO_VAL);
  }

  static void update(JobRequest now, SavedJob was, SavedJob.Builder saved) {
    TABLE.update(now, was, saved);
  }

  /**
   * The owner as his token described him; null if that is not saved. slurmctld saves it from 23.11
   * under use_client_ids, where the controller's host need not know any user.
   */
  private static String identity(SavedJob saved) {
    // The token is the submitter's, whose groups must not go to the owner of a job with --uid.
    boolean isOwner = saved.hasIdentity() != 0 && saved.identity().userId().equals(saved.userId());
    return isOwner ? IdentityText.of(saved.identity()) : null;
  }

  /** Only under use_client_ids: slurmctld prefers it to its name service for the job's life. */
  static void saveIdentity(ClusterConfig config, JobRequest now, SavedJob.Builder saved) {
    // The option has no effect under another AuthType, whose credentials describe nobody.
    boolean usesClientIds = Settings.AUTH_IS_SLURM.in(config) && Settings.USE_CLIENT_IDS.in(config);
    if (saved.hasIdentity() == 0 && usesClientIds) {
      IdentityText.recorded(now)
          .filter(owner -> owner.userId().value() != NOBODY && owner.groupId().value() != NOBODY)
          .ifPresent(owner -> saved.hasIdentity(1).identity(owner));
    }
  }

  /** Those asked for, in that order; of a job that has started the one that it is in. */
  static List<PartitionName> partitions(String names) {
    if (names == null || names.isEmpty()) {
      throw new Unmappable("is in no partition");
    }
    return Arrays.stream(names.split(",", -1))
        .filter(name -> !name.isEmpty())
        .map(PartitionName::of)
        .toList();
  }

  static String text(List<PartitionName> names) {
    return names.stream().map(PartitionName::value).collect(Collectors.joining(","));
  }
}
