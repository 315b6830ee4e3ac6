package baton.controller.replication.identity;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * The one key that handshakes are made with. A key store would do the same behind a password that
 * nobody needs, and that takes longer than the handshake.
 */
public final class SingleKeyManager extends X509ExtendedKeyManager {
  private static final String ALIAS = "own";
  private final PrivateKey key;
  private final X509Certificate[] chain;

  /**
   * @param chain the key's certificate, and those that it is signed with
   */
  SingleKeyManager(PrivateKey key, X509Certificate... chain) {
    this.key = key;
    this.chain = chain.clone();
  }

  public static SingleKeyManager of(MemberIdentity member) {
    return new SingleKeyManager(member.key(), member.authority().chain(member.certificate()));
  }

  /** Null where the other side wants a key of another kind, or signed by somebody else. */
  private String alias(Principal[] issuers, String... types) {
    boolean wanted =
        issuers == null
            || issuers.length == 0
            || Arrays.stream(chain)
                .anyMatch(own -> Arrays.asList(issuers).contains(own.getIssuerX500Principal()));
    return wanted && Arrays.asList(types).contains(key.getAlgorithm()) ? ALIAS : null;
  }

  private String[] aliases(Principal[] issuers, String type) {
    String alias = alias(issuers, type);
    return alias == null ? null : new String[] {alias};
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key;
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return chain.clone();
  }

  @Override
  public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return alias(issuers, types);
  }

  @Override
  public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
    return alias(issuers, types);
  }

  @Override
  public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return alias(issuers, type);
  }

  @Override
  public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
    return alias(issuers, type);
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return aliases(issuers, type);
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return aliases(issuers, type);
  }
}
