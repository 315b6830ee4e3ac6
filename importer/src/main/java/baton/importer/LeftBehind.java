package baton.importer;

import baton.importer.state.Fault;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Unfinished jobs or reservations that cannot be taken over. Nodes would kill the running jobs, as
 * the controller would not know them.
 */
public final class LeftBehind extends IOException {
  private static final long serialVersionUID = 1;
  private static final int MOST_NAMED = 20;

  LeftBehind(List<Fault> losses) {
    super(
        "what would be lost: "
            + losses.size()
            + "\n"
            + losses.stream()
                .limit(MOST_NAMED)
                .map(fault -> "  " + fault.toString().replaceAll("\\p{Cntrl}", "?") + "\n")
                .collect(Collectors.joining())
            + (losses.size() > MOST_NAMED ? "  and more\n" : "")
            + "Let these jobs finish, or add what they need to slurm.conf, then run this"
            + " command again. --without-lost continues without them, and the running"
            + " ones are killed.");
  }
}
