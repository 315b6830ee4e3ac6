package baton.controller.rules.gres;

import baton.controller.model.JobRequest;
import baton.controller.model.StepRequest;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.StringJoiner;

/**
 * The words in which a release asks for generic resources: {@code gres:gpu:2}, or later {@code
 * gres/gpu:2}. Clients and slurmctld read their own alone, and clients of several releases ask
 * here.
 *
 * <p>Source of the behaviour: 23.11-26.05 src/common/slurm_protocol_defs.c.
 */
final class GresForm {
  private final boolean slashes;

  GresForm(Release release) {
    this.slashes = Behaviour.GRES_ARE_ASKED_WITH_SLASHES.in(release);
  }

  JobRequest of(JobRequest job) {
    return job.toBuilder()
        .tresPerJob(of(job.tresPerJob()))
        .tresPerNode(of(job.tresPerNode()))
        .tresPerSocket(of(job.tresPerSocket()))
        .tresPerTask(of(job.tresPerTask()))
        .cpusPerTres(ofEach(job.cpusPerTres()))
        .memoryPerTres(ofEach(job.memoryPerTres()))
        .build();
  }

  StepRequest of(StepRequest step) {
    return step.toBuilder()
        .tresPerStep(of(step.tresPerStep()))
        .tresPerNode(of(step.tresPerNode()))
        .tresPerSocket(of(step.tresPerSocket()))
        .tresPerTask(of(step.tresPerTask()))
        .cpusPerTres(ofEach(step.cpusPerTres()))
        .memoryPerTres(ofEach(step.memoryPerTres()))
        .build();
  }

  private String of(String text) {
    return text == null || !text.contains("gres") ? text : ofEach(text);
  }

  private String ofEach(String text) {
    if (text == null) {
      return null;
    }
    StringJoiner items = new StringJoiner(",");
    for (String item : text.split(",", -1)) {
      boolean is = item.startsWith("gres:") || item.startsWith("gres/");
      String rest = is ? item.substring("gres/".length()) : item;
      if (!is && (item.isEmpty() || !GresItem.isGres(item))) {
        items.add(item);
      } else {
        items.add(slashes ? "gres/" + rest : "gres:" + rest.replace('=', ':'));
      }
    }
    return items.toString();
  }
}
