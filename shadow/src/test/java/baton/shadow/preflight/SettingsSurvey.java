package baton.shadow.preflight;

import baton.controller.conf.ConfOutcome;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.text.PlacedSetting;
import baton.protocol.conf.ConfProblem;
import baton.protocol.type.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Preflight's verdicts on the settings of many other sites: {@code bin/migration/preflight-survey}.
 * It runs only the checks that read slurm.conf, so it contacts none of the hosts named there.
 */
public final class SettingsSurvey {
  private static final SlurmConf.Host ANY_HOST =
      new SlurmConf.Host("localhost", user -> OptionalLong.of(0));

  private SettingsSurvey() {}

  public static void main(String[] arguments) throws IOException {
    Map<String, Integer> counts = new TreeMap<>();
    try (Stream<Path> all = Files.walk(Path.of(arguments[0]))) {
      for (Path file : all.filter(path -> path.endsWith("slurm.conf")).sorted().toList()) {
        counts.merge(verdict(file), 1, Integer::sum);
      }
    }
    counts.forEach((verdict, files) -> System.out.println(verdict + ": " + files));
  }

  /** As preflight does when no slurmctld answers: with the newest release, or else the oldest. */
  private static String verdict(Path file) {
    ConfOutcome outcome = SlurmConf.load(file, Release.NEWEST, ANY_HOST);
    if (outcome instanceof ConfOutcome.Refused) {
      outcome = SlurmConf.load(file, Release.OLDEST, ANY_HOST);
    }
    if (!(outcome instanceof ConfOutcome.Loaded loaded)) {
      outcome.problems().stream()
          .filter(problem -> problem.severity() == ConfProblem.Severity.ERROR)
          .forEach(problem -> System.out.println("unreadable\t" + problem));
      return "unreadable";
    }
    List<PlacedSetting> keys = new ArrayList<>(loaded.conf().placedSettings());
    List<Finding> findings = new ArrayList<>(new SettingsCheck(keys).differences());
    findings.addAll(new AuthenticationCheck(loaded.conf()).warnings());
    findings.forEach(
        one -> System.out.println(file + "\t" + one.verdict().label() + "\t" + one.brief()));
    keys.addAll(loaded.conf().unknownSettings());
    boolean refused = !new KeysCheck(keys, EnumSet.allOf(Release.class)).look().isEmpty();
    return (refused ? "refused by Slurm too; without those keys " : "")
        + Verdict.of(findings).label();
  }
}
