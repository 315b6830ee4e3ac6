package baton.controller.growth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.job.Dependents;
import baton.controller.command.AccountingChanged;
import baton.controller.command.ApplyPlan;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.Preemption;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.command.UpdateCrontab;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateNodes;
import baton.controller.fault.Failures;
import baton.controller.model.EventTrigger;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.RemoteLicense;
import baton.controller.model.TriggerId;
import baton.controller.query.Requester;
import baton.controller.query.StepAnswers;
import baton.controller.rules.TriggerEvent;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.stream.Collectors;

/** What happens to one job while others wait. */
final class AmongManyJobs {
  private static final int SIGKILL = 9;

  private AmongManyJobs() {}

  static List<Event> events() {
    return List.of(
        arrayWithGapCancelled(),
        secondPasses(),
        jobSubmitted(),
        jobSubmittedBesideTriggers(),
        jobStarts(),
        hetJobsStart(),
        jobEnds(),
        jobIsPreempted(),
        hetJobEnds(),
        oneOfManyDependenciesEnds(),
        timeLimitReached(),
        planAmongEndedJobs(),
        nodeGetsFeature(),
        remoteLicenseRecounted(),
        crontabRemoved(),
        stepsQueried(),
        commonDependencyEnds(),
        endAmongOtherSingletons(),
        arrayTaskEnds(),
        singletonSubmitted(),
        halfOfNodesFail(),
        backfillBeforeWideJob(),
        endBeforeOwnSingletons());
  }

  private static Event jobIsPreempted() {
    return Event.ofOne(
        "a job is preempted",
        size -> {
          Fixture cluster = Events.cluster(1);
          Partition low = cluster.state().config().partitions().get(0);
          Partition high =
              low.toBuilder().name(PartitionName.of("high")).flags(0).priorityTier(9).build();
          Parameter type =
              Parameter.builder().name("PreemptType").value("preempt/partition_prio").build();
          cluster.configure(config ->
              config
                  .partitions(List.of(low, high))
                  .parameters(List.of(type))
                  .preemptMode(PreemptMode.REQUEUE.bit()));
          for (int i = 0; i < size; i++) {
            cluster.accepted(Fixture.batch());
          }
          cluster.schedule();
          cluster.accepted(Fixture.batch().partitions(List.of(high.name())));
          Preemption first =
              Scheduler.quickPlan(cluster.state(), cluster.now(), Budget.unlimited())
                  .preemptions()
                  .get(0);
          return Events.command(
              cluster, ApplyPlan.builder().time(cluster.now()).preemptions(List.of(first)).build());
        });
  }

  private static Event arrayWithGapCancelled() {
    return Event.ofAll(
        "an array whose ids have a gap is cancelled",
        size -> {
          Fixture cluster = Events.cluster(1);
          JobId array = cluster.accepted(Fixture.batch().arrayIndexes("1-" + 2 * size));
          split(cluster, array, "1-" + size);
          // the two runs of ids meet in a table of twice their number
          cluster.show(state ->
              state.with(state.facts().toBuilder().nextJobId(JobId.of(4L * size)).build()));
          split(cluster, array, size + "-" + (2 * size - 1));
          return Events.command(
              cluster,
              SignalJob.builder()
                  .time(cluster.now())
                  .caller(Fixture.ROOT)
                  .jobId(array)
                  .signal(9)
                  .build());
        });
  }

  private static Event secondPasses() {
    return Event.ofOne(
        "a second passes while jobs wait for another",
        size -> {
          Fixture cluster = Events.cluster(1);
          JobId first = cluster.accepted(Fixture.batch());
          for (int i = 0; i < size; i++) {
            cluster.accepted(Fixture.batch().dependency("afterok:" + first));
          }
          return () -> Dependents.isDue(cluster.state(), cluster.now());
        });
  }

  private static Event jobSubmitted() {
    return Event.ofOne(
        "a job is submitted among others",
        size -> {
          Fixture cluster = waiting(size);
          return Events.command(cluster, submission(cluster, Fixture.batch().build()));
        });
  }

  private static Event jobSubmittedBesideTriggers() {
    return Event.ofOne(
        "a job is submitted while each other one has a trigger",
        size -> {
          Fixture cluster = waiting(size);
          EventTrigger.Builder trigger =
              EventTrigger.builder()
                  .resourceType(TriggerEvent.OF_JOB)
                  .events(TriggerEvent.FINISHED)
                  .userId(Uid.ROOT)
                  .program("/site/tell");
          // set directly, because each command would look for a duplicate
          for (JobId id : cluster.state().jobs().keys()) {
            trigger.id(TriggerId.of(id.value())).resource(id.toString());
            cluster.show(state -> state.with(trigger.build()));
          }
          return Events.command(cluster, submission(cluster, Fixture.batch().build()));
        });
  }

  private static Event hetJobsStart() {
    return Event.ofAll(
        "many heterogeneous jobs start",
        size -> {
          Fixture cluster = Events.cluster(size / 2);
          cluster.configure(config ->
              config
                  .schedulerType("sched/backfill")
                  .schedulerParameters("bf_max_job_test=" + size));
          for (int i = 0; i < size / 4; i++) {
            cluster.acceptedTogether(Fixture.batch().minCpus(4), Fixture.batch().minCpus(4));
          }
          Plan plan = Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
          assertEquals(size / 2, plan.starts().size());
          return Events.command(cluster, plan.toCommand(cluster.now()));
        });
  }

  private static Event jobStarts() {
    return Event.ofOne(
        "a job starts among others",
        size -> {
          Fixture cluster = waiting(size);
          cluster.accepted(Fixture.batch());
          return Events.command(
              cluster,
              Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited())
                  .toCommand(cluster.now()));
        });
  }

  private static Event jobEnds() {
    return Event.ofOne(
        "a job ends among others",
        size -> {
          Fixture cluster = waiting(size);
          JobId id = cluster.accepted(Fixture.batch());
          cluster.schedule();
          return Events.command(cluster, end(cluster, id));
        });
  }

  private static Event hetJobEnds() {
    return Event.ofOne(
        "a heterogeneous job ends among others",
        size -> {
          Fixture cluster = waiting(size, 2);
          cluster.submitTogether(Fixture.batch(), Fixture.batch());
          cluster.schedule();
          return Events.command(cluster, end(cluster, JobId.of(size + 1L)));
        });
  }

  private static Event oneOfManyDependenciesEnds() {
    return Event.ofOne(
        "a job ends of many that one waits for",
        size -> {
          Fixture cluster = waiting(size);
          JobId id = cluster.accepted(Fixture.batch());
          cluster.schedule();
          String all =
              cluster.state().jobs().keys().stream()
                  .map(JobId::toString)
                  .collect(Collectors.joining(":"));
          cluster.accepted(Fixture.batch().dependency("afterany:" + all));
          return Events.commands(
              cluster,
              List.of(
                  end(cluster, id),
                  EpilogCompleted.builder()
                      .time(cluster.now())
                      .jobId(id)
                      .node(cluster.job(id).batchHost())
                      .build()));
        });
  }

  private static Event timeLimitReached() {
    return Event.ofOne(
        "a job reaches its time limit among others",
        size -> {
          Fixture cluster = waiting(size);
          JobId id = cluster.accepted(Fixture.batch().timeLimitMinutes(1));
          cluster.schedule();
          return Events.command(
              cluster,
              TimePassed.builder()
                  .time(cluster.job(id).endTime())
                  .limitsHold(true)
                  .namesJobs(true)
                  .dueJobs(List.of(id))
                  .build());
        });
  }

  private static Event planAmongEndedJobs() {
    return Event.ofOne(
        "a plan is made among jobs that have ended",
        size -> {
          Fixture cluster = waiting(size);
          for (JobId id : cluster.state().jobs().keys()) {
            cluster.apply(
                SignalJob.builder()
                    .time(cluster.now())
                    .caller(Fixture.ALICE)
                    .jobId(id)
                    .signal(SIGKILL)
                    .build());
          }
          cluster.accepted(Fixture.batch());
          return () -> Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
        });
  }

  private static Event nodeGetsFeature() {
    return Event.ofOne(
        "a node gets a feature while jobs wait",
        size -> {
          Fixture cluster = waiting(size);
          return Events.command(
              cluster,
              UpdateNodes.builder()
                  .time(cluster.now())
                  .caller(Fixture.ROOT)
                  .nodes(List.of(NodeName.of("n1")))
                  .features("fast")
                  .build());
        });
  }

  private static Event crontabRemoved() {
    return Event.ofOne(
        "a crontab is removed while jobs wait",
        size -> {
          Fixture cluster = waiting(size);
          return Events.command(
              cluster,
              UpdateCrontab.builder()
                  .time(cluster.now())
                  .caller(Fixture.ALICE)
                  .userId(Fixture.ALICE.uid())
                  .build());
        });
  }

  private static Event stepsQueried() {
    return Event.ofOne(
        "the steps of one job are asked for",
        size -> {
          Fixture cluster = waiting(size);
          Requester root =
              new Requester(Uid.ROOT, Gid.of(0), true, Release.NEWEST, 0, cluster.now());
          return () ->
              assertTrue(
                  StepAnswers.of(cluster.state(), root, JobId.of(1), NoVal.NO_VAL, new Failures())
                      .isPresent());
        });
  }

  private static Event commonDependencyEnds() {
    return Event.ofAll(
        "a job ends that all others wait for",
        size -> {
          Fixture cluster = Events.cluster(1);
          JobId id = cluster.accepted(Fixture.batch());
          cluster.schedule();
          for (int i = 0; i < size; i++) {
            cluster.accepted(Fixture.batch().dependency("afterany:" + id));
          }
          return Events.command(cluster, end(cluster, id));
        });
  }

  private static Event endAmongOtherSingletons() {
    return Event.ofOne(
        "a job ends among singletons of other names",
        size -> {
          Fixture cluster = waiting(size);
          for (int i = 0; i < size; i++) {
            cluster.accepted(Fixture.batch().name("other" + i).dependency("singleton"));
          }
          JobId id = cluster.accepted(Fixture.batch().name("chain"));
          cluster.schedule();
          cluster.accepted(Fixture.batch().name("chain").dependency("singleton"));
          return Events.command(cluster, end(cluster, id));
        });
  }

  private static Event arrayTaskEnds() {
    return Event.ofOne(
        "a task ends among jobs that wait for its array or for other tasks",
        size -> {
          Fixture cluster = Events.cluster(1);
          JobId array = cluster.accepted(Fixture.batch().arrayIndexes("0-9"));
          cluster.schedule();
          for (int i = 0; i < size; i++) {
            cluster.accepted(
                Fixture.batch().dependency("afterok:" + array + (i % 2 == 0 ? "" : "_9")));
          }
          return Events.command(
              cluster, end(cluster, cluster.state().arrays().task(array, 0).orElseThrow()));
        });
  }

  private static Event singletonSubmitted() {
    return Event.ofOne(
        "a singleton is submitted behind many of its name",
        size -> {
          Fixture cluster = Events.cluster(1);
          JobRequest.Builder link = Fixture.batch().dependency("singleton");
          for (int i = 0; i < size; i++) {
            cluster.accepted(link);
          }
          return Events.command(cluster, submission(cluster, link.build()));
        });
  }

  private static Event halfOfNodesFail() {
    return Event.ofAll(
        "half of the nodes fail under a job that goes on",
        size -> {
          Fixture cluster = Events.cluster(size);
          cluster.accepted(Fixture.batch().minNodes(size).minCpus(size).killOnNodeFail(false));
          cluster.schedule();
          List<NodeName> failed = cluster.state().order().names().subList(size / 2, size);
          return Events.command(
              cluster,
              UpdateNodes.builder()
                  .time(cluster.now())
                  .caller(Fixture.ROOT)
                  .nodes(failed)
                  .state(NodeState.DOWN.value())
                  .reason("power")
                  .build());
        });
  }

  private static Event remoteLicenseRecounted() {
    return Event.ofOne(
        "slurmdbd reports another count of a license, under RemoteFuzzyMatch",
        size -> {
          Fixture cluster = waiting(size);
          List<Parameter> fuzzy = Fixture.parameters("LicenseParameters=RemoteFuzzyMatch");
          cluster.configure(config -> config.release("26.05").parameters(fuzzy));
          cluster.apply(remoteLicenses(cluster, 4));
          return Events.command(cluster, remoteLicenses(cluster, 5));
        });
  }

  private static AccountingChanged remoteLicenses(Fixture cluster, int count) {
    return AccountingChanged.builder()
        .time(cluster.now())
        .licensesTold(true)
        .licenses(List.of(RemoteLicense.builder().name("b@one").total(count).build()))
        .build();
  }

  private static Event backfillBeforeWideJob() {
    return Event.ofAll(
        "backfill starts varied jobs before one that needs all nodes",
        size -> {
          Fixture cluster = Events.cluster(size);
          cluster.configure(config -> config.schedulerType("sched/backfill"));
          cluster.accepted(Fixture.batch().timeLimitMinutes(600));
          cluster.accepted(Fixture.batch().minNodes(size).minCpus(4L * size).timeLimitMinutes(60));
          for (int i = 0; i < size; i++) {
            cluster.accepted(Fixture.batch().memoryMiB(10 + i % 4).timeLimitMinutes(30));
          }
          return () -> Scheduler.plan(cluster.state(), cluster.now(), Budget.unlimited());
        });
  }

  private static Event endBeforeOwnSingletons() {
    return Event.ofAll(
        "a job ends whose singletons wait behind as many others",
        size -> {
          Fixture cluster = waiting(size);
          JobId id = cluster.accepted(Fixture.batch().name("chain"));
          cluster.schedule();
          for (int i = 0; i < size; i++) {
            cluster.accepted(Fixture.batch().name("chain").dependency("singleton"));
          }
          return Events.command(cluster, end(cluster, id));
        });
  }

  /** So many jobs of all kinds of names that are held. */
  private static Fixture waiting(int count) {
    return waiting(count, 1);
  }

  private static Fixture waiting(int count, int nodes) {
    Fixture cluster = Events.cluster(nodes);
    for (int i = 0; i < count; i++) {
      cluster.accepted(Fixture.batch().name("other" + i).priorityAsked(0));
    }
    return cluster;
  }

  static SubmitJob submission(Fixture cluster, JobRequest request) {
    return SubmitJob.builder().time(cluster.now()).caller(Fixture.ALICE).request(request).build();
  }

  /** A job's script ends well. */
  static BatchScriptCompleted end(Fixture cluster, JobId id) {
    return BatchScriptCompleted.builder()
        .time(cluster.now())
        .caller(Fixture.ROOT)
        .jobId(id)
        .node(cluster.job(id).batchHost())
        .build();
  }

  private static void split(Fixture cluster, JobId array, String tasks) {
    cluster.apply(
        UpdateJob.builder()
            .time(cluster.now())
            .caller(Fixture.ROOT)
            .jobId(array)
            .arrayTasks(tasks)
            .changes(JobChanges.builder().comment("split").build())
            .build());
  }
}
