package baton.controller.rules.tres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TresPerTaskTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        " ; cpu=2; 4; ",
        "b; ; 4; b",
        " ; license/a=2; 4; a:8",
        "b:1; cpu=2,license/a@db:3; 2; b:1,a@db:6",
        " ; license/a; 4294967294; a:1"
      })
  void licensesOfTasksAreTheJobs(String own, String tres, long tasks, String all) {
    assertEquals(all, TresPerTask.withLicenses(own, tres, tasks));
  }
}
