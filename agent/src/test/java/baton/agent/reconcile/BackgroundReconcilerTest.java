package baton.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.agent.Machinery;
import baton.agent.group.Roster;
import baton.controller.clock.Pause;
import baton.controller.model.machine.CheckState;
import baton.controller.model.machine.MachineCheck;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class BackgroundReconcilerTest {
  private static final List<MachineCheck> DONE = List.of(Checks.good("slow", "done"));

  private static final class Slow implements Reconciler {
    private final CompletableFuture<List<MachineCheck>> result = new CompletableFuture<>();

    @Override
    public List<MachineCheck> keep(Roster roster) {
      return result.join();
    }

    @Override
    public String name() {
      return "slow";
    }
  }

  @Test
  @Timeout(60)
  void aReconcilerThatBlocksHoldsUpNoRound() throws IOException {
    Slow slow = new Slow();
    Roster roster = Machinery.roster(Machinery.settings());
    try (BackgroundReconciler reconciler = new BackgroundReconciler(slow)) {
      assertEquals(CheckState.WARNING, reconciler.keep(roster).get(0).state());
      List<MachineCheck> meanwhile = reconciler.keep(roster);
      slow.result.complete(DONE);
      while (reconciler.keep(roster).equals(meanwhile)) {
        Pause.ofMillis(10);
      }
      assertEquals(DONE, reconciler.keep(roster));
    }
  }
}
