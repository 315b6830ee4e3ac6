package baton.shadow.compare;

import baton.protocol.message.MessageType;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Adds up what was found. Bounded, whatever is found. Thread-safe. */
public final class DifferenceGroups {
  static final int MOST_KEYS = 1000;
  private static final int MOST_KINDS = 2000;

  private final DifferenceRules rules;
  private final Map<Kind, Sum> sums = new LinkedHashMap<>();
  private final TransientDifferences passing = new TransientDifferences();
  private long answers;
  private long submissions;
  private long records;
  private long moving;

  /** Goes on from an earlier report. */
  public DifferenceGroups(DifferenceRules rules, Comparison before) {
    this.rules = rules;
    this.answers = before.answers();
    this.submissions = before.submissions();
    this.records = before.records();
    this.moving = before.moving();
    for (DifferenceGroup finding : before.findings()) {
      sums.put(
          new Kind(finding.verdict(), finding.release(), finding.field(), finding.reason()),
          new Sum(finding));
    }
  }

  private record Kind(Classification verdict, String release, String field, String reason) {}

  private static final class Sum {
    private final Set<String> keys;
    private long records;
    private long times;
    private DifferenceGroup last;

    Sum(DifferenceGroup last) {
      this.last = last;
      this.records = last.records();
      this.times = last.times();
      this.keys = new LinkedHashSet<>(last.keys());
    }

    /** Whether it is another record; once there are too many to remember, each time counts. */
    void add(String key) {
      times++;
      if (keys.size() >= MOST_KEYS ? !keys.contains(key) : keys.add(key)) {
        records++;
      }
    }

    DifferenceGroup sum() {
      return new DifferenceGroup(
          last.verdict(),
          last.release(),
          last.question(),
          last.field(),
          last.reason(),
          records,
          times,
          List.copyOf(keys),
          last.example(),
          last.ours(),
          last.theirs(),
          last.first(),
          last.last());
    }
  }

  /** How many differences nobody would have explained. */
  long unexplained(Release release, AnswerComparison.Result found) {
    return found.differences().stream()
        .filter(one -> !one.moving() && rules.about(one, release).isEmpty())
        .count();
  }

  /** Judges what a comparison found, and adds it. */
  synchronized void add(ObservedRpc exchange, AnswerComparison.Result found) {
    answers++;
    submissions += PossibleRequesters.SUBMISSIONS.contains(exchange.type()) ? 1 : 0;
    records += found.records();
    moving += found.moving();
    for (Difference one : found.differences()) {
      if (one.moving()) {
        continue;
      }
      if (rules.about(one, exchange.release()).isPresent() || passing.lasts(one, exchange.at())) {
        add(exchange.release(), exchange.type().name(), exchange.at(), one, example(exchange, one));
      } else {
        moving++;
      }
    }
  }

  /** A submission that Baton would refuse is known by the job that slurmctld has made of it. */
  private static String example(ObservedRpc exchange, Difference one) {
    JobId made =
        PossibleRequesters.SUBMISSIONS.contains(exchange.type())
            ? PossibleRequesters.jobOf(exchange.answer())
            : null;
    return one.key().isEmpty()
            && made != null
            && exchange.type() != MessageType.REQUEST_JOB_WILL_RUN
        ? made.toString()
        : one.key();
  }

  /** Judges what Baton would have decided otherwise. */
  public synchronized void add(SameState decided, Release release, Instant at) {
    decided
        .differences()
        .forEach(
            difference -> add(release, DifferenceGroup.PLAN, at, difference, difference.key()));
  }

  /** A fault of Baton's own, where slurmctld went on. */
  public synchronized void addFault(
      String question, RuntimeException fault, Release release, Instant at) {
    String text = RecordFields.text(fault);
    add(release, question, at, new Difference("Fault", "", question, text, "", false, null), "");
  }

  private void add(
      Release release, String question, Instant at, Difference difference, String example) {
    Optional<DifferenceRule> rule = rules.about(difference, release);
    Classification verdict = rule.map(DifferenceRule::verdict).orElse(Classification.UNEXPLAINED);
    String reason = rule.map(DifferenceRule::reason).orElse("");
    Kind kind = new Kind(verdict, release.label(), difference.name(), reason);
    if (sums.size() >= MOST_KINDS && !sums.containsKey(kind)) {
      kind = new Kind(verdict, release.label(), "(others)", reason);
    }
    Instant first = sums.containsKey(kind) ? sums.get(kind).last.first() : at;
    DifferenceGroup seen =
        new DifferenceGroup(
            verdict,
            release.label(),
            question,
            kind.field(),
            reason,
            0,
            0,
            List.of(),
            example,
            difference.ours(),
            difference.theirs(),
            first,
            at);
    Sum sum = sums.computeIfAbsent(kind, any -> new Sum(seen));
    sum.last = seen;
    sum.add(example);
  }

  /** All that was found until now. */
  public synchronized Comparison sum() {
    List<DifferenceGroup> findings = new ArrayList<>();
    sums.values().forEach(sum -> findings.add(sum.sum()));
    findings.sort(
        Comparator.comparing(DifferenceGroup::verdict)
            .reversed()
            .thenComparing(Comparator.comparingLong(DifferenceGroup::records).reversed())
            .thenComparing(DifferenceGroup::field));
    return new Comparison(answers, submissions, records, moving, findings);
  }
}
