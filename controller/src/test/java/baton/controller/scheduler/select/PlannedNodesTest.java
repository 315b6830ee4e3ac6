package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import baton.controller.apply.Fixture;
import baton.controller.model.JobRequest;
import baton.controller.rules.gres.GresRequest;
import baton.controller.scheduler.profile.AvailabilitySearch;
import baton.controller.scheduler.profile.NodeDemand;
import baton.controller.scheduler.profile.ResourceProfile;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A plan's caches must not grow with the number of different node lists. */
final class PlannedNodesTest {
  private final Fixture cluster = Fixture.withNodes(3);
  private final PlannedNodes nodes = new PlannedNodes(cluster.state(), cluster.now(), false);

  private ResourceProfile.Region region(JobRequest.Builder request) {
    return nodes.region(request.build(), cluster.state().config().partitions().get(0));
  }

  private AvailabilitySearch searchWithout(String excluded) {
    return nodes
        .profile(new PlannedNodes.Outlook(false, AbsentJobs.NONE, 1, null, null))
        .outlook(region(Fixture.batch().excludedNodes(excluded)), new NodeDemand(1, 1, 0));
  }

  @Test
  void requiredNodesMakeNoRegionOfTheirOwn() {
    assertSame(region(Fixture.batch()), region(Fixture.batch().requiredNodes("n2")));
  }

  /** A user may update a pending job to any type. */
  @Test
  void typesThatNoNodeHasShareAProfile() {
    assertSame(profileFor("gres/gpu:one:1"), profileFor("gres/gpu:other:1"));
  }

  private ResourceProfile profileFor(String gres) {
    JobRequest request = Fixture.batch().tresPerNode(gres).build();
    NodeDemand need =
        NodeDemands.forStart(
            nodes, request, GresRequest.of(request), cluster.state().config().partitions().get(0));
    return nodes.profile(new PlannedNodes.Outlook(false, AbsentJobs.NONE, 1, need.kind(), null));
  }

  @Test
  void onlyRecentSearchesAreKept() {
    AvailabilitySearch first = searchWithout("n1");
    assertSame(first, searchWithout("n1"));
    IntStream.range(2, 1000).forEach(node -> searchWithout("n" + node));
    assertNotSame(first, searchWithout("n1"));
  }
}
