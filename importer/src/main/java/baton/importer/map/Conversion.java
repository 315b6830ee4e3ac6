package baton.importer.map;

import baton.controller.model.NodeName;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import baton.protocol.type.WireTimes;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/**
 * Converts between a saved value and the model's.
 *
 * @param <V> as saved
 * @param <T> as in the model
 */
record Conversion<V, T>(Function<V, T> reader, Function<T, V> writer) {

  /** Epoch seconds; 0, NO_VAL and what is no time at all are none. */
  static final Conversion<Long, Instant> TIME =
      new Conversion<>(
          seconds ->
              seconds <= 0 || seconds == NoVal.NO_VAL || seconds > Instant.MAX.getEpochSecond()
                  ? null
                  : Instant.ofEpochSecond(seconds),
          WireTimes::seconds);

  /** 0 is no, all else yes. */
  static final Conversion<Integer, Boolean> FLAG =
      new Conversion<>(value -> value != 0, flag -> flag ? 1 : 0);

  /** A text that is empty is none. */
  static final Conversion<String, String> TEXT =
      new Conversion<>(text -> text == null || text.isEmpty() ? null : text, text -> text);

  /** NO_VAL is 0. */
  static final Conversion<Long, Long> NONE_IS_ZERO =
      new Conversion<>(value -> value == NoVal.NO_VAL ? 0 : value, value -> value);

  static final Conversion<Long, Uid> UID = new Conversion<>(Uid::of, Uid::value);

  /** No job is 0 there. */
  static final Conversion<JobId, JobId> JOB =
      new Conversion<>(id -> id, id -> id == null ? JobId.of(0) : id);

  static final Conversion<String, NodeName> NODE =
      new Conversion<>(
          name -> name == null || name.isEmpty() ? null : NodeName.of(name),
          node -> node == null ? null : node.value());

  /** A host list; none is an empty list. */
  static final Conversion<String, List<NodeName>> NODES =
      new Conversion<>(Conversion::nodes, nodes -> nodes.isEmpty() ? null : ranged(nodes));

  T read(V saved) {
    return reader.apply(saved);
  }

  V write(T known) {
    return writer.apply(known);
  }

  /**
   * The nodes of a host list.
   *
   * @throws Unmappable if it is none
   */
  static List<NodeName> nodes(String list) {
    try {
      return list == null || list.isEmpty()
          ? List.of()
          : HostList.parse(list).hosts().stream().map(NodeName::of).toList();
    } catch (HostListException e) {
      throw new Unmappable("has an invalid node list: " + e.getMessage());
    }
  }

  static String ranged(List<NodeName> nodes) {
    return HostList.of(nodes.stream().map(NodeName::value).toList()).ranged();
  }
}
