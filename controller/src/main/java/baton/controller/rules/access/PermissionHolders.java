package baton.controller.rules.access;

import baton.controller.model.ClusterConfig;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.type.Behaviour;
import java.util.Optional;

/**
 * Who has a right.
 *
 * @param least from which privilege on anybody has it
 * @param owner whether the owner of what it is about has it too
 * @param coordinator whether those have it who coordinate the owner's account
 * @param since what slurmctld does from the release on that has these terms; empty for all
 * @param formerly true if commands of the log's formats before 5 were carried out by them
 */
record PermissionHolders(
    Privilege least,
    boolean owner,
    boolean coordinator,
    Optional<Behaviour> since,
    boolean formerly) {

  static PermissionHolders from(Privilege least) {
    return new PermissionHolders(least, false, false, Optional.empty(), false);
  }

  PermissionHolders orOwner() {
    return new PermissionHolders(least, true, coordinator, since, formerly);
  }

  PermissionHolders orCoordinator() {
    return new PermissionHolders(least, owner, true, since, formerly);
  }

  PermissionHolders since(Behaviour behaviour) {
    return new PermissionHolders(least, owner, coordinator, Optional.of(behaviour), formerly);
  }

  /** The terms of old commands alone. */
  PermissionHolders inOldCommands() {
    return new PermissionHolders(least, owner, coordinator, since, true);
  }

  boolean hold(ClusterConfig config) {
    return since.map(behaviour -> behaviour.in(EmulatedRelease.of(config))).orElse(true);
  }
}
