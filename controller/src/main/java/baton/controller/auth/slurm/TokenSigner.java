package baton.controller.auth.slurm;

import baton.controller.dispatch.credential.AddressCredentials;
import baton.controller.dispatch.credential.CredentialSigner;
import baton.controller.model.job.Sluid;
import baton.protocol.buffer.WireWriter;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.message.Identity;
import baton.protocol.message.JobCredential;
import baton.protocol.message.JobCredentialBody;
import baton.protocol.message.JobStepCreateResponse;
import baton.protocol.message.KillJob;
import baton.protocol.message.PrologLaunch;
import baton.protocol.message.SbcastCredential;
import baton.protocol.message.SbcastCredentialResponse;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.frame.CustomBody;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.protocol.wire.JobCredentialBodyCodec;
import baton.protocol.wire.MessageCodec;
import baton.protocol.wire.SbcastCredentialCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.NetUtil;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * cred/slurm. A token replaces the whole credential, also in the messages that munge leaves
 * unsigned. It is made when the message is encoded, so each repetition has a valid one.
 */
public final class TokenSigner implements CredentialSigner {
  private final SlurmTokens tokens;
  private final Supplier<Uid> slurmdUser;

  public TokenSigner(SlurmTokens tokens, Supplier<Uid> slurmdUser) {
    this.tokens = tokens;
    this.slurmdUser = slurmdUser;
  }

  /** There is no signature beside the token of {@link #packed}. */
  @Override
  public CompletionStage<Optional<String>> sign(Bytes certified) {
    return CompletableFuture.completedStage(Optional.of(""));
  }

  @Override
  public CompletionStage<Optional<String>> signAddresses(List<NodeTarget> nodes, Bytes encoded) {
    List<Map<String, Object>> addresses = nodes.stream().map(TokenSigner::address).toList();
    Claims claims =
        tokens
            .own(TokenContext.NET, slurmdUser.get())
            .with("net", byAddress(nodes))
            .with("netcred", Map.of("addrs", addresses));
    return CompletableFuture.completedStage(tokens.sign(claims));
  }

  private static Map<String, Object> address(NodeTarget node) {
    return Map.of("name", node.name(), "ip", ip(node), "port", node.address().getPort());
  }

  /**
   * The only form that 23.11.0 to 23.11.7 and 24.05.0 read. They pair the names with the addresses
   * sorted as text, so it can hold only one node for each address.
   */
  private static Map<String, Object> byAddress(List<NodeTarget> nodes) {
    Map<String, String> names = new TreeMap<>();
    Map<String, Object> ports = new TreeMap<>();
    for (NodeTarget node : nodes) {
      String ip = ip(node);
      names.put(ip, node.name());
      ports.put(ip, AddressCredentials.address(node.address()).port());
    }
    return Map.of("nodes", String.join(",", names.values()), "addrs", ports);
  }

  private static String ip(NodeTarget node) {
    return NetUtil.toAddressString(node.address().getAddress());
  }

  @Override
  public Message packed(Message message) {
    return switch (message.body()) {
      case BatchJobLaunch launch -> withJobToken(message, launch.credential());
      case PrologLaunch prolog -> withJobToken(message, prolog.credential());
      case KillJob kill when kill.hasCredential() -> withJobToken(message, kill.credential());
      case JobStepCreateResponse step -> withJobToken(message, step.credential());
      case SbcastCredentialResponse broadcast ->
          withBroadcastToken(message, broadcast.credential());
      case null, default -> message;
    };
  }

  private Message withJobToken(Message message, JobCredential credential) {
    JobCredentialBody certified = credential.body();
    CustomBody body =
        (out, release) -> {
          Bytes payload = bytes(to -> JobCredentialBodyCodec.encode(certified, to, release));
          // slurmd takes iat for the credential's time, by which it refuses a revoked launch
          Claims claims =
              about(TokenContext.LAUNCH, certified.identity())
                  .with("iat", certified.creationTime())
                  .withPayload(payload);
          encode(message, out, release, payload.length(), claims);
        };
    return new Message(message.type(), body);
  }

  private Message withBroadcastToken(Message message, SbcastCredential credential) {
    Map<String, Object> target = new HashMap<>();
    target.put("nodes", credential.nodeList());
    target.put("job_id", credential.jobId().value());
    target.put("het_job_id", credential.hetJobId().value());
    target.put("step_id", credential.stepNumber());
    if (credential.stepId().sluid() != 0) {
      target.put("sluid", new Sluid(credential.stepId().sluid()).text());
    }
    SbcastCredential unsigned = credential.toBuilder().signature(null).build();
    CustomBody body =
        (out, release) -> {
          int length = bytes(to -> SbcastCredentialCodec.encode(unsigned, to, release)).length();
          Claims claims = about(TokenContext.SBCAST, credential.identity()).with("sbcast", target);
          encode(message, out, release, length - Integer.BYTES, claims);
        };
    return new Message(message.type(), body);
  }

  private Claims about(TokenContext context, Identity user) {
    return Claims.of(context, user.userId(), user.groupId(), slurmdUser.get()).withIdentity(user);
  }

  /**
   * The schemas describe a credential as its certified bytes and a signature. At the signature,
   * those bytes are taken back and the token is written in their place.
   */
  private void encode(
      Message message, ByteBuf out, Release release, int certifiedBytes, Claims claims) {
    String token = tokens.sign(claims).orElseThrow(); // a controller does not start without a key
    WireWriter writer =
        new WireWriter(out) {
          @Override
          public void string(String field, String value) {
            boolean isSignature = field.equals("signature");
            if (isSignature) {
              out.writerIndex(out.writerIndex() - certifiedBytes);
            }
            super.string(field, isSignature ? token : value);
          }
        };
    MessageCodec.encodeBody(message.type(), message.body(), writer, release);
  }

  private static Bytes bytes(Consumer<WireWriter> layout) {
    ByteBuf buffer = Unpooled.buffer();
    layout.accept(new WireWriter(buffer));
    return Bytes.owning(ByteBufUtil.getBytes(buffer));
  }
}
