package baton.protocol.schema;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the JSON of schemas, strictly but for comments. Fails with IllegalArgumentException. */
final class JsonFile {

  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .build();

  private JsonFile() {}

  /** The objects of a file that holds one, or an array of them. */
  static List<JsonNode> objects(Path file) throws IOException {
    JsonNode root;
    try {
      root = MAPPER.readTree(Files.readString(file));
    } catch (JacksonException e) {
      String place = e.getLocation() == null ? "" : " at line " + e.getLocation().getLineNr();
      throw new IllegalArgumentException("not JSON" + place + ": " + e.getOriginalMessage(), e);
    }
    List<JsonNode> objects = new ArrayList<>();
    if (root.isArray()) {
      root.forEach(objects::add);
    } else {
      objects.add(root);
    }
    if (!objects.stream().allMatch(JsonNode::isObject)) {
      throw new IllegalArgumentException("holds something else than objects");
    }
    return objects;
  }

  static void onlyKeys(JsonNode node, Set<String> known) {
    node.propertyNames()
        .forEach(key -> {
          if (!known.contains(key)) {
            throw new IllegalArgumentException("unknown key \"" + key + "\"");
          }
        });
  }

  /** A string; null if absent. */
  static String text(JsonNode node, String key) {
    JsonNode value = node.get(key);
    if (value == null) {
      return null;
    }
    if (!value.isString()) {
      throw new IllegalArgumentException("\"" + key + "\" must be a string");
    }
    return value.stringValue();
  }

  /** A string that must be there. */
  static String required(JsonNode node, String key) {
    String text = text(node, key);
    if (text == null || text.isBlank()) {
      throw new IllegalArgumentException("\"" + key + "\" is missing");
    }
    return text;
  }

  /** A number that fits 16 bits; empty if absent. */
  static OptionalInt u16(JsonNode node, String key) {
    JsonNode value = node.get(key);
    if (value == null) {
      return OptionalInt.empty();
    }
    if (!value.isInt() || value.intValue() < 0 || value.intValue() > 0xffff) {
      throw new IllegalArgumentException("\"" + key + "\" must be 0 to 65535");
    }
    return OptionalInt.of(value.intValue());
  }

  /** Strings; none if absent. */
  static List<String> texts(JsonNode node, String key) {
    JsonNode value = node.get(key);
    List<String> texts = new ArrayList<>();
    if (value == null) {
      return texts;
    }
    for (JsonNode item : value) {
      if (!item.isString()) {
        throw new IllegalArgumentException("\"" + key + "\" must hold strings");
      }
      texts.add(item.stringValue());
    }
    if (!value.isArray()) {
      throw new IllegalArgumentException("\"" + key + "\" must be an array");
    }
    return texts;
  }
}
