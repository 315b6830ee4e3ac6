package baton.controller.explain;

import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.protocol.type.JobId;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the record that an id such as 7, 7_3 or 7+1 is to be explained by. */
public final class JobFinder {
  private static final Pattern ID =
      Pattern.compile("(\\d{1,9})(?:([_+])(\\d{1,9})|_\\[[^\\]]*\\]?)?");

  private JobFinder() {}

  public static boolean isId(String text) {
    return ID.matcher(text).matches();
  }

  /** The task of an id such as 7_3. */
  public static OptionalLong task(String text) {
    Matcher parts = ID.matcher(text);
    return parts.matches() && "_".equals(parts.group(2))
        ? OptionalLong.of(Long.parseLong(parts.group(3)))
        : OptionalLong.empty();
  }

  /** An array's id stands for its waiting tasks, or else for one that runs. */
  public static Optional<Job> find(ClusterState state, String text) {
    Matcher parts = ID.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    JobId id = JobId.of(Long.parseLong(parts.group(1)));
    Optional<Job> own = state.jobs().get(id);
    if (parts.group(2) == null) {
      return own.filter(JobLifecycle::isPending).or(() -> liveliestTask(state, id)).or(() -> own);
    }
    int number = Integer.parseInt(parts.group(3));
    if (parts.group(2).equals("+")) {
      return own.filter(HetGroups::isLeader).stream()
          .flatMap(leader -> HetGroups.of(state, leader).stream())
          .filter(component -> component.hetOffset() == number)
          .findFirst();
    }
    return state
        .arrays()
        .task(id, number)
        .map(state.jobs()::require)
        .or(() -> own.filter(head -> standsFor(head, number)));
  }

  private static boolean standsFor(Job head, int task) {
    return JobArrays.isUnsplit(head)
        && task < head.arrayPendingTasks().size()
        && head.arrayPendingTasks().get(task);
  }

  private static Optional<Job> liveliestTask(ClusterState state, JobId array) {
    return state.arrays().tasksOf(array).stream()
        .map(state.jobs()::require)
        .min(
            Comparator.comparing((Job task) -> !JobLifecycle.isPending(task))
                .thenComparing(JobLifecycle::isFinished));
  }
}
