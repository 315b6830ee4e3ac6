package baton.shadow;

import baton.shadow.compare.Classification;
import baton.shadow.compare.Comparison;
import baton.shadow.compare.Decisions;
import baton.shadow.compare.DifferenceGroup;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What a shadow has found since it was first started.
 *
 * @param cluster the cluster's name
 * @param release what its slurmctld is of
 * @param since when the comparison began
 * @param at when this was written
 * @param load what the shadow asked of slurmctld
 * @param memory what the shadow takes of this host
 * @param state what Baton would tell of all jobs, nodes and partitions against what slurmctld does
 * @param answers answers to clients that came through the relay against those that Baton would have
 *     given
 * @param decisions what Baton's scheduler would have done with the jobs against what slurmctld did
 * @param dropped answers that were not compared, for lack of room or time
 * @param problems what could not be taken from the saved state the last time
 * @param ignoredSettings settings of slurm.conf that Baton does not honour: nothing here tells what
 *     they change
 */
public record Report(
    String cluster,
    String release,
    Instant since,
    Instant at,
    Load load,
    Memory memory,
    Comparison state,
    Comparison answers,
    Decisions decisions,
    long dropped,
    List<String> problems,
    List<IgnoredSetting> ignoredSettings) {
  private static final String WITHHELD =
      "PrivateData is set: only baton shadow --report shows jobs, nodes and values.";

  public Report {
    // reports of earlier versions have none
    ignoredSettings = ignoredSettings == null ? List.of() : List.copyOf(ignoredSettings);
    memory = memory == null ? new Memory(0, 0) : memory;
  }

  /**
   * The shadow's own memory.
   *
   * @param usedMiB what it takes for its data
   * @param mostMiB what it may take for them; when that is not enough it ends
   */
  public record Memory(long usedMiB, long mostMiB) {
    private static final int MIB_BITS = 20;

    static Memory now() {
      Runtime here = Runtime.getRuntime();
      return new Memory(here.totalMemory() >> MIB_BITS, here.maxMemory() >> MIB_BITS);
    }
  }

  /**
   * What the shadow costs slurmctld.
   *
   * @param questions questions asked
   * @param unanswered those that got no answer
   * @param waitedMillis how long all answers took together, the network's part included
   */
  public record Load(long questions, long unanswered, long waitedMillis) {
    Load plus(long moreQuestions, long moreUnanswered, long moreMillis) {
      return new Load(
          questions + moreQuestions, unanswered + moreUnanswered, waitedMillis + moreMillis);
    }
  }

  /** The answer to the question that the shadow was started for. */
  @JsonProperty
  public Readiness readiness() {
    return Readiness.of(this);
  }

  /** How many differences nobody has explained: the cluster may move when this stays 0. */
  @JsonProperty
  public long unexplained() {
    return state.unexplained() + answers.unexplained();
  }

  /** Whether there is anything that the number of differences could say something about. */
  public boolean hasCompared() {
    return state.records() + answers.answers() > 0;
  }

  /** Only differences that were seen since then. */
  public Report since(Instant day) {
    return with(comparison -> comparison.since(day), ignoredSettings);
  }

  /** The same where differences and settings of these names are accepted. */
  Report accepting(Set<String> names, String reason) {
    return with(
        comparison -> comparison.accepting(names, reason),
        ignoredSettings.stream()
            .map(one -> names.contains(one.key()) ? one.asAccepted() : one)
            .toList());
  }

  /** The kinds of differences of both comparisons, the worst first. */
  List<DifferenceGroup> findings(Classification verdict) {
    // the shadow's own questions and those of clients find the same
    Map<List<String>, DifferenceGroup> kinds = new LinkedHashMap<>();
    Stream.concat(state.findings().stream(), answers.findings().stream())
        .filter(one -> one.verdict() == verdict)
        .forEach(one ->
            kinds.merge(
                List.of(one.field(), one.release(), one.reason()),
                one,
                BinaryOperator.maxBy(Comparator.comparing(DifferenceGroup::last))));
    return kinds.values().stream().sorted(Comparator.comparing(DifferenceGroup::meaning)).toList();
  }

  /** How many problems there are, whether or not their texts are withheld. */
  long problemCount() {
    return problems.stream().filter(one -> !one.equals(WITHHELD)).count();
  }

  private Report with(UnaryOperator<Comparison> change, List<IgnoredSetting> settings) {
    return new Report(
        cluster,
        release,
        since,
        at,
        load,
        memory,
        change.apply(state),
        change.apply(answers),
        decisions,
        dropped,
        problems,
        settings);
  }

  /** The figures alone, for those who may not see every job and node. */
  Report withoutRecords() {
    return new Report(
        cluster,
        release,
        since,
        at,
        load,
        memory,
        state.withoutRecords(),
        answers.withoutRecords(),
        decisions.withoutRecords(),
        dropped,
        Stream.concat(Stream.of(WITHHELD), problems.stream().map(any -> "(withheld)")).toList(),
        ignoredSettings);
  }

  /** One line for a log. */
  public String line() {
    return "unexplained differences: "
        + unexplained()
        + " (state "
        + state.unexplained()
        + ", answers "
        + answers.unexplained()
        + "); compared: "
        + state.records()
        + " records, "
        + answers.answers()
        + " answers to clients, "
        + decisions.all().started()
        + " starts of jobs; asked slurmctld "
        + load.questions()
        + " times, "
        + load.waitedMillis()
        + " ms; memory: "
        + memory.usedMiB()
        + " MiB";
  }
}
