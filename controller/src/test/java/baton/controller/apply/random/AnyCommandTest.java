package baton.controller.apply.random;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.DeltaAudit;
import baton.controller.apply.Fixture;
import baton.controller.apply.StateAudit;
import baton.controller.apply.StateMachine;
import baton.controller.apply.change.Outcome;
import baton.controller.command.AdoptFormat;
import baton.controller.command.BatchScriptCompleted;
import baton.controller.command.ChangeOwnership;
import baton.controller.command.Command;
import baton.controller.command.Configure;
import baton.controller.command.CreateStep;
import baton.controller.command.DeleteReservation;
import baton.controller.command.EpilogCompleted;
import baton.controller.command.ImportState;
import baton.controller.command.JobAllocationCompleted;
import baton.controller.command.PrologCompleted;
import baton.controller.command.RequeueJob;
import baton.controller.command.RestoreCluster;
import baton.controller.command.SignalJob;
import baton.controller.command.StepCompleted;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.command.TimePassed;
import baton.controller.command.TopJobs;
import baton.controller.command.UpdateJob;
import baton.controller.command.UpdateNodes;
import baton.controller.command.UpdateReservation;
import baton.controller.command.UpdateStep;
import baton.controller.fault.Failures;
import baton.controller.journal.CommandCodec;
import baton.controller.journal.StateCodec;
import baton.controller.model.ClusterState;
import baton.controller.model.Format;
import baton.controller.query.NodeAnswers;
import baton.controller.query.Requester;
import baton.controller.rpc.cluster.NodeRowCache;
import baton.controller.rpc.job.StartNow;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.buffer.WireWriter;
import baton.protocol.message.MessageType;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Release;
import baton.protocol.wire.MessageCodec;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Whatever is asked, and on whatever state: no rule throws, what changed is told, and the state can
 * be written to a snapshot and read back. A rule that throws costs a command (ADR 0004), so that
 * each of these is a bug that somebody would have met.
 *
 * <p>{@code -Dbaton.any.seed} and {@code -Dbaton.any.histories} play others, and more.
 */
@Tag("computing")
class AnyCommandTest {
  private static final int COMMANDS = 150;
  private static final int WRITTEN_EACH = 10;

  /** What one command may allocate, garbage included. */
  private static final long MOST_MIB = 512;

  private static final List<Class<? extends Command>> KINDS =
      new ClassFileImporter()
          .importPackages("baton.controller.command").stream()
              .filter(type -> type.isAssignableTo(Command.class) && !type.isInterface())
              .<Class<? extends Command>>map(type -> type.reflect().asSubclass(Command.class))
              .sorted((one, other) -> one.getName().compareTo(other.getName()))
              .toList();

  /** Each of these makes another cluster of it, which is of interest now and then. */
  private static final Set<Class<? extends Command>> RARE =
      Set.of(ChangeOwnership.class, Configure.class, ImportState.class, RestoreCluster.class);

  @Test
  void noCommandMakesARuleThrow() {
    long first = Long.getLong("baton.any.seed", 0);
    for (long seed = first; seed < first + Long.getLong("baton.any.histories", 700); seed++) {
      new History(seed, KINDS).play();
    }
  }

  /** What clients and nodes may say; suspended jobs lend their cores to others. */
  private static final List<Class<? extends Command>> SAID =
      List.of(
          SubmitJob.class,
          SubmitHetJob.class,
          SignalJob.class,
          UpdateJob.class,
          RequeueJob.class,
          TopJobs.class,
          UpdateReservation.class,
          DeleteReservation.class,
          UpdateNodes.class,
          CreateStep.class,
          UpdateStep.class,
          StepCompleted.class,
          BatchScriptCompleted.class,
          EpilogCompleted.class,
          PrologCompleted.class,
          JobAllocationCompleted.class,
          TimePassed.class);

  @Test
  void whateverClientsSayNothingIsGivenOutTwice() {
    long first = Long.getLong("baton.any.seed", 0);
    for (long seed = first; seed < first + Long.getLong("baton.any.histories", 100); seed++) {
      new History(seed, SAID).play();
    }
  }

  @ParameterizedTest
  @EnumSource(Release.class)
  void cachedNodesAreNeverOutOfDate(Release release) {
    for (long seed = 0; seed < 10; seed++) {
      NodeRowCache cache = new NodeRowCache();
      int showFlags = (int) seed % 4;
      new History(release.protocolVersion() + seed, seed % 2 == 0 ? KINDS : SAID)
          .play(state -> {
            Requester requester =
                new Requester(
                    Fixture.ALICE.uid(),
                    Gid.of(100),
                    false,
                    release,
                    showFlags,
                    Instant.EPOCH.plusSeconds(9));
            ByteBuf fresh = Unpooled.buffer();
            MessageCodec.encodeBody(
                MessageType.RESPONSE_NODE_INFO,
                NodeAnswers.all(state, requester, new Failures()),
                new WireWriter(fresh),
                release);
            assertEquals(
                List.of(Bytes.owning(ByteBufUtil.getBytes(fresh))),
                cache.encode(state, requester, new Failures()).joined().parts());
          });
    }
  }

  /** One cluster's life. */
  private static final class History {
    private final long seed;
    private final List<Class<? extends Command>> kinds;
    private final Random random;
    private final RandomCommands commands;
    private ClusterState state;
    private Instant now;

    History(long seed, List<Class<? extends Command>> kinds) {
      this.seed = seed;
      this.kinds = kinds;
      random = new Random(seed);
      commands = new RandomCommands(seed);
      Fixture cluster = Scene.drawn(random);
      state = cluster.state();
      now = cluster.now();
    }

    void play() {
      play(any -> {});
    }

    void play(Consumer<ClusterState> check) {
      for (int i = 0; i < COMMANDS; i++) {
        Command command = next();
        if (command instanceof AdoptFormat adoption && adoption.format() == Format.V1) {
          continue; // the first format has no word for it
        }
        try {
          apply(CommandCodec.decode(CommandCodec.encode(command, state)), i);
          check.accept(state);
        } catch (IOException | RuntimeException | AssertionError | StackOverflowError e) {
          throw new AssertionError("seed " + seed + ", command " + i + ": " + command, e);
        }
        now = random.nextInt(5) == 0 ? now.plusSeconds(random.nextInt(100)) : now;
      }
    }

    private Command next() {
      return switch (random.nextInt(4)) {
        case 0 -> Scheduler.plan(state, now, Budget.unlimited()).toCommand(now);
        case 1 -> submission();
        default -> {
          Class<? extends Command> kind = kinds.get(random.nextInt(kinds.size()));
          boolean drawn = !RARE.contains(kind) || random.nextInt(20) == 0;
          yield drawn && kind != SubmitJob.class
              ? said(commands.next(kind, state, now))
              : submission();
        }
      };
    }

    private Command submission() {
      SubmitJob drawn = (SubmitJob) commands.next(SubmitJob.class, state, now);
      return kinds.equals(SAID) ? StartNow.with(state, drawn) : drawn;
    }

    /** Where a job could start is the leader's to say, and no client's. */
    private Command said(Command drawn) {
      return kinds.equals(SAID) && drawn instanceof SubmitHetJob job
          ? job.toBuilder()
              .components(
                  job.components().stream()
                      .map(component -> component.toBuilder().starts(List.of()).build())
                      .toList())
              .build()
          : drawn;
    }

    private void apply(Command command, int number) throws IOException {
      Outcome outcome =
          Fixture.sound(Cost.counted(MOST_MIB, () -> StateMachine.apply(state, command)));
      DeltaAudit.check(state, outcome.delta(), outcome.next());
      state = outcome.next();
      if (kinds.equals(SAID)) {
        StateAudit.check(state);
      } else {
        StateAudit.whatIsDerivedFollows(state);
      }
      if (number % WRITTEN_EACH == 0) {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        StateCodec.write(state, written);
        assertEquals(state, StateCodec.read(new ByteArrayInputStream(written.toByteArray())));
      }
    }
  }
}
