package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import baton.controller.apply.Fixture;
import baton.controller.command.Configure;
import baton.controller.command.NodeRegistered;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.Parameter;
import baton.controller.model.flag.NodeFlag;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.Address;
import baton.protocol.message.JobStepCreateRequest;
import baton.protocol.message.JobStepCreateResponse;
import baton.protocol.message.MessageType;
import baton.protocol.message.StepId;
import baton.protocol.net.server.Answer;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** srun asks for a step of one task in a job of two nodes. */
class StepCreationTest {
  private static final long OWNER = 2001;
  private static final long BLOCK = 2;

  private final RpcFixture controller = new RpcFixture();

  private void start() {
    start(Fixture.batch());
  }

  private void start(JobRequest.Builder request) {
    Instant now = Instant.now(); // handlers read the real clock, by which the job must not be over
    JobRequest job = request.minNodes(2).minCpus(2).memoryMiB(1).build();
    controller.apply(SubmitJob.builder().time(now).caller(Fixture.ALICE).request(job).build());
    controller.apply(Scheduler.plan(controller.state(), now, Budget.unlimited()).toCommand(now));
  }

  private Answer ask(int flags) {
    return ask(Release.V26_05, flags, null);
  }

  private Answer ask(Release srun, int flags, String tresPerTask) {
    return ask(srun, NoVal.NO_VAL, flags, tresPerTask);
  }

  private Answer ask(Release srun, long stepId, int flags, String tresPerTask) {
    JobStepCreateRequest asked =
        JobStepCreateRequest.builder()
            .stepId(StepId.builder().jobId(JobId.of(1)).stepId(stepId).build())
            .userId(Uid.of(OWNER))
            .minNodes(1)
            .maxNodes(1)
            .cpuCount(1)
            .taskCount(1)
            .taskDistribution(BLOCK)
            .flags(flags)
            .tresPerTask(tresPerTask)
            .build();
    return controller.ask(srun, MessageType.REQUEST_JOB_STEP_CREATE, asked, OWNER);
  }

  @ParameterizedTest
  @ValueSource(longs = {0xfffffffbL, 0xfffffffcL})
  void noStepGetsTheIdOfTheBatchOrExternStep(long stepId) {
    start();
    assertEquals(
        Answer.returnCode(SlurmError.ESLURM_DUPLICATE_STEP_ID),
        ask(Release.V26_05, stepId, 0, null));
  }

  @Test
  void aStepThatNobodyWouldLaunchIsNotMade() {
    start();
    ClusterState before = controller.state();
    assertEquals(Answer.returnCode(SlurmError.ESLURM_INVALID_FEATURE), ask(0x1000));
    assertEquals(before, controller.state());
  }

  @ParameterizedTest
  @CsvSource({
    "23.02, V23_02, V23_02, cpu=1, true",
    "23.02, V23_02, V23_02, cpu:1, false",
    "23.02, V23_02, V23_02, gres/gpu:1, true",
    "23.02, V23_11, V23_02, cpu=1, false",
    "23.02, V23_02, V23_11, cpu=1, false",
    "23.11, V23_02, V23_02, cpu=1, false",
    "24.11, V24_11, V24_11, gpu:1, true"
  })
  void theTresOfATaskNeedTheFormOfTheirRelease(
      String release, Release srun, Release sbatch, String tres, boolean isRefused) {
    ClusterConfig config = RpcFixture.config().toBuilder().release(release).build();
    controller.apply(Configure.builder().time(controller.now()).config(config).build());
    start(Fixture.batch().submitProtocolVersion(sbatch.protocolVersion()));
    Answer answer = ask(srun, 0, tres);
    assertEquals(
        isRefused,
        answer.equals(Answer.returnCode(SlurmError.ESLURM_INVALID_TRES)),
        answer::toString);
  }

  /** n1 is at 10.0.0.1; n2, which the step does not use, is of that kind and at that address. */
  private List<Address> told(long kind, String address, String option) {
    ClusterConfig config = RpcFixture.config();
    List<NodeDefinition> placed =
        List.of(
            config.nodes().get(0).toBuilder().address("10.0.0.1").port(0x1aa1).build(),
            config.nodes().get(1).toBuilder().address(address).port(0x1aa2).build());
    Parameter parameter = Parameter.builder().name("SlurmctldParameters").value(option).build();
    controller.apply(
        Configure.builder()
            .time(controller.now())
            .config(
                config.toBuilder()
                    .release("26.05")
                    .nodes(placed)
                    .parameters(List.of(parameter))
                    .build())
            .build());
    for (NodeDefinition node : placed) {
      NodeRegistration said =
          controller.state().nodes().require(node.name()).registration().get(0).toBuilder()
              .protocolVersion(Release.V26_05.protocolVersion())
              .build();
      controller.apply(NodeRegistered.builder().time(controller.now()).registration(said).build());
    }
    start();
    controller.mark(NodeName.of("n2"), kind);
    Answer answer = ask(0);
    JobStepCreateResponse made =
        assertInstanceOf(
            JobStepCreateResponse.class, answer.messages().get(0).body(), answer::toString);
    return made.credential().body().nodeAddresses();
  }

  static Stream<Arguments> nodes() {
    List<Address> both =
        List.of(
            Address.builder().family(2).ipv4(0x0100000a).port(0xa11a).build(),
            Address.builder().family(2).ipv4(0x0200000a).port(0xa21a).build());
    return Stream.of(
        arguments(NodeFlag.DYNAMIC_NORM.bit(), "10.0.0.2", "none", both),
        arguments(NodeFlag.DYNAMIC_NORM.bit(), "10.0.0.2", "cloud_dns", both),
        arguments(NodeFlag.CLOUD.bit(), "10.0.0.2", "none", both),
        arguments(NodeFlag.CLOUD.bit(), "10.0.0.2", "cloud_dns", List.of()),
        arguments(0, "10.0.0.2", "none", List.of()),
        arguments(NodeFlag.CLOUD.bit(), "unknown", "none", List.of()));
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void theCredentialTellsWhereAllNodesOfTheJobAreOrNone(
      long kind, String address, String option, List<Address> expected) {
    assertEquals(expected, told(kind, address, option));
  }
}
