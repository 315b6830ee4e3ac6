package baton.controller.rules.fit;

import baton.controller.rules.JsonDialect;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;

/** A node's Extra as JSON. Only the strings, numbers and booleans of the top object count. */
public final class NodeExtra {
  public static final NodeExtra NONE = new NodeExtra(MissingNode.getInstance());

  private static final ObjectMapper JSON = JsonDialect.builder().build();
  private static final double TOLERANCE = 0.00001;
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");

  private final JsonNode values;

  private NodeExtra(JsonNode values) {
    this.values = values;
  }

  /** Empty if the text is not JSON. */
  public static Optional<NodeExtra> parse(String text) {
    if (text == null || text.isEmpty()) {
      return Optional.of(NONE);
    }
    try {
      return Optional.of(new NodeExtra(JSON.readTree(text)));
    } catch (JacksonException malformed) {
      return Optional.empty();
    }
  }

  /** Compares a key's value with an operand. Empty if the key is missing or the types differ. */
  OptionalInt compare(String key, String operand) {
    JsonNode value = values.path(key);
    return switch (value.getNodeType()) {
      case STRING -> OptionalInt.of(value.stringValue().compareTo(operand));
      // The node's own doubleValue() throws for an integer beyond the range of a double.
      case NUMBER -> compareNumber(value.numberValue().doubleValue(), operand);
      case BOOLEAN -> compareBoolean(value.booleanValue(), operand);
      default -> OptionalInt.empty();
    };
  }

  private static OptionalInt compareNumber(double value, String operand) {
    if (!NUMBER.matcher(operand).matches()) {
      return OptionalInt.empty();
    }
    double other = Double.parseDouble(operand);
    return OptionalInt.of(Math.abs(value - other) < TOLERANCE ? 0 : Double.compare(value, other));
  }

  private static OptionalInt compareBoolean(boolean value, String operand) {
    return switch (operand.toLowerCase(Locale.ROOT)) {
      case "y", "yes", "t", "true", "on" -> OptionalInt.of(Boolean.compare(value, true));
      case "n", "no", "f", "false", "off" -> OptionalInt.of(Boolean.compare(value, false));
      default -> OptionalInt.empty();
    };
  }
}
