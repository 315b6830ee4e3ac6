package baton.shadow.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * What one comparison came to since it began.
 *
 * @param answers how many answers were compared
 * @param submissions how many of them answered a submission
 * @param records how many records stood in them, such as jobs and nodes
 * @param moving how many of these changed while they were asked about, so that a difference in them
 *     counts for nothing
 * @param findings the kinds of differences, unexplained ones first
 */
public record Comparison(
    long answers, long submissions, long records, long moving, List<DifferenceGroup> findings) {
  /** Before anything was compared. */
  public static final Comparison NONE = new Comparison(0, 0, 0, 0, List.of());

  public Comparison {
    findings = List.copyOf(findings);
  }

  /** In how many records something differs that nobody has explained: the figure of readiness. */
  @JsonProperty
  public long unexplained() {
    return sum(Classification.UNEXPLAINED);
  }

  /** In how many records something differs for a reason that is known. */
  @JsonProperty
  public long explained() {
    return sum(Classification.EXPLAINED);
  }

  /** The same, where unexplained differences in these fields have a reason. */
  public Comparison accepting(Set<String> fields, String reason) {
    return with(
        findings.stream()
            .map(one ->
                one.verdict() == Classification.UNEXPLAINED && fields.contains(one.field())
                    ? one.explained(reason)
                    : one)
            .toList());
  }

  /** The same without differences that were not seen since then. */
  public Comparison since(Instant day) {
    return with(findings.stream().filter(one -> !one.last().isBefore(day)).toList());
  }

  private Comparison with(List<DifferenceGroup> others) {
    return new Comparison(answers, submissions, records, moving, others);
  }

  /** The same without what tells of a single record. */
  public Comparison withoutRecords() {
    return with(findings.stream().map(DifferenceGroup::withoutRecords).toList());
  }

  private long sum(Classification verdict) {
    return findings.stream()
        .filter(finding -> finding.verdict() == verdict)
        .mapToLong(DifferenceGroup::records)
        .sum();
  }
}
