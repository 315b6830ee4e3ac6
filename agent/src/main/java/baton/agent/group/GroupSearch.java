package baton.agent.group;

import baton.agent.host.HostPaths;
import baton.controller.host.StartRefused;
import baton.controller.replication.control.ControlClient;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.identity.Trust;
import baton.controller.startup.MungeTrust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for a group that was restored from a backup, and so has another authority and perhaps
 * another address. munge vouches for it, as it does for a controller that joins (ADR 0063). Blocks;
 * for one thread.
 */
public final class GroupSearch {
  private static final Logger LOG = LoggerFactory.getLogger(GroupSearch.class);
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(3);

  /** A machine that is off costs a second, and the agent has other work. */
  private static final Duration LONGEST = Duration.ofSeconds(5);

  private static final int MOST_AT_ONCE = 200;

  /** A slurmd that has slurm.conf from the controllers keeps it here. */
  private static final Path FETCHED_CONF = Path.of("/run/slurm/conf/slurm.conf");

  private final int port;
  private final Deque<String> unasked = new ArrayDeque<>();

  /**
   * @param port where controllers listen
   */
  public GroupSearch(int port) {
    this.port = port;
  }

  /** Asks the next machines; returns the identity to try with a group that one of them is in. */
  public Optional<AgentIdentity> next(AgentIdentity identity, Roster roster) {
    if (unasked.isEmpty()) {
      Stream.concat(
              identity.controllers().stream(),
              roster.machines().values().stream()
                  .filter(machine -> machine.endpoint() != null)
                  .map(machine -> Endpoint.of(machine.endpoint(), port)))
          .distinct()
          .forEach(unasked::add);
    }
    Path conf = Files.exists(HostPaths.SLURM_CONF) ? HostPaths.SLURM_CONF : FETCHED_CONF;
    long end = System.nanoTime() + LONGEST.toNanos();
    try (MungeTrust trust = MungeTrust.of(conf)) {
      for (int i = 0; i < MOST_AT_ONCE && !unasked.isEmpty() && System.nanoTime() - end < 0; i++) {
        String address = unasked.remove();
        String authority = authorityAt(address, trust);
        boolean isKnown =
            authority.equals(identity.authority()) && identity.controllers().contains(address);
        if (!authority.isEmpty() && !isKnown) {
          return Optional.of(identity.told(authority, List.of(address)));
        }
      }
    } catch (StartRefused noConf) {
      LOG.debug("cannot look for a restored group: {}", noConf.getMessage());
    }
    return Optional.empty();
  }

  private static String authorityAt(String address, Trust trust) {
    try {
      return ControlClient.ask(
              address, Map.of(ControlField.OPERATION, ControlField.PROBE), trust, ANSWER_WITHIN)
          .get(ControlField.AUTHORITY);
    } catch (IOException noController) {
      return "";
    }
  }
}
