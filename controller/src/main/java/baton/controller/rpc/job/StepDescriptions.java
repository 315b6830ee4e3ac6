package baton.controller.rpc.job;

import baton.controller.model.ClusterState;
import baton.controller.model.StepRequest;
import baton.controller.model.flag.StepFlag;
import baton.controller.model.flag.TaskDistribution;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.node.HostListFunctions;
import baton.protocol.message.JobStepCreateRequest;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;

/** What srun asks of a step, in the model's terms. Pure; any thread. */
final class StepDescriptions {
  /** Nobody, as srun from 24.05 on names itself: it is whoever the credential says. */
  private static final Uid NOBODY = Uid.of(99);

  private StepDescriptions() {}

  /** The request with node names in place of host list functions. */
  static StepRequest withNodeNames(StepRequest asked, ClusterState state) {
    if (!Behaviour.HOST_LISTS_HAVE_FUNCTIONS.in(EmulatedRelease.of(state.config()))) {
      return asked;
    }
    return asked.toBuilder()
        .nodes(HostListFunctions.resolved(asked.nodes(), state))
        .excludedNodes(HostListFunctions.resolved(asked.excludedNodes(), state))
        .build();
  }

  static StepRequest request(JobStepCreateRequest asked, Uid caller) {
    StepRequest request = asAsked(asked, caller);
    return StepFlag.EXTERNAL_LAUNCHER.isIn(request.flags()) ? ofLauncher(request) : request;
  }

  /**
   * mpirun starts its daemons with --external-launcher: one task on each node, with all that the
   * job has there, and beside any other step. What srun took from the job's environment is ignored.
   */
  private static StepRequest ofLauncher(StepRequest asked) {
    long nodes = asked.minNodes();
    return asked.toBuilder()
        .flags(StepFlag.EXTERNAL_LAUNCHER.bit() | StepFlag.OVERLAP.bit() | StepFlag.WHOLE.bit())
        .maxNodes(nodes)
        .taskCount(nodes)
        .cpuCount(nodes)
        .taskDistribution(TaskDistribution.BLOCK)
        .memory(0)
        .threadsPerCore(NoVal.NO_VAL16)
        .tasksPerCore(NoVal.NO_VAL16)
        .tasksPerGpu(NoVal.NO_VAL16)
        .cpusPerTres(null)
        .memoryPerTres(null)
        .tresBind(null)
        .tresPerStep(null)
        .tresPerNode("none") // its nodes give it the job's devices
        .tresPerSocket(null)
        .tresPerTask(null)
        .build();
  }

  private static StepRequest asAsked(JobStepCreateRequest asked, Uid caller) {
    return StepRequest.builder()
        .stepId(asked.stepId().stepId())
        .hetComponent(asked.stepId().stepHetComponent())
        .userId(asked.userId().equals(NOBODY) ? caller : asked.userId())
        .minNodes(asked.minNodes())
        .maxNodes(asked.maxNodes())
        .cpuCount(asked.cpuCount())
        .taskCount(asked.taskCount())
        .memory(asked.minMemoryPerNodeMib())
        .timeLimitMinutes(asked.timeLimitMinutes())
        .threadsPerCore(asked.threadsPerCore())
        .tasksPerCore(asked.tasksPerCore())
        .relative(asked.relative())
        .taskDistribution(asked.taskDistribution())
        .planeSize(asked.planeSize())
        .port(asked.port())
        .host(asked.host())
        .srunPid(asked.srunPid())
        .reservedPortCount(asked.reservedPortCount())
        .flags(asked.flags())
        .name(asked.name())
        .network(asked.network())
        .nodes(orNull(asked.nodeList()))
        .excludedNodes(orNull(asked.excludedNodes()))
        .features(orNull(asked.features()))
        .container(asked.container())
        .containerId(asked.containerId())
        .cpuFrequencyMin(asked.cpuFrequencyMin())
        .cpuFrequencyMax(asked.cpuFrequencyMax())
        .cpuFrequencyGovernor(asked.cpuFrequencyGovernor())
        .cpusPerTres(asked.cpusPerTres())
        .memoryPerTres(memoryPerGpu(asked.memoryPerTres()))
        .tasksPerGpu(asked.tasksPerTres() == 0 ? NoVal.NO_VAL16 : asked.tasksPerTres())
        .tresBind(asked.tresBind())
        .tresFrequency(asked.tresFrequency())
        .tresPerStep(asked.tresPerStep())
        .tresPerNode(asked.tresPerNode())
        .tresPerSocket(asked.tresPerSocket())
        .tresPerTask(asked.tresPerTask())
        .submitLine(asked.submitLine())
        .workDir(asked.workDirectory())
        .standardError(asked.standardError())
        .standardInput(asked.standardInput())
        .standardOutput(asked.standardOutput())
        .build();
  }

  private static String orNull(String text) {
    return text == null || text.isEmpty() ? null : text;
  }

  /** A heterogeneous srun sends the value of its last component, even if that has none. */
  private static String memoryPerGpu(String text) {
    return text != null && text.endsWith(":" + Long.toUnsignedString(NoVal.NO_VAL64)) ? null : text;
  }
}
