package baton.protocol.net.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

/**
 * A protocol that shares a {@link SlurmServer}'s port, as HTTP does from Slurm 25.11 on. Its
 * connections count against none of the server's limits, and a drain does not wait for them. They
 * end when the server closes. Both methods run on a network thread and must not block.
 */
public interface OtherProtocol {
  /** Whether a connection that starts with this byte is its own. */
  boolean startsWith(byte first);

  /**
   * Takes over a connection that has an empty pipeline and does not read.
   *
   * @param received what has arrived so far; the callee releases it
   */
  void adopt(Channel channel, ByteBuf received);
}
