package baton.controller.web.migration;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What a shadow's report says, with accepted differences applied.
 *
 * @param readiness {@code ready}, {@code not_ready} or {@code not_known}
 * @param verdict the same in a sentence
 * @param reportTime when the shadow last wrote its report
 * @param differenceCount how many kinds of difference there are
 * @param differences unexplained ones first, then by impact; possibly not all
 * @param problems what could not be read from slurmctld's saved state
 */
public record ShadowFindings(
    String cluster,
    String readiness,
    String verdict,
    long sinceTime,
    long reportTime,
    Compared compared,
    int differenceCount,
    List<Difference> differences,
    List<IgnoredSetting> ignoredSettings,
    List<String> problems) {

  /**
   * Reads the report of a shadow. The shadow's module supplies it, since it depends on this one.
   */
  public interface Source {
    /** Where the Debian package's shadow keeps its data. */
    String DEFAULT_DIRECTORY = "/var/lib/baton-shadow";

    /** For a controller that runs without the shadow's module. */
    Source NONE =
        new Source() {
          @Override
          public Path directory() {
            return Path.of(DEFAULT_DIRECTORY);
          }

          @Override
          public Optional<ShadowFindings> read() {
            return Optional.empty();
          }
        };

    /** The shadow's data directory. */
    Path directory();

    /** Empty if there is no report. Blocks. */
    Optional<ShadowFindings> read() throws IOException;
  }

  /** How much the verdict rests on, and the mean waits of the same jobs on both sides. */
  public record Compared(
      long records,
      long answers,
      long starts,
      long observedSeconds,
      long slurmctldWaitSeconds,
      long batonWaitSeconds) {}

  /**
   * A kind of difference.
   *
   * @param field its name for {@code baton shadow --accept}
   * @param impact what users would notice
   * @param reason null if it is unexplained
   * @param command shows an example; empty if none is known
   */
  public record Difference(
      String field,
      String impact,
      String reason,
      long records,
      String slurmctld,
      String baton,
      String command,
      long lastTime) {}

  /** A setting of slurm.conf that Baton would ignore. */
  public record IgnoredSetting(String key, String place, String effect, boolean accepted) {}

  boolean isReady() {
    return readiness.equals("ready");
  }
}
