package baton.shadow.preflight;

import baton.controller.auth.plugin.Authentication;
import baton.controller.auth.slurm.KeyRing;
import baton.controller.conf.AuthPlugins;
import baton.controller.conf.SlurmConf;
import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.AuthPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;

/** Checks that this host can make credentials with the plugins of AuthType and CredType. */
public final class AuthenticationCheck implements Check {
  private static final String NAME = "auth";
  private static final String OTHERWISE = "Baton's controllers do not start.";

  private final SlurmConf conf;

  public AuthenticationCheck(SlurmConf conf) {
    this.conf = conf;
  }

  @Override
  public List<Finding> look() {
    Authentication authentication = Authentication.of(conf);
    AuthPlugins plugins = authentication.plugins();
    List<Finding> findings = new ArrayList<>();
    if (plugins.uses(AuthPlugin.MUNGE)) {
      findings.addAll(new MungeCheck(authentication.mungeInfo()).look());
    }
    authentication.tokens().ifPresent(tokens -> findings.add(key(tokens.ring())));
    authentication.globalMungeInfo().ifPresent(info -> findings.addAll(globalMunge(info)));
    findings.addAll(warnings(authentication));
    return findings;
  }

  /** What follows from slurm.conf alone, on any host. */
  List<Finding> warnings() {
    return warnings(Authentication.of(conf));
  }

  private static List<Finding> warnings(Authentication authentication) {
    AuthPlugins plugins = authentication.plugins();
    List<Finding> findings = new ArrayList<>();
    if (plugins.uses(AuthPlugin.NONE)) {
      findings.add(
          Finding.warn(
              NAME,
              plugins.auth() == AuthPlugin.NONE ? "AuthType is auth/none" : "CredType is cred/none",
              "As with slurmctld, anybody can run programs on the nodes as any user.",
              "Use munge or auth/slurm, unless the cluster is only for tests."));
    }
    if (authentication.usesClientIds()) {
      findings.add(
          Finding.warn(
              NAME,
              "AuthInfo has use_client_ids",
              "Users whom the controllers' hosts do not know have no associations.",
              "Let those hosts resolve all users (getent passwd USER)."));
    }
    return findings;
  }

  private static List<Finding> globalMunge(AuthInfo info) {
    return new MungeCheck(info)
        .look().stream()
            .filter(finding -> finding.verdict() != Verdict.GO)
            .map(broken ->
                Finding.warn(
                    broken.check(),
                    broken.found(),
                    "Baton cannot talk to slurmdbd without the munged of AccountingStoragePass.",
                    "Start that munged on each controller's host, or remove the setting."))
            .toList();
  }

  private Finding key(KeyRing ring) {
    Path file = ring.file();
    String remedy = "Give SlurmUser the cluster's key in " + file + ", with mode 600.";
    if (ring.problem().isPresent()) {
      return Finding.noGo(NAME, ring.problem().get(), OTHERWISE, remedy);
    }
    return isForSlurmUser(file)
        ? Finding.go(NAME, "auth/slurm has its key in " + file)
        : Finding.noGo(NAME, "SlurmUser cannot read " + file, OTHERWISE, remedy);
  }

  /** Root has just read it, but a controller reads it as SlurmUser. */
  private boolean isForSlurmUser(Path file) {
    long user = conf.slurmUser().uid().value();
    try {
      return user == 0
          || Integer.toUnsignedLong((Integer) Files.getAttribute(file, "unix:uid")) == user
          || Files.getPosixFilePermissions(file).contains(PosixFilePermission.GROUP_READ);
    } catch (IOException gone) {
      return false;
    }
  }
}
