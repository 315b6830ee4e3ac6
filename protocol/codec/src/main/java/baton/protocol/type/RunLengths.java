package baton.protocol.type;

import java.util.ArrayList;
import java.util.List;

/**
 * A row of values with equal neighbours counted instead of repeated, as Slurm tells what it has to
 * say of each node of a job. For one thread.
 */
public final class RunLengths {
  private final List<List<Long>> values = new ArrayList<>();
  private final List<Long> repetitions = new ArrayList<>();

  /** One value more, of as many numbers as all others. */
  public void add(long... next) {
    List<Long> value = new ArrayList<>(next.length);
    for (long item : next) {
      value.add(item);
    }
    int last = values.size() - 1;
    if (last >= 0 && values.get(last).equals(value)) {
      repetitions.set(last, repetitions.get(last) + 1);
    } else {
      values.add(value);
      repetitions.add(1L);
    }
  }

  /** How many values there are that differ from the one before. */
  public int size() {
    return values.size();
  }

  public Ints ints(int column) {
    return Ints.copyOf(values.stream().map(value -> value.get(column).intValue()).toList());
  }

  public Longs longs(int column) {
    return Longs.copyOf(values.stream().map(value -> value.get(column)).toList());
  }

  public Longs repetitions() {
    return Longs.copyOf(repetitions);
  }

  /** The first numbers as they stand in environments: {@code 2,1(x3)}. */
  public String text() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < values.size(); i++) {
      text.append(i == 0 ? "" : ",").append(values.get(i).get(0));
      text.append(repetitions.get(i) > 1 ? "(x" + repetitions.get(i) + ")" : "");
    }
    return text.toString();
  }
}
