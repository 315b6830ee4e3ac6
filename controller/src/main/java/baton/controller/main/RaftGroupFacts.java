package baton.controller.main;

import baton.controller.machine.GroupFacts;
import baton.controller.machine.MemberHosts;
import baton.controller.model.machine.Machine;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.identity.MemberName;
import baton.controller.replication.membership.ControllerGroup;
import baton.protocol.net.OwnHost;
import java.io.IOException;
import java.security.PrivateKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The group as the service for machines asks about it. */
record RaftGroupFacts(ControllerGroup member, Supplier<GroupView> view) implements GroupFacts {
  @Override
  public long term() {
    return view.get().term();
  }

  @Override
  public String id() {
    return member.id();
  }

  @Override
  public List<String> addresses() {
    return List.copyOf(member.identity().peers().values());
  }

  @Override
  public String authority() {
    return member.identity().authority().known();
  }

  @Override
  public Optional<PrivateKey> authorityKey() {
    return member.identity().authorityKey();
  }

  @Override
  public Optional<PrivateKey> formerKey() {
    return member.identity().authority().formerKey();
  }

  @Override
  public Optional<String> memberOn(Machine machine) {
    Map<String, String> addresses = member.identity().peers();
    return view.get().members().stream()
        .map(one -> MemberName.id(one.name()))
        .filter(id ->
            MemberHosts.runsOn(id, addresses.getOrDefault(id, ""), machine)
                || (id.equals(id()) && isThisHost(machine)))
        .findFirst();
  }

  /** A single controller may have a loopback address. */
  private static boolean isThisHost(Machine machine) {
    try {
      return MemberHosts.names(OwnHost.name(), machine);
    } catch (IOException unknown) {
      return false;
    }
  }
}
