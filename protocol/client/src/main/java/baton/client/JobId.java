package baton.client;

import baton.protocol.type.NoVal;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A job or a whole array ({@code 7}), or one task of an array ({@code 7_3}). Immutable. */
public final class JobId {
  private static final Pattern FORM = Pattern.compile("(\\d{1,10})(?:_(\\d{1,9}))?");

  private final long number;
  private final OptionalInt task;

  private JobId(long number, OptionalInt task) {
    if (number < 1 || number >= NoVal.NO_VAL || task.orElse(0) < 0) {
      throw new IllegalArgumentException("the job or task number is out of range");
    }
    this.number = number;
    this.task = task;
  }

  /**
   * Names a job or a whole array.
   *
   * @param number what sbatch printed
   * @return the id
   */
  public static JobId of(long number) {
    return new JobId(number, OptionalInt.empty());
  }

  /**
   * Reads an id.
   *
   * @param text such as {@code 7} or {@code 7_3}
   * @return the id
   * @throws IllegalArgumentException if the text is no id
   */
  public static JobId parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException("a job id looks like 7 or 7_3, not '" + text + "'");
    }
    JobId job = of(Long.parseLong(parts.group(1)));
    return parts.group(2) == null ? job : job.withTask(Integer.parseInt(parts.group(2)));
  }

  /**
   * Names one task of this array.
   *
   * @param index the task's index
   * @return the task's id
   */
  public JobId withTask(int index) {
    return new JobId(number, OptionalInt.of(index));
  }

  /** {@return the number of the job, or of the task's array} */
  public long number() {
    return number;
  }

  /** {@return the task's index; empty unless this names a task} */
  public OptionalInt task() {
    return task;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof JobId id && number == id.number && task.equals(id.task);
  }

  @Override
  public int hashCode() {
    return Objects.hash(number, task);
  }

  /** {@return the id as Slurm's commands take it} */
  @Override
  public String toString() {
    return task.isPresent() ? number + "_" + task.getAsInt() : Long.toString(number);
  }
}
