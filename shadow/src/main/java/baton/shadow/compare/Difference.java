package baton.shadow.compare;

import baton.protocol.error.SlurmError;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Something that Baton would have answered otherwise.
 *
 * @param record the type of the record that it stands in, or the question for what no record holds
 * @param key which record, by its id or name; empty where there is only one
 * @param field its path within the record
 * @param ours what Baton would have said, as text
 * @param theirs what slurmctld said, as text
 * @param moving whether the record changed while it was asked about, so that nothing is proven
 * @param holder slurmctld's record, for rules that look at its other fields; null if it has none
 */
record Difference(
    String record,
    String key,
    String field,
    String ours,
    String theirs,
    boolean moving,
    Object holder) {
  /** The field of a difference that is about a whole record. */
  static final String WHOLE = "(record)";

  /** Begins the text of an answer that is a refusal. */
  static final String ERROR = "error ";

  /** The text of an answer that is none. */
  static final String SUCCESS = "success";

  /** Follows the question in the name of a request that only Baton refuses, or otherwise. */
  static final String REFUSED = ".refused-";

  /** The same for a request that only slurmctld refuses. */
  static final String ACCEPTED = ".accepted-";

  private static final Set<Long> DENIALS =
      Set.of(
          SlurmError.ESLURM_ACCESS_DENIED.wireNumber(),
          SlurmError.ESLURM_USER_ID_MISSING.wireNumber());

  private static final Pattern ERROR_NUMBER = Pattern.compile(ERROR + "([0-9]{1,10})");

  /** The number of the error that an answer's text names; empty if it names none. */
  static OptionalLong error(String answer) {
    Matcher error = ERROR_NUMBER.matcher(answer);
    return error.lookingAt()
        ? OptionalLong.of(Long.parseLong(error.group(1)))
        : OptionalLong.empty();
  }

  /**
   * Its name in the report. Each error has its own, or an administrator who accepts one refusal
   * would accept all.
   */
  String name() {
    if (!key.isEmpty()) {
      return path(); // a job's comment may read like an error
    }
    if (error(ours).isPresent()) {
      return record + REFUSED + error(ours).getAsLong();
    }
    return error(theirs).isPresent() ? record + ACCEPTED + error(theirs).getAsLong() : path();
  }

  /** Whether another asker might have got slurmctld's answer from Baton, too. */
  boolean mayDependOnRights() {
    if (error(ours).isPresent() || error(theirs).isPresent()) {
      return DENIALS.contains(error(theirs).orElse(0));
    }
    return key.isEmpty() || field.equals(WHOLE);
  }

  /** What rules are about. */
  String path() {
    return record + "." + field;
  }
}
