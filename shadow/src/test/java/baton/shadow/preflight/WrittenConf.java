package baton.shadow.preflight;

import baton.controller.conf.SlurmConf;
import baton.controller.host.StartRefused;
import baton.controller.startup.LoadedConfiguration;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small cluster's slurm.conf: two nodes of this host, and a backup if it is wanted. */
final class WrittenConf {
  private WrittenConf() {}

  static SlurmConf in(Path directory, String... more) throws IOException, StartRefused {
    Path file = directory.resolve("slurm.conf");
    Files.writeString(
        file,
        """
        ClusterName=one
        SlurmctldHost=ctl(127.0.0.1)
        SlurmUser=%s
        NodeName=n[1-2] NodeAddr=127.0.0.1
        PartitionName=main Nodes=ALL
        """
                .formatted(System.getProperty("user.name"))
            + String.join("\n", more)
            + "\n");
    return LoadedConfiguration.quietly(file, Release.V24_11);
  }
}
