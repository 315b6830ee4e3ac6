package baton.controller.replication.membership;

import baton.controller.replication.control.AuthenticatingEndpoint;
import baton.controller.replication.control.ControlClient;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.identity.Certificates;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.Trust;
import baton.controller.replication.storage.DamagedDataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Rejoins a member with damaged data under a new name (ADR 0036). Its votes were in that data, so
 * the old name must not vote again. In order: the leader signs a new name; the data is moved aside;
 * the new identity is saved; one membership change replaces the old name with the empty replica.
 * After a crash, the member finds either the damage or the new identity.
 */
final class MemberReplacement {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(5);
  private static final long ROUND_MILLIS = 300;

  /** Others that are damaged as well are to see this one before it ends. */
  private static final long LINGER_MILLIS = 3000;

  private static final int MOST_FORMERS = 16;

  /**
   * What is answered while the data is damaged.
   *
   * @param counts whether the group may miss this copy
   */
  private record DamagedControl(String id, boolean counts) implements AuthenticatingEndpoint.Host {
    @Override
    public Map<String, String> answer(Optional<String> member, ControlMessage request) {
      return request.get(ControlField.OPERATION).equals(ControlField.PROBE)
          ? Map.of(
              ControlField.OUTCOME,
              ControlField.DONE,
              ControlField.STATE,
              ControlField.MEMBER,
              ControlField.ID,
              id,
              ControlField.DAMAGED,
              counts ? "1" : "")
          : ControlReplies.waitFor("the data of " + id + " is damaged: it waits to be replaced");
    }
  }

  private final GroupOptions options;
  private final String id;
  private final Optional<MemberIdentity> known;
  private final Trust trust;
  private final DamagedDataException damage;
  private final Consumer<String> say;
  private final Map<String, String> peers = new LinkedHashMap<>();

  /** Whether its own copy is one that the group may lack; one never taken in waits for a leader. */
  private final boolean counts;

  /** As the record or another member knows them; empty if neither does. */
  private List<String> knownVoters;

  private String said = "";

  /**
   * @param known the record; empty when it is what is damaged
   */
  MemberReplacement(
      GroupOptions options,
      String id,
      Optional<MemberIdentity> known,
      Trust trust,
      DamagedDataException damage,
      Consumer<String> say) {
    this.options = options;
    this.id = id;
    this.known = known;
    this.trust = trust;
    this.damage = damage;
    this.say = say;
    this.counts = known.map(MemberIdentity::admitted).orElse(true);
    this.knownVoters = known.map(MemberIdentity::voters).orElse(List.of());
    peers.putAll(options.peers());
    known.ifPresent(record -> peers.putAll(record.peers()));
  }

  /**
   * Waits until a leader has given another name, and makes room for it.
   *
   * @param control where the others are told of the damage meanwhile
   * @return the new record, which is in the directory
   * @throws GroupRefused when nobody can have another copy, or the group has let it go
   */
  MemberIdentity await(AuthenticatingEndpoint control)
      throws GroupRefused, IOException, InterruptedException {
    control.open(new DamagedControl(id, counts));
    say.accept("the data is damaged: " + damage.getMessage());
    if (counts && !isMajorityLeft(voters(), Set.of(id))) {
      refuseWithoutOthers(Set.of(id), probeOthers());
    }
    while (true) {
      for (Map.Entry<String, String> peer : peers.entrySet()) {
        if (!peer.getKey().equals(id)) {
          Optional<MemberIdentity> given = ask(peer.getValue());
          if (given.isPresent()) {
            return given.get();
          }
        }
      }
      if (counts) {
        Map<String, ControlMessage> answers = probeOthers();
        Set<String> damaged = damaged(answers);
        if (!isMajorityLeft(voters(), damaged)) {
          Thread.sleep(LINGER_MILLIS);
          refuseWithoutOthers(damaged, answers);
        }
      }
      Thread.sleep(ROUND_MILLIS);
    }
  }

  /** Those that must agree to any change: as they are known, or as they are listed. */
  private Set<String> voters() {
    return knownVoters.isEmpty() ? peers.keySet() : new LinkedHashSet<>(knownVoters);
  }

  private static boolean isMajorityLeft(Collection<String> voters, Set<String> damaged) {
    long sound = voters.stream().filter(voter -> !damaged.contains(voter)).count();
    return sound > voters.size() / 2;
  }

  /** The known voters have no majority left. Returns only if another member knows ones that do. */
  private void refuseWithoutOthers(Set<String> damaged, Map<String, ControlMessage> answers)
      throws GroupRefused {
    // The record may predate the last change of members. A wrong answer only makes this member
    // wait, since the leader decides on the replacement.
    for (ControlMessage answer : answers.values()) {
      String told = answer.get(ControlField.VOTERS);
      List<String> voters = told.isEmpty() ? List.of() : List.of(told.split(",", -1));
      if (isMajorityLeft(voters, damaged)) {
        knownVoters = voters;
        return;
      }
    }
    String who =
        voters().size() == 1
            ? "This controller is the only member of its group, so there is no replica"
                + " to recover from."
            : "Members: "
                + String.join(", ", voters())
                + ". Members with damaged data: "
                + String.join(", ", damaged)
                + ". The others do not form a quorum and may lack acknowledged changes.";
    throw new GroupRefused(
        "the data is damaged: "
            + damage.getMessage()
            + "\n"
            + who
            + "\nNothing was changed. Restore "
            + options.data()
            + " from a backup (or only the named file, if the rest is intact), then restart the"
            + " controller.");
  }

  /** Returns who is damaged, this member among them. */
  private Set<String> damaged(Map<String, ControlMessage> answers) {
    Set<String> damaged = new LinkedHashSet<>(List.of(id));
    answers.forEach((peer, answer) -> {
      if (!answer.get(ControlField.DAMAGED).isEmpty()) {
        damaged.add(peer);
      }
    });
    return damaged;
  }

  /** Returns the answers by id. */
  private Map<String, ControlMessage> probeOthers() {
    Map<String, ControlMessage> answers = new LinkedHashMap<>();
    for (Map.Entry<String, String> peer : peers.entrySet()) {
      try {
        if (!peer.getKey().equals(id)) {
          answers.put(
              peer.getKey(),
              askAt(peer.getValue(), Map.of(ControlField.OPERATION, ControlField.PROBE)));
        }
      } catch (IOException away) {
        // it may be sound
      }
    }
    return answers;
  }

  private ControlMessage askAt(String address, Map<String, String> fields) throws IOException {
    return known.isPresent()
        ? ControlClient.ask(address, fields, known.get(), trust, false, ANSWER_WITHIN)
        : ControlClient.ask(address, fields, trust, ANSWER_WITHIN);
  }

  private Optional<MemberIdentity> ask(String address) throws GroupRefused, IOException {
    KeyPair keys = Certificates.newKeys();
    String own = known.map(MemberIdentity::address).orElse(peers.get(id));
    Map<String, String> request =
        new HashMap<>(GroupBootstrap.request(ControlField.REPLACE, id, own, keys));
    request.put(
        ControlField.FORMERS,
        String.join(",", known.map(MemberIdentity::formers).orElse(List.of())));
    request.put(ControlField.STATE, counts ? ControlField.MEMBER : ControlField.EMPTY);
    ControlMessage answer;
    try {
      answer = askAt(address, request);
    } catch (IOException e) {
      tell("waiting for " + address + " (" + FailureText.of(e) + ")");
      return Optional.empty();
    }
    return switch (answer.get(ControlField.OUTCOME)) {
      case ControlField.DONE ->
          Optional.of(become(GroupBootstrap.joined(answer, id, own, keys), answer));
      case ControlField.REFUSED ->
          throw new GroupRefused(
              "the data is damaged: " + damage.getMessage() + "\n" + answer.get(ControlField.WHY));
      default -> {
        tell("waiting to be replaced: " + answer.get(ControlField.WHY));
        yield Optional.empty();
      }
    };
  }

  private MemberIdentity become(MemberIdentity joined, ControlMessage answer)
      throws GroupRefused, IOException {
    MemberIdentity next = joined.after(formers(answer)).withVoters(List.copyOf(voters()));
    Path aside = DamagedData.setAside(options.data(), next.group().toString(), damage.getMessage());
    if (known.isEmpty()) {
      // not moved: it says that this is a member until the new record takes its place
      Files.copy(
          options.data().resolve(MemberIdentity.FILE),
          aside.resolve(MemberIdentity.FILE),
          StandardCopyOption.COPY_ATTRIBUTES);
    }
    next.save(options.data());
    say.accept("moved the damaged data to " + aside + "; rejoining as " + next.name());
    return next;
  }

  /** Any of its names may be the one that the group has by the time it asks. */
  private List<String> formers(ControlMessage answer) throws GroupRefused {
    Set<String> names = new LinkedHashSet<>();
    known.ifPresent(record -> {
      names.addAll(record.formers());
      names.add(record.name());
    });
    String present = answer.get(ControlField.FORMERS);
    if (!present.isEmpty()) {
      names.add(present);
    }
    if (names.size() > MOST_FORMERS) {
      throw new GroupRefused(
          "the data was damaged repeatedly before this controller could rejoin. Check its"
              + " disk, empty "
              + options.data()
              + ", and run baton cluster remove "
              + id);
    }
    return List.copyOf(names);
  }

  private void tell(String what) {
    if (!what.equals(said)) {
      said = what;
      say.accept(what);
    }
  }
}
