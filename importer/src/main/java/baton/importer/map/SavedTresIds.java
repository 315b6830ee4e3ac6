package baton.importer.map;

import baton.controller.model.TresCount;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.resource.Tres;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresId;
import baton.importer.map.accounting.CountedTres;
import baton.protocol.type.BasicTres;
import baton.protocol.type.NoVal;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Trackable resources by number, as slurmctld saves what a job holds: {@code 1=4,2=8192,4=1,5=4}.
 * The numbers, and their order, are those of {@link CountedTres}. Amounts are the counted ones:
 * what clients are shown is rounded to units.
 */
final class SavedTresIds {
  private static final String ENERGY = "energy";

  /** Energy used by a job that nobody measured yet: NO_VAL64 as an unsigned number. */
  private static final String UNKNOWN = "18446744073709551614";

  private final Map<String, Long> numbers = new LinkedHashMap<>();
  private final List<TresKind> added;

  SavedTresIds(CountedTres counted) {
    counted.all().forEach(kind -> numbers.put(OtherTres.name(kind), kind.id()));
    this.added = counted.added();
  }

  /** How many there are. */
  int size() {
    return numbers.size();
  }

  /**
   * What a job asks for, by number.
   *
   * @param kept by number, what a record has of others; null for nothing
   */
  String of(JobTres asked, String kept) {
    return text(amounts(asked.tres(), asked.others(), (long) asked.billing()), kept);
  }

  /** What a step has. */
  String of(Tres step, OtherTres others) {
    return text(amounts(step, others, 0), null);
  }

  /** What a job holds, of which the energy is not known yet. */
  String held(JobTres held) {
    Map<String, String> now = amounts(held.tres(), held.others(), (long) held.billing());
    now.put(ENERGY, UNKNOWN);
    return text(now, null);
  }

  /** Whether more is counted than when slurmctld saved. */
  boolean hasGrown() {
    return !added.isEmpty();
  }

  /** Saved amounts, with what there is of the resources that are counted since. */
  String withAdded(String kept, OtherTres others) {
    String all = kept;
    for (TresKind kind : added) {
      all = others.of(kind.id()) > 0 ? with(all, kind.id(), others.of(kind.id())) : all;
    }
    return all;
  }

  /** Saved amounts as a job stores them; null if there are none, or they cannot be read. */
  static TresCount count(String saved) {
    TresAmounts all;
    try {
      all = saved == null ? TresAmounts.NONE : TresAmounts.of(saved);
    } catch (IllegalArgumentException unreadable) {
      return null;
    }
    Map<Long, Long> others = new LinkedHashMap<>();
    for (int i = 0; i < all.size(); i++) {
      if (all.id(i) > TresId.BILLING) {
        others.put(all.id(i), all.amount(i));
      }
    }
    return all.of(TresId.NODE, 0) == 0 && all.of(TresId.CPU, 0) == 0
        ? null
        : TresCount.builder()
            .cpus(all.of(TresId.CPU, 0))
            .memoryMiB(all.of(TresId.MEMORY, 0))
            .nodes(all.of(TresId.NODE, 0))
            .billing(all.of(TresId.BILLING, 0))
            .others(TresAmounts.of(others))
            .build();
  }

  /** Whether saved amounts are those that slurmctld computes for a job without nodes. */
  static boolean isOfNoRun(String kept) {
    Map<String, String> amounts = parse(kept);
    return UNKNOWN.equals(amounts.get("" + TresId.ENERGY))
        && !amounts.containsKey("" + TresId.NODE);
  }

  /** The energy among saved amounts; NO_VAL64 if there is none. */
  static long joules(String kept) {
    try {
      return Long.parseUnsignedLong(parse(kept).getOrDefault("" + TresId.ENERGY, UNKNOWN));
    } catch (NumberFormatException none) {
      return NoVal.NO_VAL64;
    }
  }

  /** Saved amounts with that energy, if any was used. sacct would show a saved 0. */
  String withJoules(String kept, long joules) {
    boolean isNew = joules != 0 && joules != NoVal.NO_VAL64 && joules != joules(kept);
    return isNew ? with(kept, TresId.ENERGY, joules) : kept;
  }

  /** Saved amounts with one of them set; null stays null: slurmctld counts that anew. */
  private String with(String kept, long number, long amount) {
    if (kept == null) {
      return null;
    }
    Map<String, String> amounts = parse(kept);
    amounts.put(Long.toString(number), Long.toUnsignedString(amount));
    List<String> order = numbers.values().stream().map(String::valueOf).toList();
    return amounts.keySet().stream()
        .sorted(Comparator.comparingInt(order::indexOf))
        .map(key -> key + "=" + amounts.get(key))
        .collect(Collectors.joining(","));
  }

  /** Only what there is of: slurmctld leaves out the rest. */
  private static Map<String, String> amounts(Tres tres, OtherTres others, long billing) {
    Map<String, Long> all = new LinkedHashMap<>();
    all.put("cpu", tres.cpus());
    all.put("mem", tres.memoryMiB());
    all.put("node", tres.nodes());
    all.put("billing", billing);
    others.amounts().forEach((kind, count) -> all.put(OtherTres.name(kind), count));
    Map<String, String> amounts = new LinkedHashMap<>();
    all.forEach((name, count) -> {
      if (count > 0) {
        amounts.put(name, Long.toString(count));
      }
    });
    return amounts;
  }

  private String text(Map<String, String> now, String kept) {
    if (now.isEmpty()) {
      return null;
    }
    Map<String, String> before = parse(kept);
    StringBuilder text = new StringBuilder();
    numbers.forEach((name, number) -> {
      boolean counted = BasicTres.NAMES.contains(name);
      String amount =
          counted ? now.get(name) : now.getOrDefault(name, before.get(number.toString()));
      if (amount != null) {
        text.append(text.isEmpty() ? "" : ",").append(number).append('=').append(amount);
      }
    });
    return text.toString();
  }

  private static Map<String, String> parse(String numbers) {
    Map<String, String> amounts = new LinkedHashMap<>();
    if (numbers != null) {
      for (String item : numbers.split(",", -1)) {
        int equals = item.indexOf('=');
        if (equals > 0) {
          amounts.put(item.substring(0, equals), item.substring(equals + 1));
        }
      }
    }
    return amounts;
  }
}
