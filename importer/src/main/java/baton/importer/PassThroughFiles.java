package baton.importer;

import baton.importer.read.StateDirectory;
import baton.importer.read.StateFile;
import baton.importer.state.ClusterName;
import baton.importer.state.DbdMessages;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormat;
import baton.importer.state.StateFormats;
import baton.importer.write.StateWriter;
import baton.protocol.state.AccountingStateHeader;
import baton.protocol.state.FederationState;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Files that Baton keeps for slurmctld but does not use, such as accounting and federation. The
 * release that saved them gets the same bytes; for another, each record is re-encoded as far as
 * possible.
 */
final class PassThroughFiles {
  private static final Set<StateFormat<?, ?>> OF_BATON =
      Set.of(
          StateFormats.JOBS,
          StateFormats.NODES,
          StateFormats.PARTITIONS,
          StateFormats.RESERVATIONS,
          StateFormats.TRIGGERS);

  private static final String PREVIOUS = ".old";
  private static final String CRONTABS = "crontab/";

  private final StateDirectory kept;
  private final Release release;
  private final StateWriter target;
  private final SetAside aside;

  /**
   * @param release of the slurmctld that is to load
   * @param aside is told what stays behind
   */
  PassThroughFiles(StateDirectory kept, Release release, StateWriter target, SetAside aside) {
    this.kept = kept;
    this.release = release;
    this.target = target;
    this.aside = aside;
  }

  /**
   * Writes them all.
   *
   * @param clusterName as slurm.conf has it: the file may have been read while slurmctld was kept
   *     from starting with it
   * @param number by which slurmdbd knows the cluster; 0 for none
   * @param isAccounted whether the cluster has a slurmdbd
   * @param written paths that are written already
   */
  void write(String clusterName, int number, boolean isAccounted, Set<String> written)
      throws IOException {
    OptionalInt id =
        Behaviour.CLUSTERS_HAVE_A_NUMBER.in(release)
            ? number == 0
                ? kept.clusterName().map(ClusterName::id).orElse(OptionalInt.empty())
                : OptionalInt.of(number)
            : OptionalInt.empty();
    target.write(new ClusterName(clusterName, id));
    Set<String> done = new HashSet<>(written);
    done.add(ClusterName.FILE);
    for (StateFormat<?, ?> format : StateFormats.ALL) {
      done.add(format.fileName());
      if (!OF_BATON.contains(format) && !written.contains(format.fileName())) {
        write(format);
      }
    }
    // from 26.05 on slurmctld does not start where this is missing
    begin(StateFormats.FEDERATION, FederationState.DEFAULT);
    // nor, with slurmdbd, where this is; only priority/multifactor counts usage
    if (isAccounted && !written.contains(StateFormats.ASSOCIATION_USAGE.fileName())) {
      begin(StateFormats.ASSOCIATION_USAGE, AccountingStateHeader.DEFAULT);
    }
    for (String path : kept.paths()) {
      if (!done.contains(path) && !path.startsWith(JobFiles.SCRIPTS) && !path.endsWith(PREVIOUS)) {
        write(path);
      }
    }
  }

  private <H, R> void write(StateFormat<H, R> format) throws IOException {
    if (kept.release() == release) {
      Optional<byte[]> bytes = kept.whole(format.fileName());
      if (bytes.isPresent()) {
        target.write(format.fileName(), bytes.get());
        return;
      }
    }
    StateFile<H, R> file = kept.read(format);
    if (file.header().isPresent()) {
      H header = format.stamp().with(file.header().get(), release.protocolVersion());
      new ExportedFile(kept, release, target, aside)
          .write(format, header, file.records(), record -> "a record");
    }
  }

  private <H, R> void begin(StateFormat<H, R> format, H header) throws IOException {
    if (kept.whole(format.fileName()).isEmpty()) {
      target.write(format, format.stamp().with(header, release.protocolVersion()), out -> {});
    }
  }

  /** Files whose format is not known, or the same in all releases. */
  private void write(String path) throws IOException {
    Optional<byte[]> bytes = kept.whole(path);
    if (bytes.isEmpty()) {
      return;
    }
    if (kept.release() == release || path.startsWith(CRONTABS)) {
      target.write(path, bytes.get());
    } else if (bytes.get().length > 0) {
      String what =
          path.equals(DbdMessages.FILE)
              ? DbdMessages.parse(bytes.get(), new ArrayList<>()).messages().size()
                  + " messages to slurmdbd stay behind"
              : "stays behind";
      aside.name(path, what + ": saved by Slurm " + kept.release());
    }
  }
}
