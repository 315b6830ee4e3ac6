package baton.controller.replication.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.replication.control.ControlClient;
import baton.controller.replication.control.Frame;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.identity.TlsIdentity;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Who is let in at the port, and who is not. The control endpoint answers with the name that it was
 * told.
 */
@Order(8)
final class PeerNetworkTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final byte[] WORD = "word".getBytes(StandardCharsets.UTF_8);

  private final MemberIdentity a = founder();
  private final List<PeerNetwork> networks = new ArrayList<>();
  private PeerNetwork server;

  private static MemberIdentity founder() {
    return MemberIdentity.found(UUID.randomUUID(), "a", Map.of("a", "127.0.0.1:1"), Instant.now());
  }

  private PeerNetwork network(MemberIdentity identity) throws IOException {
    PeerNetwork network =
        new PeerNetwork(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            (visitor, request) -> String.valueOf(visitor.member()).getBytes(StandardCharsets.UTF_8),
            TlsIdentity.none());
    network.become(identity);
    networks.add(network);
    return network;
  }

  private PeerNetwork client(MemberIdentity identity) throws IOException {
    PeerNetwork network = network(identity);
    network.learn("a", "127.0.0.1:" + server.port());
    return network;
  }

  @BeforeEach
  void start() throws IOException {
    server = network(a);
  }

  @AfterEach
  void stop() {
    networks.forEach(PeerNetwork::close);
  }

  /** Asks again where this machine was too slow: for a handshake, or to be heard in time. */
  private static byte[] ask(PeerNetwork from, String to) throws Exception {
    for (int attempt = 1; ; attempt++) {
      long asked = System.nanoTime();
      try {
        return from.call(to, Frame.Kind.CONTROL, WORD, PATIENCE).get();
      } catch (ExecutionException e) {
        if (attempt == 10 || !(isLateHandshake(e) || mayHaveStalledSince(asked))) {
          throw e;
        }
        Thread.sleep(1000); // the other is left alone for a moment
      }
    }
  }

  /** A connection is given up after a second of silence, and an attempt to connect after half. */
  private static boolean mayHaveStalledSince(long nanos) {
    return System.nanoTime() - nanos > Duration.ofMillis(500).toNanos();
  }

  private static boolean isLateHandshake(Throwable failure) {
    return failure != null
        && (failure instanceof SslHandshakeTimeoutException || isLateHandshake(failure.getCause()));
  }

  @Test
  void aMemberIsKnownByItsCertificate() throws Exception {
    PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
    assertArrayEquals("b".getBytes(StandardCharsets.UTF_8), ask(b, "a"));
  }

  @Test
  void theEndOfAMembersConnectionIsCounted() throws Exception {
    PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
    ask(b, "a");
    long before = server.lostConnections();
    networks.remove(b);
    b.close();
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (server.lostConnections() == before && System.nanoTime() - end < 0) {
      Thread.sleep(10);
    }
    assertTrue(server.lostConnections() > before);
  }

  @Test
  void whatAMemberAsksIsAnsweredUnderItsName() throws Exception {
    PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
    ExecutionException early =
        assertThrows(
            ExecutionException.class, () -> b.call("a", Frame.Kind.QUESTION, WORD, PATIENCE).get());
    assertTrue(early.getMessage().contains("is starting"), early.getMessage());
    server
        .requests()
        .answer((member, question) ->
            CompletableFuture.completedStage(
                (member + new String(question, StandardCharsets.UTF_8))
                    .getBytes(StandardCharsets.UTF_8)));
    byte[] answer = b.call("a", Frame.Kind.QUESTION, WORD, PATIENCE).get();
    assertEquals("bword", new String(answer, StandardCharsets.UTF_8));
  }

  /** It may wait for a slow disk, and others on the same connection must not suffer for that. */
  @Test
  void anAnswerThatIsLateEndsNoConnection() throws Exception {
    PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    server.requests().answer((member, question) -> answer);
    // what is long may take longer, so that a machine that stalls itself is not taken for silent
    byte[] question = new byte[PeerNetwork.BULK_BYTES + 1];
    CompletableFuture<byte[]> patient = b.call("a", Frame.Kind.QUESTION, question, PATIENCE);
    ExecutionException late =
        assertThrows(
            ExecutionException.class,
            () -> b.call("a", Frame.Kind.QUESTION, question, Duration.ofSeconds(13)).get());
    assertInstanceOf(TimeoutException.class, late.getCause());
    answer.complete(WORD);
    assertArrayEquals(WORD, patient.get());
  }

  @Test
  void aMachineThatIsGoneWithoutAWordIsNoticed() throws Exception {
    try (Relay relay = new Relay(server::port)) {
      PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
      b.learn("a", relay.address());
      ask(b, "a");
      relay.mute();
      ExecutionException gone =
          assertThrows(
              ExecutionException.class, b.call("a", Frame.Kind.CONTROL, WORD, PATIENCE)::get);
      assertTrue(gone.getMessage().contains("is lost"), gone.getMessage());
    }
  }

  /** The name server may have been on the machine that is lost. */
  @Test
  void whoCallsDoesNotWaitForTheNameService() throws Exception {
    AtomicReference<CountDownLatch> answers = new AtomicReference<>(new CountDownLatch(1));
    PeerNetwork b =
        new PeerNetwork(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            (visitor, request) -> WORD,
            TlsIdentity.none(),
            new PeerNames(address -> {
              try {
                answers.get().await();
              } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
              }
              return PeerAddress.resolve(address);
            }));
    networks.add(b);
    b.become(RelayedPeers.identity(a, "b", Instant.now()));
    try (Relay relay = new Relay(server::port)) {
      b.learn("a", relay.address());
      CompletableFuture<byte[]> answer =
          CompletableFuture.supplyAsync(
              () -> b.call("a", Frame.Kind.CONTROL, WORD, Duration.ofMillis(100)).join());
      assertThrows(
          ExecutionException.class, () -> answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      answers.get().countDown();
      ask(b, "a");
      answers.set(new CountDownLatch(1));
      relay.cut();
      relay.heal();
      assertArrayEquals("b".getBytes(StandardCharsets.UTF_8), askAgain(b, "a"), "it was there");
    }
  }

  /** Asks until there is an answer. */
  private static byte[] askAgain(PeerNetwork from, String to) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        return from.call(to, Frame.Kind.CONTROL, WORD, PATIENCE).get();
      } catch (ExecutionException lost) {
        assertTrue(System.nanoTime() - end < 0, lost.toString());
        Thread.sleep(10);
      }
    }
  }

  @Test
  void anExpiredCertificateIsRefused() throws Exception {
    Instant longAgo = Instant.now().minus(Duration.ofDays(91));
    PeerNetwork b = client(RelayedPeers.identity(a, "b", longAgo));
    assertThrows(ExecutionException.class, () -> ask(b, "a"));
  }

  @Test
  void anotherClustersCertificateIsRefused() throws Exception {
    PeerNetwork b = client(RelayedPeers.identity(founder(), "b", Instant.now()));
    assertThrows(ExecutionException.class, () -> ask(b, "a"));
  }

  /** It believes any server, and shows a certificate of its own authority. */
  @Test
  void aCertificateOfAnotherAuthorityIsRefusedByTheServerToo() throws Exception {
    MemberIdentity stranger = RelayedPeers.identity(founder(), "b", Instant.now());
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(
        new KeyManager[] {new Stubborn(stranger)},
        new TrustManager[] {new ControlClient.LaterChecked()},
        null);
    try (Socket socket =
        context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), server.port())) {
      socket.setSoTimeout((int) PATIENCE.toMillis());
      byte[] request = Frames.bytes(new Frame(Frame.Kind.CONTROL, 1, WORD));
      assertThrows(
          IOException.class,
          () -> {
            socket.getOutputStream().write(request);
            if (socket.getInputStream().read() < 0) {
              throw new IOException("ended");
            }
          });
    }
  }

  /** Shows its certificate although the server asks for one of another authority. */
  private static final class Stubborn extends X509ExtendedKeyManager {
    private static final String ALIAS = "member";
    private final MemberIdentity identity;

    Stubborn(MemberIdentity identity) {
      this.identity = identity;
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return ALIAS;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return new X509Certificate[] {identity.certificate(), identity.authority().certificate()};
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return identity.key();
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return new String[0];
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return null;
    }
  }

  @Test
  void whoShowsNoCertificateIsAGuest() throws Exception {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(null, new TrustManager[] {new ControlClient.LaterChecked()}, null);
    try (Socket socket =
        context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), server.port())) {
      socket.setSoTimeout((int) PATIENCE.toMillis());
      socket.getOutputStream().write(Frames.bytes(new Frame(Frame.Kind.CONTROL, 1, WORD)));
      byte[] answer = socket.getInputStream().readNBytes(4 + 1 + 8 + 4);
      assertEquals("null", new String(answer, 13, 4, StandardCharsets.UTF_8));
      socket.getOutputStream().write(Frames.bytes(new Frame(Frame.Kind.CONTROL, 2, WORD)));
      assertEquals(-1, socket.getInputStream().read(), "one request is answered");
    }
  }

  @Test
  void aGuestAsksNothingOfTheGroup() throws Exception {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(null, new TrustManager[] {new ControlClient.LaterChecked()}, null);
    for (Frame.Kind kind : Frame.Kind.values()) {
      if (kind != Frame.Kind.CONTROL) {
        try (Socket socket =
            context
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), server.port())) {
          socket.setSoTimeout((int) PATIENCE.toMillis());
          socket.getOutputStream().write(Frames.bytes(new Frame(kind, 1, WORD)));
          if (kind == Frame.Kind.ENTER) {
            // nobody is let in here, and who was turned away asks nothing more
            socket.getInputStream().skipNBytes(Integer.BYTES);
            assertEquals(Frame.Kind.FAILURE.code(), socket.getInputStream().read());
            socket
                .getInputStream()
                .readNBytes(8 + "this control endpoint accepts no requests".length());
            socket.getOutputStream().write(Frames.bytes(new Frame(Frame.Kind.QUESTION, 2, WORD)));
          }
          assertEquals(-1, socket.getInputStream().read(), kind.toString());
        }
      }
    }
  }

  /** Frames as a stranger writes them. */
  private static final class Frames {
    static byte[] bytes(Frame frame) {
      io.netty.buffer.ByteBuf encoded = frame.encode();
      byte[] bytes = new byte[encoded.readableBytes()];
      encoded.readBytes(bytes);
      encoded.release();
      return bytes;
    }
  }

  /** One that was made before lasts for as long as both ends want. */
  @Test
  void aConnectionEndsWhenItsAuthorityCountsNoMore() throws Exception {
    PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
    server.requests().answer((member, question) -> new CompletableFuture<>());
    MemberIdentity next = a.under(a.authority().next(Instant.now()), Instant.now());
    CompletableFuture<byte[]> patient;
    int attempts = 0;
    do { // a stall of this machine ends a connection too, but not each time
      server.become(a);
      ask(b, "a");
      patient = b.call("a", Frame.Kind.QUESTION, WORD, PATIENCE);
      ask(b, "a");
      server.become(next);
      server.endOutdated();
      askAgain(b, "a");
    } while (patient.isDone() && ++attempts < 5);
    assertFalse(patient.isDone(), "both count");
    server.become(next.settled());
    server.endOutdated();
    ExecutionException ended = assertThrows(ExecutionException.class, patient::get);
    assertTrue(ended.getMessage().contains("is lost"), ended.getMessage());
    assertArrayEquals("null".getBytes(StandardCharsets.UTF_8), ask(b, "a"), "it is a guest");
  }

  @Test
  void whoAnswersMustBeWhoWasCalled() throws Exception {
    PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
    b.learn("c", "127.0.0.1:" + server.port());
    ExecutionException failure = assertThrows(ExecutionException.class, () -> ask(b, "c"));
    assertTrue(failure.getMessage().contains("failed to authenticate"), failure.getMessage());
  }

  @Test
  void nobodySpeaksForAnotherMember() throws Exception {
    PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
    RequestVoteRequestProto asC =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(ByteString.copyFromUtf8("c"))
                    .setReplyId(ByteString.copyFromUtf8("a")))
            .build();
    server.requests().serve(new UnusedRaftServer("a").proxy(), closed -> {});
    ExecutionException failure =
        assertThrows(
            ExecutionException.class,
            () -> b.call("a", Frame.Kind.VOTE, asC.toByteArray(), PATIENCE).get());
    assertTrue(failure.getMessage().contains("b claims to be c"), failure.getMessage());
  }

  /** Ratis runs a moment before the mark is kept that makes a vote outlast a power cut. */
  @Test
  void aMemberPromisesNothingBeforeItCanKeepIt() throws Exception {
    PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
    RaftRpcRequestProto fromB =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(ByteString.copyFromUtf8("b"))
            .setReplyId(ByteString.copyFromUtf8("a"))
            .build();
    server.requests().serve(new UnusedRaftServer("a").proxy(), closed -> {});
    Map<Frame.Kind, byte[]> requests =
        Map.of(
            Frame.Kind.VOTE,
            RequestVoteRequestProto.newBuilder().setServerRequest(fromB).build().toByteArray(),
            Frame.Kind.APPEND,
            AppendEntriesRequestProto.newBuilder().setServerRequest(fromB).build().toByteArray(),
            Frame.Kind.SNAPSHOT,
            InstallSnapshotRequestProto.newBuilder().setServerRequest(fromB).build().toByteArray());
    ask(b, "a");
    requests.forEach((kind, body) -> {
      ExecutionException early =
          assertThrows(ExecutionException.class, () -> b.call("a", kind, body, PATIENCE).get());
      assertTrue(early.getMessage().contains("is not running yet"), early.getMessage());
    });
  }

  @Test
  void aNewCertificateTakesEffectWithoutAPause() throws Exception {
    MemberIdentity first = RelayedPeers.identity(a, "b", Instant.now());
    PeerNetwork b = client(first);
    ask(b, "a");
    b.become(first.renewed(Instant.now()));
    assertArrayEquals("b".getBytes(StandardCharsets.UTF_8), ask(b, "a"));
    server.become(a.renewed(Instant.now()));
    assertArrayEquals("b".getBytes(StandardCharsets.UTF_8), ask(b, "a"));
  }

  /** Whatever comes, the connection ends, and members are served as before. */
  @Test
  void whateverIsSentWithoutAHandshakeEndsTheConnection() throws Exception {
    Random random = new Random(1);
    for (int i = 0; i < 100; i++) {
      byte[] noise = new byte[1 + random.nextInt(4000)];
      random.nextBytes(noise);
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.getOutputStream().write(noise);
        socket.shutdownOutput();
        assertEnds(socket);
      }
    }
    PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
    assertArrayEquals("b".getBytes(StandardCharsets.UTF_8), ask(b, "a"));
  }

  private static void assertEnds(Socket socket) {
    try {
      InputStream in = socket.getInputStream();
      long read = 0;
      while (in.read() >= 0) {
        read++;
        assertTrue(read < 100_000, "it goes on and on");
      }
    } catch (java.net.SocketTimeoutException e) {
      throw new AssertionError("the connection stays", e);
    } catch (IOException reset) {
      // ended as well
    }
  }

  private static boolean hasEnded(Socket socket) {
    try {
      socket.setSoTimeout(1);
      return socket.getInputStream().read() < 0;
    } catch (java.net.SocketTimeoutException held) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }

  /** And they keep no member out. */
  @Test
  void fewAtATimeMayWaitBeforeTheyProveThemselves() throws Exception {
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i < 80; i++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), server.port()));
      }
      PeerNetwork b = client(RelayedPeers.identity(a, "b", Instant.now()));
      assertArrayEquals("b".getBytes(StandardCharsets.UTF_8), ask(b, "a"));
      List<Socket> left = new ArrayList<>(idle);
      while (left.size() > 64) {
        left.removeIf(PeerNetworkTest::hasEnded);
      }
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void aFrameOfOneThatIsNotAMemberIsShort() {
    assertEquals(16 << 10, PeerServer.GUEST_FRAME_BYTES);
    io.netty.channel.embedded.EmbeddedChannel channel =
        new io.netty.channel.embedded.EmbeddedChannel(
            new Frame.Decoder(PeerServer.GUEST_FRAME_BYTES));
    io.netty.buffer.ByteBuf head =
        io.netty.buffer.Unpooled.buffer().writeInt(PeerServer.GUEST_FRAME_BYTES + 1);
    assertThrows(
        io.netty.handler.codec.CorruptedFrameException.class, () -> channel.writeInbound(head));
  }
}
