package baton.shadow.preflight;

import baton.controller.auth.JwtKeys;
import baton.controller.auth.JwtSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that this host has the keys of auth/jwt. */
public final class TokenKeysCheck implements Check {
  private static final String NAME = "tokens";

  private final JwtSettings settings;

  public TokenKeysCheck(JwtSettings settings) {
    this.settings = settings;
  }

  @Override
  public List<Finding> look() {
    if (!settings.isEnabled()) {
      return List.of();
    }
    List<Finding> findings = new ArrayList<>();
    for (String problem : JwtKeys.read(settings).problems()) {
      findings.add(
          Finding.warn(
              NAME,
              problem,
              "A controller on this host would reject the tokens that need this file.",
              "Give every controller the same file, owned by SlurmUser, with mode 0600."));
    }
    if (findings.isEmpty()) {
      findings.add(Finding.go(NAME, "this host has " + files() + ", which every controller needs"));
    }
    if (settings.usesClientIds()) {
      findings.add(
          Finding.warn(
              NAME,
              "AuthAltParameters has use_jwt_client_ids",
              "Baton takes only uid and gid from a token. It looks up a job's owner itself.",
              "Make users who submit with tokens known on the controllers."));
    }
    return Collections.unmodifiableList(findings);
  }

  private String files() {
    return Stream.concat(settings.keyFile().stream(), settings.keySetFile().stream())
        .map(Path::toString)
        .collect(Collectors.joining(" and "));
  }
}
