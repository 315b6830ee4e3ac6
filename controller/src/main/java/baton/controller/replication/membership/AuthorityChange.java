package baton.controller.replication.membership;

import baton.controller.clock.Pause;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.identity.CertificateAuthority;
import baton.controller.replication.identity.MemberName;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rotates the certificate authority, on the leader. The old one is trusted until all members use
 * the new one and secrets are resealed. It signs the new one, so members and machines can
 * authenticate each other throughout.
 *
 * <p>The leader's authority is right: whoever has another takes that. So each step can be done
 * again, by this leader or the next, whatever was done before. Thread-safe; blocks.
 */
final class AuthorityChange {
  private static final Logger LOG = LoggerFactory.getLogger(AuthorityChange.class);

  /** Munge is asked on both sides, on machines that may be busy. */
  private static final Duration TAKE_WITHIN = Duration.ofSeconds(10);

  /** Longer than a lane waits before it connects again. */
  private static final long RECONNECT_MILLIS = 600;

  private final ControllerGroup group;
  private String said = "";

  AuthorityChange(ControllerGroup group) {
    this.group = group;
  }

  /**
   * Replaces the authority. One that was begun comes to its end first, and is replaced as well: who
   * was removed meanwhile may have its key. If the lead changes meanwhile, the answer sends the
   * caller to the next leader.
   */
  synchronized Map<String, String> replace() throws IOException {
    long term = view().term();
    try {
      Map<String, String> answer = finishAndReplace();
      return isDone(answer) || leadsIn(term) ? answer : ControlReplies.leaderless();
    } catch (IOException e) {
      if (e instanceof InterruptedIOException || leadsIn(term)) {
        throw e;
      }
      return ControlReplies.leaderless();
    }
  }

  private boolean leadsIn(long term) {
    GroupView view = view();
    return view.leads() && view.term() == term;
  }

  private GroupView view() {
    return group.running().replicator().group().view();
  }

  private Map<String, String> finishAndReplace() throws IOException {
    Map<String, String> ended = finish();
    if (!isDone(ended)) {
      return ended;
    }
    Map<String, String> ready =
        group.machines().answer(Map.of(ControlField.OPERATION, ControlField.MACHINES_READY));
    if (!isDone(ready)) {
      return ready;
    }
    Instant now = Instant.now();
    group.change(member -> member.under(member.authority().next(now), now));
    LOG.info("certificate authority rotation started");
    return finish();
  }

  /** Goes on with what another leader has left, or what had to wait for a member. */
  synchronized void goOn() {
    if (!view().leads()) {
      return;
    }
    String now;
    try {
      if (!isOpen()) {
        return;
      }
      Map<String, String> ended = finish();
      now =
          isDone(ended)
              ? "complete; only the new authority is trusted"
              : ended.get(ControlField.WHY);
    } catch (IOException | RuntimeException e) {
      now = FailureText.of(e);
    }
    if (!now.equals(said)) {
      said = now;
      LOG.info("certificate authority rotation: {}", now);
    }
  }

  private static boolean isDone(Map<String, String> answer) {
    return ControlField.DONE.equals(answer.get(ControlField.OUTCOME));
  }

  /** What a member says of its authority. */
  static String told(CertificateAuthority authority) {
    return authority.fingerprint() + (authority.isChanging() ? ControlField.CHANGING : "");
  }

  private boolean isOpen() {
    CertificateAuthority own = group.identity().authority();
    return own.isChanging() || group.others().stream().anyMatch(member -> isOther(member, own));
  }

  private boolean isOther(String member, CertificateAuthority own) {
    try {
      String its = group.probe(member, ControlField.AUTHORITY);
      return !its.isEmpty() && !its.equals(told(own));
    } catch (IOException away) {
      return false;
    }
  }

  private Map<String, String> finish() throws IOException {
    Map<String, String> taken =
        tellOthers(
            ControlField.TAKE_AUTHORITY,
            lacking ->
                "the rotation needs all controllers, and these are missing: "
                    + lacking
                    + ". Start them, or run baton cluster remove for those that are lost. Then"
                    + " run this command again");
    if (!isDone(taken)) {
      return taken;
    }
    if (group.identity().authority().isChanging()) {
      Map<String, String> sealed =
          group.machines().answer(Map.of(ControlField.OPERATION, ControlField.MACHINES_SEAL));
      if (!isDone(sealed)) {
        return sealed;
      }
    }
    Map<String, String> settled =
        tellOthers(
            ControlField.SETTLE_AUTHORITY,
            behind ->
                "these controllers still trust the old certificate authority: "
                    + behind
                    + ". The rotation continues automatically");
    if (!isDone(settled)) {
      return settled;
    }
    return group.settleAuthority(group.identity().authority().fingerprint())
        ? ControlReplies.done()
        : ControlReplies.waitFor("the certificate authority has changed again");
  }

  /**
   * Has all other members do a step. One that does not know this leader is not lost: an election is
   * under way, or it has missed some heartbeats.
   *
   * @param complaint makes the reason to wait from the list of those that failed
   */
  private Map<String, String> tellOthers(String operation, UnaryOperator<String> complaint)
      throws IOException {
    Map<String, String> request =
        Map.of(
            ControlField.OPERATION,
            operation,
            ControlField.AUTHORITY,
            group.identity().authority().fingerprint());
    List<String> failed = new ArrayList<>();
    boolean isDoubted = false;
    for (String member : group.others()) {
      String why;
      try {
        Map<String, String> answer = askTwice(member, request);
        if (ControlReplies.isLeaderless(answer)) {
          isDoubted = true;
          continue;
        }
        why = isDone(answer) ? "" : answer.getOrDefault(ControlField.WHY, "no answer");
      } catch (InterruptedIOException stopped) {
        throw stopped;
      } catch (IOException e) {
        why = FailureText.of(e);
      }
      if (!why.isEmpty()) {
        failed.add(MemberName.id(member) + " (" + why + ")");
      }
    }
    if (!failed.isEmpty()) {
      return ControlReplies.waitFor(complaint.apply(String.join(", ", failed)));
    }
    return isDoubted ? ControlReplies.leaderless() : ControlReplies.done();
  }

  /** A second of silence ends a connection, and that is no reason to call a member lost. */
  private Map<String, String> askTwice(String member, Map<String, String> request)
      throws IOException {
    try {
      return group.network().ask(member, request, TAKE_WITHIN).fields();
    } catch (InterruptedIOException stopped) {
      throw stopped;
    } catch (IOException once) {
      LOG.debug("retrying the request to {}", member, once);
      Pause.ofMillis(RECONNECT_MILLIS);
      return group.network().ask(member, request, TAKE_WITHIN).fields();
    }
  }
}
