package baton.controller.web.tls;

import baton.controller.auth.UnusableKey;
import baton.controller.clock.TimeSource;
import baton.controller.startup.WebOptions;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last usable certificate of {@code --http}. A renewal replaces two files one after the other,
 * so unusable files never end TLS.
 */
public final class ServerCertificate {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCertificate.class);

  private final WebOptions.Tls files;
  private final TimeSource time;
  private volatile Optional<SslContext> context = Optional.empty();
  private List<X509Certificate> inUse = List.of();
  private String lastProblem = "";

  public ServerCertificate(WebOptions.Tls files, TimeSource time) {
    this.files = files;
    this.time = time;
  }

  /** Empty until the files have been usable. Any thread. */
  public Optional<SslContext> context() {
    return context;
  }

  /** Reads the files again. Blocks; one thread at a time. */
  public void refresh() {
    try {
      PemIdentity identity = PemIdentity.read(files);
      if (!identity.chain().equals(inUse)) {
        use(identity);
      }
      boolean expired = inUse.get(0).getNotAfter().toInstant().isBefore(time.now());
      report(expired ? files.certificate() + " has expired, so browsers refuse it" : "");
    } catch (UnusableKey | SSLException unusable) {
      report(
          unusable.getMessage()
              + (context.isPresent()
                  ? ". The previous certificate stays in use"
                  : ". There is no TLS until SlurmUser can use the files"));
    }
  }

  private void use(PemIdentity identity) throws SSLException {
    context =
        Optional.of(
            SslContextBuilder.forServer(identity.key(), identity.chain())
                .sslProvider(SslProvider.JDK)
                .protocols("TLSv1.3", "TLSv1.2")
                .build());
    inUse = identity.chain();
    LOG.info("--http uses the certificate {}", identity);
  }

  private void report(String problem) {
    if (!problem.isEmpty() && !problem.equals(lastProblem)) {
      LOG.error("--http: {}", problem);
    }
    lastProblem = problem;
  }
}
