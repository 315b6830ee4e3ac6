package baton.controller.rpc.node;

import baton.controller.command.NodeDescription;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.RegistrationFlag;
import baton.controller.model.resource.Tres;
import baton.controller.rules.accounting.ClusterRecords;
import baton.controller.rules.tres.ConfiguredTres;
import baton.protocol.message.NodeRegistrationResponse;
import baton.protocol.message.NodeRegistrationStatus;
import baton.protocol.message.StepId;
import baton.protocol.message.TresRecord;
import baton.protocol.type.Release;
import baton.protocol.type.WireTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A registration in the model's terms, and what it is answered. Pure; any thread. */
final class Registrations {

  /** Ids from here on are of {@code srun --no-allocate}: no controller knows such jobs. */
  private static final long FIRST_WITHOUT_ALLOCATION = 0xffff0000L;

  private static final Pattern TOPOLOGY =
      Pattern.compile("(?i)(?:^|\\s)Topology=\"?([^\\s\"]{1,1024})\"?(?:\\s|$)");

  private Registrations() {}

  /** The value of Topology in slurmd's --conf; null for none. */
  static String topology(NodeRegistrationStatus said) {
    Matcher match = TOPOLOGY.matcher(Objects.toString(said.dynamicConfig(), ""));
    return match.find() ? match.group(1) : null;
  }

  /** Null except in the first registration of a slurmd from 23.11. */
  static NodeDescription description(NodeRegistrationStatus said) {
    return said.extra() == null && said.instanceId() == null && said.instanceType() == null
        ? null
        : NodeDescription.builder()
            .extra(said.extra())
            .instanceId(said.instanceId())
            .instanceType(said.instanceType())
            .build();
  }

  /** What a slurmd said. {@link BootDates} adds the boot time. */
  static NodeRegistration of(NodeRegistrationStatus said, Release release) {
    List<RunningStep> steps = new ArrayList<>();
    for (StepId step : said.steps()) {
      if (step.jobId().value() >= FIRST_WITHOUT_ALLOCATION) {
        continue;
      }
      steps.add(
          RunningStep.builder()
              .jobId(step.jobId())
              .stepId(step.stepId())
              .hetComponent(step.stepHetComponent())
              .sluid(step.sluid())
              .build());
    }
    return NodeRegistration.builder()
        .node(NodeName.of(said.nodeName()))
        .protocolVersion(release.protocolVersion())
        .version(said.version())
        .architecture(said.architecture())
        .operatingSystem(said.operatingSystem())
        .cpus(said.cpus())
        .boards(said.boards())
        .sockets(said.sockets())
        .coresPerSocket(said.coresPerSocket())
        .threadsPerCore(said.threadsPerCore())
        .realMemoryMiB(said.realMemoryMib())
        .tmpDiskMiB(said.tmpDiskMib())
        .cpuLoad(said.cpuLoad())
        .freeMemoryMiB(said.freeMemoryMib())
        .uptimeSeconds(said.uptimeSeconds())
        .slurmdStartTime(WireTimes.instant(said.slurmdStartTime()))
        .status(said.status())
        .featuresAvailable(said.featuresAvailable())
        .featuresActive(said.featuresActive())
        .startup(RegistrationFlag.WANTS_RESPONSE.isIn(said.flags()))
        .hostName(said.hostname())
        .madeAt(WireTimes.instant(said.timestamp()))
        .runningSteps(steps)
        .gres(GresLines.of(said, release))
        .build();
  }

  /** All TRES of the cluster as accounting numbers them. */
  static NodeRegistrationResponse tres(ClusterState state) {
    Tres all = ConfiguredTres.ofCluster(state);
    if (!state.accounting().tres().isEmpty()) {
      return NodeRegistrationResponse.builder().tresRecords(ClusterRecords.tres(state)).build();
    }
    return NodeRegistrationResponse.builder()
        .tresRecords(
            List.of(
                tres(1, "cpu", null, all.cpus()),
                tres(2, "mem", null, all.memoryMiB()),
                tres(3, "energy", null, 0),
                tres(4, "node", null, all.nodes()),
                tres(5, "billing", null, all.cpus()),
                tres(6, "fs", "disk", 0),
                tres(7, "vmem", null, 0),
                tres(8, "pages", null, 0)))
        .build();
  }

  private static TresRecord tres(long id, String type, String name, long count) {
    return TresRecord.builder().id(id).type(type).name(name).count(count).build();
  }
}
