package baton.importer.map;

import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.NodeOrder;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.Reservation;
import baton.controller.model.ReservationName;
import baton.controller.model.Step;
import baton.controller.model.StepKey;
import baton.controller.model.TopologyIndex;
import baton.controller.model.collection.OrderedTable;
import baton.controller.model.collection.SortedTable;
import baton.controller.model.flag.JobFlag;
import baton.controller.model.flag.NodeFlag;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.rules.SelectPlugin;
import baton.controller.rules.gang.Gang;
import baton.controller.rules.job.ExpeditedRequeue;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.DynamicNodes;
import baton.controller.rules.node.HostListFunctions;
import baton.controller.rules.reservation.Reservations;
import baton.controller.rules.step.StepManagers;
import baton.importer.map.device.UntypedShares;
import baton.importer.map.repair.DroppedJobs;
import baton.importer.map.repair.FlaggedNodes;
import baton.importer.map.repair.IncompleteHetJob;
import baton.importer.state.Fault;
import baton.importer.state.StateFormats;
import baton.protocol.state.JobStateHeader;
import baton.protocol.state.SavedJob;
import baton.protocol.state.SavedNode;
import baton.protocol.state.SavedPartition;
import baton.protocol.state.SavedReservation;
import baton.protocol.state.SavedStep;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Makes the state of a cluster of what slurmctld saved, over the configuration in force, as a start
 * of slurmctld with {@code -R} does: nodes, then partitions, then reservations, then jobs one by
 * one, then {@link #end}. Partitions and nodes that scontrol has made are there as well. What
 * cannot be taken is left out and told. For one thread.
 */
public final class StateImport {
  /** What slurmctld was just doing with a job: only its next step would take the flag away. */
  private static final long UNDER_WAY =
      JobFlag.RESIZING.bit() | JobFlag.SIGNALING.bit() | JobFlag.EXPEDITING.bit();

  private final ClusterState configured;
  private final List<NodeDefinition> dynamic = new ArrayList<>();
  private ClusterConfig config;
  private NodeOrder order;

  private NodeOrder configuredOrder;
  private TopologyIndex topologies;
  private PartitionFacts.Names partitionNodes;
  private final TreeMap<NodeName, Node> nodes = new TreeMap<>();
  private final Map<NodeName, Integer> places = new HashMap<>();
  private final Map<NodeName, SavedNode> removed = new HashMap<>();
  private final TreeMap<PartitionName, Partition> partitions = new TreeMap<>();
  private final Set<PartitionName> savedPartitions = new HashSet<>();
  private final TreeMap<JobId, Job> jobs = new TreeMap<>();
  private final TreeMap<StepKey, Step> steps = new TreeMap<>();
  private OrderedTable<ReservationName, Reservation> reservations = OrderedTable.empty();
  private final ArrayFacts arrays = new ArrayFacts();
  private final DroppedJobs dropped = new DroppedJobs();
  private final Set<JobId> incompleteLeaders = new HashSet<>();
  private final List<Fault> faults = new ArrayList<>();
  private final List<Fault> changes = new ArrayList<>();
  private final List<Fault> losses = new ArrayList<>();

  /**
   * Begins with an empty cluster.
   *
   * @param configured the state that slurm.conf makes; what scontrol had made there before does not
   *     count
   */
  public StateImport(ClusterState configured) {
    this.configured = configured;
    this.config = DynamicNodes.without(configured.config());
    configured.nodes().values().stream()
        .filter(node -> !DynamicNodes.isDynamic(node.definition()))
        .forEach(node -> nodes.put(node.name(), node));
  }

  /** A node's state; told if it was taken out of slurm.conf. */
  public void accept(SavedNode saved) {
    String text = Objects.requireNonNullElse(saved.nodeName(), "");
    if (text.isEmpty()) {
      tell(StateFormats.NODES.fileName(), "a node has no name");
      return;
    }
    NodeName name = NodeName.of(text);
    places.putIfAbsent(name, places.size());
    Node known = nodes.get(name);
    try {
      if (known != null) {
        nodes.put(name, withGres(saved, fitted(saved, NodeFacts.take(saved, known))));
      } else if (NodeFlag.DYNAMIC_NORM.isIn(saved.nodeState())) {
        Node made = fitted(saved, NodeFacts.take(saved, config));
        nodes.put(name, made);
        dynamic.add(made.definition());
      } else {
        removed.put(name, saved);
        tell(StateFormats.NODES.fileName(), "node " + name + " is not in slurm.conf");
      }
    } catch (Unmappable e) {
      tell(StateFormats.NODES.fileName(), "node " + name + " " + e.getMessage());
    }
  }

  /** Told, as an edit of slurm.conf that slurmctld has not read looks the same as scontrol's. */
  private Node withGres(SavedNode saved, Node node) {
    Node taken = SavedGres.ofNode(saved, node, config);
    if (!taken.definition().equals(node.definition())) {
      changes.add(
          Fault.of(
              StateFormats.NODES.fileName(),
              "node "
                  + node.name()
                  + " keeps Gres="
                  + Objects.requireNonNullElse(taken.definition().gres(), "(null)")
                  + " as slurmctld had it; scontrol reconfigure or a restart gives it slurm.conf's "
                  + Objects.requireNonNullElse(node.definition().gres(), "(null)")));
    }
    return taken;
  }

  /** All nodes are known: what else there is counts them in slurmctld's order. */
  private NodeOrder order() {
    if (order == null) {
      config = DynamicNodes.with(config, dynamic);
      order = NodeTable.asSaved(config, places);
      configuredOrder = NodeOrder.of(config);
      topologies = TopologyIndex.of(config, nodes.values());
      partitionNodes = new PartitionFacts.Names(config, configuredOrder);
      config.partitions().forEach(one -> partitions.put(one.name(), one));
    }
    return order;
  }

  /** A partition's state; one that slurm.conf does not have was made by scontrol. */
  public void accept(SavedPartition saved) {
    order();
    String text = Objects.requireNonNullElse(saved.name(), "");
    if (text.isEmpty()) {
      tell(StateFormats.PARTITIONS.fileName(), "a partition has no name");
      return;
    }
    PartitionName name = PartitionName.of(text);
    savedPartitions.add(name);
    Partition known = partitions.get(name);
    Partition before = known == null ? Partition.builder().name(name).build() : known;
    try {
      SavedPartition named = saved.toBuilder().nodes(withNodeNames(saved.nodes())).build();
      partitions.put(name, PartitionFacts.take(named, before, partitionNodes));
    } catch (Unmappable e) {
      tell(StateFormats.PARTITIONS.fileName(), "partition " + name + " " + e.getMessage());
    }
    if (PartitionFlag.DEFAULT.isIn(saved.flags()) && partitions.containsKey(name)) {
      makeDefault(name);
    }
  }

  /** The default of slurm.conf still has its flag if it was deleted, and so was not saved. */
  private void makeDefault(PartitionName chosen) {
    long bit = PartitionFlag.DEFAULT.bit();
    partitions.replaceAll((name, one) ->
        one.toBuilder()
            .flags(name.equals(chosen) ? one.flags() | bit : one.flags() & ~bit)
            .build());
  }

  /** A reservation; told if its partition or all of its nodes are gone. */
  public void accept(SavedReservation saved) {
    NodeOrder among = order();
    String name = Objects.requireNonNullElse(saved.name(), "");
    try {
      if (name.isEmpty()) {
        throw new Unmappable("has no name");
      }
      Reservation taken = ReservationFacts.take(saved, among, new SavedGres(config));
      Partition partition = taken.partition() == null ? null : partitions.get(taken.partition());
      Optional<List<NodeName>> flagged = FlaggedNodes.of(taken, partition, configuredOrder);
      boolean lost = taken.partition() != null && partition == null;
      boolean bare = flagged.isEmpty() && taken.nodes().isEmpty() && saved.nodeCount() != 0;
      if (lost || bare) {
        throw new Unmappable("uses a partition or nodes that do not exist");
      }
      if (reservations.get(taken.name()).isPresent()) {
        throw new Unmappable("appears twice; the first is imported");
      }
      reservations =
          reservations.with(taken.name(), flagged.map(all -> withNodes(taken, all)).orElse(taken));
    } catch (Unmappable e) {
      lose(StateFormats.RESERVATIONS.fileName(), "reservation " + name + " " + e.getMessage());
    }
  }

  private Reservation withNodes(Reservation saved, List<NodeName> all) {
    if (new HashSet<>(all).equals(new HashSet<>(saved.nodes()))) {
      return saved;
    }
    changes.add(
        Fault.of(
            StateFormats.RESERVATIONS.fileName(),
            "reservation %s is for all nodes of the cluster or its partition, and now has %s"
                .formatted(saved.name(), all.isEmpty() ? "none" : Conversion.NODES.write(all))));
    return saved.toBuilder().nodes(all).build();
  }

  /** Takes jobs, by what their file's header says. */
  public final class Jobs {
    private final JobImport mapper;
    private final StepImport stepMapper;
    private final Function<JobId, JobImport.Blobs> blobs;

    private Jobs(JobImport mapper, StepImport stepMapper, Function<JobId, JobImport.Blobs> blobs) {
      this.mapper = mapper;
      this.stepMapper = stepMapper;
      this.blobs = blobs;
    }

    /** One job. */
    public void accept(SavedJob saved) {
      try {
        JobId owner = saved.arrayJobId().value() == 0 ? saved.jobId() : saved.arrayJobId();
        boolean batch = saved.batchFlag() != 0;
        Job job =
            withNodeNames(mapper.of(saved, batch ? blobs.apply(owner) : JobImport.Blobs.NONE));
        if (SelectPlugin.isLinear(config)) {
          job = SharingFacts.underLinear(job, saved.details());
        }
        job = job.toBuilder().stateFlags(job.stateFlags() & ~UNDER_WAY).build();
        job = withExpediting(job, saved);
        job = StepImport.withEnds(StepImport.withHost(job, nodes), saved.steps(), config);
        job = withSavedSize(withStepManager(withReservation(job)), saved);
        job = Gang.imported(config, job);
        check(job);
        arrays.note(job, saved.arrayTasks());
        if (jobs.putIfAbsent(job.id(), job) != null) {
          throw new Unmappable("appears twice; the first is imported");
        }
        note(saved);
        for (SavedStep step : saved.steps()) {
          if (StepImport.isKept(step)) {
            accept(job, step);
          }
        }
      } catch (Unmappable e) {
        String reason = "job " + saved.jobId() + " " + e.getMessage();
        if (JobFacts.hasEnded(saved)) {
          tell(StateFormats.JOBS.fileName(), reason);
        } else {
          lose(StateFormats.JOBS.fileName(), reason);
        }
        // the first of two records with one id stays
        if (!jobs.containsKey(saved.jobId())) {
          dropped.add(saved.jobId(), saved.arrayJobId());
          incompleteLeaders.add(saved.hetJobId());
        }
      }
    }

    /** A step that cannot be taken does not cost its job. */
    private void accept(Job job, SavedStep saved) {
      try {
        Step step = stepMapper.of(job, saved);
        steps.put(StepKey.of(step), step);
      } catch (Unmappable e) {
        tell(StateFormats.JOBS.fileName(), "job " + job.id() + " " + e.getMessage());
      }
    }
  }

  /**
   * Begins with the jobs.
   *
   * @param qosNames names of QOS by their numbers
   * @param blobs script and environment of a job, or of an array by its id
   */
  public Jobs jobs(
      JobStateHeader header, Map<Long, String> qosNames, Function<JobId, JobImport.Blobs> blobs) {
    NodeOrder among = order();
    Instant savedAt = Instant.ofEpochSecond(header.savedAt());
    SavedGres gres = new SavedGres(config);
    return new Jobs(
        new JobImport(among, gres, savedAt, qosNames), new StepImport(gres, savedAt), blobs);
  }

  /**
   * Notes which of several reservations a job runs in, if its nodes tell. The number that slurmctld
   * saved does not: after a restart or a reconfiguration it is the lowest of them.
   */
  private Job withReservation(Job job) {
    if (job.allocation().isEmpty() || Reservations.namesOf(job.request()).size() < 2) {
      return job;
    }
    List<Reservation> holding = Reservations.holding(reservations, job);
    return holding.size() == 1
        ? job.toBuilder().runsIn(holding.get(0).name().value()).build()
        : job;
  }

  /** The CPUs of a pending job's trial selection, or the billing of an allocation. */
  private static Job withSavedSize(Job job, SavedJob saved) {
    if (JobLifecycle.isPending(job) && job.allocation().isEmpty()) {
      return job.toBuilder().trialCpus(saved.totalCpus()).build();
    }
    double billing = saved.billableTres();
    boolean isKnown = !job.allocation().isEmpty() && billing >= 0 && billing < NoVal.NO_VAL - 1;
    return isKnown ? job.toBuilder().billingBits(Double.doubleToLongBits(billing)).build() : job;
  }

  /** Baton marks a job when its Epilog fails; slurmctld does so when all Epilogs have ended. */
  private static Job withExpediting(Job job, SavedJob saved) {
    boolean expedites =
        JobLifecycle.isPending(job)
            ? JobFlag.EXPEDITING.isIn(saved.jobState())
            : JobLifecycle.isCompleting(job)
                && saved.epilogFailed() != 0
                && ExpeditedRequeue.followsExit(job);
    return expedites ? ExpeditedRequeue.begun(job) : job;
  }

  private static Job withStepManager(Job job) {
    return StepManagers.wasLaunchedWithOne(job)
        ? job.toBuilder().hasStepManager(true).build()
        : job;
  }

  /** slurmctld saves host lists as they were typed, with their functions. */
  private Job withNodeNames(Job job) {
    JobRequest asked = job.request();
    if (!HostListFunctions.areIn(asked.requiredNodes())
        && !HostListFunctions.areIn(asked.excludedNodes())) {
      return job;
    }
    JobRequest.Builder named =
        asked.toBuilder()
            .requiredNodes(Conversion.TEXT.read(withNodeNames(asked.requiredNodes())))
            .excludedNodes(Conversion.TEXT.read(withNodeNames(asked.excludedNodes())));
    return job.toBuilder().request(named.build()).build();
  }

  private String withNodeNames(String list) {
    return HostListFunctions.resolved(list, nodes.values(), topologies, configuredOrder);
  }

  /** What a job needs must be there, as at a start of slurmctld. */
  private void check(Job job) {
    for (PartitionName partition : job.request().partitions()) {
      if (!partitions.containsKey(partition) && !JobLifecycle.isCompleted(job)) {
        throw new Unmappable("is in partition " + partition + ", which does not exist");
      }
    }
    for (String nodes :
        Arrays.asList(job.request().requiredNodes(), job.request().excludedNodes())) {
      if (JobLifecycle.isPending(job) && HostListFunctions.areIn(nodes)) {
        // it would pass for a node's name: the job would never start, or start where it must not
        throw new Unmappable(
            "names nodes by a function that the topology cannot resolve, "
                + nodes
                + ": list them with scontrol update job");
      }
    }
    boolean holds = !JobLifecycle.isCompleted(job) && !job.allocation().isEmpty();
    if (holds) {
      for (NodeAllocation share : job.allocation().get(0).nodes()) {
        if (!nodes.containsKey(share.node())) {
          nodes.put(share.node(), removed(share.node()));
        }
      }
    }
  }

  private Node fitted(SavedNode saved, Node node) {
    Node timed = NodeFacts.withReboot(configured, node);
    return NodeFacts.inFormat(configured.facts().format(), saved, timed);
  }

  /** A node that a job holds, though slurm.conf does not have it any more. */
  private Node removed(NodeName name) {
    SavedNode saved = removed.get(name);
    if (saved == null) {
      throw new Unmappable("holds node " + name + ", which is not in slurm.conf");
    }
    return NodeFacts.take(saved, config);
  }

  /** What is otherwise from now on. */
  private void note(SavedJob saved) {
    if (!JobFacts.isKnownReason(saved.stateReason())) {
      changes.add(
          Fault.of(
              StateFormats.JOBS.fileName(),
              "job "
                  + saved.jobId()
                  + " is pending for reason "
                  + saved.stateReason()
                  + ", a limit that Baton does not enforce yet: the job is re-evaluated"));
    }
  }

  private void tell(String file, String reason) {
    faults.add(Fault.of(file, reason));
  }

  /** Tells of something that its owner would miss. */
  private void lose(String file, String reason) {
    tell(file, reason);
    losses.add(Fault.of(file, reason));
  }

  /** Jobs that have not ended, and reservations, that could not be taken. */
  public List<Fault> losses() {
    return List.copyOf(losses);
  }

  /** What was taken, and is otherwise from now on. */
  public List<Fault> changes() {
    List<Fault> all = new ArrayList<>(changes);
    for (PartitionName name : partitions.keySet()) {
      // a new slurmctld has not saved any yet
      if (!savedPartitions.isEmpty() && !savedPartitions.contains(name)) {
        all.add(
            Fault.of(
                StateFormats.PARTITIONS.fileName(),
                "partition "
                    + name
                    + " is as slurm.conf has it, though slurmctld did not have it;"
                    + " if it was deleted on purpose, delete it again and take it out of slurm.conf"));
      }
    }
    return List.copyOf(all);
  }

  /** What could not be taken, in the order in which it came. */
  public List<Fault> faults() {
    return List.copyOf(faults);
  }

  /**
   * The state of the cluster, once everything was given. It has nodes that its configuration does
   * not have, where jobs hold them: what becomes of these is for a reconfiguration to say.
   */
  public ClusterState end(JobStateHeader header) {
    order();
    IncompleteHetJob.among(jobs.values(), incompleteLeaders).forEach(this::settle);
    jobs.replaceAll((id, job) -> arrays.complete(job));
    untypeShares();
    ClusterFacts facts = configured.facts();
    long next = Math.max(facts.nextJobId().value(), header.nextJobId().value());
    ClusterState state =
        configured.toBuilder()
            .config(config)
            .facts(facts.toBuilder().nextJobId(JobId.of(next)).build())
            .reservations(reservations)
            .jobs(SortedTable.copyOf(jobs))
            .nodes(SortedTable.copyOf(nodes))
            .partitions(SortedTable.copyOf(partitions))
            .steps(SortedTable.copyOf(steps))
            .build();
    return dropped.withUndecided(state, this::changeOfJob);
  }

  private void settle(IncompleteHetJob whole) {
    for (Job job : whole.unusable()) {
      jobs.remove(job.id());
      steps.values().removeIf(step -> step.jobId().equals(job.id()));
      dropped.add(job.id(), job.arrayJobId());
      lose(
          StateFormats.JOBS.fileName(),
          "job %s is part of heterogeneous job %s, which lacks a component"
              .formatted(job.id(), whole.id()));
    }
    List<Job> kept = whole.kept();
    kept.forEach(job -> jobs.put(job.id(), job));
    if (kept.stream().anyMatch(JobLifecycle::isActive)) {
      changeOfJob(
          ("heterogeneous job %s keeps running with only %s, and cannot be requeued."
                  + " Cancel it if it needs all its components")
              .formatted(whole.id(), kept.getFirst().hetJobIds()));
    }
  }

  private void changeOfJob(String text) {
    changes.add(Fault.of(StateFormats.JOBS.fileName(), text));
  }

  private void untypeShares() {
    UntypedShares shares = new UntypedShares(jobs.values());
    dynamic.forEach(one -> nodes.put(one.name(), shares.asHeld(nodes.get(one.name()), config)));
    List<NodeDefinition> defined =
        config.nodes().stream()
            .map(one -> DynamicNodes.isDynamic(one) ? nodes.get(one.name()).definition() : one)
            .toList();
    config = config.toBuilder().nodes(defined).build();
  }
}
