package baton.controller.replication;

import baton.controller.journal.CommandCodec;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Prints the commands of a stopped replica's log, a line each: what became of a job is in it.
 * {@code bin/tools/print-log}.
 */
final class LogPrinter {
  private LogPrinter() {}

  public static void main(String[] directories) throws IOException {
    for (String directory : directories) {
      StoredCommands.read(Path.of(directory), LogPrinter::print);
    }
  }

  private static void print(String position, byte[] command) {
    System.out.println(
        position + " " + (command == null ? "void" : CommandCodec.decode(command).toString()));
  }
}
