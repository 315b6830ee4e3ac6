package baton.client;

import baton.protocol.type.BitString;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** Reads the ways in which a reply says "none". */
final class WireValues {
  private static final int BITS_PER_DIGIT = 4;

  private WireValues() {}

  static Optional<String> text(String value) {
    return Optional.ofNullable(value).filter(text -> !text.isEmpty());
  }

  static Optional<Instant> time(long epochSeconds) {
    return epochSeconds == 0 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(epochSeconds));
  }

  static Optional<Duration> minutes(long value) {
    return value >= NoVal.NO_VAL ? Optional.empty() : Optional.of(Duration.ofMinutes(value));
  }

  static List<String> hosts(String expression) {
    try {
      return expression == null ? List.of() : HostList.parse(expression).hosts();
    } catch (HostListException malformed) {
      throw new IllegalStateException("the controller sent a malformed list of nodes", malformed);
    }
  }

  static List<String> list(String commaSeparated) {
    return text(commaSeparated).map(text -> List.of(text.split(",", -1))).orElse(List.of());
  }

  /** Of a text such as 0x1E. */
  static BitSet mask(String hex) {
    String digits = text(hex).orElse("");
    try {
      return BitString.parseHex(BITS_PER_DIGIT * digits.length(), digits).toBitSet();
    } catch (IllegalArgumentException malformed) {
      throw new IllegalStateException("the controller sent a malformed list of tasks", malformed);
    }
  }
}
