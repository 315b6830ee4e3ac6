package baton.controller.conf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JobSubmitPluginNamesTest {
  @TempDir Path directory;

  @Test
  void onlyASitesOwnPluginIsReported() {
    ConfOutcome outcome =
        SampleConf.load(directory, SampleConf.SMALL + "JobSubmitPlugins=lua,site,job_submit/pbs\n");
    List<String> warnings =
        SampleConf.problems(directory, outcome).stream()
            .filter(problem -> problem.contains("cannot load"))
            .toList();
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).contains("plugin site,"), warnings.get(0));
  }
}
