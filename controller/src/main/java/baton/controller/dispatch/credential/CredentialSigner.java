package baton.controller.dispatch.credential;

import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Certifies what users carry to nodes, so that a node knows it for the controller's word. */
@FunctionalInterface
public interface CredentialSigner {
  /**
   * Signs.
   *
   * @param certified the bytes, at most munge's limit
   * @return the signature; empty when there can be none now
   */
  CompletionStage<Optional<String>> sign(Bytes certified);

  /**
   * Signs where nodes are.
   *
   * @param encoded the same as a message body
   */
  default CompletionStage<Optional<String>> signAddresses(List<NodeTarget> nodes, Bytes encoded) {
    return sign(encoded);
  }

  /** The message as it is sent, for a plugin that has its own layout for the credential in it. */
  default Message packed(Message message) {
    return message;
  }
}
