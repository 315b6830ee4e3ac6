package baton.controller.explain;

import static baton.controller.explain.Inquiry.condition;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobReason;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.Partition;
import baton.controller.model.Reservation;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.rules.fit.ReservationFit;
import baton.controller.rules.reservation.MagneticReservations;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.reservation.ReservedNodes;
import baton.controller.scheduler.queue.RequestShape;
import baton.controller.scheduler.select.NodePool;
import baton.controller.scheduler.select.NodeSelector;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A job's own reservation that cannot take it, and those of others that are in its way. */
final class ReservationConditions {
  private static final String TOO_FEW_PARTS = "has too few cores or GRES for the job";

  private final Inquiry inquiry;
  private final ClusterState state;
  private final Instant now;
  private final Job job;
  private final Partition partition;

  ReservationConditions(Inquiry inquiry, Job job, Partition partition) {
    this.inquiry = inquiry;
    this.state = inquiry.state;
    this.now = inquiry.now;
    this.job = job;
    this.partition = partition;
  }

  /** Empty unless the job names a reservation in which it cannot start now. */
  Optional<Condition> own() {
    JobRequest request = job.request();
    if (Reservations.namesOf(request).isEmpty()) {
      return Optional.empty();
    }
    if (!Reservations.haveBegun(state.reservations(), request, now)) {
      return Optional.of(
          Reservations.namedBy(state.reservations(), request)
              .filter(one -> Reservations.span(one, now).start().isAfter(now))
              .min(Comparator.comparing(one -> Reservations.span(one, now).start()))
              .map(this::notBegun)
              .orElseGet(() -> unusable("is over")));
    }
    if (new ReservationFit(state, now).reason(job, partition) != null) {
      return Optional.of(unusable("has too few suitable nodes in this partition"));
    }
    List<Reservation> named = Reservations.namedBy(state.reservations(), request).toList();
    if (!named.isEmpty() && named.stream().allMatch(this::lacksParts)) {
      return Optional.of(unusable(TOO_FEW_PARTS));
    }
    return ReservedNodes.chosen(state, job, partition, now).isEmpty()
        ? Optional.of(unusable("has no nodes, or is not open to the job"))
        : Optional.empty();
  }

  /** True if its nodes would do for the job, but not the parts of them that it has. */
  private boolean lacksParts(Reservation own) {
    if (Reservations.hasWholeNodes(own)) {
      return false;
    }
    ReservedNodes parts = ReservedNodes.within(state, own);
    NodePool idle = inquiry.pool().idle();
    return NodeSelector.find(idle, job, partition, parts) == null
        && NodeSelector.find(idle, job, partition, parts.withoutParts()) != null;
  }

  /** False for a node outside the job's reservation, if that never gets other nodes. */
  Predicate<Node> attainable() {
    if (Reservations.namesOf(job.request()).size() != 1) {
      return node -> true;
    }
    Set<NodeName> fixed =
        ReservedNodes.chosen(state, job, partition, now)
            .filter(one ->
                Reservations.hasAny(one, ReservationFlag.NAMED_NODES, ReservationFlag.STATIC))
            .filter(one ->
                !Reservations.hasAny(one, ReservationFlag.FLEXIBLE, ReservationFlag.ANY_NODES))
            .map(one -> Set.copyOf(one.nodes()))
            .orElse(null);
    return node -> fixed == null || fixed.contains(node.name());
  }

  private Condition notBegun(Reservation own) {
    Instant start = Reservations.span(own, now).start();
    String when = inquiry.shows(own) ? "begins " + Words.when(start, now) : "has not begun";
    String text = "Its reservation %s %s".formatted(own.name().value(), when);
    boolean lacksNodes = new ReservationFit(state, start).reason(job, partition) != null;
    String lack = lacksNodes ? "has too few suitable nodes" : TOO_FEW_PARTS;
    Condition waits =
        lacksNodes || lacksParts(own)
            ? condition(JobReason.RESERVATION, text + ", and " + lack + ".")
                .with(Outlook.WHEN_OTHERS_ACT)
            : condition(JobReason.RESERVATION, text + ".");
    return Inquiry.notBefore(start, job, waits);
  }

  private Condition unusable(String why) {
    return condition(
            JobReason.RESERVATION,
            "Its reservation %s %s.".formatted(job.request().reservation(), why))
        .with(Outlook.WHEN_OTHERS_ACT);
  }

  /**
   * For a job that others' reservations keep from some of these nodes.
   *
   * @param fitsOn whether the job could run on some nodes, if they were idle and in service
   */
  Condition others(Set<NodeName> suitable, Predicate<Predicate<Node>> fitsOn) {
    Duration time = RequestShape.time(job, partition);
    List<Reservation> shown =
        state.reservations().values().stream()
            .filter(one -> !Reservations.isNamedBy(one, job.request()) && inquiry.shows(one))
            .filter(one -> Reservations.span(one, now).overlaps(now, now.plus(time)))
            .filter(one -> one.nodes().stream().anyMatch(suitable::contains))
            .sorted(Comparator.comparing(one -> Reservations.span(one, now).start()))
            .toList();
    long least = job.request().timeMinMinutes();
    Duration shortest = least > 0 && least < time.toMinutes() ? Duration.ofMinutes(least) : time;
    ReservedNodes atBest = ReservedNodes.atBest(state, job, partition, now, shortest);
    if (job.request().reservation() == null
        && (atBest.hindrance() != null || !fitsOn.test(node -> atBest.isOpen(node.name())))
        && !isDrawnInLater(time, fitsOn)) {
      return noGap(shown.stream().filter(one -> Reservations.leavesNoGap(one, shortest)).toList());
    }
    if (job.request().reservation() == null && !fitsOn.test(besideEndless(shortest))) {
      return condition(
              JobReason.NODE_NOT_AVAILABLE, "Nodes that the job needs are reserved without an end.")
          .with(Outlook.WHEN_OTHERS_ACT)
          .with(Advice.AVOID_ENDLESS_RESERVATION)
          .with(Words.some(shown.stream().map(this::line), shown.size()));
    }
    Condition found =
        condition(JobReason.NODE_NOT_AVAILABLE, "Nodes that the job needs are reserved.")
            .with(Advice.AVOID_RESERVED_NODES);
    Instant first = shown.isEmpty() ? now : Reservations.span(shown.get(0), now).start();
    if (first.isAfter(now)) {
      found =
          condition(
                  JobReason.NODE_NOT_AVAILABLE,
                  "With its time limit, the job would run into reservation %s, which begins %s."
                      .formatted(shown.get(0).name().value(), Words.when(first, now)))
              .with(Advice.END_BEFORE_RESERVATION);
    }
    return found.with(Outlook.YES).with(Words.some(shown.stream().map(this::line), shown.size()));
  }

  /** False for a node that a reservation without an end takes before such a job could end. */
  private Predicate<Node> besideEndless(Duration time) {
    Set<NodeName> taken =
        state.reservations().values().stream()
            .filter(one -> Reservations.isEndless(one) && Reservations.hasWholeNodes(one))
            .filter(one -> !Reservations.has(one, ReservationFlag.MAGNETIC))
            .filter(one -> one.start().isBefore(now.plus(time)))
            .flatMap(one -> one.nodes().stream())
            .collect(Collectors.toSet());
    return node -> !taken.contains(node.name());
  }

  /** A job that is too long for the rest of a magnetic reservation may fit into its next time. */
  private boolean isDrawnInLater(Duration time, Predicate<Predicate<Node>> fitsOn) {
    return MagneticReservations.of(state).drawingNextTime(job.request(), time).stream()
        .map(one -> ReservedNodes.within(state, one))
        .anyMatch(its -> fitsOn.test(node -> its.isOpen(node.name())));
  }

  private static Condition noGap(List<Reservation> shown) {
    return condition(
            JobReason.NODE_NOT_AVAILABLE,
            "Reservations never leave the nodes that the job needs free for its whole time limit.")
        .with(Outlook.WHEN_OTHERS_ACT)
        .with(Advice.FIT_INTO_GAP)
        .with(Words.some(shown.stream().map(ReservationConditions::gapLine), shown.size()));
  }

  private static String gapLine(Reservation one) {
    return "%s leaves its nodes free for at most %s"
        .formatted(one.name().value(), Words.span(Reservations.longestGap(one).orElseThrow()));
  }

  private String line(Reservation one) {
    Reservations.Span span = Reservations.span(one, now);
    String purged =
        Reservations.has(one, ReservationFlag.PURGE_WHEN_IDLE)
            ? ", or once it is unused for "
                + Words.span(Duration.ofSeconds(one.purgeAfterSeconds()))
            : "";
    return "%s%s has %s and %s%s"
        .formatted(
            one.name().value(),
            Reservations.has(one, ReservationFlag.MAINTENANCE) ? " (maintenance)" : "",
            Words.count(one.nodes().size(), "node"),
            Reservations.isEndless(one) ? "no end" : "ends " + Words.when(span.end(), now),
            purged);
  }
}
