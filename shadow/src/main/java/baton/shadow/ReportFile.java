package baton.shadow;

import baton.controller.snapshot.DurableFile;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/** The latest report: {@code report.json} in the data directory, private to its owner. */
public final class ReportFile {
  private static final String NAME = "report.json";

  private final Path directory;
  private final ObjectMapper json =
      JsonMapper.builder()
          .addModule(
              new SimpleModule()
                  .addSerializer(Instant.class, ToStringSerializer.instance)
                  .addDeserializer(Instant.class, new InstantReader()))
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

  /** Times as ISO 8601 has them. */
  private static final class InstantReader extends StdScalarDeserializer<Instant> {
    private static final long serialVersionUID = 1L;

    InstantReader() {
      super(Instant.class);
    }

    @Override
    public Instant deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      try {
        return Instant.parse(parser.getText());
      } catch (DateTimeException e) {
        throw new IOException(parser.getText() + " is not a valid time", e);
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
    String damaged = file + " is damaged. Remove it to restart the comparison.";
    try {
      Report report = json.readValue(file.toFile(), Report.class);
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
    DurableFile.write(directory.resolve(NAME), json.writeValueAsBytes(report));
  }

  /** A report as it stands in the file. */
  public byte[] text(Report report) throws IOException {
    return json.writeValueAsBytes(report);
  }
}
