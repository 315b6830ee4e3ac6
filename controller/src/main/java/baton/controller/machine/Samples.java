package baton.controller.machine;

import java.util.List;
import java.util.stream.Collectors;

/** Shortens lists in messages, which must fit into one answer in a cluster of any size. */
final class Samples {
  private static final int MOST = 20;

  private Samples() {}

  /** The first few, and how many more there are. */
  static String of(List<?> all) {
    String first = all.stream().limit(MOST).map(String::valueOf).collect(Collectors.joining(" "));
    return all.size() <= MOST ? first : first + " and " + (all.size() - MOST) + " more";
  }
}
