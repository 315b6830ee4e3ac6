package baton.protocol.net.client;

import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.Caller;
import baton.protocol.auth.SealOutcome;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.buffer.WireException;
import baton.protocol.message.MessageHeader;
import baton.protocol.message.MessageType;
import baton.protocol.net.client.SendFailure.Reason;
import baton.protocol.net.frame.ByteBudget;
import baton.protocol.net.frame.ForwardSection;
import baton.protocol.net.frame.FrameAssembler;
import baton.protocol.net.frame.IncomingMessage;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.OutgoingMessage;
import baton.protocol.net.frame.ReturnItem;
import baton.protocol.type.Release;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * One message on a connection of its own, and its reply: seal, connect, write, read, verify.
 *
 * <p>All steps run on one event loop, except that the body is encoded by the caller's thread and
 * credentials are made and checked by the authenticator's. Completes exactly once.
 */
// what fails on a channel closes it, and the close is seen by channelInactive
@SuppressWarnings("FutureReturnValueIgnored")
final class Exchange extends ChannelInboundHandlerAdapter {
  /** The reply and what came gathered in its header. */
  record Result(SendOutcome outcome, List<ReturnItem> gathered) {}

  /** SO_LINGER of a connection that the kernel resets whenever it is closed. */
  private static final int RESET = 0;

  private static final int ORDERLY = -1;

  private final Bootstrap bootstrap;
  private final Authenticator authenticator;
  private final ByteBudget budget;
  private final int maxReplyBytes;
  private final InetSocketAddress peer;
  private final Release release;
  private final Message message;
  private final Optional<ForwardSection> forward;
  private final SendOptions options;
  private final EventLoop loop;
  private final CompletableFuture<Result> result = new CompletableFuture<>();
  private final long madeNanos = System.nanoTime();

  private Channel channel;
  private FrameAssembler assembler;
  private boolean written;
  private boolean answered;
  private boolean ended;
  private ScheduledFuture<?> deadline;

  Exchange(
      SlurmClient client,
      InetSocketAddress peer,
      Release release,
      Message message,
      Optional<ForwardSection> forward,
      SendOptions options) {
    this.bootstrap = client.bootstrap();
    this.loop = client.nextLoop();
    this.authenticator = client.authenticator();
    this.budget = client.budget();
    this.maxReplyBytes = client.settings().maxReplyBytes();
    this.peer = peer;
    this.release = release;
    this.message = message;
    this.forward = forward;
    this.options = options;
  }

  CompletionStage<Result> result() {
    return result;
  }

  /** Begins on the calling thread, which encodes. */
  void start() {
    try {
      ByteBuf body = OutgoingMessage.body(ByteBufAllocator.DEFAULT, message, release);
      loop.execute(() -> seal(body));
    } catch (RuntimeException notEncodable) {
      // a WireException, unless a codec has a fault, which must not leave the caller waiting
      String detail = message.type() + ": " + notEncodable.getMessage();
      loop.execute(() -> fail(Reason.NOT_ENCODABLE, detail));
    }
  }

  /** Gives up before or after the start; any thread. */
  void stop(Reason reason, String detail) {
    loop.execute(() -> fail(reason, detail));
  }

  private long millisLeft() {
    return options.timeout().minusNanos(System.nanoTime() - madeNanos).toMillis();
  }

  private void seal(ByteBuf body) {
    long left = millisLeft();
    if (left <= 0) {
      body.release();
      fail(Reason.TOO_MANY, "no free connection within " + options.timeout());
      return;
    }
    deadline = loop.schedule(this::timedOut, left, TimeUnit.MILLISECONDS);
    authenticator
        .seal(
            message.type().number(release),
            OutgoingMessage.pieces(body),
            options.audience(),
            options.digest())
        .whenComplete((outcome, fault) -> loop.execute(() -> sealed(outcome, fault, body)));
  }

  private void sealed(SealOutcome outcome, Throwable fault, ByteBuf body) {
    if (result.isDone() || !(outcome instanceof AuthSection section)) {
      body.release();
      fail(Reason.NO_CREDENTIAL, fault == null ? String.valueOf(outcome) : fault.toString());
      return;
    }
    Bootstrap own = bootstrap.clone(loop).handler(this);
    if (options.endsWithSender()) {
      own.option(ChannelOption.SO_LINGER, RESET);
    }
    ChannelFuture connecting = own.connect(peer);
    // Without a socket, Netty returns a placeholder channel that throws when it is closed.
    if (connecting.cause() instanceof ChannelException) {
      connected(connecting.cause(), section, body);
      return;
    }
    channel = connecting.channel();
    connecting.addListener(done -> connected(done.cause(), section, body));
  }

  private void connected(Throwable failure, AuthSection section, ByteBuf body) {
    // After a pause of this process the deadline may not have run yet, and the message be outdated.
    if (failure == null && millisLeft() <= 0) {
      fail(Reason.STOPPED, "not sent within " + options.timeout().toSeconds() + " s");
    }
    if (failure == null && !result.isDone()) {
      write(section, body);
      return;
    }
    body.release();
    if (failure != null) {
      fail(reasonOf(failure), peer + ": " + rootCause(failure).getMessage());
    }
  }

  /** A host that has run out of descriptors or local ports has learned nothing about the peer. */
  private static Reason reasonOf(Throwable failure) {
    Throwable cause = rootCause(failure);
    if (failure instanceof ChannelException || cause instanceof BindException) {
      return Reason.NO_SOCKET;
    }
    boolean refused =
        failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
    return refused ? Reason.REFUSED : Reason.UNREACHABLE;
  }

  private static Throwable rootCause(Throwable failure) {
    return failure.getCause() == null ? failure : rootCause(failure.getCause());
  }

  private void write(AuthSection section, ByteBuf body) {
    MessageHeader.Builder header =
        MessageHeader.builder().messageType(message.type().number(release));
    forward.ifPresent(nodes -> nodes.into(header));
    ByteBuf head;
    try {
      head =
          OutgoingMessage.head(
              channel.alloc(), release, header, Optional.of(section), body.readableBytes());
    } catch (WireException notEncodable) {
      body.release();
      fail(Reason.NOT_ENCODABLE, notEncodable.getMessage());
      return;
    }
    written = true;
    channel.write(head);
    channel
        .writeAndFlush(body)
        .addListener(done -> {
          if (!options.replyExpected() && channel instanceof SocketChannel socket) {
            // the peer's close says that it has read all
            socket.shutdownOutput();
          }
        });
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object received) {
    if (answered || !(received instanceof ByteBuf bytes)) {
      ReferenceCountUtil.release(received);
      return;
    }
    if (assembler == null) {
      assembler = new FrameAssembler(ctx.alloc(), maxReplyBytes, budget);
    }
    switch (assembler.add(bytes)) {
      case INCOMPLETE -> {}
      case COMPLETE -> {
        answered = true;
        if (options.endsWithSender()) {
          channel.config().setOption(ChannelOption.SO_LINGER, ORDERLY);
        }
        replied(assembler.take());
      }
      case BAD_LENGTH -> fail(Reason.MALFORMED, "invalid frame length from " + peer);
      case NO_ROOM -> fail(Reason.MALFORMED, "replies take too much memory");
    }
  }

  private void replied(ByteBuf frame) {
    try {
      int version = IncomingMessage.version(frame);
      Optional<Release> spoken = Release.of(version);
      if (spoken.isEmpty()) {
        fail(Reason.MALFORMED, peer + " answers in protocol version " + version);
        return;
      }
      IncomingMessage reply = IncomingMessage.reply(frame, spoken.get());
      if (reply.auth().isEmpty()) {
        decoded(reply, Optional.empty());
        return;
      }
      frame.retain();
      authenticator
          .verify(reply.auth().get(), reply.header().messageType(), reply.bodyBuffers())
          .whenComplete((verdict, fault) -> loop.execute(() -> judged(frame, reply, verdict)));
    } catch (RuntimeException malformed) {
      // a WireException, unless a codec has a fault, which must not leave the caller waiting
      fail(Reason.MALFORMED, peer + ": " + malformed);
    } catch (OutOfMemoryError full) {
      noMemory(full);
    } finally {
      frame.release();
    }
  }

  private void judged(ByteBuf frame, IncomingMessage reply, VerifyOutcome verdict) {
    try {
      if (verdict instanceof Verified verified) {
        decoded(reply, Optional.of(verified.caller()));
      } else {
        fail(Reason.NOT_AUTHENTIC, peer + ": " + verdict);
      }
    } catch (RuntimeException malformed) {
      // a WireException, unless a codec has a fault, which must not leave the caller waiting
      fail(Reason.MALFORMED, peer + ": " + malformed);
    } catch (OutOfMemoryError full) {
      noMemory(full);
    } finally {
      frame.release();
    }
  }

  private void decoded(IncomingMessage reply, Optional<Caller> sender) {
    int number = reply.header().messageType();
    Optional<MessageType> type = MessageType.of(number, reply.release());
    if (type.isEmpty()) {
      fail(Reason.MALFORMED, peer + " answers with unknown message type " + number);
      return;
    }
    Object body = reply.decodeBody(type.get());
    complete(new Result(new Replied(reply.release(), type.get(), body, sender), reply.gathered()));
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (!options.replyExpected() && written && assembler == null) {
      complete(new Result(new Delivered(), List.of()));
    } else if (!answered) {
      fail(Reason.CLOSED, peer + " closed the connection without a reply");
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof OutOfMemoryError full) {
      noMemory(full);
    } else {
      fail(Reason.CLOSED, peer + ": " + cause);
    }
  }

  /** The peer is not at fault, and the event loop would only log the error. */
  private void noMemory(OutOfMemoryError full) {
    fail(Reason.NO_MEMORY, "the reply of " + peer + " does not fit into this JVM: " + full);
  }

  private void timedOut() {
    if (channel == null) {
      fail(Reason.NO_CREDENTIAL, "no credential within " + options.timeout().toSeconds() + " s");
      return;
    }
    Reason reason = written ? Reason.TIMEOUT : Reason.UNREACHABLE;
    fail(reason, peer + ": no answer within " + options.timeout().toSeconds() + " s");
  }

  private void fail(Reason reason, String detail) {
    complete(new Result(new SendFailure(reason, detail), List.of()));
  }

  private void complete(Result outcome) {
    if (ended) {
      return;
    }
    // closing the channel while it connects fails that, which is not the reason
    ended = true;
    if (deadline != null) {
      deadline.cancel(false);
    }
    try {
      if (channel != null) {
        channel.close();
      }
      if (assembler != null) {
        assembler.release();
      }
    } finally {
      // The deadline is cancelled, so nothing else would end the caller's wait.
      result.complete(outcome);
    }
  }
}
