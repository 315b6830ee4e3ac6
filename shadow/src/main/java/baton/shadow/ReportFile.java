package baton.shadow;

import baton.controller.rules.JsonDialect;
import baton.controller.snapshot.DurableFile;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** The latest report: {@code report.json} in the data directory, private to its owner. */
public final class ReportFile {
  private static final String NAME = "report.json";

  private final Path directory;
  private final ObjectMapper json =
      JsonDialect.builder()
          .addModule(
              new SimpleModule()
                  .addSerializer(Instant.class, ToStringSerializer.instance)
                  .addDeserializer(Instant.class, new InstantReader()))
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

  /** Times as ISO 8601 has them. */
  private static final class InstantReader extends StdScalarDeserializer<Instant> {
    InstantReader() {
      super(Instant.class);
    }

    @Override
    public Instant deserialize(JsonParser parser, DeserializationContext context) {
      try {
        return Instant.parse(parser.getString());
      } catch (DateTimeException e) {
        throw context.weirdStringException(parser.getString(), Instant.class, "not a valid time");
      }
    }
  }

  public ReportFile(Path directory) {
    this.directory = directory;
  }

  /**
   * The last report; empty if there is none.
   *
   * @throws IOException if it cannot be read, or is none
   */
  public Optional<Report> read() throws IOException {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    // Read apart from the parsing: a file that cannot be read is not damaged.
    byte[] content;
    try (InputStream in = new FileInputStream(file.toFile())) {
      content = in.readAllBytes();
    }
    String damaged = file + " is damaged. Remove it to restart the comparison.";
    try {
      Report report = json.readValue(content, Report.class);
      if (report == null || report.cluster() == null || report.decisions() == null) {
        throw new IOException(damaged);
      }
      return Optional.of(report);
    } catch (JacksonException e) {
      throw new IOException(damaged, e);
    }
  }

  /** Puts a report in the place of the last one, whole or not at all. */
  void write(Report report) throws IOException {
    Files.createDirectories(directory);
    DurableFile.write(directory.resolve(NAME), text(report));
  }

  /** A report as it stands in the file. */
  public byte[] text(Report report) throws IOException {
    try {
      return json.writeValueAsBytes(report);
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
