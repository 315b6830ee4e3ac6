package baton.controller.dispatch.jobcomp.mysql;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import org.mariadb.jdbc.Configuration;
import org.mariadb.jdbc.util.ConfigurableSocketFactory;

/**
 * Gives the driver a {@link UnixSocket}, because its own has no timeouts: a server that hangs would
 * hold the sender forever. Public, because the driver creates it by name.
 */
public final class UnixSocketFactory extends ConfigurableSocketFactory {
  private Path path;

  public UnixSocketFactory() {}

  @Override
  public void setConfiguration(Configuration configuration, String host) {
    path = Path.of(configuration.localSocket());
  }

  @Override
  public Socket createSocket() throws IOException {
    return UnixSocket.connect(path);
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw noHosts();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress from, int fromPort)
      throws IOException {
    throw noHosts();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    throw noHosts();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort)
      throws IOException {
    throw noHosts();
  }

  private static SocketException noHosts() {
    return new SocketException("a Unix socket has no host");
  }
}
