package baton.controller.rules.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.JobRequest;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeResources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cores that are kept for the system, as slurmctld chooses them. */
class SystemCoresTest {
  private static final int THREADS = 0x8000;
  private static final int NONE = 0xfffe;

  private static JobRequest job(int asked) {
    return JobRequest.builder().coreSpecialization(asked).build();
  }

  /** Of two sockets of four cores. */
  @ParameterizedTest
  @CsvSource({
    // asked, allowed, of the node, its list, first, kept
    NONE + ", true, 0, , false, ''",
    "1, true, 0, , false, 7",
    "2, true, 0, , false, '3,7'",
    "3, true, 0, , false, '3,6-7'",
    "3, true, 0, , true, '0-1,4'",
    "3, false, 0, , false, ''",
    "8, true, 0, , false, 0-7",
    NONE + ", false, 2, , false, '3,7'",
    NONE + ", true, 0, '0-1,5', false, '0-1,5'",
    "3, true, 1, , false, '3,6-7'",
    "1, true, 2, , false, 3",
    "0, true, 2, , false, ''",
    "0, false, 2, , false, '3,7'",
    "32770, true, 0, , false, '3,7'"
  })
  void coresAreKept(
      int asked, boolean allowed, int ofNode, String list, boolean first, String kept) {
    NodeDefinition node =
        NodeDefinition.builder()
            .cpus(8)
            .sockets(2)
            .coresPerSocket(4)
            .coreSpecCount(ofNode)
            .cpuSpecList(list)
            .build();
    assertEquals(kept, new SystemCores(allowed, first).keptFrom(job(asked), node).ranges());
  }

  /** Four cores of two threads. With four CPUs, a number of the list names a core. */
  @ParameterizedTest
  @CsvSource({"8, 0, 0, 0-1, 6", "8, '3,6', '1,3', '2-3,6-7', 4", "4, 2-3, 2-3, 2-3, 2"})
  void aListKeepsWholeCores(int cpus, String list, String cores, String shown, int left) {
    NodeDefinition node =
        NodeDefinition.builder()
            .cpus(cpus)
            .coresPerSocket(4)
            .threadsPerCore(2)
            .cpuSpecList(list)
            .build();
    SystemCores system = new SystemCores(false, false);
    assertEquals(cores, system.keptBy(node).ranges());
    assertEquals(shown, system.cpuListOf(node));
    assertEquals(left, NodeResources.effectiveCpus(node));
  }

  /** Where a core has two threads, these are taken off the CPUs. */
  @ParameterizedTest
  @CsvSource({"1, 8, 7", "2, 6, 6", "3, 6, 3", "9, 8, 0"})
  void threadsAreKept(int threads, int usable, int left) {
    NodeDefinition node =
        NodeDefinition.builder().cpus(8).coresPerSocket(4).threadsPerCore(2).build();
    SystemCores system = new SystemCores(true, false);
    assertEquals("", system.keptFrom(job(THREADS | threads), node).ranges());
    assertEquals(left, system.left(job(THREADS | threads), node, usable));
    assertEquals(usable, system.left(job(NONE), node, usable));
  }
}
