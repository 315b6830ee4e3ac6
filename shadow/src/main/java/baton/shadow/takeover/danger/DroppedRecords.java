package baton.shadow.takeover.danger;

import baton.controller.apply.reservation.NameList;
import baton.controller.conf.NameServiceFailure;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.SystemGroups;
import baton.controller.conf.SystemUsers;
import baton.controller.model.ClusterState;
import baton.controller.model.Parameter;
import baton.controller.model.Reservation;
import baton.controller.rules.AccountingSettings;
import baton.controller.rules.license.ClusterLicenses;
import baton.controller.rules.node.DynamicNodes;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records that slurmctld drops while it loads a state, with no more than a line in its log: jobs
 * and dynamic nodes for which slurm.conf leaves no room, and reservations that name what is gone.
 * Also the accounting records that it would spoil after a restore.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/job_mgr.c, node_mgr.c, reservation.c.
 */
public final class DroppedRecords {
  private static final String LICENSES = "Licenses";

  private DroppedRecords() {}

  /**
   * Finds them.
   *
   * @param conf as slurmctld would read it now
   */
  public static List<Danger> of(ClusterState state, SlurmConf conf) {
    List<Danger> all = new ArrayList<>();
    jobs(state, conf).ifPresent(all::add);
    nodes(state, conf).ifPresent(all::add);
    RestoredRecords.of(state).ifPresent(all::add);
    ClusterState loaded = withLicensesOf(conf, state);
    for (Reservation reservation : state.reservations().values()) {
      try {
        lack(loaded, reservation).map(lack -> deleted(reservation, lack)).ifPresent(all::add);
      } catch (NameServiceFailure silent) {
        danger(
                "slurmctld may delete reservation %s, whose users cannot be looked up: %s"
                    .formatted(reservation.name(), silent.getMessage()),
                "try again when the name service answers")
            .ifPresent(all::add);
        break; // each further question would wait as long
      }
    }
    return all;
  }

  /** The controllers may not have read this slurm.conf. */
  private static ClusterState withLicensesOf(SlurmConf conf, ClusterState state) {
    List<Parameter> parameters = new ArrayList<>(state.config().parameters());
    parameters.removeIf(one -> one.name().equalsIgnoreCase(LICENSES));
    String licenses = conf.values().text(LICENSES, conf.release());
    parameters.add(Parameter.builder().name(LICENSES).value(licenses).build());
    return state.toBuilder()
        .config(state.config().toBuilder().parameters(parameters).build())
        .build();
  }

  private static Optional<Danger> jobs(ClusterState state, SlurmConf conf) {
    return state.jobCount() < conf.maxJobCount()
        ? Optional.empty()
        : danger(
            "slurmctld would lose jobs: there are %d, and MaxJobCount is %d"
                .formatted(state.jobCount(), conf.maxJobCount()),
            "raise MaxJobCount in slurm.conf");
  }

  private static Optional<Danger> nodes(ClusterState state, SlurmConf conf) {
    long dynamic =
        state.nodes().values().stream()
            .filter(node -> DynamicNodes.isDynamic(node.definition()))
            .count();
    long needed = conf.nodes().size() + dynamic;
    long most = conf.values().number("MaxNodeCount", conf.release());
    return dynamic == 0 || (most != NoVal.NO_VAL && needed <= most)
        ? Optional.empty()
        : danger(
            "slurmctld would lose dynamic nodes, and end their jobs: MaxNodeCount is too low",
            "set MaxNodeCount=" + needed + " or more in slurm.conf");
  }

  private static Optional<String> lack(ClusterState state, Reservation reservation) {
    String licenses = reservation.licenses();
    if (licenses != null && ClusterLicenses.asked(state, licenses, true).isEmpty()) {
      return Optional.of("the licenses " + licenses);
    }
    List<String> users = NameList.names(reservation.users());
    if (!users.isEmpty() && new SystemUsers().uids(users).isEmpty()) {
      return Optional.of("the users " + reservation.users() + " (by this host's name service)");
    }
    List<String> groups = NameList.names(reservation.groups());
    if (!groups.isEmpty() && new SystemGroups().members(groups).isEmpty()) {
      return Optional.of("members of " + reservation.groups() + " (by this host's name service)");
    }
    if (!AccountingSettings.enforcesAssociations(state.config())) {
      return Optional.empty();
    }
    return NameList.names(reservation.accounts()).stream()
        .filter(account ->
            state.accounting().associations().values().stream()
                .noneMatch(known -> account.equalsIgnoreCase(known.account())))
        .findFirst()
        .map(account -> "account " + account);
  }

  private static Danger deleted(Reservation reservation, String lack) {
    return new Danger(
        List.of(),
        "slurmctld would delete reservation %s: the cluster does not have %s any more"
            .formatted(reservation.name(), lack),
        "put that back, or change or delete the reservation with scontrol");
  }

  private static Optional<Danger> danger(String reason, String remedy) {
    return Optional.of(new Danger(List.of(), reason, remedy));
  }
}
