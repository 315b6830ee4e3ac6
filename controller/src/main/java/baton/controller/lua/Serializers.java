package baton.controller.lua;

import baton.controller.rules.JsonDialect;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;

/** {@code slurm.to_json} and its relatives. The text may come from a user, such as a comment. */
final class Serializers {
  private static final ObjectMapper JSON = JsonDialect.builder().build();
  private static final int MOST_DEPTH = 64;

  private Serializers() {}

  static Object fromJson(String text) {
    try {
      return copy(JSON.readValue(text, Object.class), 0);
    } catch (JacksonException malformed) {
      throw failed("from application/json");
    }
  }

  static Object fromYaml(String text) {
    LoadSettings withoutAliases = LoadSettings.builder().setMaxAliasesForCollections(0).build();
    try {
      return copy(new Load(withoutAliases).loadFromString(text), 0);
    } catch (YamlEngineException | StackOverflowError malformed) {
      throw failed("from application/x-yaml");
    }
  }

  static String toJson(Object value) {
    try {
      return JSON.writeValueAsString(copy(value, 0));
    } catch (JacksonException unwritable) {
      throw failed("to application/json");
    }
  }

  static String toYaml(Object value) {
    DumpSettings blocks = DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).build();
    return new Dump(blocks).dumpToString(copy(value, 0));
  }

  /** Keys become text, and a table with the keys 1 to n becomes a list. */
  private static Object copy(Object value, int depth) {
    if (depth > MOST_DEPTH) {
      throw failed("of a deeply nested value");
    }
    if (value instanceof Map<?, ?> table && !isSequence(table)) {
      Map<String, Object> items = new LinkedHashMap<>();
      table.forEach((key, item) -> items.put(String.valueOf(key), copy(item, depth + 1)));
      return items;
    }
    if (value instanceof Map<?, ?> || value instanceof List<?>) {
      List<Object> items = new ArrayList<>();
      (value instanceof Map<?, ?> table ? table.values() : (List<?>) value)
          .forEach(item -> items.add(copy(item, depth + 1)));
      return items;
    }
    if (value instanceof BigInteger huge) {
      return huge.doubleValue();
    }
    boolean isPlain = value == null || value instanceof Boolean || value instanceof Number;
    return isPlain ? value : value.toString();
  }

  private static boolean isSequence(Map<?, ?> table) {
    List<Object> keys = new ArrayList<>(table.keySet());
    return LongStream.range(0, keys.size())
        .allMatch(i -> keys.get((int) i) instanceof Number key && key.doubleValue() == i + 1.0);
  }

  private static LuaError failed(String what) {
    return new LuaError("Conversion " + what + " failed");
  }
}
