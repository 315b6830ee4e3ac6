package baton.controller.dispatch.credential;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.Step;
import baton.controller.rules.job.HetGroups;
import baton.protocol.buffer.WireWriter;
import baton.protocol.message.Address;
import baton.protocol.message.Identity;
import baton.protocol.message.JobCredential;
import baton.protocol.message.JobCredentialBody;
import baton.protocol.message.MessageType;
import baton.protocol.message.SbcastCredential;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import baton.protocol.type.WireTimes;
import baton.protocol.wire.JobCredentialBodyCodec;
import baton.protocol.wire.SbcastCredentialCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The credentials that users carry to nodes themselves: srun's for its step, sbcast's for its
 * files. Any thread; nothing here blocks.
 */
public final class StepCredentials {
  /** An unsigned string of the layout's end: four bytes of length, all 0. */
  private static final int EMPTY_STRING_BYTES = 4;

  private final PromptIdentities identities;
  private final CredentialSigner signer;

  public StepCredentials(PromptIdentities identities, CredentialSigner signer) {
    this.identities = identities;
    this.signer = signer;
  }

  /**
   * The credential of a step in the release that its nodes are spoken to in.
   *
   * @param addresses of all nodes of the job, or of none
   */
  public CompletionStage<Optional<JobCredential>> ofStep(
      ClusterState state, Job job, Step step, List<Address> addresses, Release release) {
    return identity(job)
        .thenCompose(identity -> {
          JobCredentialBody body =
              Credentials.step(state, job, step, identity, release).toBuilder()
                  .nodeAddresses(addresses)
                  .build();
          Bytes bytes = bytes(out -> JobCredentialBodyCodec.encode(body, out, release));
          return signer
              .sign(bytes)
              .thenApply(signature ->
                  signature.map(
                      text -> JobCredential.builder().body(body).signature(text).build()));
        });
  }

  /**
   * The credential to copy files to nodes of a job.
   *
   * @param stepId the step; the job's next if none is meant
   * @param nodes where to
   */
  public CompletionStage<Optional<SbcastCredential>> ofBroadcast(
      ClusterState state, Job job, long stepId, String nodes, Instant now, Release release) {
    return identity(job)
        .thenApply(owner -> Credentials.asSent(state.config(), owner))
        .thenCompose(identity -> {
          SbcastCredential unsigned =
              SbcastCredential.builder()
                  .stepId(Credentials.step(job, stepId))
                  .identity(identity)
                  .creationTime(now.getEpochSecond())
                  .expirationTime(WireTimes.seconds(job.endTime()))
                  .jobId(job.id())
                  .hetJobId(HetGroups.leaderOf(job))
                  .stepNumber(stepId)
                  .userId(identity.userId())
                  .groupId(identity.groupId())
                  .userName(identity.userName())
                  .groupIds(identity.groupIds())
                  .nodeList(nodes)
                  .build();
          Bytes all = bytes(out -> SbcastCredentialCodec.encode(unsigned, out, release));
          byte[] certified = new byte[all.length() - EMPTY_STRING_BYTES];
          System.arraycopy(all.toByteArray(), 0, certified, 0, certified.length);
          return signer
              .sign(Bytes.owning(certified))
              .thenApply(
                  signature -> signature.map(text -> unsigned.toBuilder().signature(text).build()));
        });
  }

  /** The answer that carries one of these credentials, as it is sent. */
  public Message packed(MessageType type, Object body) {
    return signer.packed(new Message(type, body));
  }

  private CompletionStage<Identity> identity(Job job) {
    return identities.forStep(job.request());
  }

  static Bytes bytes(Consumer<WireWriter> layout) {
    ByteBuf buffer = Unpooled.buffer();
    try {
      layout.accept(new WireWriter(buffer));
      return Bytes.owning(ByteBufUtil.getBytes(buffer));
    } finally {
      buffer.release();
    }
  }
}
