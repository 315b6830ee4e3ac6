package baton.controller.web.login;

import baton.controller.clock.TimeSource;
import baton.controller.http.HttpAnswer;
import baton.controller.web.ApiError;
import baton.controller.web.Viewer;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Baton's own tokens: a uid, a gid and an expiry time, with an HMAC (ADR 0075). Thread-safe. */
public final class OwnTokens {
  private static final String PREFIX = "baton1_";
  private static final Pattern FORM = Pattern.compile(PREFIX + "[A-Za-z0-9_-]{64}");
  private static final int CLAIM_BYTES = 16;
  private static final int TOKEN_BYTES = 48;
  private static final String HMAC = "HmacSHA256";
  private static final byte[] PURPOSE = "baton web token".getBytes(StandardCharsets.US_ASCII);

  private final Supplier<List<Bytes>> secrets;
  private final TimeSource time;

  /**
   * @param secrets the first signs, and all verify; never blocks
   */
  public OwnTokens(Supplier<List<Bytes>> secrets, TimeSource time) {
    this.secrets = secrets;
    this.time = time;
  }

  /** Whether the text is meant as such a token, valid or not. */
  static boolean isOne(String text) {
    return text.startsWith(PREFIX);
  }

  public String issue(Uid uid, Gid gid, Instant expires) {
    byte[] claims =
        ByteBuffer.allocate(CLAIM_BYTES)
            .putInt((int) uid.value())
            .putInt((int) gid.value())
            .putLong(expires.getEpochSecond())
            .array();
    ByteBuffer token = ByteBuffer.allocate(TOKEN_BYTES).put(claims);
    token.put(signature(secrets().get(0), claims));
    return PREFIX + Base64.getUrlEncoder().encodeToString(token.array());
  }

  /** Throws an {@link ApiError} unless the token is valid. */
  Viewer verify(String token) {
    if (!FORM.matcher(token).matches()) {
      throw refused("The token is incomplete or damaged.");
    }
    byte[] all = Base64.getUrlDecoder().decode(token.substring(PREFIX.length()));
    byte[] claims = Arrays.copyOf(all, CLAIM_BYTES);
    byte[] shown = Arrays.copyOfRange(all, CLAIM_BYTES, TOKEN_BYTES);
    if (secrets().stream().noneMatch(key -> MessageDigest.isEqual(signature(key, claims), shown))) {
      throw refused("The token is not from this cluster, or it was revoked.");
    }
    ByteBuffer fields = ByteBuffer.wrap(claims);
    Uid uid = Uid.of(Integer.toUnsignedLong(fields.getInt()));
    Gid gid = Gid.of(Integer.toUnsignedLong(fields.getInt()));
    Instant expires = Instant.ofEpochSecond(fields.getLong());
    if (!time.now().isBefore(expires)) {
      throw refused("The token has expired.");
    }
    return new Viewer(uid, gid, true, Optional.of(expires));
  }

  private List<Bytes> secrets() {
    List<Bytes> known = secrets.get();
    if (known.isEmpty()) {
      throw new ApiError(
          HttpAnswer.UNAVAILABLE, "This controller has no key for tokens. Ask another one.");
    }
    return known;
  }

  /** The secret has another use, so a key is derived from it first. */
  private static byte[] signature(Bytes secret, byte[] claims) {
    return hmac(hmac(secret.toByteArray(), PURPOSE), claims);
  }

  private static byte[] hmac(byte[] key, byte[] message) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      return mac.doFinal(message);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + HMAC, e);
    }
  }

  private static ApiError refused(String why) {
    return new ApiError(HttpAnswer.UNAUTHORIZED, why + " Get a new one with: baton token");
  }
}
