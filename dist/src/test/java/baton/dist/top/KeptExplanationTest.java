package baton.dist.top;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.web.ApiJson;
import baton.controller.web.jobs.JobRow;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeptExplanationTest {
  private static List<?> subject(String id, String reason, int priority) throws IOException {
    String json =
        "{\"id\":\"%s\",\"state\":\"PENDING\",\"reason\":\"%s\",\"priority\":%d}"
            .formatted(id, reason, priority);
    return KeptExplanation.subjectOf(
        ApiJson.read(Bytes.owning(json.getBytes(StandardCharsets.UTF_8)), JobRow.class));
  }

  @Test
  void itServesTheSameJobInTheSameStandingForHalfAMinute() throws IOException {
    KeptExplanation kept = new KeptExplanation(subject("7", "Priority", 1), 0, null);

    assertTrue(kept.serves(subject("7", "Priority", 2), Duration.ofSeconds(29).toNanos()));
    assertFalse(kept.serves(subject("7", "Priority", 1), Duration.ofSeconds(30).toNanos()));
    assertFalse(kept.serves(subject("7", "JobHeldUser", 1), 0));
    assertFalse(kept.serves(subject("8", "Priority", 1), 0));
  }
}
