package baton.controller.auth.plugin;

import baton.controller.dispatch.credential.CredentialSigner;
import baton.protocol.auth.MungeDecoded;
import baton.protocol.auth.MungePool;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.type.Bytes;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** cred/munge. */
record MungeSigner(MungePool munge, Supplier<Uid> slurmdUser) implements CredentialSigner {
  @Override
  public CompletionStage<Optional<String>> sign(Bytes certified) {
    return encode(certified, slurmdUser.get().value());
  }

  /** For any reader: unlike a step's credential, the client decodes this one itself. */
  @Override
  public CompletionStage<Optional<String>> signAddresses(List<NodeTarget> nodes, Bytes encoded) {
    return encode(encoded, MungeDecoded.ANYONE);
  }

  private CompletionStage<Optional<String>> encode(Bytes certified, long reader) {
    return munge
        .encode(certified, reader)
        .thenApply(made -> made.succeeded() ? Optional.of(made.credential()) : Optional.empty());
  }
}
