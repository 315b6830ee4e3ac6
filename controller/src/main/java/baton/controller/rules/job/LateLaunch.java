package baton.controller.rules.job;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Effect;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;

/**
 * A launch that reaches its node after the job was ended there. slurmd refuses it for cred_expire
 * after the job's end, and then forgets (docs/engineer/slurmd-behaviour.md). With Slurm's default
 * that is long enough; a short cred_expire is over while the launch may still come.
 */
public final class LateLaunch {
  private static final long DEFAULT_SECONDS = 120;
  private static final long LEAST_SECONDS = 5;

  /** A launch is usually answered within so long after the start of its job. */
  private static final long PROMPT_SECONDS = 2;

  /** A message that was given up after MessageTimeout does not come after so many of them. */
  private static final long MESSAGES = 3;

  private LateLaunch() {}

  /** How long a node remembers that a job was ended: AuthInfo's cred_expire, as slurmd reads it. */
  public static long rememberedSeconds(ClusterConfig config) {
    long seconds = Settings.CRED_EXPIRE_SECONDS.in(config);
    return seconds < LEAST_SECONDS ? DEFAULT_SECONDS : seconds;
  }

  /**
   * How late a message may come that was given up. TCP repeats nothing for longer than some 100 s
   * after its sender has closed the connection, however long MessageTimeout is.
   */
  public static Duration latest(ClusterConfig config) {
    return Duration.ofSeconds(Math.min(DEFAULT_SECONDS, MESSAGES * config.messageTimeoutSeconds()));
  }

  /** True if a launch may come after its node has forgotten that the job was ended. */
  public static boolean outlivesRevocation(ClusterConfig config) {
    return rememberedSeconds(config) < latest(config).toSeconds();
  }

  /**
   * Until when a node that was told to end a job may still start its script, so that the job must
   * keep what it holds there. {@link Instant#MIN} where the node refuses it for long enough.
   */
  public static Instant mayStartUntil(ClusterState state, JobId jobId, NodeName node) {
    Job job = state.jobs().get(jobId).orElse(null);
    if (job == null
        || job.launchState() != LaunchState.SENDING
        || job.nothingLate()
        || job.startTime() == null
        || !node.equals(job.batchHost())) {
      return Instant.MIN;
    }
    return state.effectsOf(jobId).stream()
        .filter(effect -> effect.kind().isKill() && effect.nodes().contains(node))
        .filter(kill -> isSlow(job, kill) || outlivesRevocation(state.config()))
        .map(kill -> job.launchDoubtTime() == null ? kill.madeAt() : job.launchDoubtTime())
        .map(sent -> sent.plus(latest(state.config())))
        .findFirst()
        .orElse(Instant.MIN);
  }

  /**
   * A node that is well answers a launch at once. One that has not may be stopped again when the
   * launch comes, and find it when it has forgotten, however long it remembers.
   */
  private static boolean isSlow(Job job, Effect kill) {
    return !kill.madeAt().isBefore(job.startTime().plusSeconds(PROMPT_SECONDS));
  }
}
