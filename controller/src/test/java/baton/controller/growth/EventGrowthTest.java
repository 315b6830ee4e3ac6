package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No event looks through all jobs, nodes or associations, nor through all nodes of a job for each
 * of them. In a cluster ten times as large an event may call a few more methods, as trees are
 * deeper there, but not one for each record more. To hold an event to that, add it to {@link
 * Events}.
 */
@Tag("computing")
@ResourceLock(Calls.COUNTER)
final class EventGrowthTest {
  private static final int SMALL = 200;
  private static final int LARGE = 10 * SMALL;

  /**
   * Who looks at each of the other records once has at least one call more for each; who looks for
   * one among them, half of that, or a third if they become fewer meanwhile.
   */
  private static final int MOST_MORE = (LARGE - SMALL) / 4;

  /** The events, by classes that count. */
  static List<?> events() throws ReflectiveOperationException {
    Class<?> events = new CountingLoader().loadClass(Events.class.getName());
    return (List<?>) events.getMethod("all").invoke(null);
  }

  @ParameterizedTest
  @MethodSource("events")
  void anEventCostsWhatItIsAbout(Event event) {
    calls(event, SMALL); // what is done once is not counted
    long small = calls(event, SMALL);
    long large = calls(event, LARGE);
    assertTrue(
        large - small < MOST_MORE,
        () ->
            "%s: %d calls%s among %d, %d among %d; most of them come from%s"
                .formatted(
                    event,
                    small,
                    event.isAboutAll() ? " for each" : "",
                    SMALL,
                    large,
                    LARGE,
                    Calls.mostOf(event.scene().apply(LARGE))));
  }

  private static long calls(Event event, int size) {
    return Calls.of(event.scene().apply(size)) / event.records(size);
  }
}
