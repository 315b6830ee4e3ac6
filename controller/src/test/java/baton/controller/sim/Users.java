package baton.controller.sim;

import baton.controller.apply.change.Reply;
import baton.controller.check.Auditor;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.SignalJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.SuspendJob;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateNodes;
import baton.controller.journal.JobText;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.replication.proposal.CommitOutcome;
import baton.controller.rpc.job.StartNow;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.sim.Network.Answered;
import baton.controller.sim.Timeline.Actor;
import baton.controller.snapshot.BlobStore;
import baton.protocol.net.client.Delivered;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Those who submit, cancel, hold and change jobs, and remember what they were told. */
final class Users {
  static final Caller ALICE = Caller.builder().uid(Uid.of(2001)).gid(Gid.of(2001)).build();
  static final Caller ROOT =
      Caller.builder().uid(Uid.ROOT).gid(Gid.of(0)).operator(true).superUser(true).build();
  private static final String HOST = "10.0.1.1";
  private static final int FIRST_PORT = 40000;
  private static final int TRIES = 3;
  private static final long UNANSWERED = 15 * Timeline.SECOND;
  private static final int KILL = 9;

  private final ControllerMachine.World world;
  private final Auditor auditor;
  private final Chance chance;

  /** What jobs ask for besides cores and memory. */
  private final Chance wishes;

  /** The decisions that only a cluster with tiers needs. */
  private final Chance tiered;

  private final HetUsers het;
  private final StepUsers steps;
  private final Set<String> suspended = new HashSet<>();
  private final int host;
  private final Actor process = new Actor("users");
  private final List<Long> ids = new ArrayList<>();
  private final Set<Integer> waiting = new HashSet<>();
  private final Set<String> answered = new HashSet<>();
  private int submitted;
  private boolean left;

  /** {@code host} is their place in the network. */
  Users(ControllerMachine.World world, StepUsers steps, Chance chance, int host) {
    this.steps = steps;
    this.world = world;
    this.auditor = world.auditor();
    this.chance = chance;
    this.wishes = chance.of("wishes");
    this.tiered = chance.of("tiered");
    this.host = host;
    this.het = new HetUsers(world, this, chance.of("het"));
  }

  /** Submits so many jobs within a time, and does something to them now and then. */
  void plan(int jobs, long within) {
    long at = 0;
    for (int i = 0; i < jobs; i++) {
      // some come together
      at = chance.perMille(300) ? at : chance.between(0, within);
      world.timeline().after(at, process, this::submit);
      if (chance.perMille(600)) {
        world.timeline().after(chance.between(0, within + within / 3), process, this::meddle);
      }
      if (preempts() && tiered.perMille(300)) {
        world.timeline().after(tiered.between(0, 2 * within), process, this::suspendForAWhile);
      }
    }
  }

  /** All is healed. A requeue or a hold from now on could come after the cluster is at rest. */
  void leave() {
    left = true;
  }

  boolean haveLeft() {
    return left;
  }

  private boolean preempts() {
    return world.shape().tiers().preempts();
  }

  private void submit() {
    submitted++;
    if (world.shape().hasHetJobs() && het.submits(submitted)) {
      return;
    }
    boolean interactive = chance.perMille(250);
    boolean array = !interactive && chance.perMille(120);
    String token = (interactive ? "salloc" : "job") + submitted;
    int tasks = array ? chance.number(2, 4) : 1;
    // a script must outlast the repeats of an order to show that it was lost
    long seconds = preempts() && tiered.perMille(100) ? 200 : chance.between(1, 80);
    byte[] script = JobText.ofScript(Script.text(seconds, chance.perMille(150) ? 1 : 0));
    byte[] environment = JobText.ofEnvironment(List.of("TOKEN=" + token));
    JobRequest.Builder request =
        request(token)
            .minCpus(chance.number(1, world.shape().cores()))
            .memoryMiB(chance.between(50, 600))
            .timeLimitMinutes(chance.pick(List.of(1, 2, 10, 10)))
            .requeue(chance.perMille(700));
    addWishes(request);
    if (interactive) {
      answerAt(request, listen(token));
    } else {
      if (chance.perMille(150) && world.shape().nodes() > 1) {
        request.minNodes(2).maxNodes(2).minCpus(2);
      }
      request
          .batch(true)
          .script(BlobStore.idOf(script))
          .environment(BlobStore.idOf(environment))
          .arrayIndexes(array ? "1-" + tasks : null)
          .priorityAsked(chance.perMille(100) ? 0 : NoVal.NO_VAL);
    }
    if (world.shape().hasSteps()) {
      steps.widen(request);
    }
    auditor.submitting(token, tasks);
    JobRequest asked = request.build();
    ask(
        controller -> {
          SubmitJob.Builder command =
              SubmitJob.builder().time(controller.now()).caller(ALICE).request(asked);
          if (!interactive) {
            command.script(Bytes.of(script)).environment(Bytes.of(environment));
          }
          return command.build();
        },
        1,
        reply -> accepted(token, interactive ? FIRST_PORT + submittedOf(token) : 0, reply));
  }

  /** Starts the salloc of the latest submission, and returns its port. */
  int listen(String token) {
    int port = FIRST_PORT + submitted;
    waiting.add(port);
    world.timeline().after(UNANSWERED, process, () -> unanswered(token, port));
    return port;
  }

  static void answerAt(JobRequest.Builder request, int port) {
    request
        .submitLine("salloc -n 1")
        .responseHost(HOST)
        .responsePort(port)
        .otherPort(port)
        .submitProtocolVersion(Release.V22_05.protocolVersion());
  }

  /** Submits a short job that needs every node. */
  void submitForAllNodes() {
    String token = "job" + ++submitted;
    byte[] script = JobText.ofScript(Script.text(1, 0));
    byte[] environment = JobText.ofEnvironment(List.of("TOKEN=" + token));
    int nodes = world.shape().nodes();
    JobRequest.Builder request =
        request(token)
            .minNodes(nodes)
            .maxNodes(nodes)
            .minCpus(nodes)
            .memoryMiB(50)
            .timeLimitMinutes(10)
            .requeue(true)
            .batch(true)
            .script(BlobStore.idOf(script))
            .environment(BlobStore.idOf(environment));
    if (preempts()) {
      request.partitions(List.of(world.shape().tiers().partitions().get(0).name()));
    }
    auditor.submitting(token, 1);
    ask(
        controller ->
            SubmitJob.builder()
                .time(controller.now())
                .caller(ALICE)
                .request(request.build())
                .script(Bytes.of(script))
                .environment(Bytes.of(environment))
                .build(),
        1,
        reply -> accepted(token, 0, reply));
  }

  static JobRequest.Builder request(String token) {
    return JobRequest.builder()
        .name(token)
        .userId(ALICE.uid())
        .groupId(ALICE.gid())
        .workDir("/tmp");
  }

  void addWishes(JobRequest.Builder request) {
    int gpus = world.shape().gpus();
    if (gpus > 0 && wishes.perMille(400)) {
      request.tresPerNode("gres:gpu:" + wishes.number(1, gpus));
    }
    if (wishes.perMille(150)) {
      request.licenses(ClusterShape.LICENSE);
    }
    if (preempts()) {
      request.partitions(List.of(tiered.pick(world.shape().tiers().partitions()).name()));
      if (tiered.perMille(600)) {
        request.memoryMiB(100); // suspended jobs keep their memory
      }
    }
  }

  private static int submittedOf(String token) {
    return Integer.parseInt(token.replaceAll("\\D", ""));
  }

  void accepted(String token, int port, Reply reply) {
    long id =
        reply instanceof Reply.JobAccepted job
            ? job.jobId().value()
            : reply instanceof Reply.JobStarted started ? started.job().id().value() : 0;
    if (id == 0) {
      world.trace().say("users:", token, "is answered", String.valueOf(reply));
      waiting.remove(port);
      return;
    }
    world.trace().say("users:", token, "is job", id);
    auditor.acknowledged(token, id);
    ids.add(id);
    if (reply instanceof Reply.JobStarted) {
      use(id, port);
    }
    answered.add(token);
    if (port != 0) {
      // a salloc that is killed while it waits or works
      if (chance.perMille(150)) {
        world
            .timeline()
            .after(chance.between(1, 60) * Timeline.SECOND, process, () -> waiting.remove(port));
      }
    }
  }

  /** A salloc that is not told whether it has a job gives up. */
  private void unanswered(String token, int port) {
    if (!answered.contains(token)) {
      waiting.remove(port);
    }
  }

  /**
   * Something comes to a client's port; called in the process of the users.
   *
   * @param granted the job that it is granted; 0 for another message
   */
  SendOutcome receive(int port, long granted) {
    if (!waiting.contains(port)) {
      auditor.ctldScripts().grantRefused(granted);
      return new SendFailure(SendFailure.Reason.REFUSED, "nobody listens");
    }
    if (granted != 0) {
      use(granted, port);
    }
    return new Delivered();
  }

  private void use(long granted, int port) {
    if (world.shape().hasSteps()) {
      steps.use(JobId.of(granted), () -> giveBack(granted, port, 20));
    } else if (chance.perMille(950)) {
      long used = chance.between(1, 40) * Timeline.SECOND;
      world.timeline().after(used, process, () -> giveBack(granted, port, 20));
    }
  }

  Actor process() {
    return process;
  }

  private void giveBack(long id, int port, int tries) {
    if (!waiting.contains(port)) {
      return;
    }
    ask(
        controller ->
            JobAllocationCompleted.builder()
                .time(controller.now())
                .caller(ALICE)
                .jobId(JobId.of(id))
                .build(),
        tries,
        reply -> waiting.remove(port));
  }

  private void meddle() {
    if (ids.isEmpty()) {
      return;
    }
    long id = chance.pick(ids);
    int kind = chance.number(0, 9);
    if (kind < 3) {
      cancel(id);
    } else if (kind < 6) {
      requeue(id);
    } else if (kind < 8) {
      long priority = chance.perMille(500) ? 0 : NoVal.INFINITE;
      ask(
          controller -> change(controller, id, JobChanges.builder().priority(priority)),
          TRIES,
          reply -> {});
    } else {
      ask(
          controller -> change(controller, id, JobChanges.builder().timeLimitMinutes(3)),
          TRIES,
          reply -> {});
    }
  }

  private void suspendForAWhile() {
    if (ids.isEmpty()) {
      return;
    }
    List<Job> started =
        auditor.newest().jobs().values().stream().filter(JobLifecycle::isActive).toList();
    if (started.isEmpty()) {
      return;
    }
    suspendForAWhile(tiered.pick(started));
  }

  void suspendForAWhile(Job job) {
    // a request for another component than the leader must be refused
    if (!HetGroups.isFollower(job)) {
      auditor.suspendAsked(job.request().name());
      suspended.add(job.request().name());
    }
    askSuspension(job.id(), false);
    long lasts = tiered.between(0, tiered.pick(List.of(2, 20, 60)) * Timeline.SECOND);
    world.timeline().after(lasts, process, () -> resume(job));
  }

  /** Ends only a manual suspension. Resuming other jobs would hide those that Baton forgot. */
  void resume(Job component) {
    Job job = HetGroups.withOthers(auditor.newest(), component).get(0);
    if (suspended.contains(job.request().name())) {
      askSuspension(job.id(), true);
    }
  }

  private void askSuspension(JobId id, boolean resume) {
    world.trace().say("users:", resume ? "resume job" : "suspend job", id);
    ask(
        controller ->
            SuspendJob.builder()
                .time(controller.now())
                .caller(ROOT)
                .jobId(id)
                .resume(resume)
                .build(),
        TRIES,
        reply -> {});
  }

  void cancel(long id) {
    world.trace().say("users: cancel job", id);
    auditor.cancelAsked(id);
    ask(controller -> cancel(controller, id), TRIES, reply -> {});
  }

  /** A user wants a job to run again. */
  void requeue(long id) {
    world.trace().say("users: requeue job", id);
    auditor.requeueAsked(id);
    ask(controller -> requeue(controller, id), 1, reply -> {});
  }

  private static Command cancel(ControllerLife controller, long id) {
    return SignalJob.builder()
        .time(controller.now())
        .caller(ALICE)
        .jobId(JobId.of(id))
        .signal(KILL)
        .build();
  }

  private static Command requeue(ControllerLife controller, long id) {
    return RequeueJob.builder().time(controller.now()).caller(ALICE).jobId(JobId.of(id)).build();
  }

  private static Command change(ControllerLife controller, long id, JobChanges.Builder changes) {
    return UpdateJob.builder()
        .time(controller.now())
        .caller(ROOT)
        .jobId(JobId.of(id))
        .changes(changes.build())
        .build();
  }

  /** The administrator lets all jobs go and brings all nodes back. */
  void release(List<Long> held, List<String> nodes) {
    for (long id : held) {
      ask(
          controller -> change(controller, id, JobChanges.builder().priority(NoVal.INFINITE)),
          1,
          reply -> {});
    }
    if (!nodes.isEmpty()) {
      ask(
          controller ->
              UpdateNodes.builder()
                  .time(controller.now())
                  .caller(ROOT)
                  .nodes(nodes.stream().map(NodeName::of).toList())
                  .state(0x0100)
                  .build(),
          1,
          reply -> {});
    }
  }

  void askOnce(Function<ControllerLife, Command> command) {
    ask(command, 1, reply -> {});
  }

  /** Asks a controller; when it does not answer, asks again, perhaps another. */
  void ask(Function<ControllerLife, Command> command, int tries, Consumer<Reply> answered) {
    ControllerMachine machine = chance.pick(world.controllers());
    world
        .network()
        .<Reply>ask(
            host,
            process,
            machine.id(),
            machine::listener,
            answer -> handle(machine.life(), command, answer),
            outcome -> {
              if (outcome instanceof Answered.Told<Reply> told) {
                answered.accept(told.answer());
              } else if (tries > 1) {
                world
                    .timeline()
                    .after(2 * Timeline.SECOND, process, () -> ask(command, tries - 1, answered));
              }
            });
  }

  private void handle(
      ControllerLife controller, Function<ControllerLife, Command> command, Consumer<Reply> told) {
    if (controller.state().nodes().isEmpty()) {
      told.accept(null);
      return;
    }
    Command asked = command.apply(controller);
    if (asked instanceof SubmitJob submission && !submission.request().batch()) {
      // what is found for an allocation may be taken when that is in the log
      SubmitJob started = StartNow.with(controller.state(), submission);
      controller.after(
          world.moments().planTakes(),
          () ->
              propose(
                  controller,
                  started,
                  reply -> {
                    if (reply instanceof Reply.Outrun) {
                      propose(controller, command.apply(controller), told);
                    } else {
                      told.accept(reply);
                    }
                  }));
    } else {
      propose(controller, asked, told);
    }
  }

  private void propose(ControllerLife controller, Command command, Consumer<Reply> told) {
    world
        .plant()
        .propose(controller, command)
        .thenAccept(submission ->
            told.accept(
                submission instanceof CommitOutcome.Committed<Reply> committed
                    ? committed.reply()
                    : null));
  }
}
