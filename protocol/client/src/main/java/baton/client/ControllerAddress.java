package baton.client;

/** Where a controller listens. The host is looked up for each request, because it may move. */
record ControllerAddress(String host, int port) {
  private static final int LAST_PORT = 0xffff;

  ControllerAddress {
    if (host.isBlank() || port < 1 || port > LAST_PORT) {
      throw new IllegalArgumentException("a controller needs a host and a port from 1 to 65535");
    }
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
