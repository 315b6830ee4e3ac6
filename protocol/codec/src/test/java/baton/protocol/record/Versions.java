package baton.protocol.record;

import java.util.List;

/** The versions in headers. They are not the codec's, so that a mistake there shows. */
final class Versions {
  private static final int FIRST = 38;
  private static final List<String> RELEASES =
      List.of("22.05", "23.02", "23.11", "24.05", "24.11", "25.05", "25.11", "26.05");

  private Versions() {}

  static int of(String release) {
    if (!RELEASES.contains(release)) {
      throw new IllegalArgumentException("no recording of release " + release);
    }
    return (FIRST + RELEASES.indexOf(release)) << 8;
  }

  /** The release of a version that {@link Frame} accepts. */
  static String release(int version) {
    return RELEASES.get((version >> 8) - FIRST);
  }
}
