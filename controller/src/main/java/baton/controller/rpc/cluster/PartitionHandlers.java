package baton.controller.rpc.cluster;

import baton.controller.command.DeletePartition;
import baton.controller.command.PartitionChanges;
import baton.controller.command.UpdatePartition;
import baton.controller.conf.GroupMembers;
import baton.controller.model.ClusterState;
import baton.controller.model.PartitionName;
import baton.controller.model.flag.MemoryFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.access.Permission;
import baton.protocol.error.SlurmError;
import baton.protocol.message.DeletePartitionRequest;
import baton.protocol.message.MessageType;
import baton.protocol.message.UpdatePartitionRequest;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Making, changing and deleting partitions: for SlurmUser and root. */
public final class PartitionHandlers {
  private static final long SETTABLE = 0xff;
  private static final int CLEAR_SHIFT = 8;

  private final RpcContext context;

  public PartitionHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_UPDATE_PARTITION, request -> change(request, false));
    table.on(MessageType.REQUEST_CREATE_PARTITION, request -> change(request, true));
    table.on(MessageType.REQUEST_DELETE_PARTITION, this::delete);
  }

  private CompletionStage<Answer> change(Request request, boolean create) {
    UpdatePartitionRequest asked = (UpdatePartitionRequest) request.body();
    ClusterState state = context.snapshots().current();
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (asked.name() == null || asked.name().isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_PARTITION_NAME);
    }
    return withGroups(asked, state)
        .thenCompose(changes -> {
          UpdatePartition command =
              UpdatePartition.builder()
                  .time(context.now())
                  .caller(RequestAuthorization.caller(request, state))
                  .create(create)
                  .changes(changes.build())
                  .build();
          return context.commands().submit(command);
        })
        .thenApply(Replies::done);
  }

  /** What is asked for, with whom its AllowGroups lets in on this host. */
  private CompletionStage<PartitionChanges.Builder> withGroups(
      UpdatePartitionRequest asked, ClusterState state) {
    if (asked.allowGroups() == null || isAll(asked.allowGroups())) {
      return CompletableFuture.completedStage(changes(asked));
    }
    List<String> groups = List.of(asked.allowGroups().split(",", -1));
    return context
        .identities()
        .members(groups)
        .thenCombine(
            context.identities().groupIds(groups),
            (members, ids) ->
                changes(asked)
                    .allowUids(GroupMembers.ofPartition(members, state.config().slurmUserUid()))
                    .allowGids(Longs.copyOf(ids)));
  }

  private CompletionStage<Answer> delete(Request request) {
    DeletePartitionRequest asked = (DeletePartitionRequest) request.body();
    ClusterState state = context.snapshots().current();
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.ESLURM_USER_ID_MISSING);
    }
    if (asked.name() == null || asked.name().isEmpty()) {
      return Replies.refusedNow(SlurmError.ESLURM_INVALID_PARTITION_NAME);
    }
    DeletePartition command =
        DeletePartition.builder()
            .time(context.now())
            .caller(RequestAuthorization.caller(request, state))
            .name(PartitionName.of(asked.name()))
            .build();
    return context.commands().submit(command).thenApply(Replies::done);
  }

  private static boolean isAll(String list) {
    return list.isEmpty() || list.equalsIgnoreCase("ALL");
  }

  private static PartitionChanges.Builder changes(UpdatePartitionRequest asked) {
    PartitionChanges.Builder changes =
        PartitionChanges.builder()
            .name(PartitionName.of(asked.name()))
            .nodes(asked.nodes())
            .allocNodes(asked.allowAllocNodes())
            .allowAccounts(asked.allowAccounts())
            .allowGroups(asked.allowGroups())
            .allowQos(asked.allowQos())
            .denyAccounts(asked.denyAccounts())
            .denyQos(asked.denyQos())
            .qos(asked.qos())
            .alternate(asked.alternate())
            .topology(asked.topologyName())
            .billingWeights(asked.billingWeights())
            .cpuBind(asked.cpuBind())
            .jobDefaults(asked.jobDefaults())
            .flagsSet(
                (asked.flags() & SETTABLE)
                    | (asked.flags() & PartitionFlag.EXCLUSIVE_TOPOLOGY.bit()))
            .flagsClear(
                ((asked.flags() >> CLEAR_SHIFT) & SETTABLE)
                    | ((asked.flags() & PartitionFlag.CLEAR_EXCLUSIVE_TOPOLOGY.bit()) >> 1))
            .stateUp(asked.stateUp());
    limits(asked, changes);
    if (asked.defaultMemoryPerCpu() != NoVal.NO_VAL64) {
      changes
          .defaultMemoryMiB(asked.defaultMemoryPerCpu() & ~MemoryFlag.PER_CPU)
          .defaultMemoryPerCpu((asked.defaultMemoryPerCpu() & MemoryFlag.PER_CPU) != 0);
    }
    if (asked.maxMemoryPerCpu() != NoVal.NO_VAL64) {
      changes
          .maxMemoryMiB(asked.maxMemoryPerCpu() & ~MemoryFlag.PER_CPU)
          .maxMemoryPerCpu((asked.maxMemoryPerCpu() & MemoryFlag.PER_CPU) != 0);
    }
    return changes;
  }

  private static void limits(UpdatePartitionRequest asked, PartitionChanges.Builder changes) {
    changes
        .defaultTimeMinutes(asked.defaultTime())
        .maxTimeMinutes(asked.maxTime())
        .maxCpusPerNode(asked.maxCpusPerNode())
        .maxCpusPerSocket(asked.maxCpusPerSocket())
        .minNodes(asked.minNodes())
        .maxNodes(asked.maxNodes())
        .graceTimeSeconds(asked.graceTime())
        .overTimeLimitMinutes(asked.overTimeLimit())
        .preemptMode(asked.preemptMode())
        .priorityJobFactor(asked.priorityJobFactor())
        .priorityTier(asked.priorityTier())
        .maxShare(asked.maxShare());
  }
}
