package baton.controller.replication.peer;

import baton.controller.replication.control.Frame;
import baton.controller.replication.identity.Certificates;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.TlsIdentity;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to another member, opened on demand and reopened when lost. Calls fail fast; the
 * caller retries.
 *
 * <p>How long an answer takes says nothing about the connection: it may wait for a slow disk. So
 * while answers are awaited and nothing comes, the other end is asked for a word that waits for
 * nothing. When that does not come either, the connection is given up, since TCP itself would go on
 * with one that was cut off only after as long again as the cut lasted.
 *
 * <p>Thread-safe.
 */
final class PeerLane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLane.class);
  private static final int CONNECT_MILLIS = 500;
  private static final int HANDSHAKE_MILLIS = 3000;
  private static final long LOOK_MILLIS = 500;
  private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(20).toNanos();
  private static final long LONGEST_PAUSE_NANOS = Duration.ofMillis(500).toNanos();
  private static final int MOST_OUTSTANDING = 1024;

  /**
   * A connection whose bytes do not leave this machine for so long is given up, however much there
   * is to send. What is in it could come to the other end much later, when that does not know any
   * more that it has it already.
   */
  private static final long LONGEST_HELD_NANOS = Duration.ofMinutes(1).toNanos();

  private final EventLoopGroup loops;
  private final Supplier<TlsIdentity> identity;
  private final String member;
  private final Supplier<CompletableFuture<InetSocketAddress>> address;
  private final int longestFrame;
  private final long silenceNanos;
  private final AtomicLong numbers = new AtomicLong();
  private CompletableFuture<Link> link;
  private long pauseNanos;
  private long pausedUntilNanos;
  private boolean closed;
  private boolean unreachable;

  /**
   * @param member the name that the other end must prove
   * @param address finds out where it is; null while that is not known
   * @param silence how long the other end may take for a word that waits for nothing
   */
  PeerLane(
      EventLoopGroup loops,
      Supplier<TlsIdentity> identity,
      String member,
      Supplier<CompletableFuture<InetSocketAddress>> address,
      int longestFrame,
      Duration silence) {
    this.loops = loops;
    this.identity = identity;
    this.member = member;
    this.address = address;
    this.longestFrame = longestFrame;
    this.silenceNanos = silence.toNanos();
  }

  /** Sends a request; completes with its answer, or fails within the time. */
  CompletableFuture<byte[]> call(Frame.Kind kind, byte[] body, Duration atMost) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    CompletableFuture<Link> connected = connected();
    var _ =
        connected.handle((to, failure) -> {
          if (failure != null) {
            answer.completeExceptionally(failure);
          } else if (!answer.isDone()) {
            to.send(kind, body, answer);
          }
          return null;
        });
    return answer.orTimeout(atMost.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Sees to it that there is a connection when one is needed. */
  void keepReady() {
    var _ = connected();
  }

  private synchronized CompletableFuture<Link> connected() {
    if (closed) {
      return CompletableFuture.failedFuture(new IOException("stopped"));
    }
    if (link != null && (!link.isDone() || (!link.isCompletedExceptionally() && isOpen()))) {
      return link;
    }
    if (System.nanoTime() - pausedUntilNanos < 0 && pauseNanos > 0) {
      return CompletableFuture.failedFuture(new IOException(member + " cannot be reached"));
    }
    link = connect();
    return link;
  }

  private boolean isOpen() {
    return link.join().channel.isActive();
  }

  private CompletableFuture<Link> connect() {
    CompletableFuture<Link> result = new CompletableFuture<>();
    var _ =
        address
            .get()
            .thenAccept(to -> connect(to, result))
            .exceptionally(fault -> {
              failed(result, new IOException(member + " cannot be looked up", fault));
              return null;
            });
    return result;
  }

  private void connect(InetSocketAddress to, CompletableFuture<Link> result) {
    TlsIdentity own = identity.get();
    if (own.client() == null || to == null || to.isUnresolved()) {
      failed(result, new IOException(unknown(own, to)));
      return;
    }
    Bootstrap bootstrap =
        new Bootstrap()
            .group(loops)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .option(ChannelOption.TCP_NODELAY, true)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    KeepAlive.watch(channel);
                    SslHandler tls = own.client().newHandler(channel.alloc());
                    tls.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
                    channel
                        .pipeline()
                        .addLast(tls)
                        .addLast(new Frame.Decoder(longestFrame))
                        .addLast(new Link(channel, tls, own, result));
                  }
                });
    bootstrap
        .connect(to)
        .addListener(done -> {
          if (!done.isSuccess()) {
            failed(result, new IOException(member + " cannot be reached at " + to, done.cause()));
          }
        });
  }

  private String unknown(TlsIdentity own, InetSocketAddress to) {
    if (own.client() == null) {
      return "this controller has no certificate yet and cannot connect to " + member;
    }
    return to == null
        ? "the address of " + member + " is not known yet"
        : "the host name "
            + to.getHostString()
            + " of "
            + member
            + " cannot be resolved: check DNS or /etc/hosts on this host";
  }

  private void failed(CompletableFuture<Link> result, IOException why) {
    boolean isNews;
    synchronized (this) {
      isNews = !unreachable && !closed;
      unreachable = true;
      pauseNanos =
          pauseNanos == 0 ? FIRST_PAUSE_NANOS : Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
      pausedUntilNanos = System.nanoTime() + pauseNanos;
    }
    if (isNews) {
      LOG.warn("{}", why.getMessage());
    }
    LOG.debug("no connection", why);
    result.completeExceptionally(why);
  }

  private synchronized void succeeded() {
    pauseNanos = 0;
    if (unreachable) {
      unreachable = false;
      LOG.info("{} is reachable again", member);
    }
  }

  /** Ends the connection; one that is needed afterwards is made with the identity of then. */
  synchronized void renew() {
    if (link != null) {
      CompletableFuture<Link> old = link;
      link = null;
      var _ = old.thenAccept(Link::retire);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (link != null) {
      var _ = link.thenAccept(Link::end);
    }
  }

  /** One connection. */
  private final class Link extends SimpleChannelInboundHandler<Frame> {
    private final Channel channel;
    private final SslHandler tls;
    private final TlsIdentity own;
    private final CompletableFuture<Link> ready;
    private final Map<Long, CompletableFuture<byte[]>> outstanding = new ConcurrentHashMap<>();
    private final AtomicBoolean watched = new AtomicBoolean();
    private volatile boolean retired;

    // on the channel's event loop alone
    private boolean heard;
    private boolean asked;
    private boolean sent;
    private long askedNanos;
    private long silentSinceNanos;

    Link(Channel channel, SslHandler tls, TlsIdentity own, CompletableFuture<Link> ready) {
      this.channel = channel;
      this.tls = tls;
      this.own = own;
      this.ready = ready;
    }

    void send(Frame.Kind kind, byte[] body, CompletableFuture<byte[]> answer) {
      if (outstanding.size() >= MOST_OUTSTANDING) {
        answer.completeExceptionally(
            new IOException("too many requests are in flight to " + member));
        return;
      }
      long number = numbers.incrementAndGet();
      outstanding.put(number, answer);
      var _ =
          answer.whenComplete((done, failure) -> {
            outstanding.remove(number);
            if (retired && outstanding.isEmpty()) {
              ChannelFuture unusedEnd = channel.close();
            }
          });
      channel
          .writeAndFlush(new Frame(kind, number, body).encode())
          .addListener(written -> {
            if (!written.isSuccess()) {
              answer.completeExceptionally(
                  new IOException("not sent to " + member, written.cause()));
            }
          });
      if (!channel.isActive()) {
        answer.completeExceptionally(new IOException("the connection to " + member + " is lost"));
      }
      watch();
    }

    private void watch() {
      if (!outstanding.isEmpty() && watched.compareAndSet(false, true)) {
        lookLater();
      }
    }

    private void lookLater() {
      var _ = channel.eventLoop().schedule(this::look, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Looks whether the other end says anything, for as long as it owes an answer. */
    private void look() {
      if (heard) {
        asked = false;
      } else if (!asked) {
        askForAWord();
      } else if (sent
          ? System.nanoTime() - silentSinceNanos > silenceNanos
          : System.nanoTime() - askedNanos > LONGEST_HELD_NANOS) {
        LOG.info("{} is not responding: closing the connection", member);
        dropAndClose();
      }
      heard = false;
      if (channel.isActive() && (asked || !outstanding.isEmpty())) {
        lookLater();
      } else {
        watched.set(false);
        watch(); // for what was sent just now
      }
    }

    /** Otherwise the kernel would go on for minutes to send what is in the connection. */
    private void dropAndClose() {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
      ChannelFuture unusedEnd = channel.close();
    }

    /** Members of all versions say at once that an answer is no request. */
    private void askForAWord() {
      asked = true;
      askedNanos = System.nanoTime();
      sent = false; // what goes before it may be long
      Frame noRequest = new Frame(Frame.Kind.ANSWER, numbers.incrementAndGet(), new byte[0]);
      channel
          .writeAndFlush(noRequest.encode())
          .addListener(written -> {
            sent = true;
            silentSinceNanos = System.nanoTime();
          });
    }

    void end() {
      ChannelFuture unusedEnd = channel.close();
    }

    /** Ends once what is under way is answered. */
    void retire() {
      retired = true;
      if (outstanding.isEmpty()) {
        ChannelFuture unusedEnd = channel.close();
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake) {
        if (handshake.isSuccess() && isMember()) {
          succeeded();
          ready.complete(this);
        } else {
          String why =
              Certificates.wrongClock(handshake.cause(), Instant.now())
                  .orElse("it failed to authenticate");
          failed(ready, new IOException(member + ": " + why, handshake.cause()));
          ChannelFuture unusedEnd = context.close();
        }
      }
      context.fireUserEventTriggered(event);
    }

    /** The authority has been checked; it must be this cluster's, and the very member. */
    private boolean isMember() {
      try {
        X509Certificate shown =
            (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
        return Certificates.memberOf(shown).equals(member)
            && own.member()
                .filter(m -> m.cluster().equals(Certificates.cluster(shown)))
                .isPresent();
      } catch (SSLPeerUnverifiedException e) {
        return false;
      }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Frame frame) {
      heard = true;
      CompletableFuture<byte[]> answer = outstanding.remove(frame.number());
      if (answer == null) {
        return; // too late
      }
      if (frame.kind() == Frame.Kind.ANSWER) {
        answer.complete(frame.body());
      } else {
        answer.completeExceptionally(
            new IOException(member + ": " + new String(frame.body(), StandardCharsets.UTF_8)));
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      IOException lost = new IOException("the connection to " + member + " is lost");
      if (!ready.isDone()) {
        failed(ready, lost);
      }
      outstanding.values().forEach(answer -> answer.completeExceptionally(lost));
      outstanding.clear();
    }

    /** The other end may have ended the connection because of this member's certificate. */
    private void tellOfClock(MemberIdentity shown) {
      Instant now = Instant.now();
      if (shown.isFromFuture(now) || shown.certificate().getNotAfter().toInstant().isBefore(now)) {
        LOG.warn(
            "{} refused the connection: {}. The certificate will be renewed",
            member,
            shown.outOfTime(now));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("{}: {}", member, cause.toString());
      own.member().ifPresent(this::tellOfClock);
      ChannelFuture unusedEnd = context.close();
    }
  }
}
