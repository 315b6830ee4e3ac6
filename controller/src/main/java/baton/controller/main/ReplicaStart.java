package baton.controller.main;

import baton.controller.apply.change.Delta;
import baton.controller.apply.change.Reply;
import baton.controller.auth.plugin.Authentication;
import baton.controller.conf.SlurmConf;
import baton.controller.fault.FaultHandler;
import baton.controller.host.StartRefused;
import baton.controller.journal.ReplicatedCluster;
import baton.controller.model.ClusterState;
import baton.controller.monitoring.ControllerPages;
import baton.controller.replication.Replicator;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.membership.ControllerGroup;
import baton.controller.replication.membership.GroupOptions;
import baton.controller.replication.membership.GroupRefused;
import baton.controller.replication.storage.DamagedDataException;
import baton.controller.startup.ControllerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the replica of the cluster's state: alone, or as one of several controllers. */
final class ReplicaStart {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaStart.class);
  private static final int SNAPSHOTS_KEPT = 2;

  private final ControllerOptions options;
  private final SlurmConf conf;
  private final Authentication authentication;
  private final FaultHandler faults;
  private final Consumer<AutoCloseable> toClose;
  private final ControllerPages pages;

  /**
   * A replica that runs.
   *
   * @param membership its place among others; empty when it is alone
   */
  record Started(
      Replicator<ClusterState, Reply, Delta> replicator, Optional<ControllerGroup> membership) {}

  /**
   * @param toClose told what is to be closed in the end, also when the start fails
   * @param pages told what is waited for
   */
  ReplicaStart(
      ControllerOptions options,
      SlurmConf conf,
      Authentication authentication,
      FaultHandler faults,
      Consumer<AutoCloseable> toClose,
      ControllerPages pages) {
    this.options = options;
    this.conf = conf;
    this.authentication = authentication;
    this.faults = faults;
    this.toClose = toClose;
    this.pages = pages;
  }

  /** Finds this controller's place among others, if it is to have one. */
  Started start() throws StartRefused, IOException, InterruptedException {
    ReplicationSettings alone =
        ReplicationSettings.alone(options.data(), conf.clusterName())
            .withSnapshots(options.snapshotCommands(), SNAPSHOTS_KEPT)
            .withElections(options.electionMillis());
    GroupOptions asked =
        new GroupOptions(
            options.data(), options.id(), options.peers(), options.joinToken(), alone.group());
    if (!asked.isGroup()) {
      return new Started(startAlone(alone), Optional.empty());
    }
    Trust trust = authentication.trust();
    toClose.accept(trust);
    try {
      ControllerGroup entered = ControllerGroup.enter(asked, trust, this::say);
      toClose.accept(entered);
      pages.waitsFor("this controller is reading its log");
      return new Started(
          entered.start(alone, new ReplicatedCluster(), faults), Optional.of(entered));
    } catch (GroupRefused refused) {
      throw new StartRefused(false, refused.getMessage().lines().toList());
    }
  }

  private Replicator<ClusterState, Reply, Delta> startAlone(ReplicationSettings alone)
      throws StartRefused, IOException {
    Optional<Path> other = Replicator.anotherGroup(options.data(), alone.group());
    if (other.isPresent()) {
      throw new StartRefused(
          false,
          List.of(
              other.get()
                  + " holds the state of a group, but the file 'member' that identifies"
                  + " the group is missing.",
              "If this is one of several controllers, restore the file, or run baton"
                  + " cluster remove and start it with an empty directory. If it was always a"
                  + " single controller, ClusterName has changed in slurm.conf."));
    }
    try {
      return Replicator.start(alone, new ReplicatedCluster(), faults);
    } catch (DamagedDataException damage) {
      throw new StartRefused(
          false,
          List.of(
              "the data is damaged: " + damage.getMessage(),
              "This is the cluster's only controller, so there is no replica to recover"
                  + " from. Restore "
                  + options.data()
                  + " from a backup, then restart the controller."));
    }
  }

  private void say(String what) {
    pages.waitsForOthers(() -> what);
    LOG.info("group: {}", what);
  }
}
