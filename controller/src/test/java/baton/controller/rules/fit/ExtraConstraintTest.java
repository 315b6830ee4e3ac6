package baton.controller.rules.fit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Expressions of {@code --extra} against a node's Extra. */
final class ExtraConstraintTest {
  private static final NodeExtra NODE =
      NodeExtra.parse("{\"load\": 1.5, \"rack\": \"b\", \"spare\": true, \"list\": [1]}")
          .orElseThrow();

  @ParameterizedTest
  @CsvSource({
    "load=1.500001, true",
    "load<10, true",
    "load>1.5, false",
    "load!=x, false",
    "rack>=a, true",
    "spare=YES, true",
    "spare!=on, false",
    "list=1, false",
    "missing!=1, false",
    "'rack=b,load<=1', false",
    "rack=b&(load>2|(spare=t)), true"
  })
  void comparesByTheTypeOfTheNodesValue(String expression, boolean matches) {
    assertEquals(matches, ExtraConstraint.parse(expression).orElseThrow().test(NODE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "x", "x=", "x==1", "x=1&", "x=1&&y=2", "x=1|y=2&z=3", "()", "(x=1", "x=1)"})
  void refusesBadSyntax(String expression) {
    assertTrue(ExtraConstraint.parse(expression).isEmpty());
  }

  /** A log replays only if every version accepts the same texts. */
  @Test
  void theJsonOfANodeIsReadAsInReleasedLogs() {
    assertTrue(NodeExtra.parse("{\"a\": 1} and more").isPresent());
    assertTrue(NodeExtra.parse("[".repeat(1000) + "]".repeat(1000)).isPresent());
    assertTrue(NodeExtra.parse("[".repeat(1001) + "]".repeat(1001)).isEmpty());
    NodeExtra huge = NodeExtra.parse("{\"a\": " + "9".repeat(400) + "}").orElseThrow();
    assertTrue(ExtraConstraint.parse("a>1").orElseThrow().test(huge));
  }

  @Test
  void nestingAndLengthAreBounded() {
    assertTrue(ExtraConstraint.parse("(".repeat(33) + "x=1" + ")".repeat(33)).isEmpty());
    assertTrue(ExtraConstraint.parse("x=" + "1".repeat(4095)).isEmpty());
    assertTrue(NodeExtra.parse("[".repeat(100_000)).isEmpty());
  }
}
