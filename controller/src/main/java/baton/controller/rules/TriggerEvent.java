package baton.controller.rules;

import baton.controller.model.EventTrigger;
import baton.protocol.type.JobId;

/** What a program of strigger may wait for, and for whom: bits and numbers of the wire. */
public final class TriggerEvent {
  public static final int OF_JOB = 1;
  public static final int OF_NODES = 2;

  /** It waits again once it was run. */
  public static final int STAYS = 1;

  public static final long UP = 1;
  public static final long DOWN = 1 << 1;
  public static final long FAIL = 1 << 2;

  /** The job's time is nearly up. */
  public static final long TIME = 1 << 3;

  /** The job has ended. */
  public static final long FINISHED = 1 << 4;

  public static final long RECONFIGURED = 1 << 5;
  public static final long IDLE = 1 << 7;
  public static final long DRAINED = 1 << 8;
  public static final long DRAINING = 1 << 21;
  public static final long RESUMED = 1 << 22;

  private TriggerEvent() {}

  /** Whether it is for whichever node. */
  public static boolean isOfAll(EventTrigger trigger) {
    return trigger.resource() == null || trigger.resource().startsWith("*");
  }

  /** The job that it is for; 0 for none. */
  public static JobId jobOf(EventTrigger trigger) {
    String resource = String.valueOf(trigger.resource());
    return JobId.of(resource.matches("[0-9]{1,9}") ? Long.parseLong(resource) : 0);
  }
}
