package baton.controller.startup;

import baton.controller.conf.SlurmConf;
import baton.controller.host.StartRefused;
import baton.controller.replication.identity.Trust;
import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.MungeDecoded;
import baton.protocol.auth.MungeEncoded;
import baton.protocol.auth.MungePool;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates controllers and commands with munge, as Slurm does. Thread-safe. */
public final class MungeTrust implements Trust {
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** On a busy machine munged is there, and takes its time. */
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(20);

  private static final int MOST_WAITING = 64;
  private static final long AGAIN_MILLIS = 500;
  private static final Logger LOG = LoggerFactory.getLogger(MungeTrust.class);

  private final MungePool munge;
  private final long slurmUser;

  /**
   * @param slurmUser the user that controllers run as
   */
  public MungeTrust(AuthInfo authInfo, long slurmUser) {
    this.munge = new MungePool(new MungePool.Settings(authInfo, 1, MOST_WAITING, PATIENCE));
    this.slurmUser = slurmUser;
  }

  /**
   * Reads slurm.conf for how munge is reached, and as whom controllers run.
   *
   * @throws StartRefused when it cannot be used, with its faults by file and line
   */
  public static MungeTrust of(Path slurmConf) throws StartRefused {
    SlurmConf conf = LoadedConfiguration.ofAnyRelease(slurmConf);
    String authInfo = conf.authInfo() == null ? "" : conf.authInfo();
    return new MungeTrust(
        AuthInfo.parse(authInfo, System.getenv()), conf.slurmUser().uid().value());
  }

  /**
   * Waits until munged makes a credential: without it a controller hears and reaches nobody.
   *
   * @param say told what is waited for, if it is
   */
  public void await(Consumer<String> say) throws InterruptedException {
    String last = "";
    while (true) {
      try {
        var _ = seal(new byte[0], slurmUser);
        return;
      } catch (IOException e) {
        if (!last.equals(e.getMessage())) {
          last = e.getMessage();
          say.accept("waits for munged: " + last);
          LOG.warn("{}. This controller is waiting for munged. Run: systemctl restart munge", last);
        }
        Thread.sleep(AGAIN_MILLIS);
      }
    }
  }

  @Override
  public String seal(byte[] payload, long reader) throws IOException {
    MungeEncoded encoded = get(munge.encode(Bytes.of(payload), reader));
    if (!encoded.succeeded()) {
      throw new IOException("munge cannot create a credential on this host: " + encoded.detail());
    }
    return encoded.credential();
  }

  @Override
  public Opened open(String sealed) throws IOException {
    MungeDecoded decoded = get(munge.decode(sealed));
    if (!decoded.succeeded()) {
      throw new IOException("munge refuses the credential: " + decoded.detail());
    }
    return new Opened(decoded.uid(), decoded.payload().toByteArray());
  }

  private static <T> T get(CompletionStage<T> stage) throws IOException {
    try {
      return stage.toCompletableFuture().get(ANSWER_WITHIN.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("stopped", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("munge does not answer", e);
    }
  }

  @Override
  public long slurmUser() {
    return slurmUser;
  }

  @Override
  public void close() {
    munge.close();
  }
}
