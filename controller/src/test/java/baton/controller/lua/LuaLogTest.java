package baton.controller.lua;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.clock.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

class LuaLogTest implements TimeSource {
  private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
  private long nanos;
  private final LuaLog log =
      new LuaLog(new EventRecordingLogger(new SubstituteLogger("", events, false), events), this);

  @Override
  public Instant now() {
    return Instant.EPOCH;
  }

  @Override
  public long monotonicNanos() {
    return nanos;
  }

  private List<String> lines() {
    return events.stream()
        .map(event ->
            MessageFormatter.basicArrayFormat(event.getMessage(), event.getArgumentArray()))
        .toList();
  }

  @Test
  void aFloodIsLeftOutAndCounted() {
    for (int i = 0; i < 2_000; i++) {
      log.logged(0, "a");
      log.error("b");
      log.printed("c");
    }
    assertEquals(3_000, events.size());

    events.clear();
    nanos += Duration.ofSeconds(31).toNanos();
    log.printed("d");
    assertEquals(List.of("lua: 3000 lines were left out of the log", "lua output: d"), lines());
  }

  @Test
  void eachLineOfAMessageCounts() {
    for (int i = 0; i < 10; i++) {
      log.logged(0, "a\n".repeat(1_000));
    }
    assertEquals(3_000, lines().stream().flatMap(String::lines).count());
  }

  @Test
  void failuresHaveTheirOwnLimit() {
    for (int i = 0; i < 4_000; i++) {
      log.printed("a");
    }
    events.clear();
    for (int i = 0; i < 4_000; i++) {
      log.failed("f", "x".repeat(10_000));
    }
    assertEquals(300, events.size());
    assertEquals("f: " + "x".repeat(8_192) + "...", lines().get(0));
  }

  @Test
  void aLongMessageIsCut() {
    log.logged(0, "x".repeat(100_000));
    assertEquals(List.of("lua: " + "x".repeat(8_192) + "..."), lines());
  }
}
