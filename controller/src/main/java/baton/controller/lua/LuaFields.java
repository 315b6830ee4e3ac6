package baton.controller.lua;

import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.job.Nice;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The fields that a script can read from one kind of record. Filled once, then read by any thread.
 *
 * @param <T> the record
 */
public final class LuaFields<T> {
  /** In a core specialization, marks a number of threads. */
  public static final int THREAD_SPEC = 0x8000;

  private final Map<String, Function<T, Object>> readers = new HashMap<>();
  private final Map<String, Behaviour> conditions = new HashMap<>();

  /** Adds a field. An Integer or a Long counts as unsigned and reaches the script as a float. */
  public LuaFields<T> add(String name, Function<T, Object> reader) {
    readers.put(name, reader);
    return this;
  }

  /** Limits fields to the releases with a behaviour. */
  public LuaFields<T> only(Behaviour behaviour, String... names) {
    for (String name : names) {
      conditions.put(name, behaviour);
    }
    return this;
  }

  public boolean has(String name, Release release) {
    Behaviour condition = conditions.get(name);
    return readers.containsKey(name) && (condition == null || condition.in(release));
  }

  public Set<String> names(Release release) {
    Set<String> names = new TreeSet<>(readers.keySet());
    names.removeIf(name -> !has(name, release));
    return names;
  }

  /** Null for a field that is unset or unknown. */
  public Object read(T record, String name, Release release) {
    Object value = has(name, release) ? readers.get(name).apply(record) : null;
    if (value instanceof Integer || value instanceof Long) {
      return unsigned(((Number) value).longValue());
    }
    return value;
  }

  static double unsigned(long bits) {
    return bits >= 0 ? (double) bits : 2.0 * (double) (bits >>> 1);
  }

  /** The MiB of a memory field that counts per CPU; else null. */
  public static Long perCpu(long memory) {
    boolean isSet = memory != NoVal.NO_VAL64 && (memory & MemoryFlag.PER_CPU) != 0;
    return isSet ? memory & ~MemoryFlag.PER_CPU : null;
  }

  /** The MiB of a memory field that counts per node; else null. */
  public static Long perNode(long memory) {
    return (memory & MemoryFlag.PER_CPU) == 0 ? memory : null;
  }

  /** The cores of a core specialization; null if it is unset or counts threads. */
  public static Integer cores(int specialization) {
    return (specialization & THREAD_SPEC) == 0 ? specialization : null;
  }

  /** The threads of a core specialization; null if it is unset or counts cores. */
  public static Integer threads(int specialization) {
    boolean isSet = specialization != NoVal.NO_VAL16 && (specialization & THREAD_SPEC) != 0;
    return isSet ? specialization & ~THREAD_SPEC : null;
  }

  /** A site factor without its offset, which may be negative. */
  public static double siteFactor(long stored) {
    return (double) (stored == NoVal.NO_VAL ? stored : stored - Nice.OFFSET);
  }

  /** A table that counts from 0; null if it would be empty. */
  public static Map<Integer, String> fromZero(List<String> items) {
    Map<Integer, String> table = new HashMap<>();
    items.forEach(item -> table.put(table.size(), item));
    return table.isEmpty() ? null : table;
  }
}
