package baton.controller.replication.membership;

import baton.controller.model.Format;
import baton.controller.replication.Replicator;
import baton.controller.replication.control.AuthenticatingEndpoint;
import baton.controller.replication.control.ControlEndpoint;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.GroupMember;
import baton.controller.replication.group.GroupView;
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

/** Handles requests at a member's control endpoint. Thread-safe; blocks. */
final class MemberEndpoint implements AuthenticatingEndpoint.Host {
  private static final Duration PROVE_WITHIN = Duration.ofSeconds(2);
  private static final Duration RENEW_WITHIN = Duration.ofSeconds(2);
  private static final Duration FORWARD_WITHIN = Duration.ofSeconds(30);

  /**
   * What who has a certificate may ask though he is no member: to become one, and whether he is.
   */
  private static final Set<String> OF_OUTSIDERS =
      Set.of(ControlField.ADMIT, ControlField.REPLACE, ControlField.STAND);

  /** What is answered with the authority's key. */
  private static final Set<String> OF_NEWCOMERS = Set.of(ControlField.JOIN, ControlField.REPLACE);

  private final ControllerGroup group;

  MemberEndpoint(ControllerGroup group) {
    this.group = group;
  }

  @Override
  public Map<String, String> answer(Optional<String> member, ControlMessage request)
      throws IOException {
    String operation = request.get(ControlField.OPERATION);
    if (operation.equals(ControlField.PROBE)) {
      return Map.of(
          ControlField.OUTCOME,
          ControlField.DONE,
          ControlField.STATE,
          ControlField.MEMBER,
          ControlField.ID,
          group.identity().id(),
          ControlField.FORMAT,
          Long.toString(Format.newest().value()),
          ControlField.VOTERS,
          String.join(",", group.identity().voters()),
          ControlField.ROOM,
          Boolean.toString(group.hasRoom()),
          ControlField.CONF,
          group.confDifference(),
          ControlField.TIME,
          Long.toString(System.currentTimeMillis()),
          ControlField.PROCESS,
          group.network().process(),
          ControlField.AUTHORITY,
          AuthorityChange.told(group.identity().authority()));
    }
    ControllerGroup.Running now = group.running();
    if (operation.equals(ControlField.RENEW) && member.isPresent()) {
      if (now != null && isClosed(now.replicator().group().view(), member, operation)) {
        return ControlReplies.refused(member.get() + " is not a member");
      }
      group.renew();
      return ControlReplies.done();
    }
    if (operation.equals(ControlField.CURRENT) && member.isPresent() && now != null) {
      return isClosed(now.replicator().group().view(), member, operation)
          ? ControlReplies.refused(member.get() + " is not a member")
          : LagWatch.answer(group);
    }
    boolean isForwarded = member.isPresent() && !request.get(ControlField.FORWARDED).isEmpty();
    if (operation.startsWith(ControlField.OF_MACHINE) && !isForwarded) {
      return ControlReplies.refused("this request must be authenticated with a machine key");
    }
    if (operation.equals(ControlField.AUTHORITY_KEY) && member.isPresent() && now != null) {
      boolean isVouched = !isForwarded && !request.get(ControlField.VOUCHED).isEmpty();
      return now.operations().authorityKey(member.get(), isVouched);
    }
    if (operation.equals(ControlField.TAKE_AUTHORITY)
        || operation.equals(ControlField.SETTLE_AUTHORITY)) {
      return follow(member, request);
    }
    return led(member, request, Optional.empty());
  }

  /** The leader gives the group another authority. Nobody else is followed. */
  private Map<String, String> follow(Optional<String> member, ControlMessage request)
      throws IOException {
    ControllerGroup.Running now = group.running();
    if (now == null) {
      return ControlReplies.waitFor("this controller is starting");
    }
    GroupView view = now.replicator().group().view();
    if (member.isEmpty() || view.leads() || !view.leader().equals(member)) {
      return ControlReplies.leaderless();
    }
    String wanted = request.get(ControlField.AUTHORITY);
    if (request.get(ControlField.OPERATION).equals(ControlField.TAKE_AUTHORITY)) {
      group.takeAuthority(member.get(), wanted);
    } else if (!group.settleAuthority(wanted)) {
      return ControlReplies.waitFor("the controller has a different certificate authority");
    }
    return ControlReplies.done();
  }

  @Override
  public Map<String, String> join(JoinToken token, ControlMessage request) throws IOException {
    if (!request.get(ControlField.OPERATION).equals(ControlField.JOIN)) {
      return ControlReplies.refused("a token is valid only for joining");
    }
    return led(Optional.empty(), request, Optional.of(token));
  }

  @Override
  public Map<String, String> machine(
      ControlEndpoint.Visitor visitor, ControlMessage request, byte[] digest) throws IOException {
    Map<String, String> fields = new TreeMap<>(request.fields());
    fields.put(ControlField.PROOF, request.proof());
    fields.put(ControlField.DIGEST, Hex.of(digest));
    fields.put(ControlField.SEEN_AT, visitor.address());
    return request.get(ControlField.OPERATION).startsWith(ControlField.OF_MACHINE)
        ? led(Optional.empty(), new ControlMessage(fields, ""), Optional.empty())
        : ControlReplies.refused("a machine key does not authorize this request");
  }

  /** Answers if this member leads, else passes the question on to who does. */
  private Map<String, String> led(
      Optional<String> member, ControlMessage request, Optional<JoinToken> token)
      throws IOException {
    ControllerGroup.Running now = group.running();
    if (now == null) {
      return ControlReplies.waitFor("this controller is starting");
    }
    GroupView view = now.replicator().group().view();
    boolean isForwarded = member.isPresent() && !request.get(ControlField.FORWARDED).isEmpty();
    if (!view.leads()) {
      if (request.get(ControlField.OPERATION).equals(ControlField.STATUS)
          && !isClosed(view, member, ControlField.STATUS)
          && (view.leader().isEmpty() || isForwarded)) {
        return group.status();
      }
      return view.leader().isEmpty() || isForwarded
          ? leaderless(request, view)
          : forward(view.leader().get(), member, request, token);
    }
    // What a leader says that others have deposed meanwhile would be wrong.
    if (!isCurrent(now.replicator(), PROVE_WITHIN)) {
      return leaderless(request, view);
    }
    if (group.identity().authority().isChanging()
        && OF_NEWCOMERS.contains(request.get(ControlField.OPERATION))
        && (isForwarded
            || token.isPresent()
            || (member.isPresent() && request.get(ControlField.VOUCHED).isEmpty()))) {
      // who has the old key could come as a member, for the new one
      return ControlReplies.waitFor(
          "a certificate authority rotation is in progress. If it does not finish, run"
              + " baton cluster rotate --authority to see what it is waiting for");
    }
    if (!isForwarded) {
      return carryOut(now.operations(), member, request, token);
    }
    if (view.member(member.get()).isEmpty()) {
      return ControlReplies.refused(member.get() + " is not a member");
    }
    Optional<JoinToken> shown = JoinToken.parse(request.get(ControlField.TOKEN));
    String asking = request.get("member");
    return carryOut(
        now.operations(),
        asking.isEmpty() ? Optional.empty() : Optional.of(asking),
        request,
        shown);
  }

  /** Also without a leader it is certain that what was committed is so. */
  private static Map<String, String> leaderless(ControlMessage request, GroupView view) {
    return request.get(ControlField.OPERATION).equals(ControlField.STAND)
        ? GroupStatus.withCommitted(ControlReplies.leaderless(), view, -1)
        : ControlReplies.leaderless();
  }

  /** Whether the state here becomes current in time. Blocks. */
  static boolean isCurrent(Replicator<?, ?, ?> replicator, Duration within) {
    try {
      return replicator
          .awaitCurrent(within)
          .toCompletableFuture()
          .get(2 * within.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  private Map<String, String> forward(
      String leader, Optional<String> member, ControlMessage request, Optional<JoinToken> token)
      throws IOException {
    Map<String, String> fields = new TreeMap<>(request.fields());
    fields.put(ControlField.FORWARDED, "1");
    fields.put("member", member.orElse(""));
    fields.put(ControlField.TOKEN, token.map(JoinToken::text).orElse(""));
    try {
      return group.network().ask(leader, fields, FORWARD_WITHIN).fields();
    } catch (InterruptedIOException stopped) {
      throw stopped;
    } catch (IOException e) {
      return ControlReplies.waitFor("the leader does not answer: " + FailureText.of(e));
    }
  }

  private Map<String, String> carryOut(
      GroupOperations operations,
      Optional<String> member,
      ControlMessage request,
      Optional<JoinToken> token)
      throws IOException {
    String operation = request.get(ControlField.OPERATION);
    if (isClosed(group.running().replicator().group().view(), member, operation)) {
      return ControlReplies.refused(member.get() + " is not a member");
    }
    return switch (operation) {
      case ControlField.STATUS -> group.status();
      case ControlField.JOIN -> operations.join(request, token);
      case ControlField.ADMIT ->
          member.isEmpty()
              ? ControlReplies.refused("a certificate is needed")
              : operations.admit(member.get(), request);
      case ControlField.REPLACE -> operations.replace(member, request);
      case ControlField.STAND ->
          member.isEmpty()
              ? ControlReplies.refused("a certificate is needed")
              : operations.stand(member.get());
      case ControlField.ADD -> operations.add(request);
      case ControlField.REMOVE -> operations.remove(request);
      case ControlField.TRANSFER -> operations.transfer(request);
      case ControlField.ROTATE -> rotate();
      case ControlField.REPLACE_AUTHORITY -> group.authority().replace();
      default ->
          operation.startsWith(ControlField.MACHINE)
              ? group.machines().answer(request.fields())
              : ControlReplies.refused("this controller does not support the request");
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
              .ask(member.name(), Map.of(ControlField.OPERATION, ControlField.RENEW), RENEW_WITHIN);
        } catch (InterruptedIOException stopped) {
          throw stopped;
        } catch (IOException e) {
          failed.append(' ').append(MemberName.id(member.name()));
        }
      }
    }
    group.renew();
    return failed.isEmpty()
        ? ControlReplies.done()
        : ControlReplies.waitFor("these controllers still have the old certificate:" + failed);
  }
}
