package baton.agent.host;

import java.io.IOException;
import java.util.Optional;

/** A program that runs on when the agent stops, as all do that jobs need. */
public interface Daemon {
  boolean isRunning() throws IOException;

  /** Its main process; empty if it does not run. */
  Optional<ProcessHandle> process() throws IOException;

  /** Starts it; when this returns it runs. */
  void start() throws IOException;

  /** Ends it and waits until it is gone. */
  void stop() throws IOException;

  /** Ends it if it runs, and starts it. */
  default void restart() throws IOException {
    stop();
    start();
  }

  /** Lets it read its configuration again. */
  void reload() throws IOException;

  /** What people know it by. */
  String name();
}
