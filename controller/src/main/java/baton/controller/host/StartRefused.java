package baton.controller.host;

import baton.controller.replication.group.FailureText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A controller cannot start with what it was given. The lines say why, for the administrator. */
public final class StartRefused extends Exception {
  private static final long serialVersionUID = 1;

  /** As the C library says it. */
  private static final String NO_DESCRIPTORS = "Too many open files";

  private final boolean wrongConfiguration;
  private final List<String> lines;

  public StartRefused(boolean wrongConfiguration, List<String> lines) {
    super(String.join("\n", lines));
    this.wrongConfiguration = wrongConfiguration;
    this.lines = List.copyOf(lines);
  }

  /** What the machine refused: a file, an address, memory for one of these. */
  public static StartRefused because(IOException failure) {
    String reason = FailureText.of(failure);
    List<String> lines = new ArrayList<>(List.of("This controller cannot start: " + reason));
    if (reason.contains(NO_DESCRIPTORS)) {
      lines.add(
          "It has reached its limit of open files and connections. Raise the limit:"
              + " LimitNOFILE= in its systemd unit, or ulimit -n in the shell that starts it.");
    }
    StartRefused refused = new StartRefused(false, lines);
    refused.initCause(failure);
    return refused;
  }

  /** The same where a library has wrapped it; empty when there is no such thing behind it. */
  public static Optional<StartRefused> behind(RuntimeException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof IOException refused) {
        return Optional.of(because(refused));
      }
    }
    return Optional.empty();
  }

  /** True when a configuration file or an option is at fault. */
  public boolean isWrongConfiguration() {
    return wrongConfiguration;
  }

  public List<String> lines() {
    return lines;
  }
}
