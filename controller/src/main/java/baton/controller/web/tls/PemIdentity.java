package baton.controller.web.tls;

import baton.controller.auth.KeyFile;
import baton.controller.auth.UnusableKey;
import baton.controller.startup.WebOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.util.io.pem.PemObject;

/**
 * A certificate chain and the key that belongs to it.
 *
 * @param chain the server's own certificate comes first
 */
public record PemIdentity(List<X509Certificate> chain, PrivateKey key) {
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

  /** Reads both files, which may be the same. Blocks. */
  public static PemIdentity read(WebOptions.Tls files) throws UnusableKey {
    List<X509Certificate> chain = chain(files.certificate());
    PublicKey certified = chain.get(0).getPublicKey();
    if (!SIGNATURES.containsKey(certified.getAlgorithm())) {
      throw new UnusableKey(files.certificate(), "is not for an RSA or ECDSA key");
    }
    PrivateKey key =
        matching(encodedKey(files.key()), certified)
            .orElseThrow(() ->
                new UnusableKey(
                    files.key(),
                    "is not the key of the first certificate in " + files.certificate()));
    return new PemIdentity(chain, key);
  }

  private static List<X509Certificate> chain(Path file) throws UnusableKey {
    List<X509Certificate> chain = new ArrayList<>();
    try (PEMParser pem = parser(KeyFile.bytes(file, Set.of()))) {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (PemObject part = pem.readPemObject(); part != null; part = pem.readPemObject()) {
        if (part.getType().equals("CERTIFICATE")) {
          chain.add(
              (X509Certificate)
                  factory.generateCertificate(new ByteArrayInputStream(part.getContent())));
        }
      }
    } catch (IOException | GeneralSecurityException | RuntimeException damaged) {
      throw new UnusableKey(file, "has a damaged certificate");
    }
    if (chain.isEmpty()) {
      throw new UnusableKey(file, "has no certificate in PEM format");
    }
    return List.copyOf(chain);
  }

  private static PKCS8EncodedKeySpec encodedKey(Path file) throws UnusableKey {
    try (PEMParser pem = parser(KeyFile.bytes(file, KeyFile.ANY_BY_OTHERS))) {
      for (Object part = pem.readObject(); part != null; part = pem.readObject()) {
        if (part instanceof PEMKeyPair traditional) {
          return new PKCS8EncodedKeySpec(traditional.getPrivateKeyInfo().getEncoded());
        }
        if (part instanceof PrivateKeyInfo key) {
          return new PKCS8EncodedKeySpec(key.getEncoded());
        }
        if (part instanceof PEMEncryptedKeyPair || part instanceof PKCS8EncryptedPrivateKeyInfo) {
          throw new UnusableKey(file, "has a passphrase; remove it with openssl pkey");
        }
      }
    } catch (IOException | RuntimeException damaged) {
      throw new UnusableKey(file, "has a damaged key");
    }
    throw new UnusableKey(file, "has no private key in PEM format");
  }

  /** A wrong key would otherwise show only as failed handshakes. */
  private static Optional<PrivateKey> matching(PKCS8EncodedKeySpec encoded, PublicKey certified) {
    try {
      PrivateKey key = KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(encoded);
      Signature signature = Signature.getInstance(SIGNATURES.get(certified.getAlgorithm()));
      signature.initSign(key);
      byte[] proof = signature.sign();
      signature.initVerify(certified);
      return signature.verify(proof) ? Optional.of(key) : Optional.empty();
    } catch (GeneralSecurityException otherKind) {
      return Optional.empty();
    }
  }

  private static PEMParser parser(byte[] text) {
    return new PEMParser(new StringReader(new String(text, StandardCharsets.ISO_8859_1)));
  }

  /** Leaves the key out. */
  @Override
  public String toString() {
    X509Certificate own = chain.get(0);
    return own.getSubjectX500Principal() + ", valid until " + own.getNotAfter().toInstant();
  }
}
