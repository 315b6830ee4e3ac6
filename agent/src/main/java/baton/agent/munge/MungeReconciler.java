package baton.agent.munge;

import baton.agent.group.Roster;
import baton.agent.host.Daemon;
import baton.agent.host.HostFile;
import baton.agent.host.HostPaths;
import baton.agent.host.PidFileDaemon;
import baton.agent.host.SystemdUnit;
import baton.agent.reconcile.Checks;
import baton.agent.reconcile.KeyStage;
import baton.agent.reconcile.Reconciler;
import baton.controller.clock.Pause;
import baton.controller.host.LocalSockets;
import baton.controller.machine.RestoredMachines;
import baton.controller.machine.Secrets;
import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.KeyChange;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.MachineCheck;
import baton.controller.model.machine.MachineSettings;
import baton.controller.process.Programs;
import baton.controller.snapshot.Digests;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps munged running with the cluster's key.
 *
 * <p>During key rotation a second munged has the next key, and a {@link MungeRelay} forwards to
 * both. Finally the main munged restarts with the new key.
 */
public final class MungeReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(MungeReconciler.class);
  private static final String KEY_MODE = "r--------";
  private static final Duration RELAY_WITHIN = Duration.ofSeconds(20);
  private static final int LOOK_MILLIS = 50;

  /** As long as munged may take to answer. */
  private static final int ANSWER_MILLIS = 1000;

  private static final Path SOCKET = HostPaths.MUNGE_RUN.resolve("munge.socket.2");

  private final HostPaths paths;
  private final List<String> relayCommand;

  /** Not below munge's own, which systemd removes with the service. All may come through it. */
  private static final Path DIRECTORY = Path.of("/run/baton-munge");

  /** A link to the socket of a relay that has died, so that it is not mistaken for munged's. */
  private static final String FORMER_RELAY = "former-relay";

  private final Path nextKey;
  private final NextKeyFile savedNextKey;
  private final Path generationFile;
  private final Map<Long, Bytes> given = new HashMap<>();

  /** A munged that the site has given another socket is not restarted for lack of this one. */
  private boolean hadSocket;

  private KeyChange done = KeyStage.NOWHERE;
  private List<GroupSecret> wants = List.of();

  /**
   * @param relayCommand what runs a {@link MungeRelay} for the directory and the path that follow
   */
  public MungeReconciler(HostPaths paths, List<String> relayCommand) {
    this.paths = paths;
    this.relayCommand = List.copyOf(relayCommand);
    this.nextKey = DIRECTORY.resolve("new.key");
    this.savedNextKey = new NextKeyFile(paths.state());
    this.generationFile = generationFile(paths);
  }

  private static Path generationFile(HostPaths paths) {
    return paths.state().resolve("munge-key");
  }

  /** Lets a machine that joins ask for the cluster's key, whatever it had. */
  public static void forget(HostPaths paths) throws IOException {
    Files.deleteIfExists(generationFile(paths));
    new NextKeyFile(paths.state()).delete();
  }

  /** The cluster's key as this machine has it, and the next one during a rotation. */
  public static List<Bytes> keysInPlace(HostPaths paths, KeyChange keys) throws IOException {
    if (!new MungeReconciler(paths, List.of()).isInPlace(keys.generation())) {
      throw new IOException(
          "this machine lacks the cluster's current munge key: restore on another machine");
    }
    Bytes key = Bytes.owning(Files.readAllBytes(HostPaths.MUNGE_KEY));
    Path next = DIRECTORY.resolve("new.key");
    return keys.step() != KeyStep.SETTLED && Files.exists(next)
        ? List.of(key, Bytes.owning(Files.readAllBytes(next)))
        : List.of(key);
  }

  /** On the first machine: munge runs, with the key that is there, or with a new one. */
  public static void begin(HostPaths paths) throws IOException {
    if (!Files.exists(HostPaths.MUNGE_KEY)) {
      HostFile.directory(HostPaths.MUNGE_KEY.getParent(), "rwx------", Munged.USER);
      HostFile.write(
          HostPaths.MUNGE_KEY, Secrets.newMungeKey().toByteArray(), KEY_MODE, Munged.USER);
    }
    Daemon munged = Munged.service(paths.log());
    if (!munged.isRunning()) {
      munged.start();
    }
  }

  @Override
  public String name() {
    return "munge";
  }

  /** How far it is with the change of the key. */
  public KeyChange done() {
    return done;
  }

  /** The keys that it needs to go on; of a machine that has just joined, whichever is in use. */
  public List<GroupSecret> wants() {
    return done.generation() == 0 && !Files.exists(generationFile)
        ? List.of(GroupSecret.builder().name(Secrets.MUNGE_KEY).build())
        : wants;
  }

  /** Takes a key that came from the group. */
  public void take(long generation, Bytes key) {
    given.put(generation, key);
  }

  @Override
  public List<MachineCheck> keep(Roster roster) throws IOException {
    KeyChange wanted = roster.settings().mungeKeys();
    if (wanted.generation() == 0) {
      return List.of();
    }
    List<GroupSecret> missing = new ArrayList<>();
    Daemon munged = Munged.service(paths.log());
    boolean isThrough;
    try {
      forgetNextKeyAfterRestore(roster);
      syncSavedNextKey(roster.settings());
      isThrough = keepKey(wanted, missing);
    } catch (IOException diskFault) {
      if ((startIfStopped(munged) && relay().isRunning()) || isSocketOfRelay()) {
        keepRelay(); // munged may lack the key that is in use
      }
      throw diskFault;
    }
    if (!startIfStopped(munged) && isThrough && hadSocket && !Files.exists(SOCKET)) {
      munged.restart();
    }
    hadSocket = Files.exists(SOCKET);
    if (isThrough && wanted.step() != KeyStep.SETTLED) {
      isThrough = keepNext(wanted, missing);
    }
    wants = List.copyOf(missing);
    if (isThrough) {
      done = wanted;
    }
    return List.of(look(wanted, missing));
  }

  /**
   * An older key of this cluster will do: the current one needs a leader, and that needs munged.
   */
  private boolean startIfStopped(Daemon munged) throws IOException {
    boolean starts =
        Files.exists(generationFile) && Files.exists(HostPaths.MUNGE_KEY) && !munged.isRunning();
    if (starts) {
      munged.start();
    }
    return starts;
  }

  /**
   * A restore may cancel a rotation, and the next rotation has another key of the same generation.
   * The count of restores is in a file, because the second munged outlives the agent.
   */
  private void forgetNextKeyAfterRestore(Roster roster) throws IOException {
    Path file = paths.run().resolve("munge-restores");
    String restores = Long.toString(RestoredMachines.restoresSince(0, roster.settings()));
    if (Files.exists(file) && !HostFile.read(file).equals(restores)) {
      given.clear();
      removeRelay();
    }
    HostFile.write(file, restores, HostFile.SECRET);
  }

  private void syncSavedNextKey(MachineSettings settings) throws IOException {
    long restores = RestoredMachines.restoresSince(0, settings);
    long next = settings.mungeKeys().generation() + 1;
    if (settings.mungeKeys().step() == KeyStep.SETTLED) {
      savedNextKey.delete();
    } else if (!given.containsKey(next)) {
      savedNextKey.load(restores, next).ifPresent(key -> given.put(next, key));
    } else {
      try {
        savedNextKey.save(restores, next, given.get(next));
      } catch (IOException e) {
        // A full disk must not stop munged.
        LOG.debug("cannot save the next munge key: {}", e.getMessage());
      }
    }
  }

  /** The key of this generation is munged's. */
  private boolean keepKey(KeyChange wanted, List<GroupSecret> missing) throws IOException {
    long generation = wanted.generation();
    if (isInPlace(generation)) {
      if (wanted.step() == KeyStep.SETTLED) {
        removeRelay();
      }
      return true;
    }
    Bytes key = given.get(generation);
    if (key == null) {
      missing.add(GroupSecret.builder().name(Secrets.MUNGE_KEY).generation(generation).build());
      return false;
    }
    Daemon munged = Munged.service(paths.log());
    // the agent may die between the write and the restart
    Path restartDue = paths.run().resolve("munge-restart-due");
    if (!HostFile.has(HostPaths.MUNGE_KEY, key.toByteArray())) {
      HostFile.write(restartDue, "", HostFile.SECRET);
      HostFile.write(HostPaths.MUNGE_KEY, key.toByteArray(), KEY_MODE, Munged.USER);
    }
    if (Files.exists(restartDue) || !munged.isRunning()) {
      restart(munged);
      Files.deleteIfExists(restartDue);
    }
    HostFile.write(generationFile, mark(generation), HostFile.SECRET);
    given.keySet().removeIf(other -> other <= generation);
    removeRelay();
    return true;
  }

  /**
   * munged removes its socket's name when it ends, which is the relay's by now, and takes any
   * other's place when it starts: between the two the relay gets its name back at once. systemd
   * removes the whole directory, for the tenth of a second in which Slurm's programs try again.
   */
  private void restart(Daemon munged) throws IOException {
    if (SystemdUnit.isInCharge() || !relay().isRunning()) {
      munged.restart();
      return;
    }
    HardLinkGuard place = HardLinkGuard.of(SOCKET, HostPaths.MUNGE_RUN.resolve("baton-spare"));
    try {
      munged.stop();
    } finally {
      place.close();
    }
    munged.start();
  }

  private boolean isInPlace(long generation) throws IOException {
    return Files.exists(generationFile)
        && Files.exists(HostPaths.MUNGE_KEY)
        && HostFile.read(generationFile).equals(mark(generation));
  }

  /** Says of which generation munge's key is, for as long as that file is the same. */
  private static String mark(long generation) throws IOException {
    return generation + " " + Digests.sha256Hex(Files.readAllBytes(HostPaths.MUNGE_KEY)) + "\n";
  }

  /** Both keys are taken, and the new one is used when that is asked for. */
  private boolean keepNext(KeyChange wanted, List<GroupSecret> missing) throws IOException {
    long next = wanted.generation() + 1;
    if (!LocalSockets.isPossible()) {
      throw new IOException("munge key rotation is supported only on x86-64 and ARM64");
    }
    HostFile.directory(DIRECTORY, "rwxr-xr-x", Munged.USER);
    Daemon aside = Munged.aside(DIRECTORY, nextKey, paths.log());
    if (!aside.isRunning()) {
      Bytes key = given.get(next);
      if (key == null) {
        missing.add(GroupSecret.builder().name(Secrets.MUNGE_KEY).generation(next).build());
        return false;
      }
      HostFile.write(nextKey, key.toByteArray(), KEY_MODE, Munged.USER);
      aside.start();
    }
    if (KeyStage.isAt(wanted, KeyStep.ACCEPT)) {
      keepRelay();
    }
    Path useNew = DIRECTORY.resolve(MungeRelay.USE_NEW);
    if (wanted.step() == KeyStep.USE && !Files.exists(useNew)) {
      Files.createFile(useNew);
    }
    return true;
  }

  private void keepRelay() throws IOException {
    Daemon relay = relay();
    Path own = DIRECTORY.resolve(MungeRelay.OWN);
    if (relay.isRunning() && isSocket(own)) {
      return;
    }
    Path old = DIRECTORY.resolve("old");
    if (!isSocketOfRelay()) {
      // munged is there, perhaps started anew by somebody: it stays to be found under this name
      Files.deleteIfExists(old);
      Files.createLink(old, SOCKET);
    }
    relay.stop();
    if (isSocket(own)) {
      Files.move(own, DIRECTORY.resolve(FORMER_RELAY), StandardCopyOption.ATOMIC_MOVE);
    }
    Files.deleteIfExists(own);
    relay.start();
    awaitRelay(own);
  }

  /** Also after a relay has died, and its successor has failed to start. */
  private static boolean isSocketOfRelay() throws IOException {
    return isSocket(DIRECTORY.resolve(MungeRelay.OWN)) || isSocket(DIRECTORY.resolve(FORMER_RELAY));
  }

  private static boolean isSocket(Path link) throws IOException {
    return Files.exists(link) && Files.exists(SOCKET) && Files.isSameFile(link, SOCKET);
  }

  private void awaitRelay(Path own) throws IOException {
    long end = System.nanoTime() + RELAY_WITHIN.toNanos();
    while (!isSocket(own)) {
      if (System.nanoTime() - end > 0 || !relay().isRunning()) {
        throw new IOException("the munge relay failed to start: see " + paths.log());
      }
      Pause.ofMillis(LOOK_MILLIS);
    }
  }

  private PidFileDaemon relay() {
    List<String> command = new ArrayList<>(relayCommand);
    command.add(DIRECTORY.toString());
    command.add(SOCKET.toString());
    return new PidFileDaemon(
        "relay for munge",
        command,
        Map.of(),
        paths.run().resolve("munge-relay.pid"),
        false,
        paths.log().resolve("munge-relay.log"));
  }

  /** munged has its place again: who is connected to the relay still is answered first. */
  private void removeRelay() throws IOException {
    if (!Files.exists(nextKey)) {
      return;
    }
    if (isSocketOfRelay()) {
      restart(Munged.service(paths.log())); // a restore has called the rotation off
    }
    Pause.ofMillis(ANSWER_MILLIS);
    relay().stop();
    Munged.aside(DIRECTORY, nextKey, paths.log()).stop();
    for (String name :
        List.of("old", "new", "new.key", FORMER_RELAY, MungeRelay.OWN, MungeRelay.USE_NEW)) {
      Files.deleteIfExists(DIRECTORY.resolve(name));
    }
  }

  private MachineCheck look(KeyChange wanted, List<GroupSecret> missing) throws IOException {
    if (!missing.isEmpty()) {
      return Checks.warning(
          name(),
          "waiting for the cluster's key",
          "if no controller can start, copy " + HostPaths.MUNGE_KEY + " from another machine");
    }
    Programs.Result sealed = Programs.run("munge", "--no-input");
    return sealed.succeeded()
        ? Checks.good(
            name(),
            "key " + wanted.generation() + (wanted.step() == KeyStep.SETTLED ? "" : ", changing"))
        : Checks.failed(
            name(), "munged does not answer: " + sealed.line(), "see /var/log/munge/munged.log");
  }
}
