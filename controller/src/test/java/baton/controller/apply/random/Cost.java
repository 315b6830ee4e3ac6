package baton.controller.apply.random;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/**
 * Holds work to a small stack and to a number of allocated bytes. Unlike a time, these do not
 * depend on what else the machine does, and nearly all work that takes long allocates.
 */
final class Cost {
  /** A quarter of what a controller's threads have. */
  private static final long STACK_BYTES = 256 << 10;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private Cost() {}

  /** Fails if the work throws, fills the stack or allocates more than it may. */
  static <T> T within(long mostMiB, Supplier<T> work) {
    FutureTask<T> task = new FutureTask<>(() -> counted(mostMiB, work));
    new Thread(null, task, "bounded", STACK_BYTES).start();
    try {
      return task.get();
    } catch (ExecutionException failed) {
      throw new AssertionError(failed.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** The same on this thread, with its stack. */
  static <T> T counted(long mostMiB, Supplier<T> work) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    T result = work.get();
    long takenMiB = (THREADS.getCurrentThreadAllocatedBytes() - before) >> 20;
    if (takenMiB > mostMiB) {
      throw new AssertionError("allocated " + takenMiB + " MiB, more than " + mostMiB);
    }
    return result;
  }
}
