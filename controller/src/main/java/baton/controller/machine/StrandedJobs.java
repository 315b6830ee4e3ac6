package baton.controller.machine;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.Machines;
import baton.protocol.type.JobId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Finds jobs that would have no controller to report to. slurmstepd, srun and salloc keep the
 * SlurmctldHost list that they started with.
 */
final class StrandedJobs {
  /** An agent learns of a new controller in one round, and reloads slurmd in the next. */
  private static final int ROUNDS_TO_LEARN = 3;

  private StrandedJobs() {}

  /** The jobs that know only the controller on this machine. Empty unless agents write the list. */
  static List<JobId> without(MachineName leaving, ClusterState state) {
    Machines machines = state.machines();
    Optional<Machine> machine = machines.get(leaving).filter(Machines::isController);
    if (machines.settings().source() != ConfSource.GROUP || machine.isEmpty()) {
      return List.of();
    }
    Duration delay =
        Duration.ofMillis(MachineOrdering.againMillis(machines)).multipliedBy(ROUNDS_TO_LEARN);
    Instant othersKnownFrom =
        machines.members().stream()
            .filter(Machines::isController)
            .filter(other -> !other.name().equals(leaving))
            .map(other -> listedSince(other).plus(delay))
            .min(Instant::compareTo)
            .orElse(Instant.MAX);
    Instant knownFrom = listedSince(machine.get());
    return state.jobs().values().stream()
        .filter(job ->
            readListAt(job)
                .filter(time -> !time.isBefore(knownFrom) && time.isBefore(othersKnownFrom))
                .isPresent())
        .map(Job::id)
        .toList();
  }

  private static Instant listedSince(Machine controller) {
    return controller.controllerSince() == null ? Instant.EPOCH : controller.controllerSince();
  }

  /** Empty if no process of the job runs. */
  private static Optional<Instant> readListAt(Job job) {
    return switch (job.state()) {
      case RUNNING, SUSPENDED ->
          Optional.ofNullable(job.request().batch() ? job.startTime() : job.submitTime());
      case PENDING -> Optional.ofNullable(job.submitTime()).filter(any -> !job.request().batch());
      default -> Optional.empty();
    };
  }
}
