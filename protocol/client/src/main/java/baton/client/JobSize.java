package baton.client;

import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.Optional;

/**
 * The counts of a job, completed as sbatch completes them.
 *
 * @param mostNodes empty if there is no upper bound
 * @param tasks empty if the controller is to derive them
 * @param cpus the fewest CPUs in all
 */
record JobSize(
    Optional<Integer> leastNodes,
    Optional<Integer> mostNodes,
    Optional<Integer> tasks,
    Optional<Integer> tasksPerNode,
    Optional<Integer> cpusPerTask,
    long cpus) {

  static JobSize of(BatchJob job, Release release) {
    Optional<OptionValues.Range> asked = job.option(SbatchOption.NODES).map(OptionValues::range);
    Optional<Integer> tasks = job.option(SbatchOption.NTASKS).map(Integer::valueOf);
    Optional<Integer> perNode = job.option(SbatchOption.NTASKS_PER_NODE).map(Integer::valueOf);
    Optional<Integer> perTask = job.option(SbatchOption.CPUS_PER_TASK).map(Integer::valueOf);
    // A node without a task would be of no use.
    int useful = tasks.orElse(Integer.MAX_VALUE);
    Optional<Integer> listed =
        job.option(SbatchOption.NODELIST).map(list -> OptionValues.hosts(list).size());
    Optional<Integer> most =
        asked
            .map(OptionValues.Range::most)
            .or(() -> listed.filter(count -> count > useful))
            .map(count -> Math.min(count, useful));
    Optional<Integer> least =
        asked.map(OptionValues.Range::least).or(() -> listed).map(count -> Math.min(count, useful));
    boolean isFixed = most.isEmpty() || most.equals(least);
    long implied = isFixed ? (long) least.orElse(1) * perNode.orElse(1) : 1;
    boolean sendsImplied =
        perNode.isPresent() && isFixed && Behaviour.SBATCH_COUNTS_IMPLIED_TASKS.in(release);
    Optional<Integer> sent = sendsImplied ? tasks.or(() -> Optional.of(bounded(implied))) : tasks;
    long cpus = bounded((long) tasks.orElse(bounded(implied)) * perTask.orElse(1));
    if (least.isEmpty() && Behaviour.SBATCH_COUNTS_IMPLIED_NODES.in(release)) {
      least = tasks.flatMap(all -> perNode.map(each -> (all - 1) / each + 1));
    }
    return new JobSize(least, most, sent, perNode, perTask, cpus);
  }

  /** The CPUs of each task as a TRES. Empty if sbatch of this release names none. */
  Optional<String> tresPerTask(Release release) {
    String prefix = Behaviour.CPUS_PER_TASK_FOLLOW_AN_EQUALS_SIGN.in(release) ? "cpu=" : "cpu:";
    return cpusPerTask
        .filter(count -> Behaviour.CPUS_PER_TASK_ARE_A_TRES.in(release))
        .map(count -> prefix + count);
  }

  /** No cluster has that many, so the controller refuses the job. */
  private static int bounded(long count) {
    return (int) Math.min(count, Integer.MAX_VALUE);
  }
}
