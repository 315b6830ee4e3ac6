package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.NodeDefinition;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.node.NodeCapacity;
import baton.protocol.type.BitString;
import java.util.BitSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cores of a block distribution. */
class CoreChoiceTest {
  /** Each digit of {@code free} is a socket of three cores, and counts its free ones. */
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "1; 3333; 4; 0-3",
        "1; 1333; 4; 3-6",
        "2; 3333; 4; 6-9",
        "2; 3133; 3; 0-2",
        "2; 2233; 3; 6-8",
        "2; 3122; 4; 6-7,9-10",
        "3; 333333; 7; 6-12",
        "9; 333333333; 1; 0"
      })
  void theFewestBoardsAndSocketsAreUsed(int boards, String free, int cpus, String expected) {
    int size = 3 * free.length();
    NodeDefinition node =
        NodeDefinition.builder()
            .boards(boards)
            .sockets(free.length())
            .coresPerSocket(3)
            .cpus(size)
            .build();
    BitSet cores = new BitSet();
    for (int socket = 0; socket < free.length(); socket++) {
      cores.set(3 * socket, 3 * socket + free.charAt(socket) - '0');
    }
    NodeCapacity room = NodeCapacity.idle(node, false).withCores(BitString.of(size, cores));
    assertEquals(
        expected,
        CoreChoice.choose(Fixture.batch().build(), room, cpus, SelectTypeParameter.CR_CPU.bit())
            .ranges());
  }
}
