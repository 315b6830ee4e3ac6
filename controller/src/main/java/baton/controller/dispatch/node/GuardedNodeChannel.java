package baton.controller.dispatch.node;

import baton.controller.dispatch.effect.SingleOutcome;
import baton.controller.fault.Quarantine;
import baton.protocol.error.SlurmError;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendFailure;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A channel that never throws, and tells one outcome of each message whatever goes wrong: a node
 * whose outcome is never told would count as busy for ever. Where sending throws, nobody knows
 * whether the message arrived.
 */
public final class GuardedNodeChannel implements NodeChannel {
  public static final SendFailure CREDENTIAL_REJECTED =
      new SendFailure(
          SendFailure.Reason.CLOSED,
          "slurmd rejected the credential: check its munged, munge key and clock");

  private final NodeChannel channel;
  private final Quarantine quarantine;

  public GuardedNodeChannel(NodeChannel channel, Quarantine quarantine) {
    this.channel = channel;
    this.quarantine = quarantine;
  }

  @Override
  public void send(NodeTarget node, Message message, BiConsumer<NodeTarget, SendOutcome> told) {
    SingleOutcome<SendOutcome> once =
        new SingleOutcome<>(outcome -> told.accept(node, authenticated(outcome)));
    try {
      channel.send(node, message, (same, outcome) -> once.accept(outcome));
    } catch (RuntimeException | StackOverflowError thrown) {
      once.accept(failure(message, thrown));
    }
  }

  @Override
  public void sendToAll(
      List<NodeTarget> nodes, Message message, BiConsumer<NodeTarget, SendOutcome> each) {
    Map<String, SingleOutcome<SendOutcome>> open = new HashMap<>();
    for (NodeTarget node : nodes) {
      open.put(
          node.name(), new SingleOutcome<>(outcome -> each.accept(node, authenticated(outcome))));
    }
    try {
      channel.sendToAll(nodes, message, (node, outcome) -> open.get(node.name()).accept(outcome));
    } catch (RuntimeException | StackOverflowError thrown) {
      SendFailure failure = failure(message, thrown);
      open.values().forEach(once -> once.accept(failure));
    }
  }

  /**
   * If slurmd cannot verify a credential, older releases close the connection and newer ones answer
   * with an error. Taken as a reply, that error would fail every job sent to the node.
   */
  private static SendOutcome authenticated(SendOutcome outcome) {
    return outcome instanceof Replied reply
            && reply.returnCode().orElse(0)
                == SlurmError.SLURM_PROTOCOL_AUTHENTICATION_ERROR.wireNumber()
        ? CREDENTIAL_REJECTED
        : outcome;
  }

  private SendFailure failure(Message message, Throwable thrown) {
    quarantine.failed("sending", message.type(), null, thrown);
    return new SendFailure(SendFailure.Reason.CLOSED, "sending failed: " + thrown);
  }
}
