package baton.controller.replication.identity;

import baton.protocol.type.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * What lets a machine join that has no munge key yet. Any member can tell whether it is genuine,
 * since the secret is a code over the rest under the authority's key.
 *
 * @param version 1 if a controller issued it that hands the authority's key to whoever shows the
 *     token; from 2 on the key comes with membership, and the token is good for one newcomer
 * @param id the member to be
 * @param address where it will be reached
 * @param peers members to ask
 * @param authority SHA-256 of the cluster's authority, in hex
 * @param expiresSeconds epoch seconds
 * @param secret the code, in hex; from version 2 on behind a number, so that no two tokens are the
 *     same
 */
public record JoinToken(
    int version,
    String id,
    String address,
    Map<String, String> peers,
    String authority,
    long expiresSeconds,
    String secret) {
  private static final Duration LIFE = Duration.ofMinutes(15);
  private static final int VERSION = 2;
  private static final Pattern TEXT = Pattern.compile("baton([12])\\.(.+)");
  private static final int PARTS = 6;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Makes one; the issuer must have the authority's key. */
  public static JoinToken issue(MemberIdentity issuer, String id, String address, Instant now) {
    String authority = issuer.authority().known();
    long expires = now.plus(LIFE).getEpochSecond();
    byte[] number = new byte[8];
    RANDOM.nextBytes(number);
    return new JoinToken(
        VERSION,
        id,
        address,
        issuer.peers(),
        authority,
        expires,
        secret(issuer, VERSION, id, address, expires, Hex.of(number) + "-"));
  }

  /** Whether this lets one newcomer in, and gives it no key before the group has it. */
  public boolean isForOne() {
    return version > 1;
  }

  /** Whether the cluster issued it, and it is still good; the member must have that key. */
  public boolean isGenuine(MemberIdentity issuer, Instant now) {
    return now.getEpochSecond() < expiresSeconds
        && MessageDigest.isEqual(
            secret(
                    issuer,
                    version,
                    id,
                    address,
                    expiresSeconds,
                    secret.substring(0, secret.indexOf('-') + 1))
                .getBytes(StandardCharsets.UTF_8),
            secret.getBytes(StandardCharsets.UTF_8));
  }

  private static String secret(
      MemberIdentity issuer, int version, String id, String address, long expires, String number) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      MessageDigest key = Sha256.newDigest();
      key.update(("baton join token " + version).getBytes(StandardCharsets.UTF_8));
      mac.init(
          new SecretKeySpec(
              key.digest(issuer.authorityKey().orElseThrow().getEncoded()), "HmacSHA256"));
      String text = id + "|" + address + "|" + expires + (number.isEmpty() ? "" : "|" + number);
      return number + Hex.of(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public String text() {
    String all =
        String.join(
            "|",
            id,
            address,
            PeerAddress.list(peers),
            authority,
            Long.toString(expiresSeconds),
            secret);
    return "baton"
        + version
        + "."
        + Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(all.getBytes(StandardCharsets.UTF_8));
  }

  public static Optional<JoinToken> parse(String text) {
    Matcher whole = TEXT.matcher(text);
    if (!whole.matches()) {
      return Optional.empty();
    }
    try {
      int version = Integer.parseInt(whole.group(1));
      byte[] bytes = Base64.getUrlDecoder().decode(whole.group(2));
      String[] parts = new String(bytes, StandardCharsets.UTF_8).split("\\|", -1);
      if (parts.length != PARTS || !MemberName.isId(parts[0]) || !PeerAddress.isValid(parts[1])) {
        return Optional.empty();
      }
      long expires = Long.parseLong(parts[4]);
      return PeerAddress.parseList(parts[2])
          .map(peers ->
              new JoinToken(version, parts[0], parts[1], peers, parts[3], expires, parts[5]));
    } catch (IllegalArgumentException notOne) {
      return Optional.empty();
    }
  }
}
