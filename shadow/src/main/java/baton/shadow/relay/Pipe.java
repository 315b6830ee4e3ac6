package baton.shadow.relay;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.util.function.Consumer;

/**
 * Writes what one side of a connection sends to the other side. All that is done besides is to copy
 * it in memory. Nothing more is read until that is written, so that a slow reader slows the sender
 * down and not the relay. Both sides are on one event loop.
 */
// a write that fails closes its channel, which the other direction sees
@SuppressWarnings("FutureReturnValueIgnored")
final class Pipe extends ChannelInboundHandlerAdapter {
  private final Channel other;
  private final Consumer<ByteBuf> copy;
  private final Runnable closed;

  /**
   * @param other where to
   * @param copy copies the bytes, and leaves them as they are
   * @param closed told when this side's connection has ended
   */
  Pipe(Channel other, Consumer<ByteBuf> copy, Runnable closed) {
    this.other = other;
    this.copy = copy;
    this.closed = closed;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object received) {
    ByteBuf bytes = (ByteBuf) received;
    // before the write and not after: a buffer that is half written must not be read by others,
    // since its reads and the write share a position
    copy.accept(bytes);
    other
        .writeAndFlush(bytes)
        .addListener(written -> {
          if (written.isSuccess()) {
            ctx.read();
          } else {
            ctx.close();
          }
        });
  }

  /** One side has said all it has to say, and may still listen. */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent && other instanceof DuplexChannel duplex) {
      duplex.shutdownOutput();
      if (duplex.isInputShutdown()) {
        ctx.close(); // both have
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    other.close();
    closed.run();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }
}
