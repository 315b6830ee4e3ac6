package baton.controller.auth.slurm;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import baton.controller.auth.SignedToken;
import baton.controller.dispatch.HandTime;
import baton.controller.model.job.Sluid;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.auth.AuthRefusal;
import baton.protocol.auth.AuthRefusal.Reason;
import baton.protocol.auth.AuthSection;
import baton.protocol.auth.Caller;
import baton.protocol.auth.Verified;
import baton.protocol.auth.VerifyOutcome;
import baton.protocol.buffer.WireReader;
import baton.protocol.message.Identity;
import baton.protocol.message.MessageType;
import baton.protocol.message.SbcastCredential;
import baton.protocol.message.SbcastCredentialResponse;
import baton.protocol.message.StepId;
import baton.protocol.net.client.NodeTarget;
import baton.protocol.net.frame.IncomingMessage;
import baton.protocol.net.frame.Message;
import baton.protocol.net.frame.OutgoingMessage;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.protocol.wire.MessageCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Frames of Slurm 26.05 with auth/slurm, cred/slurm and use_client_ids. */
final class RecordedTokensTest {
  private static final Instant RECORDED = Instant.ofEpochSecond(1_798_755_458);
  private static final Release RELEASE = Release.V26_05;

  @TempDir Path directory;

  private final HandTime time = new HandTime();
  private final List<Identity> described = new ArrayList<>();
  private SlurmTokens tokens;
  private IncomingMessage request;

  @BeforeEach
  void goToTheRecording() throws IOException {
    time.pass(Duration.between(time.now(), RECORDED));
    tokens = TestTokens.withKey(directory, TestTokens.KEY, time);
    request = frame("client-request");
  }

  @Test
  void aClientIsKnownByItsToken() {
    Verified verified = (Verified) verify(request.auth().orElseThrow());
    assertEquals(Caller.onHost(Uid.of(2001), Gid.of(2001), "login"), verified.caller());
    assertEquals("alice", described.get(0).userName());
    assertEquals(List.of("alice"), described.get(0).groupNames());
  }

  @Test
  void aTokenHoldsThroughItsLastSecond() {
    time.pass(Duration.ofSeconds(60));
    assertEquals(Verified.class, verify(request.auth().orElseThrow()).getClass());
    time.pass(Duration.ofSeconds(1));
    assertRefused(Reason.EXPIRED, request.auth().orElseThrow().token());
  }

  @Test
  void anotherKeyOrBodyIsRefused() throws IOException {
    String token = request.auth().orElseThrow().token();
    request.body().setByte(0, request.body().getByte(0) ^ 1);
    assertRefused(Reason.OTHER_BODY, token);
    tokens = TestTokens.withKey(directory, "another key", time);
    assertRefused(Reason.INVALID, token);
    assertEquals(List.of(), described);
  }

  @Test
  void unsignedAndMalformedTokensAreRefused() {
    String claims = request.auth().orElseThrow().token().split("\\.", -1)[1];
    String none = Base64.getUrlEncoder().encodeToString("{\"alg\":\"none\"}".getBytes(US_ASCII));
    for (String token : List.of(none + "." + claims + ".", "", "a.b.c", "..")) {
      assertRefused(Reason.INVALID, token);
    }
  }

  @Test
  void aTokenServesOnlyItsPurposeAndReader() throws IOException {
    assertRefused(Reason.NOT_FOR_US, sign(TokenContext.AUTH, Uid.ROOT));
    assertRefused(Reason.INVALID, sign(TokenContext.LAUNCH, Claims.ANYONE));
    TokenTrust trust = new TokenTrust(tokens, TestTokens.SLURM);
    assertThrows(IOException.class, () -> trust.open(request.auth().orElseThrow().token()));
    String sealed = trust.seal(new byte[] {7}, TestTokens.SLURM.value());
    assertRefused(Reason.INVALID, sealed);
    assertEquals(7, trust.open(sealed).payload()[0]);
    assertThrows(IOException.class, () -> trust.open(sealed), "a replay");
  }

  @Test
  void aKillIsPackedAsSlurmctldPacksIt() throws IOException {
    ByteBuf recorded = frame("terminate-job").body().skipBytes(1);
    Claims claims = nextToken(recorded);
    ByteBuf packed = pack(kill(claims, recorded)).skipBytes(1);
    assertEquals(claims.values(), nextToken(packed).values());
    assertEquals(recorded, packed);
  }

  /** A node refuses a revoked launch by its iat, and any token after its exp. */
  @Test
  void aRepeatedMessageKeepsItsTimeAndGetsANewLife() throws IOException {
    ByteBuf recorded = frame("terminate-job").body().skipBytes(1);
    Message kill = kill(nextToken(recorded), recorded);
    time.pass(Duration.ofHours(1));
    Claims claims = nextToken(pack(kill).skipBytes(1));
    assertEquals(RECORDED.getEpochSecond(), claims.number("iat"));
    assertEquals(time.now().getEpochSecond() + 60, claims.number("exp"));
  }

  @Test
  void anSbcastCredentialIsPackedAsSlurmctldPacksIt() throws IOException {
    ByteBuf recorded = frame("sbcast-response").body();
    String nodes = new WireReader(recorded).string("nodes");
    Claims claims = nextToken(recorded);
    SbcastCredential credential =
        SbcastCredential.builder()
            .stepId(StepId.builder().sluid(Sluid.parse("sEQ1MB72W63N00").value()).build())
            .identity(claims.identity().orElseThrow())
            .jobId(JobId.of(1))
            .hetJobId(JobId.of(0))
            .stepNumber(1)
            .nodeList(nodes)
            .build();
    ByteBuf packed =
        pack(
            new Message(
                MessageType.RESPONSE_JOB_SBCAST_CRED,
                SbcastCredentialResponse.builder().nodeList(nodes).credential(credential).build()));
    assertEquals(nodes, new WireReader(packed).string("nodes"));
    assertEquals(claims.values(), nextToken(packed).values());
    assertFalse(packed.isReadable());
  }

  /** 23.11.0 to 23.11.7 and 24.05.0 read only "net", whose keys libjwt hands over sorted. */
  @Test
  void addressesAreSignedInBothForms() {
    List<NodeTarget> nodes = List.of(node("n9", "127.0.0.9"), node("n10", "127.0.0.10"));
    String token =
        new TokenSigner(tokens, () -> Uid.ROOT)
            .signAddresses(nodes, Bytes.EMPTY)
            .toCompletableFuture()
            .join()
            .orElseThrow();
    Map<String, Object> claims = SignedToken.parse(token).orElseThrow().claims();
    assertEquals(
        Map.of("nodes", "n10,n9", "addrs", Map.of("127.0.0.10", 0xa21a, "127.0.0.9", 0xa21a)),
        claims.get("net"));
    assertEquals(
        Map.of(
            "addrs",
            List.of(
                Map.of("name", "n9", "ip", "127.0.0.9", "port", 0x1aa2),
                Map.of("name", "n10", "ip", "127.0.0.10", "port", 0x1aa2))),
        claims.get("netcred"));
  }

  private static NodeTarget node(String name, String ip) {
    return new NodeTarget(name, new InetSocketAddress(ip, 0x1aa2), Release.V23_11, false);
  }

  /** The recorded kill, decoded in the layout that it has with munge. */
  private static Message kill(Claims claims, ByteBuf rest) {
    ByteBuf body = Unpooled.buffer().writeBoolean(true).writeBytes(claims.payload().toByteArray());
    body.writeInt(0).writeBytes(rest.duplicate());
    MessageType type = MessageType.REQUEST_TERMINATE_JOB;
    return new Message(type, MessageCodec.decodeBody(type, new WireReader(body), RELEASE));
  }

  private ByteBuf pack(Message message) {
    Message packed = new TokenSigner(tokens, () -> Uid.ROOT).packed(message);
    return OutgoingMessage.body(UnpooledByteBufAllocator.DEFAULT, packed, RELEASE);
  }

  private static Claims nextToken(ByteBuf body) {
    String token = new WireReader(body).string("token");
    return Claims.parsed(SignedToken.parse(token).orElseThrow().claims());
  }

  private String sign(TokenContext context, Uid reader) {
    return tokens.sign(tokens.own(context, reader)).orElseThrow();
  }

  private void assertRefused(Reason reason, String token) {
    VerifyOutcome outcome = verify(new AuthSection(AuthPlugin.SLURM, token, Optional.empty()));
    assertEquals(reason, ((AuthRefusal) outcome).reason());
  }

  private VerifyOutcome verify(AuthSection section) {
    return new SlurmScheme(tokens, described::add)
        .verify(section, request.header().messageType(), request.bodyBuffers());
  }

  private static IncomingMessage frame(String name) throws IOException {
    try (InputStream in = RecordedTokensTest.class.getResourceAsStream(name + ".hex")) {
      byte[] bytes = HexFormat.of().parseHex(new String(in.readAllBytes(), US_ASCII).strip());
      return IncomingMessage.reply(Unpooled.wrappedBuffer(bytes).skipBytes(Integer.BYTES), RELEASE);
    }
  }
}
