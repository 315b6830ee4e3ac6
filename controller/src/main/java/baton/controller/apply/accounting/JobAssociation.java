package baton.controller.apply.accounting;

import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.JobRequest;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.model.Wckey;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.flag.QosFlag;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.limit.QosOrder;
import baton.controller.rules.tres.QosTresLimit;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Optional;

/**
 * For whom a job counts: the association, QOS and wckey that follow from what was asked for, or why
 * the job is refused.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, src/common/assoc_mgr.c.
 *
 * @param refusal null if it is not refused
 * @param request with what was left open
 */
public record JobAssociation(
    SlurmError refusal, JobRequest request, AssociationId association, QosId qos) {
  /** QOS of those for whom none is set. */
  private static final String NORMAL = "normal";

  /** In front of a wckey that the job did not ask for. */
  private static final String BY_DEFAULT = "*";

  /**
   * Looks it up.
   *
   * @param partitions those that the job may run in
   * @param operator whether any QOS may be given
   */
  public static JobAssociation of(
      Change change, JobRequest request, List<PartitionName> partitions, boolean operator) {
    JobAssociation standing = new JobAssociation(null, request, AssociationId.NONE, QosId.NONE);
    if (!change.follows(AccountingRule.SLURMDBD_IS_TOLD)
        || !AccountingSettings.isOn(change.config())) {
      return standing;
    }
    return standing
        .withAssociation(change, partitions.get(0))
        .inAll(change, partitions)
        .withQos(change, operator)
        .withWckey(change);
  }

  /** With the association that the request's account has in a partition. */
  public JobAssociation withAssociation(Change change, PartitionName partition) {
    if (refusal != null) {
      return this;
    }
    Accounting accounting = change.accounting();
    String byDefault =
        change.follows(AccountingRule.DEFAULTS_ARE_ACCOUNTS)
            ? accounting.defaultAccount(request.userId())
            : null;
    boolean open = request.account() == null || request.account().isEmpty();
    Optional<Association> found =
        accounting.association(request.userId(), open ? byDefault : request.account(), partition);
    if (found.isEmpty() && AccountingSettings.enforcesAssociations(change.config())) {
      return refused(SlurmError.ESLURM_INVALID_ACCOUNT, request);
    }
    // who is not to be refused counts for his default account rather than for one that is not his
    Association own =
        found.or(() -> accounting.association(request.userId(), byDefault, partition)).orElse(null);
    return own == null
        ? new JobAssociation(null, request, AssociationId.NONE, qos)
        : new JobAssociation(
            null, request.toBuilder().account(own.account()).build(), own.id(), qos);
  }

  /**
   * Refused unless the association is the job's in each of these partitions: it keeps that one
   * wherever it starts, and would escape the limits of the others, or run where it has none.
   */
  public JobAssociation inAll(Change change, List<PartitionName> partitions) {
    Accounting accounting = change.accounting();
    Association own = accounting.associations().get(association).orElse(null);
    if (own == null
        || partitions.size() < 2
        || !change.follows(SubmissionRule.PARTITIONS_ADMIT_ALIKE)) {
      return this;
    }
    for (PartitionName name : partitions) {
      Optional<Association> there = accounting.association(request.userId(), own.account(), name);
      if (there.isEmpty() || !there.get().id().equals(association)) {
        return refused(SlurmError.ESLURM_PARTITION_ASSOC, request);
      }
    }
    return this;
  }

  /**
   * With the QOS that the request names, or else the default of the association.
   *
   * @param operator whether any QOS may be given
   */
  public JobAssociation withQos(Change change, boolean operator) {
    if (refusal != null) {
      return this;
    }
    Accounting accounting = change.accounting();
    Association own = accounting.associations().get(association).orElse(null);
    boolean chooses = JobQos.isList(request.qos()) && mayChoose(change);
    List<Qos> named =
        chooses
            ? JobQos.listed(accounting, request.qos())
            : qos(change, request.qos(), own).stream().toList();
    boolean enforced = AccountingSettings.enforcesQos(change.config());
    boolean asked = request.qos() != null && !request.qos().isEmpty();
    boolean unknown = chooses ? named.size() < 2 : named.isEmpty() && asked && enforced;
    boolean denied = enforced && own != null && !operator && !areAllowed(own, named);
    if (unknown || denied || named.stream().anyMatch(one -> isForOthers(change, one, request))) {
      return refused(SlurmError.ESLURM_INVALID_QOS, request);
    }
    return new JobAssociation(
        null, request, association, named.isEmpty() ? QosId.NONE : named.get(0).id());
  }

  /** With the wckey that the request names, or else the user's default. */
  public JobAssociation withWckey(Change change) {
    boolean needed =
        AccountingSettings.enforcesWckeys(change.config())
            && change.follows(AccountingRule.ENFORCED_WCKEYS_ARE_NEEDED);
    if (refusal != null || !(needed || AccountingSettings.tracksWckeys(change.config()))) {
      return this;
    }
    Optional<String> wckey = wckey(change.accounting(), request, needed);
    if (wckey.isEmpty() && AccountingSettings.enforcesWckeys(change.config())) {
      return refused(SlurmError.ESLURM_INVALID_WCKEY, request);
    }
    JobRequest full = request.toBuilder().wckey(wckey.orElse(request.wckey())).build();
    return new JobAssociation(null, full, association, qos);
  }

  /** Refused if the QOS is for reservations and the request has none. */
  public JobAssociation keepingQos(Change change) {
    Qos own = change.accounting().qos().get(qos).orElse(null);
    return own != null && isForOthers(change, own, request)
        ? refused(SlurmError.ESLURM_INVALID_QOS, request)
        : this;
  }

  private static boolean mayChoose(Change change) {
    return change.follows(AccountingRule.JOBS_MAY_CHOOSE_QOS)
        && Behaviour.JOBS_MAY_CHOOSE_QOS.in(EmulatedRelease.of(change.config()));
  }

  private static boolean areAllowed(Association association, List<Qos> qos) {
    return !qos.isEmpty() && qos.stream().map(Qos::id).allMatch(association.qos()::contains);
  }

  /**
   * True for a QOS of reservations where there is none, and one that is measured by a partition.
   */
  private static boolean isForOthers(Change change, Qos qos, JobRequest request) {
    boolean reserved = request.reservation() != null && !request.reservation().isEmpty();
    if (QosFlag.REQUIRES_RESERVATION.isIn(qos.flags()) && !reserved) {
      return true;
    }
    return QosTresLimit.hasRelativeFlag(qos)
        && change.partitions().values().stream()
            .anyMatch(one -> QosOrder.isOf(change.state(), one, qos));
  }

  private static JobAssociation refused(SlurmError refusal, JobRequest request) {
    return new JobAssociation(refusal, request, AssociationId.NONE, QosId.NONE);
  }

  private static Optional<Qos> qos(Change change, String asked, Association association) {
    Accounting accounting = change.accounting();
    if (asked != null && !asked.isEmpty()) {
      return accounting.qos(asked);
    }
    boolean checked = change.follows(AccountingRule.DEFAULT_QOS_IS_AN_ALLOWED_ONE);
    if (association != null
        && isSet(association.defaultQos())
        && (!checked || association.qos().contains(association.defaultQos()))) {
      return accounting.qos().get(association.defaultQos());
    }
    if (association != null && association.qos().size() == 1) {
      return accounting.qos().get(association.qos().get(0));
    }
    QosId ofRoot = checked ? defaultOfRoot(accounting) : QosId.NONE;
    return isSet(ofRoot) ? accounting.qos().get(ofRoot) : accounting.qos(NORMAL);
  }

  private static QosId defaultOfRoot(Accounting accounting) {
    // slurmdbd makes the root with the cluster, so it comes first
    return accounting.associations().values().stream()
        .limit(1)
        .filter(one -> accounting.above(one) == null && one.user() == null)
        .map(Association::defaultQos)
        .findFirst()
        .orElse(QosId.NONE);
  }

  private static boolean isSet(QosId qos) {
    return qos.value() != 0 && qos.value() != NoVal.NO_VAL && qos.value() != NoVal.INFINITE;
  }

  private static Optional<String> wckey(Accounting accounting, JobRequest request, boolean needed) {
    String asked = request.wckey();
    boolean open = asked == null || asked.isEmpty();
    Uid user = request.userId();
    for (Wckey one : accounting.wckeys().values()) {
      boolean named = needed ? one.name().equalsIgnoreCase(asked) : one.name().equals(asked);
      if (one.userId().equals(user) && (open ? one.isDefault() : named)) {
        return Optional.of(open ? BY_DEFAULT + one.name() : asked);
      }
    }
    // slurmctld gives every user without a default wckey an empty one when it starts
    return open ? Optional.of(BY_DEFAULT) : Optional.empty();
  }
}
