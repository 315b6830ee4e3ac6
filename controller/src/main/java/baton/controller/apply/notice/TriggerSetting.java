package baton.controller.apply.notice;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.NodeRule;
import baton.controller.apply.change.Reply;
import baton.controller.command.ClearTriggers;
import baton.controller.command.SetTriggers;
import baton.controller.model.EventTrigger;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.TriggerId;
import baton.controller.rules.TriggerEvent;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;

/** {@code strigger --set} and {@code --clear}. */
public final class TriggerSetting {
  private TriggerSetting() {}

  public static Reply set(Change change, SetTriggers command) {
    TriggerId last = change.facts().lastTriggerId();
    for (EventTrigger asked : command.triggers()) {
      SlurmError refusal = refusal(change, asked);
      if (refusal != null) {
        return Reply.rejected(refusal);
      }
      last = last.next();
      change.put(asked.toBuilder().id(last).build());
    }
    change.put(change.facts().toBuilder().lastTriggerId(last));
    return Reply.ACCEPTED;
  }

  private static SlurmError refusal(Change change, EventTrigger asked) {
    if (change.triggers().size() >= change.config().maxJobCount()) {
      return SlurmError.EAGAIN;
    }
    if (asked.resourceType() == TriggerEvent.OF_JOB) {
      Job job = change.job(TriggerEvent.jobOf(asked));
      if (job == null) {
        return SlurmError.ESLURM_INVALID_JOB_ID;
      }
      if (JobLifecycle.isFinished(job)) {
        return SlurmError.ESLURM_ALREADY_DONE;
      }
    } else if (!areKnown(change, asked)) {
      return SlurmError.ESLURM_INVALID_NODE_NAME;
    }
    return change.triggers().values().stream()
            .filter(other ->
                other.due() == null || !change.follows(NodeRule.FIRED_TRIGGERS_ARE_NO_DUPLICATES))
            .anyMatch(other -> isSame(other, asked))
        ? SlurmError.ESLURM_TRIGGER_DUP
        : null;
  }

  private static boolean areKnown(Change change, EventTrigger asked) {
    if (TriggerEvent.isOfAll(asked)) {
      return true;
    }
    try {
      return HostList.parse(asked.resource()).hosts().stream()
          .allMatch(name -> change.node(NodeName.of(name)) != null);
    } catch (HostListException noList) {
      return false;
    }
  }

  private static boolean isSame(EventTrigger one, EventTrigger other) {
    return asSet(one).equals(asSet(other));
  }

  private static EventTrigger asSet(EventTrigger trigger) {
    return Triggers.waiting(trigger).toBuilder().id(TriggerId.of(0)).build();
  }

  public static Reply clear(Change change, ClearTriggers command) {
    Uid caller = command.caller().uid();
    boolean denied = false;
    boolean cleared = false;
    for (EventTrigger trigger : change.triggers().values()) {
      boolean mayClear = caller.equals(Uid.ROOT) || caller.equals(trigger.userId());
      if (isMeant(trigger, command) && mayClear) {
        change.removeTrigger(trigger.id());
        cleared = true;
      }
      denied |= isMeant(trigger, command) && !mayClear;
    }
    return cleared
        ? Reply.ACCEPTED
        : Reply.rejected(denied ? SlurmError.ESLURM_ACCESS_DENIED : SlurmError.ESRCH);
  }

  private static boolean isMeant(EventTrigger trigger, ClearTriggers command) {
    boolean ofJob =
        trigger.resourceType() == TriggerEvent.OF_JOB
            && TriggerEvent.jobOf(trigger).equals(command.jobId());
    return (command.triggerId().value() == 0 || command.triggerId().equals(trigger.id()))
        && (command.jobId().value() == 0 || ofJob)
        && (command.userId().value() == NoVal.NO_VAL || command.userId().equals(trigger.userId()));
  }
}
