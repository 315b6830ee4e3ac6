package baton.controller.dispatch.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.Configure;
import baton.controller.command.RequeueJob;
import baton.controller.dispatch.DispatcherScene;
import baton.protocol.message.MessageType;
import baton.protocol.type.JobId;
import org.junit.jupiter.api.Test;

/** PrologFlags=Alloc, for a job that runs a second time on a node of 22.05. */
final class RestartedPrologTest extends DispatcherScene {
  private static final int PROLOG_AT_ALLOCATION = 0x1;

  private int prologs() {
    return channel.all(MessageType.REQUEST_LAUNCH_PROLOG).size();
  }

  @Test
  void itsPrologWaitsWithItsScript() {
    JobId id = runJob();
    log.apply(
        Configure.builder()
            .time(time.now())
            .config(log.state().config().toBuilder().prologFlags(PROLOG_AT_ALLOCATION).build())
            .build());
    log.apply(RequeueJob.builder().time(time.now()).caller(ROOT).jobId(id).build());
    work();
    channel.last(MessageType.REQUEST_TERMINATE_JOB).answer(0);
    work();
    endEpilog(id);
    pass(130);
    plan();
    pass(2);
    assertEquals(1, launches().size(), "the node has not said that the first run is gone");
    assertEquals(0, prologs());
    register();
    pass(2);
    assertEquals(2, launches().size());
    assertEquals(1, prologs());
  }
}
