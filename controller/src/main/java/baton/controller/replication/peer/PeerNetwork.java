package baton.controller.replication.peer;

import baton.controller.model.machine.ControllerProcess;
import baton.controller.replication.control.ControlEndpoint;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.Frame;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.GroupNetwork;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.identity.TlsIdentity;
import baton.controller.replication.leadership.LeaderLink;
import baton.controller.replication.leadership.Promises;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;

/**
 * The network between the controllers of a cluster, over TLS with certificates on both sides (ADR
 * 0032). To each member go two connections: what is long does not hold up heartbeats and votes.
 *
 * <p>Thread-safe.
 */
public final class PeerNetwork implements GroupNetwork, AutoCloseable {
  /** A longer request goes over the second connection. */
  static final int BULK_BYTES = 256 << 10;

  /** How long a member may say nothing at all before its connections are given up. */
  private static final Duration SILENCE = Duration.ofSeconds(1);

  /** A snapshot that was sent in vain costs more than a late look at a machine that stalls. */
  private static final Duration BULK_SILENCE = Duration.ofSeconds(10);

  /** Who proposes sends again what is not answered, and a question is soon too old. */
  private static final Duration CLIENT_PATIENCE = Duration.ofSeconds(1);

  private static final int LONGEST_FRAME = ReplicationSettings.MAX_COMMAND_BYTES + (8 << 20);
  private static final int LOOPS = 2;
  private static final int KNOCK_MILLIS = 200;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          LOOPS, new DefaultThreadFactory("peer-net", true), NioIoHandler.newFactory());
  private final Map<String, String> addresses = new ConcurrentHashMap<>();
  private final Map<String, Lanes> lanes = new ConcurrentHashMap<>();
  private final PeerNames names;
  private final PeerRequests requests;
  private final PeerServer server;
  private volatile TlsIdentity identity;
  private volatile String process = "";

  private record Lanes(PeerLane quick, PeerLane bulk) {}

  /**
   * Listens from now on; what members ask is refused until Ratis serves.
   *
   * @param shown as whom handshakes are made until it {@linkplain #become becomes} another
   * @throws IOException when the address cannot be bound
   */
  public PeerNetwork(InetSocketAddress listen, ControlEndpoint control, TlsIdentity shown)
      throws IOException {
    this(listen, control, shown, new PeerNames(PeerAddress::resolve));
  }

  PeerNetwork(InetSocketAddress listen, ControlEndpoint control, TlsIdentity shown, PeerNames names)
      throws IOException {
    this.identity = shown;
    this.names = names;
    this.requests = new PeerRequests(control, LONGEST_FRAME);
    PeerServer bound = null;
    try {
      bound = new PeerServer(loops, listen, () -> identity, requests);
    } finally {
      if (bound == null) {
        requests.close();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
      }
    }
    this.server = bound;
  }

  public int port() {
    return server.port();
  }

  public PeerRequests requests() {
    return requests;
  }

  /** Makes all handshakes from now on as this member; what is under way is finished as before. */
  public void become(MemberIdentity member) {
    identity = TlsIdentity.of(member);
    addresses.putIfAbsent(member.name(), member.address());
    lanes
        .values()
        .forEach(both -> {
          both.quick().renew();
          both.bulk().renew();
        });
  }

  /** Ends connections of those whose certificates do not count any more. */
  public void endOutdated() {
    server.endOutdated();
  }

  /** Sets where a member is. */
  void learn(String member, String address) {
    if (PeerAddress.isValid(address)) {
      addresses.put(member, address);
    }
  }

  @Override
  public String address(String member) {
    return addresses.getOrDefault(member, "");
  }

  /** Asks another member; fails within the time. */
  public CompletableFuture<byte[]> call(
      String member, Frame.Kind kind, byte[] body, Duration atMost) {
    Lanes both = lanes(member);
    boolean bulk = kind == Frame.Kind.SNAPSHOT || body.length > BULK_BYTES;
    return (bulk ? both.bulk() : both.quick()).call(kind, body, atMost);
  }

  private Lanes lanes(String member) {
    return lanes.computeIfAbsent(
        member, name -> new Lanes(lane(name, SILENCE), lane(name, BULK_SILENCE)));
  }

  /** Sees to it that a vote of this member need not wait for a handshake. */
  void keepReady(String member) {
    if (!loops.isShuttingDown()) {
      lanes(member).quick().keepReady();
    }
  }

  /**
   * Asks another member and waits for its answer.
   *
   * @throws InterruptedIOException when this thread is interrupted meanwhile
   * @throws IOException when it does not answer within the time, with the reason
   */
  public byte[] ask(String member, Frame.Kind kind, byte[] body, Duration atMost)
      throws IOException {
    try {
      return call(member, kind, body, atMost).get(); // fails by itself within its time
    } catch (ExecutionException e) {
      throw new IOException(FailureText.of(e.getCause()), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("waiting for an answer of " + member);
    }
  }

  /**
   * Asks at another member's control endpoint, as {@link #ask(String, Frame.Kind, byte[],
   * Duration)} does.
   */
  public ControlMessage ask(String member, Map<String, String> fields, Duration atMost)
      throws IOException {
    byte[] body = new ControlMessage(fields, "").encode();
    return ControlMessage.decode(ask(member, Frame.Kind.CONTROL, body, atMost));
  }

  /**
   * Tells whether a member's machine refuses connections to its port: then its process has ended.
   * Whatever else is wrong is no refusal.
   */
  CompletableFuture<Boolean> refuses(String member) {
    String address = address(member);
    return address.isEmpty() || loops.isShuttingDown()
        ? CompletableFuture.completedFuture(false)
        : names.resolve(address).thenCompose(this::refuses);
  }

  private CompletableFuture<Boolean> refuses(InetSocketAddress address) {
    CompletableFuture<Boolean> refused = new CompletableFuture<>();
    if (address.isUnresolved()) {
      refused.complete(false);
      return refused;
    }
    new Bootstrap()
        .group(loops)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, KNOCK_MILLIS)
        .handler(new ChannelInboundHandlerAdapter())
        .connect(address)
        .addListener((ChannelFuture done) -> {
          refused.complete(
              done.cause() instanceof ConnectException
                  && !(done.cause() instanceof ConnectTimeoutException));
          if (done.isSuccess()) {
            ChannelFuture unusedEnd = done.channel().close();
          }
        });
    return refused;
  }

  @Override
  public void introduce(ControllerProcess own) {
    process = own.value();
  }

  /** Returns which process this member is; empty while its replica does not run. */
  public String process() {
    return process;
  }

  /** It has if nobody listens where it did, or another process of that member does. */
  @Override
  public CompletionStage<Boolean> hasEnded(ControllerProcess other) {
    return refuses(other.member())
        .thenCompose(
            refused -> refused ? CompletableFuture.completedFuture(true) : isFollowed(other));
  }

  @Override
  public long lostConnections() {
    return requests.lostConnections();
  }

  private CompletableFuture<Boolean> isFollowed(ControllerProcess other) {
    byte[] question =
        new ControlMessage(Map.of(ControlField.OPERATION, ControlField.PROBE), "").encode();
    return call(other.member(), Frame.Kind.CONTROL, question, CLIENT_PATIENCE)
        .handle((body, silent) -> body == null ? "" : processIn(body))
        .thenApply(present -> !present.isEmpty() && !present.equals(other.value()));
  }

  private static String processIn(byte[] answer) {
    try {
      return ControlMessage.decode(answer).get(ControlField.PROCESS);
    } catch (IOException malformed) {
      return "";
    }
  }

  private PeerLane lane(String member, Duration silence) {
    return new PeerLane(
        loops,
        () -> identity,
        member,
        () -> {
          String address = address(member);
          return address.isEmpty()
              ? CompletableFuture.completedFuture(null)
              : names.resolve(address);
        },
        LONGEST_FRAME,
        silence);
  }

  @Override
  public RaftServerRpc endpoint(RaftServer raft, RpcType type) {
    return new PeerEndpoint(raft, type, this);
  }

  @Override
  public void promising(Promises promises) {
    requests.promising(promises);
  }

  @Override
  public LeaderLink link(RaftPeerId from) {
    return this::send;
  }

  private CompletableFuture<RaftClientReply> send(RaftClientRequest request) {
    return call(
            request.getServerId().toString(),
            Frame.Kind.CLIENT,
            ClientWire.encode(request),
            CLIENT_PATIENCE)
        .thenApply(body -> {
          try {
            return ClientWire.reply(body, request);
          } catch (IOException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  @Override
  public void close() {
    server.close();
    lanes
        .values()
        .forEach(both -> {
          both.quick().close();
          both.bulk().close();
        });
    requests.close();
    names.close();
    loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
