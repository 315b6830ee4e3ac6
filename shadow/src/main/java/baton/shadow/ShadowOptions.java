package baton.shadow;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a shadow is told beside slurm.conf.
 *
 * @param slurmConf the cluster's configuration, as slurmctld reads it
 * @param data where the report is kept
 * @param http where the report is served; empty for nowhere
 * @param relay where clients may connect in slurmctld's place; empty for nowhere
 * @param questionsPerMinute how often slurmctld is asked at most; at least 1
 * @param recordedDays for how many days the states of the cluster are kept; 0 for none
 */
public record ShadowOptions(
    Path slurmConf,
    Path data,
    Optional<InetSocketAddress> http,
    Optional<InetSocketAddress> relay,
    int questionsPerMinute,
    int recordedDays) {
  /** Jobs, nodes and partitions each more than once a minute. */
  public static final int QUESTIONS_PER_MINUTE = 4;
}
