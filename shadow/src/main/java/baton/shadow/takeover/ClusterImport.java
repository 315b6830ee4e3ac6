package baton.shadow.takeover;

import baton.controller.access.ClusterAccess;
import baton.controller.conf.SlurmConf;
import baton.controller.model.ClusterState;
import baton.importer.ImportAhead;
import baton.importer.JobReview;
import baton.importer.SlurmctldEnd;
import baton.importer.StateImporter;
import baton.importer.map.log.LogSource;
import baton.importer.read.StateDirectory;
import baton.importer.read.StateFiles;
import baton.importer.read.StateSource;
import baton.importer.state.Fault;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.message.PartitionInfo;
import baton.protocol.type.Release;
import baton.shadow.takeover.host.SlurmctldLog;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The result of a completed import.
 *
 * @param jobs records of jobs that were taken
 * @param left what could not be taken
 * @param changes what was taken, and is otherwise from now on
 * @param notes what could not be read, and no job needs
 * @param died whether slurmctld counts as crashed
 */
public record ClusterImport(
    int jobs, List<Fault> left, List<Fault> changes, List<Fault> notes, boolean died) {

  /** Something that an import has to wait for, or that is to be done before it is complete. */
  @FunctionalInterface
  public interface Step {
    void run() throws IOException;
  }

  /**
   * How it is done.
   *
   * @param beforeStart true if no controller runs on the target
   * @param withoutLost whether to go on without jobs and reservations that cannot be taken
   * @param holdPending whether to hold all waiting scripts, unless slurmctld is seen to end cleanly
   * @param told partitions as slurmctld showed them last; empty if it was not asked
   * @param nodes likewise
   * @param end how slurmctld ended
   * @param log tells what it ran, if it may have died
   */
  public record Manner(
      boolean beforeStart,
      boolean withoutLost,
      boolean holdPending,
      List<PartitionInfo> told,
      Optional<NodeInfoResponse> nodes,
      SlurmctldEnd end,
      LogSource log) {
    /** For files that are all there is to go by. */
    public Manner(boolean beforeStart, boolean withoutLost) {
      this(
          beforeStart,
          withoutLost,
          false,
          List.of(),
          Optional.empty(),
          SlurmctldEnd.UNKNOWN,
          LogSource.NONE);
    }

    /** With {@code --hold-pending}, or without. */
    public Manner holdingPending(boolean all) {
      return new Manner(beforeStart, withoutLost, all, told, nodes, end, log);
    }

    /** For a slurmctld that nobody saw end. Its log counts even if only its files show a death. */
    public Manner afterUnseenEnd(SlurmConf conf, Release release) {
      SlurmctldEnd assumed = holdPending ? SlurmctldEnd.DIED : SlurmctldEnd.UNKNOWN;
      LogSource whole = SlurmctldLog.whole(conf, release);
      return new Manner(beforeStart, withoutLost, holdPending, told, nodes, assumed, whole);
    }

    Manner after(SlurmctldEnd known, Site site) {
      LogSource needed =
          known == SlurmctldEnd.DIED
              ? SlurmctldLog.whole(site.conf(), site.release())
              : LogSource.NONE;
      return new Manner(beforeStart, withoutLost, holdPending, told, nodes, known, needed);
    }

    Manner telling(List<PartitionInfo> partitions) {
      return new Manner(beforeStart, withoutLost, holdPending, partitions, nodes, end, log);
    }

    Manner showing(Optional<NodeInfoResponse> shown) {
      return new Manner(beforeStart, withoutLost, holdPending, told, shown, end, log);
    }
  }

  /** Says why a cluster takes no import now; empty if it does. */
  public static Optional<String> obstacle(ClusterState state) {
    int jobs = state.jobs().size();
    return state.facts().ownership().runs() && jobs > 0
        ? Optional.of("the controllers already run the cluster and have " + jobs + " jobs")
        : Optional.empty();
  }

  /**
   * Gives a cluster what slurmctld had saved. If it fails on the way, the cluster is nobody's until
   * an import is whole.
   *
   * @param configured the target's state, with its configuration
   * @param before what it was given ahead: if it does not have that any more, all is given anew
   * @param beforeOwned done when all is there, just before the cluster is the target's
   * @throws baton.importer.read.DamagedState if a file cannot be read; nothing has changed then
   * @throws baton.importer.LeftBehind if a job would be lost, and may not be; likewise
   */
  public static ClusterImport run(
      ClusterAccess target,
      ClusterState configured,
      StateSource source,
      Manner manner,
      ImportAhead before,
      Step beforeOwned)
      throws IOException {
    PartSender sender = new PartSender(target);
    StateImporter importer =
        importer(
            source,
            before,
            part -> {
              if (part.last()) {
                sender.await();
                beforeOwned.run();
              }
              sender.send(part);
            },
            manner);
    try {
      int jobs = sender.untilDone(() -> importer.run(configured, manner.beforeStart()));
      return new ClusterImport(
          jobs, importer.faults(), importer.changes(), importer.notes(), importer.hasDied());
    } catch (PartSender.PartRefused refusal) {
      if (before.parts() == 0) {
        throw refusal;
      }
      return run(target, target.state(), source, manner, nothingAhead(), beforeOwned);
    }
  }

  /** Gives a cluster that stands by most of it, while slurmctld runs on. */
  static ImportAhead ahead(
      ClusterAccess target,
      ClusterState configured,
      StateSource source,
      Manner manner,
      JobReview review)
      throws IOException {
    PartSender sender = new PartSender(target);
    StateImporter importer =
        importer(source, nothingAhead(), sender::send, manner).reviewedBy(review);
    return sender.untilDone(() -> importer.runAhead(configured));
  }

  /** Looks what would come of it, and gives nobody anything. */
  static ClusterImport look(
      ClusterState configured, StateSource source, Manner manner, JobReview review)
      throws IOException {
    StateImporter importer =
        importer(source, nothingAhead(), part -> {}, manner).reviewedBy(review);
    int jobs = importer.read(configured).jobs().size();
    return new ClusterImport(
        jobs, importer.faults(), importer.changes(), importer.notes(), importer.hasDied());
  }

  /** For an import that begins now. */
  public static ImportAhead nothingAhead() {
    return ImportAhead.none(UUID.randomUUID().getMostSignificantBits() >>> 1);
  }

  private static StateImporter importer(
      StateSource source, ImportAhead before, StateImporter.Target target, Manner manner)
      throws IOException {
    StateDirectory state = open(source);
    return new StateImporter(
            state, StateFiles.read(state), before, target, manner.withoutLost(), manner.told())
        .showing(manner.nodes())
        .knowing(manner.log())
        .holdingPending(manner.holdPending())
        .after(manner.end());
  }

  static StateDirectory open(StateSource source) throws IOException {
    return StateDirectory.open(source)
        .orElseThrow(() -> new IOException("no state file of a supported Slurm release was found"));
  }
}
