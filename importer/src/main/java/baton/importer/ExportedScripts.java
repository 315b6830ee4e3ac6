package baton.importer;

import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.rules.job.HetGroups;
import baton.controller.rules.job.JobArrays;
import baton.controller.rules.job.JobLifecycle;
import baton.importer.StateExporter.Contents;
import baton.importer.state.JobFiles;
import baton.importer.state.StateFormats;
import baton.importer.write.StateWriter;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Scripts and environments of jobs, each in a file of its own. For one thread. */
final class ExportedScripts {
  private final ClusterState state;
  private final Contents contents;
  private final StateWriter target;
  private final SetAside aside;

  /**
   * @param aside is told what is missing
   */
  ExportedScripts(ClusterState state, Contents contents, StateWriter target, SetAside aside) {
    this.state = state;
    this.contents = contents;
    this.target = target;
    this.aside = aside;
  }

  /**
   * Writes them all. slurmctld fails a waiting job that has no directory when it starts, but ends
   * itself when it comes to launch one that lacks one of its files: such a job gets neither, and is
   * not to be queued again.
   *
   * @param written what an earlier export wrote, and this one writes
   * @param directory where they will be
   * @return the state that goes with them
   */
  ClusterState write(WrittenScripts written, Path directory) throws IOException {
    Map<JobId, JobRequest> requests = new LinkedHashMap<>();
    for (Job job : state.jobs().values()) {
      if (job.request().batch() && !isLed(job)) {
        // tasks share what their array was submitted with
        requests.putIfAbsent(ownerOf(job), job.request());
      }
    }
    if (written.directory().isPresent()) {
      target.takeScripts(written.directory().get());
      for (JobId owner : written.owners()) {
        if (!requests.containsKey(owner) || !written.has(owner, requests.get(owner))) {
          target.removeScript(owner);
        }
      }
    }
    Map<JobId, String> lost = new LinkedHashMap<>();
    for (Map.Entry<JobId, JobRequest> job : requests.entrySet()) {
      if (!written.has(job.getKey(), job.getValue())) {
        try {
          target.write(job.getKey(), files(job.getValue()));
        } catch (UnreadableContent gone) {
          lost.put(job.getKey(), gone.getMessage());
        }
      }
    }
    requests.keySet().removeAll(lost.keySet());
    written.become(directory, requests);
    return without(lost);
  }

  private ClusterState without(Map<JobId, String> lost) {
    ClusterState next = state;
    if (lost.isEmpty()) {
      return next;
    }
    for (Job job : state.jobs().values()) {
      String reason = job.request().batch() && !isLed(job) ? lost.get(ownerOf(job)) : null;
      if (reason != null) {
        String fate =
            JobLifecycle.isPending(job)
                ? " cannot start any more, and slurmctld will fail it: "
                : " cannot be queued again: ";
        // a refused submission leaves a record that never had a script
        if (job.state() != JobState.FAILED || !job.allocation().isEmpty()) {
          aside.name(StateFormats.JOBS.fileName(), "job " + job.id() + fate + reason);
        }
        next = next.with(LostScripts.runsOnce(job));
      }
    }
    return next;
  }

  /** Whose files a job uses: tasks have those of their array. */
  static JobId ownerOf(Job job) {
    return JobArrays.isPart(job) ? job.arrayJobId() : job.id();
  }

  /** Of a heterogeneous job the leader alone has a script, unless slurmctld had saved others. */
  private static boolean isLed(Job job) {
    return HetGroups.isComponent(job)
        && !HetGroups.isLeader(job)
        && job.request().script() == null
        && job.request().environment() == null;
  }

  private JobFiles files(JobRequest request) throws IOException {
    byte[] script = read("script", request.script());
    byte[] environment = read("environment", request.environment());
    return new JobFiles(Optional.of(Bytes.of(script)), Optional.of(variables(environment)));
  }

  private byte[] read(String what, BlobId id) throws IOException {
    Optional<byte[]> bytes = id == null ? Optional.empty() : contents.read(id);
    return bytes.orElseThrow(() -> new UnreadableContent("it has no " + what));
  }

  /** They lie with a NUL after each. */
  private static List<Bytes> variables(byte[] environment) {
    List<Bytes> variables = new ArrayList<>();
    int start = 0;
    for (int i = 0; i < environment.length; i++) {
      if (environment[i] == 0) {
        variables.add(Bytes.of(Arrays.copyOfRange(environment, start, i)));
        start = i + 1;
      }
    }
    return variables;
  }
}
