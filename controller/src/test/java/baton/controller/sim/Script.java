package baton.controller.sim;

import baton.controller.sim.Timeline.Actor;
import baton.protocol.message.BatchJobLaunch;
import baton.protocol.type.JobId;
import java.util.BitSet;

/** One attempt at a batch script on its node: the slurmstepd around it, and what it uses. */
final class Script {
  private final BatchJobLaunch launch;
  private final BitSet cores;
  private final Actor process;
  private Countdown time;
  private Shell shell;
  private boolean over;
  private boolean aborted;

  Script(BatchJobLaunch launch, Actor process) {
    this.launch = launch;
    this.process = process;
    // of the node that comes first: the batch host
    int size =
        launch.credential().body().socketsPerNode().get(0)
            * launch.credential().body().coresPerSocket().get(0);
    this.cores = launch.credential().body().jobCores().toBitSet().get(0, size);
  }

  BatchJobLaunch launch() {
    return launch;
  }

  JobId jobId() {
    return launch.jobId();
  }

  int restartCount() {
    return launch.restartCount();
  }

  long credentialTime() {
    return launch.credential().body().creationTime();
  }

  BitSet cores() {
    return cores;
  }

  long memoryMiB() {
    return launch.credential().body().jobMemoryMib().get(0);
  }

  Actor process() {
    return process;
  }

  /** How long it runs, as its text says: {@code sleep N}. */
  long runSeconds() {
    return number("sleep ");
  }

  /** What it ends with, as its text says: {@code exit N}. */
  int exitCode() {
    return (int) number("exit ");
  }

  private long number(String word) {
    String text = launch.script();
    int begin = text.indexOf(word) + word.length();
    return Long.parseLong(text.substring(begin, text.indexOf('\n', begin)));
  }

  static String text(long runSeconds, int exitCode) {
    return "#!/bin/sh\nsleep " + runSeconds + "\nexit " + exitCode + "\n";
  }

  Shell shell() {
    return shell;
  }

  void start(long now, Shell sruns) {
    time = new Countdown(runSeconds() * Timeline.SECOND, now);
    shell = sruns;
  }

  boolean isStopped() {
    return time.isStopped();
  }

  void setStopped(boolean stop, long now) {
    time.setStopped(stop, now);
    shell.setStopped(stop);
  }

  /** When its sleep ends unless it is stopped. */
  long endNanos() {
    return time.endNanos();
  }

  /** The script has ended, whether the controller knows it or not. */
  boolean isOver() {
    return over;
  }

  void end() {
    over = true;
    shell.kill();
  }

  boolean isAborted() {
    return aborted;
  }

  void abort() {
    aborted = true;
  }
}
