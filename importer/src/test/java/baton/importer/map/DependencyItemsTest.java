package baton.importer.map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.protocol.message.DependencyItem;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Dependencies that slurmctld accepts, and then saves in words that it would not accept. */
final class DependencyItemsTest {
  private static final int AFTER = 1;
  private static final int AFTER_ANY = 2;

  private static DependencyItem.Builder item(int type, long job) {
    return DependencyItem.builder()
        .dependencyType(type)
        .jobId(JobId.of(job))
        .arrayTaskId(NoVal.NO_VAL);
  }

  private static String taken(String words, DependencyItem... items) {
    return DependencyItems.words(
        SavedJobDetails.builder().dependency(words).dependencies(List.of(items)).build());
  }

  /** after:12+71582789: the seconds overflow, and 44 are left. */
  @Test
  void aDelayOfLessThanAMinuteIsOne() {
    assertEquals(
        "after:12+1(unfulfilled)",
        taken("after:12+0(unfulfilled)", item(AFTER, 12).dependencySeconds(44).build()));
  }

  /** afterany:-1?afterany:12 */
  @Test
  void anImpossibleIdBecomesOneThatNoJobHas() {
    assertEquals(
        "afterany:4294967293(unfulfilled)?afterany:12(failed)",
        taken(
            "afterany:4294967295(unfulfilled)?afterany:12(failed)",
            item(AFTER_ANY, NoVal.INFINITE).dependencyFlags(1).build(),
            item(AFTER_ANY, 11).dependencyFlags(1).dependencyState(1).build(),
            item(AFTER_ANY, 12).dependencyFlags(1).dependencyState(2).build()));
  }

  @Test
  void aJobDoesNotLoseADependencyThatCannotBeRead() {
    assertThrows(Unmappable.class, () -> taken("whenever:12"));
    assertThrows(Unmappable.class, () -> taken("whenever:12", item(99, 12).build()));
  }
}
