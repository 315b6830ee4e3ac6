package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What slurmctld's two fields mean together. */
class SharingFactsTest {
  @ParameterizedTest
  @CsvSource({
    "0, 1, 0", // --exclusive
    "254, 1, 0", // --core-spec
    "1, 0, 1", // --oversubscribe
    "1, 1, 0", // --exclusive in a partition with OverSubscribe=FORCE
    "1, 2, 2", // --exclusive=user there
    "254, 2, 2", // --exclusive=user
    "254, 3, 3", // --exclusive=mcs, up to 23.11
    "254, 4, 3", // the same, later
    "254, 8, 4", // --exclusive=topo
    "0, 3, 2", // --exclusive=user in a partition with OverSubscribe=EXCLUSIVE, from 24.05 on
    "0, 5, 3", // --exclusive=mcs there
    "0, 9, 4", // --exclusive=topo there
    "254, 0, 65534", // nothing was said
    "0, 0, 256", // scontrol update OverSubscribe=no
  })
  void modes(int shareResources, int wholeNode, int mode) {
    SavedJobDetails saved =
        SavedJobDetails.builder().shareResources(shareResources).wholeNode(wholeNode).build();
    assertEquals(mode, SharingFacts.mode(saved));
  }

  /** The saved resources of every select/linear job look like those of a sharing one. */
  @ParameterizedTest
  @CsvSource({"0, false, 1", "1, true, 0"})
  void underLinearTheDetailsSayWhetherAJobShares(
      int shareResources, boolean shares, int wholeNode) {
    Job read =
        Job.builder()
            .allocation(List.of(Allocation.builder().oversubscribed(true).build()))
            .build();
    Job job =
        SharingFacts.underLinear(
            read, SavedJobDetails.builder().shareResources(shareResources).wholeNode(1).build());
    assertEquals(shares, job.allocation().get(0).oversubscribed());
    assertEquals(wholeNode, job.allocation().get(0).wholeNode());
    SavedJobDetails unset = SavedJobDetails.builder().shareResources(254).build();
    assertEquals(shareResources, SharingFacts.savedUnderLinear(job, unset).shareResources());
  }

  /** The number that 24.05 and later have means another thing to those before, and theirs to it. */
  @ParameterizedTest
  @CsvSource({"22.05, 3", "23.11, 3", "24.05, 4", "24.11, 4", "26.05, 4"})
  void nodesForOneLabel(String label, int wholeNode) {
    Release release = Release.ofLabel(label).orElseThrow();
    for (int other : new int[] {3, 4}) {
      SavedJobDetails saved =
          SavedJobDetails.builder().shareResources(254).wholeNode(other).build();
      assertEquals(wholeNode, SharingFacts.in(release, saved).wholeNode());
    }
    assertEquals(
        8, SharingFacts.in(release, SavedJobDetails.builder().wholeNode(8).build()).wholeNode());
  }

  @Test
  void wholeNodesOfOneUserDoNotBecomeThoseOfALabel() {
    SavedJobDetails saved = SavedJobDetails.builder().shareResources(0).wholeNode(3).build();
    assertEquals(saved, SharingFacts.in(Release.ofLabel("24.11").orElseThrow(), saved));
  }
}
