package baton.dist.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The options by which a user's command finds the controllers; a picocli mixin. */
public final class ClientOptions {
  private static final Path INSTALLED = Path.of("/etc/slurm/slurm.conf");

  /** Where slurmd and sackd keep what they fetch in a configless cluster. */
  private static final Path FETCHED = Path.of("/run/slurm/conf/slurm.conf");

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
    if (slurmConf != null) {
      return slurmConf;
    }
    String named = System.getenv("SLURM_CONF");
    if (named != null && !named.isEmpty()) {
      return Path.of(named);
    }
    return Files.exists(INSTALLED) || !Files.exists(FETCHED) ? INSTALLED : FETCHED;
  }
}
