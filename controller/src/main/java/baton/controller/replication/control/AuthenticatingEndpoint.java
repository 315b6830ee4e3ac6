package baton.controller.replication.control;

import baton.controller.replication.identity.JoinToken;
import baton.controller.replication.identity.Trust;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates members, root, SlurmUser and token holders, and authenticates the reply the same
 * way. Thread-safe.
 */
public final class AuthenticatingEndpoint implements ControlEndpoint {
  private static final Logger LOG = LoggerFactory.getLogger(AuthenticatingEndpoint.class);

  private final Trust trust;
  private volatile Host host = new Host() {};

  /** Who lives behind the control endpoint. */
  public interface Host {
    /** Answers a member or an administrator. */
    default Map<String, String> answer(Optional<String> member, ControlMessage request)
        throws IOException {
      return ControlReplies.waitFor("this controller is starting");
    }

    /** Answers the bearer of a token. */
    default Map<String, String> join(JoinToken token, ControlMessage request) throws IOException {
      return ControlReplies.waitFor("this controller is starting");
    }

    /**
     * Answers who says to be a machine of the cluster, which is not looked at yet.
     *
     * @param digest what the machine must have put its name to
     */
    default Map<String, String> machine(Visitor visitor, ControlMessage request, byte[] digest)
        throws IOException {
      return ControlReplies.waitFor("this controller is starting");
    }
  }

  public AuthenticatingEndpoint(Trust trust) {
    this.trust = trust;
  }

  public void open(Host living) {
    host = living;
  }

  @Override
  public byte[] answer(Visitor visitor, byte[] body) throws IOException {
    ControlMessage request = ControlMessage.decode(body);
    if (visitor.member() != null) {
      return answerMember(visitor, request);
    }
    Optional<JoinToken> token = JoinToken.parse(request.proof());
    if (token.isPresent()) {
      return new ControlMessage(host.join(token.get(), request), "").encode();
    }
    if (MachineSigner.isProof(request.proof())) {
      return new ControlMessage(host.machine(visitor, request, digest(visitor, request)), "")
          .encode();
    }
    long uid = check(visitor, request);
    return sealed(visitor, request, host.answer(Optional.empty(), request), uid);
  }

  /** His certificate proves who he is, or was; munge may prove that he belongs to the cluster. */
  private byte[] answerMember(Visitor visitor, ControlMessage request) throws IOException {
    Optional<String> member = Optional.of(visitor.member());
    Map<String, String> fields = new TreeMap<>(request.fields());
    if (request.get(ControlField.FORWARDED).isEmpty()) {
      fields.remove(
          ControlField.VOUCHED); // else a member has looked, who is one still: see the host
    }
    if (request.proof().isEmpty()) {
      return new ControlMessage(host.answer(member, new ControlMessage(fields, "")), "").encode();
    }
    long uid = check(visitor, request);
    fields.put(ControlField.VOUCHED, "1");
    return sealed(visitor, request, host.answer(member, new ControlMessage(fields, "")), uid);
  }

  @Override
  public byte[] enter(Visitor visitor, byte[] body) throws IOException {
    ControlMessage request = ControlMessage.decode(body);
    long uid = check(visitor, request);
    LOG.info("control endpoint: uid {} is authorized", uid);
    return sealed(visitor, request, ControlReplies.done(), uid);
  }

  /** The user who asks, if he may. */
  private long check(Visitor visitor, ControlMessage request) throws IOException {
    Trust.Opened opened = trust.open(request.proof());
    byte[] said = digest(visitor, request);
    if (!trust.isAdministrator(opened.uid()) || !MessageDigest.isEqual(opened.payload(), said)) {
      LOG.warn("control endpoint: access denied for uid {}", opened.uid());
      throw new IOException("access denied: only root and SlurmUser may use the control endpoint");
    }
    return opened.uid();
  }

  private static byte[] digest(Visitor visitor, ControlMessage request) {
    return new ControlMessage(request.fields(), "")
        .digest(ControlField.REQUEST, visitor.serverFingerprint(), request.get(ControlField.NONCE));
  }

  private byte[] sealed(
      Visitor visitor, ControlMessage request, Map<String, String> said, long reader)
      throws IOException {
    ControlMessage answer = new ControlMessage(said, "");
    String nonce = request.get(ControlField.NONCE);
    String proof =
        trust.seal(answer.digest(ControlField.ANSWER, visitor.serverFingerprint(), nonce), reader);
    return new ControlMessage(answer.fields(), proof).encode();
  }
}
