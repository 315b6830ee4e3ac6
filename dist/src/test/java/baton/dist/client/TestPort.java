package baton.dist.client;

import baton.controller.http.HttpHandler;
import baton.controller.http.SharedPort;
import baton.protocol.auth.Caller;
import baton.protocol.auth.LocalAuthenticator;
import baton.protocol.auth.NoneScheme;
import baton.protocol.net.EventLoops;
import baton.protocol.net.server.ServerLimits;
import baton.protocol.net.server.SlurmServer;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A Slurm port on loopback that has room for one RPC connection, and serves HTTP too. */
final class TestPort implements AutoCloseable {
  private final EventLoops loops = new EventLoops(1);
  private final LocalAuthenticator authenticator =
      new LocalAuthenticator(new NoneScheme(Caller.onHost(Uid.ROOT, Gid.of(0), "ctl")), 1, 1);
  private final SharedPort http;
  final SlurmServer server;
  volatile boolean servesHttp = true;

  TestPort(String address, int port, HttpHandler handler) throws IOException {
    ServerLimits usual = ServerLimits.DEFAULT;
    ServerLimits one =
        new ServerLimits(
            usual.maxFrameBytes(),
            usual.maxBytesInFlight(),
            1,
            usual.maxConnectionsPerAddress(),
            1,
            usual.unlimited(),
            usual.idleTimeout(),
            usual.frameTimeout(),
            usual.handlerTimeout(),
            usual.writeTimeout());
    http = new SharedPort(handler, () -> servesHttp);
    server =
        SlurmServer.bind(
            loops,
            new InetSocketAddress(address, port),
            authenticator,
            one,
            request -> new CompletableFuture<>(),
            Optional.of(http));
  }

  int port() {
    return server.address().getPort();
  }

  @Override
  public void close() {
    server.close();
    http.close();
    authenticator.close();
    loops.close();
  }
}
