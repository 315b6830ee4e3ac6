package baton.controller.rules.setting;

import java.util.Optional;
import java.util.regex.Pattern;

/** Options of JobCompParams for jobcomp/kafka. Their defaults depend on the cluster's name. */
public final class KafkaSettings {
  public static final Setting<Optional<String>> TOPIC = topic("topic");
  public static final Setting<Optional<String>> TOPIC_JOB_START = topic("topic_job_start");

  private KafkaSettings() {}

  /** Unlike most options, a topic keeps its case. */
  private static Setting<Optional<String>> topic(String option) {
    Pattern given = Pattern.compile(option + "=([^,]*)");
    return Setting.text("JobCompParams")
        .named(option)
        .map(text -> given.matcher(text).results().findFirst().map(match -> match.group(1)));
  }
}
