package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.SubmitJob;
import baton.controller.fault.Failures;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Partition;
import baton.controller.model.flag.ShareMode;
import baton.protocol.message.NodeInfo;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code --exclusive=user} and {@code --exclusive=mcs} in a partition that gives whole nodes. */
final class NodeOwnersTest {
  private final Fixture cluster = Fixture.withNodes(1);

  private JobId startedOnWholeNode(String release, JobRequest.Builder request) {
    Partition whole = cluster.state().config().partitions().get(0).toBuilder().maxShare(0).build();
    cluster.configure(config -> config.release(release).partitions(List.of(whole)));
    JobId id = cluster.accepted(request);
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(id).state());
    return id;
  }

  private NodeInfo node() {
    Requester root = new Requester(Uid.ROOT, Gid.of(0), true, Release.V24_11, 0, cluster.now());
    return NodeAnswers.all(cluster.state(), root, new Failures()).nodes().get(0);
  }

  @ParameterizedTest
  @CsvSource({"22.05, false", "24.11, true"})
  void theUserOwnsTheNodeInLaterReleases(String release, boolean owns) {
    startedOnWholeNode(release, Fixture.batch().shareMode(ShareMode.FOR_USER));
    assertEquals(owns, node().owner().equals(Fixture.ALICE.uid()));
  }

  @ParameterizedTest
  @CsvSource({"22.05,", "24.11, lab"})
  void theNodeHasTheLabelInLaterReleases(String release, String label) {
    startedOnWholeNode(release, Fixture.batch().shareMode(ShareMode.FOR_LABEL).mcsLabel("lab"));
    assertEquals(label, node().mcsLabel());
  }

  @ParameterizedTest
  @CsvSource({"22.05, RUNNING", "24.11, PENDING"})
  void aSuspendedOwnerKeepsOtherUsersAwayInLaterReleases(String release, JobState expected) {
    JobId owner = startedOnWholeNode(release, Fixture.batch().shareMode(ShareMode.FOR_USER));
    cluster.suspend(owner);
    SubmitJob submit =
        SubmitJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .request(Fixture.batch().userId(Uid.ROOT).build())
            .build();
    JobId other = ((Reply.JobAccepted) cluster.apply(submit).reply()).jobId();
    cluster.schedule();
    assertEquals(expected, cluster.job(other).state());
  }
}
