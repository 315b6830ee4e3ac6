package baton.controller.dispatch.jobcomp;

import baton.controller.dispatch.script.ScriptRunner;
import baton.controller.journal.WorkerContext;
import baton.controller.model.ClusterConfig;
import baton.controller.model.accounting.JobCompId;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.setting.JobCompSettings;
import baton.controller.rules.setting.JobCompType;
import baton.controller.rules.setting.MysqlSettings;
import baton.controller.rules.setting.Setting;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Makes the sink of each JobCompType. */
public final class JobCompSinks {
  private static final String DEFAULT_FILE = "/var/log/slurm_jobcomp.log";

  private final ScriptRunner programs;
  private final WorkerContext context;
  private final SinkHost host;

  /** For the sinks of jobcomp/kafka, one after the other. */
  private final Set<JobCompId> acknowledged = new HashSet<>();

  /** Made on first use and kept, because a client's threads cannot be stopped. */
  private HttpClient http;

  /**
   * @param programs runs the program of jobcomp/script
   */
  public JobCompSinks(ScriptRunner programs, WorkerContext context, SinkHost host) {
    this.programs = programs;
    this.context = context;
    this.host = host;
  }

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
      case SCRIPT -> new ScriptSink(Path.of(location), programs, EmulatedRelease.of(config));
      case ELASTICSEARCH -> new ElasticsearchSink(http(), withCredentials(location), config);
      case MYSQL -> new MysqlSink(config, this::password, host.starter(), MysqlSink.TIMEOUT);
      case LUA -> new LuaSink(host.lua(), context.log()::state, context.time(), LuaSink.CALL_LIMIT);
      case KAFKA -> new KafkaSink(config, acknowledged, context.time(), KafkaSink.TIMEOUT);
    };
  }

  /** The values that a configuration's sink reads. It is made anew when they change. */
  static List<?> settingsIn(ClusterConfig config) {
    return JobCompSettings.TYPE.in(config).stream()
        .flatMap(type -> Stream.concat(Stream.of(JobCompSettings.TYPE), settings(type).stream()))
        .map(setting -> setting.in(config))
        .toList();
  }

  private static List<Setting<?>> settings(JobCompType type) {
    return switch (type) {
      case FILETXT -> FiletxtSink.SETTINGS;
      case SCRIPT -> ScriptSink.SETTINGS;
      case ELASTICSEARCH -> ElasticsearchSink.SETTINGS;
      case MYSQL -> MysqlSink.SETTINGS;
      case LUA -> LuaSink.SETTINGS;
      case KAFKA -> KafkaSink.SETTINGS;
    };
  }

  private String password() {
    return host.secrets().apply(MysqlSettings.PASSWORD_KEY);
  }

  /** This host's credentials go only to the place for which its own file gives them. */
  private String withCredentials(String url) {
    return Optional.ofNullable(host.secrets().apply(JobCompSettings.LOCATION_KEY))
        .map(String::trim)
        .filter(own -> JobCompSettings.withoutCredentials(own).equals(url))
        .orElse(url);
  }

  private synchronized HttpClient http() {
    if (http == null) {
      http = ElasticsearchSink.newClient();
    }
    return http;
  }
}
