package baton.controller.dispatch.node;

import baton.controller.command.BatchLaunchAnswered;
import baton.controller.command.Command;
import baton.controller.command.LaunchLost;
import baton.controller.journal.ClusterLog;
import baton.controller.journal.Submitter;
import java.util.function.Consumer;

/** Tells the log what became of launches. For the dispatcher's thread alone. */
final class LaunchReporter {
  private final ClusterLog log;
  private final Submitter submitter;

  LaunchReporter(ClusterLog log, Submitter submitter) {
    this.log = log;
    this.submitter = submitter;
  }

  /** Its node has answered, or is seen to have the script. */
  void answered(Launch launch, Runnable again, Consumer<Throwable> failed) {
    BatchLaunchAnswered command =
        BatchLaunchAnswered.builder()
            .time(log.now())
            .effectId(launch.effectId)
            .jobId(launch.jobId)
            .restartCount(launch.restartCount)
            .node(launch.node)
            .returnCode(launch.answer)
            .build();
    submit(launch, command, again, failed);
  }

  /** It is given up: its node is fenced, and the job queued again. */
  void lost(Launch launch, Runnable again, Consumer<Throwable> failed) {
    Command command = LaunchLost.builder().time(log.now()).effectId(launch.effectId).build();
    submit(launch, command, again, failed);
  }

  private void submit(Launch launch, Command command, Runnable again, Consumer<Throwable> failed) {
    submitter.submit(
        command,
        committed -> {
          // a suspension that overtakes the command leaves the launch owed
          if (!committed || log.state().effects().contains(launch.effectId)) {
            again.run();
          }
        },
        failed);
  }
}
