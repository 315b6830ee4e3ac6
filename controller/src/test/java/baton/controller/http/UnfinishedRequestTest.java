package baton.controller.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Anybody can begin a request, so it must not take much more memory than its text. */
class UnfinishedRequestTest {
  private static final String CHUNKED = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";

  private final HttpService service = new HttpService(request -> new CompletableFuture<>());
  private final EmbeddedChannel channel = new EmbeddedChannel();

  @BeforeEach
  void connect() {
    service.adopt(channel);
  }

  @AfterEach
  void close() {
    service.close();
    channel.finishAndReleaseAll();
  }

  @Test
  void refusesThousandsOfHeaders() {
    send("GET / HTTP/1.1\r\n" + "a:b\r\n".repeat(100));
    assertNull(channel.readOutbound());
    send("a:b\r\n".repeat(5_000));
    assertRefused();
  }

  @Test
  void refusesThousandsOfTrailers() {
    send(CHUNKED + "0\r\n" + "a:b\r\n".repeat(5_000));
    assertRefused();
  }

  @Test
  void tinyChunksDoNotKeepTheBuffersTheyCameIn() {
    send(CHUNKED);
    List<ByteBuf> buffers = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      buffers.add(send("1\r\nx\r\n"));
    }
    assertTrue(buffers.stream().filter(buffer -> buffer.refCnt() > 0).count() <= 4);
  }

  private ByteBuf send(String text) {
    ByteBuf buffer = Unpooled.copiedBuffer(text, US_ASCII);
    channel.writeInbound(buffer);
    return buffer;
  }

  private void assertRefused() {
    ByteBuf head = channel.readOutbound();
    assertNotNull(head);
    assertEquals("HTTP/1.1 400", head.toString(0, 12, US_ASCII));
    head.release();
  }
}
