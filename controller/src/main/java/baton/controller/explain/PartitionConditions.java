package baton.controller.explain;

import static baton.controller.explain.Inquiry.condition;

import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Partition;
import baton.controller.model.flag.PartitionFlag;
import baton.controller.rules.accounting.JobQos;
import baton.controller.rules.partition.JobsPartition;
import baton.controller.rules.partition.PartitionAdmission;
import baton.controller.rules.setting.SchedulerParameters;
import baton.controller.rules.tres.TresText;
import baton.protocol.error.SlurmError;
import java.util.List;

/** Why a partition does not admit a job. */
final class PartitionConditions {
  private final Inquiry inquiry;
  private final Job job;
  private final Partition partition;

  PartitionConditions(Inquiry inquiry, Job job, Partition partition) {
    this.inquiry = inquiry;
    this.job = job;
    this.partition = partition;
  }

  List<Condition> all() {
    PartitionAdmission.Candidate whole = PartitionAdmission.Candidate.of(inquiry.state, job);
    PartitionAdmission.Candidate candidate =
        SchedulerParameters.hasBackfill(inquiry.state.config())
            ? whole.withTimeLimit(JobsPartition.timeLimitMinutes(job, partition))
            : whole;
    return new PartitionAdmission(inquiry.state)
        .denials(candidate, partition).stream()
            .map(denial ->
                inquiry.showsSettings(partition) ? detailed(denial) : condition(denial.reason()))
            .toList();
  }

  private Condition detailed(PartitionAdmission.Denial denial) {
    String rule =
        switch (denial.reason()) {
          case PARTITION_DOWN -> "is down: it accepts jobs but starts none";
          case PARTITION_INACTIVE -> "is inactive: it starts no jobs";
          case PARTITION_TIME_LIMIT ->
              "allows a time limit of %s, and the job asks for %s"
                  .formatted(
                      Words.limit(partition.maxTimeMinutes()), Words.limit(job.timeLimitMinutes()));
          case PARTITION_NODE_LIMIT -> nodes();
          case MAX_MEMORY_PER_LIMIT ->
              "allows %s of memory per %s, and the job asks for more"
                  .formatted(
                      TresText.memory(partition.maxMemoryMiB()),
                      partition.maxMemoryPerCpu() ? "CPU" : "node");
          case QOS_NOT_ALLOWED -> "is not open to QOS " + JobQos.name(inquiry.state, job);
          case ACCOUNT_NOT_ALLOWED -> "is not open to account " + job.request().account();
          case PARTITION_CONFIG -> setting(denial.error());
          default -> null;
        };
    return rule == null
        ? condition(denial.reason())
        : condition(denial.reason(), "Partition %s %s.".formatted(partition.name().value(), rule));
  }

  private String nodes() {
    JobRequest request = job.request();
    long size = inquiry.state.totalsOf(partition.name()).tres().nodes();
    if (request.minNodes() < partition.minNodes()) {
      return "takes jobs of at least %s, and the job asks for %d"
          .formatted(Words.count(partition.minNodes(), "node"), request.minNodes());
    }
    return request.minNodes() > size
        ? "has %s, and the job asks for %d".formatted(Words.count(size, "node"), request.minNodes())
        : "allows a job %s, and this one asks for %d"
            .formatted(Words.count(partition.maxNodes(), "node"), request.maxNodes());
  }

  private String setting(SlurmError error) {
    return switch (error) {
      case ESLURM_TOO_MANY_REQUESTED_CPUS ->
          "cannot give a job " + Words.count(job.request().minCpus(), "CPU");
      case ESLURM_JOB_MISSING_REQUIRED_PARTITION_GROUP ->
          "is only for the groups " + partition.allowGroups();
      case ESLURM_USER_ID_MISSING -> "runs no jobs of root";
      case ESLURM_INVALID_ACCOUNT -> "is not open to account " + job.request().account();
      case ESLURM_ACCESS_DENIED -> access();
      default -> null;
    };
  }

  private String access() {
    if (PartitionFlag.REQUIRES_RESERVATION.isIn(partition.flags())
        && job.request().reservation() == null) {
      return "runs only jobs that have a reservation";
    }
    return PartitionFlag.ROOT_ONLY.isIn(partition.flags())
        ? "runs only jobs that root submits"
        : "takes jobs only from the hosts " + partition.allocNodes();
  }
}
