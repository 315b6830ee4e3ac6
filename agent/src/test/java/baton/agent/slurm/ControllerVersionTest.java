package baton.agent.slurm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ControllerVersionTest {
  @ParameterizedTest
  @CsvSource({
    "22.05, 22.05.8, 22.05.8",
    "22.05, 24.11.5, 22.05.0",
    "24.11, '', 24.11.0",
    "'', 24.11.5, 24.11.5"
  })
  void aNewControllerEmulatesTheReleaseThatItsGroupReports(
      String release, String installed, String expected) {
    assertEquals(expected, ControllerReconciler.versionOf(release, installed));
  }
}
