package baton.controller.rpc.cluster;

import baton.controller.command.ClearTriggers;
import baton.controller.command.SetTriggers;
import baton.controller.model.ClusterConfig;
import baton.controller.model.EventTrigger;
import baton.controller.model.TriggerId;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.TriggerEvent;
import baton.controller.rules.setting.SlurmctldParameters;
import baton.protocol.auth.Caller;
import baton.protocol.error.SlurmError;
import baton.protocol.message.MessageType;
import baton.protocol.message.Trigger;
import baton.protocol.message.TriggerInfo;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** strigger: programs that are run when something happens to jobs or nodes. */
public final class TriggerHandlers {
  /** What an offset of 0 is on the wire. */
  private static final int NO_OFFSET = 0x8000;

  private static final Set<Integer> KNOWN = Set.of(TriggerEvent.OF_JOB, TriggerEvent.OF_NODES);

  private final RpcContext context;

  public TriggerHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_TRIGGER_SET, this::set);
    table.on(MessageType.REQUEST_TRIGGER_GET, this::show);
    table.on(MessageType.REQUEST_TRIGGER_CLEAR, this::clear);
  }

  private CompletionStage<Answer> set(Request request) {
    ClusterConfig config = context.snapshots().current().config();
    SlurmError refusal = refusal(request, config);
    if (refusal != null) {
      return Replies.refusedNow(refusal);
    }
    List<EventTrigger> triggers = new ArrayList<>();
    for (Trigger asked : ((TriggerInfo) request.body()).triggers()) {
      if (!KNOWN.contains(asked.resourceType())) {
        return Replies.refusedNow(SlurmError.ESLURM_NOT_SUPPORTED);
      }
      if (!mayRun(request.caller(), asked.program())) {
        return Replies.refusedNow(SlurmError.ESLURM_ACCESS_DENIED);
      }
      triggers.add(
          EventTrigger.builder()
              .flags(asked.flags())
              .resourceType(asked.resourceType())
              .resource(asked.resourceId())
              .events(asked.triggerType())
              .offsetSeconds(asked.offset() - NO_OFFSET)
              .userId(request.caller().uid())
              .groupId(request.caller().gid())
              .program(asked.program())
              .build());
    }
    SetTriggers command = SetTriggers.builder().time(context.now()).triggers(triggers).build();
    return context.commands().submit(command).thenApply(Replies::done);
  }

  /**
   * A program runs as the user who sets it. Only a controller that is root can become another user,
   * so otherwise only SlurmUser may set one.
   */
  private static SlurmError refusal(Request request, ClusterConfig config) {
    if (SlurmctldParameters.DISABLE_TRIGGERS.in(config)) {
      return SlurmError.ESLURM_DISABLED;
    }
    Uid caller = request.caller().uid();
    boolean anybody =
        config.slurmUserUid().equals(Uid.ROOT)
            && SlurmctldParameters.ALLOW_USER_TRIGGERS.in(config);
    return anybody || caller.equals(config.slurmUserUid()) ? null : SlurmError.ESLURM_ACCESS_DENIED;
  }

  /** As in slurmctld, the file's mode on this host decides. Further groups do not count. */
  private static boolean mayRun(Caller caller, String program) {
    try {
      Path file = Path.of(program == null ? "" : program.trim().split("\\s", 2)[0]);
      if (!file.isAbsolute() || !Files.isRegularFile(file)) {
        return false;
      }
      Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
      if (Files.getAttribute(file, "unix:uid").equals((int) caller.uid().value())) {
        return mode.contains(PosixFilePermission.OWNER_EXECUTE);
      }
      return mode.contains(
          Files.getAttribute(file, "unix:gid").equals((int) caller.gid().value())
              ? PosixFilePermission.GROUP_EXECUTE
              : PosixFilePermission.OTHERS_EXECUTE);
    } catch (InvalidPathException | IOException none) {
      return false;
    }
  }

  private CompletionStage<Answer> show(Request request) {
    List<Trigger> triggers = new ArrayList<>();
    for (EventTrigger trigger : context.snapshots().current().triggers().values()) {
      if (trigger.due() == null) {
        triggers.add(
            Trigger.builder()
                .flags(trigger.flags())
                .triggerId(trigger.id().value())
                .resourceType(trigger.resourceType())
                .resourceId(trigger.resource())
                .triggerType(trigger.events())
                .offset(trigger.offsetSeconds() + NO_OFFSET)
                .userId(trigger.userId())
                .program(trigger.program())
                .build());
      }
    }
    return Replies.now(
        Answer.of(
            MessageType.RESPONSE_TRIGGER_GET, TriggerInfo.builder().triggers(triggers).build()));
  }

  private CompletionStage<Answer> clear(Request request) {
    List<Trigger> asked = ((TriggerInfo) request.body()).triggers();
    if (asked.size() != 1) {
      return Replies.refusedNow(SlurmError.ESRCH);
    }
    Trigger which = asked.get(0);
    boolean ofJob = which.resourceType() == TriggerEvent.OF_JOB;
    String resource = String.valueOf(which.resourceId());
    JobId job = JobId.of(ofJob && resource.matches("[0-9]{1,9}") ? Long.parseLong(resource) : 0);
    if (ofJob && job.value() == 0) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    if (!ofJob && which.triggerId() == 0 && which.userId().value() == NoVal.NO_VAL) {
      return Replies.refusedNow(SlurmError.EINVAL);
    }
    return context
        .commands()
        .submit(
            ClearTriggers.builder()
                .time(context.now())
                .caller(RequestAuthorization.caller(request, context.snapshots().current()))
                .triggerId(TriggerId.of(which.triggerId()))
                .jobId(job)
                .userId(which.userId())
                .build())
        .thenApply(Replies::done);
  }
}
