package baton.controller.apply.notice;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.JobRule;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeAllocation;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.partition.ShownSharing;
import baton.controller.rules.reservation.Reservations;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import baton.protocol.type.NoVal;
import baton.protocol.type.WireTimes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What {@link ScriptEnvironment} did not have in the log's first format: groups by name, arrays and
 * heterogeneous jobs as a whole, and what later releases add. Source: 22.05-26.05
 * src/slurmctld/job_mgr.c.
 */
final class ScriptVariables {
  private final Change change;
  private final Job job;
  private final JobRequest request;

  ScriptVariables(Change change, Job job) {
    this.change = change;
    this.job = job;
    this.request = job.request();
  }

  void addTo(Map<String, String> variables) {
    // slurmctld prints what is not there
    variables.putIfAbsent("SLURM_JOB_ACCOUNT", "(null)");
    put(variables, "SLURM_JOB_GROUP", request.groupName());
    if (job.arrayTaskId() != NoVal.NO_VAL && request.arrayIndexes() != null) {
      for (String variable : JobArrays.environment(request.arrayIndexes())) {
        int equals = variable.indexOf('=');
        variables.put(variable.substring(0, equals), variable.substring(equals + 1));
      }
    }
    if (change.follows(JobRule.SCRIPTS_KNOW_QOS_AND_RESERVATION)) {
      put(variables, "SLURM_JOB_RESERVATION", Reservations.nameHolding(change.reservations(), job));
      if (Behaviour.SCRIPTS_KNOW_SLUIDS.in(EmulatedRelease.of(change.config()))) {
        change
            .accounting()
            .qos()
            .get(job.qosId())
            .ifPresent(qos -> put(variables, "SLURM_JOB_QOS", qos.name()));
      }
    }
    if (HetGroups.isComponent(job)) {
      heterogeneous(variables);
    }
    if (Behaviour.SCRIPTS_KNOW_TIMES.in(EmulatedRelease.of(change.config()))) {
      put(variables, "SLURM_JOB_END_TIME", seconds(job.endTime()));
      put(variables, "SLURM_JOB_EXTRA", request.extra());
      put(variables, "SLURM_JOB_START_TIME", seconds(job.startTime()));
      sharing(variables);
    }
    if (Behaviour.SCRIPTS_KNOW_SLUIDS.in(EmulatedRelease.of(change.config()))) {
      put(variables, "SLURM_JOB_SELINUX_CONTEXT", request.selinuxContext());
      if (!job.sluid().isNone()) {
        put(variables, "SLURM_JOB_SLUID", job.sluid().text());
      }
      if (request.batch()) {
        variables.putIfAbsent("SLURM_JOB_STDOUT", JobArrays.standardOutput(job));
      }
    }
  }

  /** Under its old name too. */
  private void heterogeneous(Map<String, String> variables) {
    for (String name : List.of("HET", "PACK")) {
      put(variables, "SLURM_" + name + "_JOB_ID", HetGroups.leaderOf(job).toString());
      put(variables, "SLURM_" + name + "_JOB_OFFSET", String.valueOf(job.hetOffset()));
      if (HetGroups.isLeader(job)) {
        put(
            variables,
            "SLURM_" + name + "_JOB_NODELIST",
            nodes(HetGroups.components(change.state(), job)));
      }
    }
  }

  private String nodes(List<Job> components) {
    List<String> names =
        Stream.concat(Stream.of(job), components.stream())
            .flatMap(one -> one.allocation().stream())
            .flatMap(allocation -> allocation.nodes().stream())
            .map(NodeAllocation::node)
            .map(node -> node.value())
            .toList();
    return names.isEmpty() ? null : HostList.of(names).ranged();
  }

  private void sharing(Map<String, String> variables) {
    ShownSharing sharing = ShownSharing.of(change.state(), job);
    boolean apart = Behaviour.EXCLUSIVE_IS_NOT_SHARING.in(EmulatedRelease.of(change.config()));
    put(
        variables,
        "SLURM_JOB_OVERSUBSCRIBE",
        apart ? sharing.oversubscribeWord() : sharing.sharedWord());
    if (apart) {
      put(variables, "SLURM_JOB_EXCLUSIVE", sharing.exclusiveWord());
    }
  }

  private static String seconds(Instant time) {
    return String.valueOf(WireTimes.seconds(time));
  }

  private static void put(Map<String, String> variables, String name, String value) {
    if (value != null) {
      variables.put(name, value);
    }
  }
}
