package baton.dist.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Which of two units of systemd is started at the next boot: after a move it must be that of who
 * runs the cluster now, or nobody would after a power failure. Blocks.
 */
public final class BootUnits {
  private static final String ENABLED = "enabled";

  private final String systemctl;

  /**
   * @param systemctl the program
   */
  public BootUnits(String systemctl) {
    this.systemctl = systemctl;
  }

  /**
   * Lets the next boot start one instead of the other, if it starts one of them today: a site may
   * start both by other means.
   *
   * @param mayChange whether this user may change units
   * @return what is so now, or what is left to do, in lines for people
   */
  public List<String> move(String from, String to, boolean mayChange) throws InterruptedException {
    Optional<String> next = state(to);
    if (next.isEmpty()) {
      return List.of(
          "At the next boot nothing starts " + to + ": this host has no unit " + to + ".service.");
    }
    boolean isNext = next.get().equals(ENABLED);
    boolean isLast = state(from).filter(ENABLED::equals).isPresent();
    if (isNext && !isLast) {
      return List.of();
    }
    if (!isNext && !isLast) {
      return List.of(
          "At the next boot systemd starts neither %s nor %s. If nothing else does: systemctl enable %s"
              .formatted(from, to, to));
    }
    List<String> left = new ArrayList<>();
    if (!isNext && !(mayChange && run("enable", to))) {
      left.add("systemctl enable " + to);
    }
    if (isLast && !(mayChange && run("disable", from))) {
      left.add("systemctl disable " + from);
    }
    return List.of(
        left.isEmpty()
            ? "At the next boot systemd starts %s, and not %s.".formatted(to, from)
            : "For the next boot, type: " + String.join("; ", left));
  }

  /** Such as enabled, disabled or masked; empty if there is no such unit. */
  private Optional<String> state(String unit) throws InterruptedException {
    try {
      Process process = start("is-enabled", unit);
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      var _ = process.waitFor();
      // systemd up to 252 prints nothing for a unit that is not there, later ones not-found
      return Optional.of(said.strip().toLowerCase(Locale.ROOT))
          .filter(state -> !state.isEmpty() && !state.equals("not-found"));
    } catch (IOException noSystemd) {
      return Optional.empty();
    }
  }

  private boolean run(String verb, String unit) throws InterruptedException {
    try {
      Process process = start(verb, unit);
      process.getInputStream().readAllBytes();
      return process.waitFor() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  private Process start(String verb, String unit) throws IOException {
    return new ProcessBuilder(systemctl, verb, unit + ".service")
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }
}
