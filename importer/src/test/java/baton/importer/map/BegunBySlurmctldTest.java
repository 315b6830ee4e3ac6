package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.StateMachine;
import baton.controller.command.TimePassed;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.flag.KillFlag;
import baton.controller.model.flag.NodeFlag;
import baton.importer.map.accounting.UsageMap;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedUsage;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What slurmctld was in the middle of when it ended. */
final class BegunBySlurmctldTest {
  private static final int USR1 = 10;
  private static final int SIGCONT = 18;

  private final ImportedFixture fixture = ImportedFixture.of("24.11");
  private final long savedAt = fixture.jobs().header().orElseThrow().savedAt();
  private final SavedJob running =
      fixture.jobs().records().stream()
          .filter(job -> (job.jobState() & 0xff) == JobState.RUNNING.value())
          .filter(job -> job.batchFlag() != 0)
          .findFirst()
          .orElseThrow();

  private Job taken(SavedJob saved) {
    return new JobImport(
            fixture.state().order(),
            new SavedGres(fixture.state().config()),
            Instant.ofEpochSecond(savedAt),
            Map.of(1L, "normal"))
        .of(saved, JobImport.Blobs.NONE);
  }

  private ClusterState after(Job job, long seconds) {
    TimePassed passed = TimePassed.builder().time(Instant.ofEpochSecond(savedAt + seconds)).build();
    return StateMachine.apply(fixture.state().with(job), passed).next();
  }

  private static List<Integer> signals(ClusterState state, Job job) {
    return state.effects().values().stream()
        .filter(effect -> effect.kind() == EffectKind.SIGNAL_JOB)
        .filter(effect -> job.id().equals(effect.jobId()))
        .map(Effect::signal)
        .toList();
  }

  /** Limits on minutes count from the launch. slurmctld saves the wait as suspended time. */
  @Test
  void theWaitForPrologSlurmctldDelaysTheLaunch() {
    long start = savedAt - 1000;
    Instant launch = Instant.ofEpochSecond(start + 200);
    SavedJob.Builder waited = running.toBuilder().startTime(start).totalSuspendTime(200);
    assertEquals(launch, taken(waited.build()).launchTime());
    waited.preSuspendTime(300).suspendTime(start + 350).totalSuspendTime(250);
    assertEquals(launch, taken(waited.build()).launchTime(), "it was also suspended for 50 s");
  }

  /** A second signal may end a job that writes its checkpoint. */
  @Test
  void whoWasWarnedIsNotWarnedAgain() {
    SavedJob.Builder warned =
        running.toBuilder().warnSignal(USR1).warnTime(600).timeLimit(100).endTime(savedAt + 500);
    Job before = taken(warned.warnFlags(1).build());
    assertEquals(List.of(SIGCONT, USR1), signals(after(before, 1), before));
    Job since = taken(warned.warnFlags(1 | KillFlag.WARN_SENT.bit()).build());
    assertTrue(since.warnSent());
    assertEquals(1, since.request().warnFlags());
    assertEquals(List.of(), signals(after(since, 1), since));
  }

  /** This cluster has no preemption any more, so the job is spared when its grace time ends. */
  @ParameterizedTest
  @ValueSource(longs = {10_000, NoVal.INFINITE})
  void aGraceTimeGoesOn(long limit) {
    Job job =
        taken(
            running.toBuilder()
                .preemptTime(savedAt - 10)
                .timeLimit(limit)
                .endTime(savedAt + 60)
                .build());
    assertEquals(Instant.ofEpochSecond(savedAt - 10), job.preemptTime());
    assertEquals(Instant.ofEpochSecond(savedAt + 60), job.endTime());
    assertEquals(JobState.RUNNING, after(job, 70).jobs().require(job.id()).state());
  }

  /** slurmctld would make it anew, and start jobs there. */
  @Test
  void aNodeThatWasDeletedDoesNotGoBack() {
    List<SavedNode> was = new ArrayList<>(fixture.nodes().records());
    was.add(
        was.get(0).toBuilder()
            .nodeName("dyn1")
            .index(was.size())
            .nodeState(NodeState.IDLE.value() | NodeFlag.DYNAMIC_NORM.bit())
            .build());
    ClusterState state = fixture.state();
    assertTrue(names(state, was).contains("dyn1"));
    ClusterState deleted =
        state.with(state.facts().toBuilder().deletedNodes(List.of(NodeName.of("dyn1"))).build());
    assertFalse(names(deleted, was).contains("dyn1"));
  }

  private List<String> names(ClusterState state, List<SavedNode> was) {
    return fixture.export(state).nodes(was).stream().map(SavedNode::nodeName).toList();
  }

  @Test
  void usageThatIsNoNumberIsNone() {
    SavedUsage odd =
        SavedUsage.builder().id(7).usageRaw("nan").usageTresRaw("1=-nan,2=3.500000").build();
    assertEquals(0, UsageMap.ofAssociations(List.of(odd)).get(0).usage().billedSeconds());
    assertEquals(
        List.of(0.0, 3.5), UsageMap.ofAssociations(List.of(odd)).get(0).usage().tresSeconds());
  }
}
