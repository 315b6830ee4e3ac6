package baton.controller.replication.membership;

import baton.controller.replication.GroupControl;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.control.Invitations;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.GroupMember;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.identity.Certificates;
import baton.controller.replication.identity.JoinToken;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.MemberName;
import baton.controller.replication.identity.PeerAddress;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's control operations: add a member, remove one, transfer leadership. One change at a
 * time. Thread-safe; blocks.
 */
final class GroupOperations {
  private static final Logger LOG = LoggerFactory.getLogger(GroupOperations.class);
  private static final Duration TRANSFER_WITHIN = Duration.ofSeconds(5);

  /** Nobody commits anything meanwhile, and the other may be ending too. */
  private static final Duration HAND_OVER_WITHIN = Duration.ofSeconds(2);

  private static final long ALIVE_MILLIS = 3000;

  private final GroupControl control;
  private final Supplier<MemberIdentity> self;
  private final Invitations invited = new Invitations();
  private final Map<String, Instant> joining = new ConcurrentHashMap<>();

  GroupOperations(GroupControl control, Supplier<MemberIdentity> self) {
    this.control = control;
    this.self = self;
  }

  Map<String, String> add(ControlMessage request) {
    String id = request.get(ControlField.ID);
    String address = request.get(ControlField.ADDRESS);
    if (!MemberName.isId(id) || !PeerAddress.isValid(address)) {
      return ControlReplies.refused("a member needs an ID and HOST:PORT");
    }
    if (named(id).isPresent()) {
      return known(id);
    }
    if (self.get().authorityKey().isEmpty()) {
      return withoutKey();
    }
    Instant now = Instant.now();
    invited.add(id, address, now);
    Map<String, String> answer = new TreeMap<>(ControlReplies.done());
    answer.put(ControlField.TOKEN, JoinToken.issue(self.get(), id, address, now).text());
    return answer;
  }

  private Optional<GroupMember> named(String id) {
    return control.view().members().stream()
        .filter(member -> MemberName.id(member.name()).equals(id))
        .findFirst();
  }

  private static Map<String, String> known(String id) {
    return ControlReplies.refused(
        "the group has a member "
            + id
            + " already. If its machine is lost: baton cluster remove "
            + id
            + ", then start the new one again");
  }

  /** Signs a newcomer's key; it becomes a member when it runs and asks for that. */
  Map<String, String> join(ControlMessage request, Optional<JoinToken> token) {
    String id = request.get(ControlField.ID);
    String address = request.get(ControlField.ADDRESS);
    if (!MemberName.isId(id) || !PeerAddress.isValid(address)) {
      return ControlReplies.refused("a member needs an id and an address");
    }
    if (named(id).isPresent()) {
      return known(id);
    }
    if (self.get().authorityKey().isEmpty()) {
      return withoutKey();
    }
    if (!invited.isExpected(self.get(), id, address, token)) {
      return token
          .flatMap(shown -> expired(shown, Instant.now()))
          .orElseGet(() -> unexpected(id, address));
    }
    Optional<JoinToken> forOne = token.filter(JoinToken::isForOne);
    if (forOne.isEmpty()) {
      return sign(id, address, request);
    }
    return invited.isFirst(forOne.get(), request.get(ControlField.KEY))
        ? withoutKey(sign(id, address, request))
        : ControlReplies.refused(
            "the token was used already. To get a new one, run: baton cluster add "
                + id
                + " "
                + address);
  }

  /** Who has no munge key could make himself any member by it: it comes with membership. */
  private static Map<String, String> withoutKey(Map<String, String> signed) {
    Map<String, String> answer = new TreeMap<>(signed);
    answer.remove(ControlField.AUTHORITY_KEY);
    return answer;
  }

  private static Map<String, String> withoutKey() {
    return ControlReplies.waitFor(
        "the leader is still waiting for the certificate authority's key");
  }

  /**
   * Gives a member the authority with its key, which who joined by a token has not had yet. While
   * the authority is replaced, who has the old key could pass for a member: so munge must vouch.
   */
  Map<String, String> authorityKey(String name, boolean isVouched) {
    MemberIdentity own = self.get();
    if (control.view().member(name).isEmpty() || own.authorityKey().isEmpty()) {
      return ControlReplies.waitFor(name + " is not a member yet");
    }
    if (own.authority().isChanging() && !isVouched) {
      return unvouched(name);
    }
    Map<String, String> answer = new TreeMap<>(own.authority().fields());
    answer.putAll(ControlReplies.done());
    return answer;
  }

  private static Map<String, String> unvouched(String name) {
    return ControlReplies.waitFor(
        "munge cannot authenticate "
            + name
            + ": that host must run munged with the cluster's key, and this version of Baton");
  }

  /**
   * Whether who asks has a certificate of no member, and nothing else to show for it: one that was
   * removed has such a certificate for weeks.
   */
  private boolean isOutsideAllowGroups(String name, ControlMessage request) {
    return control.view().member(name).isEmpty() && request.get(ControlField.VOUCHED).isEmpty();
  }

  /**
   * Signs a key for one whose data is damaged, under a new name. The group changes when it asks to
   * be taken in.
   *
   * @param member its name until now; empty when that is lost too
   */
  Map<String, String> replace(Optional<String> member, ControlMessage request) {
    String id = request.get(ControlField.ID);
    String address = request.get(ControlField.ADDRESS);
    if (!MemberName.isId(id) || !PeerAddress.isValid(address)) {
      return ControlReplies.refused("a member needs an id and an address");
    }
    if (member.isPresent() && isOutsideAllowGroups(member.get(), request)) {
      return unvouched(member.get());
    }
    Optional<GroupMember> present = named(id);
    if (present.isEmpty()) {
      // one that was never taken in may have lost nothing, and comes as any newcomer does
      return request.get(ControlField.STATE).equals(ControlField.EMPTY)
          ? join(request, Optional.empty())
          : removed(id, member.orElse(id));
    }
    GroupMember old = present.get();
    boolean isOwn =
        member.isPresent()
            ? old.name().equals(member.get()) || formers(request).contains(old.name())
            : old.address().equals(address);
    if (!isOwn) {
      return known(id);
    }
    return isRunning(old) ? answersStill(old.name()) : sign(id, address, request, old.name());
  }

  /** A new leader counts as heard who has not answered it yet. */
  private static boolean isRunning(GroupMember member) {
    return isAlive(member) && member.matched() >= 0;
  }

  private static Map<String, String> answersStill(String name) {
    return ControlReplies.waitFor(name + " was still responding a moment ago");
  }

  private static List<String> formers(ControlMessage request) {
    return List.of(request.get(ControlField.FORMERS).split(",", -1));
  }

  private Map<String, String> sign(
      String id, String address, ControlMessage request, String former) {
    Map<String, String> answer = new TreeMap<>(sign(id, address, request));
    answer.put(ControlField.FORMERS, former);
    return answer;
  }

  private Map<String, String> sign(String id, String address, ControlMessage request) {
    MemberIdentity own = self.get();
    if (own.authorityKey().isEmpty()) {
      return withoutKey();
    }
    Base64.Encoder base64 = Base64.getEncoder();
    try {
      PublicKey key =
          Certificates.publicKey(Base64.getDecoder().decode(request.get(ControlField.KEY)));
      String name = MemberName.next(id);
      Instant now = Instant.now();
      X509Certificate certificate =
          Certificates.member(
              own.authorityKey().get(), own.authority().certificate(), name, key, now);
      Map<String, String> answer = new TreeMap<>(own.authority().fields());
      answer.putAll(ControlReplies.done());
      answer.put("cluster", own.cluster());
      answer.put("group", own.group().toString());
      answer.put("name", name);
      answer.put(ControlField.PEERS, PeerAddress.list(addresses(own)));
      answer.put("certificate", base64.encodeToString(certificate.getEncoded()));
      joining.put(name, now);
      LOG.info("{} at {} may join as {}", id, address, name);
      return answer;
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      return ControlReplies.refused("the key is invalid");
    }
  }

  private static Optional<Map<String, String>> expired(JoinToken token, Instant now) {
    Instant end = Instant.ofEpochSecond(token.expiresSeconds());
    return now.isBefore(end)
        ? Optional.empty()
        : Optional.of(
            ControlReplies.waitFor(
                "the token expired at "
                    + end
                    + ", and the clock of the leader says "
                    + now.truncatedTo(ChronoUnit.SECONDS)
                    + ". To get a new one, run: baton cluster add "
                    + token.id()
                    + " "
                    + token.address()));
  }

  private static Map<String, String> unexpected(String id, String address) {
    return ControlReplies.waitFor(
        "the group does not expect "
            + id
            + " at "
            + address
            + ". To add it, run: baton cluster add "
            + id
            + " "
            + address);
  }

  private Map<String, String> addresses(MemberIdentity own) {
    Map<String, String> all = new LinkedHashMap<>();
    for (GroupMember member : control.view().members()) {
      if (PeerAddress.isValid(member.address())) {
        all.put(MemberName.id(member.name()), member.address());
      }
    }
    all.put(own.id(), own.address());
    return all;
  }

  /**
   * Takes a member in that has a certificate and runs. One that was another member before takes
   * that one's place, in the same change.
   */
  synchronized Map<String, String> admit(String name, ControlMessage request) {
    String address = request.get(ControlField.ADDRESS);
    GroupView view = control.view();
    if (view.member(name).isPresent()) {
      return ControlReplies.done();
    }
    if (!PeerAddress.isValid(address)) {
      return ControlReplies.refused("no address");
    }
    if (!joining.containsKey(name) && isOutsideAllowGroups(name, request)) {
      return unvouched(name);
    }
    String id = MemberName.id(name);
    Optional<GroupMember> old = named(id);
    if (old.isPresent() && !formers(request).contains(old.get().name())) {
      return known(id);
    }
    if (old.isPresent() && isRunning(old.get())) {
      return answersStill(old.get().name());
    }
    if (old.isEmpty()
        && !joining.containsKey(name)
        && !invited.isExpected(self.get(), id, address, Optional.empty())) {
      return unexpected(id, address);
    }
    return take(name, address, old.map(GroupMember::name));
  }

  private Map<String, String> take(String name, String address, Optional<String> insteadOf) {
    try {
      control.add(name, address, insteadOf, self.get().address());
      invited.remove(MemberName.id(name));
      joining.remove(name);
      LOG.info(
          "{} at {} is a member{}",
          name,
          address,
          insteadOf.map(o -> " instead of " + o).orElse(""));
      return ControlReplies.done();
    } catch (IOException e) {
      LOG.warn("{} at {} could not be added to the group: {}", name, address, e.getMessage());
      return ControlReplies.waitFor("the controller could not be added yet: " + e.getMessage());
    }
  }

  /** Tells a member that starts whether it is one still, and how far the group is. */
  Map<String, String> stand(String name) {
    GroupView view = control.view();
    Optional<GroupMember> member = view.member(name);
    if (member.isPresent()) {
      return GroupStatus.withCommitted(ControlReplies.done(), view, member.get().matched());
    }
    return removed(MemberName.id(name), name);
  }

  private static Map<String, String> removed(String id, String name) {
    return ControlReplies.refused(
        id
            + " was removed from the group as "
            + name
            + ". To rejoin, empty its data directory and run baton cluster add "
            + id
            + " HOST:PORT");
  }

  synchronized Map<String, String> remove(ControlMessage request) {
    Optional<GroupMember> found = named(request.get(ControlField.ID));
    if (found.isEmpty()) {
      return ControlReplies.refused("the group has no member " + request.get(ControlField.ID));
    }
    GroupView view = control.view();
    String name = found.get().name();
    if (view.members().size() == 1) {
      return ControlReplies.refused("it is the only member");
    }
    int left = view.members().size() - 1;
    long alive =
        view.members().stream()
            .filter(member -> !member.name().equals(name))
            .filter(GroupOperations::isAlive)
            .count();
    if (alive <= left / 2) {
      return ControlReplies.refused(
          "the group would lose its quorum: "
              + left
              + " members would remain, with only "
              + alive
              + " responding");
    }
    if (name.equals(view.self())) {
      // a leader that leaves would leave clients without one until the others have noticed
      Map<String, String> handed = transfer(furthest(view).orElseThrow());
      return handed.get(ControlField.OUTCOME).equals(ControlField.DONE)
          ? ControlReplies.leaderless()
          : handed;
    }
    try {
      control.remove(name);
      LOG.info("{} is removed", name);
      return ControlReplies.done();
    } catch (IOException e) {
      return ControlReplies.waitFor(e.getMessage());
    }
  }

  private static boolean isAlive(GroupMember member) {
    return member.heardMillisAgo() >= 0 && member.heardMillisAgo() < ALIVE_MILLIS;
  }

  /** Hands the lead to the member asked for, or to the one whose log is the furthest. */
  Map<String, String> transfer(ControlMessage request) {
    GroupView view = control.view();
    String id = request.get(ControlField.ID);
    Optional<GroupMember> to = id.isEmpty() ? furthest(view) : named(id);
    if (to.isEmpty()) {
      return ControlReplies.refused(
          id.isEmpty() ? "there is no other member" : "the group has no member " + id);
    }
    return to.get().name().equals(view.self()) ? leads(to.get()) : transfer(to.get());
  }

  private Map<String, String> transfer(GroupMember to) {
    try {
      control.transfer(to.name(), TRANSFER_WITHIN);
      return leads(to);
    } catch (IOException e) {
      return ControlReplies.waitFor(FailureText.of(e));
    }
  }

  private static Map<String, String> leads(GroupMember leader) {
    Map<String, String> answer = new TreeMap<>(ControlReplies.done());
    answer.put(ControlField.ID, MemberName.id(leader.name()));
    return answer;
  }

  /** Hands the lead to another member if this one has it, and one is there to take it. */
  void handOver() {
    GroupView view = control.view();
    if (!view.leads()) {
      return;
    }
    furthest(view)
        .ifPresent(to -> {
          try {
            control.transfer(to.name(), HAND_OVER_WITHIN);
            LOG.info("transferred leadership to {}", MemberName.id(to.name()));
          } catch (IOException e) {
            LOG.info("the leadership transfer failed: {}", e.getMessage());
          }
        });
  }

  private static Optional<GroupMember> furthest(GroupView view) {
    return view.members().stream()
        .filter(member -> !member.name().equals(view.self()) && isAlive(member))
        .max(java.util.Comparator.comparingLong(GroupMember::matched));
  }
}
