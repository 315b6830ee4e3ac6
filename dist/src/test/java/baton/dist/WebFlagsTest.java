package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.startup.WebOptions;
import baton.dist.console.WebFlags;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

class WebFlagsTest {
  private static final String OIDC =
      """
      http-url: https://baton.example/
      oidc-client-id: baton
      oidc-user-claim: login
      """;

  @TempDir Path directory;

  /** By default, picocli lets a switch invert the value from the file. */
  @Test
  void aSwitchInTheFileAndOnTheCommandLineIsOn() throws IOException {
    for (String key : List.of("standby", "http-behind-proxy", "oidc-allow-root")) {
      String flag = "--" + key;
      assertFalse(isOn(controller(""), flag), key);
      assertTrue(isOn(controller(key + ": true"), flag), key);
      assertTrue(isOn(controller(key + ": false", flag), flag), key);
      assertTrue(isOn(controller(key + ": true", flag), flag), key + " in both");
    }
  }

  private static boolean isOn(CommandLine command, String flag) {
    return command.getCommandSpec().findOption(flag).<Boolean>getValue();
  }

  @Test
  void aProxyNamedInTheFileAndOnTheCommandLineStillCounts() throws IOException {
    assertFalse(flags("").options().behindProxy());
    assertTrue(flags("http-behind-proxy: true").options().behindProxy());
    assertTrue(flags("", "--http-behind-proxy").options().behindProxy());
    assertTrue(flags("http-behind-proxy: true", "--http-behind-proxy").options().behindProxy());
  }

  @Test
  void theFileConfiguresSingleSignOn() throws IOException {
    WebOptions options = flags(OIDC + "oidc-issuer: https://login.example").options();
    URI issuer = URI.create("https://login.example");
    assertEquals(Optional.of(URI.create("https://baton.example")), options.url());
    assertEquals(
        Optional.of(new WebOptions.Oidc(issuer, "baton", Optional.empty(), "login", false)),
        options.oidc());
  }

  @Test
  void theCheckSaysWhatIsMissing() throws IOException {
    Path missing = directory.resolve("missing.pem");
    assertRefused("http-cert: " + missing, "need each other");
    assertRefused("http-cert: " + missing + "\nhttp-key: " + missing, "missing.pem does not exist");
    assertRefused(OIDC, "needs --oidc-issuer");
    assertRefused(OIDC + "oidc-issuer: http://login.example", "must be an https URL");
  }

  private void assertRefused(String yaml, String why) throws IOException {
    String said = assertThrows(ParameterException.class, flags(yaml)::check).getMessage();
    assertTrue(said.contains(why), said);
  }

  private WebFlags flags(String yaml, String... arguments) throws IOException {
    return (WebFlags) controller(yaml, arguments).getMixins().get("web");
  }

  private CommandLine controller(String yaml, String... arguments) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("baton.yaml"), "data: " + directory.resolve("data") + "\n" + yaml);
    CommandLine baton = Baton.commandLine("controller");
    ServiceConf.apply(baton, Optional.of(file.toString()));
    baton.parseArgs(
        Stream.concat(Stream.of("controller"), Stream.of(arguments)).toArray(String[]::new));
    return baton.getSubcommands().get("controller");
  }
}
