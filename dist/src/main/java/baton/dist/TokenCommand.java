package baton.dist;

import baton.controller.web.ApiJson;
import baton.controller.web.login.IssuedToken;
import baton.controller.web.login.TokenEndpoint;
import baton.controller.web.login.TokenEnvelope;
import baton.controller.web.login.TokenOrder;
import baton.dist.client.ApiClient;
import baton.dist.client.ApiFailure;
import baton.dist.console.ExitCode;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code baton token}. */
@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    description = {
      "Prints a token that logs you in to the live page and the HTTP API.",
      "Run it on a login node. Whoever has the token can see, cancel, hold and release jobs as you."
    },
    footer = {
      "",
      "Examples:",
      "  baton token --link",
      "  export BATON_TOKEN=$(baton token --lifespan 7d)"
    })
final class TokenCommand implements Callable<Integer> {
  private static final Pattern LIFESPAN = Pattern.compile("([1-9][0-9]{0,8})([smhd]?)");
  private static final Map<String, Long> SECONDS =
      Map.of("", 1L, "s", 1L, "m", 60L, "h", 3600L, "d", 86_400L);

  @Spec private CommandSpec spec;

  @Mixin private ConfOption slurmConf;

  @Option(
      names = "--lifespan",
      paramLabel = "TIME",
      description = "Seconds, or a time such as 30m, 8h or 7d; default: 12h, or the site's limit.")
  private String lifespan;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "Ask at this address of --http. Controllers on standby have no Slurm port.")
  private String url;

  @Option(names = "--link", description = "Print a link that opens the page, logged in.")
  private boolean link;

  @Option(names = "--json", description = "Print the token, its expiry and the link as JSON.")
  private boolean json;

  /**
   * @param expires in epoch seconds
   * @param link null if no browser can log in
   */
  record Output(String token, long expires, String link) {}

  @Override
  public Integer call() {
    Long seconds = lifespan == null ? null : seconds();
    try {
      ApiClient client =
          url == null
              ? ApiClient.ofCluster(slurmConf.file(), System.getenv())
              : ApiClient.ofStandby(url, slurmConf.file(), System.getenv());
      TokenEnvelope envelope = new TokenEnvelope();
      TokenOrder order = new TokenOrder(envelope.publicKey(), seconds);
      IssuedToken issued = client.post(TokenEndpoint.PATH, order, IssuedToken.class);
      String token = envelope.open(issued.sealedToken());
      String page = issued.pageUrl() == null ? null : issued.pageUrl() + "/#token=" + token;
      return print(new Output(token, issued.expires(), page));
    } catch (ApiFailure failure) {
      say(failure.getMessage());
      return failure.exitCode();
    } catch (GeneralSecurityException damaged) {
      say("The controller's answer cannot be decrypted: " + damaged.getMessage());
      return ExitCode.FAILED;
    }
  }

  private long seconds() {
    Matcher time = LIFESPAN.matcher(lifespan);
    if (!time.matches()) {
      throw new ParameterException(
          spec.commandLine(), "--lifespan takes a time such as 900, 30m or 7d, not " + lifespan);
    }
    return Long.parseLong(time.group(1)) * SECONDS.get(time.group(2));
  }

  private int print(Output output) {
    if (link && output.link() == null) {
      say("The controller knows no address for browsers. Ask the administrator to set --http-url.");
      return ExitCode.FAILED;
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(new String(ApiJson.write(output).toByteArray(), StandardCharsets.UTF_8));
    } else {
      out.println(link ? output.link() : output.token());
    }
    out.flush();
    if (link && !json) {
      DateTimeFormatter local =
          DateTimeFormatter.ISO_LOCAL_DATE_TIME.withZone(ZoneId.systemDefault());
      say(
          "Valid until "
              + local.format(Instant.ofEpochSecond(output.expires()))
              + ". Keep it secret.");
    }
    return ExitCode.DONE;
  }

  private void say(String line) {
    spec.commandLine().getErr().println(line);
    spec.commandLine().getErr().flush();
  }
}
