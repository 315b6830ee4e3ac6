package baton.controller.apply.machine;

import static baton.controller.apply.machine.MachineRules.refused;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.Reply;
import baton.controller.apply.health.Draining;
import baton.controller.command.ChangeRoles;
import baton.controller.command.InviteMachine;
import baton.controller.command.JoinMachine;
import baton.controller.command.RemoveMachine;
import baton.controller.command.UpdateMachine;
import baton.controller.model.NodeName;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.KeyChange;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.Machines;
import baton.controller.model.machine.MeshRange;
import baton.controller.rules.node.TemporaryDrain;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;

/** Who belongs to the cluster: a machine does when the log says so, and by nothing else. */
public final class Membership {
  private static final int MOST_MACHINES = 20_000;

  private Membership() {}

  /** One that is known already keeps its address, and its keys until it joins anew. */
  public static Reply invite(Change change, InviteMachine command) {
    Machines machines = change.machines();
    if (command.name() == null) {
      return refused("a machine needs a name");
    }
    Machine known = machines.get(command.name()).orElse(null);
    Machine.Builder next;
    if (known == null) {
      Optional<Integer> host = freeHost(machines);
      if (host.isEmpty()) {
        return refused("no more machines: the mesh has no free address, or there are 20,000");
      }
      next = Machine.builder().name(command.name()).host(host.get());
    } else {
      next = known.toBuilder();
    }
    return putWithRoles(
        change,
        next.roles(command.roles())
            .invitation(command.invitation())
            .invitedUntil(command.until())
            .build());
  }

  /** The lowest number that no machine has. */
  private static Optional<Integer> freeHost(Machines machines) {
    BitSet taken = new BitSet();
    taken.set(0);
    for (Machine machine : machines.byName().values()) {
      if (!machine.removed()) {
        taken.set((int) machine.host());
      }
    }
    int free = taken.nextClearBit(1);
    String mesh = machines.settings().mesh();
    int most = MeshRange.isOne(mesh) ? MeshRange.of(mesh).hosts() : MOST_MACHINES;
    return free <= Math.min(most, MOST_MACHINES) ? Optional.of(free) : Optional.empty();
  }

  /** The same machine may come twice, since answers get lost; another one may not. */
  public static Reply join(Change change, JoinMachine command) {
    Machines machines = change.machines();
    Optional<Machine> known = machines.get(command.name());
    if (known.isEmpty() || !Objects.equals(command.invitation(), known.get().invitation())) {
      return refused("the token is not one for " + command.name() + ", or another came after it");
    }
    Machine invited = known.get();
    if (invited.invitedUntil() == null) {
      return Objects.equals(command.identity(), invited.identity())
          ? Reply.ACCEPTED
          : refused("the token was used already: baton agent add " + command.name());
    }
    if (command.time().isAfter(invited.invitedUntil())) {
      return refused("the token is good no more: baton agent add " + command.name());
    }
    if (isTaken(machines, command.name(), command.facts())) {
      return refused("another machine has the same key on the mesh");
    }
    Machine.Builder next =
        invited.toBuilder()
            .invitedUntil(null)
            .identity(command.identity())
            .sealing(command.sealing())
            .meshKey(command.facts().meshKey())
            .nextMeshKey(null);
    change.put(machines.with(dated(change, tell(next, command.facts()).build())));
    return Reply.ACCEPTED;
  }

  public static Reply update(Change change, UpdateMachine command) {
    Machines machines = change.machines();
    Optional<Machine> known = machines.get(command.name()).filter(Machines::isMember);
    if (known.isEmpty()) {
      return refused(command.name() + " does not belong to the cluster");
    }
    if (isTaken(machines, command.name(), command.facts())) {
      return refused("another machine has the same key on the mesh");
    }
    Machine.Builder next = tell(known.get().toBuilder(), command.facts());
    KeyChange keys = machines.settings().meshKeys();
    if (command.facts().meshGeneration() == keys.generation()) {
      next.meshKey(command.facts().meshKey());
      next.nextMeshKey(keys.step() == KeyStep.SETTLED ? null : command.facts().nextMeshKey());
    }
    if (command.identity() != null) {
      next.identity(command.identity());
    }
    if (!next.build().equals(known.get())) {
      change.put(machines.with(next.build()));
    }
    return Reply.ACCEPTED;
  }

  /**
   * A machine that cannot tell what it is just now stays what it was: without its processors it
   * would be no node any more, and its jobs would end.
   */
  private static Machine.Builder tell(Machine.Builder machine, MachineFacts facts) {
    machine.hardware(facts.hardware()).endpoint(facts.endpoint());
    return facts.facts() == null || facts.facts().isEmpty()
        ? machine
        : machine.facts(facts.facts()).gres(facts.gres());
  }

  private static boolean isTaken(Machines machines, MachineName name, MachineFacts facts) {
    for (Machine other : machines.members()) {
      if (!other.name().equals(name)
          && (isKeyOf(other, facts.meshKey()) || isKeyOf(other, facts.nextMeshKey()))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isKeyOf(Machine machine, String key) {
    return key != null
        && (Objects.equals(machine.meshKey(), key) || Objects.equals(machine.nextMeshKey(), key));
  }

  public static Reply changeRoles(Change change, ChangeRoles command) {
    Machines machines = change.machines();
    Optional<Machine> known = machines.get(command.name());
    if (known.isEmpty()) {
      return refused("the cluster has no machine " + command.name());
    }
    return putWithRoles(change, known.get().toBuilder().roles(command.roles()).build());
  }

  /** Its name stays as a mark, so that the others learn of it; its address is free again. */
  public static Reply remove(Change change, RemoveMachine command) {
    Machines machines = change.machines();
    if (machines.get(command.name()).isEmpty()) {
      return refused("the cluster has no machine " + command.name());
    }
    return putWithRoles(change, Machine.builder().name(command.name()).removed(true).build());
  }

  /**
   * A node leaves slurm.conf only with the next reload, which would end any job started by then.
   */
  private static Reply putWithRoles(Change change, Machine next) {
    Machines machines = change.machines();
    if (change.follows(ClusterRule.LEAVING_NODES_ARE_DRAINED)
        && machines.settings().source() == ConfSource.GROUP
        && machines.get(next.name()).filter(Machines::isNode).isPresent()
        && !Machines.isNode(next)) {
      NodeName node = NodeName.of(next.name().value());
      if (!change.holdingsOn(node).isEmpty()) {
        return refused(
            "a job has just started on " + node + ". Drain the node and wait for its jobs");
      }
      Draining.drain(change, node, TemporaryDrain.LEAVING.reason());
    }
    change.put(machines.with(dated(change, next)));
    return Reply.ACCEPTED;
  }

  /** A reinstalled controller keeps its date, because it keeps its address. */
  private static Machine dated(Change change, Machine next) {
    boolean wasController =
        change.machines().get(next.name()).filter(Machines::isController).isPresent();
    if (!change.follows(ClusterRule.CONTROLLER_ROLES_ARE_DATED)
        || wasController == Machines.isController(next)) {
      return next;
    }
    return next.toBuilder().controllerSince(wasController ? null : change.now()).build();
  }
}
