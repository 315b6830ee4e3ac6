package baton.importer.map;

import baton.controller.fault.Failure;
import baton.controller.fault.Failures;
import baton.controller.model.ClusterState;
import baton.controller.model.Holding;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeState;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.collection.OrderedTable;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.ReservationFlag;
import baton.controller.model.flag.ShowFlag;
import baton.controller.query.JobAnswers;
import baton.controller.query.Requester;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.node.HostListFunctions;
import baton.controller.rules.node.NodeExclusivity;
import baton.controller.rules.reservation.Reservations;
import baton.importer.map.accounting.CountedTres;
import baton.importer.map.device.SharedDevices;
import baton.importer.map.device.UnsavedDevices;
import baton.importer.map.device.WithdrawnDevices;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.message.QosRecord;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedPartition;
import baton.protocol.state.SavedReservation;
import baton.protocol.state.SavedTres;
import baton.protocol.type.Behaviour;
import baton.protocol.type.ClusterNumber;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Makes of the state of a cluster, and of what slurmctld had saved of it, what slurmctld is to
 * load: the way back of {@link StateImport}. Jobs are given one by one, twice: first {@link #note}
 * for all that were saved, then {@link #of} for each of them, then {@link #others}. For one thread.
 */
public final class StateExport {
  /**
   * What else was saved that jobs refer to.
   *
   * @param release that saved
   * @param nodes node_state
   * @param tres last_tres
   * @param qos those of assoc_mgr_state
   * @param cluster the cluster's number, if it has one
   */
  public record Background(
      Release release,
      List<SavedNode> nodes,
      List<SavedTres> tres,
      List<QosRecord> qos,
      OptionalInt cluster) {}

  private final ClusterState state;
  private final Release release;
  private final Translation translation;
  private final CountedTres tres;
  private final JobExport jobs;
  private final JobImport mapper;
  private final UnsavedDevices unsavedDevices;
  private final SharedDevices sharedDevices;
  private final WithdrawnDevices withdrawnDevices;
  private final Set<JobId> saved = new HashSet<>();
  private final NodeExclusivity exclusivity;
  private final Set<NodeName> maintained = new HashSet<>();
  private final List<Fault> faults = new ArrayList<>();
  private final Failures failures = new Failures();

  /**
   * Begins.
   *
   * @param release of the slurmctld that is to load
   */
  public StateExport(ClusterState now, Release release, Background background) {
    this.state = NodeTable.counted(now, release, background.nodes());
    this.release = release;
    this.exclusivity = new NodeExclusivity(state);
    this.unsavedDevices = new UnsavedDevices(state);
    this.sharedDevices = new SharedDevices(state, release);
    this.withdrawnDevices = new WithdrawnDevices(state, release);
    this.translation = new Translation(state, background.release(), release);
    this.mapper =
        new JobImport(state.order(), new SavedGres(state.config()), state.facts().now(), Map.of());
    this.tres = new CountedTres(state, background.tres());
    this.jobs =
        new JobExport(
            state,
            release,
            new SavedTresIds(tres),
            background
                .cluster()
                .orElseGet(() ->
                    ClusterNumber.of(state.config().clusterName(), state.facts().clusterNumber())),
            background.qos().stream()
                .filter(qos -> qos.name() != null)
                .collect(Collectors.toMap(QosRecord::name, QosRecord::id, (a, b) -> a)),
            failures);
    state.reservations().values().stream()
        .filter(one -> Reservations.has(one, ReservationFlag.MAINTENANCE))
        .filter(one -> Reservations.isActive(one, state.facts().now()))
        .forEach(one -> maintained.addAll(one.nodes()));
  }

  /** A job as it goes back: it waits again if its script was not sent. */
  public static Job settled(ClusterState state, Job job) {
    return JobExport.settled(state, job);
  }

  /** What last_tres is to hold; empty if nothing more is counted than was saved. */
  public Optional<SavedTres> tres() {
    return tres.added().isEmpty() ? Optional.empty() : Optional.of(tres.saved());
  }

  /** All nodes: those that were saved in their order, then those that came since. */
  public List<SavedNode> nodes(List<SavedNode> was) {
    Set<NodeName> completing = new HashSet<>();
    state.jobs().values().forEach(job -> completing.addAll(job.completingNodes()));
    Map<NodeName, Node> others = new TreeMap<>();
    state.nodes().values().forEach(node -> others.put(node.name(), node));
    Set<NodeName> deleted = Set.copyOf(state.facts().deletedNodes());
    List<SavedNode> nodes = new ArrayList<>();
    for (SavedNode one : NodeTable.withoutReplaced(state, was)) {
      Node now = isNamed(one.nodeName()) ? others.remove(NodeName.of(one.nodeName())) : null;
      if (now == null) {
        // one that slurm.conf does not have may have joined by itself
        if (!isNamed(one.nodeName()) || !deleted.contains(NodeName.of(one.nodeName()))) {
          nodes.add(one);
        }
      } else {
        first(now.name(), now, () -> update(now, translation.of(one), completing), () -> one)
            .ifPresent(nodes::add);
      }
    }
    for (NodeName name : state.order().names()) {
      Node node = others.get(name);
      if (node != null) {
        SavedNode blank = NodeFacts.of(node.definition());
        first(name, node, () -> update(node, blank, completing), () -> blank).ifPresent(nodes::add);
      }
    }
    return Behaviour.NODES_SAVE_THEIR_PLACES.in(release) ? placed(nodes) : nodes;
  }

  /**
   * slurmctld finds by a node's place what reservations hold of it, and these are written in the
   * order of the state. A place is one node's: those that the state lacks come last.
   */
  private List<SavedNode> placed(List<SavedNode> nodes) {
    List<SavedNode> placed = new ArrayList<>();
    long next = state.order().size();
    for (SavedNode one : nodes) {
      int place = isNamed(one.nodeName()) ? state.order().indexOf(NodeName.of(one.nodeName())) : -1;
      placed.add(one.toBuilder().index(place < 0 ? next++ : place).build());
    }
    return placed;
  }

  /** How many places the table has that these nodes stood in. */
  public static long tableSize(List<SavedNode> nodes) {
    return nodes.stream().mapToLong(SavedNode::index).max().orElse(-1) + 1;
  }

  private SavedNode update(Node now, SavedNode was, Set<NodeName> completing) {
    boolean held =
        state.holdingsOn(now.name()).stream()
            .map(Holding::jobId)
            .map(state.jobs()::require)
            .anyMatch(job -> job.state() == JobState.RUNNING);
    SavedNode saved =
        NodeFacts.update(
            now,
            Translation.sized(now.definition(), was),
            new NodeFacts.Use(held, completing.contains(now.name())));
    if (unsavedDevices.mustRegisterFirst(now, saved)) {
      saved = saved.toBuilder().nodeState(saved.nodeState() | NodeFlag.NO_RESPOND.bit()).build();
    }
    saved = withdrawnDevices.leftToSlurmConf(now, sharedDevices.described(now, saved));
    return withLabel(withoutPastMaintenance(withReboot(saved, now), now.name()), now.name());
  }

  /**
   * A starting slurmctld forgets a reboot for a job, and would put other jobs on the node before it
   * goes down. So it becomes an ordinary reboot, unless DOWN would end an allocation there.
   */
  private SavedNode withReboot(SavedNode saved, Node node) {
    if (!ChangeableFeatures.isRebooting(state, node)) {
      return saved;
    }
    boolean isHeld =
        state.holdingsOn(node.name()).stream()
            .anyMatch(
                held -> JobLifecycle.isRunning(settled(state, state.jobs().require(held.jobId()))));
    long rebooting =
        (saved.nodeState() & ~(NodeFlag.BASE_STATE | NodeFlag.POWERING_UP.bit()))
            | NodeState.DOWN.value();
    long hidden = ChangeableFeatures.hiddenFlags(state, node, release);
    return saved.toBuilder().nodeState(isHeld ? saved.nodeState() & ~hidden : rebooting).build();
  }

  /** slurmctld sets this flag by itself, but clears it only when it sees a reservation end. */
  private SavedNode withoutPastMaintenance(SavedNode saved, NodeName name) {
    return maintained.contains(name)
        ? saved
        : saved.toBuilder().nodeState(saved.nodeState() & ~NodeFlag.MAINTENANCE.bit()).build();
  }

  /**
   * slurmctld loads its jobs before it reads MCSParameters, so under {@code select} only the saved
   * label keeps a node for the jobs that may share it. A running job decides, because a suspended
   * one may have another label. A label that slurmctld had saved stays while one of its jobs does.
   */
  private SavedNode withLabel(SavedNode saved, NodeName name) {
    String label = null;
    for (Holding held : state.holdingsOn(name)) {
      Job job = settled(state, state.jobs().require(held.jobId()));
      boolean isSaved = Objects.equals(held.mcsLabel(), saved.mcsLabel());
      String own = isSaved ? saved.mcsLabel() : exclusivity.nodeLabel(held);
      boolean decides = label == null || JobLifecycle.isRunning(job);
      if (own != null && decides && !job.allocation().isEmpty()) {
        label = own;
      }
    }
    return saved.toBuilder().mcsLabel(label).build();
  }

  private static boolean isNamed(String name) {
    return name != null && !name.isEmpty();
  }

  /** All partitions: those that were saved and still exist, then those made since. */
  public List<SavedPartition> partitions(List<SavedPartition> was) {
    Map<PartitionName, Partition> others = new TreeMap<>();
    state.partitions().values().forEach(one -> others.put(one.name(), one));
    List<SavedPartition> partitions = new ArrayList<>();
    for (SavedPartition one : was) {
      Partition now = isNamed(one.name()) ? others.remove(PartitionName.of(one.name())) : null;
      if (now != null) {
        first(now.name(), now, () -> update(now, one), () -> one).ifPresent(partitions::add);
      }
    }
    for (Partition made : others.values()) {
      first(
              made.name(),
              made,
              () -> update(made, SavedPartition.DEFAULT),
              () -> PartitionFacts.bare(made))
          .ifPresent(partitions::add);
    }
    return partitions;
  }

  private SavedPartition update(Partition now, SavedPartition saved) {
    SavedPartition was =
        saved.toBuilder().nodes(HostListFunctions.resolved(saved.nodes(), state)).build();
    Partition configured = PartitionFacts.configured(state.config(), now.name());
    PartitionFacts.Names among = new PartitionFacts.Names(state.config(), state.order());
    Partition began =
        was.name() == null
            ? Partition.builder().name(now.name()).build()
            : PartitionFacts.take(was, configured, among);
    return translation.of(PartitionFacts.update(now, was, began, among));
  }

  /** All reservations: those that were saved and still stand, then those made since. */
  public List<SavedReservation> reservations(List<SavedReservation> was) {
    OrderedTable<ReservationName, Reservation> others = state.reservations();
    List<SavedReservation> reservations = new ArrayList<>();
    for (SavedReservation one : was) {
      // one that was made since under the same name inherits nothing
      Optional<Reservation> now =
          Reservations.find(others, one.name()).filter(same -> same.id() == one.reservationId());
      if (now.isPresent()) {
        others = others.without(now.get().name());
        reservation(now.get(), one).ifPresent(reservations::add);
      }
    }
    for (Reservation made : others.values()) {
      reservation(made, SavedReservation.DEFAULT).ifPresent(reservations::add);
    }
    return reservations;
  }

  private Optional<SavedReservation> reservation(Reservation now, SavedReservation was) {
    return first(
        now.name(),
        now,
        () -> ReservationFacts.update(state, now, was),
        () -> ReservationFacts.update(state, withoutParts(now), was));
  }

  /** Of whole nodes, and of no others than there are. */
  private Reservation withoutParts(Reservation now) {
    return now.toBuilder()
        .cores(List.of())
        .nodes(now.nodes().stream().filter(state.nodes()::contains).toList())
        .build();
  }

  /**
   * A record in the first of these ways that does not throw, from the whole to the barest; those
   * that do are noted. Empty if all do.
   */
  @SafeVarargs
  private <T> Optional<T> first(Object subject, Object record, Supplier<? extends T>... ways) {
    for (int i = 0; i < ways.length; i++) {
      try {
        return Optional.of(ways[i].get());
      } catch (RuntimeException | StackOverflowError thrown) {
        boolean last = i == ways.length - 1;
        String loss = last ? "stays behind" : "goes back without some of its changes";
        failures.add(loss, subject, record, thrown);
      }
    }
    return Optional.empty();
  }

  /** Takes notice of a job that was saved. */
  public void note(SavedJob was) {
    state
        .jobs()
        .get(was.jobId())
        .filter(job -> isSame(job, was))
        .ifPresent(job -> saved.add(job.id()));
  }

  /** Ids begin anew after the highest: another job may have this one by now. */
  private static boolean isSame(Job now, SavedJob was) {
    JobRequest request = now.request();
    return request.userId().equals(was.userId())
        && request.submitSessionId() == was.allocationSessionId()
        && Objects.equals(request.submitHost(), Conversion.TEXT.read(was.allocationNode()));
  }

  /**
   * What a saved job has become: itself, and the tasks that left its record since; nothing if it
   * ended and was forgotten.
   */
  public List<SavedJob> of(SavedJob was) {
    if (!saved.contains(was.jobId())) {
      return neverTaken(was) ? List.of(translated(was)) : List.of();
    }
    Job now = state.jobs().require(was.jobId());
    List<SavedJob> records = new ArrayList<>();
    if (JobArrays.isPart(now) && JobArrays.isHead(now)) {
      for (JobId id : state.arrays().tasksOf(now.id())) {
        if (saved.add(id)) {
          Job task = state.jobs().require(id);
          first(id, task, () -> jobs.ofTask(task, translated(was)), () -> jobs.of(task))
              .ifPresent(records::add);
        }
      }
    }
    first(now.id(), now, () -> jobs.of(now, translated(was)), () -> jobs.of(now))
        .ifPresent(records::add);
    return records;
  }

  private SavedJob translated(SavedJob was) {
    return tres.placed(translation.of(was));
  }

  /** A job that waits, and that no import could have taken, is still slurmctld's. */
  private boolean neverTaken(SavedJob was) {
    try {
      mapper.of(was, JobImport.Blobs.NONE);
      return false;
    } catch (Unmappable e) {
      boolean waits = JobFacts.isPending(was);
      String fate = waits ? "; it goes back as it was" : "; it stays behind";
      tell("job " + was.jobId() + " " + e.getMessage() + fate);
      return waits;
    }
  }

  /** The jobs that slurmctld never saw, in the order in which they are listed. */
  public Iterable<Job> others() {
    Requester all =
        new Requester(Uid.of(0), Gid.of(0), true, release, ShowFlag.ALL.bit(), state.facts().now());
    Failures unlisted = new Failures();
    List<Job> listed = new ArrayList<>(JobAnswers.all(state, all, unlisted));
    unlisted.all().forEach(one -> listed.add((Job) one.record()));
    return listed.stream().filter(job -> !saved.contains(job.id())).toList();
  }

  /** The record of such a job; empty if there can be none. */
  public Optional<SavedJob> of(Job job) {
    return first(job.id(), job, () -> jobs.of(job));
  }

  private void tell(String reason) {
    faults.add(Fault.of(StateFormats.JOBS.fileName(), reason));
  }

  /** What stays behind, or goes back as it was. */
  public List<Fault> faults() {
    return List.copyOf(faults);
  }

  /**
   * Where the code threw since this was last asked; {@link Failure#task} says what became of the
   * record.
   */
  public List<Failure> takeFailures() {
    return failures.take();
  }
}
