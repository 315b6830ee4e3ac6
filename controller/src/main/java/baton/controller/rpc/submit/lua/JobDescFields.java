package baton.controller.rpc.submit.lua;

import baton.controller.lua.AssignedValue;
import baton.controller.lua.LuaFields;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.job.Nice;
import baton.protocol.message.JobDescription;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.ObjLongConsumer;

/**
 * The fields of {@code job_desc}.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/plugins/job_submit/lua/job_submit_lua.c.
 */
final class JobDescFields {
  static final LuaFields<JobDesc> READABLE = new LuaFields<>();

  private static final Map<String, BiConsumer<JobDescription.Builder, AssignedValue>> WRITERS =
      new HashMap<>();

  /** Writable in all releases, but not readable in the first. */
  private static final String SELINUX_CONTEXT = "selinux_context";

  static {
    texts();
    numbers();
    packedNumbers();
    readOnly();
    READABLE
        .only(Behaviour.LUA_HAS_COMMENTS_AND_CONTEXTS, "assoc_comment", SELINUX_CONTEXT)
        .only(Behaviour.LUA_HAS_POWER_FLAGS, "power_flags")
        .only(Behaviour.LUA_HAS_MCS_AND_SHARING, "mcs_label")
        .only(Behaviour.LUA_HAS_QOS_DETAILS, "assoc_qos")
        .only(Behaviour.LUA_HAS_SEGMENTS, "segment_size")
        .only(Behaviour.LUA_HAS_CORE_SPEC_AND_SLUID, "core_spec", "thread_spec");
  }

  private JobDescFields() {}

  static boolean isWritable(String name, Release release) {
    return WRITERS.containsKey(name)
        && (READABLE.has(name, release) || name.equals(SELINUX_CONTEXT));
  }

  /** The description with a value in a field that {@link #isWritable}. */
  static JobDescription with(
      JobDescription job, String name, AssignedValue value, Release release) {
    JobDescription.Builder changed = job.toBuilder();
    WRITERS.get(name).accept(changed, name.equals("gres") ? asTres(value, release) : value);
    return changed.build();
  }

  /** {@code gres} is the old name of {@code tres_per_node}, and takes the old syntax. */
  private static AssignedValue asTres(AssignedValue gres, Release release) {
    if (gres.text().isEmpty()) {
      return gres;
    }
    String prefix = Behaviour.GRES_ARE_ASKED_WITH_SLASHES.in(release) ? "gres/" : "gres:";
    String tres =
        (prefix + gres.text().replace(",", "," + prefix)).replace(prefix + prefix, prefix);
    return new AssignedValue(gres.type(), tres, null);
  }

  private static void texts() {
    text("account", JobDescription::account, JobDescription.Builder::account);
    text(
        "acctg_freq",
        JobDescription::accountingFrequency,
        JobDescription.Builder::accountingFrequency);
    text("admin_comment", JobDescription::adminComment, JobDescription.Builder::adminComment);
    text("array_inx", JobDescription::arrayIndexes, JobDescription.Builder::arrayIndexes);
    text("batch_features", JobDescription::batchFeatures, JobDescription.Builder::batchFeatures);
    text("burst_buffer", JobDescription::burstBuffer, JobDescription.Builder::burstBuffer);
    text("clusters", JobDescription::clusters, JobDescription.Builder::clusters);
    text("comment", JobDescription::comment, JobDescription.Builder::comment);
    text("container", JobDescription::container, JobDescription.Builder::container);
    text("cpus_per_tres", JobDescription::cpusPerTres, JobDescription.Builder::cpusPerTres);
    text("dependency", JobDescription::dependency, JobDescription.Builder::dependency);
    text("exc_nodes", JobDescription::excludedNodes, JobDescription.Builder::excludedNodes);
    text("extra", JobDescription::extra, JobDescription.Builder::extra);
    text("features", JobDescription::features, JobDescription.Builder::features);
    text("licenses", JobDescription::licenses, JobDescription.Builder::licenses);
    text("mail_user", JobDescription::mailUser, JobDescription.Builder::mailUser);
    text("mcs_label", JobDescription::mcsLabel, JobDescription.Builder::mcsLabel);
    text("mem_per_tres", JobDescription::memoryPerTres, JobDescription.Builder::memoryPerTres);
    text("name", JobDescription::jobName, JobDescription.Builder::jobName);
    text("partition", JobDescription::partition, JobDescription.Builder::partition);
    text("prefer", JobDescription::prefer, JobDescription.Builder::prefer);
    text("qos", JobDescription::qos, JobDescription.Builder::qos);
    text("req_nodes", JobDescription::requiredNodes, JobDescription.Builder::requiredNodes);
    text("reservation", JobDescription::reservation, JobDescription.Builder::reservation);
    text("script", JobDescription::script, JobDescription.Builder::script);
    text("std_err", JobDescription::standardError, JobDescription.Builder::standardError);
    text("std_in", JobDescription::standardInput, JobDescription.Builder::standardInput);
    text("std_out", JobDescription::standardOutput, JobDescription.Builder::standardOutput);
    text("tres_bind", JobDescription::tresBind, JobDescription.Builder::tresBind);
    text("tres_freq", JobDescription::tresFrequency, JobDescription.Builder::tresFrequency);
    text("tres_per_job", JobDescription::tresPerJob, JobDescription.Builder::tresPerJob);
    text("tres_per_node", JobDescription::tresPerNode, JobDescription.Builder::tresPerNode);
    text("tres_per_socket", JobDescription::tresPerSocket, JobDescription.Builder::tresPerSocket);
    text("tres_per_task", JobDescription::tresPerTask, JobDescription.Builder::tresPerTask);
    text("wckey", JobDescription::wckey, JobDescription.Builder::wckey);
    text("work_dir", JobDescription::workDir, JobDescription.Builder::workDir);
    text("gres", JobDescription::tresPerNode, JobDescription.Builder::tresPerNode);
    // The wire's selinuxContext is what the user asked for, which scripts know as req_context.
    READABLE.add(SELINUX_CONTEXT, JobDesc::selinuxContext);
    WRITERS.put(SELINUX_CONTEXT, (job, value) -> job.selinuxContext(orNull(value.text())));
  }

  private static void numbers() {
    u16("contiguous", JobDescription::contiguous, JobDescription.Builder::contiguous);
    u16("cores_per_socket", JobDescription::coresPerSocket, JobDescription.Builder::coresPerSocket);
    u16("cpus_per_task", JobDescription::cpusPerTask, JobDescription.Builder::cpusPerTask);
    u16("immediate", JobDescription::immediate, JobDescription.Builder::immediate);
    u16("mail_type", JobDescription::mailType, JobDescription.Builder::mailType);
    u16("ntasks_per_gpu", JobDescription::ntasksPerTres, JobDescription.Builder::ntasksPerTres);
    u16("ntasks_per_node", JobDescription::ntasksPerNode, JobDescription.Builder::ntasksPerNode);
    u16(
        "ntasks_per_socket",
        JobDescription::ntasksPerSocket,
        JobDescription.Builder::ntasksPerSocket);
    u16("ntasks_per_tres", JobDescription::ntasksPerTres, JobDescription.Builder::ntasksPerTres);
    u16("oversubscribe", JobDescription::shared, JobDescription.Builder::shared);
    u16("pn_min_cpus", JobDescription::minCpusPerNode, JobDescription.Builder::minCpusPerNode);
    u16("reboot", JobDescription::reboot, JobDescription.Builder::reboot);
    u16("requeue", JobDescription::requeue, JobDescription.Builder::requeue);
    u16("segment_size", JobDescription::segmentSize, JobDescription.Builder::segmentSize);
    u16("shared", JobDescription::shared, JobDescription.Builder::shared);
    u16("sockets_per_node", JobDescription::socketsPerNode, JobDescription.Builder::socketsPerNode);
    u16("threads_per_core", JobDescription::threadsPerCore, JobDescription.Builder::threadsPerCore);
    u32(
        "cpu_freq_gov",
        JobDescription::cpuFrequencyGovernor,
        JobDescription.Builder::cpuFrequencyGovernor);
    u32("cpu_freq_max", JobDescription::cpuFrequencyMax, JobDescription.Builder::cpuFrequencyMax);
    u32("cpu_freq_min", JobDescription::cpuFrequencyMin, JobDescription.Builder::cpuFrequencyMin);
    u32("delay_boot", JobDescription::delayBoot, JobDescription.Builder::delayBoot);
    u32("max_cpus", JobDescription::maxCpus, JobDescription.Builder::maxCpus);
    u32("max_nodes", JobDescription::maxNodes, JobDescription.Builder::maxNodes);
    u32("min_cpus", JobDescription::minCpus, JobDescription.Builder::minCpus);
    u32("min_nodes", JobDescription::minNodes, JobDescription.Builder::minNodes);
    u32("nice", JobDescription::nice, JobDescription.Builder::nice);
    u32("num_tasks", JobDescription::numTasks, JobDescription.Builder::numTasks);
    u32(
        "pn_min_tmp_disk",
        JobDescription::minTemporaryDisk,
        JobDescription.Builder::minTemporaryDisk);
    u32("priority", JobDescription::priority, JobDescription.Builder::priority);
    u32("req_switch", JobDescription::requestedSwitches, JobDescription.Builder::requestedSwitches);
    u32("time_limit", JobDescription::timeLimit, JobDescription.Builder::timeLimit);
    u32("time_min", JobDescription::timeMin, JobDescription.Builder::timeMin);
    u32("wait4switch", JobDescription::waitForSwitches, JobDescription.Builder::waitForSwitches);
    u64("begin_time", JobDescription::beginTime, JobDescription.Builder::beginTime);
    u64("bitflags", JobDescription::bitFlags, JobDescription.Builder::bitFlags);
    u64("end_time", JobDescription::endTime, JobDescription.Builder::endTime);
    field("power_flags", JobDescription::powerFlags, (job, to) -> job.powerFlags(u16(to) & 0xff));
  }

  /** Numbers that share a field with a flag or an offset. */
  private static void packedNumbers() {
    field("pn_min_memory", JobDescription::minMemory, (job, to) -> job.minMemory(memory(to)));
    field(
        "min_mem_per_node",
        job -> LuaFields.perNode(job.minMemory()),
        (job, to) -> job.minMemory(memory(to)));
    field(
        "min_mem_per_cpu",
        job -> LuaFields.perCpu(job.minMemory()),
        (job, to) -> job.minMemory(memory(to) | MemoryFlag.PER_CPU));
    field("core_spec", job -> LuaFields.cores(job.coreSpec()), (job, to) -> job.coreSpec(u16(to)));
    field(
        "thread_spec",
        job -> LuaFields.threads(job.coreSpec()),
        (job, to) -> job.coreSpec(u16(to) | LuaFields.THREAD_SPEC));
    field(
        "site_factor",
        job -> LuaFields.siteFactor(job.siteFactor()),
        (job, to) ->
            job.siteFactor(
                u32(to) == NoVal.NO_VAL ? NoVal.NO_VAL : (u32(to) + Nice.OFFSET) & NoVal.INFINITE));
  }

  private static void readOnly() {
    READABLE
        .add("alloc_node", desc -> desc.job().allocNode())
        .add("boards_per_node", desc -> desc.job().boardsPerNode())
        .add("network", desc -> desc.job().network())
        .add("ntasks_per_board", desc -> desc.job().ntasksPerBoard())
        .add("ntasks_per_core", desc -> desc.job().ntasksPerCore())
        .add("sockets_per_board", desc -> desc.job().socketsPerBoard())
        .add("argc", desc -> desc.job().arguments().size())
        .add("argv", desc -> LuaFields.fromZero(desc.job().arguments()))
        .add("assoc_comment", JobDesc::associationComment)
        .add("assoc_qos", JobDesc::associationQos)
        .add("cron_job", desc -> RequestFlag.CRON_JOB.isIn(desc.job().bitFlags()))
        .add("default_account", JobDesc::defaultAccount)
        .add("default_qos", JobDesc::defaultQos)
        .add("environment", desc -> ScriptCall.ENVIRONMENT)
        .add("group_id", desc -> desc.job().groupId().value())
        .add("het_job_offset", JobDesc::hetOffset)
        .add("pack_job_offset", JobDesc::hetOffset)
        .add("req_context", JobDesc::requestedContext)
        .add("spank_job_env", desc -> LuaFields.fromZero(desc.job().spankEnvironment()))
        .add("spank_job_env_size", desc -> desc.job().spankEnvironment().size())
        .add("user_id", desc -> desc.job().userId().value())
        .add("user_name", JobDesc::userName);
  }

  private static void field(
      String name,
      Function<JobDescription, Object> get,
      BiConsumer<JobDescription.Builder, AssignedValue> set) {
    READABLE.add(name, desc -> get.apply(desc.job()));
    WRITERS.put(name, set);
  }

  private static void text(
      String name,
      Function<JobDescription, Object> get,
      BiConsumer<JobDescription.Builder, String> set) {
    field(name, get, (job, value) -> set.accept(job, orNull(value.text())));
  }

  private static void u16(
      String name,
      Function<JobDescription, Object> get,
      ObjIntConsumer<JobDescription.Builder> set) {
    field(name, get, (job, value) -> set.accept(job, u16(value)));
  }

  private static int u16(AssignedValue value) {
    return (int) (value.bits() & NoVal.INFINITE16);
  }

  private static void u32(
      String name,
      Function<JobDescription, Object> get,
      ObjLongConsumer<JobDescription.Builder> set) {
    field(name, get, (job, value) -> set.accept(job, u32(value)));
  }

  private static long u32(AssignedValue value) {
    return value.bits() & NoVal.INFINITE;
  }

  private static void u64(
      String name,
      Function<JobDescription, Object> get,
      ObjLongConsumer<JobDescription.Builder> set) {
    field(name, get, (job, value) -> set.accept(job, value.bits()));
  }

  /** A script that assigns {@code slurm.NO_VAL64} means "unset", although the float is rounded. */
  private static long memory(AssignedValue value) {
    return value.exceeds64Bits() ? NoVal.NO_VAL64 : value.bits();
  }

  private static String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
