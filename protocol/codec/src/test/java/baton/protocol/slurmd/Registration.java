package baton.protocol.slurmd;

import baton.protocol.buffer.WireWriter;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeGres;
import baton.protocol.message.NodeGresConfig;
import baton.protocol.message.NodeRegistrationStatus;
import baton.protocol.message.StepId;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Bytes;
import baton.protocol.type.NoVal;
import baton.protocol.wire.NodeGresCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** What a slurmd says of itself, field by field as slurmd 22.05 does; a test compares. */
final class Registration {
  /** Longest time until a slurmd that starts repeats itself. */
  static final Duration LONGEST_WAIT = Duration.ofSeconds(128);

  private static final int WANTS_TRES = 1 << 1;
  private static final long GPU_PLUGIN = 7_696_487;
  private static final long HAS_FILE = 2;
  private static final int UPTIME_SECONDS = 86_400;

  private Registration() {}

  /**
   * @param alive steps whose slurmstepd is there
   * @param wantsTres whether the numbers of the TRES are asked for, as by one that has just started
   */
  static Message of(String node, NodeModel model, List<StepId> alive, boolean wantsTres) {
    Bytes gres = gres(model);
    return new Message(
        MessageType.MESSAGE_NODE_REGISTRATION_STATUS,
        NodeRegistrationStatus.builder()
            .timestamp(Instant.now().getEpochSecond())
            .slurmdStartTime(model.started().getEpochSecond())
            .hostname(node)
            .nodeName(node)
            .architecture("x86_64")
            .operatingSystem("Linux")
            .cpus(model.cpus())
            .boards(1)
            .sockets(1)
            .coresPerSocket(model.cpus())
            .threadsPerCore(1)
            .realMemoryMib(model.memoryMib())
            .uptimeSeconds(UPTIME_SECONDS)
            .configHash(NoVal.NO_VAL)
            .freeMemoryMib(model.memoryMib())
            .steps(alive)
            .flags(wantsTres ? WANTS_TRES : 0)
            .gresInfoSize(gres.length())
            .gresInfo(gres)
            .version(model.release().label() + ".0")
            .build());
  }

  private static Bytes gres(NodeModel model) {
    NodeGresConfig gpus =
        NodeGresConfig.builder()
            .resourceName("gpu")
            .pluginId(GPU_PLUGIN)
            .configFlags(HAS_FILE)
            .count(model.gpus())
            .cpuCount(model.cpus())
            .build();
    NodeGres all =
        NodeGres.builder()
            .protocolVersion(model.release().protocolVersion())
            .configs(model.gpus() == 0 ? List.of() : List.of(gpus))
            .build();
    ByteBuf packed = Unpooled.buffer();
    NodeGresCodec.encode(all, new WireWriter(packed), model.release());
    return Bytes.owning(ByteBufUtil.getBytes(packed));
  }
}
