package baton.controller.replication.membership;

import baton.controller.model.Format;
import baton.controller.replication.Replicator;
import baton.controller.replication.door.Answers;
import baton.controller.replication.door.Door;
import baton.controller.replication.door.DoorField;
import baton.controller.replication.door.DoorWire;
import baton.controller.replication.door.GroupDoor;
import baton.controller.replication.group.GroupMember;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.group.Reason;
import baton.controller.replication.identity.Hex;
import baton.controller.replication.identity.JoinToken;
import baton.controller.replication.identity.MemberName;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** What is answered at the door of a member. Thread-safe; blocks. */
final class MemberDoor implements GroupDoor.Host {
  private static final Duration PROVE_WITHIN = Duration.ofSeconds(2);
  private static final Duration RENEW_WITHIN = Duration.ofSeconds(2);
  private static final Duration FORWARD_WITHIN = Duration.ofSeconds(30);

  /**
   * What who has a certificate may ask though he is no member: to become one, and whether he is.
   */
  private static final Set<String> OF_OUTSIDERS =
      Set.of(DoorField.ADMIT, DoorField.REPLACE, DoorField.STAND);

  /** What is answered with the authority's key. */
  private static final Set<String> OF_NEWCOMERS = Set.of(DoorField.JOIN, DoorField.REPLACE);

  private final ControllerGroup group;

  MemberDoor(ControllerGroup group) {
    this.group = group;
  }

  @Override
  public Map<String, String> answer(Optional<String> member, DoorWire request) throws IOException {
    String operation = request.get(DoorField.OPERATION);
    if (operation.equals(DoorField.PROBE)) {
      return Map.of(
          DoorField.OUTCOME,
          DoorField.DONE,
          DoorField.STATE,
          DoorField.MEMBER,
          DoorField.ID,
          group.identity().id(),
          DoorField.FORMAT,
          Long.toString(Format.newest().value()),
          DoorField.ROOM,
          Boolean.toString(group.hasRoom()),
          DoorField.CONF,
          group.confDifference(),
          DoorField.TIME,
          Long.toString(System.currentTimeMillis()),
          DoorField.PROCESS,
          group.network().process(),
          DoorField.AUTHORITY,
          AuthorityChange.told(group.identity().authority()));
    }
    ControllerGroup.Running now = group.running();
    if (operation.equals(DoorField.RENEW) && member.isPresent()) {
      if (now != null && isClosed(now.replicator().group().view(), member, operation)) {
        return Answers.refused(member.get() + " is not a member");
      }
      group.renew();
      return Answers.done();
    }
    boolean isForwarded = member.isPresent() && !request.get(DoorField.FORWARDED).isEmpty();
    if (operation.startsWith(DoorField.OF_MACHINE) && !isForwarded) {
      return Answers.refused("only machines ask that, by keys of their own");
    }
    if (operation.equals(DoorField.AUTHORITY_KEY) && member.isPresent() && now != null) {
      boolean isVouched = !isForwarded && !request.get(DoorField.VOUCHED).isEmpty();
      return now.operations().authorityKey(member.get(), isVouched);
    }
    if (operation.equals(DoorField.TAKE_AUTHORITY)
        || operation.equals(DoorField.SETTLE_AUTHORITY)) {
      return follow(member, request);
    }
    return led(member, request, Optional.empty());
  }

  /** The leader gives the group another authority. Nobody else is followed. */
  private Map<String, String> follow(Optional<String> member, DoorWire request) throws IOException {
    ControllerGroup.Running now = group.running();
    if (now == null) {
      return Answers.waitFor("this controller is starting");
    }
    GroupView view = now.replicator().group().view();
    if (member.isEmpty() || view.leads() || !view.leader().equals(member)) {
      return Answers.leaderless();
    }
    String wanted = request.get(DoorField.AUTHORITY);
    if (request.get(DoorField.OPERATION).equals(DoorField.TAKE_AUTHORITY)) {
      group.takeAuthority(member.get(), wanted);
    } else if (!group.settleAuthority(wanted)) {
      return Answers.waitFor("it has another authority");
    }
    return Answers.done();
  }

  @Override
  public Map<String, String> join(JoinToken token, DoorWire request) throws IOException {
    if (!request.get(DoorField.OPERATION).equals(DoorField.JOIN)) {
      return Answers.refused("a token is good for joining only");
    }
    return led(Optional.empty(), request, Optional.of(token));
  }

  @Override
  public Map<String, String> machine(Door.Visitor visitor, DoorWire request, byte[] digest)
      throws IOException {
    Map<String, String> fields = new TreeMap<>(request.fields());
    fields.put(DoorField.PROOF, request.proof());
    fields.put(DoorField.DIGEST, Hex.of(digest));
    fields.put(DoorField.SEEN_AT, visitor.address());
    return request.get(DoorField.OPERATION).startsWith(DoorField.OF_MACHINE)
        ? led(Optional.empty(), new DoorWire(fields, ""), Optional.empty())
        : Answers.refused("a machine cannot ask that");
  }

  /** Answers if this member leads, else passes the question on to who does. */
  private Map<String, String> led(
      Optional<String> member, DoorWire request, Optional<JoinToken> token) throws IOException {
    ControllerGroup.Running now = group.running();
    if (now == null) {
      return Answers.waitFor("this controller is starting");
    }
    GroupView view = now.replicator().group().view();
    boolean isForwarded = member.isPresent() && !request.get(DoorField.FORWARDED).isEmpty();
    if (!view.leads()) {
      if (request.get(DoorField.OPERATION).equals(DoorField.STATUS)
          && !isClosed(view, member, DoorField.STATUS)
          && (view.leader().isEmpty() || isForwarded)) {
        return group.status();
      }
      return view.leader().isEmpty() || isForwarded
          ? leaderless(request, view)
          : forward(view.leader().get(), member, request, token);
    }
    if (!isCurrentLeader(now.replicator())) {
      return leaderless(request, view);
    }
    if (group.identity().authority().isChanging()
        && OF_NEWCOMERS.contains(request.get(DoorField.OPERATION))
        && (isForwarded
            || token.isPresent()
            || (member.isPresent() && request.get(DoorField.VOUCHED).isEmpty()))) {
      // who has the old key could come as a member, for the new one
      return Answers.waitFor(
          "the group's authority is being replaced. If that lasts: baton cluster rotate --authority"
              + " says for whom it waits");
    }
    if (!isForwarded) {
      return carryOut(now.operations(), member, request, token);
    }
    if (view.member(member.get()).isEmpty()) {
      return Answers.refused(member.get() + " is not a member");
    }
    Optional<JoinToken> shown = JoinToken.parse(request.get(DoorField.TOKEN));
    String asking = request.get("member");
    return carryOut(
        now.operations(),
        asking.isEmpty() ? Optional.empty() : Optional.of(asking),
        request,
        shown);
  }

  /** Also without a leader it is certain that what was committed is so. */
  private static Map<String, String> leaderless(DoorWire request, GroupView view) {
    return request.get(DoorField.OPERATION).equals(DoorField.STAND)
        ? GroupStatus.withCommitted(Answers.leaderless(), view, -1)
        : Answers.leaderless();
  }

  /** What a leader says that others have deposed meanwhile would be wrong. */
  private boolean isCurrentLeader(Replicator<?, ?, ?> replicator) {
    try {
      return replicator
          .awaitCurrent(PROVE_WITHIN)
          .toCompletableFuture()
          .get(2 * PROVE_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  private Map<String, String> forward(
      String leader, Optional<String> member, DoorWire request, Optional<JoinToken> token)
      throws IOException {
    Map<String, String> fields = new TreeMap<>(request.fields());
    fields.put(DoorField.FORWARDED, "1");
    fields.put("member", member.orElse(""));
    fields.put(DoorField.TOKEN, token.map(JoinToken::text).orElse(""));
    try {
      return group.network().ask(leader, fields, FORWARD_WITHIN).fields();
    } catch (InterruptedIOException stopped) {
      throw stopped;
    } catch (IOException e) {
      return Answers.waitFor("the leader does not answer: " + Reason.of(e));
    }
  }

  private Map<String, String> carryOut(
      GroupOperations operations,
      Optional<String> member,
      DoorWire request,
      Optional<JoinToken> token)
      throws IOException {
    String operation = request.get(DoorField.OPERATION);
    if (isClosed(group.running().replicator().group().view(), member, operation)) {
      return Answers.refused(member.get() + " is not a member");
    }
    return switch (operation) {
      case DoorField.STATUS -> group.status();
      case DoorField.JOIN -> operations.join(request, token);
      case DoorField.ADMIT ->
          member.isEmpty()
              ? Answers.refused("a certificate is needed")
              : operations.admit(member.get(), request);
      case DoorField.REPLACE -> operations.replace(member, request);
      case DoorField.STAND ->
          member.isEmpty()
              ? Answers.refused("a certificate is needed")
              : operations.stand(member.get());
      case DoorField.ADD -> operations.add(request);
      case DoorField.REMOVE -> operations.remove(request);
      case DoorField.TRANSFER -> operations.transfer(request);
      case DoorField.ROTATE -> rotate();
      case DoorField.REPLACE_AUTHORITY -> group.authority().replace();
      default ->
          operation.startsWith(DoorField.MACHINE)
              ? group.machines().answer(request.fields())
              : Answers.refused("what is asked is not known here");
    };
  }

  /**
   * Who was removed has a good certificate for weeks still.
   *
   * @param member the name on the certificate of who asks; empty for an administrator
   */
  static boolean isClosed(GroupView view, Optional<String> member, String operation) {
    return member.isPresent()
        && view.member(member.get()).isEmpty()
        && !OF_OUTSIDERS.contains(operation);
  }

  private Map<String, String> rotate() throws IOException {
    GroupView view = group.running().replicator().group().view();
    StringBuilder failed = new StringBuilder();
    for (GroupMember member : view.members()) {
      if (!member.name().equals(view.self())) {
        try {
          group
              .network()
              .ask(member.name(), Map.of(DoorField.OPERATION, DoorField.RENEW), RENEW_WITHIN);
        } catch (InterruptedIOException stopped) {
          throw stopped;
        } catch (IOException e) {
          failed.append(' ').append(MemberName.id(member.name()));
        }
      }
    }
    group.renew();
    return failed.isEmpty()
        ? Answers.done()
        : Answers.waitFor("these have the old certificate still:" + failed);
  }
}
