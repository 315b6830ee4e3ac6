package baton.controller.http;

import baton.protocol.net.EventLoops;
import baton.protocol.net.server.OtherProtocol;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * HTTP on the controller's Slurm port (ADR 0074). Its connections move to a network thread of its
 * own and have their own limits, so they cannot delay Slurm's clients. Thread-safe.
 */
// what fails on a channel closes it
@SuppressWarnings("FutureReturnValueIgnored")
public final class SharedPort implements OtherProtocol, AutoCloseable {
  /** The {@code Server} header, by which commands tell Baton from slurmctld. */
  public static final String SERVER = "Baton";

  private final EventLoops loops = new EventLoops(1);
  private final HttpService service;
  private final BooleanSupplier enabled;

  /** For connections that wait for the HTTP thread, which the service does not count yet. */
  private final Semaphore moving = new Semaphore(ConnectionLimit.ofThisProcess());

  /**
   * @param enabled asked for each new HTTP connection, on a network thread
   */
  public SharedPort(HttpHandler handler, BooleanSupplier enabled) {
    this.service = new HttpService(handler, HttpRequest.Port.SLURM);
    this.enabled = enabled;
  }

  /** As the start of an RPC's length, a capital letter would exceed Slurm's limit of 1 GiB. */
  @Override
  public boolean startsWith(byte first) {
    return first >= 'A' && first <= 'Z' && enabled.getAsBoolean();
  }

  @Override
  public void adopt(Channel channel, ByteBuf received) {
    if (!moving.tryAcquire()) {
      received.release();
      channel.close();
      return;
    }
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
    channel
        .deregister()
        .addListener(left ->
            loops
                .group()
                .register(channel)
                .addListener(moved -> serve(channel, received, moved.isSuccess())));
  }

  private void serve(Channel channel, ByteBuf received, boolean moved) {
    moving.release();
    if (!moved) {
      // Netty has closed the channel.
      received.release();
      return;
    }
    service.adopt(channel);
    channel.pipeline().fireChannelRead(received).fireChannelReadComplete();
    channel.config().setAutoRead(true);
  }

  @Override
  public void close() {
    service.close();
    loops.close();
  }
}
