package baton.controller.sim;

import baton.controller.check.SrunBook;
import baton.controller.check.SrunBook.Wish;
import baton.controller.check.StepAudit;
import baton.controller.model.flag.StepFlag;
import baton.controller.sim.Network.Answered;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobStepCreateRequest;
import baton.protocol.message.JobStepCreateResponse;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReturnCode;
import baton.protocol.message.SrunNodeFail;
import baton.protocol.message.SrunStepMissing;
import baton.protocol.message.StepComplete;
import baton.protocol.message.StepId;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.frame.Message;
import baton.protocol.net.server.Answer;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One srun inside a job. It asks for a step, launches it, and waits for its tasks.
 *
 * <p>Source of the behaviour: 22.05 src/srun/libsrun/launch.c and step_ctx.c,
 * src/api/step_launch.c.
 */
final class Srun {
  private static final int BLOCK = 2;
  private static final int CONNECT_TRIES = 5;
  private static final long LAUNCH_FAILED = 5004;
  private static final Set<SlurmError> RETRIED =
      Set.of(SlurmError.ESLURM_NODES_BUSY, SlurmError.ESLURM_DISABLED);

  private enum Stage {
    ASKS,
    WAITS,
    LAUNCHES,
    RUNS,
    EXITED
  }

  private final Cluster cluster;
  private final Shell shell;
  private final Wish wish;
  private final Chance chance;
  private final StepAudit audit;
  private final SrunBook book;
  private final NodeLink link;
  private final int pid;

  /** Connections that the kernel has accepted, and srun has not read. */
  private final List<Message> backlog = new ArrayList<>();

  private final Set<String> finished = new HashSet<>();
  private Stage stage = Stage.ASKS;
  private int port;
  private StepLaunch step;
  private int unanswered;
  private boolean aborts;

  Srun(Cluster cluster, Shell shell, Wish wish, int pid, Chance chance) {
    this.cluster = cluster;
    this.shell = shell;
    this.wish = wish;
    this.pid = pid;
    this.chance = chance;
    this.audit = cluster.auditor().steps();
    this.book = new SrunBook(shell.jobId().value(), shell.run(), wish);
    this.link = new NodeLink(cluster, shell.host());
  }

  Shell shell() {
    return shell;
  }

  boolean hasExited() {
    return stage == Stage.EXITED;
  }

  boolean listensAt(int asked) {
    return asked == port && !hasExited();
  }

  /** Each attempt has a new port. */
  void create() {
    stage = Stage.ASKS;
    backlog.clear();
    port = cluster.steps().openPort(this);
    audit.asks(book, port);
    say("asks for", wish);
    cluster.moments().creatingStep();
    ask(MessageType.REQUEST_JOB_STEP_CREATE, request(), CONNECT_TRIES, this::answered);
  }

  private JobStepCreateRequest request() {
    long flags = (wish.overlaps() ? StepFlag.OVERLAP : StepFlag.EXCLUSIVE).bit();
    flags |= wish.whole() ? StepFlag.WHOLE.bit() : 0;
    flags |= wish.noKill() ? StepFlag.NO_KILL.bit() : 0;
    int tasks = wish.nodes() * wish.tasksPerNode();
    return JobStepCreateRequest.builder()
        .stepId(StepId.builder().jobId(shell.jobId()).stepId(NoVal.NO_VAL).build())
        .userId(Users.ALICE.uid())
        .minNodes(wish.nodes())
        .maxNodes(wish.nodes())
        .cpuCount(tasks)
        .taskCount(tasks)
        .taskDistribution(BLOCK)
        .timeLimitMinutes(wish.limitMinutes() == 0 ? NoVal.NO_VAL : wish.limitMinutes())
        .tresPerNode("none")
        .flags(flags)
        .host(link.hostName())
        .port(port)
        .srunPid(pid)
        .build();
  }

  private void ask(MessageType type, Object body, int tries, Consumer<Answered<Answer>> told) {
    link.askAsUser(
        shell.process(),
        type,
        body,
        outcome -> {
          if (tries > 1 && NodeLink.isNotConnected(outcome)) {
            after(2 * Timeline.SECOND, () -> ask(type, body, tries - 1, told));
          } else {
            told.accept(outcome);
          }
        });
  }

  private void answered(Answered<Answer> outcome) {
    Object body =
        outcome instanceof Answered.Told<Answer> told && !told.answer().messages().isEmpty()
            ? told.answer().messages().get(0).body()
            : null;
    if (body instanceof JobStepCreateResponse response) {
      launch(response);
      return;
    }
    boolean retries =
        body instanceof ReturnCode code
            ? RETRIED.stream().anyMatch(error -> error.wireNumber() == code.returnCode())
            : outcome instanceof Answered.Failed<Answer> failed
                && failed.failure().reason() == SendFailure.Reason.TIMEOUT;
    say(
        retries ? "waits:" : "fails:",
        body instanceof ReturnCode code ? code.returnCode() : "no answer");
    if (!retries) {
      exit();
      return;
    }
    stage = Stage.WAITS;
    int waitedAt = port;
    after(
        (60 + pid % 10) * Timeline.SECOND,
        () -> {
          if (port == waitedAt && stage == Stage.WAITS) {
            create();
          }
        });
    read();
  }

  private void launch(JobStepCreateResponse response) {
    stage = Stage.LAUNCHES;
    step = new StepLaunch(this, port, response, chance);
    say("has step", step.id().stepId(), "on", step.nodes());
    audit.granted(book, step.id().stepId());
    unanswered = step.nodes().size();
    for (String node : step.nodes()) {
      Slurmd slurmd = cluster.node(node);
      cluster
          .network()
          .<Boolean>ask(
              shell.host(),
              shell.process(),
              cluster.hostOf(node),
              slurmd::listener,
              answer -> slurmd.launchTasks(step, answer),
              outcome -> launched(node, outcome.equals(new Answered.Told<>(true))));
    }
    cluster.moments().launchingStep(cluster.node(chance.pick(step.nodes())), shell.jobId());
    read();
  }

  private void launched(String node, boolean well) {
    if (!well && !hasExited()) {
      say("cannot launch on", node);
      audit.disowned(port, node);
      int rank = step.nodes().indexOf(node);
      StepComplete failed =
          StepComplete.builder()
              .stepId(step.id())
              .firstNode(rank)
              .lastNode(rank)
              .stepReturnCode(LAUNCH_FAILED)
              .build();
      finished.add(node);
      aborts = true;
      ask(
          MessageType.REQUEST_STEP_COMPLETE,
          failed,
          CONNECT_TRIES,
          outcome -> launched(node, true));
    } else if (--unanswered == 0 && !hasExited()) {
      stage = Stage.RUNS;
      exitIfDone();
      if (aborts) {
        killStep();
      }
    }
  }

  /** The kernel accepts a controller's message, even while srun is stopped. */
  void accept(Message message) {
    backlog.add(message);
    after(0, this::read);
  }

  private void read() {
    if (stage == Stage.ASKS || hasExited() || backlog.isEmpty()) {
      return;
    }
    if (stage == Stage.WAITS) {
      create(); // any connection wakes it, and it reads none
      return;
    }
    List.copyOf(backlog).forEach(this::obey);
    backlog.clear();
  }

  private void obey(Message message) {
    say("gets", message.type());
    if (message.type() == MessageType.SRUN_JOB_COMPLETE) {
      abort();
    } else if (message.body() instanceof SrunNodeFail failure) {
      tasksExited(failure.nodeList());
    } else if (message.body() instanceof SrunStepMissing missing
        && !finished.contains(missing.nodeList())
        && step.hasDiedOn(missing.nodeList())) {
      // it tests its connection to that slurmstepd
      audit.foundDead(port);
      abort();
    }
  }

  void tasksExited(String node) {
    finished.add(node);
    exitIfDone();
  }

  private void exitIfDone() {
    if (stage == Stage.RUNS && finished.containsAll(step.nodes())) {
      exit();
    }
  }

  private void abort() {
    if (!aborts) {
      aborts = true;
      killStep();
    }
  }

  /** It kills its step, waits for the tasks, and kills again before it gives up. */
  private void killStep() {
    if (stage != Stage.RUNS) {
      return;
    }
    JobStepKill kill = JobStepKill.builder().stepId(step.id()).signal(StepUsers.KILL).build();
    MessageType type = MessageType.REQUEST_CANCEL_JOB_STEP;
    long patience = (cluster.shape().killWaitSeconds() + 2) * Timeline.SECOND;
    ask(
        type,
        kill,
        CONNECT_TRIES,
        first ->
            after(
                patience,
                () -> {
                  if (!hasExited()) {
                    ask(type, kill, CONNECT_TRIES, second -> exit());
                  }
                }));
  }

  void exit() {
    if (!hasExited()) {
      say("exits");
      stage = Stage.EXITED;
      audit.exited(book);
    }
  }

  private void after(long nanos, Runnable work) {
    cluster.timeline().after(nanos, shell.process(), work);
  }

  private void say(Object... parts) {
    cluster.trace().sayAs("srun " + port + " of job " + shell.jobId(), parts);
  }
}
