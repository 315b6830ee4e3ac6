package baton.shadow.preflight;

import java.util.Collection;
import java.util.Comparator;

/** What a finding means for a takeover; the worst decides. */
public enum Verdict {
  GO("go"),
  /** Something will be otherwise, and the cluster runs on. */
  WARN("warn"),
  /** Jobs would be lost, fail, or run twice, or programs could not talk to Baton. */
  NO_GO("no-go");

  private final String label;

  Verdict(String label) {
    this.label = label;
  }

  /** As people read it. */
  public String label() {
    return label;
  }

  static Verdict ofLabel(String label) {
    for (Verdict verdict : values()) {
      if (verdict.label.equals(label)) {
        return verdict;
      }
    }
    throw new IllegalArgumentException("unknown verdict: " + label);
  }

  /** The worst of all; {@link #GO} of none. */
  public static Verdict of(Collection<Finding> findings) {
    return findings.stream().map(Finding::verdict).max(Comparator.naturalOrder()).orElse(GO);
  }
}
