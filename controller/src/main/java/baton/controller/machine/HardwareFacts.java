package baton.controller.machine;

import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What a machine reports of its CPUs, memory and GPUs may grow by itself. It shrinks only when an
 * administrator accepts that: a driver may be late, and jobs that need the lost part would be held
 * for good. Pure.
 */
public final class HardwareFacts {
  /** Another kernel or firmware reserves a little more for itself. */
  public static final int USABLE_MEMORY_PERCENT = 98;

  private static final String MEMORY = "RealMemory";
  private static final String CPUS = "CPUs";
  private static final String GPUS = "Count";

  private HardwareFacts() {}

  /** The report, with the known values in place of smaller ones. */
  static MachineFacts grown(Machine known, MachineFacts told) {
    boolean isGrown =
        number(told.facts(), CPUS) > number(known.facts(), CPUS)
            || usableMiB(told.facts()) > number(known.facts(), MEMORY);
    boolean isShrunk =
        number(told.facts(), CPUS) < number(known.facts(), CPUS) || lacksMemory(known, told);
    return told.toBuilder()
        .facts(isGrown && !isShrunk ? told.facts() : known.facts())
        .gres(number(told.gres(), GPUS) < number(known.gres(), GPUS) ? known.gres() : told.gres())
        .build();
  }

  /** What slurm.conf has of a machine and the machine does not, in words. */
  public static List<String> missing(Machine known, MachineFacts told) {
    List<String> all = new ArrayList<>();
    if (number(told.facts(), CPUS) < number(known.facts(), CPUS)) {
      all.add(number(told.facts(), CPUS) + " of " + number(known.facts(), CPUS) + " CPUs");
    }
    if (lacksMemory(known, told)) {
      all.add(number(told.facts(), MEMORY) + " of " + usableMiB(known.facts()) + " MiB");
    }
    if (lacksGpus(known, told.gres())) {
      all.add(number(told.gres(), GPUS) + " of " + number(known.gres(), GPUS) + " GPUs");
    }
    return all;
  }

  /**
   * Whether a machine has fewer GPUs than it is known with.
   *
   * @param gres those that it has now, as gres.conf writes them; null for none
   */
  public static boolean lacksGpus(Machine known, String gres) {
    return number(gres, GPUS) < number(known.gres(), GPUS);
  }

  private static boolean lacksMemory(Machine known, MachineFacts told) {
    return number(told.facts(), MEMORY) < usableMiB(known.facts());
  }

  /** A node's CPUs and memory for its line of slurm.conf. */
  public static String configured(Machine node) {
    return node.facts().replaceFirst(MEMORY + "=[0-9]+", MEMORY + "=" + usableMiB(node.facts()));
  }

  /** The memory that a node has for each of its CPUs. */
  public static long memoryPerCpuMiB(Machine node) {
    return Math.max(1, usableMiB(node.facts()) / Math.max(1, number(node.facts(), CPUS)));
  }

  private static long usableMiB(String facts) {
    return number(facts, MEMORY) * USABLE_MEMORY_PERCENT / 100;
  }

  private static long number(String facts, String key) {
    for (String word : Objects.requireNonNullElse(facts, "").split(" ", -1)) {
      if (word.startsWith(key + "=") && word.matches("\\w+=[0-9]{1,12}")) {
        return Long.parseLong(word.substring(key.length() + 1));
      }
    }
    return 0;
  }
}
