package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.agent.host.HostPaths;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** baton.yaml, as people save it. */
final class ServiceConfTest {
  private static final String PLAIN =
      "# controllers\ndata: /var/lib/baton\npeers:\n  a: ctl:6900\n";

  @TempDir private Path directory;

  private ServiceConf read(byte[] content) throws IOException {
    return ServiceConf.read(Files.write(directory.resolve("baton.yaml"), content));
  }

  private ServiceConf read(String content) throws IOException {
    return read(content.getBytes(StandardCharsets.UTF_8));
  }

  private void assertPlain(ServiceConf conf) {
    assertEquals(Optional.of("/var/lib/baton"), conf.value("data"));
    assertEquals(Optional.of("a=ctl:6900"), conf.value("peers"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void anyEncodingWithItsMarkIsRead(String charset) throws IOException {
    assertPlain(read(("\ufeff" + PLAIN).getBytes(Charset.forName(charset))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\ufeffslurm-version: 24.11.5",
        "# slurm-version: 22.05.8\r\n\"slurm-version\" : '24.11.5' # as slurmdbd\r\n",
        "SLURM_VERSION:\n  24.11.5\n",
        "{id: a, slurm-version: 24.11.5}"
      })
  void theAgentReadsWhatTheControllerReads(String content) throws IOException {
    Path file = directory.resolve("baton.yaml");
    HostPaths paths = ServiceConf.pathsWith(file);
    assertEquals(Optional.empty(), paths.settings().value("slurm-version"));
    Files.writeString(file, content);
    assertEquals(Optional.of("24.11.5"), paths.settings().value("slurm-version"));
    assertEquals(Path.of("/var/lib/baton"), paths.data());
  }

  @Test
  void lineEndsCaseAndSpacesDoNotMatter() throws IOException {
    assertPlain(read(PLAIN.replace("\n", "\r\n")));
    assertPlain(read("DATA:   /var/lib/baton  \npeers: 'a=ctl:6900'"));
    assertPlain(read("data: \u00a0/var/lib/baton\npeers: {a: ctl:6900}\n"));
    assertEquals(Optional.empty(), read("# nothing\n").value("data"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "data: /d%ndatta: /e   | 2 | unknown key datta",
        "data: /d%ndata: /e    | 2 | data is set twice",
        "data: [a, b]          | 1 | one value is expected",
        "data /d               | 1 | 'key: value'",
        "data: /d%n%thttp: x:1 | 2 | ",
        "http: 'x:1            | 1 | "
      })
  void whatIsWrongIsSaidWithItsLine(String content, int line, String words) {
    String text = content.replace("%n", "\n").replace("%t", "\t");
    String said = assertThrows(IOException.class, () -> read(text)).getMessage();
    String expected = directory.resolve("baton.yaml") + ":" + line + ": error: ";
    assertEquals(expected, said.substring(0, expected.length()));
    assertEquals(true, said.contains(words == null ? "" : words), said);
  }

  @Test
  void oneFileServesAllControllers() throws IOException {
    ServiceConf conf = read("peers: {a: ctl1:6900, b: ctl2.site:6900}");
    conf.completeGroup("ctl2.site");
    assertEquals(Optional.of("b"), conf.value("id"));
  }

  @Test
  void whoHasNoOthersIsAGroupOfOneAndKeepsItsData() throws IOException {
    ServiceConf begun = read("data: " + directory.resolve("data"));
    begun.completeGroup("ctl1.site");
    assertEquals(Optional.of("ctl1=ctl1.site:6900"), begun.value("peers"));
    Files.createDirectories(directory.resolve("data/imported"));
    ServiceConf imported = read("data: " + directory.resolve("data"));
    imported.completeGroup("ctl1.site");
    assertEquals(Optional.of("0=ctl1.site:6900"), imported.value("peers"));
  }

  /** Java 25 reads an empty path as the working directory, which here has files. */
  @Test
  void withoutADataKeyTheWorkingDirectoryIsNotTakenForData() throws IOException {
    ServiceConf conf = read("http: 127.0.0.1:8080");
    conf.completeGroup("ctl1.site");
    assertEquals(Optional.of("ctl1"), conf.value("id"));
  }
}
