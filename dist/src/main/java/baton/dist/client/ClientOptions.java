package baton.dist.client;

import baton.protocol.conf.ClientConf;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The options by which a user's command finds the controllers; a picocli mixin. */
public final class ClientOptions {
  @Option(
      names = "--slurm-conf",
      paramLabel = "FILE",
      description =
          "The cluster's slurm.conf; default: SLURM_CONF, /etc/slurm/slurm.conf, or the copy of a"
              + " configless cluster.")
  private Path slurmConf;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description =
          "Ask this address of Baton's page instead, with the token in BATON_TOKEN or SLURM_JWT."
              + " Separate several with commas; default: BATON_URL.")
  private String url;

  /** Makes the client. It sends nothing yet. */
  public ApiClient client() throws ApiFailure {
    String urls = url != null || slurmConf != null ? url : System.getenv("BATON_URL");
    return urls == null || urls.isBlank()
        ? ApiClient.ofCluster(file(), System.getenv())
        : ApiClient.ofUrls(List.of(urls.strip().split(" *, *", -1)), System.getenv());
  }

  private Path file() {
    return slurmConf != null ? slurmConf : ClientConf.find(System.getenv());
  }
}
