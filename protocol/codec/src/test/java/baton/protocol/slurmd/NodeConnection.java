package baton.protocol.slurmd;

import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.Verified;
import baton.protocol.buffer.WireException;
import baton.protocol.buffer.WireWriter;
import baton.protocol.message.Address;
import baton.protocol.message.MessageHeader;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReturnItemHead;
import baton.protocol.net.frame.ByteBudget;
import baton.protocol.net.frame.FrameAssembler;
import baton.protocol.net.frame.HeaderFlags;
import baton.protocol.net.frame.HeldFrame;
import baton.protocol.net.frame.IncomingMessage;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.OutgoingMessage;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.Release;
import baton.protocol.wire.AddressCodec;
import baton.protocol.wire.MessageCodec;
import baton.protocol.wire.MessageHeaderCodec;
import baton.protocol.wire.ReturnItemHeadCodec;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * One message to a node, which the address that it came to names, and the answer: that of the node,
 * with those of the nodes that it was to pass the message on to gathered in the header. What cannot
 * be understood ends the connection.
 */
@SuppressWarnings("FutureReturnValueIgnored") // what fails on a channel closes it
final class NodeConnection extends ChannelInboundHandlerAdapter {
  private static final int MAX_FRAME_BYTES = 64 << 20;
  private static final int RESPONSE_FORWARD_FAILED = 9001;
  private static final int CONNECTION_ERROR = 1001;

  private final Nodes nodes;
  private final Authenticator authenticator;
  private final ByteBudget budget;
  private FrameAssembler assembler;
  private boolean arrived;

  NodeConnection(Nodes nodes, Authenticator authenticator, ByteBudget budget) {
    this.nodes = nodes;
    this.authenticator = authenticator;
    this.budget = budget;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    assembler = new FrameAssembler(ctx.alloc(), MAX_FRAME_BYTES, budget);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object received) {
    if (arrived || !(received instanceof ByteBuf bytes)) {
      ReferenceCountUtil.release(received);
      return;
    }
    switch (assembler.add(bytes)) {
      case INCOMPLETE -> {}
      case COMPLETE -> {
        arrived = true;
        received(ctx, assembler.handOver());
      }
      case BAD_LENGTH, NO_ROOM -> ctx.close();
    }
  }

  private void received(ChannelHandlerContext ctx, HeldFrame frame) {
    Optional<Release> release = Release.of(IncomingMessage.version(frame.bytes()));
    if (release.isEmpty()) {
      // slurmctld asks nodes that it does not know yet in the oldest protocol that it speaks
      frame.release();
      ctx.close();
      return;
    }
    IncomingMessage message = IncomingMessage.request(frame.bytes(), release.get());
    authenticator
        .verify(message.auth().orElseThrow(), message.header().messageType(), message.bodyBuffers())
        .thenAccept(verdict -> {
          if (verdict instanceof Verified sender) {
            hand(ctx, message, sender);
          } else {
            System.err.println("not authentic: " + verdict);
            ctx.close();
          }
        })
        .whenComplete((done, fault) -> {
          frame.release();
          if (fault != null) {
            exceptionCaught(ctx, fault);
          }
        });
  }

  /** Lets the nodes answer, on their thread. */
  private void hand(ChannelHandlerContext ctx, IncomingMessage message, Verified sender) {
    MessageHeader header = message.header();
    MessageType type = MessageType.of(header.messageType(), message.release()).orElseThrow();
    Object body = message.decodeBody(type);
    List<String> behind;
    try {
      behind = HostList.parse(header.forwardNodeList()).hosts();
    } catch (HostListException malformed) {
      throw new WireException("MessageHeader", "forwardNodeList", 0, malformed.getMessage());
    }
    InetSocketAddress asked = (InetSocketAddress) ctx.channel().localAddress();
    nodes.execute(() -> {
      List<Optional<Message>> answers = nodes.answers(asked.getAddress(), behind, type, body);
      if (answers.get(0).isEmpty()) {
        ctx.close();
      } else {
        seal(ctx, message.release(), header.flags(), behind, answers, sender);
      }
    });
  }

  private void seal(
      ChannelHandlerContext ctx,
      Release release,
      int flags,
      List<String> behind,
      List<Optional<Message>> answers,
      Verified sender) {
    Message own = answers.get(0).orElseThrow();
    ByteBuf body = OutgoingMessage.body(ctx.alloc(), own, release);
    if (HeaderFlags.repliesWithoutCredential(release)) {
      write(ctx, release, flags | HeaderFlags.NO_AUTH_CRED, behind, answers, null, body);
      return;
    }
    authenticator
        .seal(
            own.type().number(release),
            OutgoingMessage.pieces(body),
            Audience.only(sender.caller().uid()),
            sender.digest())
        .thenAccept(outcome -> {
          if (outcome instanceof AuthSection section) {
            write(ctx, release, flags, behind, answers, section, body);
          } else {
            System.err.println("no credential: " + outcome);
            body.release();
            ctx.close();
          }
        });
  }

  /**
   * @param section null where answers carry no credential
   */
  private static void write(
      ChannelHandlerContext ctx,
      Release release,
      int flags,
      List<String> behind,
      List<Optional<Message>> answers,
      AuthSection section,
      ByteBuf body) {
    ByteBuf frame = ctx.alloc().buffer();
    frame.writeInt(0);
    WireWriter out = new WireWriter(frame);
    MessageHeader header =
        MessageHeader.builder()
            .version(release.protocolVersion())
            .flags(flags)
            .messageType(answers.get(0).orElseThrow().type().number(release))
            .bodyLength(body.readableBytes())
            .returnCount(behind.size())
            .build();
    MessageHeaderCodec.encode(header, out, release);
    for (int i = 0; i < behind.size(); i++) {
      gather(behind.get(i), answers.get(i + 1), out, release);
    }
    AddressCodec.encode(Address.DEFAULT, out, release);
    if (section != null) {
      section.encode(out);
    }
    frame.writeBytes(body);
    body.release();
    frame.setInt(0, frame.readableBytes() - Integer.BYTES);
    ctx.writeAndFlush(frame).addListener(ChannelFutureListener.CLOSE);
  }

  private static void gather(
      String node, Optional<Message> answer, WireWriter out, Release release) {
    ReturnItemHead.Builder head = ReturnItemHead.builder().nodeName(node);
    if (answer.isEmpty()) {
      head.errorCode(CONNECTION_ERROR).messageType(RESPONSE_FORWARD_FAILED);
      ReturnItemHeadCodec.encode(head.build(), out, release);
      return;
    }
    MessageType type = answer.get().type();
    ReturnItemHeadCodec.encode(head.messageType(type.number(release)).build(), out, release);
    MessageCodec.encodeBody(type, answer.get().body(), out, release);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    assembler.release();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof java.io.IOException)) {
      cause.printStackTrace();
    }
    ctx.close();
  }
}
