package baton.controller.rules.accounting;

import baton.controller.model.resource.Tres;
import baton.controller.rules.tres.JobTres;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresId;
import baton.protocol.type.NoVal;

/**
 * Trackable resources by their numbers in the database, such as {@code 1=4,2=8192,4=1,5=4}. Those
 * of which there are none are left out.
 */
public final class TresNumbers {
  private final StringBuilder text = new StringBuilder();

  private TresNumbers() {}

  /**
   * What a step holds.
   *
   * @param alwaysMemory whether memory is named even if it is 0
   */
  static String ofStep(Tres tres, OtherTres others, boolean alwaysMemory) {
    TresNumbers numbers = new TresNumbers().add(TresId.CPU, tres.cpus());
    if (alwaysMemory || tres.memoryMiB() > 0 || tres.memoryMiB() == NoVal.NO_VAL64) {
      numbers.append(TresId.MEMORY, tres.memoryMiB());
    }
    return numbers.add(TresId.NODE, tres.nodes()).add(others).text();
  }

  public static String of(JobTres job) {
    return withEnergy(job, 0);
  }

  /**
   * What a job holds.
   *
   * @param joules NO_VAL64 while nobody has told it
   */
  public static String withEnergy(JobTres job, long joules) {
    return new TresNumbers()
        .add(TresId.CPU, job.tres().cpus())
        .add(TresId.MEMORY, job.tres().memoryMiB())
        .add(TresId.ENERGY, joules)
        .add(TresId.NODE, job.tres().nodes())
        .add(TresId.BILLING, (long) job.billing())
        .add(job.others())
        .text();
  }

  /** What a node has. */
  static String ofNode(Tres tres, OtherTres others, long billing) {
    return new TresNumbers()
        .add(TresId.CPU, tres.cpus())
        .add(TresId.MEMORY, tres.memoryMiB())
        .add(TresId.BILLING, billing)
        .add(others)
        .text();
  }

  private TresNumbers add(long number, long amount) {
    if (amount > 0 || amount == NoVal.NO_VAL64) {
      append(number, amount);
    }
    return this;
  }

  private TresNumbers add(OtherTres others) {
    others.amounts().forEach((kind, amount) -> add(kind.id(), amount));
    return this;
  }

  private void append(long number, long amount) {
    text.append(text.isEmpty() ? "" : ",")
        .append(number)
        .append('=')
        .append(Long.toUnsignedString(amount));
  }

  /** Null for nothing. */
  private String text() {
    return text.isEmpty() ? null : text.toString();
  }
}
