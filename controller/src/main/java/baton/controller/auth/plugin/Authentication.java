package baton.controller.auth.plugin;

import baton.controller.auth.slurm.KeyRing;
import baton.controller.auth.slurm.SlurmScheme;
import baton.controller.auth.slurm.SlurmTokens;
import baton.controller.auth.slurm.TokenSigner;
import baton.controller.auth.slurm.TokenTrust;
import baton.controller.clock.TimeSource;
import baton.controller.conf.AuthPlugins;
import baton.controller.conf.SlurmConf;
import baton.controller.dispatch.credential.CredentialSigner;
import baton.controller.host.StartRefused;
import baton.controller.replication.identity.Trust;
import baton.controller.startup.LoadedConfiguration;
import baton.controller.startup.MungeTrust;
import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthScheme;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.Caller;
import baton.protocol.auth.DigestPolicy;
import baton.protocol.auth.LocalAuthenticator;
import baton.protocol.auth.MungeAuthenticator;
import baton.protocol.auth.MungePool;
import baton.protocol.auth.NoneScheme;
import baton.protocol.auth.TwoKeyAuthenticator;
import baton.protocol.message.Identity;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import com.sun.security.auth.module.UnixSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The one place that chooses among munge, auth/slurm and auth/none. It speaks for the user that the
 * process has when it is made, and loads libmunge only if slurm.conf asks for munge.
 *
 * <p>A key that cannot be read is like a munged that is down: each use is refused, with the reason.
 */
public final class Authentication {
  private static final Duration DEFAULT_TOKEN_LIFE = Duration.ofSeconds(60);
  private static final Pattern TTL = Pattern.compile("ttl=0*([1-9][0-9]{0,8})");
  private static final int FEW_WAITING = 64;

  /** What slurmd expects of cred/none. */
  private static final String NO_SIGNATURE = "fake signature";

  private final SlurmConf conf;
  private final AuthPlugins plugins;
  private final Uid user;
  private final Gid group;
  private final Optional<SlurmTokens> tokens;

  /**
   * What a controller serves with.
   *
   * @param threads the authenticator's, on which requests are handled too
   * @param munge what the signer needs besides the authenticator
   */
  public record Serving(
      Authenticator authenticator,
      Executor threads,
      CredentialSigner signer,
      Optional<MungePool> munge)
      implements AutoCloseable {
    @Override
    public void close() {
      authenticator.close();
      munge.ifPresent(MungePool::close);
    }
  }

  private Authentication(SlurmConf conf) {
    this.conf = conf;
    this.plugins = AuthPlugins.of(conf);
    UnixSystem process = new UnixSystem();
    this.user = Uid.of(process.getUid());
    this.group = Gid.of(process.getGid());
    this.tokens = plugins.uses(AuthPlugin.SLURM) ? Optional.of(readKeys()) : Optional.empty();
  }

  /** Reads the keys, if the cluster has any. */
  public static Authentication of(SlurmConf conf) {
    return new Authentication(conf);
  }

  /**
   * For a command that asks running controllers.
   *
   * @throws StartRefused when slurm.conf cannot be used, with its faults by file and line
   */
  public static Trust trust(Path slurmConf, Release release) throws StartRefused {
    return of(LoadedConfiguration.quietly(slurmConf, release)).trust();
  }

  /** The same where the cluster's release is not known. */
  public static Trust trust(Path slurmConf) throws StartRefused {
    return of(LoadedConfiguration.ofAnyRelease(slurmConf)).trust();
  }

  /** How controllers and commands know each other. The caller closes it. */
  public Trust trust() {
    Uid slurmUser = conf.slurmUser().uid();
    return switch (plugins.auth()) {
      case MUNGE, JWT -> new MungeTrust(mungeInfo(), slurmUser.value());
      case SLURM -> new TokenTrust(tokens.orElseThrow(), slurmUser);
      case NONE -> new ClaimedTrust(user.value(), slurmUser.value());
    };
  }

  /** For many messages at a time, slurmdbd's too. The caller closes it. */
  public Authenticator authenticator() {
    return withGlobalKey(authenticator(MungePool.Settings.of(mungeInfo())));
  }

  /**
   * For a few questions. The caller closes it.
   *
   * @param patience how long an unreachable munged is tried
   */
  public Authenticator authenticator(Duration patience) {
    return authenticator(new MungePool.Settings(mungeInfo(), 1, FEW_WAITING, patience));
  }

  private Authenticator authenticator(MungePool.Settings size) {
    return plugins.auth() == AuthPlugin.MUNGE
        ? new MungeAuthenticator(new MungePool(size), DigestPolicy.STRICT)
        : local(size, described -> {});
  }

  /**
   * For a controller. The caller closes it.
   *
   * @param slurmdUser for whom credentials are made; asked each time
   * @param described told the accounts of clients, with use_client_ids
   */
  public Serving serving(Supplier<Uid> slurmdUser, Consumer<Identity> described) {
    MungePool.Settings size = MungePool.Settings.of(mungeInfo());
    Optional<MungePool> munge =
        plugins.uses(AuthPlugin.MUNGE) ? Optional.of(new MungePool(size)) : Optional.empty();
    CredentialSigner signer =
        switch (plugins.cred()) {
          case MUNGE, JWT -> new MungeSigner(munge.orElseThrow(), slurmdUser);
          case SLURM -> new TokenSigner(tokens.orElseThrow(), slurmdUser);
          case NONE -> certified -> CompletableFuture.completedStage(Optional.of(NO_SIGNATURE));
        };
    if (plugins.auth() == AuthPlugin.MUNGE) {
      MungePool pool = munge.orElseThrow();
      Authenticator owner = new MungeAuthenticator(pool, DigestPolicy.STRICT);
      return new Serving(withGlobalKey(owner), pool::execute, signer, Optional.empty());
    }
    LocalAuthenticator local = local(size, usesClientIds() ? described : ignored -> {});
    return new Serving(local, local, signer, munge);
  }

  private Authenticator withGlobalKey(Authenticator cluster) {
    return globalMungeInfo()
        .map(info ->
            new MungeAuthenticator(new MungePool(MungePool.Settings.of(info)), DigestPolicy.STRICT))
        .<Authenticator>map(global -> new TwoKeyAuthenticator(cluster, global))
        .orElse(cluster);
  }

  private LocalAuthenticator local(MungePool.Settings size, Consumer<Identity> described) {
    AuthScheme scheme =
        plugins.auth() == AuthPlugin.NONE
            ? new NoneScheme(Caller.onHost(user, group, LoadedConfiguration.HOSTNAME))
            : new SlurmScheme(tokens.orElseThrow(), described);
    return new LocalAuthenticator(scheme, size.threads(), size.queueLength());
  }

  public AuthPlugins plugins() {
    return plugins;
  }

  /** Present if AuthType or CredType is slurm. */
  public Optional<SlurmTokens> tokens() {
    return tokens;
  }

  /** What AuthInfo says to munge. */
  public AuthInfo mungeInfo() {
    return AuthInfo.parse(authInfo(conf), System.getenv());
  }

  /**
   * The munged for slurmdbd, if AccountingStoragePass names a second one. Anything but a path is a
   * leftover database password, which munge's errors would put in the log.
   */
  public Optional<AuthInfo> globalMungeInfo() {
    return Optional.ofNullable(conf.values().set("AccountingStoragePass"))
        .filter(any -> plugins.auth() == AuthPlugin.MUNGE)
        .flatMap(text -> AuthInfo.parse(text, Map.of()).socket())
        .filter(
            socket -> socket.startsWith("/") && !mungeInfo().socket().equals(Optional.of(socket)))
        .map(socket -> new AuthInfo(Optional.of(socket), mungeInfo().ttlSeconds()));
  }

  /** Whether tokens describe their users, so that only login hosts need a name service. */
  public boolean usesClientIds() {
    return plugins.auth() == AuthPlugin.SLURM && authInfo(conf).contains("use_client_ids");
  }

  /** Whether a controller gives tokens to the programs on its host. */
  public static boolean servesSack(SlurmConf conf) {
    return AuthPlugins.of(conf).auth() == AuthPlugin.SLURM
        && !authInfo(conf).contains("disable_sack");
  }

  private SlurmTokens readKeys() {
    Matcher ttl = TTL.matcher(authInfo(conf));
    Duration life =
        ttl.find() ? Duration.ofSeconds(Long.parseLong(ttl.group(1))) : DEFAULT_TOKEN_LIFE;
    return new SlurmTokens(
        new KeyRing(conf.file(), System.getenv()),
        new SlurmTokens.Issuer(
            user, group, LoadedConfiguration.HOSTNAME, conf.clusterName(), conf.release(), life),
        TimeSource.system());
  }

  private static String authInfo(SlurmConf conf) {
    return conf.authInfo() == null ? "" : conf.authInfo();
  }
}
