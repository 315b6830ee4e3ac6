package baton.shadow.relay;

import baton.protocol.message.MessageType;
import baton.protocol.net.frame.IncomingMessage;
import baton.protocol.type.Release;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reads from a client until the type of its request is known, and then leaves the pipeline. */
@SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
final class Preamble extends SimpleChannelInboundHandler<ByteBuf> {
  /** The frame's length, then version, flags and type. */
  private static final int BYTES = Integer.BYTES + 3 * Short.BYTES;

  private final ByteArrayOutputStream read = new ByteArrayOutputStream();
  private final Duration patience;
  private final Consumer<byte[]> done;
  private Future<?> deadline;

  /**
   * @param patience after which a client that has not sent so much is disconnected
   * @param done takes all that was read
   */
  Preamble(Duration patience, Consumer<byte[]> done) {
    this.patience = patience;
    this.done = done;
  }

  /** Whether these bytes begin a request after which slurmctld calls the client back. */
  static boolean isAllocation(byte[] first) {
    int type = IncomingMessage.typeNumber(Unpooled.wrappedBuffer(first).skipBytes(Integer.BYTES));
    // their numbers are the same in all releases
    return type == MessageType.REQUEST_RESOURCE_ALLOCATION.number(Release.NEWEST)
        || type == MessageType.REQUEST_HET_JOB_ALLOCATION.number(Release.NEWEST);
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    deadline = ctx.executor().schedule(() -> ctx.close(), patience.toNanos(), TimeUnit.NANOSECONDS);
    ctx.read();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
    read.writeBytes(ByteBufUtil.getBytes(bytes));
    if (read.size() < BYTES) {
      ctx.read();
    } else {
      ctx.pipeline().remove(this);
      done.accept(read.toByteArray());
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (deadline != null) {
      deadline.cancel(false);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      ctx.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }
}
