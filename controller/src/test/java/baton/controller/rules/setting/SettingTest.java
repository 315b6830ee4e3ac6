package baton.controller.rules.setting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import baton.controller.model.ClusterConfig;
import baton.controller.model.Parameter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingTest {
  private static ClusterConfig config(String key, String value) {
    return ClusterConfig.builder()
        .parameters(List.of(Parameter.builder().name(key).value(value).build()))
        .build();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "bf_max_job_test=7 | 7",
        "defer, BF_Max_Job_Test=7 | 7",
        "bf_max_job_test=7,bf_max_job_test=9 | 7",
        "bf_max_job_test=0 | 500",
        "bf_max_job_test=1000001 | 500",
        "bf_max_job_test=many | 500",
        "| 500"
      })
  void aNumberOutsideItsRangeGivesTheDefault(String text, long expected) {
    assertEquals(
        expected, SchedulerParameters.BF_MAX_JOB_TEST.in(config("SchedulerParameters", text)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"foo=1,Enable_Configless | true", "cloud_dns | false", "| false"})
  void aFlagIsFoundInAnyCase(String text, boolean expected) {
    assertEquals(
        expected, SlurmctldParameters.ENABLE_CONFIGLESS.in(config("slurmctldparameters", text)));
  }

  @Test
  void aValueIsParsedOnceAndFollowsAReconfiguration() {
    Setting<List<String>> types = Setting.items("GresTypes");
    ClusterConfig first = config("GresTypes", "gpu, mps");
    List<String> parsed = types.in(first);

    assertSame(parsed, types.in(first));
    assertEquals(List.of("nic"), types.in(config("GresTypes", "nic")));
    assertEquals(List.of("gpu", "mps"), types.in(first));
  }
}
