package baton.controller.rules.access;

import baton.controller.model.job.Nice;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;

/**
 * What a caller may ask for in a new job. It is checked before JobSubmitPlugins run, or else when
 * the job is applied.
 */
public final class SubmissionRights {
  private SubmissionRights() {}

  /**
   * A right that the caller lacks.
   *
   * @param text for the user; null if the error says all
   */
  public record Refusal(SlurmError error, String text) {}

  /** Null if the caller may submit a job of this owner and group. */
  public static Refusal ofOwner(Access caller, Gid callersGroup, Uid owner, Gid group) {
    if (caller.may(Permission.SUBMIT_FOR_OTHERS)) {
      return null;
    }
    if (!caller.uid().equals(owner)) {
      return new Refusal(SlurmError.ESLURM_USER_ID_MISSING, null);
    }
    return callersGroup.equals(group)
        ? null
        : new Refusal(SlurmError.ESLURM_GROUP_ID_MISSING, null);
  }

  /** Null if the caller may ask for these options. A plugin may set them for anybody. */
  public static Refusal ofOptions(Access caller, long nice, String adminComment, boolean reboots) {
    if (nice < Nice.OFFSET && !caller.may(Permission.FAVOUR_JOBS)) {
      return new Refusal(SlurmError.ESLURM_INVALID_NICE, null);
    }
    if ((adminComment == null && !reboots) || caller.may(Permission.ADMINISTER_JOBS)) {
      return null;
    }
    return new Refusal(
        SlurmError.ESLURM_ACCESS_DENIED,
        adminComment == null ? "rebooting of nodes is only allowed for admins" : null);
  }
}
