package baton.controller.http;

import baton.protocol.type.Bytes;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** An {@link HttpStream} on a Netty channel. */
// what fails on a channel closes it
@SuppressWarnings("FutureReturnValueIgnored")
final class ChannelStream implements HttpStream {
  private final Channel channel;
  private volatile Runnable whenWritable = () -> {};
  private volatile boolean ended;

  /** Confined to the event loop. */
  private Future<?> deadline = CompletableFuture.completedFuture(null);

  ChannelStream(Channel channel) {
    this.channel = channel;
    channel.closeFuture().addListener(closed -> deadline.cancel(false));
    if (channel.isOpen()) {
      channel
          .pipeline()
          .addLast(
              new ChannelInboundHandlerAdapter() {
                @Override
                public void channelWritabilityChanged(ChannelHandlerContext context) {
                  writabilityChanged();
                }
              });
    }
  }

  private void writabilityChanged() {
    if (isWritable()) {
      deadline.cancel(false);
      whenWritable.run();
    } else {
      startDeadline();
    }
  }

  private void startDeadline() {
    if (deadline.isDone() && channel.isOpen()) {
      long seconds = HttpConnection.CLIENT_TIMEOUT.toSeconds();
      deadline = channel.eventLoop().schedule(() -> channel.close(), seconds, TimeUnit.SECONDS);
    }
  }

  @Override
  public void write(Bytes bytes) {
    if (!ended && channel.isOpen()) {
      channel
          .writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes.asByteBuffer())))
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }
  }

  @Override
  public boolean isWritable() {
    return !ended && channel.isOpen() && channel.isWritable();
  }

  @Override
  public void onWritable(Runnable callback) {
    whenWritable = callback;
  }

  @Override
  public void onClose(Runnable callback) {
    channel.closeFuture().addListener(closed -> callback.run());
  }

  @Override
  public void close() {
    if (!ended && channel.isOpen()) {
      ended = true;
      channel
          .writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
          .addListener(ChannelFutureListener.CLOSE);
      channel.eventLoop().execute(this::startDeadline);
    }
  }
}
