package baton.importer.read;

import baton.importer.state.Fault;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * slurmctld's saved state is partly unreadable. slurmctld also refuses such files, unless it is
 * started with {@code -i}.
 */
public final class DamagedState extends IOException {
  private static final long serialVersionUID = 1;
  private static final int MOST_FAULTS = 3;

  private final String places;

  private DamagedState(String places) {
    super(
        places
            + ". The unreadable records would be lost.\nIf slurmctld is running, do not"
            + " stop it yet: it still has them and rewrites its state within five"
            + " minutes.\nIf slurmctld no longer starts, replace the file with its"
            + " previous version (.old), or start it with -i to discard the unreadable"
            + " records");
    this.places = places;
  }

  /** Files and places alone, without what to do about them. */
  public String places() {
    return places;
  }

  /**
   * Ends what would lose something.
   *
   * @param state what is needed of it was read
   */
  public static void refuse(StateDirectory state) throws DamagedState {
    List<Fault> losses = state.losses();
    if (!losses.isEmpty()) {
      String places =
          losses.stream()
              .limit(MOST_FAULTS)
              .map(fault -> fault.toString().replaceAll("\\p{Cntrl}", "?"))
              .collect(Collectors.joining("; "));
      throw new DamagedState(losses.size() > MOST_FAULTS ? places + "; and more" : places);
    }
  }
}
