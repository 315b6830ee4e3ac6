package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.differential.AcceptedDifferences;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rows of differences.md accept a result only with its cause. Semicolons separate lines. */
final class ListedCausesTest {
  private static final String STATES = "JOBID|STATE|NODELIST|REASON;{a}|";
  private static final String BEHIND_COMPONENTS =
      "JOBID|STATE|NODELIST|REASON;{a}+0|PENDING||Resources;{a}+1|PENDING||Resources;{b}|";
  private static final String GRANTED = "salloc: Granted job allocation {a};exit code 0";
  private static final String BEYOND_LIMIT =
      "salloc: error: Job submit/allocate failed: Job violates accounting/QOS policy;exit code 1";
  private static final String PARTITION_REFUSES =
      "salloc: error: Job submit/allocate failed: Requested partition configuration not available"
          + " now;exit code 1";
  private static final String NEVER_FITS =
      "salloc: error: Job submit/allocate failed: Requested node configuration is not available;"
          + "exit code 1";

  @Test
  void onlyAClosedPartitionExcusesAStartBeyondTheNodeLimit() throws IOException {
    Results start = earlyStart("22.05", "PartitionNodeLimit");
    String job = ";a = alice sbatch --partition=short,long x";
    assertTrue(start.passAfter("conf PartitionName=short RootOnly=YES" + job));
    assertFalse(start.passAfter("conf PartitionName=main RootOnly=YES" + job));
    assertFalse(start.passAfter("conf PartitionName=short MaxNodes=1" + job));
  }

  @Test
  void onlyCancelledTasksExcuseARefusedRequeueOfAnArray() throws IOException {
    String steps = "a = alice sbatch --array=1-3 x;alice scancel %s;alice scontrol requeue {a}";
    Results refused =
        new Results(
            "24.11",
            "exit code 0",
            "stderr: Requested operation is presently disabled for job {a};exit code 1");
    assertTrue(refused.passAfter(steps.formatted("{a}_[1-3]")));
    assertFalse(refused.passAfter(steps.formatted("{a}")));
  }

  @Test
  void onlyAJobThatSlurmctldHasFoundUnfitMayLoseThatReason() throws IOException {
    String steps = "a = alice sbatch x;b = alice sbatch x;%sroot squeue";
    Results released = reasons("Priority", "BadConstraints");
    assertTrue(released.passAfter(steps.formatted("note unfit {a};")));
    assertTrue(
        released.passAfter(
            steps.formatted("note unfit {a};root scontrol update JobId={b} NumNodes=2;")));
    assertFalse(released.passAfter(steps.formatted("")));
    assertFalse(released.passAfter(steps.formatted("note unfit {b};")));
    assertFalse(
        released.passAfter(
            steps.formatted("note unfit {a};root scontrol update JobId={a} NumNodes=2;")));
  }

  @Test
  void countedNodesExcuseAnErasedReasonOnlyBesideTheirLimit() throws IOException {
    String steps = "root sacctmgr -i modify user alice set %s;a = alice sbatch x;root squeue";
    String running = STATES + "RUNNING|n1|None";
    Results limit = reasons("None", "AssocGrpNodeLimit");
    assertTrue(limit.passAfter(steps.formatted("GrpTRES=node=2"), running));
    assertFalse(limit.passAfter(steps.formatted("GrpTRES=node=2")));
    assertFalse(limit.passAfter(steps.formatted("GrpTRES=cpu=2"), running));
    assertFalse(reasons("None", "Priority").passAfter(steps.formatted("GrpTRES=node=2"), running));
  }

  @Test
  void threadsExcuseTheOtherLimitOnlyIfBothAreSet() throws IOException {
    String steps =
        "conf NodeName=n1 ThreadsPerCore=1 Weight=1;conf NodeName=n2 ThreadsPerCore=2 Weight=1;"
            + "root sacctmgr -i modify qos shared set MaxTRESMinsPerJob=cpu=25;"
            + "root sacctmgr -i modify qos normal set GrpTRES=cpu=2;a = alice sbatch x;root squeue";
    String running = STATES + "RUNNING|n1|None";
    String minutes = "QOSMaxCpuMinutesPerJobLimit";
    Results limit = reasons(minutes, "QOSGrpCpuLimit");
    assertTrue(limit.passAfter(steps, running));
    assertFalse(limit.passAfter(steps.replace("GrpTRES=cpu", "GrpTRES=node"), running));
    assertFalse(limit.passAfter(steps.replace("Core=2", "Core=1"), running));
    assertFalse(earlyStart("24.11", minutes).passAfter(steps, running));
  }

  @Test
  void aSmallFirstPartitionAlsoExcusesTheErasedReasonOfAnAllocation() throws IOException {
    String steps =
        "conf PartitionName=long Nodes=n[2-3];"
            + "a = alice programs/in-background srun --partition=%s --nodes=3 x;root squeue";
    Results erased = reasons("None", "ReqNodeNotAvail, Reserved for maintenance");
    assertTrue(erased.passAfter(steps.formatted("long,main")));
    assertFalse(erased.passAfter(steps.formatted("main")));
  }

  @Test
  void aMissingOwnerExcusesAStartOnlyIfNothingElseDelaysTheJob() throws IOException {
    Results start = earlyStart("22.05", "BeginTime");
    String steps = "a = alice sbatch --hold %s;%s;root scontrol release {a}";
    String missing = "event user alice missing";
    assertTrue(start.passAfter(steps.formatted("x", missing)));
    assertFalse(start.passAfter(steps.formatted("x", "event wait 2")));
    assertFalse(start.passAfter(steps.formatted("--begin=now+600 x", missing)));
    assertFalse(start.passAfter(steps.formatted("x;root scontrol requeuehold {a}", missing)));
    assertFalse(
        start.passAfter(
            steps.formatted("x;root scontrol update JobId={a} StartTime=now+600", missing)));
  }

  @Test
  void aReconfigurationExcusesOnlyTheAuthorOfARebootsNote() throws IOException {
    String node = "NodeName=n2;   Reason=one : reboot %s [%s@TIME]";
    String theirs = node.formatted("issued", "root");
    String reboot = "root scontrol reboot Reason=one n2;";
    String steps = reboot + "event reconfigure;root scontrol show node";
    Results author = new Results("22.05", theirs, node.formatted("issued", "slurm"));
    assertTrue(author.passAfter(steps));
    assertFalse(author.passAfter(reboot + "root scontrol show node"));
    assertFalse(new Results("22.05", theirs, node.formatted("complete", "slurm")).passAfter(steps));
  }

  @Test
  void anEarlierRunUnderForceExcusesOnlyARestartedJob() throws IOException {
    String job = "JobId={a};   Restarts=%d;   OverSubscribe=%s";
    String steps =
        "conf PartitionName=main OverSubscribe=FORCE:2;a = alice sbatch x;event reboot n3;"
            + "alice scontrol update JobId={a} Partition=short;root scontrol show job {a}";
    assertTrue(
        new Results("24.11", job.formatted(1, "YES"), job.formatted(1, "OK")).passAfter(steps));
    assertFalse(
        new Results("24.11", job.formatted(0, "YES"), job.formatted(0, "OK")).passAfter(steps));
  }

  @Test
  void aHandbackExcusesTheLostTrialOfADeferredJobOnly() throws IOException {
    String job = "JobId={a};   Reason=%s;   OverSubscribe=%s";
    String steps =
        "conf SelectType=select/linear;a = alice sbatch x;event migrate;root scontrol show job {a}";
    for (String reason : List.of("BeginTime", "None")) {
      Results sharing =
          new Results("22.05", job.formatted(reason, "NO"), job.formatted(reason, "OK"));
      assertEquals(reason.equals("BeginTime"), sharing.passAfter(steps));
    }
  }

  @Test
  void onlyAListOfQosExcusesWaitingComponentsOnAnIdleCluster() throws IOException {
    String job = "JOBID|STATE|NODELIST|REASON;{a}+0|%s;{a}+1|%s;{b}|%s";
    String waits = "PENDING||Resources";
    String steps = "a = bob sbatch --qos=high,low --ntasks=1 : --ntasks=2 x;b = bob sbatch x";
    for (String other : List.of("PENDING||Priority", waits, "RUNNING|n1|None")) {
      Results start =
          new Results(
              "24.11",
              job.formatted(waits, waits, other),
              job.formatted("RUNNING|n2|None", "RUNNING|n3|None", other));
      assertEquals(other.endsWith("Priority"), start.passAfter(steps + ";root squeue"), other);
      assertFalse(start.passAfter(steps.replace("high,low", "high") + ";root squeue"));
    }
  }

  @Test
  void oneReservedNodeExcusesAStartOnlyBehindComponentsThatNeedAllThree() throws IOException {
    String running = ";{c}|RUNNING|n1|None";
    Results start =
        new Results(
            "24.11",
            BEHIND_COMPONENTS + "PENDING||Priority" + running,
            BEHIND_COMPONENTS + "RUNNING|n3|None" + running);
    String steps =
        "root scontrol create ReservationName=one StartTime=now Duration=UNLIMITED Nodes=n2 Users=bob;"
            + "c = bob sbatch x;a = bob sbatch --ntasks=1 : --nodes=2-3 x;b = bob sbatch x";
    assertTrue(start.passAfter(steps));
    assertFalse(start.passAfter(steps.replace("2-3", "1-2")));
    assertFalse(start.passAfter(steps.replace("UNLIMITED", "45")));
    assertFalse(start.passAfter(steps.replace("Users=bob", "CoreCnt=1")));
    assertFalse(start.passAfter(steps + ";root scontrol delete ReservationName=one"));
  }

  @Test
  void onlyARaisedLimitOnAnIdleClusterExcusesAStartBehindComponents() throws IOException {
    String theirs = BEHIND_COMPONENTS + "PENDING||AssocGrpJobsLimit";
    String ours = BEHIND_COMPONENTS + "RUNNING|n2|None";
    String limit = "root sacctmgr -i modify account science set GrpJobs=";
    String steps = limit + "0;a = bob sbatch --ntasks=1 : --ntasks=2 x;b = bob sbatch x;";
    Results start = new Results("24.11", theirs, ours);
    assertTrue(start.passAfter(steps + limit + "-1"));
    assertFalse(start.passAfter(steps + limit + "1"));
    assertFalse(start.passAfter(steps + "root squeue"));
    assertFalse(start.passAfter(steps + limit.replace("science", "physics") + "-1"));
    assertFalse(start.passAfter(steps + limit + "-1;" + limit + "0"));
    String running = ";{c}|RUNNING|n1|None";
    assertFalse(
        new Results("24.11", theirs + running, ours + running).passAfter(steps + limit + "-1"));
  }

  @Test
  void onlyACleanupExcusesAComponentOnTheHeavierNode() throws IOException {
    String jobs =
        "JOBID|STATE|NODELIST|REASON;{a}+0|CANCELLED|n2|None;{a}+1|CANCELLED|n3|None;"
            + "{b}+0|RUNNING|%s|None;{b}+1|RUNNING|%s|None";
    String site = "conf NodeName=n1 Weight=5;a = bob sbatch --ntasks=1 : --ntasks=2 x;";
    String next = "b = bob sbatch --ntasks=1 : --ntasks=1 x;";
    String cancel = "bob scancel {a};";
    Results nodes = new Results("24.11", jobs.formatted("n2", "n3"), jobs.formatted("n3", "n1"));
    assertTrue(nodes.passAfter(site + next + cancel + "root squeue"));
    assertFalse(nodes.passAfter(site + cancel + next + "root squeue"));
    assertFalse(nodes.passAfter(site.replace("=5", "=1") + next + cancel + "root squeue"));
  }

  @Test
  void staleWeightsExcuseOtherCpusOnlyOnANodeWithOtherThreads() throws IOException {
    String estimate =
        "stderr: sbatch: Job TRIED to start at TIME using %d processors on nodes %s in partition main";
    String steps =
        "conf NodeName=n1 ThreadsPerCore=1 Weight=5;conf NodeName=n2 ThreadsPerCore=2 Weight=1;"
            + "bob sbatch --test-only x";
    String theirs = estimate.formatted(1, "n1");
    Results other = new Results("22.05", theirs, estimate.formatted(2, "n2"));
    assertTrue(other.passAfter(steps));
    assertFalse(other.passAfter(steps.replace("Core=2", "Core=1")));
    assertFalse(new Results("22.05", theirs, estimate.formatted(2, "n1")).passAfter(steps));
    assertFalse(new Results("24.11", theirs, estimate.formatted(2, "n2")).passAfter(steps));
  }

  @Test
  void onlyAMinimumAboveMaxWallExcusesTheOtherRefusal() throws IOException {
    String steps =
        "conf AccountingStorageEnforce=limits;root sacctmgr -i modify account physics set MaxWall=30;"
            + "alice salloc --immediate --time-min=%d x";
    Results refusal = new Results("22.05", NEVER_FITS, BEYOND_LIMIT);
    assertTrue(refusal.passAfter(steps.formatted(40)));
    assertFalse(refusal.passAfter(steps.formatted(10)));
  }

  @Test
  void aThawExcusesOnlyTheSignalOfAJobThatHasEndedOnBothSides() throws IOException {
    String job = "JOBID|STATE|EXIT_CODE;{a}|";
    String steps = "a = alice sbatch x;event silence n2 %s;event revive n2;root squeue";
    Results signal = new Results("22.05", job + "NODE_FAIL|15", job + "NODE_FAIL|0");
    assertTrue(signal.passAfter(steps.formatted("freeze")));
    assertFalse(signal.passAfter(steps.formatted("crash")));
    Results state = new Results("22.05", job + "FAILED|15", job + "FAILED|0");
    assertFalse(state.passAfter(steps.formatted("freeze")));
  }

  @Test
  void lostCpusExcuseOnlyANodeThatHasAReason() throws IOException {
    String node = "NODELIST|STATE|REASON;n2|";
    String steps = "a = alice sbatch --no-kill x;event silence n2 stop;root sinfo";
    Results down = new Results("24.11", node + "mixed*|one", node + "down*|one");
    assertTrue(down.passAfter(steps));
    assertFalse(down.passAfter(steps.replace("--no-kill ", "")));
    assertFalse(new Results("24.11", node + "mixed*|none", node + "down*|none").passAfter(steps));
  }

  @Test
  void anOldScriptMayEndSoonerButNotLater() throws IOException {
    String run = "JOBID|RUN;{a}|0 script n2 ";
    String steps = "a = alice sbatch x waiting srun y;event silence n2 stop;%s;root squeue";
    String requeued = steps.formatted("root scontrol requeue {a}");
    Results sooner = new Results("26.05", run + "alive", run + "gone");
    assertTrue(sooner.passAfter(requeued));
    assertFalse(sooner.passAfter(steps.formatted("event wait 1")));
    assertFalse(new Results("26.05", run + "gone", run + "alive").passAfter(requeued));
  }

  @Test
  void aLateEndExcusesOnlyTheBatchStep() throws IOException {
    String steps = "a = alice sbatch x;event silence n2 stop;root sacct";
    String job = "JobID|State|ExitCode;{a}|NODE_FAIL|1:0;{a}.";
    for (String step : List.of("batch", "0")) {
      Results end = new Results("26.05", job + step + "|CANCELLED|", job + step + "|FAILED|1:0");
      assertEquals(step.equals("batch"), end.passAfter(steps));
    }
  }

  @Test
  void onlySlurmctldMayEndTheStepOfTheNextRun() throws IOException {
    String steps = "a = alice sbatch x srun y;event silence n2 stop;event revive n2;root sacct";
    String step = "JobID|State|ExitCode;{a}|NODE_FAIL|1:0;{a}.0|";
    String killed = step + "CANCELLED|0:9";
    assertTrue(new Results("24.11", killed, step + "RUNNING|0:0").passAfter(steps));
    assertFalse(new Results("26.05", killed, step + "RUNNING|0:0").passAfter(steps));
    assertFalse(new Results("24.11", step + "RUNNING|0:0", killed).passAfter(steps));
    assertTrue(new Results("26.05", killed, step + "CANCELLED|0:15").passAfter(steps));
  }

  @Test
  void onlyARunThatBeganOnAFrozenNodeMayLackItsExitCode() throws IOException {
    String run = "JobID|State|ExitCode;{a}|NODE_FAIL|";
    Results code = new Results("26.05", run + "0:0", run + "1:0");
    assertTrue(code.passAfter("event silence n2 freeze;a = alice sbatch x;root sacct"));
    assertFalse(code.passAfter("a = alice sbatch x;event silence n2 freeze;root sacct"));
  }

  @Test
  void onlyAVictimThatHasEndedOnBothSidesMayShowAsCancelled() throws IOException {
    String steps = "conf PreemptType=x;%s;a = alice sbatch --partition=urgent x;root squeue";
    String stalled = steps.formatted("event power stall n2");
    String job = "JOBID|STATE;{a}|";
    Results ended = new Results("22.05", job + "CANCELLED", job + "PREEMPTED");
    assertTrue(ended.passAfter(stalled));
    assertFalse(ended.passAfter(steps.formatted("event wait 1")));
    assertFalse(new Results("22.05", job + "RUNNING", job + "PREEMPTED").passAfter(stalled));
  }

  @Test
  void onlyANodeThatBootedLateAndStaysDownMayKeepItsReason() throws IOException {
    String steps = "conf ReturnToService=%d;event power stall n4;%s;root sinfo";
    String node = "NODELIST|REASON;n4|";
    Results kept =
        new Results("24.11", node + "Node unexpectedly rebooted", node + "ResumeTimeout reached");
    assertTrue(kept.passAfter(steps.formatted(0, "event power boot n4")));
    assertFalse(kept.passAfter(steps.formatted(0, "event wait 1")));
    assertFalse(kept.passAfter(steps.formatted(2, "event power boot n4")));
  }

  @Test
  void onlyAnAbortedScriptMayLackItsSignal() throws IOException {
    String steps =
        "a = alice sbatch programs/lasting stubborn;alice scancel --nodelist=n2;%s;root squeue";
    String job = "JOBID|STATE|EXIT_CODE;{a}|CANCELLED|";
    Results lacks = new Results("24.11", job + "0:9", job + "0:0");
    assertTrue(lacks.passAfter(steps.formatted("root scontrol power down force n1")));
    assertFalse(lacks.passAfter(steps.formatted("root scontrol power down asap n1")));
  }

  @Test
  void onlyATaskMayLackTheNameOfItsDownNode() throws IOException {
    String steps = "a = alice sbatch --array=0-1 x;event silence n2 stop;root squeue";
    for (String job : List.of("{a}_1", "{a}")) {
      String line = "JOBID|REASON;" + job + "|ReqNodeNotAvail";
      Results named = new Results("22.05", line, line + ", UnavailableNodes:n2");
      assertEquals(job.contains("_"), named.passAfter(steps));
      assertEquals(
          job.contains("_"), named.passAfter(steps.replace("silence n2 stop", "power stall n2")));
    }
  }

  @Test
  void aComponentMayTimeOutOnlyIfSlurmctldEndsItWithItsLeader() throws IOException {
    String states = "JOBID|STATE;{a}+0|TIMEOUT;{a}+1|";
    String steps = "a = alice sbatch --time=1 : --time=10 x;event expire 205";
    assertTrue(new Results("22.05", states + "FAILED", states + "TIMEOUT").passAfter(steps));
    assertFalse(new Results("22.05", states + "RUNNING", states + "TIMEOUT").passAfter(steps));
  }

  @Test
  void aReservationThatKeepsItsNodesExcusesAStartBehindComponents() throws IOException {
    Results start =
        new Results(
            "26.05",
            BEHIND_COMPONENTS + "PENDING||Nodes required for job are DOWN",
            BEHIND_COMPONENTS + "RUNNING|n2|None");
    String steps =
        "root scontrol create ReservationName=one StartTime=now Duration=UNLIMITED Nodes=n3,n1"
            + " Users=bob;root scontrol update ReservationName=one %s;"
            + "a = bob sbatch --ntasks=1 : --ntasks=2 x;b = bob sbatch --partition=short x";
    assertTrue(start.passAfter(steps.formatted("NodeCnt=2")));
    assertFalse(start.passAfter(steps.formatted("NodeCnt=1")));
    assertFalse(start.passAfter(steps.formatted("Nodes=n1")));
    assertFalse(start.passAfter(steps.formatted("Duration=15")));
  }

  @Test
  void memoryExcusesAStartOnlyBehindComponentsThatNeedTheSameNode() throws IOException {
    Results start =
        new Results(
            "26.05",
            BEHIND_COMPONENTS + "PENDING||Priority",
            BEHIND_COMPONENTS + "RUNNING|n1|None");
    String steps =
        "conf MaxMemPerCPU=500;conf DefMemPerCPU=;conf SelectTypeParameters=CR_Core_Memory;"
            + "conf NodeName=n1 Sockets=2 ThreadsPerCore=1 RealMemory=4000 Weight=1;"
            + "conf NodeName=n2 Sockets=1 ThreadsPerCore=1 RealMemory=4000 Weight=1;"
            + "conf NodeName=n3 Sockets=1 ThreadsPerCore=1 RealMemory=4000 Weight=1;"
            + "a = bob sbatch --ntasks=1 : --ntasks=2 x;b = bob sbatch x";
    assertTrue(start.passAfter(steps));
    assertFalse(start.passAfter(steps.replace("n2 Sockets=1", "n2 Sockets=2")));
    assertFalse(start.passAfter(steps.replace("DefMemPerCPU=", "DefMemPerCPU=100")));
    assertFalse(start.passAfter(steps.replace("--ntasks=2", "--mem=100")));
  }

  @Test
  void onlyAComponentThatSlurmctldCannotPlaceExcusesAKeptNode() throws IOException {
    String started = BEHIND_COMPONENTS + "RUNNING|n3|None";
    String waits = BEHIND_COMPONENTS + "PENDING||Priority";
    String steps = "a = bob sbatch --ntasks-per-node=2 --ntasks=1 : --ntasks=1 x;b = bob sbatch x";
    Results kept = new Results("26.05", started, waits);
    assertTrue(kept.passAfter(steps));
    assertFalse(kept.passAfter(steps.replace("per-node=2", "per-node=1")));
    assertFalse(kept.passAfter(steps.replace("--ntasks=1 :", "--ntasks=2 :")));
    assertFalse(new Results("24.11", started, waits).passAfter(steps));
  }

  @Test
  void aStartOfSlurmctldExcusesTheExitCodeOfACancelledSrun() throws IOException {
    String steps = "a = alice sbatch programs/step;alice scancel {a};";
    String first = "JobID|State|ExitCode;{a}|CANCELLED by 2001|0:0";
    String again = "JobID|State|ExitCode;{a}|CANCELLED|143:0";
    Results handedBack = new Results("26.05", first, again);
    assertTrue(handedBack.passAfter(steps + "event migrate"));
    assertFalse(handedBack.passAfter(steps + "event restart controller"));
    Results restarted = new Results("26.05", again, first);
    assertTrue(restarted.passAfter(steps + "event restart controller"));
    assertTrue(restarted.passAfter(steps + "event reconfigure"));
    assertFalse(restarted.passAfter(steps + "event migrate"));
  }

  @Test
  void aHeldJobMayKeepItsOldDefaultLimitOnlyAfterANodeFailure() throws IOException {
    String held = "JOBID|STATE|REASON|TIME_LIMIT;{a}|PENDING|JobHeldAdmin|";
    Results kept = new Results("26.05", held + "UNLIMITED", held + "1-00:00:00");
    String steps =
        "a = alice sbatch %s;root scontrol hold {a};%s"
            + "root scontrol update PartitionName=main MaxTime=24:00:00";
    String down = "root scontrol update NodeName=n2 State=DOWN Reason=one;";
    assertTrue(kept.passAfter(steps.formatted("x", down)));
    assertFalse(kept.passAfter(steps.formatted("x", "")));
    assertFalse(kept.passAfter(steps.formatted("--time=0 x", down)));
  }

  @Test
  void aHoldExcusesTheDefaultMemoryOnlyOfAThrottledArraysPendingTasks() throws IOException {
    String job = "JobId={a};   JobState=%s Reason=JobHeldUser;   %s";
    String none = "MinMemoryNode=0";
    String some = "MinMemoryCPU=50M";
    Results pending =
        new Results("26.05", job.formatted("PENDING", none), job.formatted("PENDING", some));
    Results running =
        new Results("26.05", job.formatted("RUNNING", none), job.formatted("RUNNING", some));
    String steps =
        "conf PartitionName=long Nodes=n2 DefMemPerCPU=50;"
            + "a = alice sbatch --partition=short,long --array=1-3%1 x;alice scontrol uhold {a}";
    assertTrue(pending.passAfter(steps));
    assertFalse(running.passAfter(steps));
    assertFalse(pending.passAfter(steps.replace("%1", "")));
    assertFalse(pending.passAfter(steps.replace(" x;alice scontrol uhold {a}", " --hold x")));
  }

  @Test
  void aHandbackExcusesOnlyTheExitCodeOfAJobThatTheControllerHasEnded() throws IOException {
    String steps = "a = alice sbatch --time=1 x;event migrate;event expire 140";
    String record = "JobID|State|ExitCode;{a}|";
    Results timedOut = new Results("22.05", record + "TIMEOUT|0:0", record + "TIMEOUT|0:9");
    assertTrue(timedOut.passAfter(steps));
    assertFalse(timedOut.passAfter(steps.replace("event migrate;", "")));
    assertFalse(
        new Results("22.05", record + "COMPLETED|0:0", record + "COMPLETED|0:9").passAfter(steps));
  }

  @Test
  void onlySlurmctldMayRecordACancelledArrayAsAPlainJob() throws IOException {
    String plain = "JobID|State;{a}|CANCELLED by 2001";
    String tasks = "JobID|State;{a}_[4-5]|CANCELLED by 2001";
    String steps = "a = alice sbatch --array=4-5 x;alice scancel %s;root sacct -P";
    String filtered = steps.formatted("--user=alice");
    assertTrue(new Results("22.05", plain, tasks).passAfter(filtered));
    assertTrue(new Results("22.05", plain, tasks).passAfter(steps.formatted("{a}_[4-5]")));
    assertFalse(new Results("22.05", plain, tasks).passAfter(steps.formatted("{a}")));
    assertFalse(new Results("24.11", plain, tasks).passAfter(filtered));
    assertFalse(new Results("22.05", tasks, plain).passAfter(filtered));
    assertFalse(new Results("22.05", plain, "JobID|State").passAfter(filtered));
    assertFalse(new Results("22.05", plain, "JobID|State;{a}_[4-5]|PENDING").passAfter(filtered));
  }

  @Test
  void onlyWholeNodesWithoutTheirGpusExcuseARefusedStep() throws IOException {
    Results refused =
        new Results(
            "22.05",
            "stderr: srun: error: Unable to create step for job {a}: "
                + "Invalid generic resource (gres) specification;exit code 1",
            "exit code 0");
    String steps =
        "conf SelectType=select/linear;conf GresTypes=gpu;a = bob sbatch --gres=gpu:1 x;"
            + "bob srun --jobid={a} x";
    assertTrue(refused.passAfter(steps));
    assertFalse(refused.passAfter(steps.replace("linear", "cons_tres")));
    assertFalse(refused.passAfter(steps.replace("--gres=gpu:1 ", "")));
    assertFalse(refused.passAfter("conf PartitionName=main OverSubscribe=FORCE:2;" + steps));
  }

  @Test
  void aBlockedPartitionExcusesOnlyTheNodeOfAShortJob() throws IOException {
    String blocked = STATES + "PENDING||Resources;{b}|";
    String lighter = blocked + "RUNNING|n2|None";
    Results heavier = new Results("22.05", lighter, blocked + "RUNNING|n1|None");
    String steps =
        "conf NodeName=n1 Weight=5;conf PartitionName=long Nodes=n[2-3];"
            + "a = bob sbatch --partition=long x;b = bob sbatch --time=60 x";
    assertTrue(heavier.passAfter(steps));
    assertFalse(heavier.passAfter(steps.replace("--time=60 ", "")));
    assertFalse(heavier.passAfter(steps.replace("--partition=long ", "")));
    assertFalse(new Results("22.05", lighter, blocked + "PENDING||Priority").passAfter(steps));
  }

  @Test
  void onlyAComponentThatNeedsAllNodesExcusesAnotherNode() throws IOException {
    String node = "conf NodeName=n%d Sockets=1 CoresPerSocket=2 ThreadsPerCore=1 Weight=1;";
    String steps =
        node.formatted(1)
            + node.formatted(2)
            + node.formatted(3)
            + "a = bob sbatch --ntasks=1 : --ntasks=5 x;b = bob sbatch x";
    String job = BEHIND_COMPONENTS + "RUNNING|%s|None";
    Results other = new Results("24.11", job.formatted("n2"), job.formatted("n1"));
    assertTrue(other.passAfter(steps));
    assertFalse(other.passAfter(steps.replace("--ntasks=5", "--ntasks=4")));
    assertFalse(other.passAfter(node.formatted(4) + steps));
  }

  @Test
  void aFloatingReservationExcusesOnlyAMarkOfSlurmctld() throws IOException {
    String steps =
        "root scontrol create ReservationName=two Nodes=n3 Flags=%s;root scontrol show node";
    String queue = STATES + "PENDING||Priority";
    String node = "NodeName=n3;   State=IDLE+RESERVED";
    Results mark = new Results("24.11", node + "+PLANNED", node);
    assertTrue(mark.passAfter(steps.formatted("TIME_FLOAT"), queue));
    assertFalse(mark.passAfter(steps.formatted("DAILY"), queue));
    assertFalse(
        new Results("24.11", node, node + "+PLANNED")
            .passAfter(steps.formatted("TIME_FLOAT"), queue));
  }

  @Test
  void onlyARestartOfSlurmctldExcusesTheExitCodeOfAVictim() throws IOException {
    String steps = "a = alice sbatch x;event reconfigure;event expire 200";
    String victim = "JobID|State|ExitCode;{a}|PREEMPTED|";
    assertTrue(new Results("26.05", victim + "7:0", victim + "0:0").passAfter(steps));
    Results earlier = new Results("22.05", victim + "7:0", victim + "0:0");
    assertFalse(earlier.passAfter(steps));
    assertTrue(earlier.passAfter(steps.replace("reconfigure", "restart controller")));
  }

  @Test
  void victimsMaySwapReasonsOnlyIfARequeueGivesNewPriorities() throws IOException {
    String victim = " = alice sbatch --partition=low x;";
    String steps = "conf PreemptMode=REQUEUE;a" + victim + "b" + victim + "event expire 205";
    String first = "JOBID|REASON|RESTART_COUNT;{a}|Resources|1;{b}|Priority|1";
    String second = "JOBID|REASON|RESTART_COUNT;{a}|Priority|1;{b}|Resources|1";
    assertTrue(new Results("24.11", first, second).passAfter(steps));
    assertFalse(new Results("22.05", first, second).passAfter(steps));
  }

  @Test
  void onlySlurmctldMayGiveAJobLessThanItsTimeMin() throws IOException {
    String cut = "JOBID|TIME_LIMIT;{a}|30:00";
    String full = "JOBID|TIME_LIMIT;{a}|1:00:00";
    String cause =
        "conf PartitionName=short Nodes=ALL MaxTime=30;"
            + "a = bob sbatch --partition=short,long --time-min=40 x";
    assertTrue(new Results("26.05", cut, full).passAfter(cause));
    assertFalse(new Results("26.05", full, cut).passAfter(cause));
    assertFalse(new Results("26.05", cut, full).passAfter(cause.replace("=40", "=10")));
  }

  @Test
  void aJobsOwnLimitRulesOutACutToItsTimeMinButOverTimeLimitDoesNot() throws IOException {
    Results cut = new Results("22.05", "JOBID|TIME_LIMIT;{a}|10:00", "JOBID|TIME_LIMIT;{a}|20:00");
    String job = "a = bob sbatch --time=20 --time-min=10 x";
    assertTrue(cut.passAfter("conf OverTimeLimit=10;" + job));
    assertFalse(cut.passAfter(job + ";bob scontrol update JobId={a} TimeLimit=10"));
  }

  @Test
  void fewerCpusExcuseAHoldOnlyIfTheTasksExceedTheCluster() throws IOException {
    Results held =
        new Results("26.05", STATES + "PENDING||Resources", STATES + "PENDING||BadConstraints");
    String steps = "a = bob sbatch --ntasks=%d x;bob scontrol update JobId={a} NumCPUs=1";
    assertTrue(held.passAfter("note oversized {a};" + steps.formatted(99)));
    assertFalse(held.passAfter(steps.formatted(2)));
  }

  @Test
  void aNewMaxTimeExcusesAStartOnlyWithinTheLimitOnMinutes() throws IOException {
    Results start = earlyStart("24.11", "QOSMaxCpuMinutesPerJobLimit");
    String update = "root scontrol update PartitionName=main MaxTime=";
    String steps =
        "root sacctmgr -i modify qos low set MaxTRESMinsPerJob=cpu=100;a = alice sbatch %s x;"
            + update
            + "%s";
    assertTrue(start.passAfter(steps.formatted("--qos=low", "30")));
    assertFalse(start.passAfter(steps.formatted("--qos=low --ntasks=4", "30")));
    assertFalse(start.passAfter(steps.formatted("--qos=low", "300")));
    assertFalse(start.passAfter(steps.formatted("--qos=low", "30;" + update + "300")));
  }

  @Test
  void onlyAClosedFirstPartitionExcusesAStartInAllPartitions() throws IOException {
    Results start = earlyStart("22.05", "PartitionConfig");
    String steps =
        "conf JobSubmitPlugins=all_partitions;"
            + "root scontrol update PartitionName=%s AllowGroups=alice;a = %s x";
    assertTrue(start.passAfter(steps.formatted("main", "bob sbatch")));
    assertFalse(start.passAfter(steps.formatted("main", "alice sbatch")));
    assertFalse(start.passAfter(steps.formatted("main", "bob sbatch --partition=main")));
    assertFalse(start.passAfter(steps.formatted("long", "bob sbatch")));
  }

  @Test
  void aClosedFirstPartitionExcusesOnlyTheRefusalOfItsOwnJob() throws IOException {
    Results refused =
        new Results(
            "22.05",
            "stderr: sbatch: error: Batch job submission failed: Requested node configuration is"
                + " not available;exit code 1",
            "Submitted batch job {a};exit code 0");
    String steps =
        "root scontrol update PartitionName=main AllowGroups=bob;"
            + "a = %s sbatch --nodelist=n3 --partition=%s x";
    assertTrue(refused.passAfter(steps.formatted("alice", "main,short")));
    assertFalse(refused.passAfter(steps.formatted("bob", "main,short")));
    assertFalse(refused.passAfter(steps.formatted("alice", "short,long")));
    assertFalse(refused.passAfter(steps.formatted("alice", "main,short") + ";b = alice sbatch x"));
  }

  @Test
  void clearedLicensesExcuseOnlyAnEmptyVariable() throws IOException {
    String rest = "SLURM_JOB_NAME=x;exit code 0";
    Results empty = new Results("24.11", "SLURM_JOB_LICENSES=;" + rest, rest);
    String steps = "a = alice salloc --no-shell;%salice srun --jobid={a} programs/brief";
    String cleared = steps.formatted("alice scontrol update JobId={a} Licenses=;");
    assertTrue(empty.passAfter(cleared));
    assertFalse(empty.passAfter(steps.formatted("")));
    assertFalse(new Results("24.11", "SLURM_JOB_LICENSES=matlab;" + rest, rest).passAfter(cleared));
  }

  @Test
  void aReconfigurationExcusesOnlyTheDefaultMemoryOfAJobThatHasRun() throws IOException {
    String job = "JobId={a};   Restarts=%d;   MinMemoryNode=%s";
    Results requeued = new Results("24.11", job.formatted(1, "0"), job.formatted(1, "500M"));
    Results waiting = new Results("24.11", job.formatted(0, "0"), job.formatted(0, "500M"));
    String steps =
        "a = alice sbatch --hold x;b = alice sbatch --mem=100 x;"
            + "root scontrol update PartitionName=main DefMemPerNode=500;"
            + "event reconfigure;root scontrol show job {a}";
    assertTrue(requeued.passAfter(steps));
    assertFalse(waiting.passAfter(steps));
    assertFalse(requeued.passAfter(steps.replace("event reconfigure;", "")));
    assertFalse(requeued.passAfter(steps.replace("--hold", "--hold --mem=500")));
  }

  @Test
  void aMigrationExcusesOnlyTheChangeableFeaturesThatANodeReports() throws IOException {
    String node = "NodeName=n2;   AvailableFeatures=";
    String theirs = node + "fast,ssd,plain";
    Results reported = new Results("24.11", theirs, node + "plain,turbo,fast,ssd");
    String steps =
        "conf NodeFeaturesPlugins=node_features/helpers;event migrate;root scontrol show node n2";
    assertTrue(reported.passAfter(steps));
    assertFalse(reported.passAfter(steps.replace("event migrate;", "")));
    assertFalse(new Results("24.11", theirs, node + "plain,turbo,fast").passAfter(steps));
  }

  @Test
  void aHiddenPartitionExcusesAMissingJobOnlyInAUsersPlainList() throws IOException {
    Results missing = new Results("22.05", "JOBID|NAME;{a}|x", "JOBID|NAME");
    String queue = STATES + "RUNNING|n1|None";
    String steps =
        "conf PartitionName=short Nodes=ALL Hidden=YES;"
            + "root scontrol update PartitionName=main State=DRAIN;"
            + "a = alice sbatch --partition=%s x;%s -o x";
    assertTrue(missing.passAfter(steps.formatted("main,short", "alice squeue"), queue));
    assertFalse(missing.passAfter(steps.formatted("main,long", "alice squeue"), queue));
    assertFalse(missing.passAfter(steps.formatted("main,short", "alice squeue -a"), queue));
    assertFalse(missing.passAfter(steps.formatted("main,short", "root squeue"), queue));
  }

  @Test
  void oversubscriptionExcusesNoStartOnReservedNodes() throws IOException {
    Results start = earlyStart("24.11", "ReqNodeNotAvail, May be reserved for other job");
    String steps = "conf PartitionName=long OverSubscribe=FORCE:2;%s;a = alice sbatch x";
    assertTrue(start.passAfter(steps.formatted("")));
    assertFalse(start.passAfter(steps.formatted("root scontrol create ReservationName=one")));
  }

  @Test
  void onlyAnOversubscribingJobExcusesAComponentOnAnAwaitedNode() throws IOException {
    String front = STATES + "RUNNING|n1|None;{b}|PENDING||Resources";
    Results start =
        new Results(
            "24.11",
            front + ";{c}+0|RUNNING|n2|None;{c}+1|RUNNING|n3|None",
            front + ";{c}+0|PENDING||Priority;{c}+1|PENDING||Priority");
    String steps =
        "conf PartitionName=short OverSubscribe=FORCE:2;a = bob sbatch --partition=%s x;"
            + "b = bob sbatch x;c = alice sbatch --ntasks=1 : --ntasks=2 x";
    assertTrue(start.passAfter(steps.formatted("short")));
    assertFalse(start.passAfter(steps.formatted("long")));
  }

  @Test
  void onlyAnOwnersLongJobMayTakeTheSlotOfAnotherUser() throws IOException {
    String front = STATES + "RUNNING|n1|None;{b}|PENDING||Resources;{c}|";
    Results start = new Results("22.05", front + "RUNNING|n1|None", front + "PENDING||Priority");
    String steps =
        "conf PartitionName=short ExclusiveUser=YES MaxTime=60;"
            + "a = alice sbatch --partition=%s x;b = %s sbatch x;c = %s x";
    assertTrue(start.passAfter(steps.formatted("short", "bob", "alice sbatch")));
    assertFalse(start.passAfter(steps.formatted("long", "bob", "alice sbatch")));
    assertFalse(start.passAfter(steps.formatted("short", "alice", "alice sbatch")));
    assertFalse(start.passAfter(steps.formatted("short", "bob", "bob sbatch")));
    assertFalse(start.passAfter(steps.formatted("short", "bob", "alice sbatch --time=10")));
  }

  @Test
  void aLabelOnAFreedNodeExcusesOnlyAnotherUsersStart() throws IOException {
    String front = STATES + "RUNNING|n[1-2]|None;{b}|";
    Results start = new Results("22.05", front + "PENDING||Resources", front + "RUNNING|n3|None");
    String steps =
        "conf MCSParameters=enforced,%s;a = bob sbatch --nodes=3 x;"
            + "root scontrol update JobId={a} NumNodes=2;b = %s sbatch x";
    assertTrue(start.passAfter(steps.formatted("select", "alice")));
    assertFalse(start.passAfter(steps.formatted("select", "bob")));
    assertFalse(start.passAfter(steps.formatted("noselect", "alice")));
  }

  @Test
  void aNameServiceOutageExcusesNoOtherHeldJob() throws IOException {
    Results start = earlyStart("24.11", "JobHeldAdmin");
    String steps = "a = %s sbatch --hold x;event user alice missing;root scontrol release {a};%s";
    assertTrue(start.passAfter(steps.formatted("alice", "")));
    assertFalse(start.passAfter(steps.formatted("bob", "")));
    assertFalse(
        start.passAfter(steps.formatted("alice", "event user alice back;root scontrol hold {a}")));
  }

  @Test
  void anOutageExcusesAHoldOnlyIfNobodyHasAskedForOne() throws IOException {
    Results start = earlyStart("24.11", "JobHeldAdmin");
    String steps = "a = %s sbatch x;event user alice missing;%s";
    assertTrue(start.passAfter(steps.formatted("alice", "")));
    assertFalse(start.passAfter(steps.formatted("bob", "")));
    assertFalse(start.passAfter(steps.formatted("alice", "root scontrol hold {a}")));
    assertFalse(start.passAfter(steps.formatted("alice", "event user alice back")));
  }

  @Test
  void anEndlessReservationExcusesAStartOnlyIfItLeavesOneNode() throws IOException {
    String others = ";{b}+0|PENDING||Resources;{b}+1|PENDING||Resources;{c}|RUNNING|n1|None";
    Results start =
        new Results(
            "24.11", STATES + "PENDING||Priority" + others, STATES + "RUNNING|n1|None" + others);
    String steps =
        "root scontrol create ReservationName=one StartTime=now Duration=%s Users=bob;"
            + "c = alice sbatch x;b = alice sbatch -n1 : -n2 x;a = alice sbatch x";
    assertTrue(start.passAfter(steps.formatted("UNLIMITED Nodes=n2,n3")));
    assertFalse(start.passAfter(steps.formatted("UNLIMITED Nodes=n2")));
    assertFalse(start.passAfter(steps.formatted("45 Nodes=n2,n3")));
  }

  @Test
  void aLaterReservationAlsoExcusesAStartBehindComponentsOfADay() throws IOException {
    String others = ";{b}+0|PENDING||Resources;{b}+1|PENDING||Resources;{c}|RUNNING|n1|None";
    Results start =
        new Results(
            "25.11", STATES + "PENDING||None" + others, STATES + "RUNNING|n1|None" + others);
    String steps =
        "conf PartitionName=main MaxTime=24:00:00;root scontrol create ReservationName=one"
            + " StartTime=now+25minutes Duration=UNLIMITED Nodes=n2,n3 Users=bob;"
            + "c = alice sbatch x;b = alice sbatch -n1 : -n2 x;a = alice sbatch x";
    assertTrue(start.passAfter(steps));
    assertFalse(start.passAfter(steps.replace("n2,n3", "n2")));
    assertFalse(start.passAfter(steps.replace("24:00:00", "24:00:00 DefaultTime=10")));
    assertFalse(start.passAfter(steps.replace("-n1", "--time=10")));
  }

  @Test
  void onlyASuspendedJobOnItsNodeExcusesAComponentThatWaitsUnderGang() throws IOException {
    String both = "JOBID|STATE|NODELIST|REASON;{b}+0|%s;{b}+1|%s;{a}|%s|n[1-2]|None";
    String steps =
        "conf PreemptMode=SUSPEND,GANG;conf PartitionName=short Nodes=n1 PriorityTier=5;"
            + "a = alice sbatch --exclusive x;b = alice sbatch -n1 : --partition=short x";
    for (String state : List.of("SUSPENDED", "COMPLETED")) {
      String theirs = both.formatted("RUNNING|n3|None", "RUNNING|n1|None", state);
      String ours = both.formatted("PENDING||Resources", "PENDING||Resources", state);
      Results waits = new Results("23.02", theirs, ours);
      assertEquals(state.equals("SUSPENDED"), waits.passAfter(steps, theirs));
      assertFalse(waits.passAfter(steps.replace("--exclusive", "-n1"), theirs));
      assertFalse(new Results("23.02", ours, theirs).passAfter(steps, ours));
    }
  }

  @Test
  void onlyAHandbackExcusesTheSignalOfAPreemptedJob() throws IOException {
    String record = "JobID|State|ExitCode;{a}|%s|%s";
    String steps = "a = alice sbatch x;event migrate;root sacct -P";
    for (String state : List.of("PREEMPTED", "COMPLETED")) {
      Results signal =
          new Results("23.02", record.formatted(state, "0:0"), record.formatted(state, "0:15"));
      assertEquals(state.equals("PREEMPTED"), signal.passAfter(steps));
      assertFalse(signal.passAfter(steps.replace("event migrate", "event wait 1")));
    }
  }

  @Test
  void aLaterReservationExcusesAStartOnlyBehindComponentsWithoutATimeLimit() throws IOException {
    String others = ";{b}+0|PENDING||Resources;{b}+1|PENDING||Resources;{c}|RUNNING|n2|None";
    Results start =
        new Results(
            "26.05", STATES + "PENDING||Priority" + others, STATES + "RUNNING|n2|None" + others);
    String steps =
        "root scontrol create ReservationName=one StartTime=now+25minutes Duration=UNLIMITED"
            + " Nodes=%s Users=bob;c = alice sbatch x;b = alice sbatch %s : -n2 x;a = bob sbatch x";
    assertTrue(start.passAfter(steps.formatted("n3,n1", "-n1")));
    assertFalse(start.passAfter(steps.formatted("n3,n1", "--time=10")));
    assertFalse(start.passAfter(steps.formatted("n3", "-n1")));
  }

  @Test
  void drainedNodesExcuseAStartBehindComponentsOnlyUntilTheyReturn() throws IOException {
    String others = ";{b}+0|PENDING||Resources;{b}+1|PENDING||Resources";
    Results start =
        new Results(
            "26.05", STATES + "PENDING||Priority" + others, STATES + "RUNNING|n3|None" + others);
    String update = "root scontrol update NodeName=n1,n2 State=";
    String jobs = "b = alice sbatch -n1 : -n2 x;a = alice sbatch x";
    assertTrue(start.passAfter(update + "DRAIN;" + jobs));
    assertFalse(start.passAfter(update + "DRAIN;" + update + "RESUME;" + jobs));
    assertFalse(start.passAfter(jobs));
  }

  @Test
  void aJobThatLacksNodesExcusesAStartOnlyIfItsOwnerIsExcluded() throws IOException {
    String other = ";{b}|PENDING||Nodes required for job are DOWN";
    Results start =
        new Results(
            "24.11", STATES + "PENDING||Priority" + other, STATES + "RUNNING|n2|None" + other);
    String steps =
        "b = bob sbatch --partition=long x;root scontrol update PartitionName=%s;a = bob sbatch x";
    assertTrue(start.passAfter(steps.formatted("long AllowGroups=alice")));
    assertFalse(start.passAfter(steps.formatted("long AllowGroups=bob")));
    assertFalse(start.passAfter(steps.formatted("short AllowGroups=alice")));
  }

  @Test
  void anExcludedJobExcusesAStartAtResourcesOnlyBesideALargerJob() throws IOException {
    String others = ";{b}|RUNNING|n1|None;{c}|PENDING||Resources";
    String excluded = others + ";{d}|PENDING||uid 2001 not in group permitted";
    String waits = STATES + "PENDING||Resources";
    String runs = STATES + "RUNNING|n2|None";
    Results start = new Results("24.11", waits + excluded, runs + excluded);
    String steps =
        "root scontrol update PartitionName=short AllowGroups=bob;"
            + "c = bob sbatch --partition=short --nodes=%d x;a = bob sbatch --partition=%s x";
    assertTrue(start.passAfter(steps.formatted(2, "main")));
    assertFalse(start.passAfter(steps.formatted(1, "main")));
    assertFalse(start.passAfter(steps.formatted(2, "short")));
    assertFalse(
        new Results("24.11", waits + others, runs + others).passAfter(steps.formatted(2, "main")));
  }

  @Test
  void aRequeuedComponentExcusesOnlyTheStartOfAnAdmittedJob() throws IOException {
    String head = "JOBID|STATE|NODELIST|REASON;";
    Results start =
        new Results(
            "24.11",
            head + "{a}+0|PENDING||BeginTime;{a}+1|PENDING||uid 2001 not in group permitted",
            head + "{a}+0|RUNNING|n2|None;{a}+1|RUNNING|n3|None");
    String bar = "root scontrol update PartitionName=long AllowGroups=bob;";
    String barred = bar + "a = alice sbatch -n1 : --partition=long x;";
    String admitted = barred + "event reconfigure;";
    assertTrue(start.passAfter(admitted));
    assertFalse(start.passAfter(barred));
    assertFalse(start.passAfter(admitted + bar));
    assertFalse(start.passAfter("conf PartitionName=long AllowGroups=bob;" + admitted));
  }

  @Test
  void anOutdatedListOfGroupsExcusesOnlyTheStartOfAnAdmittedJob() throws IOException {
    String reason =
        "uid %d not in group permitted to use this partition (main). groups allowed: %s";
    String excluded = ";{b}|PENDING||" + reason.formatted(2012, "alice");
    String others = excluded + ";{c}+0|PENDING||Resources;{c}+1|PENDING||Resources";
    String waits = STATES + "PENDING||" + reason.formatted(2001, "bob");
    String runs = STATES + "RUNNING|n2|None";
    Results start = new Results("26.05", waits + others, runs + others);
    String update = ";root scontrol update PartitionName=%s AllowGroups=%s";
    String barred = "d = bob sbatch x;a = alice sbatch x" + update.formatted("main", "bob");
    String admitted = barred + update.formatted("main", "alice");
    assertTrue(start.passAfter(admitted));
    assertFalse(start.passAfter(barred));
    assertFalse(start.passAfter(barred + update.formatted("short", "alice")));
    assertFalse(start.passAfter(admitted + update.formatted("main", "bob")));
    assertFalse(new Results("26.05", waits + excluded, runs + excluded).passAfter(admitted));
  }

  @Test
  void aPluginsPartitionsExcuseTheThrottleOnlyOnAStartedTask() throws IOException {
    String array = "a = alice sbatch --array=1-3%1 x";
    String plugin = "conf JobSubmitPlugins=all_partitions;";
    String started = STATES + "RUNNING|n1|";
    Results reason = new Results("26.05", started + "JobArrayTaskLimit", started + "None");
    assertTrue(reason.passAfter(plugin + array));
    assertFalse(reason.passAfter(array));
    String waits = STATES + "PENDING||";
    assertFalse(
        new Results("26.05", waits + "JobArrayTaskLimit", waits + "None")
            .passAfter(plugin + array));
  }

  @Test
  void onlyARefusedUpdateExcusesAStartWithReservedLicenses() throws IOException {
    Results start = new Results("24.11", STATES + "RUNNING|n1|None", STATES + "PENDING||Licenses");
    String steps =
        "root scontrol create ReservationName=one Duration=45 %s;%s;a = bob sbatch -L matlab x";
    String refusal = "note refused reservation update";
    assertTrue(start.passAfter(steps.formatted("Licenses=matlab", refusal)));
    assertFalse(start.passAfter(steps.formatted("Licenses=matlab", "")));
    assertFalse(start.passAfter(steps.formatted("Nodes=n1", refusal)));
    assertFalse(
        start.passAfter(steps.formatted("Licenses=matlab", refusal + ";event reconfigure")));
  }

  @Test
  void onlyUnavailableNodesExcuseAQueuedJobWhoseCountedNodesLackGpus() throws IOException {
    Results refusal =
        new Results(
            "24.11",
            "Submitted batch job {a};exit code 0",
            "stderr: sbatch: error: Requested node configuration is not available;exit code 1");
    String steps =
        "conf NodeName=n1 Gres=gpu:2;conf NodeName=n3 %s;%s;"
            + "a = bob sbatch %s --constraint='[fast*1&slow*1]' x";
    assertTrue(refusal.passAfter(steps.formatted("CPUs=4", "event reboot n1", "--gpus=1")));
    assertFalse(refusal.passAfter(steps.formatted("CPUs=4", "", "--gpus=1")));
    assertFalse(refusal.passAfter(steps.formatted("CPUs=4", "event reboot n1", "--nodes=2")));
    assertFalse(refusal.passAfter(steps.formatted("Gres=gpu:2", "event reboot n1", "--gpus=1")));
  }

  @Test
  void aSocketLimitExcusesAnExclusiveJobOnlyIfANodeLacksItsMemory() throws IOException {
    String steps =
        "conf SelectTypeParameters=CR_Core_Memory;conf DefMemPerCPU=200;"
            + "conf NodeName=n3 Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=2000 Weight=1;"
            + "conf PartitionName=main MaxCPUsPerSocket=2 OverSubscribe=EXCLUSIVE;"
            + "a = bob salloc --immediate --nodes=3 2>&1";
    String busy =
        "salloc: error: Unable to allocate resources: Requested nodes are busy;exit code 1";
    for (Results results :
        List.of(earlyStart("26.05", "Resources"), new Results("26.05", busy, NEVER_FITS))) {
      assertTrue(results.passAfter(steps));
      assertFalse(results.passAfter(steps.replace("=2000", "=4000")));
      assertFalse(results.passAfter(steps.replace(" MaxCPUsPerSocket=2", "")));
      assertFalse(results.passAfter(steps.replace(" OverSubscribe=EXCLUSIVE", "")));
    }
    assertFalse(new Results("26.05", GRANTED, NEVER_FITS).passAfter(steps));
  }

  @Test
  void onlyAnUndoneChangeExcusesALateRelease() throws IOException {
    Results release =
        new Results("24.11", STATES + "PENDING||BadConstraints", STATES + "PENDING||Resources");
    String job = "a = bob sbatch x;";
    String change = "root scontrol update PartitionName=main MaxCPUsPerSocket=1;";
    assertTrue(release.passAfter(job + change + "event reconfigure"));
    assertFalse(release.passAfter(job + change));
    assertFalse(release.passAfter(job + "event reconfigure"));
    assertFalse(release.passAfter(job + change + "event reconfigure;" + change));
  }

  @Test
  void overcommitExcusesAStartOnlyInTheExclusivePartition() throws IOException {
    Results start = earlyStart("24.11", "Resources");
    String steps =
        "conf PartitionName=%s OverSubscribe=EXCLUSIVE;a = bob sbatch --overcommit --ntasks=9 x";
    assertTrue(start.passAfter(steps.formatted("main")));
    assertFalse(start.passAfter(steps.formatted("long")));
  }

  @Test
  void aStepMayIgnoreOnlyTheNodeListOfItsJob() throws IOException {
    Results step = new Results("24.11", "SLURM_STEP_NODELIST=n1", "SLURM_STEP_NODELIST=n2");
    String steps = "a = bob sbatch --nodes=2 %s x;bob srun --jobid={a} --nodelist=n2 x";
    assertTrue(step.passAfter(steps.formatted("--nodelist=n2")));
    assertFalse(step.passAfter(steps.formatted("")));
  }

  @Test
  void anUnlinkedComponentMustHaveTheSameState() throws IOException {
    String steps = "a = bob sbatch -n1 : -n1 x;root sacct -X";
    String theirs = "JobID|State;{a}|PENDING";
    assertTrue(new Results("24.11", theirs, "JobID|State;{a}+0|PENDING").passAfter(steps));
    assertFalse(new Results("24.11", theirs, "JobID|State;{a}+0|CANCELLED by 0").passAfter(steps));
  }

  @Test
  void anUnrecordedRunExcusesNoEarlierRecordThatStaysOpen() throws IOException {
    String steps =
        "a = bob sbatch --nodes=2 x;root scontrol update JobId={a} NumNodes=1"
            + ";bob scontrol requeue {a};%sroot sacct -P %s-X";
    String start = "root scontrol update JobId={a} StartTime=now;";
    String resized = "JobID|State;{a}|RESIZING";
    String theirs = resized + ";{a}|REQUEUED";
    Results further = new Results("22.05", theirs, theirs + ";{a}|RUNNING");
    Results instead = new Results("22.05", theirs, resized + ";{a}|RUNNING");
    assertTrue(further.passAfter(steps.formatted(start, "-D ")));
    assertFalse(further.passAfter(steps.formatted("", "-D ")));
    assertTrue(instead.passAfter(steps.formatted(start, "")));
    assertFalse(instead.passAfter(steps.formatted("", "")));
    assertFalse(instead.passAfter(steps.formatted(start, "-D ")));
  }

  @Test
  void aNewWallLimitExcusesOnlyTheRecordOfTheLastRun() throws IOException {
    String steps =
        "conf AccountingStorageEnforce=limits;%s;%s;root scontrol requeue {a};root sacct -P -D -X";
    String job = "a = bob sbatch x";
    String limit = "root sacctmgr -i modify user bob set MaxWall=10";
    String runs = "JobID|State|Timelimit;{a}|REQUEUED|%s:00;{a}|PENDING|%s:00";
    String theirs = runs.formatted("00:10", "00:10");
    Results last = new Results("24.11", theirs, runs.formatted("01:00", "00:10"));
    Results both = new Results("24.11", theirs, runs.formatted("01:00", "01:00"));
    assertTrue(last.passAfter(steps.formatted(job, limit)));
    assertFalse(last.passAfter(steps.formatted(limit, job)));
    assertFalse(both.passAfter(steps.formatted(job, limit)));
  }

  @Test
  void socketMemoryExcusesAStartOnlyOnSeveralSockets() throws IOException {
    Results start = earlyStart("24.11", "Resources");
    String steps =
        "conf SelectTypeParameters=CR_Socket_Memory;conf NodeName=n1 Sockets=%d CoresPerSocket=2"
            + ";a = bob sbatch --mem-per-cpu=1000 --ntasks=%d x";
    assertTrue(start.passAfter(steps.formatted(2, 2)));
    assertFalse(start.passAfter(steps.formatted(1, 2)));
    assertFalse(start.passAfter(steps.formatted(2, 1)));
  }

  @Test
  void socketMemoryExcusesARefusalOnlyForPartOfASocket() throws IOException {
    Results refusal =
        new Results(
            "24.11",
            "Submitted batch job {a}",
            "stderr: Requested node configuration is not available");
    String steps =
        "conf SelectTypeParameters=CR_Socket_Memory;a = bob sbatch --mem-per-cpu=1000 %s x";
    assertTrue(refusal.passAfter(steps.formatted("--ntasks-per-node=1")));
    assertFalse(refusal.passAfter(steps.formatted("")));
  }

  @Test
  void oneTaskPerCoreExcusesOnlyMoreCpusForGpus() throws IOException {
    String steps =
        "conf SelectTypeParameters=CR_Core,CR_ONE_TASK_PER_CORE;conf NodeName=n1 ThreadsPerCore=2"
            + ";conf DefCpuPerGPU=2;a = bob sbatch --hint=%s x";
    String cpus = "JOBID|STATE|CPUS;{a}|RUNNING|";
    Results more = new Results("24.11", cpus + 2, cpus + 4);
    Results fewer = new Results("24.11", cpus + 2, cpus + 1);
    assertTrue(more.passAfter(steps.formatted("nomultithread --gpus=1")));
    assertFalse(fewer.passAfter(steps.formatted("nomultithread --gpus=1")));
    assertFalse(more.passAfter(steps.formatted("multithread --gpus=1")));
    assertFalse(more.passAfter(steps.formatted("nomultithread")));
  }

  @Test
  void oneTaskPerCoreExcusesAStartOnlyOnSeveralNodes() throws IOException {
    Results start = earlyStart("24.11", "Resources");
    String steps =
        "conf SelectTypeParameters=CR_Core,CR_ONE_TASK_PER_CORE"
            + ";conf NodeName=n1 Sockets=1 CoresPerSocket=%d ThreadsPerCore=2"
            + ";a = bob sbatch --gpus=2 --ntasks-per-gpu=2 x";
    assertTrue(start.passAfter(steps.formatted(2)));
    assertFalse(start.passAfter(steps.formatted(4)));
  }

  @Test
  void aHiddenHoldExcusesNoLostHoldOrRelease() throws IOException {
    String steps = "a = bob sbatch --hold -n1 : -n1 x";
    String pending = STATES + "PENDING||";
    String held = pending + "JobHeldUser";
    String excluded = pending + "uid 2002 not in group permitted to use this partition";
    assertTrue(new Results("24.11", excluded, held).passAfter(steps));
    assertFalse(new Results("24.11", held, pending + "Resources").passAfter(steps));
    assertFalse(new Results("24.11", pending + "Resources", held).passAfter(steps));
  }

  @Test
  void aComponentInFrontExcusesOnlyTheRightExclusion() throws IOException {
    String steps =
        "root scontrol update PartitionName=main AllowGroups=bob;"
            + "b = alice sbatch -n1 : -n1 x;a = alice sbatch x";
    String queue = "JOBID|STATE|NODELIST|REASON;{b}+1|PENDING||Resources";
    String none = STATES + "PENDING||None";
    String excluded = STATES + "PENDING||uid %d not in group permitted. groups allowed: bob";
    assertTrue(new Results("24.11", none, excluded.formatted(2001)).passAfter(steps, queue));
    assertFalse(new Results("24.11", none, excluded.formatted(2001)).passAfter(steps));
    assertFalse(new Results("24.11", none, excluded.formatted(2002)).passAfter(steps, queue));
  }

  @Test
  void anAcceptedCommentOfAReservationMustShow() throws IOException {
    String shown = "ReservationName=one Nodes=n1";
    Results lost = new Results("24.11", shown + ";   Comment=Two", shown);
    String steps = "root scontrol create ReservationName=one Nodes=n1";
    assertTrue(lost.passAfter(steps));
    assertFalse(lost.passAfter(steps + " Comment=Two"));
    assertFalse(lost.passAfter(steps + ";root scontrol update ReservationName=one Comment=Two"));
  }

  @Test
  void aRunningComponentMustBeCancelled() throws IOException {
    String steps = "a = bob sbatch -n1 : -n1 x;bob scancel --ctld {a}+1";
    String state = "JOBID|STATE;{a}+1|";
    assertTrue(new Results("24.11", state + "CANCELLED", state + "PENDING").passAfter(steps));
    assertFalse(new Results("24.11", state + "CANCELLED", state + "RUNNING").passAfter(steps));
  }

  @Test
  void aStoppedJobExcusesNoStartDuringMaintenance() throws IOException {
    String steps = "conf SchedulerType=sched/builtin;a = bob sbatch x";
    String stopped = ";{b}|PENDING||Licenses";
    String theirs = STATES + "PENDING||ReqNodeNotAvail, %s" + stopped;
    String ours = STATES + "RUNNING|n1|None" + stopped;
    assertTrue(
        new Results("24.11", theirs.formatted("UnavailableNodes:n1"), ours).passAfter(steps));
    assertFalse(
        new Results("24.11", theirs.formatted("Reserved for maintenance"), ours).passAfter(steps));
  }

  @Test
  void aThrottledArrayKeepsItsEligibleTime() throws IOException {
    String steps = "a = bob sbatch --array=1-3%1 x";
    String time = "JobId={a} EligibleTime=";
    assertTrue(new Results("24.11", time + "Unknown", time + "TIME").passAfter(steps));
    assertFalse(new Results("24.11", time + "TIME", time + "Unknown").passAfter(steps));
  }

  @Test
  void anOptionAtTheEndOfALineMakesARowApply() throws IOException {
    String steps = "a = bob programs/in-background salloc --no-shell --ntasks-per-node=4 --ntasks=";
    Results start = earlyStart("26.05", "Resources");
    assertTrue(start.passAfter(steps + 1));
    assertFalse(start.passAfter(steps + 16));
  }

  @Test
  void anOptionAtTheEndOfALineExcludesARow() throws IOException {
    String steps =
        "conf SelectTypeParameters=CR_Core,CR_LLN"
            + ";a = bob programs/in-background salloc --no-shell --ntasks=";
    Results placement =
        new Results("26.05", STATES + "RUNNING|n1|None", STATES + "RUNNING|n2|None");
    assertTrue(placement.passAfter(steps + 16));
    assertFalse(placement.passAfter(steps + 1));
  }

  @Test
  void onlyALateRefusalExcusesAnotherSize() throws IOException {
    String cpus = "JOBID|STATE|CPUS;{a}|RUNNING|";
    Results size = new Results("24.11", cpus + 2, cpus + 1);
    assertTrue(size.passAfter(refused("TasksPerNode=2", "Access/permission denied for job {a}")));
    assertTrue(size.passAfter(refused("TasksPerNode=2", "{a}_1-3: Access/permission denied")));
    assertTrue(
        size.passAfter(refused("NumTasks=2", "Task count specification invalid for job {a}")));
    assertFalse(size.passAfter(refused("NumNodes=1", "Invalid user id for job {a}")));
    assertFalse(
        size.passAfter(refused("NumNodes=1-2", "Job is no longer pending execution for job {a}")));
  }

  @Test
  void onlyAnAssociationsWallLimitReplacesAnOperatorsTimeLimit() throws IOException {
    String limit = "JOBID|TIME_LIMIT;{a}|";
    Results time = new Results("24.11", limit + "30:00", limit + "1:30:00");
    String steps =
        "conf AccountingStorageEnforce=limits;a = bob sbatch x"
            + ";root scontrol update JobId={a} TimeLimit=90;root sacctmgr -i modify ";
    assertTrue(time.passAfter(steps + "account science set MaxWall=30"));
    assertFalse(time.passAfter(steps + "qos normal set MaxWall=30"));
    assertFalse(time.passAfter(steps + "user bob set MaxTRESMinsPerJob=cpu=30"));
  }

  @Test
  void anExcludedJobMustNotStartWithTheJobBehindIt() throws IOException {
    String steps = "conf PartitionName=main AllowAccounts=science;a = bob sbatch x";
    String excluded = ";{b}|PENDING||Job's account not permitted to use this partition";
    String theirs = STATES + "PENDING||Priority" + excluded;
    String ours = STATES + "RUNNING|n1|None";
    assertTrue(new Results("22.05", theirs, ours + excluded).passAfter(steps));
    assertFalse(new Results("22.05", theirs, ours + ";{b}|RUNNING|n2|None").passAfter(steps));
  }

  @Test
  void oneJobsStartExcusesNoHoldOfAnother() throws IOException {
    String steps = "a = bob sbatch --ntasks=1 --ntasks-per-node=2 x";
    String theirs = STATES + "PENDING||Resources;{b}|";
    String ours = STATES + "RUNNING|n1|None;{b}|";
    String runs = "RUNNING|n2|None";
    String held = "PENDING||JobHeldUser";
    assertTrue(new Results("26.05", theirs + runs, ours + "PENDING||Resources").passAfter(steps));
    assertFalse(new Results("26.05", theirs + held, ours + runs).passAfter(steps));
    assertFalse(new Results("26.05", theirs + runs, ours + held).passAfter(steps));
  }

  @Test
  void aStaleLabelExcusesNoStartOfTheUpdatedJob() throws IOException {
    String steps =
        "conf MCSParameters=enforced,select;a = bob sbatch x;bob scontrol update JobId={a} NumNodes=1"
            + ";root scontrol show node n2";
    String label = "NodeName=n2 MCS_label=";
    assertTrue(new Results("24.11", label + "bob", label + "N/A").passAfter(steps));
    assertFalse(earlyStart("24.11", "Resources").passAfter(steps));
  }

  @Test
  void aClosedPartitionExcusesOnlyItsOwnNodeCount() throws IOException {
    Results start = earlyStart("22.05", "PartitionNodeLimit");
    Results refusal = new Results("22.05", "stderr: Invalid time-min specification", "exit code 0");
    for (String closed : List.of("RootOnly=YES", "AllowGroups=bob,users")) {
      String steps = "conf PartitionName=short " + closed + ";a = alice sbatch %s x";
      assertTrue(start.passAfter(steps.formatted("--partition=short,long")));
      assertFalse(start.passAfter(steps.formatted("--partition=short,long --nodes=2")));
      assertTrue(
          refusal.passAfter(steps.formatted("--partition=short,long --nodes=2 --time-min=10")));
    }
  }

  @Test
  void allowGroupsExcusesOnlyTheJobsOfOthers() throws IOException {
    Results start = earlyStart("22.05", "PartitionNodeLimit");
    String steps = "conf PartitionName=short AllowGroups=%s;a = %s sbatch --partition=short,long x";
    assertTrue(start.passAfter(steps.formatted("alice", "bob")));
    assertFalse(start.passAfter(steps.formatted("alice", "alice")));
    assertFalse(start.passAfter(steps.formatted("alice", "root")));
    assertFalse(start.passAfter(steps.formatted("ALL", "bob")));
  }

  @Test
  void aCancelledRebootExcusesOnlyAWaitForTheNode() throws IOException {
    String steps = "root scontrol reboot ASAP n2;root scontrol cancel_reboot n2;a = bob sbatch x";
    String waits = STATES + "PENDING||";
    String runs = STATES + "RUNNING|n2|None";
    Results start = new Results("22.05", waits + "Resources", runs);
    assertTrue(start.passAfter(steps));
    assertFalse(start.passAfter(steps + ";root scontrol update NodeName=n2 State=RESUME"));
    assertFalse(new Results("22.05", waits + "Dependency", runs).passAfter(steps));
    String error = "stderr: srun: error: Unable to allocate resources: ";
    String granted = "exit code 0";
    assertTrue(new Results("22.05", error + "Requested nodes are busy", granted).passAfter(steps));
    assertFalse(new Results("22.05", error + "Invalid account", granted).passAfter(steps));
  }

  @Test
  void aCancelledRebootExcusesOnlyOvertakingAJobThatWaitsForTheNode() throws IOException {
    Results overtakes =
        new Results(
            "22.05",
            GRANTED,
            "salloc: error: Unable to allocate resources: Immediate execution impossible,"
                + " insufficient priority;exit code 1");
    String steps = "root scontrol reboot ASAP n2;%sa = bob salloc --no-shell --immediate";
    String cancelled = steps.formatted("root scontrol cancel_reboot n2;");
    String ahead = "JOBID|STATE|NODELIST|REASON;{b}|PENDING||";
    String unavailable = ahead + "ReqNodeNotAvail, UnavailableNodes:n2";
    assertTrue(overtakes.passAfter(cancelled, unavailable));
    assertFalse(overtakes.passAfter(cancelled, ahead + "Resources"));
    assertFalse(overtakes.passAfter(steps.formatted(""), unavailable));
  }

  @Test
  void onlyTheOldestSlurmctldMayMarkAFullNodeAsPlanned() throws IOException {
    String full = "NodeName=n2;   State=ALLOCATED";
    String planned = full + "+PLANNED";
    String steps = "root scontrol show node n2";
    assertTrue(new Results("22.05", planned, full).passAfter(steps));
    assertFalse(new Results("24.11", planned, full).passAfter(steps));
    assertFalse(new Results("22.05", full, planned).passAfter(steps));
    assertFalse(new Results("22.05", planned, full + "+DRAIN").passAfter(steps));
  }

  @Test
  void aCancelledRebootExcusesAnIdleNodeOnlyIfItWasDrained() throws IOException {
    Results wait = new Results("24.11", STATES + "RUNNING|n2|None", STATES + "PENDING||Resources");
    String steps = "root %s;root scontrol reboot ASAP %s;root scontrol cancel_reboot n2";
    String drain = "scontrol update NodeName=%s State=DRAIN Reason=one";
    assertTrue(wait.passAfter(steps.formatted(drain.formatted("n[1-3]"), "n2")));
    assertTrue(wait.passAfter(steps.formatted("touch out/fail-epilog_slurmd-n2", "n2")));
    assertFalse(wait.passAfter(steps.formatted(drain.formatted("n1"), "n2")));
    assertFalse(wait.passAfter(steps.formatted(drain.formatted("n2"), "NextState=DOWN n2")));
  }

  @Test
  void gangSchedulingExcusesARunningJobOnlyOnANewNode() throws IOException {
    String steps = "conf PreemptMode=SUSPEND,GANG;b = bob sbatch x;event join n0 Sockets=1;";
    String job = "a = bob sbatch x";
    Results runs = new Results("26.05", STATES + "SUSPENDED|n0|None", STATES + "RUNNING|n0|None");
    assertTrue(runs.passAfter(steps + job));
    assertFalse(runs.passAfter(steps + "root scontrol update PartitionName=main MaxTime=9;" + job));
    assertFalse(
        new Results("26.05", STATES + "SUSPENDED|n1|None", STATES + "RUNNING|n1|None")
            .passAfter(steps + job));
  }

  @Test
  void partitionConfigExcusesAStartOnlyBehindAnExcludedAccount() throws IOException {
    String ahead = ";{b}|PENDING||PartitionConfig";
    Results start =
        new Results(
            "26.05", STATES + "PENDING||Priority" + ahead, STATES + "RUNNING|n1|None" + ahead);
    String steps =
        "root scontrol update PartitionName=main %sAccounts=physics;b = %s x;a = root sbatch x";
    assertTrue(start.passAfter(steps.formatted("Allow", "bob sbatch")));
    assertTrue(start.passAfter(steps.formatted("Deny", "alice sbatch")));
    assertFalse(start.passAfter(steps.formatted("Allow", "alice sbatch")));
    assertFalse(start.passAfter(steps.formatted("Allow", "bob sbatch --ntasks=99")));
  }

  @Test
  void anUnsetDefaultTimeExcusesAStartOnlyIfMaxTimeFits() throws IOException {
    Results start = earlyStart("24.11", "AssocMaxCpuMinutesPerJobLimit");
    String steps =
        "conf PartitionName=long MaxTime=%s;root sacctmgr -i modify user bob set %s"
            + ";a = bob sbatch --partition=long x";
    assertTrue(start.passAfter(steps.formatted("60", "MaxTRESMinsPerJob=cpu=100")));
    assertTrue(start.passAfter(steps.formatted("24:00:00", "GrpTRESMins=cpu=5000000")));
    assertFalse(start.passAfter(steps.formatted("60", "MaxTRESMinsPerJob=cpu=25")));
    assertFalse(start.passAfter(steps.formatted("24:00:00", "MaxTRESMinsPerJob=cpu=100")));
  }

  @Test
  void busyNodesExcuseAStartOnlyWhereTheOptionApplies() throws IOException {
    String first = ";{b}|PENDING||Resources";
    Results start =
        new Results(
            "24.11", STATES + "PENDING||Priority" + first, STATES + "RUNNING|n1|None" + first);
    String steps = "conf SchedulerParameters=bf_busy_nodes;%s;a = bob sbatch x";
    assertTrue(start.passAfter(steps.formatted("")));
    assertFalse(start.passAfter(steps.formatted("conf SchedulerType=sched/builtin")));
    assertFalse(start.passAfter(steps.formatted("conf SelectType=select/linear")));
  }

  @Test
  void aListOfQosMayBeRefusedOnlyForOneOfItsMembers() throws IOException {
    Results refusal =
        new Results("24.11", "Submitted batch job {a}", "stderr: Invalid qos specification");
    String steps =
        "conf AccountingStorageEnforce=%s"
            + ";root sacctmgr -i modify qos %s set Flags=RequiresReservation"
            + ";a = bob sbatch --qos=high,low x";
    assertTrue(refusal.passAfter(steps.formatted("limits", "low")));
    assertFalse(refusal.passAfter(steps.formatted("limits", "normal")));
    assertFalse(refusal.passAfter(steps.formatted("limits,qos", "low")));
  }

  @Test
  void aChangeOfLimitsExcusesNoLostHoldOfAnAdministrator() throws IOException {
    String held = STATES + "PENDING||JobHeld";
    Results hold = new Results("24.11", held + "Admin", held + "User");
    for (String limit : List.of("GrpSubmitJobs=1", "Flags=DenyOnLimit")) {
      String steps =
          "conf AccountingStorageEnforce=limits;a = bob sbatch x;%s scontrol hold {a}"
              + ";root sacctmgr -i modify qos normal set %s";
      assertTrue(hold.passAfter(steps.formatted("bob", limit)));
      assertFalse(hold.passAfter(steps.formatted("root", limit)));
    }
  }

  @Test
  void aSubmitLimitExcusesNoMissedMaxWall() throws IOException {
    String limit = "JOBID|TIME_LIMIT;{a}|";
    String site =
        "conf AccountingStorageEnforce=limits;root sacctmgr -i modify user bob set MaxSubmitJobs=1";
    String job = ";a = bob sbatch x";
    String wall = ";root sacctmgr -i modify user bob set MaxWall=10";
    Results lowered = new Results("24.11", limit + "30:00", limit + "10:00");
    assertTrue(lowered.passAfter(site + job + wall));
    assertFalse(lowered.passAfter(site + wall + job));
    assertFalse(
        new Results("24.11", limit + "10:00", limit + "30:00").passAfter(site + job + wall));
  }

  @Test
  void largerTasksExcuseNoStartBeyondAnyNode() throws IOException {
    Results start = earlyStart("24.11", "BadConstraints");
    String steps = "a = bob sbatch --ntasks=2 x;bob scontrol update JobId={a} CPUsPerTask=";
    assertTrue(start.passAfter(steps + 4));
    assertFalse(start.passAfter(steps + 99));
  }

  @Test
  void maxCpusPerNodeExcusesNoReservationBeyondTheCluster() throws IOException {
    Results created =
        new Results(
            "24.11",
            "stderr: Error creating the reservation: Requested nodes are busy",
            "exit code 0");
    String steps =
        "conf PartitionName=main MaxCPUsPerNode=2"
            + ";root scontrol create ReservationName=one NodeCnt=%d Users=bob";
    assertTrue(created.passAfter(steps.formatted(2)));
    assertFalse(created.passAfter(steps.formatted(4)));
  }

  @Test
  void maxCpusPerNodeExcusesARefusalOnlyBeyondIt() throws IOException {
    Results refusal =
        new Results(
            "24.11",
            "Submitted batch job {a}",
            "stderr: Requested node configuration is not available");
    String steps = "conf PartitionName=main MaxCPUsPerNode=%d;a = bob sbatch --mincpus=%d x";
    assertTrue(refusal.passAfter(steps.formatted(2, 3)));
    assertTrue(refusal.passAfter(steps.formatted(4, 5)));
    assertFalse(refusal.passAfter(steps.formatted(4, 4)));
  }

  @Test
  void aLimitOnMinutesExcusesOnlyTheMinimumTime() throws IOException {
    String limit = "JOBID|TIME_LIMIT;{a}|";
    String steps =
        "root sacctmgr -i modify user bob set MaxTRESMinsPerJob=cpu=100"
            + ";a = bob sbatch --time-min=%d x";
    Results tenMinutes = new Results("26.05", limit + "365-00:00:00", limit + "10:00");
    assertTrue(tenMinutes.passAfter(steps.formatted(10)));
    assertFalse(tenMinutes.passAfter(steps.formatted(40)));
    assertTrue(
        new Results("26.05", limit + "1:30:00", limit + "40:00").passAfter(steps.formatted(40)));
    assertFalse(
        new Results("26.05", limit + "10:00", limit + "UNLIMITED").passAfter(steps.formatted(10)));
  }

  @Test
  void aLimitOnMinutesExcusesAnUpdatedMinimumAndItsEnd() throws IOException {
    String shown = "JOBID|TIME_LIMIT|LENGTH;{a}|";
    Results cut = new Results("26.05", shown + "365-00:00:00|NONE", shown + "40:00|8");
    String steps =
        "root sacctmgr -i modify qos shared set %s;a = bob sbatch x"
            + ";bob scontrol update JobId={a} TimeMin=%d;root squeue";
    assertTrue(cut.passAfter(steps.formatted("MaxTRESMinsPerJob=cpu=100", 40)));
    assertFalse(cut.passAfter(steps.formatted("MaxTRESMinsPerJob=cpu=100", 10)));
    assertFalse(cut.passAfter(steps.formatted("MaxJobs=1", 40)));
  }

  @Test
  void onlyAnUnlimitedJobExcusesItsOwnersUnlimited() throws IOException {
    Results accepted =
        new Results(
            "26.05", "stderr: Access/permission denied for job {a};exit code 1", "exit code 0");
    String steps =
        "conf PartitionName=%s MaxTime=30;a = bob sbatch %s x"
            + ";bob scontrol update JobId={a} TimeLimit=UNLIMITED";
    assertTrue(accepted.passAfter(steps.formatted("short", "")));
    assertFalse(accepted.passAfter(steps.formatted("main", "")));
    assertFalse(accepted.passAfter(steps.formatted("short", "--partition=short")));
    assertFalse(accepted.passAfter(steps.formatted("short", "--time=20")));
  }

  @Test
  void onlyANewPartitionWithoutAccountingExcusesALeftoverError() throws IOException {
    String error = "Resource temporarily unavailable for job {a}";
    Results accepted = new Results("26.05", "stderr: " + error + ";exit code 1", "exit code 0");
    String database = "conf AccountingStorageType=accounting_storage/slurmdbd;";
    assertTrue(accepted.passAfter(refused("Partition=long", error)));
    assertFalse(accepted.passAfter(refused("TimeLimit=5", error)));
    assertFalse(accepted.passAfter(database + refused("Partition=long", error)));
  }

  @Test
  void onlyAUsersUpdateOfAllComponentsExcusesARefusedSiteFactor() throws IOException {
    Results refusal =
        new Results(
            "26.05", "exit code 0", "stderr: Access/permission denied for job {a};exit code 1");
    String steps = "a = bob sbatch %s x;%s scontrol update JobId={a}%s SiteFactor=100";
    assertTrue(refusal.passAfter(steps.formatted("-n1 : -n1", "bob", "")));
    assertFalse(refusal.passAfter(steps.formatted("-n1 : -n1", "bob", "+1")));
    assertFalse(refusal.passAfter(steps.formatted("-n1 : -n1", "operator", "")));
    assertFalse(refusal.passAfter(steps.formatted("-n1", "bob", "")));
  }

  @Test
  void thePurgeExcusesNoHoldOfAnAdministrator() throws IOException {
    String others = ";{a}|FAILED||None";
    Results weaker =
        new Results(
            "22.05",
            "JOBID|STATE|NODELIST|REASON;{b}|PENDING||JobHeldAdmin" + others,
            "JOBID|STATE|NODELIST|REASON;{b}|PENDING||JobHeldUser" + others);
    String steps = "a = bob sbatch x;b = bob sbatch --dependency=afterok:{a} x;";
    assertTrue(weaker.passAfter(steps + "bob scontrol hold {b};root squeue"));
    assertFalse(weaker.passAfter(steps + "root scontrol hold {b};root squeue"));
  }

  @Test
  void aLateRecordExcusesOnlyThePartitionsOfAJobThatNeverRan() throws IOException {
    String steps = "a = bob sbatch --partition=short,long x;bob scancel {a};root sacct";
    String record = "JobID|State|NodeList|Partition;{a}|CANCELLED by 2002|";
    String never = record + "None assigned|";
    assertTrue(new Results("22.05", never + "short", never + "short,long").passAfter(steps));
    assertFalse(new Results("22.05", never + "main", never + "short,long").passAfter(steps));
    assertFalse(
        new Results("22.05", record + "n2|short", record + "n2|short,long").passAfter(steps));
  }

  @Test
  void onlyASecondRestartExcusesARecordWithoutNodes() throws IOException {
    String record = "JobID|NodeList|NNodes;{a}|None assigned|";
    String steps = "a = bob sbatch x;bob scancel {a};event restart controller;%sroot sacct";
    String twice = steps.formatted("event restart controller;");
    assertTrue(new Results("22.05", record + "0", record + "1").passAfter(twice));
    assertFalse(new Results("22.05", record + "1", record + "0").passAfter(twice));
    assertFalse(new Results("22.05", record + "0", record + "1").passAfter(steps.formatted("")));
  }

  @Test
  void linearExcusesOnlyGpusThatSlurmctldLeavesOut() throws IOException {
    String steps = "conf SelectType=select/%s;a = bob sbatch --gres=gpu:2 x;root sacct";
    String none = "JobID|AllocTRES;{a}|cpu=4,mem=2000M,node=1";
    String two = "JobID|AllocTRES;{a}|cpu=4,gres/gpu=2,mem=2000M,node=1";
    assertTrue(new Results("22.05", none, two).passAfter(steps.formatted("linear")));
    assertFalse(new Results("22.05", two, none).passAfter(steps.formatted("linear")));
    assertFalse(new Results("22.05", none, two).passAfter(steps.formatted("cons_tres")));
  }

  @Test
  void linearExcusesNoGpusThatBatonLeavesOut() throws IOException {
    String steps = "conf SelectType=select/linear;conf GresTypes=gpu;a = bob sbatch --gres=gpu:2 x";
    for (List<String> pair :
        List.of(
            List.of("JobId={a} JOB_GRES=gpu:t4:0", "JobId={a} JOB_GRES=gpu:t4:2"),
            List.of(
                "JobId={a} AllocTRES=cpu=4,billing=4",
                "JobId={a} AllocTRES=cpu=4,billing=4,gres/gpu=2"),
            List.of(
                "NodeName=n1 GresUsed=gpu:t4:0(IDX:N/A)", "NodeName=n1 GresUsed=gpu:t4:2(IDX:0-1)"),
            List.of("JobId={a} TRES=cpu=4,billing=4", "JobId={a} TRES=cpu=4,billing=4,gres/gpu=2"),
            List.of("HOME=x", "HOME=x;CUDA_VISIBLE_DEVICES=0,1"))) {
      assertTrue(new Results("24.11", pair.get(0), pair.get(1)).passAfter(steps), pair.get(1));
      assertFalse(new Results("24.11", pair.get(1), pair.get(0)).passAfter(steps), pair.get(1));
    }
  }

  @Test
  void aRestartUnderLinearExcusesOnlyAnotherTypeOfNoGpus() throws IOException {
    String steps =
        "conf SelectType=select/linear;conf GresTypes=gpu;a = bob sbatch -N2 x;%s;b = bob sbatch x";
    String restart = steps.formatted("event restart controller");
    String job = "JobId={b} JOB_GRES=";
    Results total = new Results("22.05", job + "gpu:a100:0,gpu:t4:0", job + "gpu:t4:0");
    assertTrue(total.passAfter(restart));
    assertFalse(total.passAfter(steps.formatted("event wait 1")));
    assertTrue(
        new Results("22.05", job + "gpu:t4:0,gpu:a100:0,gpu:0", job + "gpu:t4:0,gpu:0")
            .passAfter(restart));
    assertFalse(
        new Results("22.05", job + "gpu:a100:0,gpu:t4:2", job + "gpu:a100:0").passAfter(restart));
  }

  @Test
  void allPartitionsExcusesEarlyRecordsAsAListDoes() throws IOException {
    String steps = "conf JobSubmitPlugins=%s;a = bob sbatch x;root %s {a};root sacct -P -D -X";
    String head = "JobID|State|Partition|NodeList;{a}|";
    String cancelled = head + "CANCELLED by 0|%s|None assigned";
    String requeued = head + "REQUEUED|%s|n1";
    Results one =
        new Results("22.05", cancelled.formatted("short"), cancelled.formatted("main,short"));
    Results all =
        new Results("22.05", requeued.formatted("short,main"), requeued.formatted("short"));
    assertTrue(one.passAfter(steps.formatted("all_partitions,require_timelimit", "scancel")));
    assertFalse(one.passAfter(steps.formatted("require_timelimit", "scancel")));
    assertTrue(all.passAfter(steps.formatted("all_partitions", "scontrol requeue")));
    assertFalse(all.passAfter(steps.formatted("require_timelimit", "scontrol requeue")));
  }

  @Test
  void onlyAnUnlimitedJobMayLoseItsTimeAtARequeue() throws IOException {
    String steps = "a = bob sbatch --time=%s x;root scontrol requeue {a};root sacct -P -D -X";
    String run = "JobID|State|Timelimit;{a}|REQUEUED|";
    Results unset = new Results("22.05", run + "Partition_Limit", run + "UNLIMITED");
    assertTrue(unset.passAfter(steps.formatted("0")));
    assertTrue(unset.passAfter(steps.formatted("UNLIMITED")));
    assertFalse(unset.passAfter(steps.formatted("10")));
  }

  @Test
  void aLiftedMaxWallExcusesOnlyMoreTime() throws IOException {
    String steps =
        "conf AccountingStorageEnforce=limits;root scontrol update PartitionName=main QOS=shared"
            + ";root sacctmgr -i modify qos shared set MaxWall=30;a = bob sbatch --hold x;%s";
    String limit = "JOBID|STATE|TIME_LIMIT;{a}|PENDING|";
    Results more = new Results("24.11", limit + "30:00", limit + "UNLIMITED");
    Results less = new Results("24.11", limit + "30:00", limit + "10:00");
    assertTrue(more.passAfter(steps.formatted("event reconfigure")));
    assertFalse(more.passAfter(steps.formatted("")));
    assertFalse(less.passAfter(steps.formatted("event reconfigure")));
  }

  @Test
  void aSuspendedJobsMemoryExcusesOnlyAnotherNode() throws IOException {
    String steps =
        "conf SelectType=select/linear;conf SelectTypeParameters=CR_Memory"
            + ";a = bob sbatch x;root scontrol suspend {a};b = bob sbatch x;root squeue";
    String paused = STATES + "SUSPENDED|n3|None;{b}|";
    String running = STATES + "RUNNING|n2|None;{b}|";
    String there = "RUNNING|n3|None";
    assertTrue(new Results("22.05", paused + there, paused + "RUNNING|n1|None").passAfter(steps));
    assertFalse(
        new Results("22.05", paused + there, paused + "PENDING||Resources").passAfter(steps));
    assertFalse(
        new Results("22.05", running + there, running + "RUNNING|n1|None").passAfter(steps));
  }

  @Test
  void onlyAnArraysRunningTasksExcuseARefusedUpdateOfGres() throws IOException {
    Results refusal =
        new Results(
            "22.05",
            "exit code 0",
            "stderr: {a}_0: Job is no longer pending execution;exit code 1");
    String steps = "a = bob sbatch %s x;bob scontrol update JobId={a} Gres=gpu:1";
    assertTrue(refusal.passAfter(steps.formatted("--array=0-3")));
    assertFalse(refusal.passAfter(steps.formatted("")));
  }

  @Test
  void onlyAnUnlimitedJobExcusesAUsersIncrement() throws IOException {
    Results accepted =
        new Results(
            "22.05", "stderr: Access/permission denied for job {a};exit code 1", "exit code 0");
    String steps = "%s;a = bob sbatch %s x;bob scontrol update JobId={a} TimeLimit+=5";
    String main = "conf PartitionName=main Nodes=ALL";
    assertTrue(accepted.passAfter(steps.formatted(main, "")));
    assertFalse(accepted.passAfter(steps.formatted(main, "--time=20")));
    assertFalse(accepted.passAfter(steps.formatted(main, "--partition=short")));
    assertFalse(accepted.passAfter(steps.formatted(main + " DefaultTime=10", "")));
  }

  @Test
  void aRestoredReservationOfCoresExcusesNoCoreOfAJob() throws IOException {
    assertFalse(
        new Results("26.05", "{a}: CPU_IDs=1", "{a}: CPU_IDs=6")
            .passAfter(
                "conf SelectTypeParameters=CR_CPU;conf NodeName=n1 ThreadsPerCore=2 RealMemory=2000;"
                    + "root scontrol create ReservationName=one CoreCnt=2 Users=bob;"
                    + "event reconfigure;a = alice sbatch x"));
  }

  @Test
  void aStepsTimeLimitLeavesItsJobUnlimited() throws IOException {
    Results refusals =
        new Results(
            "26.05",
            "stderr: Access/permission denied for job {b};exit code 1",
            "stderr: scontrol: error: Cannot increment/decrement TimeLimit when set to UNLIMITED.;"
                + "exit code 1");
    String steps =
        "a = bob sbatch --time=10 x;b = bob sbatch x;root scontrol update %s TimeLimit=10;"
            + "bob scontrol update JobId={b} TimeLimit+=5";
    assertTrue(refusals.passAfter(steps.formatted("StepId={b}.0")));
    assertFalse(refusals.passAfter(steps.formatted("JobId={b}")));
  }

  @Test
  void onlyAnUnlimitedJobExcusesARefusedIncrement() throws IOException {
    String error = "Cannot increment/decrement TimeLimit when set to UNLIMITED.";
    Results refusal =
        new Results("26.05", "exit code 0", "stderr: scontrol: error: " + error + ";exit code 1");
    String steps = "a = bob sbatch %s x;root scontrol update JobId={a} TimeLimit%s=5";
    assertTrue(refusal.passAfter(steps.formatted("--array=5", "+")));
    assertTrue(refusal.passAfter(steps.formatted("", "-")));
    assertFalse(refusal.passAfter(steps.formatted("--time=20", "+")));
    assertFalse(refusal.passAfter(steps.formatted("--partition=short", "+")));
    String inShort = steps.formatted("--partition=short", "-");
    assertTrue(refusal.passAfter("conf PartitionName=short Nodes=n1;" + inShort));
    assertFalse(refusal.passAfter("conf PartitionName=short MaxTime=30;" + inShort));
    String limited = "conf PartitionName=main MaxTime=60;";
    assertTrue(refusal.passAfter(limited + "conf PartitionName=short Nodes=n1;" + inShort));
    assertFalse(refusal.passAfter(limited + "conf PartitionName=long Nodes=n1;" + inShort));
  }

  @Test
  void onlyComponentsThatCannotRunExcuseAStartBehindThem() throws IOException {
    String ahead = "JOBID|STATE|NODELIST|REASON;{a}+1|PENDING||Resources;{b}|";
    Results start = new Results("24.11", ahead + "PENDING||Priority", ahead + "RUNNING|n1|None");
    String jobs = "a = alice sbatch --ntasks=1 : --ntasks=%d x;b = bob sbatch x;";
    String groups = jobs.formatted(1) + "root scontrol update PartitionName=main AllowGroups=";
    assertTrue(start.passAfter(groups + "bob,users"));
    assertFalse(start.passAfter(groups + "alice"));
    String down = "root scontrol update NodeName=n3 State=DOWN;c = bob sbatch x;";
    String busy = ahead.replace("{a}+1", "{c}|RUNNING|n2|None;{a}+1");
    Results beside = new Results("24.11", busy + "PENDING||Priority", busy + "RUNNING|n1|None");
    assertTrue(beside.passAfter(down + jobs.formatted(9) + "root squeue"));
    assertFalse(beside.passAfter(down + jobs.formatted(2) + "root squeue"));
  }

  @Test
  void aRevokedLaunchExcusesOnlyAJobThatCannotFailByItself() throws IOException {
    Results running =
        new Results("22.05", STATES + "FAILED|n1|NonZeroExitCode", STATES + "RUNNING|n1|None");
    String steps =
        "a = bob sbatch programs/%s;bob scontrol requeue {a};root scontrol update JobId={a} %s";
    assertTrue(running.passAfter(steps.formatted("stay", "StartTime=now")));
    assertFalse(running.passAfter(steps.formatted("brief 1", "StartTime=now")));
    assertFalse(running.passAfter(steps.formatted("stay", "Comment=one")));
  }

  @Test
  void onlyAnEndedJobUnderBasicPriorityExcusesSpentRunMinutes() throws IOException {
    String steps =
        "conf AccountingStorageEnforce=limits;conf PriorityType=priority/%s"
            + ";root scontrol update PartitionName=main QOS=shared"
            + ";root sacctmgr -i modify qos %s set GrpTRESRunMins=cpu=100"
            + ";a = bob sbatch x;b = bob sbatch x;root squeue";
    String waits = ";{b}|PENDING||QOSGrpCPURunMinutesLimit";
    String runs = ";{b}|RUNNING|n1|None";
    String ended = STATES + "COMPLETED|n1|None";
    String running = STATES + "RUNNING|n1|None";
    Results start = new Results("24.11", ended + waits, ended + runs);
    assertTrue(start.passAfter(steps.formatted("basic", "shared")));
    assertFalse(start.passAfter(steps.formatted("multifactor", "shared")));
    assertFalse(start.passAfter(steps.formatted("basic", "normal")));
    assertFalse(
        new Results("24.11", running + waits, running + runs)
            .passAfter(steps.formatted("basic", "shared")));
  }

  @Test
  void aCutToTimeMinExcusesOnlyTheOwnersDecrease() throws IOException {
    Results accepted =
        new Results(
            "24.11", "stderr: Access/permission denied for job {a};exit code 1", "exit code 0");
    String steps = "a = bob sbatch %s x;%s scontrol update JobId={a} TimeLimit=%d";
    assertTrue(accepted.passAfter(steps.formatted("--time-min=10 --time=30", "bob", 20)));
    assertTrue(accepted.passAfter(steps.formatted("--time-min=40 --time=90", "bob", 60)));
    assertFalse(accepted.passAfter(steps.formatted("--time-min=10 --time=30", "bob", 31)));
    assertFalse(accepted.passAfter(steps.formatted("--time-min=10 --time=20", "bob", 30)));
    assertFalse(accepted.passAfter(steps.formatted("--time-min=10 --time=30", "alice", 20)));
    assertFalse(accepted.passAfter(steps.formatted("--time=30", "bob", 20)));
  }

  @Test
  void aRemovedQosExcusesOnlyTheTimeOfAJobThatWasStillHeld() throws IOException {
    String times = "JOBID|STATE|TIME_LIMIT;{a}|RUNNING|";
    Results longer = new Results("24.11", times + "30:00", times + "UNLIMITED");
    String steps =
        "conf AccountingStorageEnforce=limits;root scontrol update PartitionName=main QOS=shared"
            + ";root sacctmgr -i modify qos shared set MaxWall=30;a = bob sbatch --hold x;%s;%s";
    String release = "root scontrol release {a}";
    assertTrue(longer.passAfter(steps.formatted("event reconfigure", release)));
    assertFalse(longer.passAfter(steps.formatted(release, "event reconfigure")));
  }

  @Test
  void onlyAHeterogeneousJobExcusesAReleasedJobWithoutAReason() throws IOException {
    String job = "JobId={b} JobName=x;   JobState=PENDING Reason=";
    Results named = new Results("24.11", job + "None", job + "Priority");
    String steps =
        "a = bob sbatch %s x;b = bob sbatch x;root scontrol release {b};root scontrol show job {b}";
    assertTrue(named.passAfter(steps.formatted("-n1 : -n1")));
    assertFalse(named.passAfter(steps.formatted("-n1")));
  }

  @Test
  void onlyARefusedComponentExcusesAnExtraJob() throws IOException {
    Results extra = new Results("26.05", "JOBID|PARTITION;j...|main", "JOBID|PARTITION");
    String steps =
        "conf AccountingStorageEnforce=limits;root sacctmgr -i modify qos low set MaxJobs=0"
            + ";a = bob srun %s;root squeue";
    assertTrue(extra.passAfter(steps.formatted("-n1 : -n1 x (refused)")));
    assertFalse(extra.passAfter(steps.formatted("-n1 : -n1 x")));
    assertFalse(extra.passAfter(steps.formatted("-n1 x (refused)")));
  }

  @Test
  void aRefusedComponentExcusesNoOtherLostJob() throws IOException {
    String limit = "root sacctmgr -i modify qos normal set MaxTRESPerJob=mem=1000;";
    String refused = "c = alice programs/in-background srun --hold -n1 : -n2 x (refused);";
    String steps = "conf AccountingStorageEnforce=limits;%sbob srun --jobid={a} x;root squeue";
    Results pending = new Results("26.05", "JOBID|STATE;j...|PENDING", "JOBID|STATE");
    assertTrue(pending.passAfter(steps.formatted(limit + refused)));
    assertFalse(pending.passAfter(steps.formatted(refused + limit)));
    assertFalse(pending.passAfter(steps.formatted(limit + refused + "bob sbatch x;")));
    Results running = new Results("26.05", "JOBID|STATE;j...|RUNNING", "JOBID|STATE");
    assertFalse(running.passAfter(steps.formatted(limit + refused)));
  }

  @Test
  void aForgottenMaxMemPerCpuExcusesMoreCpusOnlyForMuchMemory() throws IOException {
    String job = "JobId={a} JobName=x;   MinCPUsNode=";
    Results more = new Results("22.05", job + "1", job + "4");
    String steps =
        "conf DefMemPerCPU=%s;root scontrol update PartitionName=main MaxMemPerCPU=500"
            + ";event restart controller;a = alice sbatch %s x;b = bob sbatch --mem=1G x";
    assertTrue(more.passAfter(steps.formatted("100", "--mem=1G")));
    assertTrue(more.passAfter(steps.formatted("", "--time=60")));
    assertFalse(more.passAfter(steps.formatted("100", "--time=60")));
    assertFalse(more.passAfter(steps.formatted(";conf DefMemPerNode=500", "--time=60")));
  }

  @Test
  void aRebootExcusesAnotherOrderOnlyOfAWideJobAndAnother() throws IOException {
    String header = "ARRAY_JOB_ID|PARTITION;";
    Results order =
        new Results("24.11", header + "{c}|main;{d}|main", header + "{d}|main;{c}|main");
    String steps =
        "b = bob sbatch --nodes=2 x;c = bob sbatch %s x;d = bob sbatch %s x"
            + ";event reboot n1;root squeue";
    assertTrue(order.passAfter(steps.formatted("--nodes=2", "--kill-on-invalid-dep=yes")));
    assertFalse(order.passAfter(steps.formatted("--nodes=1", "--time=5")));
    assertFalse(order.passAfter(steps.formatted("--nodes=2", "--begin=now+1hour")));
    assertTrue(order.passAfter(steps.formatted("--nodes=1", "--nodes=2-3")));
    assertFalse(order.passAfter(steps.formatted("--nodes=2", "--nice=5")));
  }

  @Test
  void secondsExcuseTheOrderOfAccountedJobsButNotOfTheirSteps() throws IOException {
    String steps = "a = bob sbatch %s x;b = bob sbatch x;root sacct -P";
    String lines = "JobID|State;%s|RUNNING;%s|RUNNING";
    Results jobs =
        new Results("24.11", lines.formatted("{b}", "{a}_1"), lines.formatted("{a}_1", "{b}"));
    Results parts =
        new Results(
            "24.11", lines.formatted("{b}.batch", "{b}.0"), lines.formatted("{b}.0", "{b}.batch"));
    assertTrue(jobs.passAfter(steps.formatted("--array=1")));
    assertFalse(jobs.passAfter(steps.formatted("")));
    assertFalse(parts.passAfter(steps.formatted("--array=1")));
  }

  @Test
  void onlyARunningJobExcusesComponentsThatStartBeyondALimitOnJobs() throws IOException {
    String steps =
        "conf AccountingStorageEnforce=limits;"
            + "root sacctmgr -i modify qos normal set MaxJobsPerAccount=2;"
            + "b = bob sbatch x;a = bob sbatch -n1 : -n1 x";
    String started = "JOBID|STATE|NODELIST|REASON;{a}+0|RUNNING|n1|None;{a}+1|RUNNING|n2|None";
    String waits = "JOBID|STATE|NODELIST|REASON;{a}+0|PENDING||Resources;{a}+1|PENDING||";
    String other = "JOBID|STATE|NODELIST|REASON;{b}|RUNNING|n3|None";
    assertTrue(new Results("26.05", started, waits + "MaxJobsPerAccount").passAfter(steps, other));
    assertFalse(new Results("26.05", started, waits + "MaxJobsPerAccount").passAfter(steps));
    assertFalse(new Results("26.05", started, waits + "Resources").passAfter(steps, other));
    assertFalse(new Results("25.11", started, waits + "MaxJobsPerAccount").passAfter(steps, other));
  }

  @Test
  void onlyAHeterogeneousJobMayGetJustItsTimeMinFrom2505() throws IOException {
    String shown = "JobId={a};   TimeLimit=";
    String steps = "a = bob sbatch --time-min=40 %s x;root scontrol show job {a}";
    Results longer = new Results("26.05", shown + "00:40:00", shown + "01:00:00");
    assertTrue(longer.passAfter(steps.formatted("-n1 : -n1")));
    assertFalse(longer.passAfter(steps.formatted("-n1")));
    Results shorter = new Results("26.05", shown + "00:40:00", shown + "00:30:00");
    assertFalse(shorter.passAfter(steps.formatted("-n1 : -n1")));
  }

  @Test
  void aNewMaxWallExcusesAStartOnlyIfItsMinutesFit() throws IOException {
    String steps =
        "root scontrol update PartitionName=main QOS=shared;"
            + "root sacctmgr -i modify qos shared set MaxTRESMinsPerJob=cpu=25;a = bob sbatch %s;"
            + "root sacctmgr -i modify qos shared set MaxWall=%d";
    Results start = earlyStart("23.11", "QOSMaxCpuMinutesPerJobLimit");
    assertTrue(start.passAfter(steps.formatted("x", 10)));
    assertFalse(start.passAfter(steps.formatted("x", 30)));
    assertFalse(start.passAfter(steps.formatted("--ntasks=3 x", 10)));
  }

  @Test
  void aRestartExcusesAnUnfinishedRequeueOnlyOfAJobThatHadEnded() throws IOException {
    Results requeue =
        new Results("24.11", STATES + "COMPLETING|n2|None", STATES + "PENDING||BeginTime");
    String steps = "a = bob sbatch x;b = bob sbatch x;bob scancel {%s};%s;bob scontrol requeue {a}";
    assertTrue(requeue.passAfter(steps.formatted("a", "event reconfigure")));
    assertFalse(requeue.passAfter(steps.formatted("b", "event reconfigure")));
    assertFalse(requeue.passAfter(steps.formatted("a", "event wait 2")));
  }

  @Test
  void gpusPerSocketExcuseAStartOnlyForSeveralTasks() throws IOException {
    Results start = earlyStart("26.05", "Resources");
    String steps =
        "conf NodeName=n1 Port=6821 Sockets=2 Gres=gpu:a100:2"
            + ";a = bob sbatch --ntasks=%d --gpus-per-socket=2 x";
    assertTrue(start.passAfter(steps.formatted(2)));
    assertFalse(start.passAfter(steps.formatted(1)));
  }

  @Test
  void onlyTheFullSizeFactorShowsAnOverflow() throws IOException {
    String size = "JOBID|JOBSIZE;{a}|";
    String steps = "conf PriorityFavorSmall=%s;conf PriorityWeightJobSize=%d;a = bob sbatch x";
    Results smaller = new Results("24.11", size + "1000", size + "167");
    assertTrue(smaller.passAfter(steps.formatted("YES", 1000)));
    assertFalse(smaller.passAfter(steps.formatted("YES", 10000)));
    assertFalse(smaller.passAfter(steps.formatted("NO", 1000)));
  }

  @Test
  void onlyAnOversizedJobInFrontExcusesAnotherRefusalOfImmediate() throws IOException {
    String error = "stderr: srun: error: Unable to allocate resources: ";
    Results refusals =
        new Results(
            "24.11",
            error + "Immediate execution impossible, insufficient priority",
            error + "Requested partition configuration not available now");
    String steps =
        "conf PriorityFavorSmall=YES;conf PriorityWeightJobSize=1000"
            + ";a = bob sbatch --ntasks=%d x;bob srun --immediate x";
    assertTrue(refusals.passAfter(steps.formatted(16)));
    assertFalse(refusals.passAfter(steps.formatted(2)));
  }

  @Test
  void onlyMoreCpusThanTheSiteHasExcuseALowerPriority() throws IOException {
    String job = "JobId={a} JobName=x;   Priority=";
    Results priority = new Results("26.05", job + "10010", job + "10");
    String steps =
        "conf PriorityFavorSmall=YES;conf PriorityWeightJobSize=10000"
            + ";conf NodeName=n1 Sockets=1 CoresPerSocket=2 ThreadsPerCore=%d"
            + ";conf NodeName=n[2-3] CPUs=4;%s = bob sbatch --nodes=4 --cpus-per-task=3 x";
    assertTrue(priority.passAfter(steps.formatted(1, "a")));
    assertFalse(priority.passAfter(steps.formatted(2, "a")));
    assertFalse(priority.passAfter(steps.formatted(1, "b")));
  }

  @Test
  void onlyAWaitingOversizedJobExcusesAnImmediateStart() throws IOException {
    Results start =
        new Results(
            "26.05",
            "salloc: error: Unable to allocate resources: Immediate execution impossible,"
                + " insufficient priority;exit code 1",
            "exit code 0");
    String steps =
        "conf PriorityFavorSmall=YES;conf PriorityWeightJobSize=1000"
            + ";a = bob sbatch --ntasks=%d x;b = bob salloc --immediate";
    assertTrue(start.passAfter(steps.formatted(13), STATES + "PENDING||PartitionConfig"));
    assertFalse(start.passAfter(steps.formatted(12), STATES + "PENDING||PartitionConfig"));
    assertFalse(start.passAfter(steps.formatted(13), STATES + "CANCELLED||PartitionConfig"));
  }

  @Test
  void onlyAnUnfitJobOfAHigherTierExcusesAnEarlierGrant() throws IOException {
    String steps =
        "conf PartitionName=long Nodes=n2 PriorityTier=3;a = bob sbatch --partition=%s x;b = bob %s";
    String unfit = STATES + "PENDING||BadConstraints";
    String salloc = "programs/in-background salloc --no-shell";
    Results grant =
        new Results("26.05", "Waits like batch job {b}", "salloc: Granted job allocation {b}");
    assertTrue(grant.passAfter(steps.formatted("long", salloc), unfit));
    assertFalse(grant.passAfter(steps.formatted("short", salloc), unfit));
    assertFalse(grant.passAfter(steps.formatted("long", salloc + " --partition=long"), unfit));
    assertFalse(grant.passAfter(steps.formatted("long", salloc), STATES + "PENDING||Resources"));
    Results start =
        new Results(
            "26.05",
            "salloc: error: Immediate execution impossible, insufficient priority;exit code 1",
            "exit code 0");
    assertTrue(start.passAfter(steps.formatted("long", "salloc --immediate"), unfit));
    assertFalse(start.passAfter(steps.formatted("short", "salloc --immediate"), unfit));
  }

  @Test
  void onlyAnExcludedJobAtALimitExcusesARefusalForPriority() throws IOException {
    Results refusals =
        new Results(
            "26.05",
            "salloc: error: Job submit/allocate failed: Requested partition configuration not"
                + " available now",
            "salloc: error: Immediate execution impossible, insufficient priority");
    String steps =
        "conf PartitionName=main AllowGroups=%s;root sacctmgr -i modify qos normal set"
            + " MaxTRESPerUser=mem=1000;a = alice sbatch x;b = alice salloc --immediate";
    String limited = STATES + "PENDING||QOSMaxMemoryPerUser";
    assertTrue(refusals.passAfter(steps.formatted("bob,users"), limited));
    assertFalse(refusals.passAfter(steps.formatted("ALL"), limited));
    assertFalse(refusals.passAfter(steps.formatted("bob,users"), STATES + "PENDING||Resources"));
  }

  @Test
  void onlyAReplaceableNodeMayLeaveItsReservationAtAReboot() throws IOException {
    String node = "NodeName=n2 Arch=x;   State=DOWN+DRAIN+REBOOT_ISSUED";
    Results state = new Results("26.05", node + "+RESERVED", node);
    String steps = "root scontrol create ReservationName=one %s;root scontrol reboot ASAP n2";
    assertTrue(state.passAfter(steps.formatted("NodeCnt=1")));
    assertFalse(state.passAfter(steps.formatted("Nodes=n2")));
    assertFalse(state.passAfter(steps.formatted("NodeCnt=1 Flags=STATIC_ALLOC")));
  }

  @Test
  void aShrinkExcusesOnlyABillingOfAllCpusInTheNextRun() throws IOException {
    String run = "JobID|AllocTRES;{a}|billing=%d,cpu=2,node=2";
    String steps = "a = bob sbatch --nodes=2 x;%sbob scontrol requeue {a}";
    String shrunk = steps.formatted("root scontrol update JobId={a} NumNodes=1;");
    Results billing = new Results("26.05", run.formatted(1), run.formatted(2));
    assertTrue(billing.passAfter(shrunk));
    assertFalse(billing.passAfter(steps.formatted("")));
    assertFalse(new Results("26.05", run.formatted(1), run.formatted(3)).passAfter(shrunk));
  }

  @Test
  void newGpusExcuseFewerNodesOnlyAfterAnotherUpdate() throws IOException {
    String ours = STATES + "RUNNING|n[1-2]|None";
    String theirs = STATES + "RUNNING|n1|None";
    String steps =
        "a = bob sbatch --ntasks=3 --gpus-per-task=1 x;root scontrol update JobId={a} Gres=gpu:2";
    String released = steps + ";bob scontrol release {a}";
    assertTrue(new Results("24.11", theirs, ours).passAfter(released));
    assertFalse(new Results("24.11", theirs, ours).passAfter(steps));
    assertFalse(new Results("26.05", theirs, ours).passAfter(released));
  }

  @Test
  void onlyABarredUpdateExcusesMoreNodesAfterARestart() throws IOException {
    String job = "JobId={a} JobName=x;   JobState=PENDING NumNodes=";
    Results fewer = new Results("24.11", job + "3", job + "2-2");
    String restart = ";event restart controller";
    String barred = refused("NumNodes=2", "Requested partition configuration not available now");
    assertTrue(fewer.passAfter(barred + restart));
    assertFalse(fewer.passAfter(barred));
    assertFalse(
        fewer.passAfter("a = bob sbatch x;bob scontrol update JobId={a} NumNodes=2" + restart));
  }

  @Test
  void onlyAJobWithAnExcludedAccountExcusesAnotherNode() throws IOException {
    String jobs = STATES + "PENDING||%s;{b}|RUNNING|%s|None";
    String steps =
        "conf PartitionName=short DenyAccounts=arts;a = bob sbatch -p short x;b = bob sbatch x";
    String excluded = "Job's account not permitted to use this partition";
    assertTrue(
        new Results("22.05", jobs.formatted(excluded, "n2"), jobs.formatted(excluded, "n1"))
            .passAfter(steps));
    assertFalse(
        new Results("22.05", jobs.formatted("Resources", "n2"), jobs.formatted("Resources", "n1"))
            .passAfter(steps));
  }

  @Test
  void aNodeMayLackItsOwnerOnlyFromAnUpdateUntilARestart() throws IOException {
    String node = "NodeName=n1 Arch=x86_64;   CPUAlloc=1 Owner=";
    Results owner = new Results("22.05", node + "N/A", node + "alice(2001)");
    String job = "a = alice sbatch x";
    String update = "root scontrol update PartitionName=main ExclusiveUser=YES";
    assertTrue(owner.passAfter(job + ";" + update));
    assertFalse(owner.passAfter(update + ";" + job));
    assertFalse(owner.passAfter(job + ";" + update + ";event restart controller"));
  }

  @Test
  void onlyARangeExcusesAnotherErrorAboutBlocks() throws IOException {
    String failed = "salloc: error: Job submit/allocate failed: ";
    Results error =
        new Results(
            "26.05",
            failed + "Insufficient resources in topology unit",
            failed + "No suitable topology unit found");
    String steps = "conf TopologyPlugin=topology/block;bob salloc --immediate --nodes=%s 2>&1";
    assertTrue(error.passAfter(steps.formatted("2-3")));
    assertFalse(error.passAfter(steps.formatted("2")));
  }

  @Test
  void onlyARefusedUpdateExcusesTooManyTasksForThePartition() throws IOException {
    String waits = STATES + "PENDING||";
    Results reason = new Results("26.05", waits + "PartitionConfig", waits + "Resources");
    assertTrue(reason.passAfter(refused("TasksPerNode=9", "Access/permission denied")));
    assertFalse(reason.passAfter("a = bob sbatch x;root scontrol update JobId={a} TasksPerNode=9"));
  }

  @Test
  void onlyAHeterogeneousStepExcusesAnotherDistribution() throws IOException {
    Results variable =
        new Results("26.05", "SLURM_DISTRIBUTION=block", "SLURM_DISTRIBUTION=cyclic");
    assertTrue(variable.passAfter("bob srun --ntasks=1 : --ntasks=2 x"));
    assertFalse(variable.passAfter("bob srun --ntasks=2 x"));
  }

  @Test
  void onlyAWaitingHeterogeneousJobExcusesALaterJobsReason() throws IOException {
    String job = "JobId={b} JobName=x;   JobState=PENDING Reason=";
    Results reason = new Results("24.11", job + "Resources", job + "Priority");
    String steps = "a = bob sbatch -n1 : -n2 x;b = bob sbatch x;root scontrol show job {b}";
    String queue = "JOBID|STATE|NODELIST|REASON;{a}+1|";
    assertTrue(reason.passAfter(steps, queue + "PENDING||Resources"));
    assertFalse(reason.passAfter(steps, queue + "RUNNING|n1|None"));
  }

  @Test
  void onlyAnEarlierGpuJobExcusesAMissingDefault() throws IOException {
    String plain = "JobId={b} JobName=x;   JobState=PENDING";
    String job = plain + ";   TresPerJob=gres/gpu:1";
    Results cpus = new Results("24.11", job, job + ";   CpusPerTres=gpu:2");
    String earlier = "a = bob sbatch --gpus=1 x;";
    String update = "root scontrol update PartitionName=main JobDefaults=DefCpuPerGPU=2;";
    String later = "b = bob sbatch --gpus=1 x";
    assertTrue(cpus.passAfter(earlier + update + later));
    assertFalse(cpus.passAfter(update + later));
    Results noGpus = new Results("24.11", plain, plain + ";   CpusPerTres=gpu:2");
    assertFalse(noGpus.passAfter(earlier + update + "b = bob sbatch x"));
  }

  @Test
  void onlyTwoRestartsExcuseTheCpusOfAJobThatNeverRan() throws IOException {
    String record = "JobID|State|AllocTRES|NodeList;{a}|CANCELLED|%s|None assigned";
    Results cpus =
        new Results("24.11", record.formatted("billing=1,cpu=1,mem=100M"), record.formatted(""));
    String steps = "a = bob sbatch x;bob scancel {a};%sroot sacct -P";
    assertTrue(cpus.passAfter(steps.formatted("event restart controller;".repeat(2))));
    assertFalse(cpus.passAfter(steps.formatted("event restart controller;")));
  }

  @Test
  void aStepCountsAsStartedIfItsProgramFailsAsTold() throws IOException {
    String busy =
        "stderr: srun: error: Unable to create step for job j...: Requested nodes are busy";
    Results step = new Results("24.11", busy + ";exit code 1", "exit code 2");
    String steps = "bob salloc srun --exclude=n1 --cpus-per-task=1 programs/brief ";
    assertTrue(step.passAfter(steps + 2));
    assertFalse(step.passAfter(steps + 0));
  }

  @Test
  void onlyANodeWithoutItsLabelEndsASessionAfterAReconfiguration() throws IOException {
    String steps = "conf MCSParameters=enforced,select,privatedata;a = bob sbatch x;%s";
    String label = "NodeName=n2 MCS_label=";
    Results forgotten = new Results("24.11", label + "N/A", label + "bob");
    assertTrue(forgotten.passAfter(steps.formatted("event reconfigure;root scontrol show node")));
    assertFalse(forgotten.passAfter(steps.formatted("root scontrol show node")));
    Results otherNode =
        new Results("24.11", STATES + "RUNNING|n1|None", STATES + "RUNNING|n2|None");
    assertFalse(otherNode.passAfter(steps.formatted("event reconfigure")));
  }

  @Test
  void onlyATaskWithSeveralPartitionsInheritsATimeLimit() throws IOException {
    String table = "JOBID|TIME_LIMIT;%s|%s";
    Results task =
        new Results(
            "24.11", table.formatted("{a}_3", "30:00"), table.formatted("{a}_3", "UNLIMITED"));
    Results job =
        new Results("24.11", table.formatted("{b}", "30:00"), table.formatted("{b}", "UNLIMITED"));
    String steps = "conf PartitionName=long MaxTime=30;a = bob sbatch --array=1-3 %s x";
    assertTrue(task.passAfter(steps.formatted("--partition=long,main")));
    assertFalse(task.passAfter(steps.formatted("--partition=long")));
    assertFalse(task.passAfter(steps.formatted("--partition=long,main --time=30")));
    assertFalse(job.passAfter(steps.formatted("--partition=long,main")));
    String update = ";root scontrol update JobId={a} TimeLimit=30";
    assertFalse(task.passAfter(steps.formatted("--partition=long,main") + update));
  }

  @Test
  void aNiceValueExcusesAnotherOrderOnlyAfterARestart() throws IOException {
    Results order =
        new Results(
            "24.11", "JOBID|PARTITION;{a}|main;{b}|main", "JOBID|PARTITION;{b}|main;{a}|main");
    String steps = "a = bob sbatch --nice=100 x;%s;b = bob sbatch x;root squeue -a -S -p,i -o x";
    assertTrue(order.passAfter(steps.formatted("event restart controller")));
    assertFalse(order.passAfter(steps.formatted("event wait 2")));
    assertTrue(order.passAfter(steps.formatted("event reconfigure")));
    Results old = new Results("22.05", order.theirs(), order.ours());
    assertTrue(old.passAfter(steps.formatted("event restart controller")));
    assertFalse(old.passAfter(steps.formatted("event reconfigure")));
    String held = "a = bob sbatch --nice=100 x;b = bob sbatch -H x;%s;root squeue -a -S -p,i -o x";
    assertTrue(
        order.passAfter(held.formatted("event restart controller;bob scontrol release {b}")));
    assertFalse(
        order.passAfter(held.formatted("bob scontrol release {b};event restart controller")));
  }

  @Test
  void onlyAnAllocationWithoutNodesExcusesARefusalBesideAMagneticReservation() throws IOException {
    String steps =
        "root scontrol create ReservationName=one Flags=MAGNETIC;"
            + "a = bob salloc --no-shell --immediate 2>&1";
    String granted = "salloc: Nodes %s are ready for job;exit code 0";
    String busy =
        "salloc: error: Unable to allocate resources: Requested nodes are busy;exit code 1";
    assertTrue(new Results("26.05", granted.formatted("(null)"), busy).passAfter(steps));
    assertFalse(new Results("26.05", granted.formatted("n1"), busy).passAfter(steps));
  }

  @Test
  void aLastTrialExcusesOnlyALargerMinimumOfAJobThatAwaitsBusyNodes() throws IOException {
    String steps = "b = bob sbatch x;a = bob sbatch --nodes=1-3 --partition=%s x";
    String several = steps.formatted("main,long");
    String idle = STATES + "PENDING||Resources";
    String busy = idle + ";{b}|RUNNING|n1|None";
    assertTrue(pendingSizes("1-3", "2-3").passAfter(several, busy));
    assertTrue(pendingSizes("2-3", "3").passAfter(several, busy));
    assertFalse(pendingSizes("2-3", "3").passAfter(several, idle));
    assertFalse(pendingSizes("1-3", "2-3").passAfter(steps.formatted("main"), busy));
    assertFalse(pendingSizes("2-3", "1-3").passAfter(several, busy));
    assertFalse(pendingSizes("1-2", "2-3").passAfter(several, busy));
    assertFalse(pendingSizes("1-2", "3").passAfter(several, busy));
  }

  private static Results pendingSizes(String theirs, String ours) {
    String table = "JOBID|JobState|NumNodes;{a}|PENDING|";
    return new Results("24.11", table + theirs, table + ours);
  }

  @Test
  void onlyAShrinkUnderGangSchedulingExcusesFewerAllocatedCpus() throws IOException {
    String steps = "conf PreemptMode=%s;a = bob sbatch x;root scontrol update JobId={a} %s";
    String shrink = steps.formatted("GANG", "NumNodes=1");
    String suspended = STATES + "SUSPENDED|n1|None";
    String node = "NodeName=n2 Arch=x86_64;   ";
    Results fewer = new Results("24.11", node + "CPUAlloc=4", node + "CPUAlloc=2");
    Results none = new Results("24.11", node + "AllocTRES=cpu=2", node + "AllocTRES=");
    Results more = new Results("24.11", node + "CPUAlloc=2", node + "CPUAlloc=4");
    assertFalse(more.passAfter(shrink, suspended));
    for (Results cpus : List.of(fewer, none)) {
      assertTrue(cpus.passAfter(shrink, suspended));
      assertFalse(cpus.passAfter(shrink, STATES + "RUNNING|n1|None"));
      assertFalse(cpus.passAfter(shrink + " (refused)", suspended));
      assertFalse(cpus.passAfter(steps.formatted("OFF", "NumNodes=1"), suspended));
      assertFalse(cpus.passAfter(steps.formatted("GANG", "Comment=x"), suspended));
    }
  }

  @Test
  void onlyASuspensionUnderLinearExcusesAllocatedMemory() throws IOException {
    String suspend =
        "conf SelectType=select/linear;conf SelectTypeParameters=CR_Memory;a = bob sbatch x;"
            + "root scontrol suspend {a}";
    String resume = suspend + ";root scontrol resume {a}";
    String node = "NODELIST|PARTITION|ALLOCMEM;n1|main|";
    Results none = new Results("24.11", node + "0", node + "400");
    Results all = new Results("24.11", node + "4000", node + "400");
    assertTrue(none.passAfter(suspend, STATES + "SUSPENDED|n1|None"));
    assertFalse(none.passAfter(resume, STATES + "RUNNING|n1|None"));
    assertTrue(all.passAfter(resume));
    assertFalse(all.passAfter(suspend));
    assertFalse(all.passAfter(resume.replace("linear", "cons_tres")));
    assertFalse(new Results("24.11", node + "400", node + "4000").passAfter(resume));
  }

  @Test
  void aLimitOnCpusExcusesOnlyTheStartOfThePartitionsFirstJob() throws IOException {
    Results start = earlyStart("24.11", "Resources");
    String steps =
        "conf PartitionName=long Nodes=n2 MaxCPUsPerNode=2;b = bob sbatch --partition=%s x;"
            + "a = bob sbatch --partition=long x";
    String queue = "JOBID|STATE|NODELIST|REASON;{b}|RUNNING|n2|None";
    assertTrue(start.passAfter(steps.formatted("main"), queue));
    assertFalse(start.passAfter(steps.formatted("long"), queue));
    assertFalse(start.passAfter(steps.formatted("main")));
  }

  @Test
  void aGrpWallAboveMaxTimeExcusesOnlyAnImmediateStartWithoutTime() throws IOException {
    String steps =
        "conf AccountingStorageEnforce=limits;conf PartitionName=main MaxTime=60;"
            + "root sacctmgr -i modify qos shared set GrpWall=5000000;"
            + "root sacctmgr -i modify user bob set MaxWall=10;a = bob salloc --immediate %s";
    Results results = new Results("22.05", PARTITION_REFUSES, GRANTED);
    assertTrue(results.passAfter(steps.formatted("--no-shell")));
    assertFalse(results.passAfter(steps.formatted("--time=90")));
  }

  @Test
  void onlyAnAssociationsMaxWallExcusesAStartBelowGrpWall() throws IOException {
    String steps =
        "conf AccountingStorageEnforce=limits;root sacctmgr -i modify qos shared set GrpWall=5000000;"
            + "a = bob sbatch %s x;root sacctmgr -i modify %s set MaxWall=30";
    String limit = "JOBID|TIME_LIMIT;{a}|";
    for (Results results :
        List.of(
            earlyStart("24.11", "PartitionTimeLimit"),
            new Results("24.11", limit + "INVALID", limit + "30:00"))) {
      assertTrue(results.passAfter(steps.formatted("--mem=600", "user bob")));
      assertFalse(results.passAfter(steps.formatted("--time=60", "user bob")));
      assertFalse(results.passAfter(steps.formatted("--mem=600", "qos high")));
    }
  }

  @Test
  void onlyDenyOnLimitExcusesATimeFromGroupMinutes() throws IOException {
    String steps =
        "conf AccountingStorageEnforce=limits;a = alice sbatch --hold x;"
            + "root sacctmgr -i modify user alice set GrpTRESMins=cpu=5000000;"
            + "root sacctmgr -i modify qos normal set Flags=";
    String queue = "JOBID|STATE|TIME_LIMIT;{a}|PENDING|";
    String record = "JobID|State|Timelimit;{a}|PENDING|";
    for (Results results :
        List.of(
            new Results("24.11", queue + "UNLIMITED", queue + "INVALID"),
            new Results("24.11", record + "Partition_Limit", record + "3472-05:20:00"))) {
      assertTrue(results.passAfter(steps + "DenyOnLimit,OverPartQOS"));
      assertFalse(results.passAfter(steps + "OverPartQOS"));
    }
  }

  @Test
  void onlyUnallocatedMemoryExcusesARefusalBehindALimitedJob() throws IOException {
    Results refusal =
        new Results(
            "24.11",
            "salloc: Granted job allocation {b};salloc: Nodes n2 are ready for job;exit code 0",
            "salloc: error: Unable to allocate resources: Immediate execution impossible,"
                + " insufficient priority;exit code 1");
    String steps =
        "conf SelectTypeParameters=%s;root sacctmgr -i modify qos shared set MaxTRESPerJob=mem=100;"
            + "a = alice sbatch x;b = alice salloc --no-shell --immediate";
    String queue = STATES + "PENDING||QOSMaxMemoryPerJob";
    assertTrue(refusal.passAfter(steps.formatted("CR_Core"), queue));
    assertFalse(refusal.passAfter(steps.formatted("CR_Core_Memory"), queue));
    assertFalse(refusal.passAfter(steps.formatted("CR_Core"), STATES + "PENDING||Resources"));
  }

  @Test
  void onlyAJobThatSharesNoCoresExcusesItsWaitForResources() throws IOException {
    Results reason =
        new Results(
            "22.05",
            "JOBID|REASON;{b}|Resources",
            "JOBID|REASON;{b}|ReqNodeNotAvail, UnavailableNodes:n2");
    String steps =
        "a = bob sbatch x;root scontrol update NodeName=n2 State=DRAIN;b = bob sbatch x;"
            + "root scontrol update JobId={%s} OverSubscribe=no";
    String queue = STATES + "RUNNING|n3|None";
    assertTrue(reason.passAfter(steps.formatted("b"), queue));
    assertFalse(reason.passAfter(steps.formatted("a"), queue));
    assertFalse(reason.passAfter(steps.formatted("b"), STATES + "COMPLETED|n3|None"));
  }

  @Test
  void onlyARequeuedJobExcusesTheLimitOfItsDeadline() throws IOException {
    String row = "JOBID|STATE|TIME_LIMIT;{a}|%s|%s";
    String steps = "a = bob sbatch --deadline=now+259250seconds x;root scontrol %s {a}";
    for (String state : List.of("PENDING", "RUNNING")) {
      Results limit =
          new Results(
              "22.05", row.formatted(state, "3-00:00:00"), row.formatted(state, "UNLIMITED"));
      assertEquals(state.equals("PENDING"), limit.passAfter(steps.formatted("requeue")));
      assertFalse(limit.passAfter(steps.formatted("hold")));
    }
  }

  @Test
  void onlyARefusedImmediateJobExcusesAJobBeyondTheSubmitLimit() throws IOException {
    Results refusal =
        new Results("24.11", "exit code 0", "stderr: sbatch: error: AssocMaxSubmitJobLimit");
    String steps =
        "conf AccountingStorageEnforce=limits;root sacctmgr -i modify user bob set MaxSubmitJobs=1;"
            + "a = bob salloc --immediate%s;b = bob sbatch x";
    String queue = STATES + "PENDING||Resources";
    assertTrue(refusal.passAfter(steps.formatted(" (refused)"), queue));
    assertFalse(refusal.passAfter(steps.formatted(""), queue));
  }

  @Test
  void onlyAComponentWithoutATimeExcusesItsLimitOnMinutes() throws IOException {
    String limit = "PENDING||AssocGrpCPUMinutesLimit";
    String first = "JOBID|STATE|NODELIST|REASON;{a}+0|" + limit + ";{a}+1|";
    Results reason = new Results("22.05", first + limit, first + "PENDING||Resources");
    String steps =
        "conf PartitionName=short MaxTime=30;"
            + "root sacctmgr -i modify account arts set GrpTRESMins=cpu=5000000;"
            + "a = bob sbatch --ntasks=1 : %s --partition=short x";
    assertTrue(reason.passAfter(steps.formatted("--ntasks=1")));
    assertFalse(reason.passAfter(steps.formatted("--time=10")));
  }

  @Test
  void onlyTooFewTasksExcuseARefusedGpuJob() throws IOException {
    String refused =
        "stderr: sbatch: error: Batch job submission failed: Requested node configuration is not"
            + " available;exit code 1";
    String accepted = "Submitted batch job {a};exit code 0";
    Results refusal = new Results("26.05", refused, accepted);
    String steps = "a = bob sbatch --ntasks=%d --ntasks-per-node=%d --gres=gpu:1 x";
    assertTrue(refusal.passAfter(steps.formatted(1, 2)));
    assertTrue(refusal.passAfter(steps.formatted(3, 5)));
    assertFalse(refusal.passAfter(steps.formatted(2, 2)));
    assertFalse(refusal.passAfter(steps.formatted(4, 4)));
    assertFalse(refusal.passAfter(steps.formatted(3, 2)));
    assertFalse(new Results("24.11", refused, accepted).passAfter(steps.formatted(3, 5)));
  }

  @Test
  void onlyAReservedComponentExcusesAnAllocationThatOvertakesIt() throws IOException {
    Results start =
        new Results(
            "26.05",
            "salloc: error: Unable to allocate resources: Immediate execution impossible,"
                + " insufficient priority;exit code 1",
            "salloc: Granted job allocation {b};salloc: Nodes n1 are ready for job;exit code 0");
    String steps =
        "root scontrol create ReservationName=one Nodes=ALL;a = bob sbatch -n1 : -n1 x;"
            + "b = bob salloc --no-shell --immediate";
    String queue = "JOBID|STATE|NODELIST|REASON;{a}+0|PENDING||";
    assertTrue(start.passAfter(steps, queue + "ReqNodeNotAvail, Reserved for maintenance"));
    assertFalse(start.passAfter(steps, queue + "Resources"));
  }

  @Test
  void anUpdateExcusesOnlyTheOrderOfAPendingJobsPartitions() throws IOException {
    String record = "JobID|State|Partition;{a}|PENDING|";
    String written = record + "main,long,short";
    String steps =
        "conf PartitionName=short PriorityTier=5;a = bob sbatch x;"
            + "root scontrol update JobId={a} %s;root sacct";
    Results sorted = new Results("26.05", written, record + "short,long,main");
    assertTrue(sorted.passAfter(steps.formatted("Comment=x")));
    assertFalse(sorted.passAfter(steps.formatted("TimeLimit=20")));
    assertFalse(
        new Results("26.05", written, record + "short,long,extra")
            .passAfter(steps.formatted("Comment=x")));
  }

  @Test
  void onlyAJobWhoseMaxTimeFitsExcusesAStartBeyondALimitOnMinutes() throws IOException {
    Results start = new Results("26.05", BEYOND_LIMIT, GRANTED);
    String steps =
        "conf NodeName=n1 ThreadsPerCore=%d;conf PartitionName=main MaxTime=30 Default=YES;"
            + "root sacctmgr -i modify qos normal set MaxTRESRunMinsPerUser=cpu=100;"
            + "a = bob salloc --immediate --ntasks=%d 2>&1";
    assertTrue(start.passAfter(steps.formatted(1, 3)));
    assertFalse(start.passAfter(steps.formatted(1, 4)));
    assertFalse(start.passAfter(steps.formatted(2, 3)));
  }

  @Test
  void onlyLostMinutesOfAFirstComponentExcuseARefusalBehindIt() throws IOException {
    Results refusal =
        new Results(
            "24.11",
            GRANTED,
            "salloc: error: Unable to allocate resources: Immediate execution impossible, "
                + "insufficient priority;exit code 1");
    String steps =
        "conf AccountingStorageEnforce=limits;root scontrol update PartitionName=main QOS=shared;"
            + "root sacctmgr -i modify qos shared set GrpTRESRunMins=cpu=100;"
            + "b = bob sbatch --time=90 : --ntasks=2 x;a = bob salloc --immediate 2>&1";
    String limit = "QOSGrpCPURunMinutesLimit";
    String queue = "JOBID|STATE|NODELIST|REASON;{b}+0|PENDING||%s;{b}+1|PENDING||" + limit;
    assertTrue(refusal.passAfter(steps, queue.formatted(limit)));
    assertFalse(refusal.passAfter(steps, queue.formatted("Resources")));
    assertFalse(refusal.passAfter(steps.replace("--time=90", "-n1"), queue.formatted(limit)));
    assertFalse(
        refusal.passAfter(
            "conf PriorityType=priority/multifactor;" + steps, queue.formatted(limit)));
  }

  @Test
  void onlyAYearFromBackfillExcusesARefusalUnderSafe() throws IOException {
    Results refusal = new Results("26.05", GRANTED, BEYOND_LIMIT);
    String steps =
        "conf AccountingStorageEnforce=safe;conf %s;b = bob sbatch x;"
            + "root sacctmgr -i modify account arts set GrpTRESMins=cpu=5000000;"
            + "a = bob salloc --immediate --time=20";
    String queue = "JOBID|STATE|NODELIST|REASON;{b}|RUNNING|n1|None";
    assertTrue(refusal.passAfter(steps.formatted("PartitionName=main"), queue));
    assertFalse(refusal.passAfter(steps.formatted("PartitionName=main MaxTime=30"), queue));
    assertFalse(refusal.passAfter(steps.formatted("SchedulerType=sched/builtin"), queue));
  }

  @Test
  void onlySeparateSwitchesExcuseAGrantOfTasksThatSlurmctldRefuses() throws IOException {
    Results start = new Results("22.05", NEVER_FITS, GRANTED);
    String steps =
        "conf TopologyPlugin=topology/tree;file topology.conf SwitchName=%s;"
            + "a = bob salloc --immediate --ntasks=9 2>&1";
    assertTrue(start.passAfter(steps.formatted("b Nodes=n2")));
    assertFalse(start.passAfter(steps.formatted("top Switches=a,b")));
  }

  @Test
  void anExclusivePartitionExcusesARefusalOnlyIfItComesFirst() throws IOException {
    Results start = new Results("22.05", NEVER_FITS, GRANTED);
    String steps =
        "conf SelectTypeParameters=CR_CPU_Memory;conf DefMemPerCPU=200;"
            + "conf NodeName=n1 Sockets=2 CoresPerSocket=4 ThreadsPerCore=2 RealMemory=2000 Weight=1;"
            + "conf PartitionName=long OverSubscribe=EXCLUSIVE;a = bob salloc --partition=%s 2>&1";
    assertTrue(start.passAfter(steps.formatted("long,main")));
    assertFalse(start.passAfter(steps.formatted("main,long")));
    assertFalse(start.passAfter(steps.formatted("long")));
  }

  @Test
  void onlyAJobInFrontExcusesTheSizeOfAnUpdatedJob() throws IOException {
    Results larger = new Results("22.05", "JOBID|JOBSIZE;{b}|568", "JOBID|JOBSIZE;{b}|1000");
    String steps =
        "conf PriorityWeightJobSize=1000;a = bob sbatch x;b = bob sbatch --exclusive --nodes=3 x;"
            + "root scontrol update JobId={b} Comment=x";
    String behind = STATES + "PENDING||Resources;{b}|PENDING||Priority";
    assertTrue(larger.passAfter(steps, behind));
    assertFalse(larger.passAfter(steps, STATES + "RUNNING|n1|None;{b}|PENDING||Resources"));
    assertFalse(larger.passAfter("conf PriorityFavorSmall=YES;" + steps, behind));
  }

  @Test
  void newPrioritiesExcuseAnotherFirstJobOnlyIfTwoJobsWait() throws IOException {
    String steps =
        "conf PriorityWeightJobSize=1000;conf PartitionName=long OverSubscribe=EXCLUSIVE;"
            + "a = bob sbatch x;b = bob sbatch x;c = bob sbatch --partition=long x;event migrate";
    String queue = STATES + "RUNNING|n2|None;{b}|PENDING||%s;{c}|PENDING||%s";
    String both = queue.formatted("Resources", "Nodes required for job are DOWN");
    String job = "JobId=%s;   JobState=PENDING Reason=%s";
    String first = job.formatted("{b}", "Resources");
    Results overtaken =
        new Results("24.11", first, job.formatted("{b}", "ReqNodeNotAvail,_May_be_reserved"));
    assertTrue(overtaken.passAfter(steps, both));
    assertTrue(overtaken.passAfter(steps.replace("migrate", "restart controller"), both));
    assertFalse(overtaken.passAfter(steps.replace(";event migrate", ""), both));
    assertFalse(overtaken.passAfter(steps, queue.formatted("Resources", "JobHeldUser")));
    assertFalse(
        new Results("24.11", first, job.formatted("{b}", "JobHeldAdmin")).passAfter(steps, both));
    Results ahead =
        new Results(
            "24.11", job.formatted("{c}", "Nodes_required"), job.formatted("{c}", "Resources"));
    assertTrue(ahead.passAfter(steps, both));
    assertFalse(ahead.passAfter(steps, queue.formatted("JobHeldUser", "Nodes required")));
  }

  @Test
  void onlyComponentsInTheQueueExcuseAMissingReason() throws IOException {
    String steps = "a = bob sbatch --ntasks=1 : --ntasks=2 x;b = bob sbatch x";
    for (String reason : List.of("ReqNodeNotAvail, May be reserved", "JobHeldUser")) {
      String jobs = BEHIND_COMPONENTS.replace("Resources", reason) + "PENDING||";
      Results missing = new Results("24.11", jobs + "None", jobs + "Priority");
      assertEquals(reason.startsWith("ReqNodeNotAvail"), missing.passAfter(steps));
    }
  }

  @Test
  void newGpusPerTaskExcuseADeniedUpdateOnlyForTheOwner() throws IOException {
    Results denied =
        new Results(
            "22.05", "stderr: Access/permission denied for job {a};exit code 1", "exit code 0");
    String steps = "a = %s x;bob scontrol update JobId={a} TresPerTask=gres:gpu:2";
    assertTrue(denied.passAfter(steps.formatted("bob sbatch --gres=gpu:2")));
    assertFalse(denied.passAfter(steps.formatted("alice sbatch --gres=gpu:2")));
    assertFalse(denied.passAfter(steps.formatted("bob sbatch")));
  }

  @Test
  void aSmallNodeExcusesOnlyTheStartOfAComponentThatItCannotHold() throws IOException {
    String both = "JOBID|STATE|NODELIST|REASON;{a}+0|%s;{a}+1|%s";
    String waits = both.formatted("PENDING||Resources", "PENDING||Resources");
    Results start =
        new Results("26.05", waits, both.formatted("RUNNING|n2|None", "RUNNING|n1|None"));
    String steps =
        "conf NodeName=n2 Sockets=%d CoresPerSocket=2 ThreadsPerCore=1 Weight=1;"
            + "a = bob sbatch --ntasks=1 : --mincpus=%d x";
    assertTrue(start.passAfter(steps.formatted(1, 4)));
    assertFalse(start.passAfter(steps.formatted(1, 2)));
    assertFalse(start.passAfter(steps.formatted(2, 4)));
  }

  @Test
  void equalWeightsExcuseOnlyTheNodeOfAJobUnderSelectLinear() throws IOException {
    Results moved = new Results("26.05", STATES + "RUNNING|n3|None", STATES + "RUNNING|n1|None");
    Results waits = new Results("26.05", STATES + "RUNNING|n3|None", STATES + "PENDING||Resources");
    String steps =
        "conf SelectType=select/linear;conf NodeName=n1 Weight=5;"
            + "root scontrol update NodeName=n[1-3] Weight=20;a = bob sbatch x";
    assertTrue(moved.passAfter(steps));
    assertFalse(waits.passAfter(steps));
    assertFalse(moved.passAfter(steps.replace("linear", "cons_tres")));
    assertFalse(moved.passAfter(steps.replace("n[1-3]", "n2")));
    assertFalse(
        moved.passAfter(steps.replace("a = ", "root scontrol update NodeName=n3 Weight=1;a = ")));
  }

  @Test
  void anImpossibleSlotExcusesTheStartOfAWideJobOnlyIfItOversubscribes() throws IOException {
    String job = "JOBID|STATE|NODELIST|REASON;{c}|";
    Results start =
        new Results("26.05", job + "PENDING||Nodes required for job", job + "RUNNING|n[1-2]|None");
    String steps =
        "conf PartitionName=main OverSubscribe=FORCE:2;a = bob sbatch x;"
            + "b = bob sbatch --partition=long x;c = bob sbatch --nodes=2 x";
    String queue = STATES + "RUNNING|n2|None;{b}|PENDING||Resources";
    assertTrue(start.passAfter(steps, queue));
    assertFalse(start.passAfter(steps, STATES + "RUNNING|n2|None"));
    assertFalse(start.passAfter(steps.replace("FORCE:2", "NO"), queue));
    assertFalse(start.passAfter(steps.replace("--nodes", "--partition=short --nodes"), queue));
  }

  @Test
  void anImpossibleSlotExcusesOnlyTheNodeOfAJobThatOversubscribes() throws IOException {
    String job = "JOBID|STATE|NODELIST|REASON;{c}|";
    Results moved = new Results("26.05", job + "RUNNING|n2|None", job + "RUNNING|n1|None");
    Results waits = new Results("26.05", job + "RUNNING|n2|None", job + "PENDING||Priority");
    String steps =
        "conf PartitionName=short OverSubscribe=FORCE:2;a = bob sbatch --partition=short x;"
            + "b = bob sbatch x;c = bob sbatch --partition=short x";
    String queue = STATES + "RUNNING|n1|None;{b}|PENDING||Resources";
    assertTrue(moved.passAfter(steps, queue));
    assertFalse(waits.passAfter(steps, queue));
    assertFalse(moved.passAfter(steps, STATES + "RUNNING|n1|None"));
    assertFalse(moved.passAfter(steps.replace("FORCE:2", "NO"), queue));
    String other = steps.replace("c = ", "c = bob sbatch x;d = ");
    assertFalse(moved.passAfter(other, queue));
  }

  @Test
  void aDeadlineExcusesOnlyTheTimeLimitOfPendingTasks() throws IOException {
    String tasks = "JobId={a} ArrayTaskId=2-3;   JobState=PENDING TimeLimit=";
    String started = tasks.replace("PENDING", "RUNNING");
    String steps = "a = bob sbatch --array=1-3 --deadline=now+2750seconds x;root scontrol show job";
    Results pending = new Results("24.11", tasks + "00:45:00", tasks + "01:00:00");
    assertTrue(pending.passAfter(steps));
    assertFalse(new Results("24.11", started + "00:45:00", started + "01:00:00").passAfter(steps));
    assertFalse(pending.passAfter(steps.replace("--array=1-3 ", "")));
    assertFalse(pending.passAfter(steps.replace("--deadline=now+2750seconds ", "")));
  }

  @Test
  void aLaterPartitionsDefaultTimeExcusesAGrantOnlyBeforeAReservation() throws IOException {
    String refusal =
        "salloc: error: Job submit/allocate failed: Requested reservation is in use;exit code 1";
    Results start = new Results("24.11", refusal, "salloc: Nodes n3 are ready for job;" + GRANTED);
    String steps =
        "conf PartitionName=long DefaultTime=10;"
            + "root scontrol create ReservationName=one StartTime=now+25minutes Nodes=ALL;"
            + "a = bob salloc --immediate --partition=short,long 2>&1";
    assertTrue(start.passAfter(steps));
    assertFalse(start.passAfter(steps.replace("short,long", "short,main")));
    assertFalse(start.passAfter(steps.replace("2>&1", "--time=30 2>&1")));
    String begun = "root scontrol update ReservationName=one StartTime=now;a = ";
    assertFalse(start.passAfter(steps.replace("a = ", begun)));
  }

  @Test
  void aLostUpdateExcusesAStartOnlyInAPartitionThatAdmitsAllGroups() throws IOException {
    String both = "JOBID|STATE|NODELIST|REASON;{a}+0|%s;{a}+1|%s";
    String excluded = "PENDING||uid 2001 not in group permitted to use this partition (main).";
    Results start =
        new Results(
            "24.11",
            both.formatted(excluded, "PENDING||Resources"),
            both.formatted("RUNNING|n2|None", "RUNNING|n3|None"));
    String steps =
        "conf PartitionName=main AllowGroups=bob;a = alice sbatch --ntasks=1 : --ntasks=1 x;"
            + "alice scontrol update JobId={a} Partition=long";
    assertTrue(start.passAfter(steps));
    assertFalse(start.passAfter(steps.replace("{a}", "{a}+1")));
    assertFalse(start.passAfter("conf PartitionName=long AllowGroups=bob;" + steps));
    assertFalse(start.passAfter("conf AccountingStorageType=slurmdbd;" + steps));
  }

  @Test
  void reservedCoresExcuseOnlyTheNodeOfAJobUnderMaxCpusPerNode() throws IOException {
    Results moved = new Results("24.11", STATES + "RUNNING|n2|None", STATES + "RUNNING|n1|None");
    Results waits = new Results("24.11", STATES + "RUNNING|n2|None", STATES + "PENDING||Resources");
    String steps =
        "conf PartitionName=main MaxCPUsPerNode=2;"
            + "root scontrol create ReservationName=one TRES=cpu=2;a = bob sbatch x";
    assertTrue(moved.passAfter(steps));
    assertFalse(waits.passAfter(steps));
    assertFalse(moved.passAfter(steps.replace("TRES=cpu=2", "Nodes=n1")));
    assertFalse(moved.passAfter(steps.replace("MaxCPUsPerNode", "MaxNodes")));
  }

  @Test
  void anUnmetPreferenceExcusesOnlyTheReasonOfAWaitingComponent() throws IOException {
    String second = "JOBID|STATE|NODELIST|REASON;{a}+1|";
    String theirs = second + "PENDING||BadConstraints";
    Results waits = new Results("22.05", theirs, second + "PENDING||Resources");
    String steps =
        "conf SchedulerParameters=bf_interval=1,ignore_prefer_validation;"
            + "a = alice sbatch --prefer=unknown --ntasks=1 : --ntasks=1 x";
    assertTrue(waits.passAfter(steps));
    assertFalse(waits.passAfter(steps.replace(",ignore_prefer_validation", "")));
    assertFalse(waits.passAfter(steps.replace("--prefer", "--constraint")));
    assertFalse(new Results("22.05", theirs, second + "PENDING||JobHeldAdmin").passAfter(steps));
    assertFalse(new Results("22.05", theirs, second + "CANCELLED||Resources").passAfter(steps));
  }

  @Test
  void onlyGpusUnderLinearExcuseTheFailedLaunchOfAWaitingSrun() throws IOException {
    String failed = STATES + "FAILED|n2|JobLaunchFailure";
    String completed = STATES + "COMPLETED|n2|None";
    String steps =
        "conf SelectType=select/linear;a = bob programs/in-background srun --gres=gpu:1 x";
    Results launch = new Results("22.05", failed, completed);
    assertTrue(launch.passAfter(steps));
    assertFalse(launch.passAfter(steps.replace("linear", "cons_tres")));
    assertFalse(launch.passAfter(steps.replace("--gres=gpu:1", "--ntasks=1")));
    assertFalse(new Results("22.05", completed, failed).passAfter(steps));
  }

  @Test
  void onlyAnOverflowedTimeLimitExcusesOtherNodesAfterARequeue() throws IOException {
    String states = STATES + "PENDING||Resources;{b}|RUNNING|%s|None";
    String steps =
        "a = bob sbatch --time=30 x;b = bob sbatch x;"
            + "root scontrol update JobId={b} TimeLimit+=5;bob scontrol requeue {b}";
    Results nodes = new Results("22.05", states.formatted("n1"), states.formatted("n2"));
    assertTrue(nodes.passAfter(steps));
    assertFalse(nodes.passAfter(steps.replace("sbatch x", "sbatch --time=20 x")));
    assertFalse(nodes.passAfter(steps.replace("TimeLimit+=5", "Comment=one")));
    assertFalse(nodes.passAfter(steps.replace("scontrol requeue", "scontrol release")));
  }

  @Test
  void onlyGroupsSetDuringAnOutageExcuseAnImmediateStart() throws IOException {
    Results start =
        new Results(
            "24.11",
            PARTITION_REFUSES,
            "salloc: Granted job allocation {a};salloc: Nodes n1 are ready for job;exit code 0");
    String steps =
        "event user alice missing;root scontrol update PartitionName=main AllowGroups=alice;"
            + "event user alice back;a = alice salloc --no-shell --immediate";
    assertTrue(start.passAfter(steps));
    assertFalse(start.passAfter(steps.replace("alice missing", "alice back")));
    assertFalse(start.passAfter(steps.replace("a = alice", "a = bob")));
    assertFalse(start.passAfter(steps + " --time=90"));
  }

  @Test
  void aRestartExcusesTheCpusOfASuspendedJobOnlyAfterItsRelease() throws IOException {
    String node = "NODELIST|STATE|CPUS(A/I/O/T);n1|";
    Results cpus = new Results("24.11", node + "allocated|4/0/0/4", node + "mixed|3/1/0/4");
    String steps = "a = alice sbatch x;root scontrol suspend {a};%s;%s;root sinfo";
    String release = "root scontrol release {a}";
    String restart = "event restart controller";
    String suspended = STATES + "SUSPENDED|n1|None";
    assertTrue(cpus.passAfter(steps.formatted(release, restart), suspended));
    assertTrue(cpus.passAfter(steps.formatted(release, "event reconfigure"), suspended));
    assertFalse(cpus.passAfter(steps.formatted(restart, release), suspended));
    assertFalse(cpus.passAfter(steps.formatted(release, restart), STATES + "RUNNING|n1|None"));
  }

  @Test
  void onlyASplitTaskThatNeverRanMayLackItsRequeuedRecord() throws IOException {
    String header = "JobID|State|AllocTRES|NodeList;";
    String pending = "{a}_1|PENDING||None assigned";
    String steps =
        "a = alice sbatch --array=1,3 --bb=one x;root scancel {a};alice scontrol requeue {a};"
            + "root sacct -P -D -X";
    Results unstarted =
        new Results("24.11", header + pending, header + "{a}_1|REQUEUED||None assigned;" + pending);
    assertTrue(unstarted.passAfter(steps));
    assertFalse(unstarted.passAfter(steps.replace(" --bb=one", "")));
    assertFalse(unstarted.passAfter(steps.replace("root scancel {a};", "")));
    assertFalse(
        new Results("24.11", header + pending, header + "{a}_1|REQUEUED|cpu=1|n1;" + pending)
            .passAfter(steps));
  }

  @Test
  void onlyUnequalCoresExcuseAnotherRefusalBehindAnUpdatedJob() throws IOException {
    String behind =
        "salloc: error: Unable to allocate resources: Immediate execution impossible,"
            + " insufficient priority;exit code 1";
    Results refusals = new Results("26.05", PARTITION_REFUSES, behind);
    String steps =
        "conf PriorityWeightJobSize=1000;conf NodeName=n1 ThreadsPerCore=1 Weight=1;"
            + "conf NodeName=n2 ThreadsPerCore=2 Weight=1;a = bob sbatch --nodes=2 x;"
            + "root scontrol update JobId={a} Comment=one;b = bob salloc --immediate";
    String pending = STATES + "PENDING||Resources";
    assertTrue(refusals.passAfter(steps, pending));
    assertFalse(refusals.passAfter(steps, STATES + "RUNNING|n1|None"));
    assertFalse(refusals.passAfter(steps.replace("PerCore=2", "PerCore=1"), pending));
    assertFalse(refusals.passAfter(steps.replace("scontrol update", "scontrol show"), pending));
  }

  @Test
  void onlyAnotherPartitionExcusesAJobThatWaitsDespiteItsExcludedQos() throws IOException {
    Results waits =
        reasons(
            "Job's QOS not permitted to use this partition (main denies low including low)",
            "Resources");
    String steps = "root scontrol update PartitionName=main DenyQos=low;a = bob sbatch %s x";
    String plugin = "conf JobSubmitPlugins=all_partitions;";
    String running = STATES + "RUNNING|n1|None";
    assertTrue(waits.passAfter(plugin + steps.formatted("--qos=low"), running));
    assertTrue(waits.passAfter(steps.formatted("--partition=long,main"), running));
    assertFalse(waits.passAfter(steps.formatted("--partition=long,main")));
    assertFalse(waits.passAfter(steps.formatted("--qos=low"), running));
    assertFalse(waits.passAfter(plugin + steps.formatted("--partition=main"), running));
  }

  @Test
  void onlyAGraceTimeExcusesMissingNodesBehindAPreemptor() throws IOException {
    String missing = "Nodes required for job are DOWN";
    String steps =
        "conf JobSubmitPlugins=all_partitions;conf PreemptType=preempt/partition_prio;"
            + "conf PartitionName=main Nodes=ALL GraceTime=60;"
            + "c = bob sbatch x;b = bob sbatch x;a = bob sbatch x";
    String running = STATES + "PENDING||Priority;{c}|RUNNING|n1|None";
    String preempting = running + ";{b}|PENDING||" + missing;
    Results behind = reasons("Priority", missing);
    assertTrue(behind.passAfter(steps, preempting));
    assertFalse(behind.passAfter(steps, running));
    assertFalse(behind.passAfter(steps.replace(" GraceTime=60", ""), preempting));
  }

  @Test
  void fullNodesExcuseALargerCountOnlyAtALimitOnTres() throws IOException {
    String job = "JobId={a} JobName=x;   JobState=PENDING Reason=%s;   NumNodes=%s";
    String steps = "conf AccountingStorageEnforce=limits;a = bob sbatch --nodes=2-3 x";
    String running = STATES + "RUNNING|n1|None";
    for (String reason : List.of("AssocMaxCpuMinutesPerJobLimit", "AssocMaxJobsLimit")) {
      Results count =
          new Results("24.11", job.formatted(reason, "2-3"), job.formatted(reason, "3-3"));
      assertEquals(reason.contains("Cpu"), count.passAfter(steps, running));
      assertFalse(count.passAfter(steps));
    }
  }

  @Test
  void addedCpusExcuseAnUpdatesErrorOnlyIfTheyExceedTheCluster() throws IOException {
    Results error =
        new Results(
            "24.11",
            "stderr: Requested partition configuration not available now for job {a};exit code 1",
            "exit code 0");
    String steps =
        "conf MaxMemPerCPU=500;conf DefMemPerCPU=;"
            + "conf NodeName=n1 Port=1 Sockets=1 CoresPerSocket=2 ThreadsPerCore=2 RealMemory=4000 Weight=1;"
            + "conf NodeName=n3 Port=3 Sockets=2 CoresPerSocket=4 ThreadsPerCore=1 RealMemory=2000;"
            + "a = bob sbatch --hold x;bob scontrol update JobId={a} NumNodes=3";
    assertTrue(error.passAfter(steps));
    assertFalse(error.passAfter(steps.replace("ThreadsPerCore=1", "ThreadsPerCore=2")));
    assertFalse(error.passAfter(steps.replace("NumNodes=3", "NumNodes=2")));
    assertFalse(error.passAfter(steps.replace("--hold", "--mem=100")));
    assertFalse(error.passAfter("conf PartitionName=main MaxNodes=2;" + steps));
  }

  @Test
  void impliedTasksPerNodeExcuseLostTasksOnlyAfterAnUpdate() throws IOException {
    String job = "JobId={a} JobName=x;   JobState=PENDING;   NumTasks=";
    String submission = "a = bob sbatch --gres=gpu:2 --ntasks=2 --tres-per-task=gres/gpu=2 x";
    String steps = submission + ";bob scontrol update JobId={a} Contiguous=yes";
    Results lost = new Results("24.11", job + 1, job + 2);
    assertTrue(lost.passAfter(steps));
    assertFalse(lost.passAfter(submission));
    assertFalse(lost.passAfter(steps.replace(" --gres=gpu:2", "")));
    assertFalse(new Results("24.11", job + 2, job + 1).passAfter(steps));
    assertFalse(new Results("25.05", job + 1, job + 2).passAfter(steps));
  }

  @Test
  void onlyAnArrayMayLackTheTextAboutMaintenance() throws IOException {
    Results text = reasons("ReqNodeNotAvail", "ReqNodeNotAvail, Reserved for maintenance");
    String steps = "root scontrol create ReservationName=one Nodes=ALL;a = bob sbatch %sx";
    assertTrue(text.passAfter(steps.formatted("--bb=one --array=1-3 ")));
    assertFalse(text.passAfter(steps.formatted("")));
  }

  @Test
  void onlyAFutureMagneticReservationExcusesItsReasonForBusyNodes() throws IOException {
    Results attracted = reasons("Reservation", "Resources");
    String steps =
        "root scontrol create ReservationName=one StartTime=now+25minutes Flags=MAGNETIC;"
            + "a = bob sbatch x";
    assertTrue(attracted.passAfter(steps));
    assertFalse(attracted.passAfter(steps.replace(" Flags=MAGNETIC", "")));
    assertFalse(attracted.passAfter(steps.replace("sbatch", "sbatch --reservation=one")));
  }

  @Test
  void onlyRefusedComponentsExcuseAFailedUpdateByName() throws IOException {
    String error = "stderr: Job has already finished for job %s;exit code 1";
    String steps =
        "a = bob sbatch x;b = bob sbatch -n1 : -n9 x (refused);root scontrol update JobName=x Nice=1";
    Results unnamed = new Results("26.05", error.formatted("j..."), "exit code 0");
    assertTrue(unnamed.passAfter(steps));
    assertFalse(unnamed.passAfter(steps.replace(" (refused)", "")));
    assertFalse(new Results("26.05", error.formatted("{a}"), "exit code 0").passAfter(steps));
  }

  @Test
  void onlyACleanupExcusesTheNodeOfATaskAtALimit() throws IOException {
    String task = "JOBID|STATE|NODELIST|REASON;{a}_2|RUNNING|%s|None";
    Results moved = new Results("26.05", task.formatted("n2"), task.formatted("n1"));
    String submitted =
        "conf AccountingStorageEnforce=limits;root sacctmgr -i modify user bob set MaxJobs=2;"
            + "a = bob sbatch --array=0-2 x";
    String steps = submitted + ";root scontrol requeue Incomplete {a}";
    assertTrue(moved.passAfter(steps));
    assertFalse(moved.passAfter(submitted));
    assertFalse(moved.passAfter("conf Epilog=/bin/true;" + steps));
  }

  @Test
  void aGroupExcusesAHoldOnlyIfSlurmctldHadHeldTheJob() throws IOException {
    Results held =
        reasons(
            "uid 2002 not in group permitted to use this partition (main). groups allowed: alice",
            "BadConstraints");
    String steps = "a = bob sbatch x;%sroot scontrol update PartitionName=main AllowGroups=alice";
    assertTrue(held.passAfter(steps.formatted("note unfit {a};")));
    assertFalse(held.passAfter(steps.formatted("")));
  }

  @Test
  void onlyANewPartitionExcusesTheNodesOfAReservation() throws IOException {
    String shown = "ReservationName=one Nodes=";
    String steps =
        "root scontrol create ReservationName=one NodeCnt=1 Flags=REPLACE;"
            + "root scontrol update ReservationName=one PartitionName=long";
    Results moved = new Results("26.05", shown + "n1", shown + "n2");
    assertTrue(moved.passAfter(steps));
    assertFalse(moved.passAfter(steps.replace("PartitionName=long", "Duration=5")));
    assertFalse(new Results("24.11", shown + "n1", shown + "n2").passAfter(steps));
  }

  @Test
  void excludedComponentsExcuseAMissingReasonOfAnExcludedJob() throws IOException {
    String excluded =
        "uid 2001 not in group permitted to use this partition (main). groups allowed: bob";
    String steps =
        "root scontrol update PartitionName=main AllowGroups=bob;"
            + "b = alice sbatch --ntasks=1 : --ntasks=1 x;a = alice salloc x";
    String queue = STATES + "PENDING||None;{b}+1|";
    Results untried = reasons("None", excluded);
    assertTrue(untried.passAfter(steps, queue + "PENDING||" + excluded));
    assertFalse(untried.passAfter(steps, queue + "RUNNING|n1|None"));
  }

  @Test
  void onlyALimitAfterANewEndExcusesATimeout() throws IOException {
    String end = "root scontrol update JobId={a} EndTime=now+2750seconds;";
    String steps = "a = bob sbatch x;" + end + "root scontrol update JobId={a} TimeLimit=30";
    String timeout = STATES + "TIMEOUT|n1|TimeLimit";
    String running = STATES + "RUNNING|n1|None";
    Results killed = new Results("24.11", timeout, running);
    assertTrue(killed.passAfter(steps));
    assertFalse(killed.passAfter(steps.replace(end, "")));
    assertFalse(killed.passAfter(steps.replace("{a} EndTime", "{b} EndTime")));
    assertFalse(killed.passAfter(steps.replace("TimeLimit=30", "TimeLimit=0")));
    assertFalse(killed.passAfter(steps.replace("sbatch", "sbatch --time=60")));
    assertFalse(new Results("24.11", running, timeout).passAfter(steps));
  }

  @Test
  void onlyASharedNodeExcusesAnotherEstimateUnderLinear() throws IOException {
    String estimate = "stderr: sbatch: Job TRIED to start at TIME using %s in partition main";
    Results moved =
        new Results(
            "24.11",
            estimate.formatted("2 processors on nodes n1"),
            estimate.formatted("8 processors on nodes n2"));
    String steps =
        "conf SelectType=select/linear;conf PartitionName=short OverSubscribe=FORCE:2;"
            + "a = bob sbatch --partition=short x;bob sbatch --test-only x";
    String busy = STATES + "RUNNING|n1|None";
    assertTrue(moved.passAfter(steps, busy));
    assertFalse(moved.passAfter(steps, STATES + "RUNNING|n3|None"));
    assertFalse(moved.passAfter(steps.replace("linear", "cons_tres"), busy));
    assertFalse(moved.passAfter(steps.replace("FORCE:2", "NO"), busy));
  }

  @Test
  void aRestartExcusesAllocatedCpusOnlyForAJobThatNeverRan() throws IOException {
    String steps = "a = bob sbatch x;bob scancel {a};event reconfigure";
    String cpus = "AllocTRES=cpu=2,billing=2";
    Results unused = shown("JobState=CANCELLED NodeList=", cpus, "AllocTRES=(null)");
    assertTrue(unused.passAfter(steps));
    assertFalse(unused.passAfter(steps.replace("reconfigure", "migrate")));
    assertFalse(shown("JobState=CANCELLED NodeList=n1", cpus, "AllocTRES=(null)").passAfter(steps));
  }

  @Test
  void onlyWaitingComponentsExcuseTheMissingReasonOfACancelledJob() throws IOException {
    String steps = "b = bob sbatch -n1 : -n2 x;a = bob sbatch x;bob scancel {a}";
    String queue = STATES + "CANCELLED||None;{b}+1|";
    String cancelled = "JobState=CANCELLED NodeList=";
    Results untried = shown(cancelled, "Reason=None", "Reason=Priority");
    assertTrue(untried.passAfter(steps, queue + "PENDING||Resources"));
    assertFalse(untried.passAfter(steps, queue + "RUNNING|n1|None"));
    assertFalse(
        shown(cancelled, "Reason=None", "Reason=JobHeldUser")
            .passAfter(steps, queue + "PENDING||Resources"));
  }

  @Test
  void theQosOfTheLastPartitionHidesOnlyALimitThatIsSet() throws IOException {
    String denial = "root scontrol update PartitionName=long DenyQos=normal;";
    String steps =
        "conf AccountingStorageEnforce=limits;"
            + denial
            + "root sacctmgr -i modify user alice set MaxTRESMinsPerJob=cpu=25;"
            + "a = alice sbatch --partition=short,long x";
    String excluded = "Job's QOS not permitted to use this partition (long denies normal)";
    Results limit = reasons(excluded, "AssocMaxCpuMinutesPerJobLimit");
    assertTrue(limit.passAfter(steps));
    assertFalse(limit.passAfter(steps.replace("MaxTRESMinsPerJob", "GrpTRES")));
    assertFalse(limit.passAfter(steps.replace("short,long", "long")));
    assertFalse(limit.passAfter(steps.replace(denial, denial + denial.replace("long", "short"))));
    assertFalse(reasons(excluded, "AssocGrpCpuLimit").passAfter(steps));

    String immediate = steps + ";alice salloc --immediate x";
    String behind =
        "salloc: error: Immediate execution impossible, insufficient priority;exit code 1";
    String queue = STATES + "PENDING||";
    assertTrue(new Results("24.11", behind, BEYOND_LIMIT).passAfter(immediate, queue + excluded));
    assertFalse(
        new Results("24.11", behind, BEYOND_LIMIT).passAfter(immediate, queue + "Resources"));
    assertFalse(new Results("24.11", behind, GRANTED).passAfter(immediate, queue + excluded));
  }

  @Test
  void aMigrationExcusesAnotherPartitionOnlyForAnUntriedJob() throws IOException {
    String steps =
        "conf PartitionName=main MaxTime=30;conf PartitionName=short OverSubscribe=EXCLUSIVE;"
            + "a = bob sbatch --hold x;root scontrol update JobId={a} Partition=main,short;"
            + "event migrate";
    String held = "JobState=PENDING Partition=short,main Reason=JobHeldUser";
    String theirs = "TimeLimit=00:30:00 OverSubscribe=OK";
    String ours = "TimeLimit=UNLIMITED OverSubscribe=NO";
    Results first = shown(held, theirs, ours);
    assertTrue(first.passAfter(steps));
    assertFalse(first.passAfter(steps.replace(";event migrate", "")));
    assertFalse(first.passAfter(steps.replace("--hold", "--hold --time=30")));
    assertFalse(shown(held.replace("JobHeldUser", "Resources"), theirs, ours).passAfter(steps));
    assertFalse(shown(held.replace("short,main", "short"), theirs, ours).passAfter(steps));
  }

  @Test
  void savedStateExcusesOnlyTheDefaultMemoryOfAnUntriedJob() throws IOException {
    String submitted =
        "conf PartitionName=main DefMemPerCPU=200;"
            + "a = bob sbatch --begin=now+1hour --partition=long,main x;";
    String migrated = submitted + "event migrate;bob scontrol release {a}";
    String deferred = "JobState=PENDING Partition=long,main Reason=BeginTime";
    String theirs = "MinMemoryCPU=200M";
    String ours = "MinMemoryNode=500M";
    Results other = shown(deferred, theirs, ours);
    assertTrue(other.passAfter(migrated));
    assertTrue(other.passAfter(submitted + "event reconfigure"));
    assertFalse(other.passAfter(submitted + "event migrate"));
    assertFalse(other.passAfter(submitted + "bob scontrol release {a}"));
    assertFalse(other.passAfter(migrated.replace("sbatch", "sbatch --mem-per-cpu=200")));
    assertFalse(shown(deferred.replace("BeginTime", "Priority"), theirs, ours).passAfter(migrated));
  }

  /** {@code scontrol show job}, with the fields on which both sides agree. */
  private static Results shown(String agreed, String theirs, String ours) {
    String job = "JobId={a} %s " + agreed;
    return new Results("24.11", job.formatted(theirs), job.formatted(ours));
  }

  private static String refused(String field, String error) {
    Step update = new Step("bob scontrol update JobId={a} " + field);
    return "a = bob sbatch x;" + update.refusedWith(List.of("stderr: " + error)).text();
  }

  private static Results earlyStart(String release, String reason) {
    return new Results(release, STATES + "PENDING||" + reason, STATES + "RUNNING|n1|None");
  }

  /** The player adds notes, which no file may contain. */
  private static Session withNotes(List<String> lines) {
    List<Step> steps =
        lines.stream()
            .flatMap(line ->
                line.startsWith("note ")
                    ? Stream.of(new Step(line))
                    : Session.parse(List.of(line)).steps().stream())
            .toList();
    return Session.parse(lines.stream().filter(line -> !line.startsWith("note ")).toList())
        .withSteps(steps);
  }

  private static Results reasons(String theirs, String ours) {
    return new Results("24.11", STATES + "PENDING||" + theirs, STATES + "PENDING||" + ours);
  }

  private record Results(String release, String theirs, String ours) {
    /** Parsing the table takes a hundred times as long as a comparison. */
    private static final Map<String, AcceptedDifferences> ROWS = new HashMap<>();

    private AcceptedDifferences rows() throws IOException {
      if (!ROWS.containsKey(release)) {
        Path manual = Path.of("../docs/reference/differences.md");
        ROWS.put(release, AcceptedDifferences.readForRandomSessions(manual, release));
      }
      return ROWS.get(release);
    }

    boolean passAfter(String steps) throws IOException {
      return passAfter(steps, "");
    }

    boolean passAfter(String steps, String queue) throws IOException {
      Session session = withNotes(List.of(steps.split(";")));
      return new Comparison(
              rows(), session, session, List.of(theirs.split(";")), List.of(queue.split(";")))
          .of(List.of(theirs.split(";")), List.of(ours.split(";")))
          .finding()
          .isEmpty();
    }
  }
}
