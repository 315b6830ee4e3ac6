package baton.controller.web.controllers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GroupStandingTest {
  @Test
  void figuresThatNobodyKnowsAreAbsentAndAddressesAreForOperators() {
    Map<String, String> status =
        Map.of(
            "leader", "",
            "term", "4",
            "committed", "17",
            "member.0.id", "b",
            "member.0.address", "ctl2:6900",
            "member.0.lag", "",
            "member.1.id", "a",
            "member.1.lag", "0",
            "failover-at", "1970-01-01T00:01:00Z",
            "failover-millis", "250");
    ControllerList list = GroupStanding.of(status, "a", false, Instant.EPOCH);
    assertNull(list.leader());
    assertEquals(new ControllerList.Failover(60, 250), list.lastFailover());
    assertEquals(
        List.of(
            new ControllerList.Member("a", null, 0L, null, null),
            new ControllerList.Member("b", "ctl2:6900", null, null, null)),
        list.controllers());
    assertNull(list.withoutOperatorsFields().controllers().get(1).address());
  }
}
