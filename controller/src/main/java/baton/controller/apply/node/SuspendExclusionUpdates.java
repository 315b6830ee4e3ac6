package baton.controller.apply.node;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.Reply;
import baton.controller.command.SetSuspendExclusions;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.rules.access.Permission;
import baton.controller.rules.node.SuspendExclusion;
import baton.controller.rules.setting.Settings;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * {@code scontrol update SuspendExcNodes}, {@code SuspendExcParts} and {@code SuspendExcStates}.
 * Like slurmctld, it accepts names that do not exist.
 *
 * <p>Source of the behaviour: 23.02-26.05 src/slurmctld/proc_req.c.
 */
public final class SuspendExclusionUpdates {
  static final long SET = 0;
  static final long ADD = 1;
  static final long REMOVE = 2;
  private static final int MAX_LENGTH = 64 * 1024;

  private SuspendExclusionUpdates() {}

  public static Reply update(Change change, SetSuspendExclusions command) {
    if (!change.access(command.caller()).may(Permission.ADMINISTER_CLUSTER)) {
      return Reply.rejected(SlurmError.EACCES);
    }
    SuspendExclusion key = SuspendExclusion.ofKey(command.key()).orElse(null);
    String given = Objects.requireNonNullElse(command.value(), "");
    if (key == null || command.mode() > REMOVE || !fits(given)) {
      return Reply.rejected(SlurmError.EINVAL);
    }
    ClusterState state = change.state();
    Optional<String> value = edited(key, key.in(state), command.mode(), given);
    if (value.isEmpty()) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_NODE_NAME);
    }
    if (!fits(value.get())) {
      return Reply.rejected(SlurmError.EINVAL);
    }
    put(change, one -> one == key ? value.get() : one.in(state));
    return Reply.ACCEPTED;
  }

  private static boolean fits(String value) {
    return value.length() <= MAX_LENGTH && HostList.extent(value).hosts() <= HostList.MAX_HOSTS;
  }

  private static Optional<String> edited(
      SuspendExclusion key, String current, long mode, String given) {
    if (mode == SET) {
      return Optional.of(given);
    }
    if (key == SuspendExclusion.NODES) {
      return editedNodes(current, mode, given);
    }
    if (mode == ADD && current.isEmpty()) {
      return Optional.of(given);
    }
    return Optional.of(String.join(",", combine(names(key, current), mode, names(key, given))));
  }

  /** Empty for an invalid list, or one with a count. */
  private static Optional<String> editedNodes(String current, long mode, String given) {
    if (current.contains(":") || given.contains(":")) {
      return Optional.empty();
    }
    try {
      Set<String> hosts =
          combine(HostList.parse(current).hosts(), mode, HostList.parse(given).hosts());
      return hosts.size() > HostList.MAX_HOSTS
          ? Optional.empty()
          : Optional.of(HostList.of(hosts).sorted().ranged());
    } catch (HostListException invalid) {
      return Optional.empty();
    }
  }

  private static List<String> names(SuspendExclusion key, String list) {
    String text = key == SuspendExclusion.STATES ? list.toLowerCase(Locale.ROOT) : list;
    return Arrays.stream(text.split(",", -1)).filter(name -> !name.isEmpty()).toList();
  }

  private static Set<String> combine(List<String> current, long mode, List<String> given) {
    Set<String> names = new TreeSet<>(current);
    given.forEach(mode == ADD ? names::add : names::remove);
    return names;
  }

  /** Drops the overrides that do not outlast a reading of slurm.conf. An edited key always wins. */
  public static void reconfigured(Change change, ClusterConfig before, boolean keepsManualChanges) {
    if (change.facts().suspendExclusions().isEmpty()) {
      return;
    }
    ClusterState state = change.state();
    boolean keeps = keepsManualChanges || Settings.KEEP_POWER_SAVE_SETTINGS.in(state.config());
    put(
        change,
        key -> {
          String configured = key.setting().in(state.config());
          return keeps && configured.equals(key.setting().in(before)) ? key.in(state) : configured;
        });
  }

  private static void put(Change change, Function<SuspendExclusion, String> values) {
    change.put(
        change.facts().toBuilder()
            .suspendExclusions(SuspendExclusion.overrides(change.config(), values))
            .configChanged(change.now()));
  }
}
