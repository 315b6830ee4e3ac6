package baton.controller.apply.machine;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.command.ChangeKeys;
import baton.controller.command.ChangeRoles;
import baton.controller.command.Command;
import baton.controller.command.InviteMachine;
import baton.controller.command.JoinMachine;
import baton.controller.command.RemoveMachine;
import baton.controller.command.SetMachines;
import baton.controller.command.UpdateMachine;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.KeyChange;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.Machines;
import baton.controller.model.machine.SiteFile;
import baton.controller.model.machine.SiteFiles;
import baton.protocol.error.SlurmError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** What holds for all machines: settings, secrets, and keys that change step by step. */
public final class MachineRules {
  /** Secrets of a name that are kept: the one in use, and the next. */
  private static final int GENERATIONS = 2;

  private MachineRules() {}

  /** Whether a command is about machines: those are looked after whoever runs the cluster. */
  public static boolean isOne(Command command) {
    return command instanceof SetMachines
        || command instanceof InviteMachine
        || command instanceof JoinMachine
        || command instanceof UpdateMachine
        || command instanceof RemoveMachine
        || command instanceof ChangeRoles
        || command instanceof ChangeKeys;
  }

  static Reply refused(String why) {
    return new Reply.Rejected(SlurmError.SLURM_ERROR, why);
  }

  public static Reply set(Change change, SetMachines command) {
    Machines machines = change.machines();
    MachineSettings now = machines.settings();
    boolean moves = command.mesh() != null && !command.mesh().equals(now.mesh());
    if (moves && !machines.members().isEmpty()) {
      return refused("machines have addresses on " + now.mesh() + ": remove them first");
    }
    if (command.siteFiles().stream().anyMatch(file -> file.name() == null)) {
      return refused("a file to distribute has no name");
    }
    List<SiteFile> files = SiteFiles.with(now.siteFiles(), command.siteFiles());
    if (files.stream().mapToInt(file -> file.packed().length()).sum() > SiteFiles.MAX_PACKED) {
      return refused(SiteFiles.TOO_LARGE);
    }
    List<GroupSecret> secrets = with(now.secrets(), command.secrets());
    MachineSettings.Builder next =
        now.toBuilder().siteFiles(files).secrets(sealedAnew(secrets, command.resealed()));
    if (command.clusterName() != null) {
      next.clusterName(command.clusterName());
    }
    if (command.mesh() != null) {
      next.mesh(orNull(command.mesh())).mesh6(orNull(command.mesh6()));
      next.meshKeys(begun(now.meshKeys(), command));
    }
    if (command.allocatesMemory()) {
      next.allocatesMemory(true);
    }
    if (command.meshPort() != 0) {
      next.meshPort(command.meshPort());
    }
    if (command.source() != ConfSource.UNCHANGED) {
      next.source(command.source());
    }
    if (command.slurmConf() != null) {
      next.slurmConf(orNull(command.slurmConf()));
    }
    if (command.confInForce() != null) {
      next.confInForce(command.confInForce());
    }
    if (!command.secrets().isEmpty()) {
      next.mungeKeys(begun(now.mungeKeys(), command));
    }
    if (!command.k3s().isEmpty()) {
      next.k3s(command.k3s().get(0));
    }
    change.put(machines.with(next.build()));
    return Reply.ACCEPTED;
  }

  private static String orNull(String text) {
    return text == null || text.isEmpty() ? null : text;
  }

  private static KeyChange begun(KeyChange keys, SetMachines command) {
    return keys.generation() > 0
        ? keys
        : keys.toBuilder().generation(1).since(command.time()).build();
  }

  /** What is no longer kept was replaced meanwhile, and does not come back. */
  private static List<GroupSecret> sealedAnew(List<GroupSecret> kept, List<GroupSecret> anew) {
    List<GroupSecret> all = new ArrayList<>(kept);
    for (GroupSecret secret : anew) {
      all.replaceAll(old ->
          Objects.equals(old.name(), secret.name()) && old.generation() == secret.generation()
              ? secret
              : old);
    }
    return all;
  }

  /** New secrets beside the old, of each name the latest. */
  private static List<GroupSecret> with(List<GroupSecret> old, List<GroupSecret> added) {
    List<GroupSecret> all = new ArrayList<>(old);
    for (GroupSecret secret : added) {
      all.removeIf(other ->
          Objects.equals(other.name(), secret.name())
              && (other.generation() >= secret.generation()
                  || other.generation() <= secret.generation() - GENERATIONS));
      all.add(secret);
    }
    return all;
  }

  /** Goes one step further, if nobody else has meanwhile. */
  public static Reply changeKeys(Change change, ChangeKeys command) {
    Machines machines = change.machines();
    MachineSettings now = machines.settings();
    KeyChange keys = command.mesh() ? now.meshKeys() : now.mungeKeys();
    if (keys.generation() == 0) {
      return refused(command.mesh() ? "there is no mesh" : "the group has no key for munge yet");
    }
    if (keys.generation() != command.generation() || keys.step().next() != command.step()) {
      return refused("a change of keys is under way: it is at " + keys.step());
    }
    KeyChange.Builder next = keys.toBuilder().step(command.step()).since(command.time());
    if (command.step() == KeyStep.PREPARE) {
      next.lingerSeconds(command.lingerSeconds());
    }
    if (command.step() == KeyStep.SETTLED) {
      next.generation(keys.generation() + 1);
      if (command.mesh()) {
        machines = withNextMeshKeys(machines);
      }
    }
    MachineSettings.Builder settings =
        machines.settings().toBuilder().secrets(with(now.secrets(), command.secrets()));
    change.put(
        machines.with(
            (command.mesh() ? settings.meshKeys(next.build()) : settings.mungeKeys(next.build()))
                .build()));
    return Reply.ACCEPTED;
  }

  /** Who was silent all the while has no next key, and is known by its old one still. */
  private static Machines withNextMeshKeys(Machines machines) {
    Machines next = machines;
    for (Machine machine : machines.members()) {
      if (machine.nextMeshKey() != null) {
        next =
            next.with(machine.toBuilder().meshKey(machine.nextMeshKey()).nextMeshKey(null).build());
      }
    }
    return next;
  }
}
