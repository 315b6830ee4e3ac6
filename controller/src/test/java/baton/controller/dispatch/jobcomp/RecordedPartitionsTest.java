package baton.controller.dispatch.jobcomp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.JobCompRecord;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a completion record says of a job that asked for several partitions and ran in one. */
class RecordedPartitionsTest {
  @ParameterizedTest
  @CsvSource({"22.05, 'c,b,a'", "24.11, 'c,b,a'", "26.05, c"})
  void earlierReleasesListTheOthersByTier(String release, String expected) {
    Fixture cluster = Fixture.withNodes(1);
    Partition main = cluster.state().config().partitions().get(0);
    List<Partition> asked = List.of(copy(main, "a", 1), copy(main, "b", 2), copy(main, "c", 3));
    Parameter type = Parameter.builder().name("JobCompType").value("jobcomp/filetxt").build();
    cluster.configure(
        config -> config.release(release).partitions(asked).parameters(List.of(type)));
    JobId id =
        cluster.accepted(Fixture.batch().partitions(asked.stream().map(Partition::name).toList()));
    cluster.schedule();
    cluster.sendLaunch(id);
    cluster.end(id, 0);
    assertEquals(
        List.of(expected),
        cluster.state().jobCompRecords().values().stream().map(JobCompRecord::partition).toList());
  }

  private static Partition copy(Partition partition, String name, int tier) {
    return partition.toBuilder().name(PartitionName.of(name)).priorityTier(tier).build();
  }
}
