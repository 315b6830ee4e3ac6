package baton.controller.replication.identity;

import baton.protocol.type.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Collection;
import java.util.Date;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Keys and X.509 certificates of a cluster: ECDSA on P-256. A member's certificate names the
 * cluster as organization and the member as common name; nothing else in it counts.
 */
public final class Certificates {
  /** How long a member's certificate is good. */
  public static final Duration MEMBER_LIFE = Duration.ofDays(90);

  private static final Duration AUTHORITY_LIFE = Duration.ofDays(36500);

  /** Clocks of machines differ. */
  static final Duration CLOCK_SLACK = Duration.ofDays(1);

  /** What to do when certificates and clocks do not agree. */
  public static final String SET_CLOCKS =
      "correct the clocks of both machines (timedatectl), then restart the controller"
          + " whose clock was wrong";

  private static final String SIGNATURE = "SHA256withECDSA";
  private static final int SERIAL_BITS = 120;
  private static final SecureRandom RANDOM = new SecureRandom();

  private Certificates() {}

  public static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Makes a cluster's authority, or the certificate of one that has no cluster yet. */
  static X509Certificate selfSigned(KeyPair keys, String cluster, Instant now) {
    X500Name name = name(cluster, "Baton");
    return issue(
        new Parties(keys.getPrivate(), name, name, keys.getPublic(), true),
        now,
        now.plus(AUTHORITY_LIFE));
  }

  /** Makes the certificate of the authority that comes after one, signed by that. */
  static X509Certificate successor(
      PrivateKey authorityKey, X509Certificate authority, PublicKey key, Instant now) {
    X500Name issuer = X500Name.getInstance(authority.getSubjectX500Principal().getEncoded());
    // a name of its own: certificates are looked up by their issuers' names
    byte[] number = new byte[Integer.BYTES];
    RANDOM.nextBytes(number);
    X500Name subject = name(cluster(authority), "Baton " + Hex.of(number));
    return issue(
        new Parties(authorityKey, issuer, subject, key, true), now, now.plus(AUTHORITY_LIFE));
  }

  /** Makes a member's certificate, good for {@link #MEMBER_LIFE}. */
  public static X509Certificate member(
      PrivateKey authorityKey,
      X509Certificate authority,
      String member,
      PublicKey key,
      Instant from) {
    X500Name issuer = X500Name.getInstance(authority.getSubjectX500Principal().getEncoded());
    X500Name subject = name(cluster(authority), member);
    return issue(
        new Parties(authorityKey, issuer, subject, key, false), from, from.plus(MEMBER_LIFE));
  }

  private record Parties(
      PrivateKey signer, X500Name issuer, X500Name subject, PublicKey key, boolean authority) {}

  private static X509Certificate issue(Parties parties, Instant from, Instant until) {
    try {
      X509v3CertificateBuilder certificate =
          new X509v3CertificateBuilder(
              parties.issuer(),
              new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE),
              Date.from(from.minus(CLOCK_SLACK)),
              Date.from(until),
              parties.subject(),
              SubjectPublicKeyInfo.getInstance(parties.key().getEncoded()));
      addExtensions(certificate, parties.authority());
      ContentSigner signer = new JcaContentSignerBuilder(SIGNATURE).build(parties.signer());
      return parse(certificate.build(signer).getEncoded());
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void addExtensions(X509v3CertificateBuilder certificate, boolean authority)
      throws IOException {
    int uses = KeyUsage.digitalSignature | (authority ? KeyUsage.keyCertSign : 0);
    certificate
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(authority))
        .addExtension(Extension.keyUsage, true, new KeyUsage(uses));
    if (!authority) {
      KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
      certificate.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
    }
  }

  private static X500Name name(String cluster, String member) {
    return new X500NameBuilder(BCStyle.INSTANCE)
        .addRDN(BCStyle.O, cluster)
        .addRDN(BCStyle.CN, member)
        .build();
  }

  /** Returns the cluster that a certificate names; empty when it names none. */
  public static String cluster(X509Certificate certificate) {
    return part(certificate, BCStyle.O);
  }

  /** Returns the member that a certificate names; empty when it names none. */
  public static String memberOf(X509Certificate certificate) {
    return part(certificate, BCStyle.CN);
  }

  private static String part(X509Certificate certificate, ASN1ObjectIdentifier type) {
    RDN[] found =
        X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()).getRDNs(type);
    return found.length == 1 && !found[0].isMultiValued()
        ? IETFUtils.valueToString(found[0].getFirst().getValue())
        : "";
  }

  /**
   * Reads a certificate from its DER bytes.
   *
   * @throws GeneralSecurityException when these are not the bytes of a certificate
   */
  public static X509Certificate parse(byte[] encoded) throws GeneralSecurityException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
  }

  public static PrivateKey privateKey(byte[] encoded) throws GeneralSecurityException {
    return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded));
  }

  /**
   * Reads a private key from its stored text.
   *
   * @throws IOException when it is not the text of a key as the control endpoint gives it
   */
  public static PrivateKey privateKey(String base64) throws IOException {
    try {
      return privateKey(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      throw new IOException("the key is invalid", e);
    }
  }

  public static PublicKey publicKey(byte[] encoded) throws GeneralSecurityException {
    return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded));
  }

  /** Says when a certificate is good, and what time it is here: one of two clocks is wrong. */
  public static String times(X509Certificate certificate, Instant now) {
    return "the certificate of "
        + memberOf(certificate)
        + " is valid from "
        + certificate.getNotBefore().toInstant()
        + " to "
        + certificate.getNotAfter().toInstant()
        + ", and the clock of this machine says "
        + now.truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * Tells whether a handshake failed because of a clock.
   *
   * @return a sentence with both times; empty when it failed for something else
   */
  public static Optional<String> wrongClock(Throwable failure, Instant now) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      boolean early = cause instanceof CertificateNotYetValidException;
      if (early || cause instanceof CertificateExpiredException) {
        return Optional.of(
            "its certificate is "
                + (early ? "not valid yet" : "no longer valid")
                + " ("
                + cause.getMessage()
                + ") by the clock of this machine, which says "
                + now.truncatedTo(ChronoUnit.SECONDS)
                + ": "
                + SET_CLOCKS);
      }
    }
    return Optional.empty();
  }

  /**
   * Checks that a certificate is of an authority, or of one that came after it.
   *
   * @param shown the certificate, then its issuer, and so on
   * @param authorities SHA-256 of those that are believed, in hex
   * @throws GeneralSecurityException when it is not, or not at this time
   */
  public static void check(X509Certificate[] shown, Collection<String> authorities)
      throws GeneralSecurityException {
    int top = believed(shown, authorities);
    for (int i = 0; i < top; i++) {
      shown[i].checkValidity();
    }
  }

  /** Returns the place of the first that is believed; all before it are signed by the next. */
  static int believed(X509Certificate[] shown, Collection<String> authorities)
      throws GeneralSecurityException {
    int top = 1;
    while (top < shown.length && !authorities.contains(Hex.of(fingerprint(shown[top])))) {
      top++;
    }
    if (top >= shown.length) {
      throw new CertificateException("it is a controller of another cluster");
    }
    for (int i = 0; i < top; i++) {
      if (shown[i + 1].getBasicConstraints() < 0) {
        throw new CertificateException("its certificate is not from a certificate authority");
      }
      shown[i].verify(shown[i + 1].getPublicKey());
    }
    return top;
  }

  /** SHA-256 over a certificate. */
  public static byte[] fingerprint(X509Certificate certificate) {
    try {
      return Sha256.of(certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
