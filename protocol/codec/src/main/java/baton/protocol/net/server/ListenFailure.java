package baton.protocol.net.server;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;

/** A failure to listen on an address. The message gives the reason. */
public final class ListenFailure extends IOException {
  private static final long serialVersionUID = 1;

  public ListenFailure(InetSocketAddress address, Throwable cause) {
    super("cannot listen on " + text(address) + ": " + reason(address, cause), cause);
  }

  /** An address as people write it: {@code ctl:6817}, or {@code *:6817} for all of a host's. */
  public static String text(InetSocketAddress address) {
    boolean all = address.getAddress() != null && address.getAddress().isAnyLocalAddress();
    return (all ? "*" : address.getHostString()) + ":" + address.getPort();
  }

  private static String reason(InetSocketAddress address, Throwable cause) {
    if (address.isUnresolved()) {
      return "its name cannot be looked up";
    }
    boolean taken =
        cause instanceof BindException && String.valueOf(cause.getMessage()).contains("in use");
    return taken
        ? "the port is in use by another program (ss -ltnp shows which)"
        : String.valueOf(cause.getMessage());
  }
}
