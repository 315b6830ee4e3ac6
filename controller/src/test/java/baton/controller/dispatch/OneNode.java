package baton.controller.dispatch;

import baton.controller.command.Configure;
import baton.controller.command.NodeRegistered;
import baton.controller.model.ClusterConfig;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.RunningStep;
import baton.controller.model.flag.SelectTypeParameter;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;

/** A cluster of one node in one partition, whose jobs get cores and memory. */
public record OneNode(LocalLog log, HandTime time, int cpus) {
  public static final NodeName N1 = NodeName.of("n1");

  public void join() {
    NodeDefinition node =
        NodeDefinition.builder()
            .name(N1)
            .address("127.0.0.1")
            .port(6818)
            .cpus(cpus)
            .sockets(1)
            .coresPerSocket(cpus)
            .realMemoryMiB(1000)
            .build();
    Partition partition =
        Partition.builder().name(PartitionName.of("main")).members(List.of(N1)).flags(1).build();
    ClusterConfig config =
        ClusterConfig.builder()
            .clusterName("test")
            .release("22.05")
            .nodes(List.of(node))
            .partitions(List.of(partition))
            .selectTypeParameters(
                SelectTypeParameter.bits(
                    EnumSet.of(SelectTypeParameter.CR_CORE, SelectTypeParameter.CR_MEMORY)))
            .build();
    log.apply(Configure.builder().time(time.now()).config(config).start(true).build());
    register(time.now());
  }

  public void register(Instant madeAt, RunningStep... alive) {
    NodeRegistration registration =
        NodeRegistration.builder()
            .node(N1)
            .protocolVersion(Release.V22_05.protocolVersion())
            .cpus(cpus)
            .sockets(1)
            .coresPerSocket(cpus)
            .threadsPerCore(1)
            .realMemoryMiB(1000)
            .runningSteps(List.of(alive))
            .madeAt(madeAt)
            .build();
    log.apply(NodeRegistered.builder().time(time.now()).registration(registration).build());
  }
}
