package baton.controller.rules.gres;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The {@code Gres=} that scontrol gave a node, made out from what slurmctld has of it. slurmctld
 * does not keep that text. It writes one of its own, with the types and sockets of the devices that
 * were found, which differs from slurm.conf's also where nobody changed anything.
 *
 * <p>Source of the behaviour: 22.05 src/common/gres.c, 23.02-26.05 src/interfaces/gres.c.
 */
public final class ChangedGres {
  private ChangedGres() {}

  /**
   * What slurmctld has of one resource of a node.
   *
   * @param count how many it is to have, however many were found
   * @param devices whether they are devices
   * @param text slurmctld's words for all resources of the node; null for none
   */
  public record Kept(String name, long count, boolean devices, String text) {}

  /**
   * A node's {@code Gres=} with one resource as slurmctld has it.
   *
   * @param configured null for none
   * @return the same text if they agree; null if nothing is left
   */
  public static String of(String configured, Kept kept) {
    String name = kept.name();
    ConfiguredGres was = ConfiguredGres.of(configured, name);
    List<String> said = items(kept.text()).filter(item -> isOf(item, name)).toList();
    ConfiguredGres now = ConfiguredGres.of(String.join(",", said), name);
    boolean addsUp = now.count() == kept.count();
    boolean typed = addsUp && !kept.devices() && !was.types().isEmpty() && !now.types().isEmpty();
    if (was.count() == kept.count() && (!typed || was.types().equals(now.types()))) {
      return configured;
    }
    List<String> all = new ArrayList<>(items(configured).filter(one -> !isOf(one, name)).toList());
    // older releases do not say that in their text
    String uncounted = was.uncounted() || now.uncounted() ? ":no_consume:" : ":";
    if (addsUp && !now.types().isEmpty()) {
      now.types().forEach((type, count) -> all.add(name + ":" + type + uncounted + count));
    }
    long ofTypes = addsUp ? now.types().values().stream().mapToLong(count -> count).sum() : 0;
    if (kept.count() > ofTypes) {
      all.add(name + uncounted + (kept.count() - ofTypes));
    }
    return all.isEmpty() ? null : String.join(",", all);
  }

  private static Stream<String> items(String text) {
    return text == null
        ? Stream.empty()
        : Stream.of(text.replaceAll("\\([^()]*\\)", "").split(",", -1));
  }

  private static boolean isOf(String item, String name) {
    return item.equals(name) || item.startsWith(name + ":");
  }
}
