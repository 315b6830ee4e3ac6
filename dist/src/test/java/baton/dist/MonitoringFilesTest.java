package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The files for Prometheus that the package installs, as promtool sees them. */
final class MonitoringFilesTest {
  private static final Path ALERTS = Path.of("monitoring/alerts.yml");
  private static final Path CASES = Path.of("src/test/resources/baton/dist/alerts-test.yml");

  @Test
  void theConfigurationAndItsRulesLoad() throws Exception {
    promtool("check", "config", "monitoring/prometheus.yml");
  }

  @Test
  void everyAlertFiresOnItsSymptom() throws Exception {
    String cases = Files.readString(CASES);
    for (Matcher alert = Pattern.compile("alert: (\\w+)").matcher(Files.readString(ALERTS));
        alert.find(); ) {
      assertTrue(cases.contains("alertname: " + alert.group(1) + "\n"), alert.group(1));
    }
    promtool("test", "rules", CASES.toString());
  }

  private static void promtool(String command, String kind, String file) throws Exception {
    Process process =
        new ProcessBuilder("promtool", command, kind, file).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), said);
  }
}
