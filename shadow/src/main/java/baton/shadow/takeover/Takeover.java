package baton.shadow.takeover;

import baton.controller.conf.ClusterConfigs;
import baton.controller.conf.KnownMembers;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.SystemGroups;
import baton.controller.conf.node.ConfiguredNode;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.Ownership;
import baton.controller.report.ConfDifference;
import baton.controller.rules.node.DynamicNodes;
import baton.importer.ImportAhead;
import baton.importer.JobReview;
import baton.importer.SlurmctldEnd;
import baton.importer.read.StateSource;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.PartitionInfo;
import baton.shadow.preflight.UnsupportedJobs;
import baton.shadow.running.LaunchBurst;
import baton.shadow.running.RunningController;
import baton.shadow.takeover.Interruption.Runner;
import baton.shadow.takeover.host.SlurmctldLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Migrates the cluster from a running or stopped slurmctld to the controllers. Their committed
 * state decides ownership, so it is safe to interrupt and rerun. Not thread-safe.
 */
public final class Takeover {
  private static final Duration ANSWER_WITHIN = Duration.ofMinutes(1);
  private static final long LOOK_MILLIS = 20;

  private final Migration move;
  private final Function<RunningController.Response, List<PartitionInfo>> partitions;
  private final Runnable owned;
  private ClusterImport.Manner manner;
  private ImportAhead ahead = ClusterImport.nothingAhead();

  /** Of jobs none may be left behind, and slurmctld is not asked for its partitions. */
  Takeover(Migration move) {
    this(move, false, live -> List.of(), () -> {});
  }

  /**
   * @param withoutLost whether to go on without jobs and reservations that cannot be taken over
   */
  public Takeover(Migration move, boolean withoutLost) {
    this(move, withoutLost, () -> {});
  }

  /**
   * @param owned done as soon as the cluster is the controllers', before they are waited for
   */
  Takeover(Migration move, boolean withoutLost, Runnable owned) {
    this(move, withoutLost, live -> RunningController.partitions(move.site().conf(), live), owned);
  }

  /**
   * @param partitions asks a slurmctld that runs
   */
  Takeover(
      Migration move,
      boolean withoutLost,
      Function<RunningController.Response, List<PartitionInfo>> partitions,
      Runnable owned) {
    this.move = move;
    this.manner = new ClusterImport.Manner(false, withoutLost);
    this.partitions = partitions;
    this.owned = owned;
  }

  /** Says whether to hold all waiting scripts, unless slurmctld is seen to end cleanly. */
  public Takeover holdingPending(boolean all) {
    manner = manner.holdingPending(all);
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
      move.alone("baton takeover", () -> steps(false));
    }
  }

  private void steps(boolean dryRun) throws IOException, MigrationRefused, InterruptedException {
    ClusterState configured = move.controllers().state();
    if (isTheirs(configured, dryRun)) {
      return;
    }
    RunningController seen = move.slurmctld().look();
    Slurmctld.requireAddress(seen);
    refuseBackups(seen);
    move.site().requireOwnHost(seen.live().map(answer -> answer.address().getAddress()));
    requireItsPlace(seen);
    if (!manner.withoutLost()) {
      requireNodes(configured);
    }
    requireItsConf(configured, seen.live().isPresent());
    Optional<String> running = seen.live().map(RunningController.Response::place);
    move.say("the controllers are on standby with %d nodes", configured.nodes().size());
    move.say("slurmctld %s", running.map(place -> "answers at " + place).orElse("does not answer"));
    List<PartitionInfo> told = seen.live().map(partitions).orElse(List.of());
    manner =
        new ClusterImport.Manner(false, manner.withoutLost())
            .holdingPending(manner.holdPending())
            .telling(told);
    if (dryRun) {
      if (running.isEmpty()) {
        manner = manner.afterUnseenEnd(move.site().conf(), move.site().release());
      }
      ClusterImport would =
          lastSaved().read(saved -> ClusterImport.look(configured, saved, manner, review()));
      move.say(
          "would stop it (%s), take over %s with %d jobs, and serve",
          move.slurmctld().way(), move.site().state(), would.jobs());
      tell(would);
      return;
    }
    if (running.isPresent()) {
      FinalSaveCheck.requireRoom(move.site().state());
    }
    prepare(configured);
    lossAtStart()
        .ifPresent(loss -> move.say("if this fails, slurmctld is not started again: %s", loss));
    if (running.isPresent()) {
      awaitLaunches(seen.live().orElseThrow());
      // even a healthy one may skip its last save, if one of its threads holds a lock just then
      manner = manner.showing(move.slurmctld().nodes());
    }
    long began = System.nanoTime();
    stop(running.isPresent());
    if (running.isEmpty() && manner.holdPending()) {
      move.say("slurmctld was not seen to shut down, and counts as crashed (--hold-pending)");
    } else if (manner.end() == SlurmctldEnd.DIED) {
      sayThatItDied();
    } else if (running.isPresent()) {
      move.say("slurmctld saved its state and exited: %d ms", Migration.millisSince(began));
    }
    if (running.isEmpty()
        && manner.end() == SlurmctldEnd.UNKNOWN
        && SlurmctldLog.isMissing(move.site().conf(), move.site().release())) {
      move.say("%s", SlurmctldLog.MISSING);
    }
    take(configured, began);
  }

  /** Started again, it would know no more than its files, and kill what they lack. */
  private void sayThatItDied() {
    move.say(
        "slurmctld exited without saving its state: see its log. Baton asks the nodes"
            + " which jobs they run. Jobs that may have run are held: look for them with"
            + " squeue");
  }

  private void awaitLaunches(RunningController.Response live) throws InterruptedException {
    long seconds = LaunchBurst.LONGEST_WAIT.toSeconds();
    if (!LaunchBurst.awaitEnd(
        () -> move.slurmctld().statistics(live),
        LaunchBurst.Pause.fromNow(),
        () ->
            move.say(
                "slurmctld is starting or ending jobs: waiting up to %d s for a pause", seconds))) {
      move.say("slurmctld is still busy: the last jobs that it starts may be requeued");
    }
  }

  /**
   * A slurmctld that stands by looks at its StateSaveLocation only when it starts: nothing there
   * would keep it from taking the cluster when no controller answers it for a while.
   */
  private void refuseBackups(RunningController seen) throws MigrationRefused {
    if (seen.live().isPresent()) {
      // otherwise a refusal would leave the cluster to nobody
      Slurmctld.requireAddresses(seen.answers());
    }
    List<String> backups = seen.standbys().stream().filter(place -> !move.isPost(place)).toList();
    if (!backups.isEmpty()) {
      throw new MigrationRefused(
          "a backup slurmctld is running at "
              + String.join(", ", backups)
              + ", and could take control alongside Baton. Stop and disable it first");
    }
  }

  /** Controllers that stand by know the slurm.conf of their start. */
  private void requireNodes(ClusterState configured) throws MigrationRefused {
    List<String> unknown =
        move.site().conf().nodes().stream()
            .map(ConfiguredNode::name)
            .filter(name -> !configured.nodes().contains(NodeName.of(name)))
            .toList();
    if (!unknown.isEmpty()) {
      throw new MigrationRefused(
          ("the standby controllers have an older slurm.conf, which lacks %d nodes, such"
                  + " as %s. Restart them (systemctl restart baton), then run this command again")
              .formatted(unknown.size(), unknown.get(0)));
    }
  }

  /**
   * Controllers that stand by do not hear {@code scontrol reconfigure}. With their older slurm.conf
   * jobs would wait for good for licences, devices or memory that have come since.
   *
   * @param runs whether slurmctld does: otherwise a refusal would leave the cluster to nobody
   */
  private void requireItsConf(ClusterState configured, boolean runs) throws MigrationRefused {
    SlurmConf conf = move.site().conf();
    String digest = configured.facts().confDigest();
    if (digest == null || digest.equals(conf.digest())) {
      return;
    }
    ClusterConfig theirs = DynamicNodes.without(configured.config());
    ClusterConfig now = ClusterConfigs.of(conf, new SystemGroups());
    if (KnownMembers.areSame(theirs, now)) {
      return;
    }
    String differs =
        "the standby controllers have another slurm.conf, which differs in: "
            + ConfDifference.of(theirs, now);
    if (runs) {
      throw new MigrationRefused(
          differs
              + ". Copy this slurm.conf to their hosts, reload them (systemctl reload"
              + " baton), then run this command again");
    }
    move.say("%s. Run scontrol reconfigure after the takeover", differs);
  }

  /** It saves its state where slurm.conf said when it started, and not where that says now. */
  private void requireItsPlace(RunningController seen) throws MigrationRefused {
    SlurmConf conf = move.site().conf();
    String now = conf.values().text("StateSaveLocation", move.site().release());
    Optional<String> its =
        seen.live()
            .flatMap(RunningController.Response::configuration)
            .map(ClusterConfiguration::stateSaveLocation)
            .filter(place -> now != null && !Path.of(place).equals(Path.of(now)));
    if (its.isPresent()) {
      throw new MigrationRefused(
          "slurmctld saves its state in "
              + its.get()
              + ", but slurm.conf now says "
              + now
              + ". Restart slurmctld with its state in the new location first");
    }
  }

  /** Tells whether there is nothing to take over, because the controllers have the latest state. */
  private boolean isTheirs(ClusterState state, boolean dryRun)
      throws IOException, MigrationRefused {
    Ownership owner = state.facts().ownership();
    boolean marked = move.mark().reason().filter(ClusterMark.Reason.ELSEWHERE::equals).isPresent();
    int jobs = state.jobs().size();
    if (owner == Ownership.HANDED_BACK && marked) {
      // a handback ended before slurmctld was given anything: they have the only copy
      if (!dryRun) {
        move.own(Ownership.ACTIVE);
      }
      move.say("the controllers %s with their %d jobs", dryRun ? "would resume" : "resume", jobs);
      return true;
    }
    if (owner.runs() && (marked || jobs > 0)) {
      if (!dryRun) {
        move.own(Ownership.ACTIVE);
        move.mark(ClusterMark.Reason.ELSEWHERE);
      }
      move.say("the controllers already run the cluster, with %d jobs", jobs);
      return true;
    }
    if (owner.runs()) {
      throw new MigrationRefused(
          "the controllers are not on standby: they serve a cluster without jobs. Start"
              + " them with --standby and empty data directories");
    }
    if (owner == Ownership.STANDBY && marked) {
      throw new MigrationRefused(
          move.site().state()
              + " says that Baton runs the cluster, but these controllers do not run it."
              + " Find the controllers that do. If there are none, remove .runs-on-baton"
              + " from the clustername file in that directory.");
    }
    return false;
  }

  /**
   * Gives the controllers what slurmctld saved last, while it runs on: what cannot be read is found
   * before anything has happened, most of it is there when clients wait, and the code is warm.
   */
  private void prepare(ClusterState configured) throws MigrationRefused, InterruptedException {
    ahead =
        lastSaved()
            .read(saved -> {
              if (configured.facts().ownership() == Ownership.HANDED_BACK) {
                LastSaved.whole(saved);
                move.own(Ownership.STANDBY); // what they have is older: slurmctld was given it all
              }
              return ClusterImport.ahead(move.controllers(), configured, saved, manner, review());
            });
    move.say(
        "copied slurmctld's last saved state to the controllers: %d jobs", ahead.jobs().size());
  }

  private JobReview review() {
    return manner.withoutLost() ? JobReview.NONE : new UnsupportedJobs(move.site().conf());
  }

  private LastSaved lastSaved() {
    return new LastSaved(move.site().state(), () -> move.slurmctld().answering().isPresent());
  }

  private void tell(ClusterImport made) {
    move.tell("left out", made.left());
    move.tell("changed by the takeover", made.changes());
    move.tell("damaged, but no job needs it", made.notes());
  }

  /**
   * From before it is asked to end it cannot start again: not by whoever watches over it, nor by
   * hand. Another may have taken over from the one that was stopped.
   *
   * @param ran whether it is to run again if that fails
   */
  private void stop(boolean ran) throws IOException, InterruptedException {
    move.requireAlone();
    try {
      FinalSaveCheck saved = new FinalSaveCheck(move.site().state());
      move.interruption().leaves("slurmctld");
      move.mark(ClusterMark.Reason.MOVING);
      if (!move.slurmctld().stop()) {
        move.say(
            "slurmctld has not saved what it had queued for slurmdbd, which may be slow: records may be missing. Look for open ones with sacctmgr show runawayjobs");
      }
      if (ran) {
        manner = manner.after(saved.end(), move.site());
      } else {
        manner = manner.afterUnseenEnd(move.site().conf(), move.site().release());
      }
      move.interruption().check();
    } catch (IOException failure) {
      giveUp(failure, ran);
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError thrown) {
      giveUp(Migration.failure(thrown), ran);
    }
  }

  private void giveUp(IOException failure, boolean ran) throws IOException, InterruptedException {
    move.requireAlone(); // the mark may be another's by now
    requireHarmlessStart(failure);
    unmark(failure);
    if (!ran && move.slurmctld().answering().isEmpty()) {
      move.interruption().arrives(Runner.NOBODY);
      throw new IOException(
          "No controller is running this cluster, as before this command: "
              + failure.getMessage()
              + "\nFix the error above, then start slurmctld or run this command again.",
          failure);
    }
    startAgain(failure);
    throw stayed(failure);
  }

  /** It may not have been stopped at all, and a second one must not be started. */
  private void startAgain(IOException failure) throws IOException, InterruptedException {
    move.requireAlone();
    if (move.slurmctld().answering().isPresent()) {
      return;
    }
    try {
      move.slurmctld().start();
    } catch (IOException second) {
      throw new IOException(
          "No controller is running this cluster: "
              + failure.getMessage()
              + ". Recovery also failed: "
              + second.getMessage()
              + "\nFix these errors, then start slurmctld or run this command again.",
          second);
    }
  }

  /**
   * No controller for a while is better than one that ends jobs. The mark stays, so that neither a
   * reboot nor a start by hand ends them.
   */
  private void requireHarmlessStart(IOException failure) throws IOException, InterruptedException {
    if (move.site().start().isEmpty() || move.slurmctld().answering().isPresent()) {
      return;
    }
    Optional<String> loss = lossAtStart();
    if (loss.isEmpty()) {
      loss = HandMadePartitions.ofSaved(move.site()).lossAtStart(move); // jobs that came since
    }
    // the scan takes a while, and whoever watches over slurmctld may have started it meanwhile
    if (loss.isEmpty() || move.slurmctld().answering().isPresent()) {
      return;
    }
    try {
      move.mark(ClusterMark.Reason.MOVING);
    } catch (IOException second) {
      failure.addSuppressed(second);
    }
    move.interruption().arrives(Runner.NOBODY);
    throw new IOException(
        ("No controller is running this cluster, but running jobs continue: %s. %s.\nThen"
                + " run baton handback. Or run this command again to retry the takeover.")
            .formatted(failure.getMessage(), loss.get()),
        failure);
  }

  private Optional<String> lossAtStart() throws InterruptedException {
    return move.site().start().isEmpty()
        ? Optional.empty()
        : HandMadePartitions.ofJobs(ahead.jobs().values(), move.site().conf()).lossAtStart(move);
  }

  private IOException stayed(IOException failure) {
    move.interruption().arrives(Runner.SLURMCTLD);
    return new IOException(
        "the cluster stayed with slurmctld, "
            + move.slurmctld().again()
            + ": "
            + failure.getMessage(),
        failure);
  }

  /** Takes the cluster back from a slurmctld that had it for a moment, and has ended so. */
  void takeBack(SlurmctldEnd end) throws IOException, InterruptedException {
    manner = manner.after(end, move.site());
    take(move.controllers().state(), System.nanoTime());
  }

  /**
   * Takes over what slurmctld saved, which is not running.
   *
   * @param began when it was asked to end, by System.nanoTime
   */
  void take(ClusterState configured, long began) throws IOException, InterruptedException {
    move.requireAlone();
    try {
      move.mark(ClusterMark.Reason.MOVING);
      ClusterImport made =
          ClusterImport.run(
              move.controllers(),
              configured,
              StateSource.of(move.site().state()),
              manner,
              ahead,
              () -> {
                move.interruption().check();
                move.mark(ClusterMark.Reason.ELSEWHERE);
              });
      move.interruption().arrives(Runner.CONTROLLERS);
      move.say(
          "the controllers took over the cluster, with %d jobs: %d ms",
          made.jobs(), Migration.millisSince(began));
      if (made.died() && manner.end() == SlurmctldEnd.UNKNOWN) {
        sayThatItDied(); // only its files or its log have shown that
      }
      tell(made);
    } catch (IOException failure) {
      abort(failure);
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError thrown) {
      abort(Migration.failure(thrown));
    }
    owned.run();
    awaitControllers();
    move.say(
        "the controllers answer: %d ms after slurmctld was asked to stop",
        Migration.millisSince(began));
  }

  /**
   * Starts slurmctld again, unless the controllers have the cluster after all. They are told to
   * stand by first: the last part may still be under way, and is refused from then on.
   */
  private void abort(IOException failure) throws IOException, InterruptedException {
    try {
      if (move.change(Ownership.STANDBY).isPresent()) {
        move.interruption().arrives(Runner.CONTROLLERS);
        move.say("the controllers took over the cluster");
        return;
      }
    } catch (IOException silent) {
      throw new IOException(
          "the controllers did not confirm the takeover. Run this command again. Cause: "
              + failure.getMessage(),
          silent);
    }
    requireHarmlessStart(failure);
    unmark(failure);
    startAgain(failure);
    throw stayed(failure);
  }

  /** Whatever comes of that, slurmctld is to be started again. */
  private void unmark(IOException failure) {
    try {
      move.mark().clear();
    } catch (IOException second) {
      failure.addSuppressed(second);
    }
  }

  private void awaitControllers() throws IOException, InterruptedException {
    long end = System.nanoTime() + ANSWER_WITHIN.toNanos();
    while (move.slurmctld().answering().isEmpty()) {
      if (System.nanoTime() - end > 0) {
        throw new IOException(
            "the controllers have the cluster, but none answers at SlurmctldHost: see their logs");
      }
      Thread.sleep(LOOK_MILLIS);
    }
  }
}
