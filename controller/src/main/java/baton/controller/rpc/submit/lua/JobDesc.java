package baton.controller.rpc.submit.lua;

import baton.controller.model.Accounting;
import baton.controller.model.Association;
import baton.controller.model.PartitionName;
import baton.controller.model.Qos;
import baton.controller.rpc.submit.PluginCall;
import baton.protocol.message.JobDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The description that a script is changing, and what follows from it. One thread. */
final class JobDesc {
  private final PluginCall call;
  private final Lookups lookups;
  private final Accounting accounting;
  private JobDescription job;

  JobDesc(PluginCall call, Lookups lookups) {
    this.call = call;
    this.lookups = lookups;
    this.accounting = call.state().accounting();
    this.job = call.job().toBuilder().selinuxContext(null).build();
  }

  JobDescription job() {
    return job;
  }

  void replace(JobDescription changed) {
    job = changed;
  }

  long hetOffset() {
    return call.hetOffset();
  }

  String requestedContext() {
    return call.job().selinuxContext();
  }

  String selinuxContext() {
    return job.selinuxContext();
  }

  String userName() {
    return lookups.userName().apply(job.userId(), job.groupId());
  }

  String defaultAccount() {
    return accounting.defaultAccount(job.userId());
  }

  String defaultQos() {
    return association()
        .flatMap(own -> accounting.qos().get(own.defaultQos()))
        .map(Qos::name)
        .orElse(null);
  }

  String associationComment() {
    return association().map(Association::comment).orElse(null);
  }

  String associationQos() {
    String names =
        association().map(Association::qos).orElse(List.of()).stream()
            .flatMap(id -> accounting.qos().get(id).stream())
            .map(Qos::name)
            .sorted()
            .collect(Collectors.joining(","));
    return names.isEmpty() ? null : names;
  }

  private Optional<Association> association() {
    boolean hasPartition = job.partition() != null && !job.partition().isEmpty();
    return accounting.association(
        job.userId(),
        job.account() == null ? defaultAccount() : job.account(),
        hasPartition ? PartitionName.of(job.partition()) : null);
  }

  /** Null if the variable is not set. */
  String variable(String name) {
    int index = indexOf(name);
    return index < 0 ? null : job.environment().get(index).substring(name.length() + 1);
  }

  /** A new variable comes first, as in slurmctld. */
  void setVariable(String name, String value) {
    List<String> variables = new ArrayList<>(job.environment());
    int index = indexOf(name);
    if (index < 0) {
      variables.add(0, name + "=" + value);
    } else {
      variables.set(index, name + "=" + value);
    }
    job = job.toBuilder().environment(variables).build();
  }

  private int indexOf(String name) {
    String start = name + "=";
    for (int i = 0; i < job.environment().size(); i++) {
      if (job.environment().get(i).startsWith(start)) {
        return i;
      }
    }
    return -1;
  }
}
