package baton.controller.auth.slurm;

import baton.controller.replication.identity.Trust;
import baton.protocol.type.Bytes;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;

/** Authenticates controllers and commands by the key of auth/slurm. Thread-safe. */
public final class TokenTrust implements Trust {
  /** Far more than administrators ask while a token is valid. */
  private static final int MOST_REMEMBERED = 1 << 16;

  private static final String ID = "jti";

  private final SlurmTokens tokens;
  private final Uid slurmUser;
  private final Set<String> seen = new LinkedHashSet<>();

  /** Exactly one is not null. */
  private record Outcome(Opened opened, String refusal) {}

  public TokenTrust(SlurmTokens tokens, Uid slurmUser) {
    this.tokens = tokens;
    this.slurmUser = slurmUser;
  }

  @Override
  public String seal(byte[] payload, long reader) throws IOException {
    Claims claims =
        tokens
            .own(TokenContext.BATON, Uid.of(reader))
            .with(ID, UUID.randomUUID().toString())
            .withPayload(Bytes.of(payload));
    return tokens.sign(claims).orElseThrow(() -> new IOException(tokens.noKey().detail()));
  }

  @Override
  public Opened open(String sealed) throws IOException {
    Outcome outcome =
        tokens.open(
            sealed,
            Set.of(TokenContext.BATON),
            tokens.user(),
            this::once,
            refusal -> new Outcome(null, refusal.detail()));
    if (outcome.opened() == null) {
      throw new IOException("auth/slurm refuses the credential: " + outcome.refusal());
    }
    return outcome.opened();
  }

  private synchronized Outcome once(Claims claims) {
    if (!seen.add(claims.text(ID))) {
      return new Outcome(null, "it is replayed");
    }
    if (seen.size() > MOST_REMEMBERED) {
      seen.remove(seen.iterator().next());
    }
    return new Outcome(new Opened(claims.user().value(), claims.payload().toByteArray()), null);
  }

  @Override
  public long slurmUser() {
    return slurmUser.value();
  }
}
