package baton.controller.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Offers TLS on one connection, and has its handshake computed on another thread. On the event
 * loop, a crowd of new clients would stop health checks and open streams until all had their turn.
 */
// what fails on a channel closes it
@SuppressWarnings("FutureReturnValueIgnored")
final class QueuedTls extends ChannelInboundHandlerAdapter {
  /** Netty keeps all that arrives while a handshake waits. This is more than a whole request. */
  private static final int MOST_EARLY_BYTES = 96 * 1024;

  private final Channel channel;
  private final Executor handshakes;
  private volatile boolean waiting;

  /** Confined to the event loop. */
  private long earlyBytes;

  private QueuedTls(Channel channel, Executor handshakes) {
    this.channel = channel;
    this.handshakes = handshakes;
  }

  /**
   * @param handshakes a connection whose handshake it rejects is closed
   */
  static void offer(Channel channel, SslContext tls, Executor handshakes) {
    QueuedTls queued = new QueuedTls(channel, handshakes);
    channel
        .pipeline()
        .addLast(
            queued,
            new OptionalSslHandler(tls) {
              @Override
              protected SslHandler newSslHandler(ChannelHandlerContext context, SslContext same) {
                return same.newHandler(context.alloc(), queued::enqueue);
              }
            });
  }

  private void enqueue(Runnable step) {
    waiting = true;
    earlyBytes = 0;
    handshakes.execute(() -> {
      // Closing a connection waits for its running step. Asking the event loop lets it close
      // a whole crowd first, where it would otherwise wait for the step of each.
      boolean isOpen = CompletableFuture.supplyAsync(channel::isOpen, channel.eventLoop()).join();
      waiting = false;
      if (isOpen) {
        step.run();
      }
    });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (waiting && message instanceof ByteBuf bytes) {
      earlyBytes += bytes.readableBytes();
      if (earlyBytes > MOST_EARLY_BYTES) {
        bytes.release();
        context.close();
        return;
      }
    }
    context.fireChannelRead(message);
  }
}
