package baton.controller.rpc.job;

import baton.controller.journal.JobText;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.job.Nice;
import baton.controller.model.resource.Counts;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.HostListFunctions;
import baton.controller.rules.node.SystemCores;
import baton.controller.rules.setting.ConfTime;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.tres.TresPerTask;
import baton.controller.snapshot.BlobStore;
import baton.protocol.message.JobDescription;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Bytes;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import baton.protocol.type.WireTimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * What a client asks for, turned into the model's terms: NO_VAL and empty texts become what they
 * stand for, nothing is judged. Where an empty text stands for itself it is shown again as it was
 * given. Pure; any thread.
 */
final class JobDescriptions {
  private static final long CYCLIC = 1;

  private JobDescriptions() {}

  /** The description with names of nodes where it had functions that stand for them. */
  static JobDescription withNodeNames(JobDescription asked, ClusterState state) {
    boolean hasFunctions =
        HostListFunctions.areIn(asked.requiredNodes())
            || HostListFunctions.areIn(asked.excludedNodes());
    if (!hasFunctions
        || !Behaviour.HOST_LISTS_HAVE_FUNCTIONS.in(EmulatedRelease.of(state.config()))) {
      return asked;
    }
    return asked.toBuilder()
        .requiredNodes(HostListFunctions.resolved(asked.requiredNodes(), state))
        .excludedNodes(HostListFunctions.resolved(asked.excludedNodes(), state))
        .build();
  }

  /** The request of a submission. */
  static JobRequest request(JobDescription asked, ClusterConfig config, int protocolVersion) {
    JobRequest.Builder request = JobRequest.builder();
    identity(asked, request);
    texts(asked, request);
    paths(asked, request);
    switches(asked, config, request);
    sizes(asked, config, request);
    binding(asked, config, request);
    times(asked, request);
    return request.submitProtocolVersion(protocolVersion).build();
  }

  private static void identity(JobDescription asked, JobRequest.Builder request) {
    request
        .name(asked.jobName())
        .userId(asked.userId())
        .groupId(asked.groupId())
        .account(lower(asked.account()))
        .wckey(lower(asked.wckey()))
        .qos(asked.qos())
        .partitions(partitions(asked.partition()))
        .partitionGiven(orNull(asked.partition()) != null)
        .submitHost(orNull(asked.allocNode()))
        .submitSessionId(asked.allocSid())
        .responseHost(orNull(asked.responseHost()))
        .responsePort(orZero16(asked.allocResponsePort()))
        .otherPort(orZero16(asked.otherPort()))
        .originCluster(orNull(asked.originCluster()))
        .submitLine(asked.submitLine())
        .script(blobId(script(asked)))
        .environment(blobId(environment(asked)))
        .batch(asked.script() != null);
  }

  private static void texts(JobDescription asked, JobRequest.Builder request) {
    request
        .comment(asked.comment())
        .adminComment(asked.adminComment())
        .extra(asked.extra())
        .features(asked.features())
        .prefer(orNull(asked.prefer()))
        .batchFeatures(asked.batchFeatures())
        .clusterFeatures(orNull(asked.clusterFeatures()))
        .licenses(TresPerTask.withLicenses(asked.licenses(), asked.tresPerTask(), asked.numTasks()))
        .reservation(orNull(asked.reservation()))
        .dependency(orNull(asked.dependency()))
        .network(asked.network())
        .mcsLabel(asked.mcsLabel())
        .burstBuffer(orNull(asked.burstBuffer()))
        .container(orNull(asked.container()))
        .containerId(orNull(asked.containerId()))
        .mailUser(orNull(asked.mailUser()))
        .mailType(orZero16(asked.mailType()))
        .requiredNodes(orNull(asked.requiredNodes()))
        .excludedNodes(orNull(asked.excludedNodes()))
        .tresPerJob(orNull(asked.tresPerJob()))
        .tresPerNode(orNull(asked.tresPerNode()))
        .tresPerSocket(orNull(asked.tresPerSocket()))
        .tresPerTask(orNull(asked.tresPerTask()))
        .cpusPerTres(orNull(asked.cpusPerTres()))
        .memoryPerTres(orNull(asked.memoryPerTres()))
        .tasksPerGpu(asked.ntasksPerTres() == 0 ? NoVal.NO_VAL16 : asked.ntasksPerTres())
        .tresBind(orNull(asked.tresBind()))
        .tresFrequency(orNull(asked.tresFrequency()))
        .samplingIntervals(orNull(asked.accountingFrequency()))
        .arrayIndexes(orNull(asked.arrayIndexes()));
  }

  private static void paths(JobDescription asked, JobRequest.Builder request) {
    List<String> arguments = asked.arguments();
    request
        .workDir(orNull(asked.workDir()))
        .standardError(orNull(asked.standardError()))
        .standardInput(orNull(asked.standardInput()))
        .standardOutput(orNull(asked.standardOutput()))
        .arguments(arguments)
        .command(arguments.isEmpty() ? null : arguments.get(0))
        .spankEnvironment(asked.spankEnvironment())
        .x11(asked.x11())
        .x11MagicCookie(orNull(asked.x11MagicCookie()))
        .x11Target(orNull(asked.x11Target()))
        .x11TargetPort(asked.x11TargetPort());
  }

  private static long defaultBootDelay(ClusterConfig config) {
    return orDefault(ConfTime.seconds(SchedulerParameters.DELAY_BOOT.in(config).orElse(null)), 0);
  }

  private static void switches(
      JobDescription asked, ClusterConfig config, JobRequest.Builder request) {
    request
        .delayBootSeconds(orDefault(asked.delayBoot(), defaultBootDelay(config)))
        .requeue(asked.requeue() == NoVal.NO_VAL16 ? config.jobRequeue() : asked.requeue() != 0)
        .reboot(reboots(asked))
        .killOnNodeFail(asked.killOnNodeFail() != 0)
        .contiguous(asked.contiguous() != NoVal.NO_VAL16 && asked.contiguous() != 0)
        .overcommit(asked.overcommit() != NoVal.NO_VAL8 && asked.overcommit() != 0)
        .openMode(asked.openMode())
        .shareMode(reboots(asked) ? ShareMode.ALONE : asked.shared())
        .bitFlags(asked.bitFlags())
        .profile(asked.profile())
        .waitAllNodes(asked.waitAllNodes())
        .oomKillStep(asked.oomKillStep())
        .warnFlags(orZero16(asked.warnFlags()))
        .warnSignal(orZero16(asked.warnSignal()))
        .warnTimeSeconds(orZero16(asked.warnTime()))
        // INFINITE is slurmrestd's "hold": false
        .priorityAsked(asked.priority() == NoVal.INFINITE ? NoVal.NO_VAL : asked.priority())
        .nice(asked.nice() == NoVal.NO_VAL ? Nice.OFFSET : asked.nice())
        .siteFactor(
            Nice.OFFSET); // the site's to set, by a plugin or an update, and never the submitter's
    if (asked.coreSpec() != NoVal.NO_VAL16 && SystemCores.mayBeAsked(config)) {
      SystemCores.ask(config, request, asked.coreSpec());
    }
  }

  /** How many nodes are named; 1 if none are, or no proper ones. */
  private static long named(String nodes) {
    try {
      return orNull(nodes) == null ? 1 : Math.max(1, HostList.parse(nodes).unique().size());
    } catch (HostListException refusedLater) {
      return 1;
    }
  }

  private static void sizes(
      JobDescription asked, ClusterConfig config, JobRequest.Builder request) {
    long memory = asked.minMemory();
    boolean given = memory != NoVal.NO_VAL64;
    long least = orDefault(asked.minNodes(), named(asked.requiredNodes()));
    request
        .minNodes(least)
        .maxNodes(orDefault(asked.maxNodes(), 0))
        .nodeCounts(asked.jobSizeString())
        .minCpus(orDefault(asked.minCpus(), impliedCpus(asked, config, least)))
        .maxCpus(asked.maxCpus())
        .taskCount(asked.numTasks())
        .cpusPerTask(Math.max(1, asked.cpusPerTask()))
        .tasksPerNode(orZero16(asked.ntasksPerNode()))
        .tasksPerSocket(orUnlimited16(asked.ntasksPerSocket()))
        .tasksPerCore(tasksPerCore(asked, config))
        .tasksPerBoard(orZero16(asked.ntasksPerBoard()))
        .boardsPerNode(asked.boardsPerNode())
        .socketsPerBoard(asked.socketsPerBoard())
        .socketsPerNode(asked.socketsPerNode())
        .coresPerSocket(asked.coresPerSocket())
        .threadsPerCore(asked.threadsPerCore())
        .minCpusPerNode(
            asked.minCpusPerNode() == NoVal.NO_VAL16 ? 1 : Math.max(1, asked.minCpusPerNode()))
        .memoryMiB(given ? memory & ~MemoryFlag.PER_CPU : NoVal.NO_VAL64)
        .memoryPerCpu(given && (memory & MemoryFlag.PER_CPU) != 0)
        .minTmpDiskMiB(orDefault(asked.minTemporaryDisk(), 0));
  }

  /** sbatch multiplies tasks by their CPUs itself. slurmrestd leaves that to the controller. */
  private static long impliedCpus(JobDescription asked, ClusterConfig config, long nodes) {
    if (asked.overcommit() != NoVal.NO_VAL8
        || asked.cpusPerTask() == NoVal.NO_VAL16
        || !Behaviour.UNSET_CPUS_FOLLOW_TASKS.in(EmulatedRelease.of(config))) {
      return nodes;
    }
    long tasks = orDefault(asked.numTasks(), nodes * Math.max(1, orZero16(asked.ntasksPerNode())));
    return Math.max(nodes, Counts.kept(Counts.kept(tasks) * asked.cpusPerTask()));
  }

  /** CR_ONE_TASK_PER_CORE stands for {@code --ntasks-per-core=1} where a job does not say. */
  private static int tasksPerCore(JobDescription asked, ClusterConfig config) {
    boolean one =
        asked.ntasksPerCore() == NoVal.NO_VAL16
            && SelectTypeParameter.CR_ONE_TASK_PER_CORE.isIn(config.selectTypeParameters());
    return one ? 1 : orUnlimited16(asked.ntasksPerCore());
  }

  private static void binding(
      JobDescription asked, ClusterConfig config, JobRequest.Builder request) {
    request
        .planeSize(asked.planeSize())
        .taskDistribution(orDefault(asked.taskDistribution(), CYCLIC))
        .cpuBind(orNull(asked.cpuBind()))
        .cpuBindType(orZero16(asked.cpuBindType()))
        .memoryBind(orNull(asked.memoryBind()))
        .memoryBindType(orZero16(asked.memoryBindType()))
        .cpuFrequencyMin(asked.cpuFrequencyMin())
        .cpuFrequencyMax(asked.cpuFrequencyMax())
        .cpuFrequencyGovernor(asked.cpuFrequencyGovernor())
        .segmentSize(asked.segmentSize() == NoVal.NO_VAL16 ? 0 : asked.segmentSize())
        .nodeSwitches(orDefault(asked.requestedSwitches(), 0))
        .waitForSwitchesSeconds(switchWait(asked, config));
  }

  /** How long to wait for few switches: as asked, at most SchedulerParameters=max_switch_wait. */
  private static long switchWait(JobDescription asked, ClusterConfig config) {
    if (asked.requestedSwitches() == NoVal.NO_VAL) {
      return 0;
    }
    return Math.min(asked.waitForSwitches(), longestSwitchWait(config));
  }

  static long longestSwitchWait(ClusterConfig config) {
    return SchedulerParameters.MAX_SWITCH_WAIT_SECONDS.in(config);
  }

  private static void times(JobDescription asked, JobRequest.Builder request) {
    request
        .timeLimitMinutes(asked.timeLimit())
        .timeMinMinutes(orDefault(asked.timeMin(), 0))
        .beginTime(instant(asked.beginTime()))
        .deadline(instant(asked.deadline()));
  }

  /** The script's bytes; null for a job without one. */
  static Bytes script(JobDescription asked) {
    return asked.script() == null ? null : Bytes.owning(JobText.ofScript(asked.script()));
  }

  /** The environment as one text, each variable ended by NUL; null for none. */
  static Bytes environment(JobDescription asked) {
    return asked.environment().isEmpty()
        ? null
        : Bytes.owning(JobText.ofEnvironment(asked.environment()));
  }

  static List<PartitionName> partitions(String text) {
    List<PartitionName> names = new ArrayList<>();
    if (text != null) {
      for (String name : text.split(",", -1)) {
        if (!name.isEmpty() && !names.contains(PartitionName.of(name))) {
          names.add(PartitionName.of(name));
        }
      }
    }
    return names;
  }

  private static BlobId blobId(Bytes content) {
    return content == null ? null : BlobStore.idOf(content.toByteArray());
  }

  static Instant instant(long epochSeconds) {
    return epochSeconds == 0 || epochSeconds == NoVal.NO_VAL
        ? null
        : WireTimes.instant(epochSeconds);
  }

  private static String orNull(String text) {
    return text == null || text.isEmpty() ? null : text;
  }

  static String lower(String text) {
    return text == null ? null : text.toLowerCase(Locale.ROOT);
  }

  private static int orZero16(int value) {
    return value == NoVal.NO_VAL16 ? 0 : value;
  }

  private static int orUnlimited16(int value) {
    return value == NoVal.NO_VAL16 ? NoVal.INFINITE16 : value;
  }

  private static long orDefault(long value, long otherwise) {
    return value == NoVal.NO_VAL ? otherwise : value;
  }

  static boolean reboots(JobDescription asked) {
    return asked.reboot() != NoVal.NO_VAL16 && asked.reboot() != 0;
  }
}
