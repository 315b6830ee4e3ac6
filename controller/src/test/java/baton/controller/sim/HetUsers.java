package baton.controller.sim;

import baton.controller.apply.change.Reply;
import baton.controller.command.JobChanges;
import baton.controller.command.RequeueJob;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateJob;
import baton.controller.journal.JobText;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.flag.JobFlag;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.snapshot.BlobStore;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** What users do with heterogeneous jobs, as a whole and by component. */
final class HetUsers {
  private final ControllerMachine.World world;
  private final Users users;
  private final Chance chance;

  HetUsers(ControllerMachine.World world, Users users, Chance chance) {
    this.world = world;
    this.users = users;
    this.chance = chance;
  }

  /** Submits half of all jobs; false if this is none of them. */
  boolean submits(int number) {
    if (!chance.perMille(500)) {
      return false;
    }
    boolean interactive = chance.perMille(250);
    String token = (interactive ? "salloc" : "job") + number;
    int port = interactive ? users.listen(token) : 0;
    List<SubmitJob.Builder> components = new ArrayList<>();
    List<String> tokens = new ArrayList<>();
    boolean requeue = chance.perMille(700);
    int limit = chance.pick(List.of(1, 2, 10, 10));
    int count = chance.number(2, Math.min(3, world.shape().nodes()));
    int wide = world.shape().nodes() > count ? chance.number(0, 2 * count) : -1;
    for (int i = 0; i < count; i++) {
      tokens.add(i == 0 ? token : token + "+" + i);
      JobRequest.Builder request = request(tokens.get(i), i == wide ? 2 : 1, i == 0);
      request
          .timeLimitMinutes(chance.perMille(200) ? 1 : limit)
          .requeue(chance.perMille(100) != requeue);
      if (interactive) {
        Users.answerAt(request, port);
      }
      components.add(i == 0 && !interactive ? withScript(request) : command(request));
      world.auditor().submitting(tokens.get(i), 1);
    }
    world.auditor().het().submitting(tokens);
    users.ask(
        controller -> together(components, controller.now()),
        1,
        reply -> accepted(token, port, reply));
    return true;
  }

  private JobRequest.Builder request(String token, int nodes, boolean leads) {
    JobRequest.Builder request =
        Users.request(token)
            .minNodes(nodes)
            .maxNodes(nodes)
            .minCpus(nodes * (long) chance.number(1, world.shape().cores()))
            .memoryMiB(chance.between(50, 600));
    users.addWishes(request);
    return leads ? request : request.licenses(null);
  }

  private static SubmitJob.Builder command(JobRequest.Builder request) {
    return SubmitJob.builder().caller(Users.ALICE).request(request.build());
  }

  private SubmitJob.Builder withScript(JobRequest.Builder request) {
    byte[] script =
        JobText.ofScript(Script.text(chance.between(1, 80), chance.perMille(150) ? 1 : 0));
    byte[] environment = JobText.ofEnvironment(List.of("HET=1"));
    request.batch(true).script(BlobStore.idOf(script)).environment(BlobStore.idOf(environment));
    return command(request).script(Bytes.of(script)).environment(Bytes.of(environment));
  }

  private static SubmitHetJob together(List<SubmitJob.Builder> components, Instant now) {
    return SubmitHetJob.builder()
        .time(now)
        .components(components.stream().map(one -> one.time(now).build()).toList())
        .build();
  }

  private void accepted(String token, int port, Reply reply) {
    users.accepted(token, port, reply);
    if (reply instanceof Reply.JobAccepted accepted) {
      for (int left = chance.pick(List.of(0, 1, 2, 4)); left > 0; left--) {
        long after = chance.between(0, chance.pick(List.of(10, 60, 300)) * Timeline.SECOND);
        world.timeline().after(after, users.process(), () -> meddle(accepted.jobId()));
      }
      if (chance.perMille(600)) {
        meddleAtStart(accepted.jobId());
      }
    }
  }

  /** Chance alone hardly meets the seconds in which nodes boot and the script is sent. */
  private void meddleAtStart(JobId leaderId) {
    Job leader = world.auditor().newest().jobs().get(leaderId).orElse(null);
    if (leader == null || users.haveLeft()) {
      return;
    }
    if (JobLifecycle.isPending(leader)) {
      world.timeline().after(2 * Timeline.SECOND, users.process(), () -> meddleAtStart(leaderId));
      return;
    }
    for (int left = chance.number(1, 3); left > 0; left--) {
      long after = chance.between(0, chance.pick(List.of(3, 30)) * Timeline.SECOND);
      world.timeline().after(after, users.process(), () -> meddle(leaderId));
    }
  }

  private void meddle(JobId leaderId) {
    Job leader = world.auditor().newest().jobs().get(leaderId).orElse(null);
    if (leader == null || users.haveLeft()) {
      return;
    }
    List<Job> all = HetGroups.of(world.auditor().newest(), leader);
    Job job = chance.perMille(500) ? leader : chance.pick(all);
    switch (chance.number(0, 9)) {
      case 0 -> users.cancel(job.id().value());
      case 1 -> users.cancel(all.getLast().id().value());
      case 2 -> users.requeue(job.id().value());
      case 3 -> requeueHeld(job);
      case 4 -> setPriority(job, chance.perMille(600) ? 0 : NoVal.INFINITE);
      case 5 -> update(job, chance.perMille(500), JobChanges.builder().timeLimitMinutes(3));
      default -> {
        if (world.shape().tiers().preempts() && all.stream().anyMatch(JobLifecycle::isActive)) {
          users.suspendForAWhile(job);
        }
      }
    }
  }

  private void requeueHeld(Job job) {
    world.trace().say("users: requeuehold job", job.id());
    world.auditor().requeueAsked(job.id().value());
    users.askOnce(controller ->
        RequeueJob.builder()
            .time(controller.now())
            .caller(Users.ALICE)
            .jobId(job.id())
            .flags(JobFlag.REQUEUE_HOLD.bit())
            .build());
  }

  private void setPriority(Job job, long priority) {
    boolean alone = HetGroups.isFollower(job) || chance.perMille(300);
    if (alone) {
      world.auditor().het().holdAskedAlone(job.request().name());
    }
    update(job, alone, JobChanges.builder().priority(priority));
  }

  private void update(Job job, boolean alone, JobChanges.Builder builder) {
    JobChanges changes = builder.build();
    world.trace().say("users: update job", job.id(), alone ? "alone" : "", changes.priority());
    users.askOnce(controller ->
        UpdateJob.builder()
            .time(controller.now())
            .caller(Users.ROOT)
            .jobId(job.id())
            .alone(alone)
            .changes(changes)
            .build());
  }
}
