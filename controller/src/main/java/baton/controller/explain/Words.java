package baton.controller.explain;

import baton.controller.forecast.LimitText;
import baton.controller.model.Job;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobWords;
import baton.protocol.type.NoVal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Numbers, times and lists as they stand in sentences. */
final class Words {
  /** Of a longer list, the rest is only counted. */
  static final int MOST_LISTED = 5;

  private Words() {}

  /** "1 job", "2 jobs". */
  static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }

  /** "512 MiB", "1.5 GiB". It is rounded, so not for a limit. */
  static String memory(long mebibytes) {
    List<String> units = List.of("MiB", "GiB", "TiB", "PiB");
    double size = (double) mebibytes;
    int unit = 0;
    for (; size >= 1024 && unit < units.size() - 1; unit++) {
      size /= 1024;
    }
    return String.format(Locale.ROOT, "%,.1f ", size).replace(".0 ", " ") + units.get(unit);
  }

  static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** "3 d 4 h", "2 h 5 min", "40 s". */
  static String span(Duration time) {
    if (time.toDays() > 0) {
      return time.toDays()
          + " d"
          + (time.toHoursPart() == 0 ? "" : " " + time.toHoursPart() + " h");
    }
    if (time.toHours() > 0) {
      int minutes = time.toMinutesPart();
      return time.toHours() + " h" + (minutes == 0 ? "" : " " + minutes + " min");
    }
    return time.toMinutes() > 0 ? time.toMinutes() + " min" : Math.max(0, time.toSeconds()) + " s";
  }

  /** A time limit, exactly and as --time takes it. */
  static String limit(long minutes) {
    return minutes >= NoVal.NO_VAL ? "unlimited" : LimitText.of(minutes);
  }

  /** "in 2 h", "5 min ago". Sentences hold no clock times, as the reader's zone is unknown. */
  static String when(Instant time, Instant now) {
    String span = span(Duration.between(now, time).abs());
    return time.isAfter(now) ? "in " + span : span + " ago";
  }

  /** The first lines, and how many more there are. */
  static List<String> some(Stream<String> lines, int count) {
    List<String> first = new ArrayList<>(lines.limit(MOST_LISTED).toList());
    if (count > MOST_LISTED) {
      first.add(String.format(Locale.ROOT, "and %,d more", count - MOST_LISTED));
    }
    return first;
  }

  /** A job's id as squeue prints it; waiting tasks of an array go by the array's id. */
  static String id(Job job) {
    return JobArrays.isUnsplit(job) ? job.id().toString() : JobWords.id(job);
  }
}
