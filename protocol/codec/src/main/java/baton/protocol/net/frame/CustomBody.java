package baton.protocol.net.frame;

import baton.protocol.type.Release;
import io.netty.buffer.ByteBuf;

/** A body that writes itself, because its bytes depend on more than layout and release. */
@FunctionalInterface
public interface CustomBody {
  /** Called for each peer that gets the message, on any thread. Must not block. */
  void encode(ByteBuf out, Release release);
}
