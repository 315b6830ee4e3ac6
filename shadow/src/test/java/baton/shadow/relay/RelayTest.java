package baton.shadow.relay;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.protocol.message.MessageType;
import baton.protocol.type.Release;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients and a controller of plain sockets, with the relay between them. */
@Timeout(300)
class RelayTest {
  private static final int LARGE_BYTES = 5_000_000;

  /** Of a service that nobody has. */
  private static final int UNUSED_PORT = 1;

  private final BlockingQueue<CapturedTraffic> heard = new LinkedBlockingQueue<>();
  private ServerSocket controller;
  private ServerSocket redirector;
  private volatile List<InetSocketAddress> controllers;
  private volatile Duration patience = Duration.ofMinutes(1);
  private Relay relay;

  @BeforeEach
  void start() throws IOException {
    controller = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    redirector = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    InetSocketAddress gone = new InetSocketAddress(InetAddress.getLoopbackAddress(), UNUSED_PORT);
    controllers = List.of(gone, (InetSocketAddress) controller.getLocalSocketAddress());
    relay =
        Relay.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            () -> controllers,
            (InetSocketAddress) redirector.getLocalSocketAddress(),
            () -> patience,
            heard::add);
  }

  @AfterEach
  void stop() throws IOException {
    relay.close();
    redirector.close();
    controller.close();
  }

  private Socket client() throws IOException {
    return new Socket(relay.address().getAddress(), relay.address().getPort());
  }

  private static byte[] bytes(int seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  @Test
  void bytesGoThroughUnchangedBothWays() throws Exception {
    byte[] question = bytes(1, 300);
    byte[] answer = bytes(2, LARGE_BYTES);
    try (Socket client = client()) {
      client.getOutputStream().write(question);
      try (Socket accepted = controller.accept()) {
        assertArrayEquals(question, accepted.getInputStream().readNBytes(question.length));
        accepted.getOutputStream().write(answer);
      }
      assertArrayEquals(answer, client.getInputStream().readAllBytes());
    }
    CapturedTraffic overheard = heard.take();
    assertArrayEquals(question, overheard.sent().toByteArray());
    assertArrayEquals(answer, overheard.received().toByteArray());
    overheard.forgotten().run();
    assertNull(heard.poll(100, TimeUnit.MILLISECONDS), "a connection is told once");
  }

  /** As a client that reaches slurmctld itself tries again while that restarts. */
  @Test
  void whoComesWhileSlurmctldRestartsIsHeld() throws Exception {
    List<InetSocketAddress> all = controllers;
    controllers = all.subList(0, 1);
    try (Socket client = client()) {
      client.getOutputStream().write(bytes(1, 10));
      client.setSoTimeout(600);
      assertThrows(SocketTimeoutException.class, () -> client.getInputStream().read());
      client.setSoTimeout(0);
      controllers = all;
      try (Socket accepted = controller.accept()) {
        assertEquals(10, accepted.getInputStream().readNBytes(10).length);
        accepted.getOutputStream().write(bytes(2, 20));
      }
      assertEquals(20, client.getInputStream().readAllBytes().length);
    }
  }

  @Test
  void whoHasWaitedLongEnoughIsLetGo() throws Exception {
    controllers = controllers.subList(0, 1);
    patience = Duration.ofMillis(300);
    try (Socket client = client()) {
      assertEquals(-1, client.getInputStream().read());
    }
  }

  @Test
  void whoHasSaidAllMayStillListen() throws Exception {
    try (Socket client = client()) {
      client.getOutputStream().write(bytes(1, 10));
      client.shutdownOutput();
      try (Socket accepted = controller.accept()) {
        assertEquals(10, accepted.getInputStream().readAllBytes().length);
        accepted.getOutputStream().write(bytes(2, 20));
      }
      assertEquals(20, client.getInputStream().readAllBytes().length);
    }
    assertEquals(20, heard.take().received().length());
  }

  @Test
  void theControllerSeesThatAClientIsGone() throws Exception {
    Socket client = client();
    client.getOutputStream().write(1);
    try (Socket accepted = controller.accept()) {
      InputStream in = accepted.getInputStream();
      assertEquals(1, in.read());
      client.close();
      assertEquals(-1, in.read());
    }
  }

  @Test
  void whatIsTooLongToBeKeptGoesThroughAllTheSame() throws Exception {
    long length = 70L << 20;
    byte[] part = bytes(3, 1 << 20);
    try (Socket client = client()) {
      client.getOutputStream().write(1);
      Socket accepted = controller.accept();
      assertEquals(1, accepted.getInputStream().read()); // what is not read resets the connection
      Thread answering =
          new Thread(() -> {
            try (accepted) {
              for (long sent = 0; sent < length; sent += part.length) {
                accepted.getOutputStream().write(part);
              }
            } catch (IOException e) {
              throw new AssertionError(e);
            }
          });
      answering.start();
      for (long got = 0; got < length; got += part.length) {
        assertArrayEquals(part, client.getInputStream().readNBytes(part.length));
      }
      assertEquals(-1, client.getInputStream().read());
      answering.join();
    }
    assertNull(heard.poll(200, TimeUnit.MILLISECONDS));
    assertEquals(1, relay.notRecorded());
  }

  @Test
  void withoutAControllerTheConnectionEnds() throws Exception {
    patience = Duration.ZERO;
    controller.close();
    try (Socket client = client()) {
      assertEquals(-1, client.getInputStream().read());
    }
  }

  private Socket clientOfAnotherHost() throws IOException {
    InetAddress other = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
    return new Socket(relay.address().getAddress(), relay.address().getPort(), other, 0);
  }

  private static void assertReaches(ServerSocket server, Socket client, MessageType type)
      throws IOException {
    byte[] request = bytes(1, 300);
    ByteBuffer.wrap(request).putShort(8, (short) type.number(Release.NEWEST));
    try (client) {
      client.setTcpNoDelay(true);
      client.getOutputStream().write(request, 0, 3);
      client.getOutputStream().write(request, 3, request.length - 3);
      try (Socket accepted = server.accept()) {
        assertArrayEquals(request, accepted.getInputStream().readNBytes(request.length));
        accepted.getOutputStream().write(7);
      }
      assertArrayEquals(new byte[] {7}, client.getInputStream().readAllBytes());
    }
  }

  /** slurmctld would call the relay's host back, and kill the job when nobody answers there. */
  @Test
  void allocationsOfOtherHostsAreNotPassedOn() throws IOException {
    assertReaches(redirector, clientOfAnotherHost(), MessageType.REQUEST_RESOURCE_ALLOCATION);
    assertReaches(redirector, clientOfAnotherHost(), MessageType.REQUEST_HET_JOB_ALLOCATION);
    assertReaches(controller, clientOfAnotherHost(), MessageType.REQUEST_SUBMIT_BATCH_JOB);
    assertReaches(controller, client(), MessageType.REQUEST_RESOURCE_ALLOCATION);
  }

  @Test
  void aClientOfAnotherHostThatSendsNothingIsDisconnected() throws IOException {
    patience = Duration.ofMillis(50);
    try (Socket silent = clientOfAnotherHost()) {
      assertEquals(-1, silent.getInputStream().read());
    }
  }
}
