package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.HeldGres;
import baton.controller.model.Job;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeResources;
import baton.controller.model.Step;
import baton.controller.model.StepRequest;
import baton.controller.model.StepShare;
import baton.controller.model.StepUsage;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.job.LaunchState;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.Resources;
import baton.controller.rules.accounting.StepUsages;
import baton.controller.rules.step.StepResources;
import baton.importer.map.accounting.CountedTres;
import baton.protocol.message.GresJobState;
import baton.protocol.message.JobAccounting;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedStep;
import baton.protocol.type.BitString;
import baton.protocol.type.Ints;
import baton.protocol.type.Longs;
import baton.protocol.type.Release;
import baton.protocol.type.StepId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is saved as in use must be what slurmctld gives back when the steps end. */
class StepExportTest {
  private static final NodeAllocation SHARE =
      NodeAllocation.builder()
          .node(NodeName.of("n1"))
          .cores(BitString.ofIndices(4, 1, 2))
          .cpuCount(2)
          .memoryMiB(200)
          .taskCount(1)
          .gres(
              List.of(
                  HeldGres.builder()
                      .name("gpu")
                      .type("tesla")
                      .count(1)
                      .devices(BitString.ofIndices(2, 1))
                      .build()))
          .build();

  private final ImportedFixture fixture = ImportedFixture.of("24.11");
  private final Instant now = fixture.state().facts().now();
  private final Job job =
      fixture.job("later").toBuilder()
          .state(JobState.RUNNING)
          .startTime(now)
          .endTime(now.plusSeconds(60))
          .batchHost(SHARE.node())
          .launchState(LaunchState.ACCEPTED)
          .allocation(List.of(Allocation.builder().nodes(List.of(SHARE)).build()))
          .build();

  /** The job's record, with one step that has all of it. */
  private SavedJob savedWith(long stepId, long flags) {
    Step step =
        Step.builder()
            .jobId(job.id())
            .stepId(stepId)
            .request(StepRequest.builder().flags(flags).build())
            .state(JobState.RUNNING)
            .startTime(now)
            .shares(
                List.of(
                    NodeResources.stepShare(SHARE.node(), NodeResources.heldBy(SHARE))
                        .taskIds(Longs.of(0))
                        .build()))
            .nodeList(SHARE.node().value())
            .taskCount(1)
            .reservedPorts("12000-12001,12005")
            .build();
    StateExport export = fixture.export(fixture.state().with(job).with(step));
    SavedJob saved = export.of(job).orElseThrow();
    assertEquals(List.of(), export.takeFailures());
    assertEquals(stepId, last(saved).stepId());
    return saved;
  }

  /** A step of one task with one CPU, on a core of two threads. */
  private Step onOneThread() {
    Resources thread = new Resources(BitString.ofIndices(2, 0), 1, 100);
    return Step.builder()
        .jobId(job.id())
        .request(StepRequest.DEFAULT)
        .state(JobState.RUNNING)
        .startTime(now)
        .shares(List.of(NodeResources.stepShare(SHARE.node(), thread).taskIds(Longs.of(0)).build()))
        .nodeList(SHARE.node().value())
        .taskCount(1)
        .cpusPerTask(1)
        .build();
  }

  /** What slurmctld does not free stays in use, and the job's next step waits for it. */
  @ParameterizedTest
  @CsvSource({"22.05, 1", "23.11, 1", "24.11, 2"})
  void aStepUsesAsManyCpusAsSlurmctldFrees(String release, int used) {
    ImportedFixture of = ImportedFixture.of(release);
    Node node = of.state().nodes().require(SHARE.node());
    NodeDefinition threads =
        node.definition().toBuilder().sockets(1).coresPerSocket(2).threadsPerCore(2).build();
    NodeAllocation share =
        SHARE.toBuilder().cores(BitString.ofIndices(2, 0, 1)).cpuCount(4).gres(List.of()).build();
    Job runs =
        job.toBuilder()
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()))
            .build();
    ClusterState state =
        of.state()
            .with(node.toBuilder().definition(threads).build())
            .with(runs)
            .with(onOneThread());
    SavedJob saved = of.export(state).of(runs).orElseThrow();
    assertEquals(Ints.of(used), saved.resources().cpusUsed());
    SavedStep uncounted = last(saved).toBuilder().cpuAllocationValues(Ints.of()).build();
    StepImport mapper = new StepImport(new SavedGres(state.config()), now);
    assertEquals(1, mapper.shares(runs, uncounted).get(0).cpuCount());
  }

  @Test
  void aStepUsesUpNothingOfANoConsumeResource() {
    HeldGres lustre = HeldGres.builder().name("lustre").count(GresAmount.UNCOUNTED).build();
    NodeAllocation share = SHARE.toBuilder().gres(List.of(lustre)).build();
    Job runs =
        job.toBuilder()
            .request(job.request().toBuilder().tresPerNode("gres/lustre:2").build())
            .allocation(List.of(Allocation.builder().nodes(List.of(share)).build()))
            .build();
    StepShare all =
        NodeResources.stepShare(share.node(), NodeResources.heldBy(share))
            .taskIds(Longs.of(0))
            .build();
    Step step = onOneThread().toBuilder().shares(List.of(all)).build();
    assertEquals(Longs.of(0), GresExport.allocated(runs, List.of(step)).get(0).stepCountPerNode());
    assertEquals(Longs.of(2), GresExport.requested(runs).get(0).countPerNode());
  }

  private static SavedStep last(SavedJob saved) {
    return saved.steps().getLast();
  }

  private static void assertNothingUsed(SavedJob saved) {
    GresJobState gpus = saved.gresAllocated().get(0);
    assertEquals(Longs.of(0), gpus.stepCountPerNode());
    assertNull(gpus.stepBitsPerNode().get(0).bits());
    assertEquals(0, saved.resources().cpusUsed().get(0));
    assertEquals(0, saved.resources().memoryUsed().get(0));
    assertEquals(0, saved.resources().coreBitmapUsed().cardinality());
  }

  @Test
  void anOrdinaryStepUsesWhatItHas() {
    SavedJob saved = savedWith(0, 0);
    assertEquals(Longs.of(1), saved.gresAllocated().get(0).stepCountPerNode());
    assertEquals(2, saved.resources().cpusUsed().get(0));
  }

  /** slurmctld looks for each type of a whole node among what the job asks for. */
  @Test
  void aJobWithWholeNodesAsksForTheirDevices() {
    assertEquals(List.of(), GresExport.requested(job));
    Allocation whole = Allocation.builder().nodes(List.of(SHARE)).wholeNode(1).build();
    List<GresJobState> asked =
        GresExport.requested(job.toBuilder().allocation(List.of(whole)).build());
    assertEquals(List.of("tesla"), asked.stream().map(GresJobState::typeName).toList());
    assertEquals(Longs.of(1), asked.get(0).countPerNode());
    assertEquals(BitString.ofIndices(2, 1), asked.get(0).bitsPerNode().get(0).bits());
  }

  private static StepUsage used(long micros) {
    return StepUsages.of(JobAccounting.builder().present(true).userCpuMicros(micros).build());
  }

  private ClusterState containing() {
    ClusterState state = fixture.state();
    return state.toBuilder().config(state.config().toBuilder().prologFlags(0x5).build()).build();
  }

  private Job onTwoNodes() {
    List<NodeAllocation> both = List.of(SHARE, SHARE.toBuilder().node(NodeName.of("n2")).build());
    return job.toBuilder().allocation(List.of(Allocation.builder().nodes(both).build())).build();
  }

  private static Job cancelled(Job job) {
    return job.toBuilder().state(JobState.CANCELLED).stateFlags(JobFlag.COMPLETING.bit()).build();
  }

  private static List<SavedStep> steps(ClusterState state, Job job, List<SavedStep> was) {
    return new StepExport(
            state.with(job),
            Release.V24_11,
            new SavedTresIds(new CountedTres(state, List.of())),
            null)
        .of(job, was);
  }

  private static List<String> names(List<SavedStep> steps) {
    return steps.stream().map(SavedStep::name).toList();
  }

  @Test
  void whatAStepUsedOnNodesThatAreDoneMovesWithIt() {
    Step runs = onOneThread();
    Step half =
        runs.toBuilder().exitCode(0).exitedNodes(BitString.ofIndices(2, 0)).usage(used(7)).build();
    List<SavedStep> before = steps(fixture.state().with(runs), job, List.of());
    StepImport mapper = new StepImport(new SavedGres(fixture.state().config()), now);
    for (List<SavedStep> was : List.of(List.<SavedStep>of(), before)) {
      SavedStep saved = steps(fixture.state().with(half), job, was).get(1);
      assertEquals(7, saved.accounting().userCpuMicros());
      assertEquals(used(7), mapper.of(job, saved).usage());
    }
  }

  @Test
  void soDoesWhatTheExternStepUsed() {
    Job ends = cancelled(onTwoNodes());
    Job half =
        ends.toBuilder().externExited(BitString.ofIndices(2, 1)).externUsage(used(7)).build();
    List<SavedStep> before = steps(containing(), ends, List.of());
    for (List<SavedStep> was : List.of(List.<SavedStep>of(), before)) {
      List<SavedStep> saved = steps(containing(), half, was);
      assertEquals(half, StepImport.withEnds(ends, saved, containing().config()));
    }
  }

  /** slurmctld tells the end of each step that is left when the job is over. */
  @Test
  void anExternStepThatHasEndedDoesNotGoBack() {
    List<SavedStep> before = steps(containing(), onTwoNodes(), List.of());
    Job ends = cancelled(onTwoNodes()).toBuilder().launchState(LaunchState.ENDED).build();
    Job over = StepImport.withEnds(ends, List.of(), containing().config());
    assertEquals(BitString.ofIndices(2, 0, 1), over.externExited());
    assertEquals(List.of(), names(steps(containing(), over, before)));
    assertEquals(List.of(), names(steps(containing(), over, List.of())));
  }

  @ParameterizedTest
  @CsvSource({"CANCELLED, ENDED", "TIMEOUT, ENDED", "PENDING, NONE"})
  void theScriptOfAJobThatIsBeingKilledMovesUntilItHasEnded(JobState state, LaunchState imported) {
    Job killed = cancelled(job).toBuilder().state(state).build();
    List<SavedStep> saved = steps(fixture.state(), killed, List.of());
    assertEquals(List.of("batch"), names(saved));
    assertEquals(saved, steps(fixture.state(), killed, saved));
    Job over = killed.toBuilder().launchState(imported).build();
    assertEquals(List.of(), steps(fixture.state(), over, saved));
    assertEquals(killed, StepImport.withEnds(over, saved, fixture.state().config()));
    assertEquals(over, StepImport.withEnds(over, List.of(), fixture.state().config()));
  }

  @Test
  void aStepKeepsItsPorts() {
    assertEquals(3, last(savedWith(0, 0)).reservedPortCount());
  }

  @Test
  void anOverlappingStepUsesNothing() {
    assertNothingUsed(savedWith(0, StepFlag.OVERLAP.bit()));
  }

  @Test
  void theShellOfSallocUsesNothing() {
    SavedJob saved = savedWith(StepId.INTERACTIVE.value(), StepFlag.INTERACTIVE.bit());
    assertNothingUsed(saved);
    assertEquals(List.of(), last(saved).gresAllocated());
  }

  @Test
  void anExternalLauncherUsesNothing() {
    assertNothingUsed(savedWith(0, StepFlag.EXTERNAL_LAUNCHER.bit()));
  }

  @Test
  void anExternalLauncherUsesNothingAfterATakeover() {
    ClusterState state = fixture.state();
    SavedStep saved = last(savedWith(0, StepFlag.EXTERNAL_LAUNCHER.bit()));
    Step taken = new StepImport(new SavedGres(state.config()), now).of(job, saved);
    StepResources room =
        new StepResources(job, List.of(taken), state.nodes()::require, state.config());
    assertEquals(0, room.used(0).cpus());
  }
}
