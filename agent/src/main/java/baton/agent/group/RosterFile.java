package baton.agent.group;

import baton.agent.host.HostFile;
import baton.controller.machine.MachineWire;
import baton.controller.model.Format;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineOrders;
import baton.controller.model.machine.MachineSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the roster so that the agent can start without a controller. The file {@code machines}
 * holds a format number, then a line of orders in that format.
 */
public final class RosterFile {
  private static final Logger LOG = LoggerFactory.getLogger(RosterFile.class);
  private static final String FILE = "machines";

  private RosterFile() {}

  /** Reads it; where it cannot be used, the group tells all again. */
  public static Roster load(Path state, MachineName self) throws IOException {
    Path file = state.resolve(FILE);
    if (!Files.exists(file)) {
      return Roster.of(self);
    }
    try {
      List<String> lines = HostFile.readLines(file);
      MachineOrders orders = MachineWire.orders(lines.get(1), MachineWire.format(lines.get(0)));
      return Roster.of(self).with(orders.toBuilder().leader("").build());
    } catch (IOException | RuntimeException unusable) {
      LOG.warn("ignoring unreadable file {}: {}", file, unusable.getMessage());
      return Roster.of(self);
    }
  }

  public static void save(Path state, Roster roster) throws IOException {
    MachineOrders orders =
        MachineOrders.builder()
            .settings(roster.settings())
            .machines(List.copyOf(roster.machines().values()))
            .members(roster.machines().size())
            .build();
    // an earlier agent can read the first format after a rollback
    MachineSettings settings = roster.settings();
    Format format =
        settings.k3s().agentTokens() > 0
                || settings.allocatesMemory()
                || !settings.siteFiles().isEmpty()
            ? Format.V5
            : MachineWire.FIRST;
    HostFile.write(
        state.resolve(FILE),
        format.value() + "\n" + MachineWire.encode(orders, format) + "\n",
        HostFile.SECRET);
  }

  /** Forgets the machines of a cluster that this one has left. */
  public static void forget(Path state) throws IOException {
    Files.deleteIfExists(state.resolve(FILE));
  }
}
