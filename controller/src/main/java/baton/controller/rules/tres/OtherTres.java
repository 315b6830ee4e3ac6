package baton.controller.rules.tres;

import baton.controller.model.Accounting;
import baton.controller.model.Allocation;
import baton.controller.model.ClusterState;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeTotals;
import baton.controller.model.PartitionName;
import baton.controller.model.Step;
import baton.controller.model.StepShare;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.resource.GresKind;
import baton.controller.model.resource.Licenses;
import baton.controller.rules.gres.GresCounts;
import baton.controller.rules.license.ClusterLicenses;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What is counted besides CPUs, memory and nodes, as AccountingStorageTRES asks for it: generic
 * resources and licences. In slurmdbd's order, and only that of which there is any. Immutable.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/licenses.c, partition_mgr.c, gres_ctld.c
 * and gres_stepmgr.c.
 */
public record OtherTres(Map<TresKind, Long> amounts) {
  public static final OtherTres NONE = new OtherTres(Map.of());

  private static final String LICENSE = "license";
  private static final String GRES = "gres";

  public OtherTres {
    amounts = Collections.unmodifiableMap(new LinkedHashMap<>(amounts));
  }

  /** What there is in the cluster. */
  public static OtherTres all(ClusterState state) {
    return withLicenses(state, state.groups().all());
  }

  /** What nodes have. */
  public static OtherTres ofNodes(Accounting accounting, Collection<NodeDefinition> nodes) {
    return isCounted(accounting)
        ? of(accounting, Licenses.NONE, GresCounts.configured(NodeTotals.of(nodes)))
        : NONE;
  }

  /** What there is in a partition; every one has the cluster's licences. */
  public static OtherTres ofPartition(ClusterState state, PartitionName name) {
    return withLicenses(state, state.totalsOf(name));
  }

  private static OtherTres withLicenses(ClusterState state, NodeTotals nodes) {
    return isCounted(state.accounting())
        ? of(state.accounting(), ClusterLicenses.all(state), GresCounts.configured(nodes))
        : NONE;
  }

  /** What a job asks for. */
  public static OtherTres asked(Accounting accounting, JobRequest job) {
    return isCounted(accounting)
        ? of(accounting, licenses(job.licenses()), GresCounts.asked(job))
        : NONE;
  }

  /** What a job holds, or is to get; the licences as they are written there. */
  static OtherTres held(Accounting accounting, Allocation allocation, String licenses) {
    return isCounted(accounting)
        ? of(
            accounting,
            licenses(licenses),
            GresCounts.held(allocation.nodes().stream().map(NodeAllocation::gres).toList()))
        : NONE;
  }

  /** The same with all generic resources of its nodes. */
  static OtherTres ofWholeNodes(ClusterState state, Allocation allocation, String licenses) {
    if (!isCounted(state.accounting())) {
      return NONE;
    }
    Map<GresKind, Long> gres = new LinkedHashMap<>();
    for (NodeAllocation share : allocation.nodes()) {
      GresCounts.ofWholeNode(state.nodes().get(share.node()).orElse(null), share.gres())
          .forEach((kind, count) -> gres.merge(kind, count, Long::sum));
    }
    return of(state.accounting(), licenses(licenses), gres);
  }

  /** What a step has of its job. */
  public static OtherTres of(Accounting accounting, Step step) {
    return isCounted(accounting)
        ? of(
            accounting,
            Licenses.NONE,
            GresCounts.held(step.shares().stream().map(StepShare::gres).toList()))
        : NONE;
  }

  /** What somebody holds of one node. */
  public static OtherTres of(Accounting accounting, Map<GresKind, Long> gres) {
    return isCounted(accounting) ? of(accounting, Licenses.NONE, gres) : NONE;
  }

  /** Licences alone. */
  static OtherTres of(Accounting accounting, Licenses licenses) {
    return isCounted(accounting) ? of(accounting, licenses, Map.of()) : NONE;
  }

  private static boolean isCounted(Accounting accounting) {
    return accounting.tres().stream()
        .anyMatch(kind -> LICENSE.equals(kind.type()) || GRES.equals(kind.type()));
  }

  private static Licenses licenses(String text) {
    return text == null ? Licenses.NONE : Licenses.parse(text).orElse(Licenses.NONE);
  }

  private static OtherTres of(Accounting accounting, Licenses licenses, Map<GresKind, Long> gres) {
    if (gres.isEmpty() && licenses.counts().isEmpty()) {
      return NONE;
    }
    Map<TresKind, Long> amounts = new LinkedHashMap<>();
    for (TresKind kind : accounting.tres()) {
      long count = 0;
      if (LICENSE.equals(kind.type())) {
        count = named(licenses, kind.name());
      } else if (GRES.equals(kind.type())) {
        count = named(gres, kind.name());
      }
      if (count > 0) {
        amounts.put(kind, count);
      }
    }
    return new OtherTres(amounts);
  }

  /** The database knows names whatever their case. */
  private static long named(Licenses licenses, String name) {
    return licenses.counts().entrySet().stream()
        .filter(one -> one.getKey().equalsIgnoreCase(name))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Of {@code gpu} with all its types, or of {@code gpu:a100} alone. */
  private static long named(Map<GresKind, Long> gres, String name) {
    long count = 0;
    for (Map.Entry<GresKind, Long> one : gres.entrySet()) {
      boolean meant =
          one.getKey().name().equalsIgnoreCase(name)
              || one.getKey().toString().equalsIgnoreCase(name);
      count += meant ? one.getValue() : 0;
    }
    return count;
  }

  TresAmounts byId() {
    Map<Long, Long> byId = new LinkedHashMap<>();
    amounts.forEach((kind, count) -> byId.put(kind.id(), count));
    return TresAmounts.of(byId);
  }

  /** The same, but with the given amounts of those that are still tracked. */
  OtherTres with(Accounting accounting, TresAmounts given) {
    if (given == null || given.isEmpty()) {
      return this;
    }
    Map<TresKind, Long> merged = new LinkedHashMap<>();
    for (TresKind kind : accounting.tres()) {
      long count = given.of(kind.id(), of(kind.id()));
      if (count > 0) {
        merged.put(kind, count);
      }
    }
    return new OtherTres(merged);
  }

  boolean hasTypes() {
    return amounts.keySet().stream().anyMatch(OtherTres::isTyped);
  }

  /**
   * The same without those types of generic resources, such as gpu:a100, that the other lacks. A
   * type stays where only types are counted: otherwise no limit would hold the job at all.
   */
  OtherTres withTypesOf(OtherTres other) {
    Map<TresKind, Long> kept = new LinkedHashMap<>(amounts);
    kept.keySet()
        .removeIf(kind -> isTyped(kind) && !other.amounts.containsKey(kind) && hasUntyped(kind));
    return new OtherTres(kept);
  }

  private boolean hasUntyped(TresKind typed) {
    return of(GRES + "/" + typed.name().substring(0, typed.name().indexOf(':'))) > 0;
  }

  private static boolean isTyped(TresKind kind) {
    return GRES.equals(kind.type()) && kind.name().contains(":");
  }

  /** Of one by its name, such as {@code license/matlab}. */
  public long of(String name) {
    return amounts.entrySet().stream()
        .filter(one -> name(one.getKey()).equalsIgnoreCase(name))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Of one by its number. */
  public long of(long id) {
    for (Map.Entry<TresKind, Long> one : amounts.entrySet()) {
      if (one.getKey().id() == id) {
        return one.getValue();
      }
    }
    return 0;
  }

  /** As clients name it: {@code cpu}, {@code license/matlab}. */
  public static String name(TresKind kind) {
    return kind.name() == null ? kind.type() : kind.type() + "/" + kind.name();
  }
}
