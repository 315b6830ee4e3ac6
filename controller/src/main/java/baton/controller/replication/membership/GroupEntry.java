package baton.controller.replication.membership;

import baton.controller.replication.Replicator;
import baton.controller.replication.control.AuthenticatingEndpoint;
import baton.controller.replication.control.ControlClient;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.KnownCommit;
import baton.controller.replication.identity.JoinToken;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.identity.TlsIdentity;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.storage.DamagedDataException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a controller's group: from its data directory, by joining with a token, or by forming one
 * with the listed peers.
 */
final class GroupEntry {
  private static final Logger LOG = LoggerFactory.getLogger(GroupEntry.class);
  private static final Duration STAND_WITHIN = Duration.ofSeconds(5);

  private final GroupOptions options;
  private final Trust trust;
  private final Consumer<String> say;
  private final Optional<MemberIdentity> known;
  private final Optional<DamagedDataException> damage;
  private final Optional<JoinToken> token;
  private final String id;
  private KnownCommit told = KnownCommit.NOTHING;

  private GroupEntry(
      GroupOptions options,
      Trust trust,
      Consumer<String> say,
      Optional<MemberIdentity> known,
      Optional<DamagedDataException> damage)
      throws GroupRefused {
    this.options = options;
    this.trust = trust;
    this.say = say;
    this.known = known;
    this.damage = damage;
    this.token = damage.isPresent() ? Optional.empty() : token(options);
    this.id = id(options, known, token);
  }

  /**
   * Reads the record in the directory, if there is one.
   *
   * @param say told what is waited for
   * @throws GroupRefused when the record is damaged, and nothing else tells who this is
   */
  static GroupEntry read(GroupOptions options, Trust trust, Consumer<String> say)
      throws GroupRefused, IOException {
    try {
      return new GroupEntry(
          options, trust, say, MemberIdentity.load(options.data()), Optional.empty());
    } catch (DamagedDataException e) {
      return new GroupEntry(
          options, trust, say, Optional.empty(), Optional.of(withList(options, e)));
    }
  }

  /**
   * The record is what tells who this is and where the others are: without it both are asked for.
   */
  private static DamagedDataException withList(GroupOptions options, DamagedDataException damage)
      throws GroupRefused {
    if (options.id().isEmpty() || options.peers().size() < 2) {
      throw new GroupRefused(
          damage.getMessage()
              + "\nThis file holds the controller's identity. Start the controller with"
              + " its original --id and --peers to recover from the other controllers,"
              + " or restore the file from a backup.");
    }
    return damage;
  }

  private static Optional<JoinToken> token(GroupOptions options) throws GroupRefused {
    if (options.token().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        JoinToken.parse(options.token().get())
            .orElseThrow(() -> new GroupRefused("--join: the token is incomplete or invalid")));
  }

  private static String id(
      GroupOptions options, Optional<MemberIdentity> known, Optional<JoinToken> token)
      throws GroupRefused {
    if (known.isPresent()) {
      String own = known.get().id();
      if (options.id().isPresent()
          && !options.id().get().equals(own)
          && !isSame(options.peers().get(options.id().get()), known.get().address())) {
        throw new GroupRefused(
            ("%s is the data of controller %s at %s, but this controller was started as %s."
                    + " List it as %s in --peers")
                .formatted(options.data(), own, known.get().address(), options.id().get(), own));
      }
      return own;
    }
    if (token.isPresent()) {
      return token.get().id();
    }
    return options
        .id()
        .orElseThrow(() -> new GroupRefused("--peers needs --id to identify this controller"));
  }

  /**
   * Whether two addresses are of one controller. One that was alone is known by its host's name,
   * and may have another in the list of those that it is to form a group with.
   */
  private static boolean isSame(String given, String recorded) {
    return given != null
        && (given.equals(recorded)
            || PeerAddress.resolve(given).equals(PeerAddress.resolve(recorded)));
  }

  /** What --peers says of controllers that the record does not know by another name. */
  private Map<String, String> news(Map<String, String> recorded) {
    Map<String, String> news = new LinkedHashMap<>(options.peers());
    news.entrySet()
        .removeIf(
            given -> !recorded.containsKey(given.getKey()) && isAmong(recorded, given.getValue()));
    return news;
  }

  /** Whether one of these controllers is at that address. */
  static boolean isAmong(Map<String, String> controllers, String address) {
    return controllers.values().stream().anyMatch(at -> isSame(address, at));
  }

  /** Returns where this controller is to be reached by the others, as HOST:PORT. */
  String address() throws GroupRefused {
    if (known.isPresent()) {
      return known.get().address();
    }
    String address = token.isPresent() ? token.get().address() : options.peers().get(id);
    if (address == null) {
      throw new GroupRefused("--peers has no address for this controller (id " + id + ")");
    }
    return address;
  }

  /** One that comes back is expected by the others, who try to reach it already. */
  TlsIdentity certificate() {
    return known.map(TlsIdentity::of).orElseGet(TlsIdentity::none);
  }

  /**
   * Returns who this controller is from now on. Waits for as long as that takes.
   *
   * @param control where the others are answered meanwhile
   * @throws GroupRefused when it has no place as it is
   */
  MemberIdentity enter(AuthenticatingEndpoint control)
      throws GroupRefused, IOException, InterruptedException {
    if (damage.isPresent()) {
      return replaced(Optional.empty(), damage.get(), control);
    }
    if (known.isPresent()) {
      return returning(known.get(), control);
    }
    if (token.isPresent()) {
      return GroupBootstrap.join(token.get(), options, trust, say);
    }
    GroupBootstrap formation = new GroupBootstrap(options, id, trust, say);
    control.open(formation);
    return formation.form();
  }

  /** A directory's own record counts; what --peers adds may help to find the others. */
  private MemberIdentity returning(MemberIdentity known, AuthenticatingEndpoint control)
      throws GroupRefused, IOException, InterruptedException {
    if (options.id().isPresent() && !options.id().get().equals(id)) {
      say.accept("the group knows this controller as " + id + ", not " + options.id().get());
    }
    Map<String, String> peers = news(known.peers());
    for (Map.Entry<String, String> recorded : known.peers().entrySet()) {
      String given = peers.put(recorded.getKey(), recorded.getValue());
      if (given != null && !given.equals(recorded.getValue())) {
        say.accept(
            "--peers says that "
                + recorded.getKey()
                + " is at "
                + given
                + ": the group knows it at "
                + recorded.getValue());
      }
    }
    MemberIdentity own = known.withPeers(peers);
    if (own.isFromFuture(Instant.now()) && own.authorityKey().isPresent()) {
      say.accept(own.outOfTime(Instant.now()) + ": renewing the certificate");
      own = own.renewed(Instant.now());
      own.save(options.data());
    }
    if (own.admitted()) {
      checkStanding(own, peers);
    } else if (!own.founder()) {
      checkAuthority(own, peers);
    }
    boolean founding = own.founder() && !own.admitted();
    if (!founding && !Replicator.isBegun(options.data(), own.group())) {
      // perhaps it was never begun; but it may have promised something, and lost that
      return replaced(
          Optional.of(own),
          new DamagedDataException(
              options.data().resolve(own.group().toString()),
              "the log of " + own.name() + " is gone"),
          control);
    }
    return own;
  }

  private MemberIdentity replaced(
      Optional<MemberIdentity> record, DamagedDataException what, AuthenticatingEndpoint control)
      throws GroupRefused, IOException, InterruptedException {
    return new MemberReplacement(options, id, record, trust, what, say).await(control);
  }

  /** Returns how far the group is, as far as those told it that were asked. */
  KnownCommit told() {
    return told;
  }

  /** Whoever is asked first and knows the leader gives its answer: then no other need be asked. */
  private void checkStanding(MemberIdentity own, Map<String, String> peers) throws GroupRefused {
    for (Map.Entry<String, String> peer : peers.entrySet()) {
      if (!peer.getKey().equals(own.id()) && stands(own, peer.getValue())) {
        return;
      }
    }
  }

  /** The group may have another since this controller was let in, and know it no more. */
  private void checkAuthority(MemberIdentity own, Map<String, String> peers) throws GroupRefused {
    for (Map.Entry<String, String> peer : peers.entrySet()) {
      if (!peer.getKey().equals(own.id())) {
        refuseOutdated(own, peer.getValue());
      }
    }
  }

  /** Returns whether the leader says that this is a member still. */
  private boolean stands(MemberIdentity own, String address) throws GroupRefused {
    try {
      ControlMessage answer =
          ControlClient.ask(
              address, Map.of(ControlField.OPERATION, ControlField.STAND), own, STAND_WITHIN);
      if (answer.get(ControlField.OUTCOME).equals(ControlField.REFUSED)) {
        throw new GroupRefused(answer.get(ControlField.WHY));
      }
      told = told.and(GroupStatus.committed(answer));
      return answer.get(ControlField.OUTCOME).equals(ControlField.DONE);
    } catch (IOException e) {
      LOG.info("{} did not confirm this controller's membership: {}", address, FailureText.of(e));
      refuseOutdated(own, address);
      return false;
    }
  }

  /** Nobody would answer it, and it would wait for a leader for ever. */
  private void refuseOutdated(MemberIdentity own, String address) throws GroupRefused {
    try {
      if (ControlClient.isLater(address, own, trust, STAND_WITHIN)) {
        throw new GroupRefused(
            "the certificate authority was rotated after "
                + options.data()
                + " was written, so the group no longer trusts this controller. If it is still a"
                + " member, run baton cluster remove "
                + own.id()
                + ". Then run baton cluster add, and start it with an empty data directory");
      }
    } catch (IOException e) {
      LOG.debug("{} did not report its certificate authority", address, e);
    }
  }
}
