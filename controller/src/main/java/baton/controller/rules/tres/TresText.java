package baton.controller.rules.tres;

import baton.controller.model.resource.Tres;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** Trackable resources as Slurm writes them, such as {@code cpu=4,mem=8G,node=1,billing=4}. */
public final class TresText {
  private static final long STEP = 1024;
  private static final String UNITS = "MGTPE";

  private TresText() {}

  /** What a job asks for or holds. */
  public static String of(JobTres job) {
    return of(job.tres(), job.others(), (long) job.billing());
  }

  /** The text of those that are not 0; null if all are. */
  public static String of(Tres tres, long billing) {
    return of(tres, OtherTres.NONE, billing);
  }

  /** With what else is counted. */
  public static String of(Tres tres, OtherTres others, long billing) {
    StringBuilder text = new StringBuilder();
    add(text, "cpu", Long.toString(tres.cpus()), tres.cpus());
    add(text, "mem", memory(tres.memoryMiB()), tres.memoryMiB());
    add(text, "node", Long.toString(tres.nodes()), tres.nodes());
    add(text, "billing", Long.toString(billing), billing);
    others
        .amounts()
        .forEach((kind, count) -> add(text, OtherTres.name(kind), Long.toString(count), count));
    return text.isEmpty() ? null : text.toString();
  }

  /** What a step has, sorted by name. Unlike a job, it shows its memory even if that is 0. */
  public static String ofStep(Tres tres, OtherTres others) {
    String text = of(tres, others, 0);
    if (text == null) {
      return null;
    }
    String all = tres.memoryMiB() == 0 ? text + ",mem=0" : text;
    return Arrays.stream(all.split(",", -1)).sorted().collect(Collectors.joining(","));
  }

  private static void add(StringBuilder text, String name, String amount, long count) {
    if (count > 0) {
      text.append(text.isEmpty() ? "" : ",").append(name).append('=').append(amount);
    }
  }

  /** The largest unit that keeps the amount whole, or half. */
  public static String memory(long mib) {
    double amount = mib;
    int unit = 0;
    while (amount >= STEP && (long) amount % (STEP / 2) == 0 && unit < UNITS.length() - 1) {
      amount /= STEP;
      unit++;
    }
    String number =
        amount == Math.rint(amount)
            ? Long.toString((long) amount)
            : String.format(Locale.ROOT, "%.2f", amount);
    return number + UNITS.charAt(unit);
  }
}
