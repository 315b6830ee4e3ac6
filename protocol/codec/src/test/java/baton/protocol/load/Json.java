package baton.protocol.load;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** What a load came to, for scripts. */
public final class Json {
  private Json() {}

  /** Numbers, and lists of them, by name, on one line. */
  public static String line(Map<String, ?> values) {
    StringBuilder text = new StringBuilder("{");
    new TreeMap<>(values)
        .forEach((name, value) -> {
          text.append(text.length() == 1 ? "" : ", ").append('"').append(name).append("\": ");
          text.append(
              value instanceof Double real
                  ? String.format(Locale.ROOT, "%.3f", real)
                  : value.toString());
        });
    return text.append('}').toString();
  }
}
