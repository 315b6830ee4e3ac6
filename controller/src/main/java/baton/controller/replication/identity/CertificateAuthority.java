package baton.controller.replication.identity;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Signs the members' certificates. On rotation the old authority signs the new one, so a peer that
 * trusts an earlier one can verify its successors.
 *
 * @param certificate its certificate
 * @param key its key. Every member can take others in; who joined by a token has none until the
 *     group has taken it in
 * @param ancestors those before it, the last one first
 * @param formerKey the key of the one before it while both count; empty when this one counts alone
 */
public record CertificateAuthority(
    X509Certificate certificate,
    Optional<PrivateKey> key,
    List<X509Certificate> ancestors,
    Optional<PrivateKey> formerKey) {
  /** Who has slept through more changes joins anew. */
  private static final int MOST_ANCESTORS = 4;

  private static final String CERTIFICATE = "authority";
  private static final String KEY = "authority-key";
  private static final String ANCESTORS = "authority-ancestors";
  private static final String FORMER_KEY = "authority-former-key";

  public CertificateAuthority {
    ancestors = List.copyOf(ancestors);
    if (formerKey.isPresent() && ancestors.isEmpty()) {
      throw new IllegalArgumentException("the key does not belong to a certificate authority");
    }
  }

  /** Makes the first one of a cluster. */
  static CertificateAuthority found(String cluster, Instant now) {
    KeyPair keys = Certificates.newKeys();
    return new CertificateAuthority(
        Certificates.selfSigned(keys, cluster, now),
        Optional.of(keys.getPrivate()),
        List.of(),
        Optional.empty());
  }

  /** Makes the next one; this one counts beside it until it is {@linkplain #settled settled}. */
  public CertificateAuthority next(Instant now) {
    KeyPair keys = Certificates.newKeys();
    PrivateKey own = key.orElseThrow();
    List<X509Certificate> all = new ArrayList<>(List.of(certificate));
    all.addAll(ancestors);
    return new CertificateAuthority(
        Certificates.successor(own, certificate, keys.getPublic(), now),
        Optional.of(keys.getPrivate()),
        all.subList(0, Math.min(all.size(), MOST_ANCESTORS)),
        Optional.of(own));
  }

  /** From now on it counts alone. */
  public CertificateAuthority settled() {
    return new CertificateAuthority(certificate, key, ancestors, Optional.empty());
  }

  /** Whether the one before it counts still. */
  public boolean isChanging() {
    return formerKey.isPresent();
  }

  /** Those whose certificates are believed. */
  public List<X509Certificate> trusted() {
    return isChanging() ? List.of(certificate, ancestors.get(0)) : List.of(certificate);
  }

  /** Their fingerprints. */
  public List<String> believed() {
    return trusted().stream().map(one -> Hex.of(Certificates.fingerprint(one))).toList();
  }

  /**
   * Whether a certificate is of an authority that came after this one.
   *
   * @param shown the certificate, then its issuer, and so on
   */
  public boolean isBefore(X509Certificate[] shown) {
    try {
      return Certificates.believed(shown, believed()) > 1;
    } catch (GeneralSecurityException other) {
      return false;
    }
  }

  /** SHA-256 of the certificate, in hex. */
  public String fingerprint() {
    return Hex.of(Certificates.fingerprint(certificate));
  }

  /** The fingerprint of the one that all members know: while it is replaced, the one before. */
  public String known() {
    return Hex.of(Certificates.fingerprint(isChanging() ? ancestors.get(0) : certificate));
  }

  /** Whether that is the fingerprint of this authority, or of one that it has replaced. */
  public boolean isOrWas(String fingerprint) {
    return Stream.concat(Stream.of(certificate), ancestors.stream())
        .anyMatch(one -> Hex.of(Certificates.fingerprint(one)).equals(fingerprint));
  }

  /** A member's certificate, with all that prove it. */
  X509Certificate[] chain(X509Certificate member) {
    List<X509Certificate> chain = new ArrayList<>(List.of(member, certificate));
    chain.addAll(ancestors);
    return chain.toArray(new X509Certificate[0]);
  }

  /** As names and values, for a file or for another member. */
  public Map<String, String> fields() {
    Map<String, String> all = new TreeMap<>();
    all.put(CERTIFICATE, base64(certificate));
    key.ifPresent(secret -> all.put(KEY, base64(secret.getEncoded())));
    if (!ancestors.isEmpty()) {
      all.put(
          ANCESTORS,
          String.join(",", ancestors.stream().map(CertificateAuthority::base64).toList()));
    }
    formerKey.ifPresent(secret -> all.put(FORMER_KEY, base64(secret.getEncoded())));
    return all;
  }

  private static String base64(byte[] content) {
    return Base64.getEncoder().encodeToString(content);
  }

  private static String base64(X509Certificate certificate) {
    try {
      return base64(certificate.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Reads one from its names and values, others among them.
   *
   * @throws GeneralSecurityException when there is none; IllegalArgumentException may say so too
   */
  public static CertificateAuthority of(Map<String, String> fields)
      throws GeneralSecurityException {
    List<X509Certificate> ancestors = new ArrayList<>();
    String all = fields.getOrDefault(ANCESTORS, "");
    for (String one : all.isEmpty() ? new String[0] : all.split(",", -1)) {
      ancestors.add(Certificates.parse(Base64.getDecoder().decode(one)));
    }
    return new CertificateAuthority(
        Certificates.parse(Base64.getDecoder().decode(fields.getOrDefault(CERTIFICATE, ""))),
        key(fields, KEY),
        ancestors,
        key(fields, FORMER_KEY));
  }

  private static Optional<PrivateKey> key(Map<String, String> fields, String name)
      throws GeneralSecurityException {
    String text = fields.getOrDefault(name, "");
    return text.isEmpty()
        ? Optional.empty()
        : Optional.of(Certificates.privateKey(Base64.getDecoder().decode(text)));
  }
}
