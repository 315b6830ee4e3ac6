package baton.client;

import baton.protocol.type.NoVal;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A job or a whole array ({@code 7}), one task of an array ({@code 7_3}), or one component of a
 * heterogeneous job ({@code 7+1}). Immutable.
 */
public final class JobId {
  private static final Pattern FORM = Pattern.compile("(\\d{1,10})(?:_(\\d{1,9})|\\+(\\d{1,9}))?");

  private final long number;
  private final OptionalInt task;
  private final OptionalInt component;

  private JobId(long number, OptionalInt task, OptionalInt component) {
    if (number < 1 || number >= NoVal.NO_VAL || task.orElse(0) < 0 || component.orElse(0) < 0) {
      throw new IllegalArgumentException("the job, task or component number is out of range");
    }
    this.number = number;
    this.task = task;
    this.component = component;
  }

  /**
   * Names a job or a whole array.
   *
   * @param number what sbatch printed
   * @return the id
   */
  public static JobId of(long number) {
    return new JobId(number, OptionalInt.empty(), OptionalInt.empty());
  }

  /**
   * Reads an id.
   *
   * @param text such as {@code 7}, {@code 7_3} or {@code 7+1}
   * @return the id
   * @throws IllegalArgumentException if the text is no id
   */
  public static JobId parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException("a job id looks like 7, 7_3 or 7+1, not '" + text + "'");
    }
    JobId job = of(Long.parseLong(parts.group(1)));
    if (parts.group(2) != null) {
      return job.withTask(Integer.parseInt(parts.group(2)));
    }
    return parts.group(3) == null ? job : job.withComponent(Integer.parseInt(parts.group(3)));
  }

  /**
   * Names one task of this array.
   *
   * @param index the task's index
   * @return the task's id
   */
  public JobId withTask(int index) {
    return new JobId(number, OptionalInt.of(index), OptionalInt.empty());
  }

  /**
   * Names one component of this heterogeneous job.
   *
   * @param offset 0 for the first
   * @return the component's id
   */
  public JobId withComponent(int offset) {
    return new JobId(number, OptionalInt.empty(), OptionalInt.of(offset));
  }

  /** {@return the number of the job, of the task's array, or of the component's whole job} */
  public long number() {
    return number;
  }

  /** {@return the task's index; empty unless this names a task} */
  public OptionalInt task() {
    return task;
  }

  /** {@return the component's offset; empty unless this names a component} */
  public OptionalInt component() {
    return component;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof JobId id
        && number == id.number
        && task.equals(id.task)
        && component.equals(id.component);
  }

  @Override
  public int hashCode() {
    return Objects.hash(number, task, component);
  }

  /** {@return the id as Slurm's commands take it} */
  @Override
  public String toString() {
    if (task.isPresent()) {
      return number + "_" + task.getAsInt();
    }
    return component.isPresent() ? number + "+" + component.getAsInt() : Long.toString(number);
  }
}
