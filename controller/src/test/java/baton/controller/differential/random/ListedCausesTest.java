package baton.controller.differential.random;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.differential.AcceptedDifferences;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rows of differences.md accept a result only with its cause. Semicolons separate lines. */
final class ListedCausesTest {
  private static final String STATES = "JOBID|STATE|NODELIST|REASON;{a}|";

  @Test
  void onlyAClosedPartitionExcusesAStartBeyondTheNodeLimit() throws IOException {
    Results start = earlyStart("22.05", "PartitionNodeLimit");
    String job = ";a = alice sbatch --partition=short,long x";
    assertTrue(start.passAfter("conf PartitionName=short RootOnly=YES" + job));
    assertFalse(start.passAfter("conf PartitionName=main RootOnly=YES" + job));
    assertFalse(start.passAfter("conf PartitionName=short MaxNodes=1" + job));
  }

  @Test
  void oversubscriptionExcusesNoStartOnReservedNodes() throws IOException {
    Results start = earlyStart("24.11", "ReqNodeNotAvail, May be reserved for other job");
    String steps = "conf PartitionName=long OverSubscribe=FORCE:2;%s;a = alice sbatch x";
    assertTrue(start.passAfter(steps.formatted("")));
    assertFalse(start.passAfter(steps.formatted("root scontrol create ReservationName=one")));
  }

  @Test
  void aNameServiceOutageExcusesNoOtherHeldJob() throws IOException {
    Results start = earlyStart("24.11", "JobHeldAdmin");
    String steps = "a = %s sbatch --hold x;event user alice missing;root scontrol release {a};%s";
    assertTrue(start.passAfter(steps.formatted("alice", "")));
    assertFalse(start.passAfter(steps.formatted("bob", "")));
    assertFalse(
        start.passAfter(steps.formatted("alice", "event user alice back;root scontrol hold {a}")));
  }

  @Test
  void overcommitExcusesAStartOnlyInTheExclusivePartition() throws IOException {
    Results start = earlyStart("24.11", "Resources");
    String steps =
        "conf PartitionName=%s OverSubscribe=EXCLUSIVE;a = bob sbatch --overcommit --ntasks=9 x";
    assertTrue(start.passAfter(steps.formatted("main")));
    assertFalse(start.passAfter(steps.formatted("long")));
  }

  @Test
  void aStepMayIgnoreOnlyTheNodeListOfItsJob() throws IOException {
    Results step = new Results("24.11", "SLURM_STEP_NODELIST=n1", "SLURM_STEP_NODELIST=n2");
    String steps = "a = bob sbatch --nodes=2 %s x;bob srun --jobid={a} --nodelist=n2 x";
    assertTrue(step.passAfter(steps.formatted("--nodelist=n2")));
    assertFalse(step.passAfter(steps.formatted("")));
  }

  @Test
  void anUnlinkedComponentMustHaveTheSameState() throws IOException {
    String steps = "a = bob sbatch -n1 : -n1 x;root sacct -X";
    String theirs = "JobID|State;{a}|PENDING";
    assertTrue(new Results("24.11", theirs, "JobID|State;{a}+0|PENDING").passAfter(steps));
    assertFalse(new Results("24.11", theirs, "JobID|State;{a}+0|CANCELLED by 0").passAfter(steps));
  }

  private static Results earlyStart(String release, String reason) {
    return new Results(release, STATES + "PENDING||" + reason, STATES + "RUNNING|n1|None");
  }

  private record Results(String release, String theirs, String ours) {
    boolean passAfter(String steps) throws IOException {
      Path manual = Path.of("../docs/reference/differences.md");
      Session session = Session.parse(List.of(steps.split(";")));
      return new Comparison(
              AcceptedDifferences.readForRandomSessions(manual, release),
              session,
              session,
              List.of(theirs.split(";")))
          .of(List.of(theirs.split(";")), List.of(ours.split(";")))
          .finding()
          .isEmpty();
    }
  }
}
