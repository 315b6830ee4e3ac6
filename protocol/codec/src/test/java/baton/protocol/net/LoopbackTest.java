package baton.protocol.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.protocol.auth.Audience;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.DigestPolicy;
import baton.protocol.auth.DigestType;
import baton.protocol.auth.MungeAuthenticator;
import baton.protocol.auth.MungeDaemon;
import baton.protocol.auth.MungePool;
import baton.protocol.error.SlurmError;
import baton.protocol.message.HostlistExpansionText;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.Delivered;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.NodeTree;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendFailure.Reason;
import baton.protocol.net.client.SendOptions;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.client.TreeOptions;
import baton.protocol.net.frame.EncodedBody;
import baton.protocol.net.frame.Message;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.MessageHandler;
import baton.protocol.net.server.ServerCounters.Event;
import baton.protocol.net.server.ServerLimits;
import baton.protocol.net.server.SlurmServer;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import com.sun.security.auth.module.UnixSystem;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Our client against our server, in every release; and peers that misbehave. */
class LoopbackTest {
  /** Of a service that nobody has; one that was free a moment ago may be another test's by now. */
  private static final int UNUSED_PORT = 1;

  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  /** A machine may stop for seconds: only what is about a time limit has a short one. */
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final ServerLimits LIMITS = limits(PATIENCE, PATIENCE, PATIENCE);

  @TempDir static Path directory;
  private static MungeDaemon munged;
  private static EventLoops loops;
  private static Authenticator authenticator;
  private static SlurmClient client;
  private SlurmServer server;

  @BeforeAll
  static void start() throws Exception {
    munged = MungeDaemon.start(directory.resolve("munge"));
    loops = new EventLoops(2);
    authenticator =
        new MungeAuthenticator(
            new MungePool(MungePool.Settings.of(munged.authInfo())), DigestPolicy.STRICT);
    client = new SlurmClient(loops, authenticator, SlurmClient.Settings.DEFAULT);
  }

  @AfterAll
  static void stop() {
    client.close();
    authenticator.close();
    loops.close();
    munged.close();
  }

  @AfterEach
  void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  private static ServerLimits limits(Duration idle, Duration frame, Duration handler) {
    return new ServerLimits(1 << 20, 4 << 20, 64, 32, 8, Set.of(), idle, frame, handler, PATIENCE);
  }

  private InetSocketAddress serve(MessageHandler handler) throws Exception {
    return serve(LIMITS, handler);
  }

  private InetSocketAddress serve(ServerLimits limits, MessageHandler handler) throws Exception {
    server = SlurmServer.bind(loops, ANY_PORT, authenticator, limits, handler);
    return server.address();
  }

  private static CompletionStage<Answer> now(Answer answer) {
    return CompletableFuture.completedStage(answer);
  }

  private static SendOptions options() {
    return SendOptions.to(Audience.anyone()).within(PATIENCE);
  }

  private static SendOutcome ping(InetSocketAddress peer, Release release) throws Exception {
    return await(client.send(peer, release, Message.empty(MessageType.REQUEST_PING), options()));
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(PATIENCE.toSeconds() + 30, TimeUnit.SECONDS);
  }

  private static Reason reason(SendOutcome outcome) {
    return assertInstanceOf(SendFailure.class, outcome).reason();
  }

  @Test
  void theAnswerIsInTheReleaseOfTheQuestion() throws Exception {
    InetSocketAddress peer =
        serve(request ->
            now(
                Answer.returnCode(
                    request.type() == MessageType.REQUEST_PING
                        ? SlurmError.ESLURM_ALREADY_DONE
                        : SlurmError.EINVAL)));
    for (Release release : Release.values()) {
      Replied reply = assertInstanceOf(Replied.class, ping(peer, release));
      assertEquals(release, reply.release());
      assertEquals(2021, reply.returnCode().getAsLong());
      assertEquals(release == Release.V22_05, reply.sender().isPresent(), release.label());
    }
    assertEquals(Release.values().length, server.counters().of(Event.ANSWERED));
  }

  @Test
  void anEncodedAnswerIsSentAsItIs() throws Exception {
    EncodedBody code = EncodedBody.of(Bytes.ofHex("0000"), Bytes.ofHex("07e1"));
    InetSocketAddress peer = serve(request -> now(Answer.of(MessageType.RESPONSE_SLURM_RC, code)));
    for (Release release : List.of(Release.V22_05, Release.V26_05)) {
      Replied reply = assertInstanceOf(Replied.class, ping(peer, release));
      assertEquals(2017, reply.returnCode().getAsLong());
    }
  }

  @Test
  void anAnswerOfManyPiecesArrivesWhole() throws Exception {
    String text =
        IntStream.range(0, 300_000).mapToObj(Integer::toString).collect(Collectors.joining(","));
    HostlistExpansionText sent = HostlistExpansionText.builder().text(text).build();
    InetSocketAddress peer =
        serve(request -> now(Answer.of(MessageType.RESPONSE_HOSTLIST_EXPANSION, sent)));
    assertEquals(sent, assertInstanceOf(Replied.class, ping(peer, Release.V26_05)).body());
  }

  @Test
  void noAnswerClosesTheConnection() throws Exception {
    InetSocketAddress peer = serve(request -> now(Answer.none()));
    assertEquals(Reason.CLOSED, reason(ping(peer, Release.V24_11)));
    assertEquals(1, server.counters().of(Event.CLOSED_WITHOUT_REPLY));
  }

  @Test
  void aFaultOfTheHandlerEndsThatConnectionOnly() throws Exception {
    InetSocketAddress peer =
        serve(request -> {
          if (request.release() == Release.V23_02) {
            throw new IllegalStateException("broken");
          }
          return request.release() == Release.V23_11
              ? CompletableFuture.failedStage(new IllegalStateException("broken later"))
              : now(Answer.success());
        });
    assertEquals(Reason.CLOSED, reason(ping(peer, Release.V23_02)));
    assertEquals(Reason.CLOSED, reason(ping(peer, Release.V23_11)));
    assertInstanceOf(Replied.class, ping(peer, Release.V24_05));
    assertEquals(2, server.counters().of(Event.HANDLER_FAULT));
  }

  @Test
  void whatCannotBeToldBecomesAnInternalError() throws Exception {
    InetSocketAddress peer =
        serve(request -> now(Answer.of(MessageType.RESPONSE_SLURM_RC, "not its record")));
    Replied reply = assertInstanceOf(Replied.class, ping(peer, Release.V24_11));
    assertEquals(SlurmError.ESLURM_INTERNAL.number(), reply.returnCode().getAsLong());
  }

  @Test
  void aHandlerThatNeverAnswersIsCutOff() throws Exception {
    InetSocketAddress peer =
        serve(
            limits(PATIENCE, PATIENCE, Duration.ofMillis(500)),
            request -> new CompletableFuture<>());
    assertEquals(Reason.CLOSED, reason(ping(peer, Release.V24_11)));
    assertEquals(1, server.counters().of(Event.HANDLER_TIMEOUT));
  }

  @Test
  void theClientGivesUpInTime() throws Exception {
    InetSocketAddress peer = serve(request -> new CompletableFuture<>());
    SendOutcome outcome =
        await(
            client.send(
                peer,
                Release.V24_11,
                Message.empty(MessageType.REQUEST_PING),
                options().within(Duration.ofSeconds(2))));
    assertEquals(Reason.TIMEOUT, reason(outcome));
    assertTrue(outcome.toString().endsWith(": no answer within 2 s"), outcome::toString);
  }

  @Test
  void nobodyThereIsRefused() throws Exception {
    InetSocketAddress nobody = new InetSocketAddress(InetAddress.getLoopbackAddress(), UNUSED_PORT);
    assertEquals(Reason.REFUSED, reason(ping(nobody, Release.V24_11)));
  }

  @Test
  void slowAndSilentPeersAreCutOff() throws Exception {
    InetSocketAddress peer =
        serve(
            limits(Duration.ofMillis(400), Duration.ofMillis(1200), PATIENCE),
            request -> now(Answer.success()));
    try (Socket silent = connect(peer);
        Socket slow = connect(peer)) {
      new DataOutputStream(slow.getOutputStream()).writeInt(1000);
      long start = System.nanoTime();
      boolean open = true;
      while (open && System.nanoTime() - start < PATIENCE.toNanos()) {
        try {
          slow.getOutputStream().write(0);
          Thread.sleep(100);
        } catch (IOException cut) {
          open = false;
        }
      }
      assertTrue(!open, "a slow peer is still there");
      assertEquals(-1, silent.getInputStream().read());
    }
    assertEquals(2, server.counters().of(Event.ARRIVAL_TIMEOUT));
    until(() -> server.bytesInFlight() == 0);
  }

  @Test
  void anInsaneLengthIsCutOffAtOnce() throws Exception {
    InetSocketAddress peer = serve(request -> now(Answer.success()));
    for (int length : new int[] {0, 1 << 21, -1, 0x47455420}) {
      try (Socket socket = connect(peer)) {
        new DataOutputStream(socket.getOutputStream()).writeInt(length);
        assertEquals(-1, socket.getInputStream().read());
      }
    }
    assertEquals(4, server.counters().of(Event.BAD_LENGTH));
  }

  @Test
  void aNewerReleaseIsToldSoAndAnOlderOneIsNot() throws Exception {
    InetSocketAddress peer = serve(request -> now(Answer.success()));
    try (Socket socket = connect(peer)) {
      frame(socket, new byte[] {0x2e, 0, 0, 0, 3, (byte) 0xf0});
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] answer = in.readNBytes(in.readInt());
      // header of 26.05 without a credential, message 8001, body 1005
      assertEquals(
          "2d000040" + "1f41" + "00000004" + "0000" + "0000" + "0000" + "000003ed",
          Bytes.of(answer).toHex());
    }
    try (Socket socket = connect(peer)) {
      frame(socket, new byte[] {0x25, 0, 0, 0, 0, 0, 3, (byte) 0xf0});
      assertEquals(-1, socket.getInputStream().read());
    }
    assertEquals(2, server.counters().of(Event.UNKNOWN_VERSION));
  }

  /** As when Baton goes one version back while jobs run: any answer is the last word for them. */
  @Test
  void theEndOfAScriptThatANewerReleaseTellsIsNotRefused() throws Exception {
    InetSocketAddress peer = serve(request -> now(Answer.success()));
    try (Socket socket = connect(peer)) {
      frame(socket, Bytes.ofHex("2e000000" + "139a").toByteArray());
      assertEquals(-1, socket.getInputStream().read());
    }
    assertEquals(1, server.counters().of(Event.UNKNOWN_VERSION));
  }

  @Test
  void whoIsNotKnownIsToldSoUnlessItReportsForANode() throws Exception {
    InetSocketAddress peer = serve(request -> now(Answer.success()));
    // headers of 26.05 that say that there is no credential: REQUEST_PING, and the end of a script
    String ping = "2d000040" + "03f0" + "00000000" + "0000" + "0000" + "0000";
    String scriptEnded = "2d000040" + "139a" + "00000000" + "0000" + "0000" + "0000";
    try (Socket socket = connect(peer)) {
      frame(socket, Bytes.ofHex(ping).toByteArray());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      assertTrue(Bytes.of(in.readNBytes(in.readInt())).toHex().endsWith("000003ef"));
    }
    try (Socket socket = connect(peer)) {
      frame(socket, Bytes.ofHex(scriptEnded).toByteArray());
      assertEquals(-1, socket.getInputStream().read());
    }
  }

  @Test
  void aUserWithTooManyRequestsIsToldToBackOff() throws Exception {
    List<CompletableFuture<Answer>> held = new CopyOnWriteArrayList<>();
    InetSocketAddress peer =
        serve(request -> {
          CompletableFuture<Answer> later = new CompletableFuture<>();
          held.add(later);
          return later;
        });
    List<CompletionStage<SendOutcome>> outcomes = new ArrayList<>();
    for (int i = 0; i < LIMITS.maxRequestsPerUid() + 3; i++) {
      outcomes.add(
          client.send(peer, Release.V24_11, Message.empty(MessageType.REQUEST_PING), options()));
    }
    until(() -> server.counters().of(Event.TOO_MANY_OF_USER) == 3);
    until(() -> held.size() == LIMITS.maxRequestsPerUid());
    held.forEach(answer -> answer.complete(Answer.success()));
    int backedOff = 0;
    for (CompletionStage<SendOutcome> outcome : outcomes) {
      Replied reply = assertInstanceOf(Replied.class, await(outcome));
      backedOff += reply.returnCode().getAsLong() == 1804 ? 1 : 0;
    }
    assertEquals(3, backedOff);
  }

  @Test
  void whoSpeaksForNodesHasNoLimit() throws Exception {
    List<CompletableFuture<Answer>> held = new CopyOnWriteArrayList<>();
    Uid self = Uid.of(new UnixSystem().getUid());
    InetSocketAddress peer =
        serve(
            LIMITS.unlimitedFor(self),
            request -> {
              CompletableFuture<Answer> later = new CompletableFuture<>();
              held.add(later);
              return later;
            });
    int count = 2 * LIMITS.maxRequestsPerUid();
    List<CompletionStage<SendOutcome>> outcomes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Release release = i % 2 == 0 ? Release.V22_05 : Release.V26_05;
      outcomes.add(client.send(peer, release, Message.empty(MessageType.REQUEST_PING), options()));
    }
    until(() -> held.size() == count);
    held.forEach(answer -> answer.complete(Answer.success()));
    for (CompletionStage<SendOutcome> outcome : outcomes) {
      assertEquals(0, assertInstanceOf(Replied.class, await(outcome)).returnCode().getAsLong());
    }
  }

  @Test
  void a2205UserWithTooManyRequestsWaits() throws Exception {
    List<CompletableFuture<Answer>> held = new CopyOnWriteArrayList<>();
    InetSocketAddress peer =
        serve(request -> {
          CompletableFuture<Answer> later = new CompletableFuture<>();
          held.add(later);
          return later;
        });
    List<CompletionStage<SendOutcome>> outcomes = new ArrayList<>();
    for (int i = 0; i <= LIMITS.maxRequestsPerUid(); i++) {
      outcomes.add(
          client.send(peer, Release.V22_05, Message.empty(MessageType.REQUEST_PING), options()));
    }
    until(() -> server.counters().of(Event.TOO_MANY_OF_USER) > 0);
    held.forEach(answer -> answer.complete(Answer.success()));
    until(() -> held.size() > LIMITS.maxRequestsPerUid());
    held.forEach(answer -> answer.complete(Answer.success()));
    for (CompletionStage<SendOutcome> outcome : outcomes) {
      assertEquals(0, assertInstanceOf(Replied.class, await(outcome)).returnCode().getAsLong());
    }
  }

  private static void until(BooleanSupplier condition) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.getAsBoolean() && System.nanoTime() < deadline) {
      Thread.sleep(10);
    }
    assertTrue(condition.getAsBoolean());
  }

  private static boolean refused(InetSocketAddress peer) {
    try {
      return reason(ping(peer, Release.V24_11)) == Reason.REFUSED;
    } catch (Exception noOutcome) {
      throw new AssertionError(noOutcome);
    }
  }

  @Test
  void whatNodesObeyWithoutAWordComesToEachOfThemOnce() throws Exception {
    List<MessageType> taken = new CopyOnWriteArrayList<>();
    InetSocketAddress peer =
        serve(request -> {
          taken.add(request.type());
          return now(Answer.none());
        });
    List<NodeTarget> nodes = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      nodes.add(new NodeTarget("n" + i, peer, Release.V24_11, true));
    }
    TreeOptions narrow = new TreeOptions(2, PATIENCE, Audience.anyone(), DigestType.K12);
    Map<String, SendOutcome> outcomes =
        await(
            new NodeTree(client)
                .sendAll(nodes, Message.empty(MessageType.REQUEST_RECONFIGURE), narrow));
    assertEquals(Collections.nCopies(4, new Delivered()), List.copyOf(outcomes.values()));
    assertEquals(Collections.nCopies(4, MessageType.REQUEST_RECONFIGURE), taken);
  }

  @Test
  void moreMessagesThanMayWaitFailAtOnce() throws Exception {
    InetSocketAddress peer = serve(request -> new CompletableFuture<>());
    SlurmClient.Settings narrow = new SlurmClient.Settings(1, 1, 1 << 20, 1 << 20, PATIENCE);
    List<CompletionStage<SendOutcome>> outcomes = new ArrayList<>();
    try (SlurmClient small = new SlurmClient(loops, authenticator, narrow)) {
      for (int i = 0; i < 3; i++) {
        outcomes.add(
            small.send(peer, Release.V24_11, Message.empty(MessageType.REQUEST_PING), options()));
      }
      assertEquals(Reason.TOO_MANY, reason(await(outcomes.get(2))));
    }
    assertEquals(Reason.STOPPED, reason(await(outcomes.get(0))));
    assertEquals(Reason.STOPPED, reason(await(outcomes.get(1))));
  }

  /** Who sent it has given it up by then, and may have sent its opposite. */
  @Test
  void aMessageThatAPauseHeldUpBeyondItsTimeIsNotSent() throws Exception {
    InetSocketAddress peer = serve(request -> now(Answer.success()));
    CompletableFuture<Void> pause = new CompletableFuture<>();
    try (EventLoops one = new EventLoops(1);
        SlurmClient paused = new SlurmClient(one, authenticator, SlurmClient.Settings.DEFAULT)) {
      one.group().execute(pause::join);
      CompletionStage<SendOutcome> outcome =
          paused.send(
              peer,
              Release.V24_11,
              Message.empty(MessageType.REQUEST_PING),
              options().within(Duration.ofMillis(300)));
      Thread.sleep(400);
      pause.complete(null);
      assertTrue(reason(await(outcome)).isOfTheSender());
    }
  }

  /** A port probe held its place until the idle timeout, and delayed a stop as long. */
  @Test
  void aConnectionThatEndsWithoutARequestIsClosed() throws Exception {
    Duration never = Duration.ofHours(1);
    ServerLimits patient =
        new ServerLimits(1 << 20, 4 << 20, 8, 32, 8, Set.of(), never, never, never, never);
    InetSocketAddress peer = serve(patient, request -> now(Answer.success()));
    try (Socket probe = new Socket(peer.getAddress(), peer.getPort())) {
      until(() -> server.openConnections() == 1);
      probe.shutdownOutput();
      until(() -> server.openConnections() == 0);
    }
  }

  /** With no room for another connection, the second one waits in the kernel's backlog. */
  @Test
  void drainingAnswersWhatWasNotAcceptedYet() throws Exception {
    CompletableFuture<Answer> later = new CompletableFuture<>();
    ServerLimits one =
        new ServerLimits(
            1 << 20, 4 << 20, 1, 32, 8, Set.of(), PATIENCE, PATIENCE, PATIENCE, PATIENCE);
    InetSocketAddress peer = serve(one, request -> later);
    CompletionStage<SendOutcome> first =
        client.send(peer, Release.V24_11, Message.empty(MessageType.REQUEST_PING), options());
    until(() -> server.openConnections() == 1);
    try (Socket waiting = new Socket(peer.getAddress(), peer.getPort())) {
      CompletionStage<Void> drained = server.drain(PATIENCE);
      later.complete(Answer.success());
      assertInstanceOf(Replied.class, await(first));
      until(() -> server.counters().of(Event.ACCEPTED) == 2);
      assertFalse(drained.toCompletableFuture().isDone(), "it may still send its request");
      waiting.shutdownOutput();
      drained.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
  }

  @Test
  void drainingClosesThePortAtOnceWhileTheNetworkThreadsAreBusy() throws Exception {
    assertRefusesRightAfter(() -> server.drain(PATIENCE));
  }

  @Test
  void closingClosesThePortAtOnceWhileTheNetworkThreadsAreBusy() throws Exception {
    assertRefusesRightAfter(() -> server.close());
  }

  @Test
  void aNetworkThreadMayCloseTheServer() throws Exception {
    try (EventLoops own = new EventLoops(1)) {
      SlurmServer closing = serveOn(own);
      own.group().submit(closing::close).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
  }

  @Test
  void closingFreesThePortWhileTheNetworkThreadsEnd() throws Exception {
    for (int round = 0; round < 200; round++) {
      EventLoops own = new EventLoops(1);
      SlurmServer closing = serveOn(own);
      InetSocketAddress peer = closing.address();
      Executor apart = task -> new Thread(task).start();
      CompletableFuture<Void> closed =
          CompletableFuture.runAsync(closing::close, apart)
              .runAfterBoth(CompletableFuture.runAsync(closing::close, apart), () -> {});
      LockSupport.parkNanos(round * 10_000L);
      own.close();
      closed.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      closing.close();
      assertThrows(
          ConnectException.class, () -> new Socket(peer.getAddress(), peer.getPort()).close());
    }
  }

  private static SlurmServer serveOn(EventLoops threads) throws Exception {
    return SlurmServer.bind(
        threads, ANY_PORT, authenticator, LIMITS, request -> now(Answer.success()));
  }

  /** A client tries again after a refusal, but not after a connection that is taken and reset. */
  private void assertRefusesRightAfter(Runnable stop) throws Exception {
    InetSocketAddress peer = serve(request -> now(Answer.success()));
    AtomicBoolean busy = new AtomicBoolean(true);
    loops.group().forEach(thread -> keepBusy(thread, busy));
    try {
      stop.run();
      assertThrows(
          ConnectException.class, () -> new Socket(peer.getAddress(), peer.getPort()).close());
    } finally {
      busy.set(false);
    }
  }

  private static void keepBusy(Executor thread, AtomicBoolean busy) {
    if (busy.get()) {
      thread.execute(() -> {
        LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        keepBusy(thread, busy);
      });
    }
  }

  @Test
  void drainingAnswersWhatArrivedAndTakesNoMore() throws Exception {
    CompletableFuture<Answer> later = new CompletableFuture<>();
    AtomicInteger arrived = new AtomicInteger();
    InetSocketAddress peer =
        serve(request -> {
          arrived.incrementAndGet();
          return later;
        });
    CompletionStage<SendOutcome> first =
        client.send(peer, Release.V24_11, Message.empty(MessageType.REQUEST_PING), options());
    until(() -> arrived.get() == 1);
    CompletionStage<Void> drained = server.drain(PATIENCE);
    assertTrue(refused(peer));
    later.complete(Answer.success());
    assertInstanceOf(Replied.class, await(first));
    await(drained);
    assertEquals(1, arrived.get());
    assertEquals(0, server.openConnections());
    until(() -> server.bytesInFlight() == 0);
  }

  @Test
  void moreConnectionsThanAllowedFromOneAddressAreClosed() throws Exception {
    InetSocketAddress peer = serve(request -> now(Answer.success()));
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i <= LIMITS.maxConnectionsPerAddress(); i++) {
        sockets.add(connect(peer));
      }
      // several threads take connections, so it need not be the last one
      until(() -> sockets.stream().anyMatch(LoopbackTest::isClosed));
      assertEquals(1, server.counters().of(Event.TOO_MANY_FROM_ADDRESS));
      assertEquals(1, sockets.stream().filter(LoopbackTest::isClosed).count());
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  private static boolean isClosed(Socket socket) {
    try {
      socket.setSoTimeout(1);
      return socket.getInputStream().read() == -1;
    } catch (SocketTimeoutException open) {
      return false;
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private static Socket connect(InetSocketAddress peer) throws Exception {
    Socket socket = new Socket(peer.getAddress(), peer.getPort());
    socket.setSoTimeout((int) PATIENCE.toMillis());
    return socket;
  }

  private static void frame(Socket socket, byte[] content) throws Exception {
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(content.length);
    out.write(content);
    out.flush();
  }
}
