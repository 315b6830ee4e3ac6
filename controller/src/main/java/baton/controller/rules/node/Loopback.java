package baton.controller.rules.node;

/** Recognizes loopback addresses in the state, without asking a name service. */
public final class Loopback {
  private Loopback() {}

  /** The address must be written as {@code InetAddress.getHostAddress} writes it. */
  public static boolean is(String address) {
    return address.startsWith("127.") || address.equals("0:0:0:0:0:0:0:1");
  }
}
