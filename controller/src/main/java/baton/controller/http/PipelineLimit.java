package baton.controller.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;

/**
 * Drops a client that sends many requests without reading an answer. Netty's aggregator answers
 * some requests by itself (413, 417), so such a client could fill the heap with unsent answers.
 * Confined to the channel's event loop.
 */
// what fails on a channel closes it
@SuppressWarnings("FutureReturnValueIgnored")
final class PipelineLimit extends ChannelInboundHandlerAdapter {
  private static final int MOST_UNANSWERED = 16;

  private int unanswered;

  /** An answer has left for the client. */
  void answered() {
    unanswered = 0;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest) {
      unanswered++;
    }
    if (unanswered > MOST_UNANSWERED) {
      ReferenceCountUtil.release(message);
      context.close();
    } else {
      context.fireChannelRead(message);
    }
  }
}
