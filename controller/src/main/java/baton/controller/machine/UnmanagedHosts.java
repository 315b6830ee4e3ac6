package baton.controller.machine;

import baton.controller.model.ClusterConfig;
import baton.controller.model.machine.Machine;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.rules.setting.StorageSettings;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Finds hosts that need the munge key, but have no agent to give them a new one. Pure. */
final class UnmanagedHosts {
  private final Set<String> managed = new HashSet<>(Set.of("localhost", "127.0.0.1", "::1"));

  UnmanagedHosts(Collection<Machine> members) {
    for (Machine member : members) {
      managed.add(member.name().value().toLowerCase(Locale.ROOT));
      managed.add(member.endpoint());
    }
  }

  Stream<String> nodes(ClusterConfig config) {
    return config.nodes().stream()
        .filter(node ->
            Stream.of(node.name().value(), node.hostName(), node.address())
                .noneMatch(this::isManaged))
        .map(node -> node.name().value());
  }

  /** Of controllers at these addresses, each host:port. */
  Stream<String> controllers(List<String> addresses) {
    return addresses.stream().map(PeerAddress::host).filter(host -> !isManaged(host));
  }

  Stream<String> slurmdbds(ClusterConfig config) {
    return Stream.of(StorageSettings.HOST.in(config), StorageSettings.BACKUP_HOST.in(config))
        .filter(
            host -> StorageSettings.IS_SLURMDBD.in(config) && !host.isEmpty() && !isManaged(host));
  }

  private boolean isManaged(String host) {
    return host != null
        && (managed.contains(host)
            || managed.contains(MemberHosts.shortName(host).toLowerCase(Locale.ROOT)));
  }
}
