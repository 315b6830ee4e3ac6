package baton.controller.auth.slurm;

import baton.protocol.auth.Audience;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthScheme;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.BodyDigest;
import baton.protocol.auth.Caller;
import baton.protocol.auth.DigestPolicy;
import baton.protocol.auth.DigestType;
import baton.protocol.auth.SealOutcome;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.message.Identity;
import baton.protocol.type.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * auth/slurm. Replays cannot be refused: tokens have no random part, so a client that repeats a
 * request within a second sends the same one.
 */
public final class SlurmScheme implements AuthScheme {
  static final Set<TokenContext> CONTEXTS = Set.of(TokenContext.AUTH, TokenContext.SACK);

  private final SlurmTokens tokens;
  private final Consumer<Identity> described;

  /**
   * @param described told each sender's account, if a valid token has it (use_client_ids)
   */
  public SlurmScheme(SlurmTokens tokens, Consumer<Identity> described) {
    this.tokens = tokens;
    this.described = described;
  }

  @Override
  public AuthPlugin plugin() {
    return AuthPlugin.SLURM;
  }

  @Override
  public SealOutcome seal(Supplier<Bytes> payload, Audience audience) {
    Claims claims = tokens.own(TokenContext.AUTH, audience.only().orElse(Claims.ANYONE));
    return tokens
        .sign(claims.withPayload(payload.get()))
        .<SealOutcome>map(token -> new AuthSection(AuthPlugin.SLURM, token, Optional.empty()))
        .orElseGet(tokens::noKey);
  }

  @Override
  public VerifyOutcome verify(AuthSection section, int messageType, List<ByteBuffer> body) {
    return tokens.open(
        section.token(),
        CONTEXTS,
        tokens.user(),
        claims -> judge(claims, messageType, body),
        refusal -> refusal);
  }

  private VerifyOutcome judge(Claims claims, int messageType, List<ByteBuffer> body) {
    Optional<DigestType> digest =
        BodyDigest.check(claims.payload(), messageType, body, DigestPolicy.STRICT);
    if (digest.isEmpty()) {
      return new AuthRefusal(
          AuthRefusal.Reason.OTHER_BODY,
          "credential of uid " + claims.user() + " is for another message");
    }
    claims.identity().ifPresent(described);
    return new Verified(
        Caller.onHost(claims.user(), claims.group(), claims.text("host")), digest.get(), plugin());
  }
}
