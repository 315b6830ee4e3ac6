package baton.controller.conf.node;

import baton.controller.conf.text.ConfEntry;
import baton.protocol.conf.ConfProblems;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.Locale;

/** The result of a partition's Exclusive, ExclusiveUser, ExclusiveTopo and OverSubscribe keys. */
record ExclusiveKeys(boolean user, boolean topology, PartitionLine.Share share) {
  private static final PartitionLine.Share WHOLE_NODES = new PartitionLine.Share(0, false);
  private static final PartitionLine.Share ONE_JOB = new PartitionLine.Share(1, false);

  /** Exclusive overrides the other keys; {@code share} is the value of OverSubscribe. */
  static ExclusiveKeys read(
      ConfEntry entry, PartitionLine.Share share, Release release, ConfProblems problems) {
    // Slurm takes these two from the line alone, not from DEFAULT.
    boolean user = entry.ownNumber("ExclusiveUser", 0) != 0;
    boolean topology = entry.ownNumber("ExclusiveTopo", 0) != 0;
    if (!Behaviour.PARTITIONS_HAVE_ONE_EXCLUSIVE_MODE.in(release)) {
      return new ExclusiveKeys(user, topology, share);
    }
    boolean hasShare = entry.has("OverSubscribe") || entry.has("Shared");
    PartitionLine.Share implied = topology && !hasShare ? WHOLE_NODES : share;
    String mode = entry.text("Exclusive");
    if (mode == null) {
      return new ExclusiveKeys(user && !topology, topology, implied);
    }
    return switch (mode.toUpperCase(Locale.ROOT)) {
      case "NO", "NONE" ->
          new ExclusiveKeys(false, false, implied.equals(WHOLE_NODES) ? ONE_JOB : implied);
      case "NODE" -> new ExclusiveKeys(false, false, WHOLE_NODES);
      case "USER" -> new ExclusiveKeys(true, false, implied);
      case "TOPO" -> new ExclusiveKeys(false, true, WHOLE_NODES);
      default -> {
        problems.error(entry.line(), "Exclusive=" + mode + " must be NO, NODE, USER or TOPO");
        yield new ExclusiveKeys(false, false, share);
      }
    };
  }
}
