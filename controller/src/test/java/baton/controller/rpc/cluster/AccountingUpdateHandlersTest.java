package baton.controller.rpc.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.clock.TimeSource;
import baton.controller.command.ForgetUsage;
import baton.controller.fault.Quarantine;
import baton.controller.fault.RecordingFaultHandler;
import baton.controller.journal.ClusterClock;
import baton.controller.model.ClusterState;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.rpc.handler.Gate;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RpcContext;
import baton.protocol.auth.Caller;
import baton.protocol.error.SlurmError;
import baton.protocol.message.AccountingUpdate;
import baton.protocol.message.AccountingUpdateRequest;
import baton.protocol.message.AssociationRecord;
import baton.protocol.message.MessageType;
import baton.protocol.message.QosRecord;
import baton.protocol.message.QosWithUsage;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What slurmdbd and sacctmgr tell of changes. */
final class AccountingUpdateHandlersTest {
  private static final AccountingUpdate CHANGED_USERS = AccountingUpdate.builder().type(4).build();
  private static final AccountingUpdate RESET_ASSOCIATION =
      AccountingUpdate.builder()
          .type(17)
          .associations(List.of(AssociationRecord.builder().id(7).build()))
          .build();

  private final ClusterState state = Fixture.withNodes(1).state();
  private final List<ForgetUsage> forgotten = new ArrayList<>();
  private int read;
  private int registrations;

  private void push(Release release, AccountingUpdate... updates) throws Exception {
    assertEquals(Answer.success(), push(release, Uid.ROOT, updates));
  }

  private Answer push(Release release, Uid uid, AccountingUpdate... updates) throws Exception {
    return handle(request(release, uid, updates));
  }

  private Answer handle(Request request) throws Exception {
    Quarantine quarantine = new Quarantine(new RecordingFaultHandler(), System::nanoTime);
    RpcContext context =
        new RpcContext(
            command -> {
              forgotten.add((ForgetUsage) command);
              return CompletableFuture.completedStage(Reply.ACCEPTED);
            },
            () -> state,
            id -> Optional.empty(),
            null,
            null,
            null,
            new ClusterClock(TimeSource.system()),
            quarantine);
    HandlerTable.Builder table = HandlerTable.builder();
    new AccountingUpdateHandlers(
            context,
            told -> {
              read++;
              return CompletableFuture.completedStage(null);
            },
            () -> registrations++)
        .register(table);
    return table.build(Gate.OPEN, quarantine).handle(request).toCompletableFuture().get();
  }

  private static Request request(Release release, Uid uid, AccountingUpdate... updates) {
    return request(
        release,
        uid,
        MessageType.ACCOUNTING_UPDATE_MSG,
        AccountingUpdateRequest.builder().updates(List.of(updates)).build());
  }

  private static Request request(Release release, Uid uid, MessageType type, Object body) {
    return new Request(
        release,
        type,
        body,
        new Caller(uid, Gid.of(0), Optional.empty()),
        new InetSocketAddress(0),
        Optional.empty(),
        0);
  }

  /** As slurmctld says it to anybody but administrators. */
  @Test
  void nobodyElseTellsWhatSlurmdbdKeeps() throws Exception {
    assertEquals(
        Answer.returnCode(SlurmError.EACCES),
        push(Release.V22_05, Uid.of(2001), RESET_ASSOCIATION));
    assertEquals(List.of(), forgotten);
  }

  @Test
  void whatSlurmdbdKeepsIsReadFromThere() throws Exception {
    push(Release.V22_05, CHANGED_USERS);
    assertEquals(1, read);
    assertEquals(List.of(), forgotten);
  }

  @Test
  void onlyAnAdministratorsRequestCausesARegistration() throws Exception {
    MessageType type = MessageType.ACCOUNTING_REGISTER_CTLD;
    push(Release.V22_05, CHANGED_USERS);
    handle(request(Release.V22_05, Uid.of(2001), type, null));
    assertEquals(0, registrations);
    handle(request(Release.V22_05, Uid.ROOT, type, null));
    assertEquals(1, registrations);
  }

  /** slurmdbd keeps nothing of it: the message is all there is. */
  @Test
  void usageIsResetAtOnce() throws Exception {
    push(Release.V22_05, RESET_ASSOCIATION);
    assertEquals(0, read);
    assertEquals(List.of(AssociationId.of(7)), forgotten.get(0).associations());
    QosRecord normal = QosRecord.builder().id(2).build();
    push(Release.V22_05, AccountingUpdate.builder().type(21).qos(List.of(normal)).build());
    assertEquals(List.of(QosId.of(2)), forgotten.get(1).qos());
    QosWithUsage used = QosWithUsage.builder().record(normal).build();
    push(Release.V24_11, AccountingUpdate.builder().type(21).qosUsage(List.of(used)).build());
    assertEquals(List.of(QosId.of(2)), forgotten.get(2).qos());
    push(Release.V24_11, CHANGED_USERS, RESET_ASSOCIATION);
    assertEquals(1, read);
    assertEquals(4, forgotten.size());
  }

  @Test
  void aValueForRawUsageResetsNothing() throws Exception {
    QosWithUsage set =
        QosWithUsage.builder()
            .record(QosRecord.builder().id(2).build())
            .usageRaw("5000.000000")
            .build();
    push(Release.V24_11, AccountingUpdate.builder().type(21).qosUsage(List.of(set)).build());
    assertEquals(List.of(), forgotten.get(0).qos());
    assertEquals(5000, forgotten.get(0).rawUsage().get(0).usage().billedSeconds());
  }
}
