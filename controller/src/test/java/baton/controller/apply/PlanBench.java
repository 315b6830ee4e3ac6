package baton.controller.apply;

import baton.controller.command.AccountingChanged;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.NodeRegistered;
import baton.controller.command.SubmitJob;
import baton.controller.model.Association;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.Parameter;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.flag.ShareMode;
import baton.controller.model.topology.Topology;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Plan;
import baton.controller.scheduler.Scheduler;
import baton.protocol.load.JobShapes;
import baton.protocol.load.JobShapes.Span;
import baton.protocol.load.Json;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * {@code PlanBench NODES JOBS PARAMETERS SECONDS [USERS|idle|alike|wide|named|whole
 * [tree|block|linear|gang]]}: processor time of plans that consider the whole queue while every
 * node is busy, as a line of JSON. {@code bin/bench --only plan} starts it, and gives slurmctld the
 * same jobs.
 *
 * <p>Arguments: nodes of four cores; jobs that wait; SchedulerParameters; after how many seconds of
 * processor time a plan is given up, which {@code complete} tells; how many users have the waiting
 * jobs, each at a limit of his association. With {@code idle} no node is busy, and each plan begins
 * with that; with {@code alike} all jobs want one CPU for an hour besides. With {@code wide} one
 * job has all nodes, so every waiting job can choose among all. With {@code named} each waiting job
 * has a {@code --nodelist} of two nodes. With {@code whole} they are exclusive jobs of 1,000 users,
 * and only their whole nodes exceed a limit. {@code tree} adds three levels of switches, and {@code
 * block} blocks. {@code linear} is select/linear on nodes of two weights. {@code gang} lets two
 * jobs take turns on each core.
 */
public final class PlanBench {
  /** A job that fills ten nodes, and one that waits; bin/bench says the same to the load client. */
  private static final JobShapes FILLING = shapes(new Span(40, 40), new Span(60, 2060));

  private static final JobShapes WAITING = shapes(new Span(1, 16), new Span(10, 3010));
  private static final JobShapes ALIKE = shapes(new Span(1, 1), new Span(60, 60));
  private static final JobShapes NARROW = shapes(new Span(1, 3), new Span(10, 3010));
  private static final int USERS_OF_WHOLE_NODES = 1000;
  private static final int NODES_OF_A_FILLING_JOB = 10;
  private static final int CPUS = 4;
  private static final int NODES_OF_A_LEAF = 20;
  private static final int LEAVES_OF_A_SPINE = 20;

  /** The first tell what a plan costs, the last what it costs once its code is compiled. */
  private static final int PLANS = 16;

  private static final int FIRST = 3;
  private static final int LAST = 5;
  private static final int FIRST_USER = 2001;
  private static final int LIMITS = 0x3;

  /** Records for slurmdbd are no part of a plan. */
  private static final Parameter NO_STORE =
      Parameter.builder().name("MaxDBDMsgs").value("10000").build();

  /** Of so many jobs one asks whether there is time left: that takes as long as a job's turn. */
  private static final int JOBS_A_LOOK = 128;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final double NANOS_PER_MILLI = 1e6;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private ClusterState state = ClusterState.empty();
  private Instant now = Instant.ofEpochSecond(1_700_000_000);
  private int turns;
  private boolean namesNodes;
  private boolean takesWholeNodes;
  private final int users;
  private final boolean idle;

  private PlanBench(int users, boolean idle) {
    this.users = users;
    this.idle = idle;
  }

  private static JobShapes shapes(Span tasks, Span limitMinutes) {
    return new JobShapes(1, tasks, limitMinutes, new Span(0, 0));
  }

  /** See the class. */
  public static void main(String[] words) {
    int nodes = Integer.parseInt(words[0]);
    int jobs = Integer.parseInt(words[1]);
    long bound = Long.parseLong(words[3]) * NANOS_PER_SECOND;
    String last = words.length > 4 ? words[4] : "0";
    boolean idle = last.equals("idle") || last.equals("alike");
    boolean wide = last.equals("wide");
    boolean named = last.equals("named");
    boolean whole = last.equals("whole");
    int users = whole ? USERS_OF_WHOLE_NODES : idle || wide || named ? 0 : Integer.parseInt(last);
    PlanBench bench = new PlanBench(users, idle);
    JobShapes waiting = whole ? NARROW : last.equals("alike") || named ? ALIKE : WAITING;
    bench.begin(nodes, words[2], words.length > 5 ? words[5] : Topology.FLAT);
    if (wide) {
      bench.start(shapes(new Span(nodes * CPUS, nodes * CPUS), new Span(60, 60)), 1);
    } else if (!idle) {
      bench.start(FILLING, nodes / NODES_OF_A_FILLING_JOB);
    }
    bench.namesNodes = named;
    if (whole) {
      bench.limitJobsToLessThanANode(nodes);
    }
    System.out.println(Json.line(bench.run(jobs, bound, waiting)));
  }

  /** Every node is busy, so many jobs wait, and a plan has looked at them. */
  static ClusterState fullCluster(int nodes, int jobs) {
    PlanBench bench = new PlanBench(0, false);
    bench.begin(nodes, "bf_window=4320", Topology.FLAT);
    bench.start(FILLING, nodes / NODES_OF_A_FILLING_JOB);
    bench.submit(WAITING, jobs, 0);
    Plan part = Scheduler.plan(bench.state, bench.now, Budget.unlimited());
    bench.carryOut(part);
    while (!part.complete()) {
      part = part.sequel().goOn(Budget.unlimited());
      bench.carryOut(part);
    }
    return bench.state;
  }

  private void start(JobShapes shapes, int count) {
    submit(shapes, count, 0);
    carryOut(Scheduler.plan(state, now, Budget.unlimited()));
  }

  private Map<String, Object> run(int jobs, long boundNanos, JobShapes waiting) {
    long before = cpuNanos();
    submit(waiting, jobs, users);
    Map<String, Object> figures = new TreeMap<>();
    figures.put("submissionMs", (cpuNanos() - before) / NANOS_PER_MILLI / jobs);
    double[] millis = new double[PLANS];
    int plans = 0;
    double total = 0;
    Plan plan;
    List<Plan> parts = new ArrayList<>();
    int considered;
    do {
      now = now.plusSeconds(1);
      long start = cpuNanos();
      Budget budget = () -> ++turns % JOBS_A_LOOK != 0 || cpuNanos() - start < boundNanos;
      parts.clear();
      plan = Scheduler.plan(state, now, budget);
      parts.add(plan);
      while (!plan.complete() && budget.allowsAnother()) {
        plan = plan.sequel().goOn(budget);
        parts.add(plan);
      }
      millis[plans] = (cpuNanos() - start) / NANOS_PER_MILLI;
      plans++;
      if (!idle) {
        parts.forEach(this::carryOut);
      }
      considered = parts.stream().mapToInt(Plan::examined).sum();
      total += millis[plans - 1];
    } while (plan.complete() && plans < PLANS && total * NANOS_PER_MILLI < boundNanos);
    boolean complete = plan.complete();
    figures.put("planMs", complete ? median(millis, 0, Math.min(plans, FIRST)) : millis[plans - 1]);
    if (complete && plans == PLANS) {
      figures.put("compiledMs", median(millis, PLANS - LAST, PLANS));
    }
    figures.put("complete", complete);
    figures.put("considered", considered);
    figures.put("starts", parts.stream().mapToInt(one -> one.starts().size()).sum());
    return figures;
  }

  private static double median(double[] millis, int from, int until) {
    double[] some = Arrays.copyOfRange(millis, from, until);
    Arrays.sort(some);
    return some[some.length / 2];
  }

  private void begin(int nodes, String parameters, String site) {
    state = state.with(state.facts().toBuilder().format(Format.newest()).build());
    ClusterConfig.Builder config =
        Fixture.config(nodes).toBuilder()
            .schedulerType("sched/backfill")
            .schedulerParameters(parameters)
            .maxJobCount(Integer.MAX_VALUE);
    switch (site) {
      case Topology.FLAT -> {}
      case Topology.TREE ->
          config.topologies(
              List.of(TestTopologies.tree(nodes, NODES_OF_A_LEAF, LEAVES_OF_A_SPINE)));
      case Topology.BLOCK ->
          config.topologies(List.of(TestTopologies.blocks(nodes, NODES_OF_A_LEAF)));
      case "linear" -> TestSites.linearWithTwoWeights(config);
      case "gang" -> TestSites.gangWithTwoRows(config);
      default -> throw new IllegalArgumentException("unknown kind of site: " + site);
    }
    if (users > 0) {
      config.accountingStorageEnforce(LIMITS).parameters(List.of(Fixture.SLURMDBD, NO_STORE));
    }
    apply(Configure.builder().time(now).config(config.build()).start(true).build());
    if (users > 0) {
      apply(AccountingChanged.builder().time(now).associations(associations(nodes)).build());
    }
    for (NodeName node : state.nodes().keys()) {
      NodeRegistration registration =
          NodeRegistration.builder()
              .node(node)
              .cpus(CPUS)
              .sockets(1)
              .coresPerSocket(CPUS)
              .threadsPerCore(1)
              .realMemoryMiB(1000)
              .build();
      apply(NodeRegistered.builder().time(now).registration(registration).build());
    }
  }

  /**
   * One has what runs. Of the others half may have no jobs, and half stand with him in an account
   * that has all CPUs it may.
   */
  private List<Association> associations(int nodes) {
    List<Association> all = new ArrayList<>();
    all.add(Association.builder().id(AssociationId.of(1)).account("root").build());
    all.add(
        Association.builder()
            .id(AssociationId.of(2))
            .parentId(AssociationId.of(1))
            .account("full")
            .groupTres(TresAmounts.of("1=" + nodes * CPUS))
            .build());
    for (int i = 0; i <= users; i++) {
      boolean full = i % 2 == 0;
      all.add(
          Association.builder()
              .id(AssociationId.of(i + 3))
              .parentId(AssociationId.of(full ? 2 : 1))
              .account(full ? "full" : "root")
              .user("user" + i)
              .userId(Uid.of(FIRST_USER + i))
              .isDefault(true)
              .maxJobs(full ? NoVal.INFINITE : 0)
              .build());
    }
    return all;
  }

  private void limitJobsToLessThanANode(int nodes) {
    takesWholeNodes = true;
    List<Association> limited = new ArrayList<>();
    for (Association association : associations(nodes)) {
      limited.add(
          association.toBuilder()
              .groupTres(TresAmounts.of(""))
              .maxJobs(NoVal.INFINITE)
              .maxTresPerJob(TresAmounts.of("1=" + (CPUS - 1)))
              .build());
    }
    apply(AccountingChanged.builder().time(now).associations(limited).build());
  }

  /** {@code among} 0 for jobs of the user without a limit. */
  private void submit(JobShapes shapes, int count, int among) {
    for (int i = 0; i < count; i++) {
      JobShapes.Shape shape = shapes.next();
      apply(
          SubmitJob.builder()
              .time(now)
              .caller(Fixture.ROOT)
              .request(
                  (namesNodes ? onTwoNodes(i) : onAnyNodes(shape))
                      .userId(Uid.of(FIRST_USER + (among == 0 ? 0 : 1 + i % among)))
                      .timeLimitMinutes(shape.limitMinutes())
                      .memoryPerCpu(true)
                      .build())
              .build());
    }
  }

  private JobRequest.Builder onAnyNodes(JobShapes.Shape shape) {
    JobRequest.Builder request = Fixture.batch().minCpus(shape.tasks());
    return takesWholeNodes ? request.shareMode(ShareMode.ALONE) : request;
  }

  private JobRequest.Builder onTwoNodes(int job) {
    int nodes = state.order().size();
    String pair = "n" + (1 + job % nodes) + ",n" + (1 + (job + 1 + job / nodes) % nodes);
    return Fixture.batch().minNodes(2).minCpus(2).requiredNodes(pair);
  }

  private void carryOut(Plan plan) {
    apply(plan.toCommand(now));
  }

  /** Without the audits of {@link Fixture}, which look at all of the state each time. */
  private void apply(Command command) {
    state = StateMachine.apply(state, command).next();
  }

  private static long cpuNanos() {
    return THREADS.getCurrentThreadCpuTime();
  }
}
