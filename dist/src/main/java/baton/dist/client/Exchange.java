package baton.dist.client;

import baton.controller.auth.request.RequestBinding;
import baton.controller.http.SharedPort;
import baton.controller.web.ApiJson;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** One request to one controller. It uses the JDK's old client, which starts much sooner. */
final class Exchange implements AutoCloseable {
  /** The default of TCPTimeout. */
  private static final int CONNECT_MILLIS = 2000;

  private static final int MOST_ANSWER_BYTES = 64 << 20;

  static {
    // The JDK would repeat a POST whose answer is lost, and keep sockets that nobody uses again.
    System.setProperty("sun.net.http.retryPost", "false");
    System.setProperty("http.keepAlive", "false");
  }

  private final HttpURLConnection connection;
  private final RequestBinding request;

  record Refusal(String error) {}

  /** Connects, and sends nothing yet. */
  Exchange(URI controller, RequestBinding request, Map<String, String> headers, Duration patience)
      throws IOException {
    this.request = request;
    URI target = URI.create(controller + request.target());
    connection = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod(request.method());
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout((int) patience.toMillis());
    connection.setDoOutput(request.method().equals("POST"));
    headers.forEach(connection::setRequestProperty);
    connection.connect();
  }

  /** Sends the request and returns the status, or -1 if the answer is not HTTP. */
  int send() throws IOException {
    if (connection.getDoOutput()) {
      try (OutputStream out = connection.getOutputStream()) {
        out.write(request.body().toByteArray());
      }
    }
    return connection.getResponseCode();
  }

  boolean isFromBaton() {
    return SharedPort.SERVER.equals(connection.getHeaderField("Server"));
  }

  InputStream stream() throws IOException {
    return connection.getInputStream();
  }

  Bytes body() throws IOException {
    byte[] body = stream().readNBytes(MOST_ANSWER_BYTES);
    if (body.length < connection.getContentLengthLong()) {
      throw new IOException("the answer is incomplete");
    }
    return Bytes.owning(body);
  }

  /** The API's sentence, if the answer has one. */
  Optional<String> refusal() {
    InputStream body = connection.getErrorStream();
    if (body == null) {
      return Optional.empty();
    }
    try {
      Bytes json = Bytes.owning(body.readNBytes(MOST_ANSWER_BYTES));
      return Optional.ofNullable(ApiJson.read(json, Refusal.class).error());
    } catch (IOException notOfTheApi) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    connection.disconnect();
  }
}
