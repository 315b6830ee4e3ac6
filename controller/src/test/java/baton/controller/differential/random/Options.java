package baton.controller.differential.random;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;

/**
 * The options of {@code bin/differential --random}. The script checks them and passes them as
 * system properties.
 *
 * @param top the repository
 * @param against {@code slurmctld}, or the path of a baton command
 * @param results where the sessions that differ are written
 */
record Options(
    Path top,
    Path clusters,
    Path results,
    String release,
    boolean isReleaseGiven,
    String against,
    long seed,
    Duration duration,
    int lanes,
    Optional<String> area,
    boolean shrink,
    boolean printOnly) {

  static Options from(Properties properties) {
    return new Options(
        Path.of(properties.getProperty("top")),
        Path.of(properties.getProperty("clusters")),
        Path.of(properties.getProperty("results")),
        properties.getProperty("release"),
        !properties.getProperty("givenRelease").isEmpty(),
        properties.getProperty("against"),
        Long.parseLong(properties.getProperty("seed")),
        Duration.ofMinutes(Long.parseLong(properties.getProperty("minutes"))),
        Integer.parseInt(properties.getProperty("lanes")),
        Optional.of(properties.getProperty("only")).filter(area -> !area.isEmpty()),
        Boolean.parseBoolean(properties.getProperty("shrink")),
        Boolean.parseBoolean(properties.getProperty("print")));
  }
}
