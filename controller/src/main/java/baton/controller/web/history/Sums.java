package baton.controller.web.history;

/**
 * Samples of the cluster, added up. Sums rather than means, so that intervals merge exactly.
 *
 * @param started jobs that started since the previous sample
 * @param waitedSeconds how long those had been eligible, together
 */
record Sums(
    long samples,
    long cpus,
    long allocatedCpus,
    long gpus,
    long allocatedGpus,
    long running,
    long pending,
    long started,
    long waitedSeconds) {

  Sums plus(Sums other) {
    return new Sums(
        samples + other.samples,
        cpus + other.cpus,
        allocatedCpus + other.allocatedCpus,
        gpus + other.gpus,
        allocatedGpus + other.allocatedGpus,
        running + other.running,
        pending + other.pending,
        started + other.started,
        waitedSeconds + other.waitedSeconds);
  }
}
