package baton.controller.dispatch.jobcomp.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The file that JobCompLoc names: librdkafka's properties, one {@code name=value} on a line. */
final class ProducerProperties {
  private static final int MAX_BYTES = 1 << 20;
  private static final Set<String> ACKS =
      Set.of("acks", "request.required.acks", "topic.acks", "topic.request.required.acks");

  private ProducerProperties() {}

  static List<Map.Entry<String, String>> read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new IOException(file + " is too large for a file of librdkafka properties");
      }
      return parse(new String(bytes, UTF_8));
    }
  }

  /**
   * The properties in the file's order, which decides between two names of one property. A record
   * stays queued until a broker's acknowledgement is reported, and the next batch waits for that.
   * The properties that would prevent or delay the report are overruled.
   */
  static List<Map.Entry<String, String>> parse(String text) {
    List<Map.Entry<String, String>> properties = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String[] parts = line.split("#", 2)[0].split("=", 2);
      if (parts.length == 2) {
        String name = parts[0].strip();
        String value = parts[1].strip();
        properties.add(Map.entry(name, ACKS.contains(name) && value.equals("0") ? "1" : value));
      }
    }
    properties.add(Map.entry("delivery.report.only.error", "false"));
    properties.add(Map.entry("linger.ms", "5"));
    return properties;
  }
}
