package baton.shadow.compare;

import static baton.protocol.type.StepId.BATCH;
import static baton.protocol.type.StepId.EXTERN;
import static baton.protocol.type.StepId.INTERACTIVE;

import baton.protocol.error.SlurmError;
import baton.protocol.message.StepId;
import baton.shadow.compare.RecordFields.Property;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Compares an answer of slurmctld's with those that Baton would have given, one for each state that
 * was saved around that moment: slurmctld answered from a state between them.
 *
 * <p>A field is the same if any of Baton's answers has slurmctld's value. Where Baton's own answers
 * do not agree about a record, it changed meanwhile, and a difference there proves nothing. For one
 * thread.
 */
final class AnswerComparison {
  /** By what records of a list are told apart; others are compared place by place. */
  private static final Map<String, List<String>> KEYS =
      Map.of(
          "JobInfo", List.of("jobId"),
          "JobPriority", List.of("jobId", "partition"),
          "NodeInfo", List.of("nodeName"),
          "PartitionInfo", List.of("name"),
          "JobStepInfo", List.of("stepId"),
          "LicenseInfo", List.of("name"),
          "ReservationInfo", List.of("name"),
          "JobState", List.of("jobId"),
          "ConfigKeyPair", List.of("name"),
          "ConfigFile", List.of("fileName"));

  /** As scontrol takes them. */
  private static final Map<Long, String> STEP_NAMES =
      Map.of(BATCH.value(), "batch", EXTERN.value(), "extern", INTERACTIVE.value(), "interactive");

  private static final String CODE = "returnCode";

  private final Predicate<Object> motion;
  private final List<Difference> differences = new ArrayList<>();
  private long records;
  private long moving;

  /**
   * What was found.
   *
   * @param differences in the order of the answer
   * @param records how many records were compared
   * @param moving how many of these changed meanwhile
   */
  record Result(List<Difference> differences, long records, long moving) {}

  /** Where in the answer something stands. */
  private record FieldPath(String record, String key, String path, boolean moving, Object holder) {
    FieldPath field(String name) {
      return new FieldPath(record, key, path.isEmpty() ? name : path + "." + name, moving, holder);
    }
  }

  private AnswerComparison(Predicate<Object> motion) {
    this.motion = motion;
  }

  /**
   * @param question names the answer's own fields
   * @param theirs slurmctld's answer
   * @param ours Baton's answers, the latest last; at least one
   * @param motion whether a record may have changed though Baton's answers agree about it
   * @param moving whether what was asked about did
   */
  static Result of(
      String question, Object theirs, List<?> ours, Predicate<Object> motion, boolean moving) {
    AnswerComparison comparison = new AnswerComparison(motion);
    comparison.records = 1;
    comparison.value(new FieldPath(question, "", "", moving, theirs), theirs, ours);
    return new Result(comparison.differences, comparison.records, comparison.moving);
  }

  private void value(FieldPath place, Object theirs, List<?> ours) {
    if (RecordFields.isRecord(theirs) && areLike(theirs, ours)) {
      for (Property property : RecordFields.of(theirs.getClass())) {
        Object told = property.of(theirs);
        // nearly all fields end here; lists and records may hold records that are to be counted
        boolean isSame =
            Objects.equals(told, property.of(ours.get(0)))
                && !(told instanceof List)
                && !RecordFields.isRecord(told);
        if (!isSame) {
          value(place.field(property.name()), told, each(property, ours));
        }
      }
    } else if (isKeyed(theirs, ours)) {
      records(place, (List<?>) theirs, ours);
    } else if (!ours.contains(theirs) && !isSamePlaceByPlace(place, theirs, ours)) {
      differ(place, text(place, ours.getLast()), text(place, theirs), ours);
    }
  }

  /** An error is told by its number and name; a few numbers have had two. */
  private static String text(FieldPath place, Object value) {
    boolean isAnswer =
        place.key().isEmpty() && place.path().isEmpty() && RecordFields.isRecord(value);
    Object code =
        isAnswer ? RecordFields.value(value, CODE) : place.path().equals(CODE) ? value : null;
    if (code instanceof Number number && number.longValue() != 0) {
      return Arrays.stream(SlurmError.values())
          .filter(error -> error.wireNumber() == number.longValue())
          .map(error -> " " + error.name())
          .collect(Collectors.joining(" or", Difference.ERROR + number, ""));
    }
    return isAnswer || code != null ? Difference.SUCCESS : RecordFields.text(value);
  }

  private void differ(FieldPath place, String ours, String theirs, List<?> all) {
    String field = place.path().isEmpty() ? Difference.WHOLE : place.path();
    differences.add(
        new Difference(
            place.record(),
            place.key(),
            field,
            ours,
            theirs,
            place.moving() || !agree(all),
            place.holder()));
  }

  private static boolean areLike(Object theirs, List<?> ours) {
    return ours.stream().allMatch(one -> one != null && one.getClass() == theirs.getClass());
  }

  private static boolean agree(List<?> ours) {
    return ours.stream().allMatch(one -> Objects.equals(one, ours.get(0)));
  }

  private static List<Object> each(Property property, List<?> ours) {
    List<Object> values = new ArrayList<>(ours.size());
    ours.forEach(one -> values.add(property.of(one)));
    return values;
  }

  private static boolean isKeyed(Object theirs, List<?> ours) {
    return isKeyed(theirs)
        || (theirs instanceof List<?> && ours.stream().anyMatch(o -> isKeyed(o)));
  }

  private static boolean isKeyed(Object value) {
    return value instanceof List<?> list
        && !list.isEmpty()
        && RecordFields.isRecord(list.get(0))
        && KEYS.containsKey(list.get(0).getClass().getSimpleName());
  }

  /** Lists of records without a name: the same length, and each like its counterpart. */
  private boolean isSamePlaceByPlace(FieldPath place, Object theirs, List<?> ours) {
    boolean comparable =
        theirs instanceof List<?> list
            && !list.isEmpty()
            && RecordFields.isRecord(list.get(0))
            && ours.stream().allMatch(o -> o instanceof List<?> o2 && o2.size() == list.size());
    if (!comparable) {
      return false;
    }
    for (int i = 0; i < ((List<?>) theirs).size(); i++) {
      int index = i;
      List<Object> counterparts = new ArrayList<>();
      ours.forEach(one -> counterparts.add(((List<?>) one).get(index)));
      value(place.field("[]"), ((List<?>) theirs).get(i), counterparts);
    }
    return true;
  }

  private void records(FieldPath place, List<?> theirs, List<?> ours) {
    Map<String, Object> told = byKey(theirs);
    List<Map<String, Object>> own = new ArrayList<>();
    Set<String> ownKeys = new HashSet<>();
    for (Object list : ours) {
      own.add(list instanceof List<?> records ? byKey(records) : Map.of());
      ownKeys.addAll(own.getLast().keySet());
    }
    told.forEach((key, record) -> record(key, record, own));
    ownKeys.removeAll(told.keySet());
    for (String key : ownKeys) {
      Object last = null;
      boolean always = true;
      for (Map<String, Object> records : own) {
        always &= records.containsKey(key);
        last = records.getOrDefault(key, last);
      }
      boolean moves = !always || motion.test(last);
      records++;
      moving += moves ? 1 : 0;
      String type = last == null ? place.record() : last.getClass().getSimpleName();
      differences.add(
          new Difference(type, key, Difference.WHOLE, "there", "not there", moves, last));
    }
  }

  private void record(String key, Object theirs, List<Map<String, Object>> own) {
    List<Object> ours = new ArrayList<>();
    for (Map<String, Object> records : own) {
      if (records.containsKey(key)) {
        ours.add(records.get(key));
      }
    }
    String type = theirs.getClass().getSimpleName();
    boolean comesOrGoes = !ours.isEmpty() && ours.size() < own.size();
    boolean moves = comesOrGoes || !agree(ours) || motion.test(theirs);
    records++;
    moving += moves ? 1 : 0;
    if (ours.isEmpty()) {
      differences.add(
          new Difference(type, key, Difference.WHOLE, "not there", "there", moves, theirs));
    } else {
      value(new FieldPath(type, key, "", moves, theirs), theirs, ours);
    }
  }

  private static String key(Object value) {
    return value instanceof StepId step
        ? step.jobId() + "." + STEP_NAMES.getOrDefault(step.stepId(), Long.toString(step.stepId()))
        : RecordFields.text(value);
  }

  /** Places that hold no record, as releases up to 24.05 leave for hidden nodes, have no key. */
  private static Map<String, Object> byKey(List<?> records) {
    Map<String, Object> byKey = new LinkedHashMap<>();
    for (Object record : records) {
      List<String> properties = KEYS.getOrDefault(record.getClass().getSimpleName(), List.of());
      String key =
          properties.stream()
              .map(property -> key(RecordFields.value(record, property)))
              .collect(Collectors.joining("/"));
      if (!key.isEmpty() && !key.equals("null")) {
        byKey.putIfAbsent(key, record);
      }
    }
    return byKey;
  }
}
