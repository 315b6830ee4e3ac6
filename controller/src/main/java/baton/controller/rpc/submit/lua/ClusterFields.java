package baton.controller.rpc.submit.lua;

import baton.controller.lua.LuaFields;
import baton.controller.model.ClusterState;
import baton.controller.model.Reservation;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.rules.accounting.ReservedAssociations;
import baton.protocol.message.PartitionInfo;
import baton.protocol.message.ReservationInfo;
import baton.protocol.type.Behaviour;

/** The fields of the entries of {@code part_list} and {@code slurm.reservations}. */
final class ClusterFields {
  static final LuaFields<PartitionInfo> PARTITION =
      new LuaFields<PartitionInfo>()
          .add("allow_accounts", PartitionInfo::allowAccounts)
          .add("allow_alloc_nodes", PartitionInfo::allowAllocNodes)
          .add("allow_groups", PartitionInfo::allowGroups)
          .add("allow_qos", PartitionInfo::allowQos)
          .add("alternate", PartitionInfo::alternate)
          .add("billing_weights_str", PartitionInfo::billingWeights)
          .add("default_time", PartitionInfo::defaultTime)
          .add("deny_accounts", PartitionInfo::denyAccounts)
          .add("deny_qos", PartitionInfo::denyQos)
          .add("flags", PartitionInfo::flags)
          .add("max_cpus_per_node", PartitionInfo::maxCpusPerNode)
          .add("max_cpus_per_socket", PartitionInfo::maxCpusPerSocket)
          .add("max_nodes", PartitionInfo::maxNodes)
          .add("max_nodes_orig", PartitionInfo::maxNodes)
          .add("max_oversubscribe", PartitionInfo::maxShare)
          .add("max_share", PartitionInfo::maxShare)
          .add("max_time", PartitionInfo::maxTime)
          .add("min_nodes", PartitionInfo::minNodes)
          .add("min_nodes_orig", PartitionInfo::minNodes)
          .add("name", PartitionInfo::name)
          .add("nodes", PartitionInfo::nodes)
          .add("priority_job_factor", PartitionInfo::priorityJobFactor)
          .add("priority_tier", PartitionInfo::priorityTier)
          .add("qos", PartitionInfo::qos)
          .add("state_up", PartitionInfo::stateUp)
          .add("total_cpus", PartitionInfo::totalCpus)
          .add("total_nodes", PartitionInfo::totalNodes)
          .add("def_mem_per_cpu", part -> LuaFields.perCpu(part.defaultMemoryPerCpu()))
          .add("def_mem_per_node", part -> LuaFields.perNode(part.defaultMemoryPerCpu()))
          .add("flag_default", part -> PartitionFlag.DEFAULT.isIn(part.flags()) ? 1 : 0)
          .add("max_mem_per_cpu", part -> LuaFields.perCpu(part.maxMemoryPerCpu()))
          .add("max_mem_per_node", part -> LuaFields.perNode(part.maxMemoryPerCpu()))
          .only(Behaviour.LUA_HAS_COMMENTS_AND_CONTEXTS, "max_cpus_per_socket");

  static final LuaFields<Reserved> RESERVATION =
      new LuaFields<Reserved>()
          .add("accounts", resv -> resv.shown().accounts())
          .add("end_time", resv -> resv.shown().endTime())
          .add("features", resv -> resv.shown().features())
          .add("flags", resv -> resv.shown().flags())
          .add("licenses", resv -> resv.shown().licenses())
          .add("node_cnt", resv -> resv.shown().nodeCount())
          .add("node_list", resv -> resv.shown().nodeList())
          .add("partition", resv -> resv.shown().partition())
          .add("start_time", resv -> resv.shown().startTime())
          .add("users", resv -> resv.shown().users())
          .add("assoc_list", resv -> ReservedAssociations.text(resv.state(), resv.stored()))
          .add("duration", resv -> resv.stored().durationMinutes())
          .add("flags_set_node", resv -> resv.stored().begun())
          .add("full_nodes", resv -> resv.stored().cores().isEmpty());

  /** A reservation, as it is stored and as clients see it. */
  record Reserved(ClusterState state, Reservation stored, ReservationInfo shown) {}

  private ClusterFields() {}
}
