package baton.shadow.compare;

import baton.controller.model.Job;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What two schedulers did with the same jobs.
 *
 * @param all the totals of all jobs
 * @param earlier how many jobs Baton would have started earlier, by more than slurmctld takes to
 *     look at its queue again
 * @param later how many it would have started later by more than that
 * @param elsewhere how many it would have started on other nodes
 * @param allCpuSeconds what the cluster had to give meanwhile
 * @param observedSeconds for how long both were compared; time without a shadow does not count
 * @param groups the totals of each partition and of each user
 * @param latest the last jobs that both have started, the latest last
 */
public record Decisions(
    @JsonUnwrapped Totals all,
    long earlier,
    long later,
    long elsewhere,
    long allCpuSeconds,
    long observedSeconds,
    List<Group> groups,
    List<Decision> latest) {
  private static final int MOST_LATEST = 50;

  /** Of each kind; later ones are added up as one. */
  private static final int MOST_GROUPS = 200;

  private static final String OTHERS = "(others)";

  /** Before any job was started. */
  public static final Decisions NONE =
      new Decisions(Totals.NONE, 0, 0, 0, 0, 0, List.of(), List.of());

  public Decisions {
    // reports of earlier versions have none
    groups =
        groups == null
            ? List.of()
            : groups.stream().map(one -> one.observedFor(observedSeconds)).toList();
    latest = List.copyOf(latest);
  }

  /** What a group of jobs has in common. */
  public enum Kind {
    PARTITION,
    USER
  }

  /**
   * The jobs of a partition or a user.
   *
   * @param uncertainSeconds the margin of their mean waits; {@link Decisions} computes it
   */
  public record Group(
      Kind kind, String name, @JsonUnwrapped Totals totals, double uncertainSeconds) {
    public Group(Kind kind, String name, Totals totals) {
      this(kind, name, totals, 0);
    }

    private Group observedFor(long seconds) {
      return new Group(kind, name, totals, totals.marginSeconds(seconds));
    }
  }

  /** The two groups that a job counts for. */
  record Member(String partition, String user) {
    static Member of(Job job) {
      String name = job.request().userName();
      return new Member(
          job.partition() == null ? "" : job.partition().value(),
          name == null ? job.request().userId().toString() : name);
    }
  }

  /**
   * A job that both have started.
   *
   * @param job its id, or that of a task of an array
   * @param partition where Baton would have started it
   * @param user whose it is
   * @param eligible since when it could have started, and was in the comparison
   * @param start when slurmctld started it
   * @param nodes where
   * @param wouldStart when Baton would have
   * @param wouldNodes where
   */
  public record Decision(
      String job,
      String partition,
      String user,
      Instant eligible,
      Instant start,
      String nodes,
      Instant wouldStart,
      String wouldNodes) {
    public Decision {
      partition = partition == null ? "" : partition; // reports of earlier versions have none
      user = user == null ? "" : user;
    }

    long waited() {
      return Duration.between(eligible, start).toSeconds();
    }

    long wouldHaveWaited() {
      return Duration.between(eligible, wouldStart).toSeconds();
    }

    /** Whether a scheduler had the choice between both jobs. */
    boolean competedWith(Decision other) {
      return partition.equals(other.partition)
          && stillWaitedAt(other.eligible)
          && other.stillWaitedAt(eligible);
    }

    private boolean stillWaitedAt(Instant moment) {
      return !start.isBefore(moment) || !wouldStart.isBefore(moment);
    }
  }

  /** How far chance may have moved the difference of all jobs' mean waits, in seconds. */
  @JsonProperty
  public double uncertainSeconds() {
    return marginSeconds(all);
  }

  /** The same for some of the jobs. */
  public double marginSeconds(Totals jobs) {
    return jobs.marginSeconds(observedSeconds);
  }

  /** What of the cluster's CPUs was in use under slurmctld, in percent. */
  @JsonProperty
  public double utilisation() {
    return percentOfCpus(all.cpuSeconds());
  }

  /** What would have been under Baton. */
  @JsonProperty
  public double wouldHaveUtilisation() {
    return percentOfCpus(all.wouldHaveCpuSeconds());
  }

  /** A CPU time as a share of what the cluster had to give. */
  public double percentOfCpus(long cpuSeconds) {
    return Totals.percent(cpuSeconds, allCpuSeconds);
  }

  /** The same without single jobs and users. */
  public Decisions withoutRecords() {
    List<Group> partitions = groups.stream().filter(one -> one.kind() == Kind.PARTITION).toList();
    return new Decisions(
        all, earlier, later, elsewhere, allCpuSeconds, observedSeconds, partitions, List.of());
  }

  /** With one more job that both have started. */
  Decisions and(Decision one, StartOrder.Pairs pairs, Duration cycle) {
    Totals more =
        Totals.ofStart(one.waited(), one.wouldHaveWaited(), pairs.same(), pairs.swapped());
    long difference = one.wouldHaveWaited() - one.waited();
    List<Decision> jobs = new ArrayList<>(latest);
    jobs.add(one);
    return new Decisions(
        all.plus(more),
        earlier + (difference < -cycle.toSeconds() ? 1 : 0),
        later + (difference > cycle.toSeconds() ? 1 : 0),
        elsewhere + (one.nodes().equals(one.wouldNodes()) ? 0 : 1),
        allCpuSeconds,
        observedSeconds,
        groupsWith(Map.of(new Member(one.partition(), one.user()), more)),
        jobs.subList(Math.max(0, jobs.size() - MOST_LATEST), jobs.size()));
  }

  /**
   * With the time between two states.
   *
   * @param cpus how many the cluster had
   * @param used the CPU time that jobs had in it
   */
  Decisions and(Duration time, long cpus, Map<Member, Totals> used) {
    return new Decisions(
        used.values().stream().reduce(all, Totals::plus),
        earlier,
        later,
        elsewhere,
        allCpuSeconds + cpus * time.toSeconds(),
        observedSeconds + time.toSeconds(),
        groupsWith(used),
        latest);
  }

  private List<Group> groupsWith(Map<Member, Totals> more) {
    List<Group> next = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      Map<String, Totals> byName = new LinkedHashMap<>();
      groups.stream()
          .filter(group -> group.kind() == kind)
          .forEach(group -> byName.put(group.name(), group.totals()));
      more.forEach((member, totals) -> {
        String name = kind == Kind.USER ? member.user() : member.partition();
        boolean hasRoom = byName.size() < MOST_GROUPS || byName.containsKey(name);
        byName.merge(hasRoom ? name : OTHERS, totals, Totals::plus);
      });
      byName.forEach((name, totals) -> next.add(new Group(kind, name, totals)));
    }
    return next;
  }
}
