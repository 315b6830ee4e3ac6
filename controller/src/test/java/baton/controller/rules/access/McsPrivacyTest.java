package baton.controller.rules.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.rules.limit.LimitedCluster;
import baton.protocol.type.Uid;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class McsPrivacyTest {
  /** Alice is in the account lab and the group staff, and looks at another user's job. */
  @ParameterizedTest
  @CsvSource({"23.02, mcs/none, true", "23.11, mcs/none, false", "23.11, mcs/user, true"})
  void labelsShowPrivateJobsOnlyWithAPlugin(String release, String plugin, boolean applies) {
    ClusterConfig config =
        Fixture.withMcs(ClusterConfig.builder(), plugin, "privatedata")
            .release(release)
            .privateData(PrivateDataFlag.JOBS.bit())
            .build();
    assertEquals(applies, McsPrivacy.applies(config));
  }

  @ParameterizedTest
  @CsvSource({
    "account, lab, true",
    "account, unrelated, false",
    "group, staff, true",
    "group, lab, false",
    "user, bob, false",
    "user, , true",
    "label, any, true"
  })
  void theLabelDecides(String plugin, String label, boolean shown) {
    Fixture cluster = new LimitedCluster().cluster;
    cluster.configure(config -> config.mcsPlugin("mcs/" + plugin));
    JobRequest job = Fixture.batch().userId(Uid.of(2002)).mcsLabel(label).build();
    assertEquals(
        shown, McsPrivacy.shows(cluster.state(), job, Fixture.ALICE.uid(), Set.of("staff")));
  }
}
