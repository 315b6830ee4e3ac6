package baton.dist.console;

import java.net.InetSocketAddress;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Parses {@code HOST:PORT} options. An empty host means all local addresses. */
public final class HostPort {
  private static final int MAX_PORT = 65535;

  private HostPort() {}

  /**
   * Reads the value of an option.
   *
   * @param text null if the option was not given
   */
  public static Optional<InetSocketAddress> parse(CommandSpec spec, String option, String text) {
    if (text == null) {
      return Optional.empty();
    }
    int colon = text.lastIndexOf(':');
    String port = text.substring(colon + 1);
    if (colon < 0 || !port.matches("[0-9]{1,5}") || Integer.parseInt(port) > MAX_PORT) {
      throw new ParameterException(spec.commandLine(), option + " must be HOST:PORT, not " + text);
    }
    String host = text.substring(0, colon).replaceAll("^\\[|]$", "");
    InetSocketAddress address =
        host.isEmpty()
            ? new InetSocketAddress(Integer.parseInt(port))
            : new InetSocketAddress(host, Integer.parseInt(port));
    if (address.isUnresolved()) {
      throw new ParameterException(spec.commandLine(), option + ": cannot resolve host " + host);
    }
    return Optional.of(address);
  }
}
