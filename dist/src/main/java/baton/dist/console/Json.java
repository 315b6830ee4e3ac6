package baton.dist.console;

import java.io.PrintWriter;
import java.io.StringWriter;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.DefaultPrettyPrinter.NopIndenter;
import tools.jackson.core.util.Separators;
import tools.jackson.core.util.Separators.Spacing;

/**
 * What commands print for programs: an object on a line of its own. Written as a stream, since to
 * load what maps classes to JSON takes longer than most commands do.
 */
public final class Json {
  private static final JsonFactory FACTORY = new JsonFactory();
  private static final Separators SPACED =
      Separators.createDefaultInstance()
          .withObjectNameValueSpacing(Spacing.AFTER)
          .withObjectEntrySpacing(Spacing.AFTER)
          .withObjectEmptySeparator("")
          .withArrayElementSpacing(Spacing.AFTER)
          .withArrayEmptySeparator("");

  private Json() {}

  private static final class OnOneLine extends ObjectWriteContext.Base {
    @Override
    public PrettyPrinter getPrettyPrinter() {
      DefaultPrettyPrinter printer = new DefaultPrettyPrinter(SPACED);
      printer.indentObjectsWith(NopIndenter.instance());
      printer.indentArraysWith(NopIndenter.instance());
      return printer;
    }
  }

  /** Writes the fields of an object. */
  @FunctionalInterface
  public interface Fields {
    void write(JsonGenerator json);
  }

  /** Writes the fields of an object that tells of a value. */
  @FunctionalInterface
  public interface FieldsOf<T> {
    void write(JsonGenerator json, T value);
  }

  /** Prints an object. */
  public static void print(PrintWriter out, Fields fields) {
    StringWriter line = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(new OnOneLine(), line)) {
      json.writeStartObject();
      fields.write(json);
      json.writeEndObject();
    }
    out.println(line);
  }

  /** Writes a field with an array: an object for each value. */
  public static <T> void array(
      JsonGenerator json, String name, Iterable<T> values, FieldsOf<T> fields) {
    json.writeArrayPropertyStart(name);
    for (T value : values) {
      json.writeStartObject();
      fields.write(json, value);
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
