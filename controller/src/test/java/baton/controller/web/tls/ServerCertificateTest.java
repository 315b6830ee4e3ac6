package baton.controller.web.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.auth.UnusableKey;
import baton.controller.clock.TimeSource;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpEndpoint;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.startup.WebOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerCertificateTest {
  private final MemberIdentity first = identity();
  private final MemberIdentity second = identity();
  private WebOptions.Tls files;

  @BeforeEach
  void nameFiles(@TempDir Path directory) {
    files = new WebOptions.Tls(directory.resolve("cert.pem"), directory.resolve("key.pem"));
  }

  @Test
  void aRenewalTakesEffectOnceBothFilesAreNew() throws Exception {
    ServerCertificate certificate = new ServerCertificate(files, TimeSource.system());
    try (HttpEndpoint endpoint =
        HttpEndpoint.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            request ->
                CompletableFuture.completedStage(
                    HttpAnswer.text(request.origin().encrypted() ? "encrypted" : "plain")),
            certificate::context)) {
      certificate.refresh();
      assertEquals("plain", get(endpoint, SocketFactory.getDefault()));
      writeCertificate(first);
      writeKey(first);
      certificate.refresh();
      assertEquals("encrypted", get(endpoint, trusting(first)));
      assertEquals("plain", get(endpoint, SocketFactory.getDefault()));
      writeCertificate(second);
      certificate.refresh();
      assertEquals("encrypted", get(endpoint, trusting(first)));
      writeKey(second);
      certificate.refresh();
      assertEquals("encrypted", get(endpoint, trusting(second)));
      assertThrows(SSLException.class, () -> get(endpoint, trusting(first)));
    }
  }

  @Test
  void eachFaultNamesItsFile() throws Exception {
    assertRefused("cert.pem does not exist");
    Files.writeString(files.certificate(), "hello");
    assertRefused("cert.pem has no certificate");
    write(files.certificate(), "CERTIFICATE", new byte[] {1, 2, 3});
    assertRefused("cert.pem has a damaged certificate");
    writeCertificate(first);
    writeKey(second);
    assertRefused("key.pem is not the key of the first certificate");
    write(files.key(), "PRIVATE KEY", new byte[] {1, 2, 3});
    assertRefused("key.pem has a damaged key");
    writeKey(first);
    Files.setPosixFilePermissions(files.key(), PosixFilePermissions.fromString("rw-r--r--"));
    assertRefused("key.pem is open to other users");
  }

  private void assertRefused(String why) {
    String said = assertThrows(UnusableKey.class, () -> PemIdentity.read(files)).getMessage();
    assertTrue(said.contains(why), said);
  }

  private static String get(HttpEndpoint endpoint, SocketFactory sockets) throws IOException {
    InetSocketAddress address = endpoint.address();
    try (Socket socket = sockets.createSocket(address.getAddress(), address.getPort())) {
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return answer.substring(answer.lastIndexOf('\n') + 1);
    }
  }

  private static SocketFactory trusting(MemberIdentity server) throws Exception {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    store.setCertificateEntry("authority", server.authority().certificate());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }

  private static MemberIdentity identity() {
    return MemberIdentity.found(UUID.randomUUID(), "a", Map.of(), Instant.now());
  }

  private void writeCertificate(MemberIdentity of) throws Exception {
    write(files.certificate(), "CERTIFICATE", of.certificate().getEncoded());
  }

  private void writeKey(MemberIdentity of) throws IOException {
    write(files.key(), "PRIVATE KEY", of.key().getEncoded());
  }

  private static void write(Path file, String type, byte[] content) throws IOException {
    String base64 = Base64.getMimeEncoder().encodeToString(content);
    Files.writeString(
        file, "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(type, base64, type));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }
}
