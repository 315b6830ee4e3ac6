package baton.controller.auth.request;

import baton.protocol.auth.AuthPlugin;
import baton.protocol.type.Bytes;
import baton.protocol.type.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * What ties a credential to one HTTP request. Both ends use it.
 *
 * @param method such as {@code GET}
 * @param target the path and query, exactly as in the request line
 */
public record RequestBinding(String method, String target, Bytes body) {
  /** The first word of the {@code Authorization} header under an AuthType. */
  public static String scheme(AuthPlugin plugin) {
    return switch (plugin) {
      case MUNGE -> "Munge";
      case SLURM -> "Sack";
      case NONE -> "None";
      case JWT -> "Bearer";
    };
  }

  /**
   * The credential's payload: {@code baton-http METHOD TARGET}, and the SHA-256 of the body if
   * there is one. It is text, so that a shell can make it. The payload of an RPC starts with a
   * digest type from 1 to 4, so neither passes for the other.
   */
  public Bytes payload() {
    String digest =
        body.isEmpty() ? "" : " " + HexFormat.of().formatHex(Sha256.of(body.toByteArray()));
    String text = "baton-http " + method + " " + target + digest;
    return Bytes.owning(text.getBytes(StandardCharsets.UTF_8));
  }
}
