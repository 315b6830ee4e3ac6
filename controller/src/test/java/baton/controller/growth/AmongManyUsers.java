package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.accrue.AccrueTurns;
import baton.controller.command.AccountingChanged;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.fault.Failures;
import baton.controller.model.Accounting;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.Qos;
import baton.controller.model.TresKind;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.WckeyId;
import baton.controller.query.AccountingAnswers;
import baton.controller.query.Requester;
import baton.controller.rules.accounting.AccountingDifference;
import baton.protocol.message.AssociationManagerRequest;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;

/** What one user's job does where an account has many users, and limits on all of them. */
final class AmongManyUsers {
  private static final int LIMITS = 0x3;
  private static final int ALL_RECORDS = 0x7;
  private static final int MANY = 1_000_000;
  private static final long ALICE = Fixture.ALICE.uid().value();
  private static final AssociationId ROOT = AssociationId.of(1);
  private static final AssociationId ACCOUNT = AssociationId.of(2);

  private AmongManyUsers() {}

  static List<Event> events() {
    return List.of(
        Event.ofOne(
            "a job is submitted to an account that may have so many",
            size -> {
              Fixture cluster = cluster(size);
              for (int i = 0; i < size; i++) {
                cluster.apply(submission(cluster, ALICE + i));
              }
              return Events.command(cluster, submission(cluster, ALICE));
            }),
        Event.ofAll(
            "jobs wait for their turn to age",
            size -> {
              Fixture cluster = cluster(size, 1);
              for (int i = 0; i < size; i++) {
                cluster.apply(submission(cluster, ALICE + i));
              }
              cluster.pass(3600);
              return Events.command(cluster, TimePassed.builder().time(cluster.now()).build());
            }),
        Event.ofOne(
            "one of many waiting jobs gets its turn to age",
            size -> {
              Fixture cluster = cluster(size, 1);
              JobId ageing = cluster.accepted(Fixture.batch());
              for (int i = 0; i < size; i++) {
                cluster.apply(submission(cluster, ALICE + i));
              }
              TimePassed.Builder passed = TimePassed.builder().time(cluster.now()).limitsHold(true);
              cluster.apply(passed.build());
              cluster.update(ageing, JobChanges.builder().priority(0));
              List<JobId> due = AccrueTurns.findDue(cluster.state(), cluster.now());
              assertEquals(1, due.size());
              return Events.command(cluster, passed.namesJobs(true).dueJobs(due).build());
            }),
        Event.ofOne(
            "the timer finds no room for many jobs that wait for their turn to age",
            size -> {
              Fixture cluster = cluster(1, 1);
              for (int i = 0; i < size; i++) {
                cluster.apply(submission(cluster, ALICE));
              }
              return () ->
                  assertEquals(List.of(), AccrueTurns.findDue(cluster.state(), cluster.now()));
            }),
        Event.ofOne("one part of a long list of associations is taken over", AmongManyUsers::part),
        Event.ofAll("scontrol show assoc_mgr of users who are named", AmongManyUsers::shown),
        Event.ofOne(
            "a job ends whose usage counts",
            size -> {
              Fixture cluster = cluster(size);
              JobId id = cluster.accepted(Fixture.batch());
              cluster.schedule();
              cluster.pass(60);
              return Events.command(cluster, AmongManyJobs.end(cluster, id));
            }));
  }

  /** Each user has a job and a wckey, and there is a QOS for every ten of them. */
  private static Runnable shown(int size) {
    Fixture cluster = cluster(size);
    List<AccountingUser> users = new ArrayList<>();
    List<Wckey> wckeys = new ArrayList<>();
    List<Qos> qos = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      cluster.apply(submission(cluster, ALICE + i));
      String name = "user" + i;
      users.add(AccountingUser.builder().name(name).userId(Uid.of(ALICE + size - 1 - i)).build());
      wckeys.add(
          Wckey.builder().id(WckeyId.of(1 + i)).name("key").user(name).isDefault(true).build());
      if (i % 10 == 0) {
        qos.add(Qos.builder().id(QosId.of(1 + i)).name("qos" + i).build());
      }
    }
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .users(users)
            .wckeys(wckeys)
            .qos(qos)
            .build());
    AssociationManagerRequest asked =
        AssociationManagerRequest.builder()
            .flags(ALL_RECORDS)
            .users(users.stream().map(AccountingUser::name).toList())
            .build();
    Requester requester =
        new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, cluster.now());
    return () ->
        assertEquals(
            size,
            AccountingAnswers.of(cluster.state(), requester, asked, new Failures()).users().size());
  }

  private static Runnable part(int size) {
    Fixture cluster = cluster(size);
    Accounting known = cluster.state().accounting();
    Accounting more = known;
    for (int i = 0; i < 3000; i++) {
      more =
          more.with(
              Association.builder()
                  .id(AssociationId.of(3L + size + i))
                  .parentId(ROOT)
                  .account("new" + i)
                  .build());
    }
    AccountingChanged first = AccountingDifference.between(known, more, cluster.now()).get(1);
    return Events.command(
        cluster, first.toBuilder().associations(first.associations().subList(0, 1)).build());
  }

  /** A cluster where each of so many users has an association in one account, Alice the last. */
  private static Fixture cluster(int users) {
    return cluster(users, MANY);
  }

  private static Fixture cluster(int users, int mayAge) {
    Fixture cluster = Events.cluster(1).accounted();
    cluster.configure(config ->
        config
            .priorityType("priority/multifactor")
            .schedulerType("sched/backfill")
            .accountingStorageEnforce(LIMITS));
    List<Association> all = new ArrayList<>();
    all.add(Association.builder().id(ROOT).account("root").build());
    all.add(
        Association.builder()
            .id(ACCOUNT)
            .parentId(ROOT)
            .account("lab")
            .groupSubmitJobs(MANY)
            .groupJobsAccrue(mayAge)
            .build());
    for (int i = 0; i < users; i++) {
      all.add(
          Association.builder()
              .id(AssociationId.of(3 + i))
              .parentId(ACCOUNT)
              .account("lab")
              .user("user" + i)
              .userId(Uid.of(ALICE + users - 1 - i))
              .isDefault(true)
              .shares(1)
              .build());
    }
    cluster.apply(
        AccountingChanged.builder()
            .time(cluster.now())
            .tres(List.of(TresKind.builder().id(1).type("cpu").build()))
            .associations(all)
            .build());
    return cluster;
  }

  private static SubmitJob submission(Fixture cluster, long user) {
    return SubmitJob.builder()
        .time(cluster.now())
        .caller(Fixture.ROOT)
        .request(Fixture.batch().userId(Uid.of(user)).build())
        .build();
  }
}
