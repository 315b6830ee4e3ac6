package baton.controller.process;

import java.io.IOException;

/** Starts a process. */
@FunctionalInterface
public interface ProcessStarter {
  Process start(ProcessBuilder program) throws IOException;
}
