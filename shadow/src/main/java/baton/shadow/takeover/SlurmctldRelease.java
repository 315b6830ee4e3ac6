package baton.shadow.takeover;

import baton.controller.process.Programs;
import baton.protocol.type.Release;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects the release of the site's slurmctld. A release given as an option must match: otherwise
 * slurmctld would fail to read its state while no controller is running.
 */
public final class SlurmctldRelease {
  private static final Pattern PROGRAM =
      Pattern.compile("(?:^|[\\s='\"])(/[^\\s'\"]*/slurmctld)(?=[\\s;'\"]|$)");
  private static final Pattern VERSION = Pattern.compile("\\b([0-9]{2}\\.[0-9]{2})\\.");

  private SlurmctldRelease() {}

  /**
   * The release to take over from.
   *
   * @param told what the administrator says
   * @param running that of the slurmctld that answers
   * @param saved that of what stands in StateSaveLocation
   * @throws MigrationRefused if they do not agree, or none is known
   */
  public static Release toTakeOver(
      Optional<Release> told, Optional<Release> running, Optional<Release> saved)
      throws MigrationRefused {
    Optional<Release> found = running.or(() -> saved);
    if (told.isPresent() && found.isPresent() && !told.equals(found)) {
      throw new MigrationRefused(
          "--slurm-release says %s, but %s %s: leave the option out"
              .formatted(
                  told.get(),
                  running.isPresent()
                      ? "the running slurmctld is release"
                      : "slurmctld's saved state is from release",
                  found.get()));
    }
    return found.or(() -> told).orElseThrow(SlurmctldRelease::unknown);
  }

  /**
   * The release to write the state for.
   *
   * @param program that of the slurmctld that will be started, if it is known
   * @param saved that of what slurmctld saved last
   * @throws MigrationRefused if that slurmctld could not read it, as far as can be told
   */
  public static Release toHandBack(
      Optional<Release> told, Optional<Release> program, Optional<Release> saved)
      throws MigrationRefused {
    if (program.isPresent()) {
      if (told.isPresent() && !program.get().knows(told.get())) {
        throw new MigrationRefused(
            "the slurmctld to be started is release %s and cannot read state from %s: leave"
                    .formatted(program.get(), told.get())
                + " --slurm-release out");
      }
      return told.orElse(program.get());
    }
    if (told.isPresent() && saved.isPresent() && !told.equals(saved)) {
      throw new MigrationRefused(
          "--slurm-release says %s, but the last slurmctld here was release %s."
                  .formatted(told.get(), saved.get())
              + " Leave the option out: a newer slurmctld reads that state too. If it is much"
              + " newer, give its full path in --start.");
    }
    return told.or(() -> saved).orElseThrow(SlurmctldRelease::unknown);
  }

  private static MigrationRefused unknown() {
    return new MigrationRefused(
        "cannot detect the release of slurmctld: --slurm-release is needed");
  }

  /**
   * Asks the program that a command starts.
   *
   * @param start a command of the shell; empty for systemd's unit
   * @return empty if the command does not say which program that is
   */
  public static Optional<Release> ofProgram(Optional<String> start) throws InterruptedException {
    String command =
        start.isPresent()
            ? start.get()
            : output("systemctl", "show", "--property=ExecStart", "slurmctld");
    Matcher program = PROGRAM.matcher(command);
    return program.find() ? ofVersion(output(program.group(1), "-V")) : Optional.empty();
  }

  /** The release of a version that stands in some text, as {@code slurm-wlm 22.05.8}. */
  public static Optional<Release> ofVersion(String text) {
    Matcher version = VERSION.matcher(text);
    return version.find() ? Release.ofLabel(version.group(1)) : Optional.empty();
  }

  /** What a program prints; nothing if it cannot be run, or hangs. */
  static String output(String... command) throws InterruptedException {
    try {
      return Programs.run(command).output();
    } catch (InterruptedIOException stopped) {
      Thread.interrupted();
      throw new InterruptedException(stopped.getMessage());
    } catch (IOException missingOrHanging) {
      return "";
    }
  }
}
