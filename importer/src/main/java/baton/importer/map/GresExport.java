package baton.importer.map;

import baton.controller.model.Allocation;
import baton.controller.model.Job;
import baton.controller.model.Step;
import baton.controller.model.resource.GresAmount;
import baton.controller.query.WireGres;
import baton.controller.rules.gres.GresNeed;
import baton.controller.rules.gres.GresRequest;
import baton.controller.rules.gres.StepTres;
import baton.protocol.message.GresJobState;
import baton.protocol.message.GresNodeBits;
import baton.protocol.message.GresPerDevice;
import baton.protocol.message.GresStepState;
import baton.protocol.type.BitString;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Generic resources of jobs and steps as slurmctld saves them. */
final class GresExport {
  private GresExport() {}

  /** What a job asks for, with what it was given of that. */
  static List<GresJobState> requested(Job job) {
    List<GresJobState> given =
        job.allocation().isEmpty() ? List.of() : WireGres.ofJob(job.allocation().get(0));
    List<GresJobState> all = new ArrayList<>();
    for (GresNeed need : GresRequest.of(job.request()).needs()) {
      GresJobState.Builder saved =
          GresJobState.builder()
              .pluginId(WireGres.id(need.kind().name()))
              .typeName(need.kind().type())
              .cpusPerGres(need.cpusEach())
              .gresPerJob(need.perJob())
              .gresPerNode(need.perNode())
              .gresPerSocket(need.perSocket())
              .gresPerTask(need.perTask())
              .memoryPerGresMib(need.memoryMiBEach())
              .tasksPerGres(need.tasksEach() == 0 ? NoVal.NO_VAL16 : need.tasksEach())
              .totalGres(need.total(job.request()));
      if (!job.allocation().isEmpty()) {
        sum(one -> WireGres.isMeant(need.kind(), one), given, job, saved);
      }
      all.add(saved.build());
    }
    // A job with whole nodes counts as asking for all that they have. slurmctld finds nothing else
    // of it when it loads the job, and logs errors then and at its end.
    for (GresJobState held : given) {
      if (job.allocation().get(0).wholeNode() == 1
          && all.stream().noneMatch(asked -> isSameKind(asked, held))) {
        GresJobState.Builder saved =
            GresJobState.builder().pluginId(held.pluginId()).typeName(held.typeName());
        sum(one -> isSameKind(one, held), given, job, saved);
        all.add(saved.build());
      }
    }
    return all;
  }

  private static boolean isSameKind(GresJobState one, GresJobState other) {
    return one.pluginId() == other.pluginId() && Objects.equals(one.typeName(), other.typeName());
  }

  /** All types together that were given for one. */
  private static void sum(
      Predicate<GresJobState> meant,
      List<GresJobState> given,
      Job job,
      GresJobState.Builder saved) {
    int nodes = job.allocation().get(0).nodes().size();
    long[] counts = new long[nodes];
    BitString[] bits = new BitString[nodes];
    List<GresPerDevice> perDevice = none(nodes);
    for (GresJobState one : given) {
      if (!meant.test(one)) {
        continue;
      }
      for (int n = 0; n < nodes; n++) {
        // only the list of what a job holds marks a no_consume resource
        long count = one.countPerNode().get(n);
        counts[n] += count == GresAmount.UNCOUNTED ? Math.max(1, saved.gresPerNode()) : count;
        BitString own = one.bitsPerNode().get(n).bits();
        bits[n] = own == null || bits[n] == null ? (own == null ? bits[n] : own) : bits[n].or(own);
        if (one.perDevice().get(n).present()) {
          perDevice.set(n, one.perDevice().get(n));
        }
      }
    }
    List<GresNodeBits> devices = new ArrayList<>();
    for (BitString own : bits) {
      devices.add(GresNodeBits.builder().bits(own).build());
    }
    saved
        .totalGres(LongStream.of(counts).sum())
        .nodeCount(nodes)
        .hasCountPerNode(true)
        .countPerNode(Longs.owning(counts))
        .hasBitsPerNode(true)
        .bitsPerNode(devices)
        .perDevice(perDevice)
        .hasStepCountPerNode(true)
        .stepCountPerNode(Longs.owning(new long[nodes]))
        .stepPerDevice(none(nodes));
  }

  private static List<GresPerDevice> none(int nodes) {
    return new ArrayList<>(Collections.nCopies(nodes, GresPerDevice.DEFAULT));
  }

  /** What a job holds, with what these of its steps use of that. */
  static List<GresJobState> allocated(Job job, Collection<Step> steps) {
    if (job.allocation().isEmpty()) {
      return List.of();
    }
    Allocation allocation = job.allocation().get(0);
    int nodes = allocation.nodes().size();
    List<GresJobState> all = new ArrayList<>();
    for (GresJobState one : WireGres.ofJob(allocation)) {
      long[] counts = new long[nodes];
      BitString[] bits = new BitString[nodes];
      List<GresPerDevice> perDevice = none(nodes);
      for (Step step : steps) {
        for (GresStepState used : WireGres.ofStep(allocation, step)) {
          if (used.pluginId() == one.pluginId() && sameType(used, one)) {
            add(used, counts, bits, perDevice);
          }
        }
      }
      List<GresNodeBits> devices = new ArrayList<>();
      for (BitString own : bits) {
        devices.add(GresNodeBits.builder().bits(own).build());
      }
      all.add(
          one.toBuilder()
              .hasStepBitsPerNode(true)
              .stepBitsPerNode(devices)
              .hasStepCountPerNode(true)
              .stepCountPerNode(Longs.owning(counts))
              .stepPerDevice(perDevice)
              .build());
    }
    return Collections.unmodifiableList(all);
  }

  private static boolean sameType(GresStepState used, GresJobState held) {
    return used.typeName() == null
        ? held.typeName() == null
        : used.typeName().equals(held.typeName());
  }

  private static void add(
      GresStepState used, long[] counts, BitString[] bits, List<GresPerDevice> perDevice) {
    for (int n = 0; n < counts.length; n++) {
      // steps use up nothing of a no_consume resource
      long count = used.countPerNode().get(n);
      counts[n] += count == GresAmount.UNCOUNTED ? 0 : count;
      BitString own = used.bitsPerNode().get(n).bits();
      if (own != null) {
        bits[n] = bits[n] == null ? own : bits[n].or(own);
      }
      GresPerDevice more = used.perDevice().get(n);
      if (more.present()) {
        perDevice.set(n, sum(perDevice.get(n), more));
      }
    }
  }

  private static GresPerDevice sum(GresPerDevice one, GresPerDevice other) {
    if (!one.present()) {
      return other;
    }
    long[] counts = one.counts().toArray();
    for (int i = 0; i < Math.min(counts.length, other.counts().size()); i++) {
      counts[i] += other.counts().get(i);
    }
    return GresPerDevice.builder().present(true).counts(Longs.owning(counts)).build();
  }

  /** What a step asks for. */
  static List<GresStepState> requested(Job job, Step step) {
    GresRequest asked =
        GresRequest.of(StepTres.inForce(job.request(), step.request())).orElse(GresRequest.NONE);
    int nodes = job.allocation().get(0).nodes().size();
    List<GresStepState> all = new ArrayList<>();
    for (GresNeed need : asked.needs()) {
      all.add(
          GresStepState.builder()
              .pluginId(WireGres.id(need.kind().name()))
              .typeName(need.kind().type())
              .cpusPerGres(need.cpusEach())
              .gresPerStep(need.perJob())
              .gresPerNode(need.perNode())
              .gresPerSocket(need.perSocket())
              .gresPerTask(need.perTask())
              .memoryPerGresMib(need.memoryMiBEach())
              .totalGres(
                  Math.max(
                      need.perJob(),
                      Math.max(
                          need.perNode() * step.shares().size(),
                          need.perTask() * step.taskCount())))
              .nodeCount(nodes)
              .perDevice(none(nodes))
              .build());
    }
    return all;
  }
}
