package baton.controller.main;

import baton.controller.fault.ProcessFaultHandler;
import baton.controller.host.StartRefused;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.startup.ControllerOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One process that is a controller of many clusters, one after the other: what a test asks of
 * hundreds of configurations costs little more than one start. Each line of standard input names a
 * slurm.conf; the answer is {@code ready} when its controller serves, or why there is none. An
 * empty line ends it, which is told as well. Used by bin/comparison/conf-compare.
 */
public final class ControllersInTurn {
  private static final long SNAPSHOT_COMMANDS = 100_000;

  private ControllersInTurn() {}

  /** Takes Slurm's version to stand in for, and a directory for what the controllers keep. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Controller controller = null;
    int count = 0;
    for (String conf = in.readLine(); conf != null; conf = in.readLine()) {
      if (controller != null) {
        controller.close();
      }
      controller = null;
      if (conf.isEmpty()) {
        System.out.println("ended");
        continue;
      }
      Path data = Path.of(arguments[1], Integer.toString(++count));
      try {
        controller =
            Controller.start(
                options(Path.of(conf), data, arguments[0]), new ProcessFaultHandler(), () -> {});
        System.out.println("ready");
      } catch (StartRefused refused) {
        System.out.println("refused: " + String.join(" ", refused.lines()));
      }
    }
    // what a controller leaves running goes with the process
    System.exit(0);
  }

  private static ControllerOptions options(Path conf, Path data, String version) {
    return new ControllerOptions(
        conf,
        data,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        SNAPSHOT_COMMANDS,
        ReplicationSettings.ELECTION_MILLIS,
        false,
        asked -> List.of(),
        version,
        false);
  }
}
