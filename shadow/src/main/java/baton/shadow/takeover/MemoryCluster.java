package baton.shadow.takeover;

import baton.controller.access.ClusterAccess;
import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.apply.change.Reply;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.conf.ClusterConfigs;
import baton.controller.conf.SlurmConf;
import baton.controller.conf.SystemGroups;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.model.Ownership;
import java.time.Instant;
import java.util.Optional;

/** A cluster that stands by and takes an import, with a state and nothing else. Thread-safe. */
final class MemoryCluster implements ClusterAccess {
  private ClusterState state;

  /** With what slurm.conf says. */
  MemoryCluster(SlurmConf conf) {
    ClusterState empty = ClusterState.empty();
    state = empty.with(empty.facts().toBuilder().format(Format.newest()).build());
    carryOut(
        Configure.builder()
            .time(Instant.now())
            .config(ClusterConfigs.of(conf, new SystemGroups()))
            .start(true)
            .build());
    carryOut(ChangeOwnership.builder().time(Instant.now()).ownership(Ownership.STANDBY).build());
  }

  @Override
  public synchronized ClusterState state() {
    return state;
  }

  @Override
  public synchronized Optional<String> carryOut(Command command) {
    Command now = command instanceof Configure ? command : ClusterAccess.at(Instant.now(), command);
    Outcome outcome = StateMachine.apply(state, now);
    state = outcome.next();
    return outcome.reply() instanceof Reply.Rejected rejected
        ? Optional.of(String.valueOf(rejected.text()))
        : Optional.empty();
  }

  /** Scripts and environments are not kept. */
  @Override
  public Optional<byte[]> blob(BlobId id) {
    return Optional.empty();
  }

  @Override
  public void close() {}
}
