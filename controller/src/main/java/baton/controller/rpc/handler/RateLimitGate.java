package baton.controller.rpc.handler;

import baton.controller.clock.TimeSource;
import baton.controller.model.ClusterConfig;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Uid;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SlurmctldParameters=rl_enable: a token bucket for each user. A client without a token is told to
 * back off, and retries by itself. Thread-safe.
 *
 * <p>Source of the behaviour: 23.02-26.05 src/slurmctld/rate_limit.c.
 */
public final class RateLimitGate implements Gate {
  private static final Logger LOG = LoggerFactory.getLogger(RateLimitGate.class);
  private static final int MAX_USERS = 65_536;

  private final Supplier<ClusterConfig> configuration;
  private final TimeSource time;
  private final Gate next;

  /** The least recently used comes first. Guarded by this. */
  private final Map<Uid, Bucket> buckets = new LinkedHashMap<>(16, 0.75f, true);

  private static final class Bucket {
    private long spent;
    private long refillSecond;
    private long nextLogSecond = Long.MIN_VALUE;

    Bucket(long second) {
      refillSecond = second;
    }

    boolean take(ClusterConfig config, long second) {
      long period = SlurmctldParameters.RL_REFILL_PERIOD_SECONDS.in(config);
      long refills = (second - refillSecond) / period;
      refillSecond += refills * period;
      spent = Math.max(0, spent - refills * SlurmctldParameters.RL_REFILL_RATE.in(config));
      if (spent >= SlurmctldParameters.RL_BUCKET_SIZE.in(config)) {
        return false;
      }
      spent++;
      return true;
    }
  }

  public RateLimitGate(Supplier<ClusterConfig> configuration, TimeSource time, Gate next) {
    this.configuration = configuration;
    this.time = time;
    this.next = next;
  }

  @Override
  public CompletionStage<Answer> pass(Request request, Supplier<CompletionStage<Answer>> handle) {
    ClusterConfig config = configuration.get();
    return !isLimited(config, request) || admit(config, request)
        ? next.pass(request, handle)
        : Replies.refusedNow(SlurmError.SLURMCTLD_COMMUNICATIONS_BACKOFF);
  }

  /** A client that does not know the error would fail instead of retrying. */
  private static boolean isLimited(ClusterConfig config, Request request) {
    Uid user = request.caller().uid();
    return SlurmctldParameters.RL_ENABLE.in(config)
        && Behaviour.KNOWS_RATE_LIMITS.in(EmulatedRelease.of(config))
        && SlurmError.SLURMCTLD_COMMUNICATIONS_BACKOFF.knownIn(request.release())
        && !user.equals(Uid.ROOT)
        && !user.equals(config.slurmUserUid());
  }

  private synchronized boolean admit(ClusterConfig config, Request request) {
    long second = TimeUnit.NANOSECONDS.toSeconds(time.monotonicNanos());
    Bucket bucket = buckets.computeIfAbsent(request.caller().uid(), user -> new Bucket(second));
    if (buckets.size() > MAX_USERS) {
      buckets.remove(buckets.keySet().iterator().next());
    }
    if (bucket.take(config, second)) {
      return true;
    }
    long quietSeconds = SlurmctldParameters.RL_LOG_FREQ_SECONDS.in(config);
    if (quietSeconds >= 0 && second >= bucket.nextLogSecond) {
      // even with rl_log_freq=0, a flood of requests must not flood the log
      bucket.nextLogSecond = second + Math.max(1, quietSeconds);
      LOG.info(
          "uid {} is over its request rate (rl_enable), so {} from {} must be retried",
          request.caller().uid(),
          request.type(),
          request.peer());
    }
    return false;
  }
}
