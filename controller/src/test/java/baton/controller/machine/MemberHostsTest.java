package baton.controller.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberHostsTest {
  @ParameterizedTest
  @CsvSource({
    "ctl1, 10.0.0.9:6900, true",
    "a, ctl1:6900, true",
    "a, ctl1.example.org:7000, true",
    "a, [fd00::1]:6900, true",
    "a, ctl10:6900, false",
    "a, [fd00::2]:6900, false",
    "0, '', false"
  })
  void aControllerIsFoundByItsIdOrAddress(String id, String address, boolean expected) {
    Machine machine = Machine.builder().name(MachineName.of("ctl1")).endpoint("fd00::1").build();
    assertEquals(expected, MemberHosts.runsOn(id, address, machine));
  }
}
