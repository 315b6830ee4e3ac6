package baton.shadow;

import baton.shadow.compare.Classification;
import baton.shadow.compare.Decisions;
import baton.shadow.compare.DifferenceGroup;
import baton.shadow.compare.Totals;
import baton.shadow.compare.UserImpact;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Whether a cluster can move, as far as a report tells.
 *
 * @param stage the same for programs
 * @param sentence for people
 */
public record Readiness(@JsonProperty Stage stage, @JsonProperty String sentence) {
  private static final long ENOUGH_STARTS = 100;
  private static final long ENOUGH_OF_A_PARTITION = 30;
  private static final Duration ENOUGH_TIME = Duration.ofDays(1);

  /** What there is to do. */
  public enum Stage {
    READY,
    NOT_READY,
    NOT_KNOWN
  }

  /** So many things of one kind that speak against a move. */
  private record Obstacle(String text, long count) {}

  static Readiness of(Report report) {
    Map<UserImpact, Set<String>> unexplained = unexplained(report);
    List<Obstacle> obstacles = obstacles(report, unexplained);
    if (!obstacles.isEmpty()) {
      long count = obstacles.stream().mapToLong(Obstacle::count).sum();
      return new Readiness(
          Stage.NOT_READY,
          "Not ready, because of "
              + counted(count, "thing")
              + " that would matter: "
              + obstacles.stream()
                  .map(one -> one.text() + (count > 1 ? " (" + one.count() + ")" : ""))
                  .collect(Collectors.joining("; "))
              + ".");
    }
    List<String> lacks = lacks(report);
    if (!lacks.isEmpty()) {
      return new Readiness(Stage.NOT_KNOWN, "Not known yet: " + String.join("; ", lacks) + ".");
    }
    int inJson = unexplained.getOrDefault(UserImpact.JSON_VALUE, Set.of()).size();
    return new Readiness(
        Stage.READY,
        "Ready to move"
            + (inJson == 0
                ? ""
                : ", unless a script reads " + counted(inJson, "field") + " of JSON listed below")
            + (report.answers().submissions() == 0
                ? "; submissions were not compared, since none came through the relay"
                : "")
            + ".");
  }

  /** The fields that differ without a reason, by what they mean; the worst first. */
  private static Map<UserImpact, Set<String>> unexplained(Report report) {
    Map<UserImpact, Set<String>> fields = new EnumMap<>(UserImpact.class);
    for (DifferenceGroup finding : report.findings(Classification.UNEXPLAINED)) {
      fields.computeIfAbsent(finding.meaning(), any -> new HashSet<>()).add(finding.field());
    }
    return fields;
  }

  private static List<Obstacle> obstacles(Report report, Map<UserImpact, Set<String>> unexplained) {
    List<Obstacle> all = new ArrayList<>();
    all.add(new Obstacle("Baton could not read all that slurmctld saved", report.problemCount()));
    unexplained.forEach((meaning, fields) ->
        all.add(new Obstacle(meaning.text(), meaning.matters() ? fields.size() : 0)));
    longerWaits(report.decisions(), report.decisions()::marginSeconds)
        .forEach(text -> all.add(new Obstacle(text, 1)));
    all.add(
        new Obstacle(
            "Baton would ignore settings of slurm.conf",
            report.ignoredSettings().stream().filter(one -> !one.accepted()).count()));
    all.removeIf(one -> one.count() == 0);
    return all;
  }

  /**
   * Whose waits would be longer. Partitions count too: many short waits elsewhere can hide theirs.
   *
   * @param margin how many seconds of an excess are put down to chance
   */
  private static List<String> longerWaits(Decisions decisions, ToDoubleFunction<Totals> margin) {
    // within an hour, one start can move the mean of a long queue by a third
    if (decisions.observedSeconds() < ENOUGH_TIME.toSeconds()) {
      return List.of();
    }
    Totals all = decisions.all();
    if (all.jobs() >= ENOUGH_STARTS && all.excessWait() > margin.applyAsDouble(all)) {
      return List.of(waits("jobs", all));
    }
    return decisions.groups().stream()
        .filter(group -> group.kind() == Decisions.Kind.PARTITION)
        .filter(group -> group.totals().jobs() >= ENOUGH_OF_A_PARTITION)
        .filter(group -> group.totals().excessWaitOfPart() > margin.applyAsDouble(group.totals()))
        .map(group -> waits("jobs of partition " + group.name(), group.totals()))
        .toList();
  }

  /** Whether waits would be too long if chance had no part in them. */
  public static boolean waitsMayBeLonger(Decisions decisions) {
    return !longerWaits(decisions, any -> 0).isEmpty();
  }

  private static String waits(String who, Totals jobs) {
    return "%s would wait %s instead of %s"
        .formatted(
            who, ReportLayout.time(jobs.meanWouldHaveWaited()), ReportLayout.time(jobs.meanWait()));
  }

  private static List<String> lacks(Report report) {
    if (!report.hasCompared()) {
      return List.of("nothing was compared yet");
    }
    List<String> lacks = new ArrayList<>();
    long starts = report.decisions().all().started();
    if (starts < ENOUGH_STARTS) {
      lacks.add(
          "the shadow has compared "
              + counted(starts, "job start")
              + " and needs "
              + ENOUGH_STARTS);
    }
    long seconds = report.decisions().observedSeconds();
    if (seconds < ENOUGH_TIME.toSeconds()) {
      lacks.add(
          "the shadow has watched for " + ReportLayout.time((double) seconds) + " and needs a day");
    }
    longerWaits(report.decisions(), any -> 0)
        .forEach(text -> lacks.add(text + ", which may be chance: let the shadow run longer"));
    return Collections.unmodifiableList(lacks);
  }

  static String counted(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
