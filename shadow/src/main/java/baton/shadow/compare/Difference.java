package baton.shadow.compare;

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

  /** What rules are about. */
  String path() {
    return record + "." + field;
  }
}
