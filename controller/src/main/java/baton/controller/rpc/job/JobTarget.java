package baton.controller.rpc.job;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.job.Sluid;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The job that a client means: by number, or as text such as {@code 12}, {@code 12_3}, {@code
 * 12_[1-4,7]} or {@code 12_*}, or by its SLUID.
 *
 * @param jobId job or array
 * @param arrayTasks tasks of the array; null for all or for a plain job
 * @param alone true for that record alone, not the array or heterogeneous job that it may lead
 */
record JobTarget(JobId jobId, String arrayTasks, boolean alone) {
  /** Names no job. */
  static final JobTarget NOBODY = new JobTarget(JobId.of(0), null, true);

  /**
   * Tasks may fill the longest argument that Linux gives a program. scontrol drops the brackets.
   */
  private static final Pattern TEXT =
      Pattern.compile("([0-9]{1,10})(?:_(\\*|[0-9,%:-]{1,131072}|\\[[0-9,%:-]{1,131072}\\]))?");

  private static final Pattern COMPONENT = Pattern.compile("([0-9]{1,9})\\+([0-9]{1,4})");

  /** As {@link #ofWhole}, and {@code 12+1} for a component of a heterogeneous job. */
  static Optional<JobTarget> of(ClusterState state, JobId number, String text) {
    Matcher matcher = COMPONENT.matcher(text == null ? "" : text.trim());
    if (!matcher.matches()) {
      return ofWhole(state, number, text);
    }
    JobId leader = JobId.of(Long.parseLong(matcher.group(1)));
    long offset = Long.parseLong(matcher.group(2));
    return state.jobs().get(leader).stream()
        .flatMap(job -> HetGroups.of(state, job).stream())
        .filter(job -> job.hetOffset() == offset)
        .map(job -> new JobTarget(job.id(), null, true))
        .findFirst();
  }

  /** As {@link #of}, but the SLUID of a leader does not stand for the other components. */
  static Optional<JobTarget> ofUpdate(ClusterState state, JobId number, String text) {
    Optional<JobTarget> target = of(state, number, text);
    return text == null || Sluid.parse(text).isNone()
        ? target
        : target.map(named -> new JobTarget(named.jobId(), null, true));
  }

  /** True if the text names a component, such as {@code 12+0}. */
  static boolean namesComponent(String text) {
    return text != null && COMPONENT.matcher(text.trim()).matches();
  }

  /** The job that a query means: its SLUID counts where it gives no id. Empty if none has that. */
  static Optional<JobId> idOf(ClusterState state, JobId number, long sluid) {
    boolean hasNumber = number.value() != 0 && number.value() != NoVal.NO_VAL;
    return hasNumber || sluid == 0
        ? Optional.of(number)
        : bySluid(state, Sluid.of(sluid)).map(Job::id);
  }

  /** The records that an update reaches. An array's first one stands for its unsplit tasks. */
  List<Job> records(ClusterState state) {
    Optional<Job> head = state.jobs().get(jobId);
    if (alone) {
      return head.stream().toList();
    }
    List<Job> records = new ArrayList<>();
    if (arrayTasks == null) {
      head.ifPresent(job -> records.addAll(HetGroups.of(state, job)));
      state.arrays().tasksOf(jobId).stream()
          .filter(id -> !id.equals(jobId))
          .forEach(id -> records.add(state.jobs().require(id)));
      return Collections.unmodifiableList(records);
    }
    BitSet tasks = JobArrays.tasks(arrayTasks, state.config().maxArraySize());
    if (tasks != null) {
      head.filter(JobArrays::isUnsplit)
          .filter(job -> job.arrayPendingTasks().toBitSet().intersects(tasks))
          .ifPresent(records::add);
      state.arrays().tasksOf(jobId, tasks).forEach(id -> records.add(state.jobs().require(id)));
    }
    return Collections.unmodifiableList(records);
  }

  private static Optional<Job> bySluid(ClusterState state, Sluid sluid) {
    return state.jobs().values().stream().filter(job -> sluid.equals(job.sluid())).findFirst();
  }

  /** The job of the text if there is one, else that of the number; empty if neither names a job. */
  static Optional<JobTarget> ofWhole(ClusterState state, JobId number, String text) {
    if (text == null || text.isEmpty()) {
      boolean named = number.value() != 0 && number.value() < NoVal.NO_VAL;
      return named ? Optional.of(new JobTarget(number, null, true)) : Optional.empty();
    }
    Sluid sluid = Sluid.parse(text);
    if (!sluid.isNone()) {
      return bySluid(state, sluid)
          .map(job -> new JobTarget(job.id(), null, !HetGroups.isLeader(job)));
    }
    Matcher matcher = TEXT.matcher(text.trim());
    if (!matcher.matches()) {
      return Optional.empty();
    }
    long id = Long.parseLong(matcher.group(1));
    if (id == 0 || id >= NoVal.NO_VAL) {
      return Optional.empty();
    }
    String tasks = matcher.group(2);
    if (tasks == null || tasks.equals("*")) {
      return Optional.of(new JobTarget(JobId.of(id), null, false));
    }
    return Optional.of(new JobTarget(JobId.of(id), tasks.replace("[", "").replace("]", ""), false));
  }
}
