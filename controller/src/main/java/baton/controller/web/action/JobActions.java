package baton.controller.web.action;

import baton.controller.http.HttpAnswer;
import baton.controller.rpc.handler.ErrorTexts;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import baton.protocol.auth.Caller;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobArrayErrors;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.MessageType;
import baton.protocol.message.ReturnCode;
import baton.protocol.message.ReturnCodeMessage;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.MessageHandler;
import baton.protocol.net.server.Request;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Hands Slurm's handlers the message that scancel or scontrol would send. Rights, rate limits,
 * job_submit plugins and the log therefore cannot differ from those commands.
 */
public final class JobActions {
  private static final int SIGKILL = 9;

  /** An older release's cancellation by root could be mistaken for a node's. */
  private static final Release RELEASE = Release.NEWEST;

  private final MessageHandler handlers;

  /**
   * How an action ended for a job or some tasks.
   *
   * @param text from a rule or plugin; null for none
   */
  private record Outcome(String job, long code, String text) {
    /** A plugin may return any number. */
    SlurmError error() {
      return SlurmError.of((int) code, RELEASE).orElse(SlurmError.SLURM_ERROR);
    }

    ActionResult.Refusal refusal() {
      String standard = ErrorTexts.of(error()).orElse("Refused with " + error());
      String sentence = text == null || text.isBlank() ? standard : standard + ": " + text.strip();
      return new ActionResult.Refusal(job, sentence, error().name());
    }
  }

  public JobActions(MessageHandler handlers) {
    this.handlers = handlers;
  }

  public void register(Api api) {
    register(api, "cancel", MessageType.REQUEST_KILL_JOB, JobActions::kill);
    register(api, "hold", MessageType.REQUEST_UPDATE_JOB, JobActions::hold);
    register(api, "release", MessageType.REQUEST_UPDATE_JOB, JobActions::release);
  }

  private static JobStepKill kill(String job) {
    return JobStepKill.builder().jobIdString(job).signal(SIGKILL).build();
  }

  /** The session id selects the kind of hold. With 0, the caller's role does. */
  private static JobDescription hold(String job) {
    return JobDescription.builder().jobIdString(job).priority(0).allocSid(0).build();
  }

  private static JobDescription release(String job) {
    return JobDescription.builder().jobIdString(job).priority(NoVal.INFINITE).build();
  }

  private void register(Api api, String action, MessageType type, Function<String, Object> body) {
    api.add(
        "POST",
        "/api/v1/jobs/{id}/" + action,
        call -> {
          String job = call.request().variable("id");
          return send(call, type, body.apply(job))
              .thenApply(answer -> result(job, action, outcomes(job, answer)));
        });
  }

  private CompletionStage<Answer> send(ApiCall call, MessageType type, Object body) {
    if (!call.viewer().authenticated()) {
      throw new ApiError(HttpAnswer.UNAUTHORIZED, "Log in to change jobs.");
    }
    Caller caller = new Caller(call.viewer().uid(), call.viewer().gid(), Optional.empty());
    return handlers.handle(
        new Request(
            RELEASE, type, body, caller, call.request().origin().peer(), Optional.empty(), 0));
  }

  private static List<Outcome> outcomes(String job, Answer answer) {
    if (answer.messages().isEmpty()) {
      // Not 503, after which a client repeats the request on another controller.
      throw new ApiError(
          HttpAnswer.UNCONFIRMED,
          "The controllers did not confirm the change. Check the job, then try again.");
    }
    Object body = answer.messages().get(0).body();
    if (body instanceof JobArrayErrors byTask) {
      return byTask.results().stream()
          .map(tasks -> new Outcome(tasks.jobIdString(), tasks.errorCode(), tasks.errorMessage()))
          .toList();
    }
    if (body instanceof ReturnCodeMessage worded) {
      return List.of(new Outcome(job, worded.returnCode(), worded.errorMessage()));
    }
    return List.of(new Outcome(job, ((ReturnCode) body).returnCode(), null));
  }

  private static HttpAnswer result(String job, String action, List<Outcome> outcomes) {
    List<Outcome> refused = outcomes.stream().filter(outcome -> outcome.code() != 0).toList();
    if (!refused.isEmpty() && refused.size() == outcomes.size()) {
      return ApiJson.answer(status(refused.get(0).error()), refused.get(0).refusal());
    }
    return ApiJson.answer(
        new ActionResult(job, action, refused.stream().map(Outcome::refusal).toList()));
  }

  private static int status(SlurmError error) {
    return switch (error) {
      case ESLURM_INVALID_JOB_ID -> HttpAnswer.NOT_FOUND;
      case ESLURM_ACCESS_DENIED, ESLURM_USER_ID_MISSING -> HttpAnswer.FORBIDDEN;
      case SLURMCTLD_COMMUNICATIONS_BACKOFF -> HttpAnswer.TOO_MANY_REQUESTS;
      case EAGAIN, ESLURM_IN_STANDBY_MODE, ESLURM_IN_STANDBY_USE_BACKUP -> HttpAnswer.UNAVAILABLE;
      case ESLURM_INTERNAL -> HttpAnswer.FAULT;
      default -> HttpAnswer.CONFLICT;
    };
  }
}
