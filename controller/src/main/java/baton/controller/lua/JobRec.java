package baton.controller.lua;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.flag.ShowFlag;
import baton.controller.query.JobView;
import baton.controller.query.Requester;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.accounting.JobRecords;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.NodeLists;
import baton.controller.rules.partition.TierOrder;
import baton.controller.rules.tres.JobTres;
import baton.protocol.message.JobInfo;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import baton.protocol.type.WireTimes;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * A job as a script sees it in {@code job_rec}. One thread.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/lua/slurm_lua.c.
 */
public final class JobRec {
  public static final LuaFields<JobRec> FIELDS = new LuaFields<>();

  static {
    asRequested();
    asShown();
    derived();
    FIELDS
        .only(Behaviour.LUA_HAS_COMMENTS_AND_CONTEXTS, "extra")
        .only(Behaviour.LUA_HAS_MCS_AND_SHARING, "mcs_label")
        .only(Behaviour.LUA_HAS_DEPENDENCIES, "curr_dependency", "orig_dependency")
        .only(Behaviour.LUA_HAS_SEGMENTS, "segment_size")
        .only(
            Behaviour.LUA_HAS_CORE_SPEC_AND_SLUID,
            "core_spec",
            "thread_spec",
            "sluid",
            "original_sluid");
  }

  private final ClusterState state;
  private final Job job;
  private final JobRequest request;
  private final Instant now;
  private final Supplier<String> script;
  private JobInfo shown;

  /**
   * @param script reads the batch script; null for none
   */
  public JobRec(ClusterState state, Job job, Instant now, Supplier<String> script) {
    this.state = state;
    this.job = job;
    this.request = job.request();
    this.now = now;
    this.script = script;
  }

  public Job job() {
    return job;
  }

  private static void asRequested() {
    FIELDS
        .add("account", rec -> rec.request.account())
        .add("admin_comment", rec -> rec.request.adminComment())
        .add("alloc_node", rec -> rec.request.submitHost())
        .add("argv", rec -> rec.request.arguments())
        .add("batch_features", rec -> rec.request.batchFeatures())
        .add("burst_buffer", rec -> rec.request.burstBuffer())
        .add("comment", rec -> rec.request.comment())
        .add("container", rec -> rec.request.container())
        .add("cpus_per_tres", rec -> rec.request.cpusPerTres())
        .add("curr_dependency", rec -> rec.request.dependency())
        .add("delay_boot", rec -> rec.request.delayBootSeconds())
        .add("extra", rec -> rec.request.extra())
        .add("features", rec -> rec.request.features())
        .add("gres", rec -> rec.request.tresPerNode())
        .add("licenses", rec -> rec.request.licenses())
        .add("max_cpus", rec -> rec.request.maxCpus())
        .add("max_nodes", rec -> rec.request.maxNodes())
        .add("mcs_label", rec -> rec.request.mcsLabel())
        .add("mem_per_tres", rec -> rec.request.memoryPerTres())
        .add("min_cpus", rec -> rec.request.minCpus())
        .add("min_nodes", rec -> rec.request.minNodes())
        .add("name", rec -> rec.request.name())
        .add("nice", rec -> rec.request.nice())
        .add("orig_dependency", rec -> rec.request.dependency())
        .add("origin_cluster", rec -> rec.request.originCluster())
        .add("pn_min_cpus", rec -> rec.request.minCpusPerNode())
        .add("req_switch", rec -> rec.request.nodeSwitches())
        .add("resv_name", rec -> rec.request.reservation())
        .add("segment_size", rec -> rec.request.segmentSize())
        .add("selinux_context", rec -> rec.request.selinuxContext())
        .add("std_err", rec -> rec.request.standardError())
        .add("std_in", rec -> rec.request.standardInput())
        .add("std_out", rec -> rec.request.standardOutput())
        .add("time_min", rec -> rec.request.timeMinMinutes())
        .add("tres_bind", rec -> rec.request.tresBind())
        .add("tres_freq", rec -> rec.request.tresFrequency())
        .add("tres_per_job", rec -> rec.request.tresPerJob())
        .add("tres_per_node", rec -> rec.request.tresPerNode())
        .add("tres_per_socket", rec -> rec.request.tresPerSocket())
        .add("tres_per_task", rec -> rec.request.tresPerTask())
        .add("user_name", rec -> rec.request.userName())
        .add("wait4switch", rec -> rec.request.waitForSwitchesSeconds())
        .add("wckey", rec -> rec.request.wckey())
        .add("work_dir", rec -> rec.request.workDir());
  }

  private static void asShown() {
    FIELDS
        .add("array_task_id", rec -> rec.shown().arrayTaskId())
        .add("batch_host", rec -> rec.shown().batchHost())
        .add("derived_ec", rec -> rec.shown().derivedExitCode())
        .add("exit_code", rec -> rec.shown().exitCode())
        .add("gres_req", rec -> rec.shown().tresRequested())
        .add("gres_used", rec -> rec.shown().gresTotal())
        .add("het_job_id_set", rec -> rec.shown().hetJobIdSet())
        .add("het_job_offset", rec -> rec.shown().hetJobOffset())
        .add("job_state", rec -> rec.shown().jobState())
        .add("pack_job_id_set", rec -> rec.shown().hetJobIdSet())
        .add("pack_job_offset", rec -> rec.shown().hetJobOffset())
        .add("priority", rec -> rec.shown().priority())
        .add("reboot", rec -> rec.shown().reboot())
        .add("restart_cnt", rec -> rec.shown().restartCount())
        .add("submit_time", rec -> rec.shown().submitTime())
        .add("tres_fmt_alloc_str", rec -> rec.shown().tresAllocated())
        .add("tres_fmt_req_str", rec -> rec.shown().tresRequested())
        .add("array_job_id", rec -> rec.shown().arrayJobId().value())
        .add("group_id", rec -> rec.shown().groupId().value())
        .add("het_job_id", rec -> rec.shown().hetJobId().value())
        .add("pack_job_id", rec -> rec.shown().hetJobId().value());
  }

  private static void derived() {
    FIELDS
        .add("array_task_cnt", JobRec::pendingTasks)
        // the result of slurmctld's last node selection, which no one stores; it starts as true
        .add("best_switch", rec -> 1)
        .add("core_spec", rec -> LuaFields.cores(rec.request.coreSpecialization()))
        .add("direct_set_prio", rec -> rec.job.prioritySetByAdmin() ? 1 : 0)
        .add("end_time", rec -> WireTimes.seconds(rec.job.endTime()))
        .add("job_id", rec -> rec.job.id().value())
        .add("min_mem_per_cpu", rec -> LuaFields.perCpu(rec.memory()))
        .add("min_mem_per_node", rec -> LuaFields.perNode(rec.memory()))
        .add("nodes", JobRec::nodes)
        .add("original_sluid", rec -> rec.job.sluid().isNone() ? null : rec.job.sluid().text())
        .add("partition", JobRec::partitions)
        .add("pn_min_memory", JobRec::memory)
        .add("qos", rec -> JobQos.name(rec.state, rec.job))
        .add("resizing", rec -> JobFlag.RESIZING.isIn(rec.job.stateFlags()) ? 1 : 0)
        .add("script", rec -> rec.script.get())
        .add("site_factor", rec -> LuaFields.siteFactor(rec.request.siteFactor()))
        .add("sluid", rec -> rec.job.sluid().text())
        .add("spank_job_env", rec -> LuaFields.fromZero(rec.request.spankEnvironment()))
        .add("spank_job_env_size", rec -> rec.request.spankEnvironment().size())
        .add("start_time", rec -> WireTimes.seconds(rec.start()))
        .add("thread_spec", rec -> LuaFields.threads(rec.request.coreSpecialization()))
        .add("time_limit", rec -> rec.job.timeLimitMinutes())
        .add("total_cpus", JobRec::heldCpus)
        .add("total_nodes", JobRec::heldNodes)
        .add("tres_alloc_str", rec -> JobRecords.start(rec.state, rec.job).allocatedTres())
        .add("tres_req_str", rec -> JobRecords.start(rec.state, rec.job).requestedTres())
        .add("user_id", rec -> rec.request.userId().value())
        .add("wait4switch_start", rec -> WireTimes.seconds(rec.job.switchWaitStart()));
  }

  private JobInfo shown() {
    if (shown == null) {
      shown = JobView.of(state, job, asRoot(state, now));
    }
    return shown;
  }

  /** A script sees everything, hidden partitions included. */
  public static Requester asRoot(ClusterState state, Instant now) {
    return new Requester(
        Uid.ROOT, Gid.of(0), true, EmulatedRelease.of(state.config()), ShowFlag.ALL.bit(), now);
  }

  private long memory() {
    return request.memoryMiB() | (request.memoryPerCpu() ? MemoryFlag.PER_CPU : 0);
  }

  private boolean hasStarted() {
    return !JobLifecycle.isPending(job) && !job.allocation().isEmpty();
  }

  /** Of a completing job, clients see only the nodes and CPUs that it still holds. */
  private String nodes() {
    if (!hasStarted() || job.givenAway()) {
      return shown().nodeList();
    }
    return NodeLists.ofJob(
        state, job, job.allocation().get(0).nodes().stream().map(NodeAllocation::node).toList());
  }

  private long heldCpus() {
    return job.allocation().isEmpty() ? 0 : JobTres.held(state, job).tres().cpus();
  }

  private int heldNodes() {
    return job.allocation().stream().mapToInt(held -> held.nodes().size()).sum();
  }

  private String partitions() {
    return TierOrder.asText(job, hasStarted());
  }

  /** slurmctld keeps the start that backfill expects in the same field as the real one. */
  private Instant start() {
    return JobLifecycle.isPending(job) && job.startTime() == null
        ? job.expectedStart()
        : job.startTime();
  }

  /** Only the record that has the array's id counts tasks, even when it is the last. */
  private Integer pendingTasks() {
    if (JobArrays.isUnsplit(job)) {
      return job.arrayPendingTasks().cardinality();
    }
    return job.id().equals(job.arrayJobId()) ? 0 : null;
  }
}
