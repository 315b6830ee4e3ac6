package baton.controller.scheduler.select.strategy;

import baton.controller.model.JobRequest;
import baton.controller.rules.gres.GpuDefaults;
import baton.controller.rules.gres.GresCpus;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What a job asks for as a whole of generic resources, while its nodes are chosen one by one. */
final class GresQuota {
  private final List<GresNeed> needs;
  private final GresRequest request;
  private final JobRequest job;
  private final long[] missing;

  /**
   * Whether the tasks need more CPUs than DefCpuPerGPU brings. Before 24.05, the default then does
   * not limit a node's CPUs: the last node might not hold all that the others leave over.
   */
  private final boolean tasksOutgrowDefault;

  GresQuota(JobRequest job) {
    this.job = job;
    this.request = GresRequest.of(job);
    this.needs = request.needs().stream().filter(need -> need.perJob() > 0).toList();
    this.missing = new long[needs.size()];
    this.tasksOutgrowDefault =
        GpuDefaults.givesCpus(job) && job.minCpus() > GresCpus.ofJob(request, job, job.minNodes());
  }

  boolean isNone() {
    return needs.isEmpty();
  }

  /** The most CPUs that the job can want because of its devices; 0 for no say. */
  long cpus(int nodes) {
    return request.isNone()
        ? 0
        : Math.max(
            GresCpus.ofNode(request, job) * nodes, GresCpus.ofJob(request, job, job.minNodes()));
  }

  /** A node with fewer CPUs than one device brings would add nothing to the job's total. */
  long cpusOfNode() {
    long most = request.isNone() ? 0 : GresCpus.ofNode(request, job);
    for (GresNeed need : needs) {
      most = Math.max(most, need.cpusEach());
    }
    return most;
  }

  void begin() {
    Arrays.setAll(missing, i -> needs.get(i).perJob());
  }

  boolean isMet() {
    return Arrays.stream(missing).allMatch(left -> left <= 0);
  }

  /** Counts what a node gives beside so many CPUs; tells how many CPUs its devices bring. */
  int take(NodeOffer offer, int cpus) {
    int used = 0;
    for (int i = 0; i < missing.length; i++) {
      long here = offer.share().of(needs.get(i));
      int each = needs.get(i).cpusEach();
      if (each > 0 && (offer.bringsCpus() || !tasksOutgrowDefault)) {
        here = Math.min(here, cpus / each);
        used = Math.max(used, (int) here * each);
      }
      missing[i] -= here;
    }
    return used == 0 ? cpus : used;
  }

  /** True if the job takes all that a node offers, and still has one for each later node. */
  boolean needsAllOf(NodeOffer offer, int laterNodes) {
    return IntStream.range(0, missing.length)
        .allMatch(i -> offer.share().of(needs.get(i)) + Math.max(0, laterNodes) <= missing[i]);
  }

  /** A node's share of all that the job asks for as a whole. */
  long offeredBy(NodeOffer offer) {
    return needs.stream().mapToLong(need -> Math.min(need.perJob(), offer.share().of(need))).sum();
  }

  Stream<Amount> amounts() {
    return needs.stream().map(need -> new Amount(need.perJob(), offer -> offer.share().of(need)));
  }

  /** True if these nodes have all that is missing. */
  boolean suffice(List<NodeOffer> offers) {
    for (int i = 0; i < missing.length; i++) {
      GresNeed need = needs.get(i);
      long there = 0;
      for (int next = 0; next < offers.size() && there < missing[i]; next++) {
        there += offers.get(next).share().of(need);
      }
      if (there < missing[i]) {
        return false;
      }
    }
    return true;
  }
}
