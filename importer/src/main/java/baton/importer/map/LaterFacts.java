package baton.importer.map;

import baton.controller.model.JobRequest;
import baton.protocol.state.SavedJobDetails;
import baton.protocol.type.NoVal;

/**
 * What slurmctld saves of a request since 24.11: up to then jobs went without it after a restart.
 */
final class LaterFacts {
  private static final FactTable<
          SavedJobDetails, SavedJobDetails.Builder, JobRequest, JobRequest.Builder>
      TABLE =
          new FactTable<SavedJobDetails, SavedJobDetails.Builder, JobRequest, JobRequest.Builder>()
              .add(
                  new Conversion<Integer, Integer>(
                      tasks -> tasks == 0 ? NoVal.NO_VAL16 : tasks,
                      tasks -> tasks == NoVal.NO_VAL16 ? 0 : tasks),
                  SavedJobDetails::ntasksPerTres,
                  SavedJobDetails.Builder::ntasksPerTres,
                  JobRequest::tasksPerGpu,
                  JobRequest.Builder::tasksPerGpu)
              .add(
                  SavedJobDetails::oomKillStep,
                  SavedJobDetails.Builder::oomKillStep,
                  JobRequest::oomKillStep,
                  JobRequest.Builder::oomKillStep)
              .add(
                  SavedJobDetails::segmentSize,
                  SavedJobDetails.Builder::segmentSize,
                  JobRequest::segmentSize,
                  JobRequest.Builder::segmentSize)
              .add(
                  SavedJobDetails::x11,
                  SavedJobDetails.Builder::x11,
                  JobRequest::x11,
                  JobRequest.Builder::x11)
              .add(
                  Conversion.TEXT,
                  SavedJobDetails::x11MagicCookie,
                  SavedJobDetails.Builder::x11MagicCookie,
                  JobRequest::x11MagicCookie,
                  JobRequest.Builder::x11MagicCookie)
              .add(
                  Conversion.TEXT,
                  SavedJobDetails::x11Target,
                  SavedJobDetails.Builder::x11Target,
                  JobRequest::x11Target,
                  JobRequest.Builder::x11Target)
              .add(
                  SavedJobDetails::x11TargetPort,
                  SavedJobDetails.Builder::x11TargetPort,
                  JobRequest::x11TargetPort,
                  JobRequest.Builder::x11TargetPort);

  private LaterFacts() {}

  static void take(SavedJobDetails saved, JobRequest.Builder request) {
    TABLE.take(saved, request);
  }

  static void update(JobRequest now, SavedJobDetails was, SavedJobDetails.Builder saved) {
    TABLE.update(now, was, saved);
  }
}
