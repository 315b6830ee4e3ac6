package baton.agent.slurm;

import baton.agent.host.HostFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The agent's own lines in /etc/hosts; all others stay as they are. */
final class HostsFile {
  private static final String BEGIN = "# begin: machines of the cluster, kept by Baton's agent\n";
  private static final String END = "# end: machines of the cluster\n";

  private HostsFile() {}

  static void write(Path file, String lines) throws IOException {
    // byte for byte: the site's lines may be in any encoding
    String before = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    HostFile.write(
        file, with(before, lines).getBytes(StandardCharsets.ISO_8859_1), HostFile.PUBLIC, null);
  }

  /** A file's text with other lines of the agent. */
  static String with(String text, String lines) {
    String own = BEGIN + lines + END;
    int begin = text.indexOf(BEGIN);
    int end = text.indexOf(END);
    if (begin >= 0 && end > begin) {
      return text.substring(0, begin) + own + text.substring(end + END.length());
    }
    return text + (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + own;
  }
}
