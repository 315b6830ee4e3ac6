package baton.controller.rpc.cluster;

import baton.controller.command.ForgetUsage;
import baton.controller.model.Format;
import baton.controller.model.QosUsage;
import baton.controller.model.Usage;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rules.access.Permission;
import baton.protocol.error.SlurmError;
import baton.protocol.message.AccountingUpdate;
import baton.protocol.message.AccountingUpdateRequest;
import baton.protocol.message.MessageType;
import baton.protocol.message.PersistInitRequest;
import baton.protocol.message.PersistReturnCode;
import baton.protocol.message.QosWithUsage;
import baton.protocol.message.ReturnCode;
import baton.protocol.net.frame.Message;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Release;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * slurmdbd tells that something was changed there. That is read from slurmdbd anew, so that the
 * order in which such messages come does not matter, nor whether one is lost. sacctmgr waits for
 * the answer, which comes when the change counts here: a job may name a new account at once.
 */
public final class AccountingUpdateHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(AccountingUpdateHandlers.class);
  private static final int ACCOUNTING_UPDATES = 5;

  /** Kinds of changes that slurmdbd keeps nothing of. */
  private static final int ASSOCIATIONS_USED_NOTHING = 17;

  private static final int QOS_USED_NOTHING = 21;

  private final RpcContext context;
  private final Function<List<AccountingUpdate>, CompletionStage<Void>> listsChanged;
  private final Runnable registrationRequested;

  /**
   * @param listsChanged has what was changed read, or all if it is told of nothing, and tells when
   *     that counts
   * @param registrationRequested makes the controller register with a slurmdbd that has started
   */
  public AccountingUpdateHandlers(
      RpcContext context,
      Function<List<AccountingUpdate>, CompletionStage<Void>> listsChanged,
      Runnable registrationRequested) {
    this.context = context;
    this.listsChanged = listsChanged;
    this.registrationRequested = registrationRequested;
  }

  /** Adds the handlers to a table. */
  public void register(HandlerTable.Builder table) {
    table
        .on(MessageType.ACCOUNTING_UPDATE_MSG, this::pushed)
        .on(MessageType.ACCOUNTING_REGISTER_CTLD, this::pushed)
        .on(MessageType.REQUEST_PERSIST_INIT, this::opened);
  }

  private CompletionStage<Answer> pushed(Request request) {
    if (!context.access(request).may(Permission.ADMINISTER_CLUSTER)) {
      return Replies.refusedNow(SlurmError.EACCES);
    }
    return take(request.body()).thenApply(counted -> Answer.success());
  }

  /** Usage that is reset is told here alone; all else is read from slurmdbd. */
  private CompletionStage<Void> take(Object body) {
    if (!(body instanceof AccountingUpdateRequest told)) {
      registrationRequested.run();
      return listsChanged.apply(List.of());
    }
    List<AssociationId> associations = new ArrayList<>();
    List<QosId> qos = new ArrayList<>();
    List<QosUsage> rawUsage = new ArrayList<>();
    boolean isKept = false;
    for (AccountingUpdate one : told.updates()) {
      switch (one.type()) {
        case ASSOCIATIONS_USED_NOTHING ->
            each(one.associations()).forEach(used -> associations.add(AssociationId.of(used.id())));
        case QOS_USED_NOTHING -> {
          each(one.qos()).forEach(used -> qos.add(QosId.of(used.id())));
          for (QosWithUsage used : each(one.qosUsage())) {
            QosId id = QosId.of(used.record().id());
            double value = rawUsage(used);
            if (value > 0) {
              rawUsage.add(
                  QosUsage.builder()
                      .qos(id)
                      .usage(Usage.builder().billedSeconds(value).build())
                      .build());
            } else {
              qos.add(id);
            }
          }
        }
        default -> isKept = true;
      }
    }
    CompletionStage<Void> done =
        isKept ? listsChanged.apply(told.updates()) : CompletableFuture.completedStage(null);
    if (associations.isEmpty() && qos.isEmpty() && rawUsage.isEmpty()) {
      return done;
    }
    if (!context.snapshots().current().facts().format().atLeast(Format.V5)) {
      LOG.warn("Usage cannot be reset while a controller of an earlier version runs");
      return done;
    }
    ForgetUsage command =
        ForgetUsage.builder()
            .time(context.now())
            .associations(associations)
            .qos(qos)
            .rawUsage(rawUsage)
            .build();
    return done.thenCompose(kept -> context.commands().submit(command)).thenAccept(reply -> {});
  }

  /** The value that sacctmgr was given; 0 for what is no finite number. */
  private static double rawUsage(QosWithUsage told) {
    try {
      double value = told.usageRaw() == null ? 0 : Double.parseDouble(told.usageRaw());
      return Double.isFinite(value) ? value : 0;
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  private static <T> List<T> each(List<T> told) {
    return told == null ? List.of() : told;
  }

  private CompletionStage<Answer> opened(Request request) {
    PersistInitRequest asked = (PersistInitRequest) request.body();
    Release release = request.release();
    if (!context.access(request).may(Permission.ACT_FOR_NODES)
        || asked.persistType() != ACCOUNTING_UPDATES) {
      return Replies.refusedNow(SlurmError.ESLURM_ACCESS_DENIED);
    }
    return Replies.now(
        Answer.opened(
            returnCode(SlurmError.SLURM_SUCCESS, release.protocolVersion()),
            message -> next(message, release)));
  }

  private CompletionStage<Message> next(Message message, Release release) {
    int about = message.type().number(release);
    return message.type() == MessageType.ACCOUNTING_UPDATE_MSG
        ? take(message.body())
            .thenApply(counted -> new Message(MessageType.RESPONSE_SLURM_RC, ReturnCode.DEFAULT))
        : CompletableFuture.completedStage(returnCode(SlurmError.EINVAL, about));
  }

  private static Message returnCode(SlurmError error, int about) {
    return new Message(
        MessageType.PERSIST_RC,
        PersistReturnCode.builder().returnCode(error.number()).returnInfo(about).build());
  }
}
