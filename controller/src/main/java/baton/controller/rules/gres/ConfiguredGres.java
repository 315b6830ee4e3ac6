package baton.controller.rules.gres;

import baton.controller.model.ClusterConfig;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.setting.Settings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What {@code Gres=} says that a node has of one resource: {@code
 * gpu:a100:2,gpu:v100:no_consume:1}.
 *
 * @param count of all types
 * @param types by name, in order
 * @param uncounted whether any number of jobs may use it
 */
record ConfiguredGres(long count, Map<String, Long> types, boolean uncounted) {
  private static final String UNCOUNTED = "no_consume";

  static ConfiguredGres of(String text, String name) {
    long count = 0;
    Map<String, Long> types = new LinkedHashMap<>();
    boolean uncounted = false;
    for (String item : text == null ? new String[0] : text.split(",", -1)) {
      // sockets may stand there where somebody copied what scontrol shows
      List<String> words = new ArrayList<>(List.of(item.replaceAll("\\(.*", "").split(":", -1)));
      if (!words.remove(0).equals(name)) {
        continue;
      }
      long here = words.isEmpty() ? -1 : GresItem.count(words.getLast());
      if (here >= 0) {
        words.removeLast();
      }
      here = here < 0 ? 1 : here;
      count += here;
      uncounted |= words.removeIf(UNCOUNTED::equalsIgnoreCase);
      for (String type : words) {
        types.merge(type, here, Long::sum);
      }
    }
    return new ConfiguredGres(count, types, uncounted);
  }

  /** The resources that a node's text names. */
  static Set<String> namesIn(String text) {
    Set<String> names = new LinkedHashSet<>();
    for (String item : text == null ? new String[0] : text.split(",", -1)) {
      names.add(item.replaceAll("[:(].*", ""));
    }
    names.remove("");
    return names;
  }

  /** The resources that the cluster knows, in slurmctld's order: parts of GPUs after the GPUs. */
  static List<String> names(ClusterConfig config) {
    List<String> names = new ArrayList<>(Settings.GRES_TYPES.in(config));
    int gpu = names.indexOf("gpu");
    List<String> early =
        names.subList(0, Math.max(0, gpu)).stream().filter(GresKind::isShare).toList();
    names.removeAll(early);
    names.addAll(early);
    return names;
  }
}
