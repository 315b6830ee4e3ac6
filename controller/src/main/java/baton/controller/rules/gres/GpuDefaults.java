package baton.controller.rules.gres;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.JobDefaults;
import baton.controller.rules.node.NodeCapacity;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.OptionalLong;

/**
 * CPUs and memory that come with GPUs where a job does not say: DefCpuPerGPU and DefMemPerGPU of
 * the partition that is tried, else of the cluster.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/select/cons_tres/job_test.c.
 */
public final class GpuDefaults {
  private static final int CPUS = 1;
  private static final int MEMORY = 2;

  /** How slurmctld shows a default. What clients send begins with "gres". */
  private static final String DEFAULT_PREFIX = "gpu:";

  private GpuDefaults() {}

  /** What a job asks for where it runs. */
  public static JobRequest of(ClusterState state, Job job) {
    Partition partition = state.partitions().get(job.partition()).orElse(null);
    return in(state.config(), partition, job.request());
  }

  /** What a job asks for when it is to run in this partition. */
  public static JobRequest in(ClusterConfig config, Partition partition, JobRequest request) {
    return in(config, partition, request, GresRequest.of(request));
  }

  /** The same for a caller that has already read the request's generic resources. */
  public static JobRequest in(
      ClusterConfig config, Partition partition, JobRequest request, GresRequest gres) {
    if (gres.needs().stream().noneMatch(GresRequest::isForGpus)) {
      return request;
    }
    JobRequest.Builder full = request.toBuilder();
    boolean cpusGiven =
        givenCpusPerTask(request) != NoVal.NO_VAL16
            || request.cpusPerTres() != null
            || request.tasksPerGpu() != NoVal.NO_VAL16;
    long cpus = cpusGiven ? 0 : value(config, partition, CPUS, Settings.DEF_CPU_PER_GPU);
    if (cpus > 0) {
      full.cpusPerTres(DEFAULT_PREFIX + cpus);
      long perTask = gres.needs().stream().mapToLong(GresNeed::perTask).max().orElse(0) * cpus;
      full.cpusPerTask(
          perTask > NodeCapacity.cpusPerTask(request) ? (int) perTask : request.cpusPerTask());
    }
    boolean memoryGiven = RequestFlag.MEMORY_GIVEN.isIn(request.bitFlags());
    long memory =
        request.memoryPerTres() != null
            ? 0
            : value(config, partition, MEMORY, Settings.DEF_MEM_PER_GPU_MIB);
    if (memory > 0) {
      full.memoryPerTres(DEFAULT_PREFIX + memory);
    }
    if (!memoryGiven && (memory > 0 || request.memoryPerTres() != null)) {
      full.memoryMiB(0).memoryPerCpu(false);
    }
    return full.build();
  }

  /** True for a request whose CPUs per GPU are the default. */
  public static boolean givesCpus(JobRequest request) {
    return request.cpusPerTres() != null && request.cpusPerTres().startsWith(DEFAULT_PREFIX);
  }

  /** CPUs per task that MaxMemPerCPU has set do not turn the default off. */
  private static int givenCpusPerTask(JobRequest request) {
    return request.originalSize() != null
        ? request.originalSize().cpusPerTask()
        : request.cpusPerTask();
  }

  /**
   * CPUs that come with GPUs can be all threads of a core, in spite of CR_ONE_TASK_PER_CORE: the
   * request for that. Any other request is unchanged.
   *
   * @param request with the defaults of its partition
   */
  public static JobRequest onAllThreads(ClusterConfig config, JobRequest request) {
    boolean may =
        SelectTypeParameter.CR_ONE_TASK_PER_CORE.isIn(config.selectTypeParameters())
            && request.tasksPerCore() == 1
            && request.cpusPerTres() != null;
    return may ? request.toBuilder().tasksPerCore(NoVal.INFINITE16).build() : request;
  }

  /** True for a request that {@link #onAllThreads} has changed. */
  public static boolean usesAllThreads(JobRequest request, int selectParameters) {
    return SelectTypeParameter.CR_ONE_TASK_PER_CORE.isIn(selectParameters)
        && request.tasksPerCore() == NoVal.INFINITE16
        && request.cpusPerTres() != null;
  }

  /** Memory that a job asks for by its GPUs; {@code otherwise} if it does not. */
  public static long memoryAsked(
      ClusterState state, Partition partition, JobRequest request, long otherwise) {
    ClusterConfig config = state.config();
    GresRequest gres = GresRequest.of(request);
    if (gres.isNone() || RequestFlag.MEMORY_GIVEN.isIn(request.bitFlags())) {
      return otherwise;
    }
    long sum = 0;
    for (GresNeed need : gres.needs()) {
      sum += need.memoryMiBEach() * need.total(request);
    }
    if (sum > 0 || !Behaviour.GPUS_RAISE_MEMORY_ASKED.in(EmulatedRelease.of(config))) {
      return sum > 0 ? sum : otherwise;
    }
    long each = value(config, partition, MEMORY, Settings.DEF_MEM_PER_GPU_MIB);
    // a partition's 0 counts too, although the job then gets the default of its CPUs or nodes
    // (FitRule.DEFAULT_MEMORY_MAY_BE_NONE)
    boolean counts =
        each > 0
            || (own(partition, MEMORY).isPresent() && state.facts().format().atLeast(Format.V5));
    return gres.needs().stream()
        .filter(need -> counts && GresKind.isGpu(need.kind().name()))
        .findFirst()
        .map(need -> each * need.total(request))
        .orElse(otherwise);
  }

  private static long value(
      ClusterConfig config, Partition partition, int type, Setting<Long> ofCluster) {
    return own(partition, type).orElseGet(() -> ofCluster.in(config));
  }

  private static OptionalLong own(Partition partition, int type) {
    String own = partition == null ? null : partition.jobDefaults();
    for (JobDefaults.Item item :
        own == null ? List.<JobDefaults.Item>of() : JobDefaults.parse(own).orElse(List.of())) {
      if (item.type() == type) {
        return OptionalLong.of(item.value());
      }
    }
    return OptionalLong.empty();
  }
}
