package baton.importer.state;

import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Script and environment of a batch job, which lie in files of their own: {@code
 * hash.D/job.ID/script} and {@code …/environment}, D being the last digit of the id. Tasks of an
 * array use those of the array's id.
 *
 * @param script its text without the NUL that ends the file; empty if missing or damaged
 * @param environment {@code NAME=value} each, without NUL; empty if missing or damaged
 */
public record JobFiles(Optional<Bytes> script, Optional<List<Bytes>> environment) {

  /** What paths of scripts and environments begin with; a digit follows. */
  public static final String SCRIPTS = "hash.";

  /** What paths of crontabs begin with; the number of the user follows. */
  public static final String CRONTABS = "crontab/crontab.";

  /**
   * The most that Baton takes over of one job's script and environment, or of one crontab. They
   * must fit an entry of its log, beside the job; slurmctld has no such limit.
   */
  public static final int MOST_BYTES = 15 << 20;

  /** Possessive, or each repetition would take a frame of the stack. */
  private static final Pattern DISABLED = Pattern.compile("(?:\\d{1,9}-\\d{1,9},)*+");

  /** Whether they are more than {@link #MOST_BYTES} together. */
  public boolean areTooLarge() {
    return bytes() > MOST_BYTES;
  }

  /** Their size as Baton keeps them: each variable with a NUL behind it. */
  public long bytes() {
    long variables =
        environment.stream().flatMap(List::stream).mapToLong(one -> one.length() + 1L).sum();
    return script.map(Bytes::length).orElse(0) + variables;
  }

  /** Where the script of a job is. */
  public static String scriptPath(JobId job) {
    return directory(job) + "/script";
  }

  /** Where its environment is. */
  public static String environmentPath(JobId job) {
    return directory(job) + "/environment";
  }

  /** Where the crontab of a user is; it is kept like a script. */
  public static String crontabPath(Uid user) {
    return CRONTABS + user.value();
  }

  private static String directory(JobId job) {
    return SCRIPTS + job.value() % 10 + "/job." + job.value();
  }

  /** The text of a script; a fault if the file does not end with its only NUL. */
  public static Optional<Bytes> parseScript(String path, byte[] file, List<Fault> faults) {
    int end = indexOfNul(file, 0);
    if (end < 0 || end != file.length - 1) {
      faults.add(
          new Fault(path, end < 0 ? file.length : end, "must contain exactly one NUL, at the end"));
      return Optional.empty();
    }
    return Optional.of(Bytes.of(Arrays.copyOf(file, end)));
  }

  public static byte[] scriptFile(Bytes script) {
    ByteBuffer out = ByteBuffer.allocate(script.length() + 1);
    return out.put(script.asByteBuffer()).array();
  }

  /**
   * A crontab as slurmctld keeps it: behind its text stand the lines whose jobs were cancelled.
   *
   * @param disabledLines such as {@code 1-2,5-6,}
   */
  public static byte[] crontabFile(Bytes text, String disabledLines) {
    byte[] lines = disabledLines.getBytes(StandardCharsets.US_ASCII);
    ByteBuffer out = ByteBuffer.allocate(text.length() + 1 + lines.length);
    return out.put(text.asByteBuffer()).put((byte) 0).put(lines).array();
  }

  /**
   * A crontab that is kept.
   *
   * @param disabledLines as of {@link #crontabFile}
   */
  public record SavedCrontab(Bytes text, String disabledLines) {}

  /** The crontab; a fault if its text does not end, or what stands behind it is something else. */
  public static Optional<SavedCrontab> parseCrontab(String path, byte[] file, List<Fault> faults) {
    int end = indexOfNul(file, 0);
    if (end < 0) {
      faults.add(new Fault(path, file.length, "no NUL after the text"));
      return Optional.empty();
    }
    String lines = new String(file, end + 1, file.length - end - 1, StandardCharsets.US_ASCII);
    if (!DISABLED.matcher(lines).matches()) {
      faults.add(new Fault(path, end + 1, "invalid list of disabled lines after the text"));
      return Optional.empty();
    }
    return Optional.of(new SavedCrontab(Bytes.of(Arrays.copyOf(file, end)), lines));
  }

  /** The variables; a fault if their number or ends are wrong. */
  public static Optional<List<Bytes>> parseEnvironment(
      String path, byte[] file, List<Fault> faults) {
    if (file.length < Integer.BYTES) {
      faults.add(new Fault(path, 0, "no count"));
      return Optional.empty();
    }
    int count = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).getInt();
    List<Bytes> variables = new ArrayList<>();
    int at = Integer.BYTES;
    while (at < file.length) {
      int end = indexOfNul(file, at);
      if (end < 0) {
        faults.add(new Fault(path, at, "a variable that is cut off"));
        return Optional.empty();
      }
      variables.add(Bytes.of(Arrays.copyOfRange(file, at, end)));
      at = end + 1;
    }
    if (count != variables.size()) {
      String told = Integer.toUnsignedString(count);
      faults.add(new Fault(path, 0, told + " variables declared, " + variables.size() + " found"));
      return Optional.empty();
    }
    return Optional.of(List.copyOf(variables));
  }

  public static byte[] environmentFile(List<Bytes> variables) {
    int size = Integer.BYTES;
    for (Bytes variable : variables) {
      size = Math.addExact(size, variable.length() + 1);
    }
    ByteBuffer out = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    out.putInt(variables.size());
    variables.forEach(variable -> out.put(variable.asByteBuffer()).put((byte) 0));
    return out.array();
  }

  private static int indexOfNul(byte[] bytes, int from) {
    for (int i = from; i < bytes.length; i++) {
      if (bytes[i] == 0) {
        return i;
      }
    }
    return -1;
  }
}
