package baton.controller.dispatch.script;

import baton.controller.clock.TimeSource;
import baton.controller.clock.Worker;
import baton.controller.model.ClusterState;
import baton.controller.rules.setting.Setting;
import baton.controller.rules.setting.Settings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs SlurmctldPrimaryOnProg when this controller begins to lead, and SlurmctldPrimaryOffProg when
 * it ceases to or starts as a follower. Sites move a virtual IP address with them. They concern one
 * host, so they are not effects in the log.
 *
 * <p>Source of the behaviour: 22.05-26.05 src/slurmctld/controller.c.
 */
public final class PrimaryPrograms implements Worker {
  private static final Logger LOG = LoggerFactory.getLogger(PrimaryPrograms.class);

  /** One program undoes the other, so they must not overlap. But one that hangs must not block. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final List<String> ENVIRONMENT =
      List.of("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "SLURM_CONF=");

  private enum Role {
    /** Beside a slurmctld that runs the cluster, whose address must be left alone. */
    NONE,
    PRIMARY,
    BACKUP
  }

  private final Supplier<ClusterState> state;
  private final BooleanSupplier isLeader;
  private final ScriptRunner programs;
  private final TimeSource time;
  private Role role = Role.NONE;
  private CountDownLatch running = new CountDownLatch(0);
  private long startedNanos;

  /**
   * @param isLeader whether this controller leads, and the cluster is Baton's to run
   */
  public PrimaryPrograms(
      Supplier<ClusterState> state,
      BooleanSupplier isLeader,
      ScriptRunner programs,
      TimeSource time) {
    this.state = state;
    this.isLeader = isLeader;
    this.programs = programs;
    this.time = time;
  }

  @Override
  public String roleName() {
    return "primary-programs";
  }

  @Override
  public int doWork() {
    if (running.getCount() > 0 && time.monotonicNanos() - startedNanos < PATIENCE.toNanos()) {
      return 0;
    }
    Role before = role;
    role = roleNow();
    if (role == before) {
      return 0;
    }
    if (role == Role.PRIMARY) {
      run(Settings.PRIMARY_ON_PROG);
    } else if (role == Role.BACKUP || before == Role.PRIMARY) {
      run(Settings.PRIMARY_OFF_PROG);
    }
    return 1;
  }

  private Role roleNow() {
    if (isLeader.getAsBoolean()) {
      return Role.PRIMARY;
    }
    return state.get().facts().ownership().runs() ? Role.BACKUP : Role.NONE;
  }

  /** Programs that still run after this are killed with the controller. */
  @Override
  public void onClose() {
    awaitProgram();
    if (role == Role.PRIMARY) {
      run(Settings.PRIMARY_OFF_PROG);
      awaitProgram();
    }
  }

  private void run(Setting<String> key) {
    String program = key.in(state.get().config());
    if (program.isEmpty()) {
      return;
    }
    LOG.info("running {}", program);
    CountDownLatch ended = new CountDownLatch(1);
    running = ended;
    startedNanos = time.monotonicNanos();
    programs.run(List.of(program), ENVIRONMENT, null, succeeded -> ended.countDown());
  }

  private void awaitProgram() {
    long left = PATIENCE.toNanos() - (time.monotonicNanos() - startedNanos);
    try {
      if (!running.await(left, TimeUnit.NANOSECONDS)) {
        LOG.warn("SlurmctldPrimaryOnProg or OffProg has not ended in {} s", PATIENCE.toSeconds());
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
