package baton.controller.replication.peer;

import baton.controller.replication.control.ControlEndpoint;
import baton.controller.replication.control.Frame;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.identity.Certificates;
import baton.controller.replication.identity.MemberName;
import baton.controller.replication.identity.TlsIdentity;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An inbound connection. All but request handling runs on its event loop. */
final class PeerConnection extends SimpleChannelInboundHandler<Frame> {
  private static final Logger LOG = LoggerFactory.getLogger(PeerConnection.class);
  private static final long GUEST_SECONDS = 10;
  private static final int MOST_OUTSTANDING = 256;

  private final SslHandler tls;
  private final TlsIdentity own;
  private final Frame.Decoder decoder;
  private final PeerRequests requests;
  private final Predicate<X509Certificate[]> believed;
  private final Runnable noGuest;
  private volatile X509Certificate[] certificates;
  private boolean asked;
  private ControlEndpoint.Visitor visitor;
  private int outstanding;

  /**
   * @param believed whether a certificate counts still, which may change while the connection lasts
   * @param noGuest run when this is a guest's connection no more
   */
  PeerConnection(
      SslHandler tls,
      TlsIdentity own,
      Frame.Decoder decoder,
      PeerRequests requests,
      Predicate<X509Certificate[]> believed,
      Runnable noGuest) {
    this.tls = tls;
    this.own = own;
    this.decoder = decoder;
    this.requests = requests;
    this.believed = believed;
    this.noGuest = noGuest;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      if (handshake.isSuccess()) {
        greet(context);
      } else {
        if (handshake.cause() instanceof ClosedChannelException) {
          LOG.debug(
              "{} closed the connection before the TLS handshake",
              context.channel().remoteAddress());
        } else {
          LOG.info(
              "peer port: rejected the connection from {}: {}",
              context.channel().remoteAddress(),
              reason(handshake));
        }
        ChannelFuture unusedEnd = context.close();
      }
    }
    context.fireUserEventTriggered(event);
  }

  private static String reason(SslHandshakeCompletionEvent handshake) {
    return Certificates.wrongClock(handshake.cause(), Instant.now())
        .orElseGet(() -> FailureText.of(handshake.cause()));
  }

  private void greet(ChannelHandlerContext context) {
    SSLSession session = tls.engine().getSession();
    byte[] shown = Certificates.fingerprint((X509Certificate) session.getLocalCertificates()[0]);
    Certificate[] other = null;
    try {
      other = session.getPeerCertificates();
    } catch (SSLPeerUnverifiedException guest) {
      Future<?> unusedTimer =
          context
              .executor()
              .schedule(
                  () -> {
                    if (!asked) {
                      ChannelFuture unusedEnd = context.close();
                    }
                  },
                  GUEST_SECONDS,
                  TimeUnit.SECONDS);
    }
    if (other == null) {
      visitor = new ControlEndpoint.Visitor(null, shown, false, address(context));
      return;
    }
    X509Certificate[] chain = Arrays.copyOf(other, other.length, X509Certificate[].class);
    X509Certificate member = chain[0];
    certificates = chain;
    String name = Certificates.memberOf(member);
    if (!MemberName.isName(name)
        || own.member().filter(m -> m.cluster().equals(Certificates.cluster(member))).isEmpty()) {
      LOG.warn("{} presented a certificate for '{}'", context.channel().remoteAddress(), name);
      ChannelFuture unusedEnd = context.close();
      return;
    }
    if (!believed.test(chain)) {
      // its authority was replaced during the handshake
      ChannelFuture unusedEnd = context.close();
      return;
    }
    visitor = new ControlEndpoint.Visitor(name, shown);
    decoder.allow(requests.longestFrame());
    noGuest.run();
  }

  /** Whether who is connected shows a certificate that does not count any more. */
  boolean isOutdated() {
    X509Certificate[] shown = certificates;
    return shown != null && !believed.test(shown);
  }

  private static String address(ChannelHandlerContext context) {
    return context.channel().remoteAddress() instanceof InetSocketAddress from
        ? from.getAddress().getHostAddress()
        : "";
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Frame frame) {
    boolean guest = visitor.member() == null && !visitor.administrator();
    boolean first = frame.kind() == Frame.Kind.CONTROL || frame.kind() == Frame.Kind.ENTER;
    boolean other = visitor.administrator() && frame.kind() != Frame.Kind.QUESTION;
    if ((guest && (asked || !first)) || other) {
      ChannelFuture unusedEnd = context.close();
      return;
    }
    asked = true;
    if (outstanding >= MOST_OUTSTANDING) {
      ChannelFuture unusedWrite =
          context.writeAndFlush(
              Frame.failure(frame.number(), "too many concurrent requests").encode());
      return;
    }
    outstanding++;
    requests.handle(visitor, frame, answer -> tell(context, frame.kind(), answer));
  }

  /** From now on the connection is an administrator's, who was proven. */
  private void letIn() {
    visitor =
        new ControlEndpoint.Visitor(null, visitor.serverFingerprint(), true, visitor.address());
    decoder.allow(requests.longestFrame());
    noGuest.run();
  }

  private void tell(ChannelHandlerContext context, Frame.Kind asked, Frame answer) {
    try {
      context
          .executor()
          .execute(() -> {
            outstanding--;
            if (asked == Frame.Kind.ENTER && answer.kind() == Frame.Kind.ANSWER) {
              letIn();
            }
            ChannelFuture unusedWrite = context.writeAndFlush(answer.encode());
          });
    } catch (RejectedExecutionException closed) {
      LOG.debug("the network is closed, and {} not answered", context.channel().remoteAddress());
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (visitor != null && visitor.member() != null) {
      requests.closed(visitor.member());
    }
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("{}: {}", context.channel().remoteAddress(), cause.toString());
    ChannelFuture unusedEnd = context.close();
  }
}
