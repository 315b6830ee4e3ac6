package baton.controller.model.flag;

import java.util.List;
import java.util.stream.Stream;

/** How tasks are bound to CPUs. */
public enum CpuBindFlag implements WireFlag {
  VERBOSE(0x1),
  THREADS(0x2),
  CORES(0x4),
  SOCKETS(0x8),
  NONE(0x20),
  ONE_THREAD_PER_CORE(0x2000),
  OFF(0x80000);

  private final int bit;

  CpuBindFlag(int bit) {
    this.bit = bit;
  }

  @Override
  public int bit() {
    return bit;
  }

  /** The binding that these words of TaskPluginParam ask for. */
  public static long bits(List<String> words) {
    return Stream.of(VERBOSE, THREADS, CORES, SOCKETS, NONE)
        .filter(flag -> words.stream().anyMatch(flag.name()::equalsIgnoreCase))
        .mapToLong(CpuBindFlag::bit)
        .sum();
  }
}
