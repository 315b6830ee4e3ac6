package baton.controller.scheduler.select;

import baton.controller.model.ClusterConfig;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeGres;
import baton.controller.model.resource.Gres;
import baton.controller.model.resource.GresAmount;
import baton.controller.model.resource.GresKind;
import baton.controller.rules.gres.GresFlag;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.gres.fit.DeviceChoice;
import baton.controller.rules.gres.fit.GresOffer;
import baton.controller.rules.gres.fit.GresRules;
import baton.controller.scheduler.select.strategy.NodeOffer;
import baton.protocol.type.BitString;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The generic resources that a job gets with its cores. */
final class GivenGres {
  private final ClusterConfig config;
  private final JobRequest request;
  private final boolean exclusive;

  GivenGres(ClusterConfig config, JobRequest request, boolean exclusive) {
    this.config = config;
    this.request = request;
    this.exclusive = exclusive;
  }

  /**
   * What it gets on each node; null if that is not enough.
   *
   * @param selected the nodes' places in the cluster, in the order of their selection
   */
  List<Gres> on(
      List<NodeOffer> nodes, List<BitString> cores, int[] tasks, Collection<Integer> selected) {
    GresRequest asked = GresRequest.of(request);
    if (!exclusive) {
      return asAsked(asked, nodes, cores, tasks, selected);
    }
    boolean asksExplicit =
        asked.needs().stream()
            .anyMatch(need -> nodes.stream().anyMatch(one -> isExplicit(one, need.kind().name())));
    List<Gres> least = asksExplicit ? asAsked(asked, nodes, cores, tasks, selected) : null;
    return IntStream.range(0, nodes.size())
        .mapToObj(n -> whole(nodes.get(n), asked, least == null ? null : least.get(n)))
        .toList();
  }

  private List<Gres> asAsked(
      GresRequest asked,
      List<NodeOffer> nodes,
      List<BitString> cores,
      int[] tasks,
      Collection<Integer> selected) {
    if (asked.isNone()) {
      return Collections.nCopies(nodes.size(), Gres.NONE);
    }
    Map<Integer, DeviceChoice.NodeShare> places = new LinkedHashMap<>();
    for (int n = 0; n < nodes.size(); n++) {
      NodeOffer offer = nodes.get(n);
      places.put(
          offer.index(),
          new DeviceChoice.NodeShare(offer.gres(), offer.share(), cores.get(n), tasks[n]));
    }
    GresRules rules = GresRules.of(config, request);
    // the node that comes first gets the most of --gpus
    boolean bySelection = rules.followCores() && needsLastNode(asked, selected, places);
    List<Integer> order = List.copyOf(bySelection ? selected : places.keySet());
    List<Gres> given = DeviceChoice.of(request, rules, order.stream().map(places::get).toList());
    return given == null
        ? null
        : IntStream.range(0, order.size())
            .boxed()
            .sorted(Comparator.comparing(order::get))
            .map(given::get)
            .toList();
  }

  /** False if the job had all its devices, and took its last node only for CPUs. */
  private static boolean needsLastNode(
      GresRequest asked,
      Collection<Integer> selected,
      Map<Integer, DeviceChoice.NodeShare> places) {
    List<GresOffer.Share> earlier =
        selected.stream()
            .limit(selected.size() - 1)
            .map(place -> places.get(place).share())
            .toList();
    return asked.needs().stream()
        .anyMatch(
            need -> earlier.stream().mapToLong(share -> share.of(need)).sum() < need.perJob());
  }

  /**
   * A whole node comes with all that it has, but for parts of GPUs and what must be asked for.
   *
   * @param least what the request alone gives, and so the job's part of an explicit resource; null
   *     gives it all of one that it asks for
   */
  private static Gres whole(NodeOffer offer, GresRequest asked, Gres least) {
    Gres all = offer.capacity().free().gres();
    Map<GresKind, GresAmount> given = new LinkedHashMap<>();
    boolean shares = isAsked(asked, "shard") || isAsked(asked, "mps");
    for (Map.Entry<GresKind, GresAmount> one : all.amounts().entrySet()) {
      String name = one.getKey().name();
      boolean onlyAsked = GresKind.isShare(name) || isExplicit(offer, name);
      boolean comes = onlyAsked ? isAsked(asked, name) : !(GresKind.isGpu(name) && shares);
      boolean isPart = least != null && isExplicit(offer, name);
      GresAmount amount = isPart ? least.amounts().get(one.getKey()) : one.getValue();
      if (comes && amount != null) {
        given.put(one.getKey(), amount);
      }
    }
    return new Gres(given);
  }

  /** What brings a whole node's memory: also the explicit devices that the job does not get. */
  static Gres whole(NodeOffer offer, JobRequest request) {
    return whole(offer, GresRequest.of(request), null);
  }

  private static boolean isAsked(GresRequest asked, String name) {
    return asked.needs().stream().anyMatch(need -> need.kind().name().equals(name));
  }

  private static boolean isExplicit(NodeOffer offer, String name) {
    for (NodeGres one : offer.node().gres()) {
      if (one.name().equals(name)) {
        return GresFlag.EXPLICIT.isIn(one.flags());
      }
    }
    return false;
  }

  /** The memory that comes with these devices. */
  static long memoryMiB(JobRequest request, Gres gres) {
    long memoryMiB = 0;
    for (GresNeed need : GresRequest.of(request).needs()) {
      for (Map.Entry<GresKind, GresAmount> one : gres.amounts().entrySet()) {
        boolean meant = need.kind().includes(one.getKey());
        memoryMiB += meant ? need.memoryMiBEach() * Math.max(0, one.getValue().count()) : 0;
      }
    }
    return memoryMiB;
  }
}
