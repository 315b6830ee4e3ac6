package baton.controller.clock;

import baton.controller.fault.Quarantine;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs one {@link Worker} on a thread of its own. When the agent had nothing to do, the thread
 * rests until {@link #wakeUp()} or for the rest time, whichever is first; a wake-up during the work
 * is not lost. After an exception out of the agent it is called again, and the exception reported
 * once: an agent should have kept it to the record that it is about. An {@code Error} is fatal, but
 * for a full stack, which is the matter of one call.
 */
public final class WorkerRunner implements AutoCloseable {

  private final Worker worker;
  private final Quarantine quarantine;
  private final long restNanos;
  private final Thread thread;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition woken = lock.newCondition();
  private boolean wakeUp;
  private volatile boolean running = true;

  /**
   * Creates a runner; {@link #start()} starts it.
   *
   * @param worker the work
   * @param rest the longest time between two calls, positive
   * @param quarantine where exceptions of the agent go
   */
  public WorkerRunner(Worker worker, Duration rest, Quarantine quarantine) {
    if (rest.isNegative() || rest.isZero()) {
      throw new IllegalArgumentException("rest must be positive: " + rest);
    }
    this.worker = worker;
    this.quarantine = quarantine;
    this.restNanos = rest.toNanos();
    this.thread = new Thread(this::run, worker.roleName());
    this.thread.setDaemon(true);
  }

  /** Starts the thread. To be called once. */
  public void start() {
    thread.start();
  }

  /** Makes the agent's next call come without a rest. From any thread, never blocks for long. */
  public void wakeUp() {
    lock.lock();
    try {
      wakeUp = true;
      woken.signal();
    } finally {
      lock.unlock();
    }
  }

  /** Stops after the call that is under way, and waits for the thread to end. */
  @Override
  public void close() {
    running = false;
    wakeUp();
    if (Thread.currentThread() == thread) {
      return;
    }
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    worker.onStart();
    try {
      while (running) {
        if (doWork() == 0) {
          rest(Math.min(restNanos, worker.restNanos()));
        }
      }
    } finally {
      worker.onClose();
    }
  }

  private int doWork() {
    try {
      return worker.doWork();
    } catch (RuntimeException | StackOverflowError e) {
      quarantine.failed("running worker", worker.roleName(), null, e);
      return 0;
    } catch (Error e) {
      quarantine.faults().fatal(worker.roleName(), e);
      throw e;
    }
  }

  private void rest(long nanos) {
    lock.lock();
    try {
      long left = nanos;
      while (!wakeUp && left > 0 && running) {
        left = woken.awaitNanos(left);
      }
      wakeUp = false;
    } catch (InterruptedException e) {
      running = false;
    } finally {
      lock.unlock();
    }
  }
}
