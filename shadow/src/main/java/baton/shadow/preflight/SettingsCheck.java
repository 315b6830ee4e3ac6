package baton.shadow.preflight;

import baton.controller.conf.text.PlacedSetting;
import baton.controller.report.Samples;
import baton.controller.rules.setting.JobCompSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Settings of slurm.conf that Baton does not honour, or not as slurmctld does. */
public final class SettingsCheck implements Check {
  private static final String NAME = "settings";
  private static final int MOST_PLACES = 3;
  private static final int MOST_LETTERS = 60;

  private final List<PlacedSetting> settings;

  public SettingsCheck(List<PlacedSetting> settings) {
    this.settings = List.copyOf(settings);
  }

  @Override
  public List<Finding> look() {
    List<Finding> findings = differences();
    return findings.isEmpty()
        ? List.of(
            Finding.go(NAME, "all " + settings.size() + " settings of slurm.conf are supported"))
        : findings;
  }

  /** One finding for each thing that is otherwise; none if all settings hold. */
  public List<Finding> differences() {
    return withKeys().stream().map(Keyed::finding).toList();
  }

  /** A finding, and the first key of slurm.conf that causes it. */
  public record Keyed(String key, Finding finding) {}

  /** The differences with their keys. */
  public List<Keyed> withKeys() {
    List<Keyed> findings = new ArrayList<>();
    for (SettingRule rule : SettingRule.all()) {
      List<PlacedSetting> set = settings.stream().filter(rule::tells).toList();
      boolean has = rule.with().isEmpty() || settings.stream().anyMatch(rule::needs);
      if (!set.isEmpty() && has) {
        findings.add(
            new Keyed(
                set.get(0).key(),
                new Finding(
                    NAME,
                    rule.verdict(),
                    places(set, set.size()),
                    places(set, MOST_PLACES),
                    rule.otherwise(),
                    rule.remedy())));
      }
    }
    return findings;
  }

  private static String places(List<PlacedSetting> set, int most) {
    return Samples.withCommas(set.stream().map(SettingsCheck::place).toList(), most);
  }

  private static String withoutCredentials(PlacedSetting setting) {
    return setting.key().equalsIgnoreCase(JobCompSettings.LOCATION_KEY)
        ? JobCompSettings.withoutCredentials(setting.value())
        : setting.value();
  }

  /** Where a key stands, and what it says, unless that may be a password. */
  static String place(PlacedSetting setting) {
    boolean secret = setting.key().toLowerCase(Locale.ROOT).endsWith("pass");
    String text = setting.key() + "=" + (secret ? "(hidden)" : withoutCredentials(setting));
    return setting.file()
        + ":"
        + setting.line()
        + " "
        + (text.length() > MOST_LETTERS ? text.substring(0, MOST_LETTERS) + "..." : text);
  }
}
