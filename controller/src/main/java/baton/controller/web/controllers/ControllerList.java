package baton.controller.web.controllers;

import java.util.List;

/**
 * The answer of {@code GET /api/v1/controllers}.
 *
 * @param answeredBy the id of the controller that was asked
 * @param quorum whether that controller could confirm that its state is current
 * @param leader null if it knows none
 * @param lastFailover how the present leader came to lead; null if it followed no other
 */
public record ControllerList(
    long time,
    String answeredBy,
    boolean quorum,
    String leader,
    long term,
    long committed,
    Failover lastFailover,
    List<Member> controllers) {

  /**
   * A change of leader.
   *
   * @param leaderlessMillis from the last contact with the previous leader
   */
  public record Failover(long time, long leaderlessMillis) {}

  /**
   * One controller. Only a leader knows the figures, so they are null without one.
   *
   * @param address its peer address; for operators
   * @param lag how many committed log entries it lacks
   * @param heardMillis how long ago the leader heard from it
   * @param confDifference how its slurm.conf differs from the one in force; for operators
   */
  public record Member(
      String id, String address, Long lag, Long heardMillis, String confDifference) {}

  ControllerList withoutOperatorsFields() {
    List<Member> members =
        controllers.stream()
            .map(one -> new Member(one.id(), null, one.lag(), one.heardMillis(), null))
            .toList();
    return new ControllerList(
        time, answeredBy, quorum, leader, term, committed, lastFailover, members);
  }
}
