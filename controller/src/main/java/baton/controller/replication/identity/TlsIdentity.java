package baton.controller.replication.identity;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * With what handshakes are made: as a member, whose peers must show a certificate of the same
 * authority to be taken for members, or as one that is none yet.
 *
 * @param member who this is; empty while it belongs to no cluster
 * @param server for connections that come in; who shows no certificate is a guest
 * @param client for connections to members; null while this is none
 */
public record TlsIdentity(Optional<MemberIdentity> member, SslContext server, SslContext client) {
  private static final String VERSION = "TLSv1.3";

  /**
   * The server's order decides. AES is slow until the JVM has compiled it, and a new member gets
   * its snapshot before that.
   */
  private static final List<String> CIPHERS =
      List.of("TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384");

  /** Who asks for no certificate trusts none; null would read all authorities of this machine. */
  private static final TrustManager[] NOBODY = {};

  /** Returns that of a controller that belongs to no cluster, with a certificate that says so. */
  public static TlsIdentity none() {
    KeyPair keys = Certificates.newKeys();
    X509Certificate certificate = Certificates.selfSigned(keys, "none", Instant.now());
    try {
      SSLContext own = context(new SingleKeyManager(keys.getPrivate(), certificate), NOBODY);
      return new TlsIdentity(Optional.empty(), side(own, false, ClientAuth.NONE), null);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public static TlsIdentity of(MemberIdentity member) {
    try {
      SSLContext own = context(SingleKeyManager.of(member), onlyBy(member.authority().trusted()));
      return new TlsIdentity(
          Optional.of(member),
          side(own, false, ClientAuth.OPTIONAL),
          side(own, true, ClientAuth.NONE));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Whether a certificate is of an authority that counts now.
   *
   * @param shown the certificate, then its issuer, and so on
   */
  public boolean believes(X509Certificate[] shown) {
    if (member.isEmpty()) {
      return false;
    }
    try {
      return Certificates.believed(shown, member.get().authority().believed()) > 0;
    } catch (GeneralSecurityException other) {
      return false;
    }
  }

  private static SSLContext context(SingleKeyManager key, TrustManager[] trust)
      throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance(VERSION);
    context.init(new KeyManager[] {key}, trust, null);
    return context;
  }

  /** Trusts whoever has a certificate of one of these authorities. */
  private static TrustManager[] onlyBy(List<X509Certificate> authorities)
      throws GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    try {
      trusted.load(null, null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (X509Certificate authority : authorities) {
      trusted.setCertificateEntry("authority " + trusted.size(), authority);
    }
    TrustManagerFactory managers =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    return managers.getTrustManagers();
  }

  /**
   * Not by SslContextBuilder: that tries out first what trust managers can do, with all of Bouncy
   * Castle, which takes as long as the rest of a controller's start. Members are known by name,
   * wherever they are, so that nobody compares addresses.
   */
  private static SslContext side(SSLContext context, boolean isClient, ClientAuth asks) {
    return new JdkSslContext(
        context,
        isClient,
        CIPHERS,
        SupportedCipherSuiteFilter.INSTANCE,
        ApplicationProtocolConfig.DISABLED,
        asks,
        new String[] {VERSION},
        false);
  }
}
