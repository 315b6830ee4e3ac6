package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.JobReason;
import baton.controller.rules.jobcomp.ReasonText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** baton-client cannot depend on the controller, so it has a copy of the reasons' names. */
class ClientVocabularyTest {
  private static final Path COPY =
      Path.of("../protocol/client/src/main/resources/baton/client/reasons.tsv");

  @Test
  void theClientNamesEachReasonAsTheControllerDoes() throws IOException {
    List<String> lines =
        new ArrayList<>(List.of("# Why a job waits. ClientVocabularyTest writes this file."));
    Stream.of(JobReason.values())
        .forEach(reason -> lines.add(reason.value() + "\t" + ReasonText.of(reason)));
    if ("write".equals(System.getProperty("baton.reference"))) {
      Files.write(COPY, lines);
    }
    assertEquals(lines, Files.readAllLines(COPY), "write it again with -Dbaton.reference=write");
  }
}
