package baton.controller.apply.random;

import static baton.controller.apply.Fixture.ALICE;
import static baton.controller.apply.Fixture.ROOT;
import static baton.controller.apply.Fixture.batch;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.apply.reservation.NameList;
import baton.controller.command.Command;
import baton.controller.command.CreateStep;
import baton.controller.command.JobChanges;
import baton.controller.command.PartitionChanges;
import baton.controller.command.SetTriggers;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateCrontab;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateNodes;
import baton.controller.command.UpdatePartition;
import baton.controller.journal.StateCodec;
import baton.controller.model.ClusterState;
import baton.controller.model.EventTrigger;
import baton.controller.model.Format;
import baton.controller.model.GresLine;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.PartitionName;
import baton.controller.model.StepRequest;
import baton.controller.rules.gres.GresInventory;
import baton.protocol.error.SlurmError;
import baton.protocol.type.JobId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Commands that filled the stack or the heap, or kept the replicas busy for minutes. Those that
 * allocate nothing are so large that a test without the bound does not end.
 */
@Tag("computing")
class BoundedCommandsTest {
  private static final long MOST_MIB = 256;
  private static final SlurmError TOO_LONG = SlurmError.ESLURM_PATHNAME_TOO_LONG;
  private static final String FAILED_TASKS = "afterok:77_[0-99999](failed)";

  private final Fixture cluster = Fixture.withNodes(3);

  private Reply apply(Command command) {
    return Cost.within(MOST_MIB, () -> cluster.apply(command).reply());
  }

  private void refused(SlurmError error, Command command) {
    assertEquals(error, assertInstanceOf(Reply.Rejected.class, apply(command)).error());
  }

  private SubmitJob submission(JobRequest.Builder job) {
    return SubmitJob.builder().time(cluster.now()).caller(ALICE).request(job.build()).build();
  }

  private UpdateJob update(JobId id, String tasks, JobChanges.Builder changes) {
    return UpdateJob.builder()
        .time(cluster.now())
        .caller(ALICE)
        .jobId(id)
        .arrayTasks(tasks)
        .changes(changes.build())
        .build();
  }

  private CreateStep step(UnaryOperator<StepRequest.Builder> more) {
    JobId id = cluster.accepted(batch());
    cluster.schedule();
    StepRequest.Builder request =
        StepRequest.builder().userId(ALICE.uid()).minNodes(1).taskCount(1).taskDistribution(1);
    return CreateStep.builder()
        .time(cluster.now())
        .caller(ALICE)
        .jobId(id)
        .request(more.apply(request).build())
        .build();
  }

  private void inFormat(Format format) {
    cluster.show(state -> state.with(state.facts().toBuilder().format(format).build()));
  }

  private static String each(int count, String format) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> format.replace("%d", Integer.toString(i)))
        .collect(Collectors.joining());
  }

  /** So a directory that has such an entry starts again. */
  @Test
  void whatNoReplicaSurvivedIsRefusedInReleasedFormatsToo() {
    inFormat(Format.V4);
    JobId id = cluster.accepted(batch().priorityAsked(0));
    SlurmError invalid = SlurmError.ESLURM_INVALID_NODE_NAME;
    for (String list : List.of("n" + "[1]".repeat(40_000), "x".repeat(100_000) + "[0-65535]")) {
      refused(invalid, submission(batch().excludedNodes(list)));
      refused(invalid, submission(batch().requiredNodes(list)));
      refused(invalid, update(id, null, JobChanges.builder().excludedNodes(list)));
      refused(invalid, step(request -> request.excludedNodes(list)));
    }
    refused(
        SlurmError.ESLURM_DEPENDENCY,
        submission(batch().dependency("afterany" + each(8000, ":%d_[0-99999]"))));
  }

  @Test
  void whatAReleasedFormatAcceptedStaysAccepted() {
    SubmitJob job = submission(batch().dependency("afterany" + ":77_[0-59999]".repeat(2)));
    refused(SlurmError.ESLURM_DEPENDENCY, job);
    inFormat(Format.V4);
    assertInstanceOf(Reply.JobAccepted.class, apply(job));
  }

  @Test
  void requiredAndExcludedNodesAreNotComparedInPairs() {
    String first = "n[" + "1,".repeat(200_000) + "1]";
    String second = "n[" + "2,".repeat(200_000) + "2]";
    CreateStep step = step(request -> request.nodes(first).excludedNodes(second));
    assertInstanceOf(Reply.StepCreated.class, cluster.apply(step).reply());
    cluster.accepted(batch().requiredNodes(first).excludedNodes(second));
  }

  @Test
  void aListThatIsKeptAsWrittenRepeatsNoNodeWithoutEnd() {
    JobId id = cluster.accepted(batch());
    assertEquals(
        Reply.ACCEPTED,
        apply(update(id, null, JobChanges.builder().excludedNodes("n1,".repeat(1000)))));
    refused(
        SlurmError.ESLURM_INVALID_NODE_NAME,
        update(id, null, JobChanges.builder().excludedNodes("n1,".repeat(2000))));
  }

  @Test
  void anArrayReadsItsDependencyOnceForAllTasks() {
    assertInstanceOf(
        Reply.JobAccepted.class,
        apply(submission(batch().arrayIndexes("0-999").dependency("afterok:77_[0-9999](failed)"))));
  }

  @Test
  void aTaskNumberBeyondAnyArrayIsNoTask() {
    JobId array = cluster.accepted(batch().arrayIndexes("0-9"));
    cluster.accepted(batch().dependency("afterany:" + array + "_3000000000"));
  }

  @Test
  void aLongDependencyIsNotGivenToEachTask() {
    JobId plain = cluster.accepted(batch().arrayIndexes("0-999"));
    refused(TOO_LONG, update(plain, "0-998", JobChanges.builder().dependency(FAILED_TASKS)));
    JobId waiting = cluster.accepted(batch().arrayIndexes("0-999").dependency(FAILED_TASKS));
    refused(TOO_LONG, update(waiting, "0-998", JobChanges.builder().comment("apart")));
    refused(
        TOO_LONG,
        submission(
            batch()
                .arrayIndexes("0-999")
                .dependency("afterok:77_[0-9999](failed),aftercorr:" + plain)));
    assertInstanceOf(
        Reply.ByTask.class,
        apply(
            update(
                plain, "0-998", JobChanges.builder().dependency("afterok" + each(3, ":7000%d")))));
  }

  @Test
  void longArgumentsAreNotGivenToEachTask() {
    JobRequest.Builder job = batch().arguments(List.of("x".repeat(900_000)));
    cluster.accepted(job.arrayIndexes("0-99"));
    refused(TOO_LONG, submission(job.arrayIndexes("0-999")));
  }

  @Test
  void tasksShareTheirArgumentsAfterASnapshotToo() throws IOException {
    JobId array = cluster.accepted(batch().arrayIndexes("0-9").arguments(List.of("a", "b")));
    apply(update(array, "0", JobChanges.builder().comment("apart")));
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    StateCodec.write(cluster.state(), written);
    ClusterState read = StateCodec.read(new ByteArrayInputStream(written.toByteArray()));
    assertEquals(cluster.state(), read);
    List<Job> jobs = List.copyOf(read.jobs().values());
    assertSame(jobs.get(0).request().arguments(), jobs.get(1).request().arguments());
  }

  @Test
  void componentsCronJobsAndTriggersAreCounted() {
    SubmitJob job = submission(batch());
    SubmitHetJob.Builder het = SubmitHetJob.builder().time(cluster.now());
    assertInstanceOf(
        Reply.JobAccepted.class, apply(het.components(Collections.nCopies(128, job)).build()));
    refused(TOO_LONG, het.components(Collections.nCopies(129, job)).build());
    SubmitJob wide = submission(batch().excludedNodes("n[" + "1,".repeat(60_000) + "1]"));
    refused(TOO_LONG, het.components(Collections.nCopies(128, wide)).build());
    refused(
        TOO_LONG,
        UpdateCrontab.builder()
            .time(cluster.now())
            .caller(ALICE)
            .entries(Collections.nCopies(1001, job))
            .build());
    EventTrigger trigger = EventTrigger.builder().program("/bin/true").build();
    refused(
        TOO_LONG,
        SetTriggers.builder()
            .time(cluster.now())
            .triggers(Collections.nCopies(101, trigger))
            .build());
  }

  @Test
  void stepsAndNodesNameFewGenericResources() {
    String many = each(12_000, "g%d,");
    refused(TOO_LONG, step(request -> request.tresPerNode(many)));
    refused(
        TOO_LONG,
        UpdateNodes.builder()
            .time(cluster.now())
            .caller(ROOT)
            .nodes(List.of(NodeName.of("n1")))
            .gres(many)
            .build());
  }

  @Test
  void theNodesOfAPartitionAreBoundedAsAWhole() {
    PartitionChanges.Builder main = PartitionChanges.builder().name(PartitionName.of("main"));
    UpdatePartition.Builder update = UpdatePartition.builder().time(cluster.now()).caller(ROOT);
    assertEquals(
        Reply.ACCEPTED, apply(update.changes(main.nodes("+n1,-n2,".repeat(500)).build()).build()));
    refused(TOO_LONG, update.changes(main.nodes("n[1-3],".repeat(100_000)).build()).build());
  }

  private void withGres(String types, String gres) {
    cluster.configure(config ->
        config
            .parameters(List.of(Parameter.builder().name("GresTypes").value(types).build()))
            .nodes(
                config.nodes().stream().map(node -> node.toBuilder().gres(gres).build()).toList()));
  }

  @Test
  void overcommittedTasksAreNotCountedDownFromWhatAResourceServes() {
    withGres("scratch", "scratch:1p");
    GresLine line = GresLine.builder().name("scratch").count(1L << 50).build();
    cluster.register(NodeName.of("n1"), told -> told.gres(List.of(line)));
    JobId id =
        cluster.accepted(batch().overcommit(true).taskCount(2).tresPerTask("gres:scratch:1"));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
  }

  @Test
  void aNodeOfTheCloudIsNotBelievedToHaveBillionsOfDevices() {
    withGres("gpu,shard", null);
    Node known = cluster.state().nodes().require(NodeName.of("n1"));
    Node node =
        known.toBuilder()
            .registration(List.of())
            .definition(
                known.definition().toBuilder().gres("gpu:2000000000,shard:2000000000").build())
            .build();
    Cost.within(MOST_MIB, () -> GresInventory.believed(cluster.state().config(), node));
  }

  @Test
  void aLongListOfNamesIsChangedWithoutSearching() {
    assertEquals("b,a,c", NameList.changed("a,b,a", "-a,+c,+b,+d,-d"));
    assertEquals(
        each(200_000, ",u%d").substring(1),
        NameList.changed(null, each(200_000, ",+u%d").substring(1)));
  }
}
