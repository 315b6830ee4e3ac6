package baton.client;

import baton.protocol.message.JobDescription;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Gid;
import baton.protocol.type.HostList;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.stream.Stream;

/** Describes jobs and updates as sbatch and scontrol of a release would. */
final class JobDescriptions {
  /** Slurm 22.05 cannot decode a description that names no select plugin. Any one will do. */
  private static final long SELECT_CONS_TRES = 109;

  private static final long DISTRIBUTION_UNKNOWN = 0x2000;
  private static final long NOBODY = 99;
  private static final long NICE_OFFSET = 1L << 31;
  private static final long MEMORY_PER_CPU = 1L << 63;
  private static final long TASKS_SET = 1L << 14;
  private static final long CPUS_SET = 1L << 15;
  private static final long DEFAULT_ACCOUNT = 1L << 25;
  private static final long DEFAULT_PARTITION = 1L << 26;
  private static final long DEFAULT_QOS = 1L << 27;
  private static final long DEFAULT_WCKEY = 1L << 28;

  private final BatchJob job;
  private final Release release;
  private final JobSize size;
  private final JobDescription.Builder out;

  private JobDescriptions(BatchJob job, Release release) {
    this.job = job;
    this.release = release;
    this.size = JobSize.of(job, release);
    this.out = fromCaller(JobDescription.builder(), release);
  }

  static JobDescription of(BatchJob job, ControllerFacts controller) {
    return new JobDescriptions(job, controller.release()).describe(controller);
  }

  static JobDescription of(JobId id, JobUpdate update, Release release) {
    return fromCaller(update.changes().toBuilder(), release).jobIdString(id.toString()).build();
  }

  /** The credential names the owner. With a token, that need not be this process's user. */
  private static JobDescription.Builder fromCaller(JobDescription.Builder job, Release release) {
    long unnamed = Behaviour.UNNAMED_OWNERS_ARE_NOBODY.in(release) ? NOBODY : NoVal.NO_VAL;
    return job.userId(Uid.of(unnamed)).groupId(Gid.of(unnamed)).selectPluginId(SELECT_CONS_TRES);
  }

  private JobDescription describe(ControllerFacts controller) {
    String name = job.option(SbatchOption.JOB_NAME).orElseThrow();
    out.script(job.text())
        .jobName(name)
        .allocSid(ProcessHandle.current().pid())
        .submitLine("baton-client")
        .environment(JobEnvironment.of(job, size, controller))
        .contiguous(0)
        .taskDistribution(DISTRIBUTION_UNKNOWN)
        .memoryBindType(0)
        .mailType(mailEvents())
        .bitFlags(flags() | controller.gresFlags());
    if (!job.arguments().isEmpty()) {
      out.arguments(Stream.concat(Stream.of(name), job.arguments().stream()).toList());
    }
    names();
    files();
    resources();
    job.option(SbatchOption.NICE)
        .ifPresent(text -> out.nice(NICE_OFFSET + OptionValues.niceness(text)));
    job.option(SbatchOption.SIGNAL)
        .map(OptionValues::warning)
        .ifPresent(one ->
            out.warnSignal(one.signal()).warnTime(one.seconds()).warnFlags(one.toScript() ? 1 : 0));
    job.option(SbatchOption.HOLD).ifPresent(set -> out.priority(0));
    job.option(SbatchOption.REQUEUE).ifPresent(set -> out.requeue(1));
    job.option(SbatchOption.NO_REQUEUE).ifPresent(set -> out.requeue(0));
    return out.build();
  }

  private int mailEvents() {
    return Behaviour.SBATCH_ADDS_UP_MAIL_TYPES.in(release)
        ? job.allMailEvents()
        : job.option(SbatchOption.MAIL_TYPE).map(OptionValues::mailEvents).orElse(0);
  }

  private long flags() {
    return (size.tasks().isPresent() ? TASKS_SET : 0)
        | (size.cpusPerTask().isPresent() ? CPUS_SET : 0)
        | unless(SbatchOption.ACCOUNT, DEFAULT_ACCOUNT)
        | unless(SbatchOption.PARTITION, DEFAULT_PARTITION)
        | unless(SbatchOption.QOS, DEFAULT_QOS)
        | unless(SbatchOption.WCKEY, DEFAULT_WCKEY);
  }

  private long unless(SbatchOption option, long flag) {
    return job.option(option).isPresent() ? 0 : flag;
  }

  private void names() {
    job.option(SbatchOption.ACCOUNT).ifPresent(out::account);
    job.option(SbatchOption.ARRAY).ifPresent(out::arrayIndexes);
    job.option(SbatchOption.COMMENT).ifPresent(out::comment);
    job.option(SbatchOption.CONSTRAINT).ifPresent(out::features);
    job.option(SbatchOption.DEPENDENCY).ifPresent(out::dependency);
    job.option(SbatchOption.LICENSES).ifPresent(out::licenses);
    job.option(SbatchOption.MAIL_USER).ifPresent(out::mailUser);
    job.option(SbatchOption.PARTITION).ifPresent(out::partition);
    job.option(SbatchOption.QOS).ifPresent(out::qos);
    job.option(SbatchOption.RESERVATION).ifPresent(out::reservation);
    job.option(SbatchOption.WCKEY).ifPresent(out::wckey);
  }

  /** The paths are the nodes', whatever system this process runs on. */
  private void files() {
    String workDir = workDir(job, System.getProperty("user.dir"));
    out.workDir(workDir)
        .standardInput(below(workDir, job.option(SbatchOption.INPUT).orElse("/dev/null")));
    job.option(SbatchOption.OPEN_MODE).map(OptionValues::openMode).ifPresent(out::openMode);
    job.option(SbatchOption.OUTPUT).ifPresent(path -> out.standardOutput(below(workDir, path)));
    job.option(SbatchOption.ERROR).ifPresent(path -> out.standardError(below(workDir, path)));
  }

  static String workDir(BatchJob job, String here) {
    String path = job.option(SbatchOption.CHDIR).map(asked -> below(here, asked)).orElse(here);
    // Java puts this character for bytes that its locale lacks. slurmd would run the job in /tmp.
    if (path.indexOf('\ufffd') >= 0) {
      throw new IllegalArgumentException(
          "Java cannot decode the name of the working directory "
              + path
              + ": start it with LC_ALL=C.UTF-8, or give the job an absolute workDir");
    }
    return path;
  }

  private static String below(String directory, String path) {
    if (path.equalsIgnoreCase("none")) {
      return "/dev/null";
    }
    return path.startsWith("/") ? path : directory + "/" + path;
  }

  private void resources() {
    out.minCpus(size.cpus());
    size.leastNodes().ifPresent(out::minNodes);
    size.mostNodes().ifPresent(out::maxNodes);
    size.tasks().ifPresent(out::numTasks);
    size.tasksPerNode().ifPresent(out::ntasksPerNode);
    size.cpusPerTask().ifPresent(cpus -> out.cpusPerTask(cpus).minCpusPerNode(cpus));
    size.tresPerTask(release).ifPresent(out::tresPerTask);
    job.option(SbatchOption.MEM).map(OptionValues::mebibytes).ifPresent(out::minMemory);
    job.option(SbatchOption.MEM_PER_CPU)
        .ifPresent(text -> out.minMemory(OptionValues.mebibytes(text) | MEMORY_PER_CPU));
    job.option(SbatchOption.TIME).ifPresent(text -> out.timeLimit(OptionValues.minutes(text)));
    job.option(SbatchOption.EXCLUSIVE).ifPresent(set -> out.shared(0));
    job.option(SbatchOption.NODELIST)
        .ifPresent(list -> out.requiredNodes(required(OptionValues.hosts(list)).ranged()));
    job.option(SbatchOption.EXCLUDE).ifPresent(out::excludedNodes);
    out.tresPerJob(tres(gres(SbatchOption.GPUS, "gpu:")));
    out.tresPerNode(
        tres(Stream.concat(gres(SbatchOption.GPUS_PER_NODE, "gpu:"), gres(SbatchOption.GRES, ""))));
  }

  private HostList required(HostList listed) {
    return size.tasks()
        .filter(tasks -> tasks < listed.size() && Behaviour.SBATCH_DROPS_SURPLUS_HOSTS.in(release))
        .map(tasks -> HostList.of(listed.hosts().subList(0, tasks)))
        .orElse(listed);
  }

  private Stream<String> gres(SbatchOption option, String kind) {
    return job.option(option).filter(list -> !list.equalsIgnoreCase("none")).stream()
        .flatMap(list -> WireValues.list(list).stream())
        .map(one -> kind + one.replaceFirst("^gres[/:]", ""));
  }

  /** Null for none. */
  private String tres(Stream<String> gres) {
    String prefix = Behaviour.GRES_ARE_ASKED_WITH_SLASHES.in(release) ? "gres/" : "gres:";
    return gres.map(one -> prefix + one).reduce((one, other) -> one + "," + other).orElse(null);
  }
}
