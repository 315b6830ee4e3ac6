package baton.shadow.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.job.LaunchState;
import baton.controller.rules.job.JobLifecycle;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs that may have no process after a handback. */
final class MissingScriptsTest {
  @TempDir Path directory;

  @Test
  void silentNodesRegisterOnceMore() throws Exception {
    try (PlayedSite site = new PlayedSite(directory)) {
      new Takeover(site.move()).run(false);
      ClusterState last = PlayedSite.launching(site.move().controllers().state());
      Job sent =
          last.jobs().values().stream()
              .filter(job -> job.launchState() == LaunchState.SENDING)
              .findFirst()
              .orElseThrow();
      List<NodeName> asked = new ArrayList<>();
      int before = site.steps.size();
      new MissingScripts(site.move(), last)
          .find(Duration.ZERO, node -> asked.add(node.name()) && asked.size() > 1);
      assertEquals(List.of(sent.batchHost(), sent.batchHost()), asked, "until it answers");
      assertTrue(site.steps.get(before).contains("job " + sent.id()), site::said);
      assertTrue(site.said().endsWith("requeues the jobs that did not start"), site::said);
    }
  }

  /** The controllers would have asked the node some seconds later. */
  @Test
  void aNodeThatToldOfAFailedLaunchRegistersOnceMore() throws Exception {
    try (PlayedSite site = new PlayedSite(directory)) {
      new Takeover(site.move()).run(false);
      ClusterState state = site.move().controllers().state();
      Job job =
          state.jobs().values().stream()
              .filter(one -> JobLifecycle.isRunning(one) && one.request().batch())
              .findFirst()
              .orElseThrow();
      ClusterState last = state.with(job.toBuilder().launchGivenUpTime(Instant.now()).build());
      List<NodeName> asked = new ArrayList<>();
      new MissingScripts(site.move(), last).find(Duration.ZERO, node -> asked.add(node.name()));
      assertEquals(List.of(job.batchHost()), asked);
    }
  }

  @Test
  void aNodeThatHasNotShownAScriptSinceTheTakeoverRegistersOnceMore() throws Exception {
    try (PlayedSite site = new PlayedSite(directory)) {
      new Takeover(site.move()).run(false);
      List<NodeName> asked = new ArrayList<>();
      new MissingScripts(
              site.move(), PlayedSite.withUnseenScript(site.move().controllers().state()))
          .find(Duration.ZERO, node -> asked.add(node.name()));
      assertEquals(1, asked.size());
    }
  }

  @Test
  void whatIsKnownToRunIsNotAskedFor() throws Exception {
    try (PlayedSite site = new PlayedSite(directory)) {
      new Takeover(site.move()).run(false);
      int before = site.steps.size();
      new MissingScripts(site.move(), site.move().controllers().state())
          .find(Duration.ZERO, node -> asked(site));
      assertEquals(before, site.steps.size(), site::said);
    }
  }

  private static boolean asked(PlayedSite site) {
    site.steps.add("asked");
    return true;
  }
}
