package baton.protocol.net.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/** Looks at a connection's first byte, and takes it from its {@link ServerConnection} if due. */
final class ProtocolSwitch extends ChannelInboundHandlerAdapter {
  private final OtherProtocol other;
  private final Runnable leaving;

  /**
   * @param leaving runs before the other protocol gets the connection
   */
  ProtocolSwitch(OtherProtocol other, Runnable leaving) {
    this.other = other;
    this.leaving = leaving;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object received) {
    if (received instanceof ByteBuf bytes
        && bytes.isReadable()
        && other.startsWith(bytes.getByte(bytes.readerIndex()))) {
      ctx.channel().config().setAutoRead(false);
      ctx.pipeline().remove(ServerConnection.class);
      ctx.pipeline().remove(this);
      leaving.run();
      other.adopt(ctx.channel(), bytes);
    } else {
      ctx.fireChannelRead(received);
      ctx.pipeline().remove(this);
    }
  }
}
