package baton.controller.machine;

import baton.controller.command.SetMachines;
import baton.controller.journal.ClusterLog;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeName;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.K3sSettings;
import baton.controller.model.machine.MachineSettings;
import baton.controller.model.machine.MeshRange;
import baton.controller.rules.job.JobLifecycle;
import baton.controller.rules.node.UnknownWork;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Validates a change to the machine settings and turns it into a command. */
final class MachineSettingsRequest {
  private static final int LONGEST_CONF = 32 << 10;

  /** A key rotation also uses the next port. */
  private static final int HIGHEST_MESH_PORT = 65_534;

  private MachineSettingsRequest() {}

  /**
   * Reads what {@link MachineWire#SET} asks for; what is not named stays.
   *
   * @throws IOException with what is wrong, for the administrator
   */
  static SetMachines settings(Map<String, String> request, ClusterLog log, SecretVault vault)
      throws IOException {
    SetMachines.Builder command = SetMachines.builder().time(log.now());
    MachineSettings now = log.state().machines().settings();
    String mesh = request.get(MachineWire.MESH);
    String mesh6 = request.get(MachineWire.MESH6);
    if (mesh != null || mesh6 != null) {
      command.mesh(range(mesh == null ? "" : mesh)).mesh6(range(mesh6 == null ? "" : mesh6));
    }
    String conf = request.get(MachineWire.SLURM_CONF);
    if (conf != null && conf.length() > LONGEST_CONF) {
      throw new IOException("--conf-lines must not exceed 32 KiB");
    }
    if (!ConfLinesChange.keepsMunge(conf)) {
      throw new IOException("--conf-lines: agents support only munge for AuthType and CredType");
    }
    if (number(request, MachineWire.PORT) > HIGHEST_MESH_PORT) {
      throw new IOException("--mesh-port must not exceed " + HIGHEST_MESH_PORT);
    }
    ConfSource source = source(request.getOrDefault(MachineWire.SOURCE, "unchanged"));
    if (source == ConfSource.GROUP && now.source() != source && now.confInForce() != null) {
      // The site may have applied its own file since, so the leader's agent must reload.
      command.confInForce("");
    }
    // a cluster that got its agents later has its name only in the site's slurm.conf
    String unrecordedName = now.clusterName() == null ? log.state().config().clusterName() : null;
    command
        .clusterName(request.getOrDefault(MachineWire.CLUSTER, unrecordedName))
        .meshPort((int) number(request, MachineWire.PORT))
        .slurmConf(conf)
        .allocatesMemory(request.containsKey(MachineWire.MEMORY))
        .source(source)
        .secrets(secrets(request, now, vault));
    if (request.containsKey(MachineWire.K3S_VERSION)
        || request.containsKey(MachineWire.K3S_FOLLOWS)
        || request.containsKey(MachineWire.K3S_DATASTORE)
        || request.containsKey(MachineWire.K3S_EXCLUSIVE)) {
      command.k3s(List.of(k3s(request, now.k3s())));
    }
    return command.build();
  }

  /** Why the agents must not replace a slurm.conf of the site; empty if they may. */
  static Optional<String> refusalToRewrite(Map<String, String> request, ClusterState state) {
    boolean replaces =
        ConfSource.GROUP.name().equalsIgnoreCase(request.get(MachineWire.SOURCE))
            && state.machines().settings().source() != ConfSource.GROUP
            && !state.machines().members().isEmpty();
    return replaces
            && state.jobs().values().stream().anyMatch(job -> !JobLifecycle.isCompleted(job))
        ? Optional.of(
            "the agents would replace slurm.conf. Jobs would be killed on nodes without an"
                + " agent, and in partitions that --conf-lines lacks. Wait until the queue is"
                + " empty, or use --force")
        : Optional.empty();
  }

  /** Why the agents must not apply new lines of the site; empty if they may. */
  static Optional<String> refusalToReload(
      Map<String, String> request, ClusterState state, String activeConf) {
    MachineSettings now = state.machines().settings();
    String lines = request.get(MachineWire.SLURM_CONF);
    return lines == null || now.source() != ConfSource.GROUP || state.machines().members().isEmpty()
        ? Optional.empty()
        : new ConfLinesChange(activeConf, lines).refusal(state);
  }

  /** Why the mesh must not move to another port; empty if it may. */
  static Optional<String> refusalToMoveMesh(Map<String, String> request, ClusterState state)
      throws IOException {
    long port = number(request, MachineWire.PORT);
    boolean moves = port != 0 && port != state.machines().settings().meshPort();
    return moves
            && state.machines().members().stream()
                .anyMatch(one -> UnknownWork.isBusy(state, NodeName.of(one.name().value())))
        ? Optional.of(
            "a firewall or a stopped agent would cut nodes off, and their jobs would run twice."
                + " Wait until no jobs run, or check both and use --force")
        : Optional.empty();
  }

  private static String range(String text) throws IOException {
    try {
      return text.isEmpty() ? "" : MeshRange.of(text).toString();
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static ConfSource source(String text) throws IOException {
    try {
      return ConfSource.valueOf(text.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new IOException("--conf must be site, controllers or group", e);
    }
  }

  static long number(Map<String, String> request, String name) throws IOException {
    String text = request.getOrDefault(name, "0");
    if (!text.matches("[0-9]{1,9}")) {
      throw new IOException(name + " is not a valid number: " + text);
    }
    return Long.parseLong(text);
  }

  private static List<GroupSecret> secrets(
      Map<String, String> request, MachineSettings now, SecretVault vault) throws IOException {
    List<GroupSecret> secrets = new ArrayList<>();
    if (request.containsKey(MachineWire.MUNGE_KEY) && now.mungeKeys().generation() == 0) {
      Bytes key = Bytes.owning(Base64.getDecoder().decode(request.get(MachineWire.MUNGE_KEY)));
      secrets.add(vault.lock(Secrets.MUNGE_KEY, 1, key));
    }
    boolean hasToken = now.secrets().stream().anyMatch(one -> one.name().equals(Secrets.K3S_TOKEN));
    String token = request.get(MachineWire.K3S_TOKEN);
    if (token != null) {
      if (hasToken && !request.containsKey(MachineWire.FORCE)) {
        throw new IOException(
            "K3s already has a token and cannot read its data with another. To replace it, use"
                + " --force, and restart the agents");
      }
      secrets.add(
          vault.lock(Secrets.K3S_TOKEN, 1, Bytes.owning(token.getBytes(StandardCharsets.UTF_8))));
    } else if (request.containsKey(MachineWire.K3S_VERSION)
        && !hasToken
        && now.k3s().version() == null) {
      secrets.add(vault.lock(Secrets.K3S_TOKEN, 1, Secrets.newK3sToken()));
    }
    String datastore = request.get(MachineWire.K3S_DATASTORE);
    if (datastore != null) {
      Bytes text = Bytes.owning(datastore.getBytes(StandardCharsets.UTF_8));
      secrets.add(vault.lock(Secrets.K3S_DATASTORE, now.k3s().datastore() + 1, text));
    }
    return secrets;
  }

  private static K3sSettings k3s(Map<String, String> request, K3sSettings now) throws IOException {
    K3sSettings.Builder next = now.toBuilder();
    if (request.containsKey(MachineWire.K3S_DATASTORE)) {
      next.datastore(now.datastore() + 1);
    }
    if (request.containsKey(MachineWire.K3S_VERSION)) {
      next.version(request.get(MachineWire.K3S_VERSION));
    }
    if (request.containsKey(MachineWire.K3S_FOLLOWS)) {
      next.followsLeader(Boolean.parseBoolean(request.get(MachineWire.K3S_FOLLOWS)));
    }
    if (request.containsKey(MachineWire.K3S_EXCLUSIVE)) {
      next.exclusive(
          Arrays.stream(request.get(MachineWire.K3S_EXCLUSIVE).split(",", -1))
              .filter(name -> !name.isBlank())
              .map(String::strip)
              .toList());
    }
    K3sSettings wished = next.build();
    if (wished.followsLeader() && wished.datastore() == 0) {
      throw new IOException(
          "the K3s server can follow the leader only with an external datastore: set"
              + " --k3s-datastore-file");
    }
    return wished;
  }
}
