package baton.controller.rules.gres;

import baton.controller.model.Allocation;
import baton.controller.model.Format;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.model.StepRequest;
import baton.controller.model.resource.GresKind;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * All that a job or a step asks for of generic resources, in the order in which slurmctld reads it.
 * Immutable.
 *
 * <p>Source of the behaviour: 22.05 src/common/gres.c, 23.02-26.05 src/interfaces/gres.c.
 */
public record GresRequest(List<GresNeed> needs) {
  public static final GresRequest NONE = new GresRequest(List.of());

  public GresRequest {
    needs = List.copyOf(needs);
  }

  /** What a job asks for; it must have been accepted. */
  public static GresRequest of(JobRequest request) {
    return of(request, Format.newest());
  }

  /** The same by the rules of a format: before, to ask for none of a thing was to ask for it. */
  public static GresRequest of(JobRequest request, Format format) {
    return asksForNothing(request) ? NONE : read(request).orElse(NONE).by(format);
  }

  /** A job that has whole nodes counts as asking for every kind there, in any amount. */
  public static GresRequest ofWholeNodes(Allocation held) {
    return new GresRequest(
        GresCounts.held(held.nodes().stream().map(NodeAllocation::gres).toList()).keySet().stream()
            .map(GresNeed::of)
            .toList());
  }

  /** True if no option names any of them: most jobs, which is told at a glance. */
  public static boolean asksForNothing(JobRequest request) {
    return request.tresPerNode() == null
        && request.tresPerJob() == null
        && request.tresPerTask() == null
        && request.tresPerSocket() == null
        && request.cpusPerTres() == null
        && request.memoryPerTres() == null
        && request.tasksPerGpu() == NoVal.NO_VAL16;
  }

  /**
   * True if a text has an item such as {@code gpu:2}, without the prefix that clients add.
   *
   * @param knowsSlashes false if only {@code gres:} is a prefix, and {@code gres/} is not
   */
  public static boolean lacksPrefix(String text, boolean knowsSlashes) {
    return text != null
        && Arrays.stream(text.split(","))
            .filter(item -> !item.startsWith("gres") || (!knowsSlashes && item.startsWith("gres/")))
            .flatMap(item -> GresItem.parse(item).orElse(List.of()).stream())
            .anyMatch(item -> item.count() > 0);
  }

  /** What counts of it by the rules of a format. */
  GresRequest by(Format format) {
    return format.atLeast(Format.V5) && needs.stream().anyMatch(GresNeed::isNothing)
        ? new GresRequest(needs.stream().filter(need -> !need.isNothing()).toList())
        : this;
  }

  /** All that a job names; empty if a text is malformed. */
  public static Optional<GresRequest> read(JobRequest request) {
    Reader reader = new Reader();
    reader.add(request.cpusPerTres(), GresNeed::cpusEach);
    reader.add(request.tresPerJob(), GresNeed::perJob);
    reader.add(request.tresPerNode(), GresNeed::perNode);
    reader.add(request.tresPerSocket(), GresNeed::perSocket);
    reader.add(request.tresPerTask(), GresNeed::perTask);
    reader.add(request.memoryPerTres(), GresNeed::memoryMiBEach);
    return reader.result(request.tasksPerGpu(), request.taskCount());
  }

  /** What a step asks for, in the texts that count; empty if one is malformed. */
  public static Optional<GresRequest> of(StepRequest request) {
    Reader reader = new Reader();
    reader.add(request.cpusPerTres(), GresNeed::cpusEach);
    reader.add(request.tresPerStep(), GresNeed::perJob);
    reader.add(request.tresPerNode(), GresNeed::perNode);
    reader.add(request.tresPerSocket(), GresNeed::perSocket);
    reader.add(request.tresPerTask(), GresNeed::perTask);
    reader.add(request.memoryPerTres(), GresNeed::memoryMiBEach);
    return reader.ofStep(request.tasksPerGpu(), request.taskCount());
  }

  public boolean isNone() {
    return needs.isEmpty();
  }

  /** Collects what several options say of one kind. */
  private static final class Reader {
    private final Map<GresKind, GresNeed> needs = new LinkedHashMap<>();
    private boolean isMalformed;

    void add(String text, BiFunction<GresNeed, Long, GresNeed> option) {
      Optional<List<GresItem>> items = GresItem.parse(text);
      isMalformed |= items.isEmpty();
      for (GresItem item : items.orElse(List.of())) {
        GresKind kind = new GresKind(item.name(), item.type());
        GresNeed known = needs.getOrDefault(kind, GresNeed.of(kind));
        needs.put(kind, option.apply(known, item.count()));
      }
    }

    /** The devices of a step's tasks are counted node by node. */
    Optional<GresRequest> ofStep(int tasksPerGpu, long tasks) {
      if (isMalformed) {
        return Optional.empty();
      }
      boolean given = tasksPerGpu != NoVal.NO_VAL16 && tasksPerGpu != 0;
      if (given && needs.values().stream().noneMatch(GresRequest::isForGpus)) {
        GresKind kind = new GresKind("gpu", null);
        GresNeed known = needs.getOrDefault(kind, GresNeed.of(kind));
        needs.put(kind, known.perJob(tasks / tasksPerGpu).tasksEach(tasksPerGpu));
      }
      return Optional.of(new GresRequest(withoutGeneral(new ArrayList<>(needs.values()))));
    }

    Optional<GresRequest> result(int tasksPerGpu, long tasks) {
      if (isMalformed) {
        return Optional.empty();
      }
      boolean given = tasksPerGpu != NoVal.NO_VAL16 && tasksPerGpu != 0;
      if (given && needs.values().stream().noneMatch(GresRequest::isForGpus)) {
        // so many GPUs as the tasks need
        long gpus = tasks == NoVal.NO_VAL ? 0 : tasks / tasksPerGpu;
        GresKind kind = new GresKind("gpu", null);
        needs.put(kind, needs.getOrDefault(kind, GresNeed.of(kind)).perJob(gpus));
      }
      List<GresNeed> all = new ArrayList<>(needs.values());
      all.replaceAll(need -> given ? need.tasksEach(tasksPerGpu) : need);
      if (tasks != NoVal.NO_VAL && tasks != 0) {
        all.replaceAll(need ->
            need.perTask() > 0 && need.perJob() == 0 ? need.perJob(need.perTask() * tasks) : need);
      }
      return Optional.of(new GresRequest(withoutGeneral(all)));
    }

    /** What comes with each GPU is said of all types at once. */
    private static List<GresNeed> withoutGeneral(List<GresNeed> needs) {
      List<GresNeed> kept = new ArrayList<>(needs);
      for (GresNeed general : needs) {
        GresKind kind = general.kind();
        boolean typed =
            needs.stream()
                .anyMatch(other ->
                    other.kind().name().equals(kind.name()) && other.kind().type() != null);
        if (kind.type() == null && general.isWithoutCount() && typed) {
          kept.remove(general);
          kept.replaceAll(other -> with(other, general));
        }
      }
      return kept;
    }

    private static GresNeed with(GresNeed typed, GresNeed general) {
      if (!typed.kind().name().equals(general.kind().name())) {
        return typed;
      }
      GresNeed more = typed.cpusEach() == 0 ? typed.cpusEach(general.cpusEach()) : typed;
      return more.memoryMiBEach() == 0 ? more.memoryMiBEach(general.memoryMiBEach()) : more;
    }
  }

  static boolean isForGpus(GresNeed need) {
    return GresKind.isGpu(need.kind().name()) && !need.isWithoutCount();
  }
}
