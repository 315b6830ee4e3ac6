package baton.shadow.preflight;

/**
 * What a check saw.
 *
 * @param check which one, a word or two
 * @param verdict what it means
 * @param found what was looked at, and what was found; all of it
 * @param brief the same as a person reads it
 * @param otherwise what will be otherwise under Baton; empty if all is well
 * @param remedy what to do about it; empty if all is well
 */
public record Finding(
    String check, Verdict verdict, String found, String brief, String otherwise, String remedy) {

  Finding(String check, Verdict verdict, String found, String otherwise, String remedy) {
    this(check, verdict, found, found, otherwise, remedy);
  }

  static Finding go(String check, String found) {
    return new Finding(check, Verdict.GO, found, "", "");
  }

  static Finding warn(String check, String found, String otherwise, String remedy) {
    return new Finding(check, Verdict.WARN, found, otherwise, remedy);
  }

  static Finding noGo(String check, String found, String otherwise, String remedy) {
    return new Finding(check, Verdict.NO_GO, found, otherwise, remedy);
  }
}
