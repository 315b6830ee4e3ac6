package baton.shadow.takeover;

import baton.controller.model.ClusterState;
import baton.controller.model.Node;
import baton.controller.model.Ownership;
import baton.controller.model.Reservation;
import baton.controller.replication.group.FailureText;
import baton.controller.rules.node.UnknownWork;
import baton.controller.rules.reservation.Reservations;
import baton.importer.SavedFiles;
import baton.importer.StateExporter;
import baton.importer.WrittenScripts;
import baton.importer.read.DamagedState;
import baton.importer.read.StateSource;
import baton.importer.state.Fault;
import baton.shadow.running.RunningController;
import baton.shadow.takeover.Interruption.Runner;
import baton.shadow.takeover.danger.Danger;
import baton.shadow.takeover.danger.DisplacedScripts;
import baton.shadow.takeover.danger.NewerAccounts;
import baton.shadow.takeover.danger.PendingJobComp;
import baton.shadow.takeover.danger.RebootingAllocations;
import baton.shadow.takeover.danger.RequeuedHetJobs;
import baton.shadow.takeover.danger.ResumedNodes;
import baton.shadow.takeover.danger.UnreportedWork;
import baton.shadow.takeover.danger.VictimsInGraceTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Migrates the cluster from the controllers back to a stopped slurmctld. Safe to interrupt and
 * rerun at any step. Not thread-safe.
 */
public final class Handback {
  private static final Duration CLOSED_WITHIN = Duration.ofSeconds(5);
  private static final long LOOK_MILLIS = 20;
  private static final long LITTLE_ROOM = 1 << 20;

  /** For requests that were under way when the ports were closed. */
  private static final long ANSWERED_MILLIS = 300;

  private final Migration move;
  private final boolean withoutSlurmdbd;
  private final WrittenScripts written = new WrittenScripts();
  private PendingJobComp jobComp;
  private Duration reportsWithin = Duration.ofSeconds(30);
  private boolean hasNodes = true;
  private boolean isForced;

  /** Whether an earlier handback has put a state in place, on which slurmctld may be starting. */
  private boolean wasGiven;

  public Handback(Migration move) {
    this(move, false);
  }

  /**
   * @param withoutSlurmdbd whether to go on where an outage of slurmdbd would cost usage
   */
  public Handback(Migration move, boolean withoutSlurmdbd) {
    this.withoutSlurmdbd = withoutSlurmdbd;
    this.move = move;
    this.jobComp = new PendingJobComp(move.controllers(), PendingJobComp.PATIENCE);
  }

  /** Sets how long to wait for the next job completion record. */
  Handback awaitingRecordsFor(Duration patience) {
    jobComp = new PendingJobComp(move.controllers(), patience);
    return this;
  }

  /** Sets how long to wait for nodes that may run unreported work. */
  Handback awaitingReportsFor(Duration patience) {
    reportsWithin = patience;
    return this;
  }

  /** For a rehearsal: no node can be reached there, so no launch is waited for or doubted. */
  public Handback withoutNodes() {
    hasNodes = false;
    return this;
  }

  /**
   * Whether to go on if that ends grace times early, may leave suspended jobs stopped, may kill
   * work that no node has reported, or loses job completion records.
   */
  public Handback forced(boolean force) {
    isForced = force;
    return this;
  }

  /**
   * Moves the cluster.
   *
   * @param dryRun only looks, and says what would be done
   * @throws IOException when it failed; the message says who runs the cluster
   */
  public void run(boolean dryRun) throws IOException, MigrationRefused, InterruptedException {
    if (dryRun) {
      steps(true);
    } else {
      move.alone("baton handback", () -> steps(false));
    }
  }

  private void steps(boolean dryRun) throws IOException, MigrationRefused, InterruptedException {
    Slurmctld.requireAddress(move.slurmctld().look());
    ClusterState before = move.controllers().state();
    Ownership owner = before.facts().ownership();
    move.site().requireConfiguredState(owner.runs());
    if (!owner.runs() && move.mark().reason().equals(Optional.of(ClusterMark.Reason.MOVING))) {
      requireKept(HandMadePartitions.ofSaved(move.site()));
      giveUp(dryRun);
      return;
    }
    if (owner == Ownership.STANDBY && move.slurmctld().answering().isPresent()) {
      move.say("slurmctld already runs the cluster");
      return;
    }
    if (!owner.runs() && owner != Ownership.HANDED_BACK) {
      throw new MigrationRefused(
          "the controllers do not have the cluster: "
              + (owner == Ownership.STANDBY
                  ? "they are on standby, and slurmctld does not answer. Start it, or run"
                      + " baton takeover. Without -R, slurmctld ends the jobs of partitions"
                      + " that slurm.conf lacks"
                  : "a takeover was interrupted. Run baton takeover again"));
    }
    move.site().requireOwnHost(Optional.empty());
    wasGiven = owner == Ownership.HANDED_BACK && move.mark().reason().isEmpty();
    if (owner == Ownership.HANDED_BACK) {
      requireGivenDirectory();
    }
    if (!dryRun) {
      deleteUnfinishedExports();
    }
    boolean wasUsed = wasGiven && StateSwap.isUsed(move.site().state());
    try {
      checkAndGive(hasNodes ? reported(before, dryRun) : before, wasUsed, dryRun);
    } catch (MigrationRefused refused) {
      if (dryRun || owner == Ownership.ACTIVE || wasUsed) {
        throw refused;
      }
      // An interrupted handback has left nobody serving, and every remedy needs a controller.
      throw takeBack(wasGiven, new IOException(refused.getMessage(), refused));
    }
  }

  /**
   * Another directory cannot show that slurmctld has run, so a failure would discard its jobs. The
   * right one is marked, which keeps slurmctld from running, until it has the handed-back state.
   */
  private void requireGivenDirectory() throws MigrationRefused {
    Path state = move.site().state();
    if (wasGiven ? !StateSwap.wasHandedBack(state) : move.slurmctld().answering().isPresent()) {
      throw new MigrationRefused(
          "a handback was interrupted, and %s is not the directory that was handed back. Name slurmctld's StateSaveLocation with --state"
              .formatted(state));
    }
  }

  /** Waits for nodes to report what they run. The first check after that sees unknown work. */
  private ClusterState reported(ClusterState state, boolean dryRun)
      throws IOException, InterruptedException {
    if (state.facts().ownership() != Ownership.ACTIVE || !UnreportedWork.isAwaited(state)) {
      return state;
    }
    move.say(
        "%s up to %d s for nodes to report their jobs",
        dryRun ? "would wait" : "waiting", reportsWithin.toSeconds());
    long began = System.nanoTime();
    ClusterState last = state;
    // also with --force, which does not accept killing a job that a node has shown
    while (!dryRun
        && UnreportedWork.isAwaited(last)
        && System.nanoTime() - began < reportsWithin.toNanos()) {
      last = move.controllers().laterState(began, reportsWithin);
    }
    return last;
  }

  private void deleteUnfinishedExports() {
    try {
      StateSwap.deleteUnfinished(move.site().state());
    } catch (IOException stays) {
      move.say("cannot delete the export of an earlier handback: %s", FailureText.of(stays));
    }
  }

  /**
   * @param wasUsed whether slurmctld has run with the state of an earlier handback
   * @throws MigrationRefused only while nothing has changed
   */
  private void checkAndGive(ClusterState before, boolean wasUsed, boolean dryRun)
      throws IOException, MigrationRefused, InterruptedException {
    // a slurmctld that serves has loaded the jobs, and their outdated records here never change
    if (!wasUsed || move.slurmctld().answering().isEmpty()) {
      requireConfigured(before);
    }
    if (!wasUsed) {
      requireKnown(before);
    }
    if (before.facts().ownership() == Ownership.ACTIVE) {
      requireFreeablePort();
      for (Danger unreported : UnreportedWork.of(before)) {
        refuseUnlessForced(Optional.of(unreported), "accepts the risk");
      }
      requireNoneInPassing(before);
      refuseUnlessForced(VictimsInGraceTime.of(before), "requeues it now");
      requireResumable(PendingSuspensions.onSilentNodes(before));
    }
    checkUsage(before);
    move.say("the controllers have %d jobs", before.jobs().size());
    if (dryRun) {
      preview(before);
      return;
    }
    ClusterState last = before;
    if (wasGiven) {
      startOnGiven(before, wasUsed);
      tellLeft(before);
    } else {
      last = exportAndGive(before);
    }
    standBy();
    if (!wasUsed) {
      tellLostReservations(last);
    }
    tellHandMadePartitions(last);
    if (hasNodes && move.site().start().isPresent()) {
      move.interruption().settle(); // the wait can take minutes, and the host may go down meanwhile
      new MissingScripts(move, last).find();
    }
  }

  /**
   * Leaves the files of an earlier handback as they are. The controllers' state has not changed
   * since, and a slurmctld that the earlier command has started may be reading them.
   */
  private void startOnGiven(ClusterState given, boolean wasUsed)
      throws IOException, InterruptedException {
    if (wasUsed) {
      move.say("slurmctld has already run with the state that was handed back");
    } else {
      move.say("an interrupted handback has put the jobs in %s", move.site().state());
      move.interruption().leaves("the controllers");
    }
    try {
      start(System.nanoTime(), Optional.of(given));
    } catch (IOException failure) {
      if (!wasUsed) {
        throw takeBack(true, failure);
      }
      throw new IOException(
          failure.getMessage()
              + "\nThe controllers do not serve, because slurmctld has the latest jobs. Run this"
              + " command again, or run baton takeover.",
          failure);
    }
  }

  /** Returns the state that slurmctld was given. */
  private ClusterState exportAndGive(ClusterState before)
      throws IOException, MigrationRefused, InterruptedException {
    StateSwap ahead = move.site().swap();
    try (FetchedBlobs blobs = blobs()) {
      ClusterState settled = hasNodes ? settled(before) : before;
      move.say("copying the jobs and their scripts");
      Set<Fault> told = tellAhead(export(settled, blobs, ahead));
      move.say("the jobs can be handed back to slurmctld");
      return give(blobs, told, before);
    } finally {
      abandon(ahead);
    }
  }

  /** Waits for records and for messages to nodes that slurmctld would not send again. */
  private ClusterState settled(ClusterState state)
      throws IOException, MigrationRefused, InterruptedException {
    boolean serves = state.facts().ownership() == Ownership.ACTIVE;
    ClusterState delivered = serves ? delivered(state) : state;
    PendingSuspensions.Settled orders = new PendingSuspensions(move).settled(delivered);
    if (serves) {
      requireResumable(orders.stopped());
    }
    return new UncertainLaunches(move).settled(orders.state());
  }

  private ClusterState delivered(ClusterState state)
      throws IOException, MigrationRefused, InterruptedException {
    if (PendingJobComp.in(state) > 0) {
      move.say("waiting for the delivery of %d job completion records", PendingJobComp.in(state));
    }
    ClusterState latest = jobComp.settled(state, isForced);
    if (PendingJobComp.in(latest) > 0 && !isForced) {
      throw new MigrationRefused(
          PendingJobComp.in(latest)
              + " job completion records cannot be delivered, and slurmctld cannot take them over;"
              + " the leader's log tells why (--force discards them)");
    }
    return latest;
  }

  private void requireResumable(Optional<Danger> stopped) throws MigrationRefused {
    refuseUnlessForced(stopped, "accepts the risk");
  }

  private void refuseUnlessForced(Optional<Danger> found, String ifForced) throws MigrationRefused {
    if (found.isEmpty() || !hasNodes) {
      return;
    }
    Danger danger = found.get();
    String text =
        danger.jobs().isEmpty()
            ? danger.reason()
            : HandMadePartitions.list("job", danger.jobs()) + ": " + danger.reason();
    if (!isForced) {
      throw new MigrationRefused("%s; %s (--force %s)".formatted(text, danger.remedy(), ifForced));
    }
    move.say("%s; --force %s", text, ifForced);
  }

  private void tellLeft(ClusterState given) {
    new UncertainLaunches(move).tellLeft(given);
    new PendingSuspensions(move).tellLeft(given);
  }

  private void tellHandMadePartitions(ClusterState given) {
    HandMadePartitions made = HandMadePartitions.of(given, move.site().conf());
    if (!made.names().isEmpty() && !HandMadePartitions.areKeptBy(move.site().conf())) {
      move.say(
          "slurm.conf does not have %s: update it before slurmctld is restarted or"
              + " reconfigured, or slurmctld will drop them",
          made);
    }
  }

  /** A starting slurmctld deletes a reservation that it cannot restore, and only logs that. */
  private void tellLostReservations(ClusterState given) {
    if (given.reservations().size() == 0) {
      return;
    }
    List<String> kept = move.slurmctld().reservations().orElse(null);
    if (kept == null) {
      move.say("slurmctld did not list its reservations: check scontrol show reservation");
      return;
    }
    Instant now = Instant.now();
    for (Reservation one : given.reservations().values()) {
      if (!Reservations.isOver(one, now) && !kept.contains(one.name().value())) {
        move.say(
            "slurmctld no longer has reservation %s: see its log, and create the reservation again",
            one.name().value());
      }
    }
  }

  private void preview(ClusterState before) throws IOException, MigrationRefused {
    if (wasGiven) {
      move.say(
          "an interrupted handback has put the jobs in %s: would start slurmctld unless it runs",
          move.site().state());
      return;
    }
    exportAhead(before);
    new UncertainLaunches(move).tellAhead(before);
    new PendingSuspensions(move).tellAhead(before);
    move.say(
        "would stop serving, rewrite %s for slurmctld %s, and start slurmctld (%s)",
        move.site().state(), move.site().release(), move.site().start().orElse("left to you"));
  }

  private void standBy() throws IOException {
    try {
      move.own(Ownership.STANDBY);
    } catch (IOException silent) {
      throw new IOException(
          "the cluster was handed back to slurmctld, but the controllers did not switch"
              + " to standby: "
              + FailureText.of(silent)
              + "\nRun this command again when they answer. Until then, baton status is wrong.",
          silent);
    }
  }

  /** slurmctld fails the jobs of partitions that it does not have. */
  private void requireKept(HandMadePartitions made) throws MigrationRefused, InterruptedException {
    Optional<String> loss = made.lossAtStart(move);
    if (loss.isPresent()) {
      throw new MigrationRefused(loss.get());
    }
  }

  /** A controller that hangs or is cut off from the others would not hear of the handback. */
  private void requireFreeablePort() throws MigrationRefused {
    String primary = move.site().conf().controllers().get(0).name() + ":";
    for (RunningController.Response one : move.slurmctld().look().answers()) {
      if (!one.isStuck()) {
        continue;
      }
      String stuck = "the controller at " + one.place() + " hangs or is cut off from the others";
      if (one.place().startsWith(primary)) {
        throw new MigrationRefused(
            stuck
                + ", and would keep its port from slurmctld: stop it (systemctl stop baton), and run this again with --controller naming another one");
      }
      move.say("%s: stop it, or clients may wait a minute for slurmctld", stuck);
    }
  }

  private void checkUsage(ClusterState state) throws IOException, MigrationRefused {
    try (FetchedBlobs blobs = blobs()) {
      SavedFiles kept = new SavedFiles(state.facts().savedFiles(), blobs);
      Danger loss = NewerAccounts.of(state, kept, move.site().release()).orElse(null);
      if (loss != null && state.facts().ownership() != Ownership.ACTIVE) {
        // nobody serves now: neither a refusal nor a wait for slurmdbd may prolong that
        move.say("if slurmdbd is not available: %s", loss.reason());
        return;
      }
      if (loss == null || RootMessages.reachesSlurmdbd(move.site(), state.config())) {
        return;
      }
      String text = "slurmdbd is not available; " + loss.reason();
      if (!withoutSlurmdbd) {
        throw new MigrationRefused(
            "%s: %s, or accept that with --without-slurmdbd".formatted(text, loss.remedy()));
      }
      move.say("%s", text);
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }

  /** slurmctld has nodes kill what it does not know. */
  private static void requireKnown(ClusterState state) throws MigrationRefused {
    for (Node node : state.nodes().values()) {
      if (UnknownWork.isOn(node)) {
        throw new MigrationRefused(
            "node %s %s: slurmctld would kill it. Wait until it has ended, then run scontrol update nodename=%1$s state=resume, or give it a new reason if it is to stay drained"
                .formatted(node.name(), node.reason()));
      }
    }
  }

  /** Ends a takeover that came to no end: what slurmctld had saved is the latest still. */
  private void giveUp(boolean dryRun) throws IOException, InterruptedException {
    move.say("a takeover was interrupted: slurmctld resumes from its saved state");
    if (!dryRun) {
      move.own(Ownership.STANDBY); // a last part that is still under way is void from now on
      move.mark().clear();
      start(System.nanoTime(), Optional.empty());
    }
  }

  /**
   * The first time the controllers serve on: what cannot be written is found before anything has
   * happened, and scripts need neither be fetched nor written while nobody serves.
   */
  private List<Fault> export(ClusterState state, FetchedBlobs blobs, StateSwap swap)
      throws IOException, MigrationRefused {
    SavedFiles kept = new SavedFiles(state.facts().savedFiles(), blobs);
    try {
      requireJobsSurvive(state, kept);
      return StateExporter.export(state, kept, blobs, move.site().release(), written, swap.next());
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    } catch (IOException failure) {
      boolean full = Files.getFileStore(swap.next()).getUsableSpace() < LITTLE_ROOM;
      throw full
          ? new IOException(
              "not enough free space for slurmctld's state in "
                  + swap.next().getParent()
                  + ": "
                  + failure.getMessage(),
              failure)
          : failure;
    }
  }

  /** Refuses jobs that slurmctld would end because of its slurm.conf. */
  private void requireConfigured(ClusterState state) throws MigrationRefused, InterruptedException {
    requireKept(HandMadePartitions.of(state, move.site().conf()));
    Optional<Danger> resumed = ResumedNodes.of(state, move.site().conf());
    if (resumed.isPresent() && !move.slurmctld().keepsAll()) {
      refuse(resumed);
    }
    StrandedJobs.requireNone(state, move.site().conf());
  }

  /** Also asked of the last state: such a job may start while the first one is written. */
  private void requireJobsSurvive(ClusterState state, SavedFiles kept) throws MigrationRefused {
    refuse(DisplacedScripts.of(state, kept, move.site().release()));
    requireNoneInPassing(state);
  }

  /** These dangers end when nodes report, which they never do in a rehearsal. */
  private void requireNoneInPassing(ClusterState state) throws MigrationRefused {
    if (hasNodes) {
      refuse(RebootingAllocations.of(state));
      refuse(RequeuedHetJobs.of(state, move.site().release()));
    }
  }

  private static void refuse(Optional<Danger> found) throws MigrationRefused {
    Danger lost = found.orElse(null);
    if (lost != null) {
      throw new MigrationRefused(
          "%s: %s; %s"
              .formatted(
                  HandMadePartitions.list("job", lost.jobs()), lost.reason(), lost.remedy()));
    }
  }

  /** Only looks what slurmctld could be given. */
  private void exportAhead(ClusterState state) throws IOException, MigrationRefused {
    StateSwap ahead = move.site().preview();
    try (FetchedBlobs blobs = blobs()) {
      tellAhead(export(state, blobs, ahead));
    } finally {
      abandon(ahead);
    }
  }

  private FetchedBlobs blobs() throws IOException {
    return new FetchedBlobs(move.controllers()::blob, line -> move.say("%s", line));
  }

  /** A directory that is left over keeps nobody from running the cluster. */
  private void abandon(StateSwap swap) {
    try {
      swap.abandon();
    } catch (IOException stays) {
      move.say("%s is not needed, and cannot be deleted: %s", swap.next(), FailureText.of(stays));
    }
  }

  /** What cannot go back is told while the controllers still serve. */
  private Set<Fault> tellAhead(List<Fault> behind) {
    move.tell("will stay behind", behind);
    return Set.copyOf(behind);
  }

  /**
   * Returns the state that slurmctld was given.
   *
   * @param before the state that this command found
   */
  private ClusterState give(FetchedBlobs blobs, Set<Fault> told, ClusterState before)
      throws IOException, InterruptedException {
    boolean wasServing = before.facts().ownership().runs();
    if (wasServing) {
      move.requireAlone();
      // After baton import it has no mark, and its old files would pass for the handed-back state.
      move.mark(ClusterMark.Reason.ELSEWHERE);
    }
    StateSwap swap = move.site().swap();
    long began = System.nanoTime();
    move.interruption().leaves("the controllers");
    try {
      close();
      if (wasServing) {
        jobComp.awaitLast(before);
      }
      move.own(Ownership.HANDED_BACK);
    } catch (IOException silent) {
      throw new IOException(
          FailureText.of(silent)
              + "\nThe controllers may have stopped serving. Run this command again, or"
              + " run baton takeover to keep the cluster on Baton.",
          silent);
    }
    move.say("the controllers stopped serving: %d ms", Migration.millisSince(began));
    try {
      ClusterState last = move.controllers().state();
      requireKnown(last);
      requireConfigured(last);
      if (wasServing && !isForced) {
        requireResumable(PendingSuspensions.lostWith(last));
      }
      List<Fault> behind = export(last, blobs, swap);
      move.requireAlone();
      move.interruption().check();
      swap.commit();
      move.say(
          "%d jobs are in %s: %d ms",
          last.jobs().size(), move.site().state(), Migration.millisSince(began));
      move.tell("stays behind", behind.stream().filter(one -> !told.contains(one)).toList());
      start(began, Optional.of(last));
      if (hasNodes) {
        tellLeft(last);
      }
      move.say("the previous state files are in %s", swap.before());
      return last;
    } catch (IOException failure) {
      throw takeBack(swap, failure);
    } catch (MigrationRefused late) {
      throw takeBack(swap, new IOException(late.getMessage(), late));
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError thrown) {
      throw takeBack(swap, Migration.failure(thrown));
    }
  }

  /** Who asks now waits for slurmctld; who has asked already is answered. */
  private void close() throws IOException, InterruptedException {
    if (move.change(Ownership.CLOSING).isPresent()) {
      return; // they had ended their service before
    }
    long end = System.nanoTime() + CLOSED_WITHIN.toNanos();
    while (move.slurmctld().answering().isPresent() && System.nanoTime() - end < 0) {
      Thread.sleep(LOOK_MILLIS);
    }
    Thread.sleep(ANSWERED_MILLIS);
  }

  /**
   * @param given the state that was handed back; empty if slurmctld resumes from its own
   */
  private void start(long began, Optional<ClusterState> given)
      throws IOException, InterruptedException {
    move.requireAlone();
    if (move.slurmctld().answering().isEmpty()) {
      move.slurmctld().start();
    }
    if (given.isPresent()) {
      requireLoaded(given.get());
    }
    move.interruption().check(); // whoever interrupted it was told that the cluster goes back
    move.interruption().arrives(Runner.SLURMCTLD);
    move.say(
        "slurmctld answers: %d ms after the controllers stopped serving",
        Migration.millisSince(began));
  }

  /**
   * Catches a slurmctld that has started on another directory, before the controllers forget their
   * jobs. Neither sign is enough alone: ids wrap, and NFS may show new files late.
   */
  private void requireLoaded(ClusterState given) throws IOException {
    long next = given.facts().nextJobId().value();
    if (!StateSwap.isUsed(move.site().state())
        && move.slurmctld().nextJobId().filter(its -> its.value() < next).isPresent()) {
      throw new IOException(
          "slurmctld did not start on %s, and may have killed running jobs. Check --state and --start"
              .formatted(move.site().state()));
    }
  }

  /** Whether slurmctld has saved something since that can be taken over. */
  private boolean hasRunOn() throws IOException {
    Path state = move.site().state();
    if (!StateSwap.hasSavedJobs(state)) {
      return false;
    }
    try {
      LastSaved.whole(StateSource.of(state));
      return true;
    } catch (DamagedState damage) {
      move.say(
          "ignoring the damaged state that slurmctld saved after the handback: %s",
          damage.places());
      return false;
    }
  }

  private IOException takeBack(StateSwap swap, IOException failure)
      throws IOException, InterruptedException {
    if (!swap.isCommitted()) {
      abandon(swap);
    }
    return takeBack(swap.isCommitted(), failure);
  }

  /**
   * The controllers go on. slurmctld must be gone for certain; what it did with the cluster
   * meanwhile counts, if it came that far. Returns what the administrator is told.
   *
   * @param isGiven whether slurmctld has a state to start on
   */
  private IOException takeBack(boolean isGiven, IOException failure)
      throws IOException, InterruptedException {
    move.requireAlone();
    try {
      serveAgain(isGiven);
    } catch (IOException second) {
      second.addSuppressed(failure);
      boolean isSlurmctlds = move.slurmctld().answering().isPresent();
      return new IOException(
          (isSlurmctlds
                  ? "slurmctld may run the cluster: "
                  : "No controller is running this cluster: ")
              + failure.getMessage()
              + ". Recovery also failed: "
              + second.getMessage()
              + "\nFix these errors, then run baton handback again.",
          second);
    }
    move.interruption().arrives(Runner.CONTROLLERS);
    return new IOException(
        "the cluster stayed with the controllers, which serve again: " + failure.getMessage(),
        failure);
  }

  private void serveAgain(boolean isGiven) throws IOException, InterruptedException {
    if (!isGiven) {
      move.own(Ownership.ACTIVE);
      return;
    }
    FinalSaveCheck saved = new FinalSaveCheck(move.site().state());
    move.slurmctld().stopStarting();
    if (hasRunOn()) {
      new Takeover(move, true).takeBack(saved.end());
    } else {
      move.mark(ClusterMark.Reason.ELSEWHERE);
      move.own(Ownership.ACTIVE);
    }
  }
}
