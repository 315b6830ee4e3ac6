package baton.shadow.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.List;

/**
 * A kind of difference, over all records in which it was seen.
 *
 * @param verdict what it means
 * @param release which clients saw it
 * @param question what was asked when it was seen last
 * @param field the record's type and the field's path
 * @param reason why it is so; empty if nobody knows
 * @param records in how many records it was seen, each counted once
 * @param times how often it was seen
 * @param keys the records in which it was, the first {@link DifferenceGroups#MOST_KEYS} of them
 * @param example the record in which it was seen last
 * @param ours what Baton would have said then
 * @param theirs what slurmctld said then
 * @param first when it was seen first
 * @param last when it was seen last
 */
public record DifferenceGroup(
    Classification verdict,
    String release,
    String question,
    String field,
    String reason,
    long records,
    long times,
    List<String> keys,
    String example,
    String ours,
    String theirs,
    Instant first,
    Instant last) {
  /** Stands for the question where a decision of the scheduler differs. */
  public static final String PLAN = "plan";

  public DifferenceGroup {
    keys = List.copyOf(keys);
    example = example == null ? "" : example; // reports of earlier versions have none
  }

  /** What it would mean for users. */
  @JsonProperty
  public UserImpact meaning() {
    return UserImpact.of(field, ours);
  }

  /** The command that shows its example; empty if none is known. */
  @JsonProperty
  public String command() {
    return UserImpact.command(this);
  }

  DifferenceGroup explained(String why) {
    return new DifferenceGroup(
        Classification.EXPLAINED,
        release,
        question,
        field,
        why,
        records,
        times,
        keys,
        example,
        ours,
        theirs,
        first,
        last);
  }

  /** The same without what tells of a single record. */
  DifferenceGroup withoutRecords() {
    return new DifferenceGroup(
        verdict, release, question, field, reason, records, times, List.of(), "", "", "", first,
        last);
  }
}
