package baton.shadow.takeover;

import baton.importer.read.StateSource;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.MessageType;
import baton.protocol.message.ShutdownRequest;
import baton.protocol.net.client.Replied;
import baton.protocol.net.client.SendOutcome;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Behaviour;
import baton.shadow.running.RunningController;
import baton.shadow.takeover.host.Heartbeat;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stops a slurmctld on another host, as its backups do. It answers REQUEST_SHUTDOWN (and, from
 * 24.11, REQUEST_CONTROL) before it saves its state. So this class watches the files: at shutdown
 * slurmctld writes all of {@link #SAVED}, changed or not. Blocking; not thread-safe.
 */
final class DistantSlurmctld {
  private static final Duration ENDED_WITHIN = Duration.ofMinutes(2);

  /** Slurm's own backup waits as long before it reads them. */
  private static final Duration QUIET_FOR = Duration.ofSeconds(2);

  private static final long LOOK_MILLIS = 50;
  private static final int THE_CONTROLLER_ALONE = 2;

  private static final List<String> SAVED =
      List.of("job_state", "node_state", "part_state", "resv_state", "trigger_state");

  /**
   * What it has not told slurmdbd. It writes this at each end, also empty, but only when slurmdbd
   * has answered what was under way. 22.05 gives up after five seconds, and writes nothing.
   */
  private static final String QUEUE = "dbd.messages";

  /** One that gives up may hang afterwards, while its heartbeat goes on. */
  private static final Duration GIVEN_UP_WITHIN = Duration.ofSeconds(15);

  private final Site site;
  private final Duration within;

  DistantSlurmctld(Site site) {
    this(site, ENDED_WITHIN);
  }

  DistantSlurmctld(Site site, Duration within) {
    this.site = site;
    this.within = within;
  }

  /**
   * Ends it.
   *
   * @return false if it has saved all but its queue for slurmdbd
   * @throws IOException if it is not certain that it has saved its state
   */
  boolean end(RunningController.Response live) throws IOException, InterruptedException {
    boolean hasQueue =
        live.configuration()
            .map(ClusterConfiguration::accountingStorageType)
            .filter(type -> type.endsWith("slurmdbd"))
            .isPresent();
    return end(live.place(), hasQueue, () -> ask(live));
  }

  /** The same, with what asks it to end. */
  boolean end(String place, boolean hasQueue, ClusterImport.Step asking)
      throws IOException, InterruptedException {
    List<String> files = new ArrayList<>(SAVED);
    if (hasQueue) {
      files.add(QUEUE);
    }
    List<Optional<String>> before = versions(files);
    asking.run();
    long began = System.nanoTime();
    long changed = began;
    long beaten = began;
    List<Optional<String>> last = before;
    Optional<Instant> beat = heartbeat();
    while (true) {
      boolean isSaved =
          isWhole(before.subList(0, SAVED.size()), last) && isPast(changed, QUIET_FOR);
      if (isSaved && isWhole(before, last)) {
        return true;
      }
      boolean isGone = beat.isPresent() && isPast(beaten, Slurmctld.beatsWithin(site));
      boolean gaveUp =
          Behaviour.QUEUES_FOR_SLURMDBD_ARE_GIVEN_UP.in(site.release())
              && isPast(changed, GIVEN_UP_WITHIN);
      if (isSaved && (isGone || gaveUp || isPast(began, within))) {
        return false;
      }
      if (isPast(began, within.plus(QUIET_FOR.multipliedBy(2)))) {
        throw new IOException(
            ("slurmctld at %s was asked to shut down, but has not saved its state in %s"
                    + " after %d s")
                .formatted(place, site.state(), within.toSeconds()));
      }
      Thread.sleep(LOOK_MILLIS);
      Optional<Instant> beatNow = heartbeat();
      if (!beatNow.equals(beat)) {
        beaten = System.nanoTime();
        beat = beatNow;
      }
      List<Optional<String>> now = versions(files);
      if (!now.equals(last)) {
        changed = System.nanoTime();
        last = now;
      }
    }
  }

  /** It goes on until the queue is written. Without a backup there is none, or an old one. */
  private Optional<Instant> heartbeat() {
    return site.conf().controllers().size() > 1 ? Heartbeat.last(site.state()) : Optional.empty();
  }

  private static boolean isPast(long since, Duration time) {
    return System.nanoTime() - since >= time.toNanos();
  }

  private static boolean isWhole(List<Optional<String>> before, List<Optional<String>> now) {
    for (int i = 0; i < before.size(); i++) {
      if (now.get(i).isEmpty() || now.get(i).equals(before.get(i))) {
        return false;
      }
    }
    return true;
  }

  /** What stands there now. A change of ours makes NFS ask the server anew. */
  private List<Optional<String>> versions(List<String> names) throws IOException {
    Files.delete(Files.createTempFile(site.state(), ".look-", ""));
    StateSource files = StateSource.of(site.state());
    List<Optional<String>> versions = new ArrayList<>();
    for (String file : names) {
      try {
        versions.add(files.version(file));
      } catch (IOException replacedNow) {
        versions.add(Optional.empty());
      }
    }
    return versions;
  }

  void ask(RunningController.Response live) throws IOException {
    ShutdownRequest alone = ShutdownRequest.builder().options(THE_CONTROLLER_ALONE).build();
    SendOutcome outcome =
        RootMessages.send(
            site, live.address(), site.release(), new Message(MessageType.REQUEST_SHUTDOWN, alone));
    if (!(outcome instanceof Replied reply) || reply.returnCode().orElse(-1) != 0) {
      throw new IOException(
          "the shutdown request to slurmctld at " + live.place() + " failed: " + outcome);
    }
  }
}
