package baton.controller.apply;

import baton.controller.apply.accounting.DerivedTimeLimits;
import baton.controller.apply.accounting.RelativeQos;
import baton.controller.apply.change.AccountingRule;
import baton.controller.apply.change.Change;
import baton.controller.apply.change.ClusterRule;
import baton.controller.apply.change.NamedNodes;
import baton.controller.apply.change.Reply;
import baton.controller.apply.reservation.PartitionReservations;
import baton.controller.command.PartitionChanges;
import baton.controller.command.UpdatePartition;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.CpuBindFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.access.Permission;
import baton.controller.rules.job.JobDefaults;
import baton.controller.rules.node.NodeSets;
import baton.controller.rules.preemption.PreemptMode;
import baton.controller.rules.priority.BillingWeights;
import baton.controller.rules.tres.QosTresLimit;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Partitions created and changed by hand. */
final class Partitions {

  private Partitions() {}

  static Reply update(Change change, UpdatePartition command) {
    if (!change.access(command.caller()).may(Permission.ADMINISTER_CLUSTER)) {
      return Reply.rejected(SlurmError.ESLURM_USER_ID_MISSING);
    }
    PartitionChanges wanted = command.changes();
    Partition known = change.partition(wanted.name());
    if (wanted.name() == null || command.create() != (known == null)) {
      return Reply.rejected(SlurmError.ESLURM_INVALID_PARTITION_NAME);
    }
    boolean othersMeanwhile =
        wanted.groupsBefore() != null
            && known != null
            && !wanted.groupsBefore().equals(known.allowGroups());
    if (othersMeanwhile) {
      return Reply.ACCEPTED;
    }
    Partition.Builder next =
        known == null ? Partition.builder().name(wanted.name()) : known.toBuilder();
    SlurmError refusal = texts(change, wanted, next);
    if (refusal == null) {
      refusal = nodes(change, wanted, next);
    }
    if (refusal != null) {
      return Reply.rejected(refusal);
    }
    numbers(wanted, next);
    preemptMode(change, wanted, next);
    times(wanted, next);
    long flags = next.build().flags();
    next.flags((flags & ~wanted.flagsClear()) | wanted.flagsSet());
    if (change.follows(ClusterRule.EXCLUSIVE_MODES_REPLACE_EACH_OTHER)
        && Behaviour.PARTITIONS_HAVE_ONE_EXCLUSIVE_MODE.in(EmulatedRelease.of(change.config()))) {
      exclusiveMode(wanted, next);
    }
    if (PartitionFlag.DEFAULT.isIn(wanted.flagsSet())) {
      noOtherDefault(change, wanted.name());
    }
    change.put(next.build());
    if (wanted.qos() != null || wanted.nodes() != null) {
      RelativeQos.partitionChanged(change, known == null ? null : known.qos());
      RelativeQos.partitionChanged(change, wanted.qos());
    }
    DerivedTimeLimits.partitionsChanged(change, known == null ? List.of() : List.of(known));
    PartitionReservations.partitionUpdated(change, wanted);
    return Reply.ACCEPTED;
  }

  private static SlurmError nodes(Change change, PartitionChanges wanted, Partition.Builder next) {
    if (wanted.nodes() == null) {
      return null;
    }
    String typed = wanted.nodes().strip().replaceAll("\\s+", ",");
    Set<NodeName> named = new HashSet<>();
    boolean relative = typed.startsWith("+") || typed.startsWith("-");
    if (relative) {
      named.addAll(next.build().members());
    }
    for (String part : parts(typed)) {
      boolean away = relative && part.startsWith("-");
      boolean sign = relative && (away || part.startsWith("+"));
      List<NodeName> some = nodes(change, sign ? part.substring(1) : part);
      if (some == null) {
        return SlurmError.ESLURM_INVALID_NODE_NAME;
      }
      if (away) {
        some.forEach(named::remove);
      } else {
        named.addAll(some);
      }
    }
    List<NodeName> members = new ArrayList<>(named);
    members.sort((a, b) -> Integer.compare(change.order().indexOf(a), change.order().indexOf(b)));
    HostList hosts = HostList.of(members.stream().map(NodeName::value).toList());
    String ranged =
        (change.follows(ClusterRule.PARTITION_NODES_ARE_SORTED) ? hosts.sorted() : hosts).ranged();
    next.members(members)
        .nodes(ranged.isEmpty() ? null : ranged)
        .nodeSets(!relative && namesSet(change, typed) ? typed : null);
    return null;
  }

  /** Whether nodes that are made later may belong to what was typed. */
  private static boolean namesSet(Change change, String typed) {
    return change.follows(ClusterRule.PARTITIONS_KEEP_TYPED_SETS)
        && (typed.equalsIgnoreCase("ALL")
            || parts(typed).stream()
                .anyMatch(part -> NodeSets.members(change.config(), part).isPresent()));
  }

  /** The parts of a list of nodes between the commas that are not in brackets. */
  private static List<String> parts(String typed) {
    List<String> parts = new ArrayList<>();
    int depth = 0;
    int start = 0;
    for (int i = 0; i <= typed.length(); i++) {
      char here = i == typed.length() ? ',' : typed.charAt(i);
      depth += here == '[' ? 1 : here == ']' ? -1 : 0;
      if (here == ',' && (depth <= 0 || i == typed.length())) {
        if (i > start) {
          parts.add(typed.substring(start, i));
        }
        start = i + 1;
      }
    }
    return parts;
  }

  /** The nodes of a list, which may name sets of them, or all; null if one of them is unknown. */
  private static List<NodeName> nodes(Change change, String list) {
    if (list.equalsIgnoreCase("ALL")) {
      return change.order().names();
    }
    HostList hosts = NamedNodes.hosts(list);
    if (hosts == null) {
      return null;
    }
    List<NodeName> names = new ArrayList<>();
    for (String host : hosts.hosts()) {
      if (change.node(NodeName.of(host)) != null) {
        names.add(NodeName.of(host));
        continue;
      }
      List<NodeName> ofSet = NodeSets.members(change.config(), host).orElse(null);
      if (ofSet == null || !change.follows(ClusterRule.PARTITIONS_ARE_GIVEN_SETS_OF_NODES)) {
        return null;
      }
      names.addAll(ofSet);
    }
    return names;
  }

  private static SlurmError texts(Change change, PartitionChanges wanted, Partition.Builder next) {
    if (wanted.billingWeights() != null
        && !BillingWeights.areValid(
            wanted.billingWeights(),
            change.follows(AccountingRule.COUNTED_RESOURCES_HAVE_WEIGHTS)
                ? change.accounting().tres()
                : List.of(),
            change.follows(AccountingRule.WEIGHTS_MAY_BE_NEGATIVE))) {
      return SlurmError.ESLURM_INVALID_TRES_BILLING_WEIGHTS;
    }
    if (wanted.jobDefaults() != null && JobDefaults.parse(wanted.jobDefaults()).isEmpty()) {
      return SlurmError.ESLURM_INVALID_JOB_DEFAULTS;
    }
    boolean isUnknownQos = isUnknownQos(change, wanted.qos());
    boolean isReported =
        wanted.nodes() == null
            || Behaviour.UNKNOWN_QOS_ARE_REPORTED_BESIDE_NODES.in(
                EmulatedRelease.of(change.config()));
    if ((isUnknownQos && isReported)
        || listsUnknownQos(change, wanted.allowQos())
        || listsUnknownQos(change, wanted.denyQos())) {
      return SlurmError.ESLURM_INVALID_QOS;
    }
    if (isRelativeElsewhere(change, wanted)) {
      return SlurmError.ESLURM_INVALID_RELATIVE_QOS;
    }
    if (wanted.jobDefaults() != null) {
      next.jobDefaults(wanted.jobDefaults().isEmpty() ? null : wanted.jobDefaults());
    }
    set(wanted.allocNodes(), next::allocNodes);
    set(wanted.allowAccounts(), next::allowAccounts);
    set(wanted.allowQos(), next::allowQos);
    setNames(change, wanted.denyAccounts(), next::denyAccounts);
    setNames(change, wanted.denyQos(), next::denyQos);
    setNames(change, isUnknownQos ? null : wanted.qos(), next::qos);
    if (wanted.topology() != null) {
      String name = wanted.topology().isEmpty() ? null : wanted.topology();
      if (change.before().groups().topologies().named(name).isEmpty()) {
        return SlurmError.ESLURM_REQUESTED_TOPO_CONFIG_UNAVAILABLE;
      }
      next.topology(name);
    }
    if (wanted.alternate() != null) {
      boolean none = wanted.alternate().equalsIgnoreCase("NONE") || wanted.alternate().isEmpty();
      next.alternate(none ? null : wanted.alternate());
    }
    set(wanted.billingWeights(), next::billingWeights);
    if (wanted.allowGroups() != null) {
      set(wanted.allowGroups(), next::allowGroups);
      next.allowUids(wanted.allowUids()).allowGids(wanted.allowGids());
    }
    return null;
  }

  /** Without slurmdbd there is no list to look in. */
  private static boolean isUnknownQos(Change change, String name) {
    return name != null
        && !name.isEmpty()
        && change.follows(ClusterRule.PARTITIONS_NEED_A_KNOWN_QOS)
        && !change.accounting().qos().isEmpty()
        && change.accounting().qos(name).isEmpty();
  }

  /** slurmctld does not start if two partitions share a QOS whose limits are percentages. */
  private static boolean isRelativeElsewhere(Change change, PartitionChanges wanted) {
    return wanted.qos() != null
        && change.follows(ClusterRule.RELATIVE_QOS_SERVE_ONE_PARTITION)
        && change.accounting().qos(wanted.qos()).filter(QosTresLimit::hasRelativeFlag).isPresent()
        && change.partitions().values().stream()
            .anyMatch(one ->
                !one.name().equals(wanted.name()) && wanted.qos().equalsIgnoreCase(one.qos()));
  }

  /** Without slurmdbd, every name is unknown. */
  private static boolean listsUnknownQos(Change change, String list) {
    return list != null
        && !list.equalsIgnoreCase("ALL")
        && change.follows(ClusterRule.PARTITIONS_NEED_A_KNOWN_QOS)
        && Behaviour.QOS_LISTS_MUST_BE_KNOWN.in(EmulatedRelease.of(change.config()))
        && Stream.of(list.split(",", -1))
            .anyMatch(name -> !name.isEmpty() && change.accounting().qos(name).isEmpty());
  }

  /** Null leaves a text; ALL or nothing clears it. */
  private static void set(String wanted, Consumer<String> setter) {
    if (wanted != null) {
      setter.accept(wanted.isEmpty() || wanted.equalsIgnoreCase("ALL") ? null : wanted);
    }
  }

  /** The same for a text in which ALL is a name like any other. */
  private static void setNames(Change change, String wanted, Consumer<String> setter) {
    if ("ALL".equalsIgnoreCase(wanted) && change.follows(ClusterRule.ALL_CLEARS_ONLY_ALLOW_LISTS)) {
      setter.accept(wanted);
    } else {
      set(wanted, setter);
    }
  }

  private static void preemptMode(Change change, PartitionChanges wanted, Partition.Builder next) {
    int mode = wanted.preemptMode() & ~PreemptFlag.GANG.bit();
    int flags =
        change.follows(ClusterRule.PARTITIONS_PREEMPT_BY_PRIORITY) ? PreemptFlag.PRIORITY.bit() : 0;
    if ((mode & ~flags) <= PreemptMode.CANCEL.bit()) {
      next.preemptMode(mode);
    }
  }

  private static void numbers(PartitionChanges wanted, Partition.Builder next) {
    set16(wanted.stateUp(), next::stateUp);
    set16(wanted.crType(), next::crType);
    set16(wanted.overTimeLimitMinutes(), next::overTimeLimitMinutes);

    if (wanted.cpuBind() != 0) {
      next.cpuBind(wanted.cpuBind() == CpuBindFlag.OFF.bit() ? 0 : wanted.cpuBind());
    }
    set16(wanted.priorityJobFactor(), next::priorityJobFactor);
    set16(wanted.priorityTier(), next::priorityTier);
    set16(wanted.maxShare(), next::maxShare);
    set32(wanted.maxCpusPerNode(), next::maxCpusPerNode);
    set32(wanted.maxCpusPerSocket(), next::maxCpusPerSocket);
    set32(wanted.minNodes(), next::minNodes);
    set32(wanted.maxNodes(), next::maxNodes);
    set32(wanted.graceTimeSeconds(), next::graceTimeSeconds);
    if (wanted.defaultMemoryMiB() != NoVal.NO_VAL64) {
      next.defaultMemoryMiB(wanted.defaultMemoryMiB())
          .defaultMemoryPerCpu(wanted.defaultMemoryPerCpu());
    }
    if (wanted.maxMemoryMiB() != NoVal.NO_VAL64) {
      next.maxMemoryMiB(wanted.maxMemoryMiB()).maxMemoryPerCpu(wanted.maxMemoryPerCpu());
    }
  }

  /** Exclusive=TOPO implies whole nodes. NO and USER end them, unless OverSubscribe is given. */
  private static void exclusiveMode(PartitionChanges wanted, Partition.Builder next) {
    boolean none =
        PartitionFlag.EXCLUSIVE_USER.isIn(wanted.flagsClear())
            && PartitionFlag.EXCLUSIVE_TOPOLOGY.isIn(wanted.flagsClear());
    if (PartitionFlag.EXCLUSIVE_TOPOLOGY.isIn(wanted.flagsSet())) {
      next.maxShare(0);
    } else if ((none || PartitionFlag.EXCLUSIVE_USER.isIn(wanted.flagsSet()))
        && wanted.maxShare() == NoVal.NO_VAL16
        && next.maxShare() == 0) {
      next.maxShare(1);
    }
  }

  /** A DefaultTime beyond MaxTime is left out, and nobody is told. */
  private static void times(PartitionChanges wanted, Partition.Builder next) {
    set32(wanted.maxTimeMinutes(), next::maxTimeMinutes);
    if (wanted.defaultTimeMinutes() <= next.build().maxTimeMinutes()) {
      set32(wanted.defaultTimeMinutes(), next::defaultTimeMinutes);
    }
  }

  private static void set16(int wanted, IntConsumer setter) {
    if (wanted != NoVal.NO_VAL16) {
      setter.accept(wanted);
    }
  }

  private static void set32(long wanted, LongConsumer setter) {
    if (wanted != NoVal.NO_VAL) {
      setter.accept(wanted);
    }
  }

  private static void noOtherDefault(Change change, PartitionName name) {
    for (Partition other : List.copyOf(change.partitions().values())) {
      if (!other.name().equals(name) && PartitionFlag.DEFAULT.isIn(other.flags())) {
        change.put(other.toBuilder().flags(other.flags() & ~PartitionFlag.DEFAULT.bit()).build());
      }
    }
  }
}
