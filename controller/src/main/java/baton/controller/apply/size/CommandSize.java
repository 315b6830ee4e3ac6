package baton.controller.apply.size;

import static baton.controller.apply.size.FieldSizes.CHARACTERS;
import static baton.controller.apply.size.FieldSizes.MOST_WEIGHT;
import static baton.controller.apply.size.FieldSizes.TEXT;
import static baton.controller.apply.size.FieldSizes.length;

import baton.controller.apply.change.Reply;
import baton.controller.command.Command;
import baton.controller.command.JobChanges;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.UpdateCrontab;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateVerdict;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.job.DependencyExpression;
import baton.controller.model.job.DependencyTerm;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.protocol.error.SlurmError;
import baton.protocol.type.HostList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/**
 * Whether a command is so large that it would fill the heap, or keep every replica busy for
 * minutes. Such an entry would do so again at each start (ADR 0004). Judging costs as much as the
 * command is long. The limits are in docs/reference/limits.md; from format 5 on they are part of
 * what a log means. Pure; any thread.
 */
public final class CommandSize {
  /** As many as srun can address. */
  public static final int MOST_COMPONENTS = 128;

  private static final int MOST_CRON_JOBS = 1000;

  /** A condition of a dependency is read again whenever its job changes. */
  private static final int CONDITION = 10;

  /** A submission's lists of nodes are sorted, and read by several checks. */
  private static final int SUBMITTED = 5;

  /** Of the texts of an array's tasks, as many as may have records at a time. */
  private static final long MOST_ARRAY_CHARACTERS = 512 << 20;

  private static final int MOST_VERDICTS = 1000;

  private static final int TASKS_AT_A_TIME = 1000;

  /** What an empty text costs in a list. */
  private static final int ITEM = 16;

  private CommandSize() {}

  /** Null if the command is within all limits. */
  public static Reply.Rejected refusal(ClusterState state, Command command) {
    if (command instanceof SubmitJob job) {
      return submissions(state, List.of(job));
    }
    if (command instanceof SubmitHetJob job) {
      return job.components().size() > MOST_COMPONENTS
          ? tooLarge("more than " + MOST_COMPONENTS + " components")
          : submissions(state, job.components());
    }
    if (command instanceof UpdateCrontab table) {
      return table.entries().size() > MOST_CRON_JOBS
          ? tooLarge("more than " + MOST_CRON_JOBS + " jobs in a crontab")
          : submissions(state, table.entries());
    }
    if (command instanceof UpdateJob update) {
      return update(state, update);
    }
    return FieldSizes.fits(state, command) ? null : tooLarge("a text or a list is too long");
  }

  private static Reply.Rejected submissions(ClusterState state, List<SubmitJob> jobs) {
    long weight = 0;
    for (SubmitJob job : jobs) {
      JobRequest asked = job.request();
      if (!FieldSizes.fits(asked)) {
        return tooLarge("a text is too long");
      }
      long conditions = DependencyExpression.count(asked.dependency());
      if (conditions > DependencyExpression.MOST_TERMS) {
        return new Reply.Rejected(SlurmError.ESLURM_DEPENDENCY, null);
      }
      long tasks = Math.max(1, count(state, asked.arrayIndexes()));
      if (Math.min(tasks, TASKS_AT_A_TIME) * characters(asked) > MOST_ARRAY_CHARACTERS) {
        return tooLarge("arguments too long for an array of this size");
      }
      weight += SUBMITTED * (nodes(asked.requiredNodes()) + nodes(asked.excludedNodes()));
      weight += waiting(conditions, splits(asked.dependency()) ? tasks : 1);
      if (weight > MOST_WEIGHT) {
        return tooLarge("too many nodes or dependencies for so many jobs");
      }
    }
    return null;
  }

  /** Each verdict is weighed as if it were for all records, which bounds their sum. */
  private static Reply.Rejected update(ClusterState state, UpdateJob command) {
    if (command.verdicts().size() > MOST_VERDICTS) {
      return tooLarge("JobSubmitPlugins give too many of these jobs different changes");
    }
    Reply.Rejected refusal = update(state, command, command.changes());
    for (UpdateVerdict verdict : command.verdicts()) {
      if (refusal == null && !FieldSizes.fit(TEXT, verdict.adminComment())) {
        refusal = tooLarge("a text is too long");
      }
      if (refusal == null && !verdict.changes().equals(command.changes())) {
        refusal = update(state, command, verdict.changes());
      }
    }
    return refusal;
  }

  private static Reply.Rejected update(ClusterState state, UpdateJob command, JobChanges wanted) {
    if (!FieldSizes.isShort(state, wanted.requiredNodes())
        || !FieldSizes.isShort(state, wanted.excludedNodes())) {
      return new Reply.Rejected(SlurmError.ESLURM_INVALID_NODE_NAME, null);
    }
    if (!FieldSizes.fit(TEXT, wanted.adminComment())
        || !FieldSizes.fit(FieldSizes.WORDS, wanted.nodeCounts())) {
      return tooLarge("a text is too long");
    }
    long conditions = DependencyExpression.count(wanted.dependency());
    if (conditions > DependencyExpression.MOST_TERMS) {
      return new Reply.Rejected(SlurmError.ESLURM_DEPENDENCY, null);
    }
    Job head = state.jobs().get(command.jobId()).orElse(null);
    long unsplit = head != null && JobArrays.isUnsplit(head) ? JobArrays.jobCount(head) : 0;
    long split = Math.min(unsplit, count(state, command.arrayTasks()));
    long records = records(state, command, head, split);
    long each =
        nodes(wanted.requiredNodes())
            + nodes(wanted.excludedNodes())
            + length(
                wanted.features(),
                wanted.prefer(),
                wanted.licenses(),
                wanted.nodeCounts(),
                wanted.partitions(),
                wanted.cpusPerTres(),
                wanted.memoryPerTres(),
                wanted.tresBind(),
                wanted.tresFrequency(),
                wanted.tresPerJob(),
                wanted.tresPerNode(),
                wanted.tresPerSocket(),
                wanted.tresPerTask())
            + length(wanted.adminComment(), wanted.dependency()) / CHARACTERS;
    long weight =
        records * each + waiting(conditions, records + (splits(wanted.dependency()) ? unsplit : 0));
    if (split > 0 && split < unsplit) {
      weight += weight(head.request(), split);
    }
    return weight > MOST_WEIGHT ? tooLarge("too large a change for so many jobs at once") : null;
  }

  /** How many records an update may change, at most. */
  private static long records(ClusterState state, UpdateJob command, Job head, long split) {
    long tasks = state.arrays().size(command.jobId());
    if (command.arrayTasks() != null) {
      return Math.min(count(state, command.arrayTasks()), tasks + split);
    }
    if (command.alone()) {
      return 1;
    }
    return head != null && HetGroups.isLeader(head) ? HetGroups.of(state, head).size() : 1 + tasks;
  }

  /** Of what tasks take along when they get records of their own. */
  private static long weight(JobRequest request, long tasks) {
    long each =
        nodes(request.requiredNodes())
            + nodes(request.excludedNodes())
            + characters(request) / CHARACTERS;
    return tasks * each + waiting(DependencyExpression.count(request.dependency()), tasks);
  }

  /** Of so many records that have the same conditions. */
  private static long waiting(long conditions, long records) {
    return conditions * records * CONDITION;
  }

  private static long nodes(String list) {
    if (list == null) {
      return 0;
    }
    HostList.Extent extent = HostList.extent(list);
    return extent.hosts() + (extent.characters() + list.length()) / CHARACTERS;
  }

  /** True if tasks may get records of their own while they wait. */
  private static boolean splits(String dependency) {
    return dependency != null
        && dependency
            .toLowerCase(Locale.ROOT)
            .contains(DependencyTerm.Kind.AFTER_CORRESPONDING.word());
  }

  /** The tasks of an expression; 0 if it is none. */
  private static long count(ClusterState state, String tasks) {
    BitSet named = tasks == null ? null : JobArrays.tasks(tasks, state.config().maxArraySize());
    return named == null ? 0 : named.cardinality();
  }

  /** Of the texts that can be long, and that each task of an array has. */
  private static long characters(JobRequest request) {
    long sum =
        length(
            request.submitLine(),
            request.command(),
            request.cpuBind(),
            request.memoryBind(),
            request.adminComment(),
            request.batchFeatures(),
            request.nodeCounts(),
            request.container(),
            request.containerId());
    for (List<String> texts : List.of(request.arguments(), request.spankEnvironment())) {
      for (String text : texts) {
        sum += ITEM + length(text);
      }
    }
    return sum;
  }

  /** slurmctld's error for whatever is too long. */
  private static Reply.Rejected tooLarge(String why) {
    return new Reply.Rejected(SlurmError.ESLURM_PATHNAME_TOO_LONG, why);
  }
}
