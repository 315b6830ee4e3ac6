package baton.shadow.record;

import baton.controller.apply.StateMachine;
import baton.controller.command.ApplyPlan;
import baton.controller.command.Configure;
import baton.controller.command.JobStart;
import baton.controller.conf.ClusterConfigs;
import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.controller.model.ClusterState;
import baton.controller.model.EffectId;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeState;
import baton.controller.model.PartitionName;
import baton.controller.model.collection.SortedTable;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;

/**
 * A recording as a busy cluster leaves it, made in a fraction of its time. Baton's own scheduler
 * stands in for slurmctld, so that a replay of it has to come to the same decisions.
 */
public final class RecordedDays {
  /** A little more than nodes of four cores can take. */
  private static final double JOBS_PER_HOUR_AND_NODE = 4.9;

  /** Users hold back when the queue is long. It would grow all week otherwise. */
  private static final int MOST_JOBS_PER_NODE = 5;

  private static final Instant BEGIN = Instant.parse("2026-01-05T00:00:00Z");
  private static final int SAVED_EVERY_SECONDS = 5;
  private static final Duration FULL_PLAN_EVERY = Duration.ofSeconds(30);
  private static final int KEPT_SECONDS = 300;

  private final Random random = new Random(7);
  private final TreeMap<Instant, List<JobId>> ends = new TreeMap<>();
  private final TreeMap<Instant, List<JobId>> gone = new TreeMap<>();
  private final Path data;
  private final double jobsPerSecond;
  private ClusterState state;
  private long submitted;
  private Instant nextFullPlan = BEGIN;

  private RecordedDays(Path data, int jobsPerHour) throws IOException {
    this.data = data;
    this.jobsPerSecond = jobsPerHour / 3600.0;
    this.state = cluster((int) Math.ceil(jobsPerHour / JOBS_PER_HOUR_AND_NODE));
  }

  /** Takes a directory, days and jobs an hour. */
  public static void main(String[] arguments) throws IOException {
    long jobs =
        write(
            Path.of(arguments[0]),
            Duration.ofDays(Integer.parseInt(arguments[1])),
            Integer.parseInt(arguments[2]));
    System.out.println(jobs + " jobs");
  }

  /** Writes the states of some time, and tells how many jobs came. */
  public static long write(Path data, Duration time, int jobsPerHour) throws IOException {
    RecordedDays days = new RecordedDays(data, jobsPerHour);
    days.play(time);
    return days.submitted;
  }

  private ClusterState cluster(int nodes) throws IOException {
    Path conf = Files.createDirectories(data).resolve("slurm.conf");
    Files.writeString(
        conf,
        """
        ClusterName=one
        SlurmctldHost=ctl
        SlurmUser=root
        SelectTypeParameters=CR_Core
        PriorityType=priority/basic
        NodeName=n[1-%d] CPUs=4 RealMemory=4000
        PartitionName=main Nodes=ALL Default=YES MaxTime=INFINITE
        """
            .formatted(nodes));
    SlurmConf.Host host = new SlurmConf.Host("ctl", name -> OptionalLong.of(0));
    ConfOutcome.Loaded loaded = (ConfOutcome.Loaded) SlurmConf.load(conf, Release.V24_11, host);
    Configure configure =
        Configure.builder()
            .time(BEGIN)
            .config(ClusterConfigs.of(loaded.conf(), groups -> List.of()))
            .start(true)
            .build();
    ClusterState made = StateMachine.apply(ClusterState.empty(), configure).next();
    for (Node node : made.nodes().values()) {
      made = made.with(node.toBuilder().baseState(NodeState.IDLE).build());
    }
    return made.toBuilder().effects(SortedTable.empty()).build();
  }

  private void play(Duration time) throws IOException {
    try (StateArchive archive = new StateArchive(data, time.multipliedBy(2))) {
      boolean changed = true;
      for (long second = 0; second <= time.toSeconds(); second++) {
        Instant now = BEGIN.plusSeconds(second);
        boolean ended = end(now);
        boolean matters = submit(now) || ended;
        if (matters) {
          plan(now);
        }
        changed |= matters;
        if (changed && second % SAVED_EVERY_SECONDS == 0) {
          archive.add(state, now);
          changed = false;
        }
      }
    }
  }

  private boolean end(Instant now) {
    List<JobId> over = ends.remove(now);
    for (JobId id : over == null ? List.<JobId>of() : over) {
      Job job = state.jobs().require(id);
      state = state.with(job.toBuilder().state(JobState.COMPLETE).endTime(now).build());
      gone.computeIfAbsent(now.plusSeconds(KEPT_SECONDS), any -> new ArrayList<>()).add(id);
    }
    List<JobId> old = gone.remove(now);
    for (JobId id : old == null ? List.<JobId>of() : old) {
      state = state.without(id);
    }
    return over != null;
  }

  private boolean submit(Instant now) {
    if (random.nextDouble() >= jobsPerSecond
        || state.jobs().size() >= MOST_JOBS_PER_NODE * state.nodes().size()) {
      return false;
    }
    int cpus = 1 + random.nextInt(4);
    JobId id = JobId.of(++submitted);
    state =
        state.with(
            Job.builder()
                .id(id)
                .request(
                    JobRequest.builder()
                        .userId(Uid.of(2000 + random.nextInt(20)))
                        .groupId(Gid.of(2000))
                        .partitions(List.of(PartitionName.of("main")))
                        .minCpus(cpus)
                        .taskCount(cpus)
                        .build())
                .state(JobState.PENDING)
                .partition(PartitionName.of("main"))
                .priority(0xffff0000L - submitted)
                .timeLimitMinutes(60 + random.nextInt(600))
                .dependencySatisfied(true)
                .submitTime(now)
                .eligibleTime(now)
                .build());
    return true;
  }

  private void plan(Instant now) {
    // expected starts change with a full plan alone, as with slurmctld's backfill
    boolean isFull = !now.isBefore(nextFullPlan);
    nextFullPlan = isFull ? now.plus(FULL_PLAN_EVERY) : nextFullPlan;
    ApplyPlan plan =
        isFull
            ? Scheduler.plan(state, now, Budget.unlimited()).toCommand(now)
            : ApplyPlan.builder()
                .time(now)
                .starts(Scheduler.starts(state, now, Budget.unlimited()))
                .build();
    state = StateMachine.apply(state, plan).next();
    for (EffectId owed : state.effects().keys()) {
      state = state.without(owed);
    }
    for (JobStart start : plan.starts()) {
      // 20 minutes on average, some of them hours
      long seconds = 10 + (long) (-1200 * Math.log(1 - random.nextDouble()));
      ends.computeIfAbsent(now.plusSeconds(seconds), any -> new ArrayList<>()).add(start.jobId());
    }
  }
}
