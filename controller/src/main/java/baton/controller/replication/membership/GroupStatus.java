package baton.controller.replication.membership;

import baton.controller.replication.control.ControlField;
import baton.controller.replication.control.ControlMessage;
import baton.controller.replication.control.ControlReplies;
import baton.controller.replication.group.GroupMember;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.group.KnownCommit;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.MemberName;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Who belongs to a group, who leads and how far they are, as names and values for the control
 * endpoint.
 */
final class GroupStatus {

  /**
   * A change of the leader to this member.
   *
   * @param millis how long no leader had been heard of before
   */
  record Failover(Instant at, long millis) {}

  private GroupStatus() {}

  /**
   * Adds how far the group is, for a member that starts.
   *
   * @param acknowledged up to where that one had acknowledged the log; -1 when that is not known
   */
  static Map<String, String> withCommitted(
      Map<String, String> answer, GroupView view, long acknowledged) {
    Map<String, String> all = new TreeMap<>(answer);
    all.put(ControlField.COMMITTED, Long.toString(view.committed()));
    all.put(ControlField.TERM, Long.toString(view.term()));
    all.put(ControlField.ACKNOWLEDGED, Long.toString(acknowledged));
    return all;
  }

  /** Reads what {@link #withCommitted} has added; one of an earlier version tells nothing. */
  static KnownCommit committed(ControlMessage answer) {
    try {
      return new KnownCommit(
          Long.parseLong(answer.get(ControlField.TERM)),
          Long.parseLong(answer.get(ControlField.COMMITTED)),
          Long.parseLong(answer.get(ControlField.ACKNOWLEDGED)),
          answer.get(ControlField.OUTCOME).equals(ControlField.DONE));
    } catch (NumberFormatException untold) {
      return KnownCommit.NOTHING;
    }
  }

  /**
   * Tells what a member knows.
   *
   * @param last null when this member has not become the leader of others
   * @param confDifference where slurm.conf of a member differs from what is in force
   */
  static Map<String, String> of(
      MemberIdentity self, GroupView view, Failover last, UnaryOperator<String> confDifference) {
    Map<String, String> all = new TreeMap<>(ControlReplies.done());
    all.put("cluster", self.cluster());
    all.put("answered-by", MemberName.id(view.self()));
    all.put("leader", view.leader().map(MemberName::id).orElse(""));
    all.put("term", Long.toString(view.term()));
    all.put("committed", Long.toString(view.committed()));
    all.put("applied", Long.toString(view.applied()));
    if (last != null) {
      all.put("failover-at", last.at().toString());
      all.put("failover-millis", Long.toString(last.millis()));
    }
    int number = 0;
    for (GroupMember member : view.members()) {
      String key = "member." + number++ + ".";
      all.put(key + "id", MemberName.id(member.name()));
      all.put(key + "name", member.name());
      // the log of a restored controller has no address for it until another joins
      all.put(
          key + "address", member.name().equals(view.self()) ? self.address() : member.address());
      all.put(key + ControlField.CONF, confDifference.apply(member.name()));
      all.put(
          key + "role",
          view.leader().filter(member.name()::equals).isPresent() ? "leader" : "follower");
      all.put(
          key + "lag",
          member.matched() < 0
              ? ""
              : Long.toString(Math.max(0, view.committed() - member.matched())));
      all.put(
          key + "heard-millis",
          member.heardMillisAgo() < 0 ? "" : Long.toString(member.heardMillisAgo()));
    }
    return all;
  }
}
