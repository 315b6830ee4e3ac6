package baton.controller.dispatch.node;

import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import baton.controller.model.machine.ControllerProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Which processes of controllers are known to have ended. What one of them was sending is over
 * then: its connections were reset with it. For the dispatcher's thread alone.
 */
final class EndedControllers {
  private static final long AGAIN_NANOS = Duration.ofMillis(250).toNanos();

  private final ClusterLog log;
  private final Submitter submitter;
  private final Set<ControllerProcess> ended = new HashSet<>();

  /** Those that are asked for, and when they may be asked for again. */
  private final Map<ControllerProcess, Long> asked = new HashMap<>();

  EndedControllers(ClusterLog log, Submitter submitter) {
    this.log = log;
    this.submitter = submitter;
  }

  /** Forgets for whom it has asked; what has ended has ended. */
  void clear() {
    asked.clear();
  }

  /** Whether one is known to have ended; if not, that is being found out. */
  boolean hasEnded(ControllerProcess sender, long now) {
    if (sender == null || ended.contains(sender)) {
      return sender != null;
    }
    Long again = asked.get(sender);
    if (again == null || again - now <= 0) {
      asked.put(sender, now + AGAIN_NANOS);
      var _ =
          log.hasEnded(sender)
              .thenAccept(known -> {
                if (known) {
                  submitter.post(() -> ended.add(sender));
                }
              });
    }
    return false;
  }
}
