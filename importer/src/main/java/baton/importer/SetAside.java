package baton.importer;

import baton.controller.fault.Failure;
import baton.importer.state.Fault;
import baton.importer.write.StateWriter;
import baton.protocol.buffer.WireException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Records that slurmctld does not get in full. Each is reported, and written as text to a file in
 * the StateSaveLocation that slurmctld ignores. Not thread-safe.
 */
final class SetAside {
  /** Its path there; an import does not keep it. */
  static final String FILE = "set-aside.txt";

  private final List<Fault> faults = new ArrayList<>();
  private final StringWriter text = new StringWriter();
  private final PrintWriter out = new PrintWriter(text);

  /** Something that nobody can do anything with is only named. */
  void name(String file, String reason) {
    faults.add(Fault.of(file, reason));
  }

  /**
   * Something that people may need.
   *
   * @param file where it would stand
   * @param record as Baton has it
   */
  void add(String file, String reason, Object record, Throwable cause) {
    String why = cause instanceof WireException wire ? wire.what() : cause.toString();
    name(file, reason + ": " + why);
    out.printf("%s: %s%n%n%s%n%n", file, reason, record);
    cause.printStackTrace(out);
    out.println();
  }

  /**
   * A record that could not be made whole.
   *
   * @param kind what it is, such as {@code job}
   */
  void add(String file, String kind, Failure failure) {
    String reason = kind + " " + failure.subject() + " " + failure.task();
    add(file, reason, failure.record(), failure.cause());
  }

  /** Writes the file, if there is something to be kept. */
  void writeTo(StateWriter target) throws IOException {
    if (!text.toString().isEmpty()) {
      target.write(FILE, text.toString().getBytes(StandardCharsets.UTF_8));
      name(FILE, "contains Baton's copy of these records");
    }
  }

  List<Fault> faults() {
    return Collections.unmodifiableList(faults);
  }
}
