package baton.controller.apply.random;

import baton.controller.apply.random.RecordType.Property;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.model.JobRequest;
import java.lang.reflect.ParameterizedType;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Copies of a record in which one property, at any depth, is as large as it can be. */
final class Extremes {
  private static final List<Long> NUMBERS = List.of(65_533L, (1L << 31) - 1, (1L << 32) - 3);

  private static final List<Instant> TIMES =
      Stream.of(1L, 1L << 40).map(Instant::ofEpochSecond).toList();

  /** What the controller itself puts into a command. */
  private static final Set<String> OWN = Set.of("time", "caller", "starts");

  private static final int ITEMS = 20_000;

  /**
   * A copy.
   *
   * @param what names the property and its value
   */
  record Variant(String what, Object value) {}

  private Extremes() {}

  /**
   * @param length of texts; 0 leaves them as they are
   */
  static Stream<Variant> of(Object record, int length) {
    RecordType type = RecordType.of(record.getClass());
    return type.properties().stream()
        .filter(property -> !OWN.contains(property.name()))
        .flatMap(property ->
            values(
                    property,
                    type.get(record, property),
                    isWords(record, property) ? Math.min(length, 1024) : length)
                .map(one ->
                    new Variant(
                        "." + property.name() + one.what(),
                        type.with(record, Map.of(property, one.value())))));
  }

  /** True for texts that TextLimits keeps to 1,024 bytes before they are in a command. */
  private static boolean isWords(Object record, Property property) {
    return (record instanceof JobRequest || record instanceof JobChanges)
        && property
            .name()
            .matches("tres.*|.*Tres|features|prefer|licenses|partitions|qos|reservation");
  }

  private static Stream<Variant> values(Property property, Object usual, int length) {
    if (property.type() == String.class) {
      return length == 0
          ? Stream.empty()
          : Words.huge(property.name(), length).stream().map(Extremes::plain);
    }
    if (property.type() == Instant.class) {
      return TIMES.stream().map(Extremes::plain);
    }
    if (property.max() > 0) {
      return NUMBERS.stream()
          .filter(number -> number <= property.max())
          .map(number -> plain(property.type() == int.class ? (Object) number.intValue() : number));
    }
    if (usual instanceof List<?> items) {
      return lists(property, items, length);
    }
    return usual != null && RecordType.isOne(usual.getClass()) ? of(usual, length) : Stream.empty();
  }

  private static Stream<Variant> lists(Property property, List<?> items, int length) {
    boolean texts =
        ((ParameterizedType) property.type()).getActualTypeArguments()[0] == String.class;
    if (items.isEmpty() && !texts) {
      return Stream.empty();
    }
    Object first = items.isEmpty() ? "a=b" : items.get(0);
    Stream<Variant> many =
        Stream.of(new Variant(" " + ITEMS + " times", Collections.nCopies(ITEMS, first)));
    // what a job asks for is varied where it is submitted alone
    return RecordType.isOne(first.getClass()) && !(first instanceof SubmitJob)
        ? Stream.concat(
            many, of(first, length).map(one -> new Variant(one.what(), List.of(one.value()))))
        : many;
  }

  private static Variant plain(Object value) {
    String text = value.toString();
    return new Variant(
        "=" + (text.length() > 40 ? text.substring(0, 30) + "... of " + text.length() : text),
        value);
  }
}
