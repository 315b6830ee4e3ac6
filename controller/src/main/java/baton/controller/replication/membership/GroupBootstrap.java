package baton.controller.replication.membership;

import baton.controller.replication.control.AuthenticatingEndpoint;
import baton.controller.replication.control.ControlClient;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.ReplicationSettings;
import baton.controller.replication.identity.CertificateAuthority;
import baton.controller.replication.identity.Certificates;
import baton.controller.replication.identity.JoinToken;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.MemberName;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.identity.Trust;
import baton.controller.snapshot.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Creates or joins a group when the data directory has none (ADR 0033). To prevent two groups, only
 * one listed controller may create it, and only after all others report no group and the same peer
 * list. It then adds the others.
 */
public final class GroupBootstrap implements AuthenticatingEndpoint.Host {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(5);
  private static final long ROUND_MILLIS = 300;

  private final GroupOptions options;
  private final String id;
  private final Trust trust;
  private final Consumer<String> say;
  private final boolean hasLoneData;
  private volatile String said = "";

  /** What a controller answered. */
  private record PeerResponse(String id, String address, ControlMessage wire) {
    boolean is(String state) {
      return wire.get(ControlField.STATE).equals(state);
    }
  }

  /**
   * @param say told what is waited for, when that changes
   */
  public GroupBootstrap(GroupOptions options, String id, Trust trust, Consumer<String> say) {
    this.options = options;
    this.id = id;
    this.trust = trust;
    this.say = say;
    this.hasLoneData = Files.isDirectory(loneData());
  }

  private Path loneData() {
    return options.data().resolve(options.alone().toString());
  }

  @Override
  public Map<String, String> answer(Optional<String> member, ControlMessage request) {
    if (!request.get(ControlField.OPERATION).equals(ControlField.PROBE)) {
      return ControlReplies.waitFor(
          "this controller belongs to no group yet" + (said.isEmpty() ? "" : ", it is " + said));
    }
    return Map.of(
        ControlField.OUTCOME,
        ControlField.DONE,
        ControlField.STATE,
        hasLoneData ? ControlField.ALONE : ControlField.EMPTY,
        ControlField.ID,
        id,
        ControlField.PEERS,
        PeerAddress.list(options.peers()));
  }

  /** Waits until this controller has founded a group, or has a certificate of one. */
  MemberIdentity form() throws GroupRefused, IOException, InterruptedException {
    if (hasLoneData && !id.equals(MemberName.id(ReplicationSettings.ALONE))) {
      throw new GroupRefused(
          options.data()
              + " holds the state of a single controller: its id is 0. List it as 0 in"
              + " --peers, and start it with --id 0");
    }
    while (true) {
      Optional<MemberIdentity> identity = round();
      if (identity.isPresent()) {
        identity.get().save(options.data());
        return identity.get();
      }
      Thread.sleep(ROUND_MILLIS);
    }
  }

  private Optional<MemberIdentity> round() throws GroupRefused, IOException {
    List<String> missing = new ArrayList<>();
    List<PeerResponse> answers = new ArrayList<>();
    for (Map.Entry<String, String> peer : options.peers().entrySet()) {
      if (!peer.getKey().equals(id)) {
        try {
          ControlMessage wire =
              ControlClient.ask(
                  peer.getValue(),
                  Map.of(ControlField.OPERATION, ControlField.PROBE),
                  trust,
                  ANSWER_WITHIN);
          if (wire.get(ControlField.OUTCOME).equals(ControlField.WAIT)) {
            missing.add(
                peer.getKey() + "=" + peer.getValue() + " (" + wire.get(ControlField.WHY) + ")");
          } else {
            answers.add(new PeerResponse(peer.getKey(), peer.getValue(), wire));
          }
        } catch (IOException e) {
          missing.add(peer.getKey() + "=" + peer.getValue() + " (" + FailureText.of(e) + ")");
        }
      }
    }
    for (PeerResponse answer : answers) {
      if (answer.is(ControlField.MEMBER)) {
        return join(answer.address());
      }
    }
    if (!missing.isEmpty()) {
      tell("waiting for " + String.join(", ", missing));
      return Optional.empty();
    }
    return foundIfFirst(answers);
  }

  private Optional<MemberIdentity> foundIfFirst(List<PeerResponse> answers) throws GroupRefused {
    String list = PeerAddress.list(options.peers());
    for (PeerResponse answer : answers) {
      if (!answer.wire().get(ControlField.ID).equals(answer.id())) {
        tell(
            "the controller at "
                + answer.address()
                + " has id "
                + answer.wire().get(ControlField.ID)
                + ", not "
                + answer.id());
        return Optional.empty();
      }
      if (!answer.wire().get(ControlField.PEERS).equals(list)) {
        tell(
            answer.id()
                + " was started with different --peers: "
                + answer.wire().get(ControlField.PEERS));
        return Optional.empty();
      }
      if (answer.is(ControlField.ALONE) && hasLoneData) {
        throw new GroupRefused(
            "this controller and "
                + answer.id()
                + " both hold the state of a cluster. Choose the one to keep, and start the"
                + " other with an empty data directory");
      }
      if (!answer.is(ControlField.EMPTY)) {
        tell("waiting for " + answer.id() + " to create the group");
        return Optional.empty();
      }
    }
    String first = options.peers().keySet().iterator().next();
    if (!hasLoneData && !first.equals(id)) {
      tell("waiting for " + first + " to create the group");
      return Optional.empty();
    }
    say.accept("creating a group");
    return Optional.of(
        hasLoneData
            ? MemberIdentity.found(
                    options.alone(), ReplicationSettings.ALONE, options.peers(), Instant.now())
                .asAdmitted()
            : MemberIdentity.found(
                UUID.randomUUID(), MemberName.next(id), options.peers(), Instant.now()));
  }

  private Optional<MemberIdentity> join(String address) throws GroupRefused, IOException {
    KeyPair keys = Certificates.newKeys();
    ControlMessage answer;
    try {
      answer = ControlClient.ask(address, request(keys), trust, ANSWER_WITHIN);
    } catch (IOException e) {
      tell("waiting for " + address + " (" + FailureText.of(e) + ")");
      return Optional.empty();
    }
    return taken(answer, keys);
  }

  private Map<String, String> request(KeyPair keys) {
    return request(ControlField.JOIN, id, options.peers().get(id), keys);
  }

  /** Returns what asks for a certificate. */
  static Map<String, String> request(String operation, String id, String address, KeyPair keys) {
    return Map.of(
        ControlField.OPERATION,
        operation,
        ControlField.ID,
        id,
        ControlField.ADDRESS,
        address,
        ControlField.KEY,
        Base64.getEncoder().encodeToString(keys.getPublic().getEncoded()));
  }

  private Optional<MemberIdentity> taken(ControlMessage answer, KeyPair keys)
      throws GroupRefused, IOException {
    return switch (answer.get(ControlField.OUTCOME)) {
      case ControlField.DONE -> {
        MemberIdentity joined = joined(answer, id, options.peers().get(id), keys);
        // left by an attempt to join that came to nothing
        DurableFile.deleteTree(options.data().resolve(joined.group().toString()));
        say.accept("joining the group as " + joined.name());
        yield Optional.of(joined);
      }
      case ControlField.REFUSED -> throw new GroupRefused(answer.get(ControlField.WHY));
      default -> {
        tell(answer.get(ControlField.WHY));
        yield Optional.empty();
      }
    };
  }

  /** Joins with a token. */
  static MemberIdentity join(
      JoinToken token, GroupOptions options, Trust trust, Consumer<String> say)
      throws GroupRefused, IOException, InterruptedException {
    Map<String, String> peers = new LinkedHashMap<>(token.peers());
    peers.put(token.id(), token.address());
    GroupBootstrap formation =
        new GroupBootstrap(
            new GroupOptions(
                options.data(), Optional.of(token.id()), peers, Optional.empty(), options.alone()),
            token.id(),
            trust,
            say);
    if (formation.hasLoneData) {
      throw new GroupRefused(
          options.data()
              + " already holds a cluster's state. Use an empty data directory to join another"
              + " cluster");
    }
    // one for all tries: the token is good for one newcomer, who is known by it
    KeyPair keys = Certificates.newKeys();
    while (true) {
      for (String address : token.peers().values()) {
        try {
          ControlMessage answer =
              ControlClient.ask(address, formation.request(keys), token, ANSWER_WITHIN);
          Optional<MemberIdentity> identity = formation.taken(answer, keys);
          if (identity.isPresent()) {
            identity.get().save(options.data());
            return identity.get();
          }
        } catch (IOException e) {
          formation.tell("waiting for " + address + " (" + FailureText.of(e) + ")");
        }
      }
      Thread.sleep(ROUND_MILLIS);
    }
  }

  /** Returns who the answer makes of the controller that asked with a key of these. */
  static MemberIdentity joined(ControlMessage answer, String id, String address, KeyPair keys)
      throws IOException {
    Base64.Decoder base64 = Base64.getDecoder();
    try {
      Map<String, String> peers =
          new LinkedHashMap<>(
              PeerAddress.parseList(answer.get(ControlField.PEERS))
                  .orElseThrow(() -> new IllegalArgumentException("peers")));
      peers.put(id, address);
      return new MemberIdentity(
          answer.get("cluster"),
          UUID.fromString(answer.get("group")),
          answer.get("name"),
          false,
          false,
          peers,
          List.of(),
          List.of(),
          CertificateAuthority.of(answer.fields()),
          Certificates.parse(base64.decode(answer.get("certificate"))),
          keys.getPrivate());
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      throw new IOException("the reply is invalid: " + e.getMessage(), e);
    }
  }

  private void tell(String what) {
    if (!what.equals(said)) {
      said = what;
      say.accept(what);
    }
  }
}
