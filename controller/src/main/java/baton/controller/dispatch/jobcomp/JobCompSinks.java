package baton.controller.dispatch.jobcomp;

import baton.controller.model.ClusterConfig;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.JobCompType;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Optional;

/** Makes the sink of each JobCompType. */
public final class JobCompSinks {
  private static final String DEFAULT_FILE = "/var/log/slurm_jobcomp.log";

  public JobCompSinks() {}

  /** The sink of a configuration, not yet opened; empty if it has none. */
  public Optional<JobCompSink> of(ClusterConfig config) {
    return JobCompSettings.TYPE.in(config).map(type -> of(type, config));
  }

  private JobCompSink of(JobCompType type, ClusterConfig config) {
    String location = JobCompSettings.LOCATION.in(config);
    return switch (type) {
      case FILETXT ->
          new FiletxtSink(
              Path.of(location.isEmpty() ? DEFAULT_FILE : location), ZoneId.systemDefault());
    };
  }
}
