package baton.controller.rules.access;

import static baton.controller.rules.access.Privilege.ADMINISTRATOR;
import static baton.controller.rules.access.Privilege.NOBODY;
import static baton.controller.rules.access.Privilege.OPERATOR;
import static baton.controller.rules.access.Privilege.ROOT;
import static baton.controller.rules.access.Privilege.SLURM_USER;

import baton.controller.model.ClusterConfig;
import baton.protocol.type.Behaviour;
import java.util.List;

/**
 * What not everybody may do or see, and who may. {@link Access} tells whether somebody has a right;
 * what he is answered if not differs between messages, and stands where they are handled.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/{proc_req,job_mgr,step_mgr}.c.
 */
public enum Permission {
  // Jobs

  /** To submit a job, or a crontab, of another user. */
  SUBMIT_FOR_OTHERS(
      PermissionHolders.from(SLURM_USER), PermissionHolders.from(ADMINISTRATOR).inOldCommands()),
  /** To submit to partitions with RootOnly. */
  USE_ROOT_ONLY_PARTITIONS(
      PermissionHolders.from(SLURM_USER), PermissionHolders.from(ADMINISTRATOR).inOldCommands()),
  /** To signal, cancel, requeue or change a job. */
  MANAGE_JOB(PermissionHolders.from(OPERATOR).orOwner().orCoordinator()),
  /** To suspend and resume a job. An owner who could resume would undo an operator's decision. */
  SUSPEND_JOB(
      PermissionHolders.from(OPERATOR),
      PermissionHolders.from(OPERATOR).orCoordinator().since(Behaviour.COORDINATORS_SUSPEND),
      PermissionHolders.from(OPERATOR).inOldCommands(),
      PermissionHolders.from(OPERATOR).orOwner().since(Behaviour.OWNERS_SUSPEND).inOldCommands()),
  /** To give a job what its owner could not: a higher priority, more time, any QOS. */
  FAVOUR_JOBS(PermissionHolders.from(OPERATOR)),
  /** To write a job's admin comment, have nodes reboot for it, or update it as another user. */
  ADMINISTER_JOBS(PermissionHolders.from(ADMINISTRATOR)),
  /** To say that an allocation is over. */
  END_ALLOCATION(
      PermissionHolders.from(SLURM_USER).orOwner(),
      PermissionHolders.from(OPERATOR).orOwner().inOldCommands()),
  /** To have a text shown to a job's user. */
  NOTIFY_JOB(
      PermissionHolders.from(SLURM_USER).orOwner(),
      PermissionHolders.from(ADMINISTRATOR).orOwner().inOldCommands()),
  /** To see, while PrivateData=jobs, what a job holds. */
  SEE_ALLOCATION(PermissionHolders.from(OPERATOR).orOwner().orCoordinator()),
  /** To see a job's cores and devices with {@code scontrol show resources}. */
  SEE_LAYOUT(PermissionHolders.from(OPERATOR).orOwner()),
  /** To read a job's script, and to send files to its nodes. */
  READ_SCRIPT(PermissionHolders.from(OPERATOR).orOwner()),

  // Steps

  /** To create a step that says it is of another user, as root's {@code srun --uid} does. */
  CREATE_STEP_FOR_OTHERS(
      PermissionHolders.from(ROOT),
      PermissionHolders.from(NOBODY).since(Behaviour.STEPS_ARE_THE_CALLERS),
      PermissionHolders.from(ADMINISTRATOR).inOldCommands()),
  /** To signal a step. */
  SIGNAL_STEP(
      PermissionHolders.from(SLURM_USER).orOwner(),
      PermissionHolders.from(OPERATOR)
          .orOwner()
          .orCoordinator()
          .since(Behaviour.STEPS_ARE_SIGNALLED_LIKE_JOBS),
      PermissionHolders.from(ADMINISTRATOR).orOwner().inOldCommands()),
  /** To change a step. */
  CHANGE_STEP(
      PermissionHolders.from(OPERATOR).orOwner().orCoordinator(),
      PermissionHolders.from(OPERATOR).orOwner().inOldCommands()),

  // Crontabs

  /** To read a crontab. */
  READ_CRONTAB(PermissionHolders.from(OPERATOR).orOwner()),

  // The cluster

  /** To see what is hidden, or withheld by PrivateData. */
  SEE_ALL(PermissionHolders.from(OPERATOR)),
  /** To make, change and delete reservations. */
  MANAGE_RESERVATIONS(PermissionHolders.from(OPERATOR)),
  /** To have statistics begin anew. */
  RESET_STATISTICS(PermissionHolders.from(OPERATOR)),
  /** To manage nodes, partitions and the controller, and to tell what slurmdbd has changed. */
  ADMINISTER_CLUSTER(PermissionHolders.from(ADMINISTRATOR)),
  /** To get a token for any user and any lifespan, even if token creation is disabled. */
  CREATE_ANY_TOKEN(PermissionHolders.from(SLURM_USER)),
  /** To speak for a node, and to get the files that only nodes need. */
  ACT_FOR_NODES(
      PermissionHolders.from(SLURM_USER), PermissionHolders.from(ADMINISTRATOR).inOldCommands()),
  /** To say that a step has ended on its nodes. */
  REPORT_STEP(PermissionHolders.from(SLURM_USER).orOwner());

  @SuppressWarnings("ImmutableEnumChecker") // List.of cannot be changed
  private final List<PermissionHolders> terms;

  /**
   * @param terms those for later releases after those for all
   */
  Permission(PermissionHolders... terms) {
    this.terms = List.of(terms);
  }

  /**
   * Who has it.
   *
   * @param old whether it is asked for a command of one of the log's formats before 5
   */
  PermissionHolders terms(ClusterConfig config, boolean old) {
    PermissionHolders found = null;
    for (PermissionHolders next : terms) {
      boolean meant = !next.formerly() || old;
      found = meant && next.hold(config) ? next : found;
    }
    return found;
  }
}
