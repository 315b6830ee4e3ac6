package baton.shadow.relay;

import baton.protocol.auth.Authenticator;
import baton.protocol.message.ClusterRecord;
import baton.protocol.message.MessageType;
import baton.protocol.message.OptionalClusterRecord;
import baton.protocol.message.Reroute;
import baton.protocol.net.EventLoops;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.net.server.ServerLimits;
import baton.protocol.net.server.SlurmServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Tells a client to send its request to slurmctld itself, as a member of a federation would.
 *
 * <p>slurmctld calls {@code srun} and {@code salloc} back at the address that their allocation
 * request came from, and kills the job if nobody answers there. So the relay must not pass such a
 * request on for another host.
 */
public final class Redirector {
  private Redirector() {}

  /**
   * Where clients are sent.
   *
   * @param selectPluginId clients up to 23.11 refuse a cluster without one
   */
  public record Target(String cluster, InetSocketAddress slurmctld, long selectPluginId) {}

  /** Listens on a free loopback port. */
  public static SlurmServer start(
      EventLoops loops, Authenticator authenticator, Supplier<Target> target) throws IOException {
    return SlurmServer.bind(
        loops,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        authenticator,
        ServerLimits.DEFAULT,
        request -> CompletableFuture.completedStage(answer(request, target.get())));
  }

  private static Answer answer(Request request, Target target) {
    ClusterRecord cluster =
        ClusterRecord.builder()
            .clusterName(target.cluster())
            .controlHost(target.slurmctld().getHostString())
            .controlPort(target.slurmctld().getPort())
            .rpcVersion(request.release().protocolVersion())
            .selectPluginId(target.selectPluginId())
            .build();
    return Answer.of(
        MessageType.RESPONSE_SLURM_REROUTE_MSG,
        Reroute.builder()
            .hasWorkingCluster(true)
            .workingCluster(OptionalClusterRecord.builder().cluster(cluster).build())
            .build());
  }
}
