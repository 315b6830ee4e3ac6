package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.fault.Failure;
import baton.controller.fault.Failures;
import baton.controller.model.Accounting;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.ClusterState;
import baton.controller.model.CoordinatedAccount;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.flag.PrivateDataFlag;
import baton.protocol.message.AssociationShares;
import baton.protocol.message.JobStepInfo;
import baton.protocol.message.SharesRequest;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An answer about many lacks those for whom a bug makes it throw, and no other. The bug here: Alice
 * coordinates an account without a name, so that nobody can tell whether she may see what is of
 * others.
 */
final class OddRecordTest {
  private static final Uid ALICE = Uid.of(2001);
  private static final Uid BOB = Uid.of(2002);
  private static final JobId HERS = JobId.of(1);
  private static final JobId HIS = JobId.of(2);

  private final ClusterState state = state();

  /** Who asks, and the ids that are shown. */
  enum Answer {
    SQUEUE((test, failures) ->
        JobAnswers.all(test.state, test.asker(), failures).stream().map(Job::id).toList()),
    SQUEUE_OF_IDS((test, failures) ->
        JobAnswers.named(test.state, test.asker(), List.of(1L, 2L), failures).stream()
            .map(Job::id)
            .toList()),
    JOB_STATES((test, failures) ->
        JobAnswers.states(test.state, test.asker(), List.of(), failures).jobs().stream()
            .map(one -> one.jobId())
            .toList()),
    STEPS((test, failures) ->
        StepAnswers.of(test.state, test.asker(), JobId.of(NoVal.NO_VAL), NoVal.NO_VAL, failures)
            .orElseThrow()
            .steps()
            .stream()
            .map(JobStepInfo::stepId)
            .map(step -> step.jobId())
            .toList()),
    SSHARE((test, failures) ->
        ShareAnswers.of(test.state, test.asker(), SharesRequest.DEFAULT, failures)
            .associations()
            .stream()
            .filter(one -> one.user() == 1)
            .map(AssociationShares::associationId)
            .map(JobId::of)
            .toList());

    @SuppressWarnings("ImmutableEnumChecker") // without state
    private final BiFunction<OddRecordTest, Failures, List<JobId>> shown;

    Answer(BiFunction<OddRecordTest, Failures, List<JobId>> shown) {
      this.shown = shown;
    }
  }

  private Requester asker() {
    return new Requester(ALICE, Gid.of(100), false, Release.V24_11, 0, state.facts().now());
  }

  private static Association association(long id, Uid user, String name) {
    return Association.builder()
        .id(AssociationId.of(id))
        .parentId(AssociationId.of(9))
        .userId(user)
        .user(name)
        .account("physics")
        .shares(1)
        .build();
  }

  private static ClusterState state() {
    Fixture cluster = Fixture.withNodes(1);
    cluster.configure(
        config -> config.privateData(PrivateDataFlag.JOBS.bit() | PrivateDataFlag.USAGE.bit()));
    cluster.accepted(Fixture.batch().account("physics"));
    cluster.accepted(Fixture.batch().account("physics"));
    cluster.schedule();
    Job his = cluster.job(HIS);
    JobRequest asked = his.request().toBuilder().userId(BOB).build();
    cluster.show(state -> state.with(his.toBuilder().request(asked).build()));
    Association root = Association.builder().id(AssociationId.of(9)).account("root").build();
    CoordinatedAccount nameless = CoordinatedAccount.builder().build();
    Accounting accounting =
        Accounting.NONE
            .with(root)
            .with(association(1, ALICE, "alice"))
            .with(association(2, BOB, "bob"))
            .with(AccountingUser.builder().name("alice").coordinates(List.of(nameless)).build());
    ClusterState state = cluster.state();
    return state.toBuilder().accounting(accounting).build();
  }

  @ParameterizedTest
  @EnumSource
  void onlyThatIsMissingForWhichThereIsABug(Answer answer) {
    Failures failures = new Failures();
    assertEquals(List.of(HERS), answer.shown.apply(this, failures));
    List<Object> named = failures.all().stream().map(Failure::subject).toList();
    assertTrue(named.contains(answer == Answer.SSHARE ? AssociationId.of(2) : HIS));
  }
}
