package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** An attempt that cannot be played would fail the whole run. */
final class ShrinkerTest {
  @Test
  void keepsTheHoldThatMakesSrunPrintItsJobId() {
    assertEquals(
        "a = bob programs/in-background srun --hold programs/brief",
        shrink("a = bob programs/in-background srun --hold --time=5 programs/brief"));
    assertEquals("a = bob sbatch programs/stay", shrink("a = bob sbatch --hold programs/stay"));
  }

  @Test
  void keepsACommandSubstitutionWhole() {
    assertEquals(
        "root sacctmgr show reservation Start=$(cat out/session-start)",
        shrink("root sacctmgr show reservation Start=$(cat out/session-start) End=now"));
  }

  @Test
  void keepsAccountingOnlyForEventsThatNeedIt() {
    String accounting = "conf AccountingStorageType=accounting_storage/slurmdbd";
    assertEquals(List.of(accounting), shrink(List.of(accounting, "event database away 8")).site());
    assertEquals(List.of(accounting), shrink(List.of(accounting, "event slurmdbd start")).site());
    assertEquals(List.of(), shrink(List.of(accounting, "event reconfigure")).site());
  }

  private static String shrink(String step) {
    return shrink(List.of(step)).last().text();
  }

  private static Session shrink(List<String> lines) {
    Session session = Session.parse(lines);
    for (UnaryOperator<Session> stage : new Shrinker(attempt -> true).stages()) {
      session = stage.apply(session);
    }
    return session;
  }
}
