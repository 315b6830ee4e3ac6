package baton.controller.apply.notice;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.model.Effect;
import baton.controller.model.EffectKind;
import baton.controller.model.EventTrigger;
import baton.protocol.type.HostList;
import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** The command line of a trigger that is due. */
final class TriggerPrograms {
  private static final String CONF = "SLURM_CONF=";
  private static final String PATH =
      "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private TriggerPrograms() {}

  static void owe(Change change, EventTrigger trigger) {
    List<String> words = new ArrayList<>(changeOfUser(change, trigger));
    words.addAll(Arrays.asList(trigger.program().trim().split(" +", -1)));
    List<String> arguments = new ArrayList<>(words.subList(1, words.size()));
    arguments.add(
        Triggers.isOfNodes(trigger)
            ? argument(change, trigger.happened())
            : Objects.requireNonNullElse(trigger.resource(), ""));
    change.owe(
        Effect.builder()
            .kind(EffectKind.RUN_TRIGGER)
            .jobId(JobId.of(0))
            .text(words.get(0))
            .arguments(arguments)
            .environment(
                change.follows(NodeRule.TRIGGERS_HAVE_A_PATH)
                    ? List.of(PATH, CONF)
                    : List.of(CONF)));
  }

  /** Nodes take precedence over a reconfiguration in the same period. */
  private static String argument(Change change, List<String> happened) {
    List<String> names = new ArrayList<>(happened);
    if (names.size() > 1 && change.follows(NodeRule.NODE_UPDATES_FIRE_TRIGGERS)) {
      names.remove(Triggers.RECONFIGURED);
    }
    return HostList.of(names).sorted().ranged();
  }

  /**
   * The words before the program of another user than SlurmUser. They fail, and run nothing, unless
   * the controller is root.
   *
   * <p>Without a plus sign, setpriv prefers a user or group whose name is that number. It also
   * keeps root's capabilities until its own exec, and so would start a file that the user may not
   * execute. setsid has none left, and takes the program off the controller's terminal.
   */
  private static List<String> changeOfUser(Change change, EventTrigger trigger) {
    if (trigger.userId().equals(change.config().slurmUserUid())
        || !change.follows(NodeRule.TRIGGERS_RUN_AS_THEIR_USER)) {
      return List.of();
    }
    return List.of(
        "setpriv",
        "--reuid=+" + trigger.userId().value(),
        "--regid=+" + trigger.groupId().value(),
        "--init-groups",
        "--",
        "setsid",
        "--");
  }
}
