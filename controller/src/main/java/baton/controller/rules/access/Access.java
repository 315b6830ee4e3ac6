package baton.controller.rules.access;

import baton.controller.command.Caller;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.protocol.type.Uid;

/** What one user may do and see, in one state. Immutable. */
public final class Access {
  private final ClusterState state;
  private final Uid uid;
  private final Privilege privilege;
  private final boolean old;

  private Access(ClusterState state, Uid uid, Privilege privilege, boolean old) {
    this.state = state;
    this.uid = uid;
    this.privilege = privilege;
    this.old = old;
  }

  /** What a user may do who asks now. */
  public static Access of(ClusterState state, Uid uid) {
    boolean administrator = state.accounting().isAdministrator(uid);
    boolean operator = state.accounting().isOperator(uid);
    return new Access(state, uid, privilege(state, uid, administrator, operator), false);
  }

  /**
   * What the caller of a command may do: as much as he might when he asked.
   *
   * @param old true for a command of one of the log's formats before 5, when SlurmUser and
   *     administrators were one
   */
  public static Access of(ClusterState state, Caller caller, boolean old) {
    Privilege told = privilege(caller.superUser(), caller.operator());
    return new Access(
        state,
        caller.uid(),
        old ? told : privilege(state, caller.uid(), caller.superUser(), caller.operator()),
        old);
  }

  private static Privilege privilege(
      ClusterState state, Uid uid, boolean administrator, boolean operator) {
    if (uid.equals(Uid.ROOT)) {
      return Privilege.ROOT;
    }
    return uid.equals(state.config().slurmUserUid())
        ? Privilege.SLURM_USER
        : privilege(administrator, operator);
  }

  private static Privilege privilege(boolean administrator, boolean operator) {
    return administrator ? Privilege.ADMINISTRATOR : operator ? Privilege.OPERATOR : Privilege.USER;
  }

  public Uid uid() {
    return uid;
  }

  public boolean isAtLeast(Privilege least) {
    return privilege.atLeast(least);
  }

  public boolean may(Permission permission) {
    return isAtLeast(permission.terms(state.config(), old).least());
  }

  public boolean may(Permission permission, Job job) {
    return may(permission, job.request().userId())
        || (permission.terms(state.config(), old).coordinator()
            && coordinates(job.request().account()));
  }

  /** True if he coordinates an account, itself or one above; of none it is false. */
  public boolean coordinates(String account) {
    return account != null && state.accounting().coordinates(uid, account);
  }

  /**
   * True if he may do it to what is a user's.
   *
   * @param owner that user
   */
  public boolean may(Permission permission, Uid owner) {
    return may(permission) || (permission.terms(state.config(), old).owner() && uid.equals(owner));
  }
}
