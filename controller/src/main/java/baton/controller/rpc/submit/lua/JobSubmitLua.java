package baton.controller.rpc.submit.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import baton.controller.clock.Background;
import baton.controller.clock.TimeSource;
import baton.controller.lua.LuaHost;
import baton.controller.lua.LuaOutcome;
import baton.controller.lua.LuaPlugin;
import baton.controller.lua.LuaScript;
import baton.controller.lua.LuaVersion;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.rpc.submit.JobSubmitPlugin;
import baton.controller.rpc.submit.PluginCall;
import baton.controller.rpc.submit.Verdict;
import baton.controller.rules.EmulatedRelease;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * job_submit/lua. Requests wait for one thread, which calls the script. ADR 0071 explains what
 * happens when the script fails. Any thread.
 */
public final class JobSubmitLua implements JobSubmitPlugin, MeterBinder, AutoCloseable {
  private static final String SUBMIT = "slurm_job_submit";
  private static final String MODIFY = "slurm_job_modify";
  private static final int MOST_WAITING = 4096;

  /** sbatch, salloc and srun retry after this error. */
  private static final Verdict BUSY = Verdict.outage(SlurmError.EAGAIN);

  private static final Verdict UNCHECKED =
      Verdict.outage(SlurmError.SLURM_ERROR)
          .withMessage("job_submit.lua could not check this request; see the controller's log");

  private final LuaScript script;
  private final Lookups lookups;
  private final TimeSource time;
  private final Supplier<Duration> messageTimeout;
  private final ExecutorService caller = Background.threads("job-submit-lua", 1, MOST_WAITING);

  private final LongAdder calls = new LongAdder();
  private final LongAdder callNanos = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final LongAdder unanswered = new LongAdder();
  private final LongAdder busy = new LongAdder();

  /** Starts no thread and no process until it is used. */
  public JobSubmitLua(
      LuaHost host, Lookups lookups, TimeSource time, Supplier<Duration> messageTimeout) {
    this.script =
        new LuaScript(new LuaPlugin("job_submit", List.of(SUBMIT, MODIFY), prelude()), host, time);
    this.lookups = lookups;
    this.time = time;
    this.messageTimeout = messageTimeout;
  }

  private static String prelude() {
    try (InputStream in = JobSubmitLua.class.getResourceAsStream("prelude.lua")) {
      return new String(in.readAllBytes(), ISO_8859_1);
    } catch (IOException damagedJar) {
      throw new UncheckedIOException(damagedJar);
    }
  }

  /** Loads the script and its modules again, and blocks meanwhile. Returns why it cannot. */
  public Optional<String> load(ClusterState state) {
    script.reloadSoon();
    return script.load(ScriptCall.withoutJob(state, lookups, script.log(), time.now()));
  }

  /** The same without waiting. A failure is logged. */
  public void loadSoon(ClusterState state) {
    script.reloadSoon();
    enqueue(() -> script.load(ScriptCall.withoutJob(state, lookups, script.log(), time.now())));
  }

  /** Ends the process once the plugin is no longer configured. Does not wait. */
  public void unloadSoon() {
    enqueue(script::unload);
  }

  /** Empty until the script has been loaded. */
  public Optional<LuaVersion> version() {
    return script.version();
  }

  @Override
  public CompletionStage<Verdict> submit(PluginCall call) {
    return ask(call, null);
  }

  @Override
  public CompletionStage<Verdict> modify(PluginCall call, Job record) {
    return ask(call, record);
  }

  /**
   * The verdict comes before the client's MessageTimeout: a user who is told of a timeout submits
   * the job again. A call that has waited for half of its time is not begun. Otherwise, under
   * overload, each call would begin just before its deadline and none would end in time.
   */
  private CompletionStage<Verdict> ask(PluginCall call, Job record) {
    Duration tenth = messageTimeout.get().dividedBy(10);
    long leftNanos = tenth.multipliedBy(9).minus(call.spent()).toNanos();
    long askedNanos = time.monotonicNanos();
    CompletableFuture<Verdict> verdict = new CompletableFuture<>();
    Runnable judging =
        () -> {
          try {
            boolean isLate = time.monotonicNanos() - askedNanos >= leftNanos / 2;
            verdict.complete(isLate ? null : judge(call, record, tenth.multipliedBy(8)));
          } catch (RuntimeException bug) {
            verdict.completeExceptionally(bug);
          }
        };
    if (!enqueue(judging)) {
      verdict.complete(null);
    }
    return verdict
        .completeOnTimeout(null, leftNanos, TimeUnit.NANOSECONDS)
        .thenApply(given -> given == null ? tooBusy() : given);
  }

  private Verdict tooBusy() {
    busy.increment();
    return BUSY;
  }

  private boolean enqueue(Runnable work) {
    try {
      caller.execute(work);
      return true;
    } catch (RejectedExecutionException full) {
      return false;
    }
  }

  private Verdict judge(PluginCall queued, Job record, Duration limit) {
    // A script that counts a user's jobs must see those that were ahead in the queue.
    PluginCall call = queued.in(lookups.latest().apply(queued.state()));
    ScriptCall current = new ScriptCall(call, record, lookups, script.log(), time.now());
    long start = System.nanoTime();
    LuaOutcome outcome =
        script.call(record == null ? SUBMIT : MODIFY, current.arguments(), current, limit);
    calls.increment();
    callNanos.add(System.nanoTime() - start);
    Release release = EmulatedRelease.of(call.state().config());
    int code = 0;
    if (outcome instanceof LuaOutcome.Returned returned) {
      code = returned.number() == null ? 0 : returned.number().intValue();
    } else if (outcome instanceof LuaOutcome.Raised raised) {
      errors.increment();
      if (Behaviour.LUA_ERRORS_REFUSE_JOBS.in(release)) {
        return Verdict.refused(SlurmError.ESLURM_LUA_FUNC_FAILED_RUNTIME_ERROR)
            .withMessage(raised.message());
      }
    } else {
      unanswered.increment();
      return UNCHECKED;
    }
    boolean tells = record == null || Behaviour.LUA_MESSAGES_REACH_UPDATES.in(release);
    return (code == 0 ? Verdict.accepted(current.job()) : Verdict.refused(code))
        .withMessage(tells ? current.message() : null);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    FunctionTimer.builder(
            "baton.job.submit.lua",
            this,
            lua -> lua.calls.sum(),
            lua -> lua.callNanos.doubleValue(),
            TimeUnit.NANOSECONDS)
        .register(registry);
    countFailures(registry, "error", errors);
    countFailures(registry, "unanswered", unanswered);
    countFailures(registry, "busy", busy);
  }

  private static void countFailures(MeterRegistry registry, String kind, LongAdder count) {
    FunctionCounter.builder("baton.job.submit.lua.failures", count, LongAdder::doubleValue)
        .tag("kind", kind)
        .register(registry);
  }

  @Override
  public void close() {
    caller.shutdownNow();
    script.close();
  }
}
