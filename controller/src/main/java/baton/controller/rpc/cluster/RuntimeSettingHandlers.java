package baton.controller.rpc.cluster;

import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.handler.TunedSetting;
import baton.controller.rules.access.Permission;
import baton.protocol.error.SlurmError;
import baton.protocol.message.FairShareDampeningRequest;
import baton.protocol.message.MessageType;
import baton.protocol.message.SetDebugFlagsRequest;
import baton.protocol.message.SetDebugLevelRequest;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import java.util.function.Function;

/**
 * Settings that {@code scontrol} changes until slurm.conf is read again: setdebug, setdebugflags,
 * schedloglevel, fsdampeningfactor. For administrators; others get EACCES.
 */
public final class RuntimeSettingHandlers {
  /** The most that a level can be: slurm's debug5. */
  private static final long MOST = 9;

  private final RpcContext context;

  public RuntimeSettingHandlers(RpcContext context) {
    this.context = context;
  }

  public void register(HandlerTable.Builder table) {
    on(
        table,
        MessageType.REQUEST_SET_DEBUG_LEVEL,
        request -> {
          long level = ((SetDebugLevelRequest) request.body()).level();
          context.configuration().tuned(new TunedSetting.DebugLevel((int) Math.min(level, MOST)));
          return SlurmError.SLURM_SUCCESS;
        });
    on(
        table,
        MessageType.REQUEST_SET_DEBUG_FLAGS,
        request -> {
          SetDebugFlagsRequest asked = (SetDebugFlagsRequest) request.body();
          context
              .configuration()
              .tuned(new TunedSetting.DebugFlags(asked.flagsToSet(), asked.flagsToClear()));
          return SlurmError.SLURM_SUCCESS;
        });
    on(
        table,
        MessageType.REQUEST_SET_FS_DAMPENING_FACTOR,
        request -> {
          int factor = ((FairShareDampeningRequest) request.body()).dampeningFactor();
          context.configuration().tuned(new TunedSetting.FairShareDampening(factor));
          return SlurmError.SLURM_SUCCESS;
        });
    // There is no log of its own for scheduling, as on a cluster without SlurmSchedLogFile.
    on(table, MessageType.REQUEST_SET_SCHEDLOG_LEVEL, request -> SlurmError.ESLURM_DISABLED);
  }

  private void on(
      HandlerTable.Builder table, MessageType type, Function<Request, SlurmError> change) {
    table.atOnce(
        type,
        request -> {
          boolean may = context.access(request).may(Permission.ADMINISTER_CLUSTER);
          SlurmError outcome = may ? change.apply(request) : SlurmError.EACCES;
          return Answer.returnCode(outcome);
        });
  }
}
