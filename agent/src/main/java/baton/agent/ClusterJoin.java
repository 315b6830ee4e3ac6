package baton.agent;

import baton.agent.group.AgentIdentity;
import baton.agent.group.GroupContact;
import baton.agent.group.LostGroups;
import baton.agent.group.RosterFile;
import baton.agent.host.HostFacts;
import baton.agent.host.HostFile;
import baton.agent.mesh.MeshKeys;
import baton.agent.munge.MungeReconciler;
import baton.controller.machine.MachineToken;
import baton.controller.machine.MachineWire;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineReport;
import baton.controller.replication.control.ControlField;
import baton.controller.replication.identity.MemberIdentity;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Joins this machine to the cluster with a token that was issued for it. */
public final class ClusterJoin {
  private static final int TRIES = 60;
  private static final long PAUSE_MILLIS = 1000;

  private final AgentOptions options;
  private final Consumer<String> say;

  /**
   * @param say told what is waited for
   */
  public ClusterJoin(AgentOptions options, Consumer<String> say) {
    this.options = options;
    this.say = say;
  }

  /**
   * Joins; when this returns the machine has an identity that the group knows.
   *
   * @param anew whether an identity that is there is given up, as that of a copied disk
   * @throws AgentRefused when this machine cannot join with that token
   */
  public AgentIdentity join(MachineToken token, boolean anew)
      throws AgentRefused, IOException, InterruptedException {
    Path state = options.paths().state();
    String host = HostFacts.name();
    if (!MachineName.isLegal(host)) {
      throw new AgentRefused("this machine needs a host name: hostnamectl set-hostname NAME");
    }
    Optional<AgentIdentity> known = anew ? Optional.empty() : AgentIdentity.load(state);
    if (known.filter(own -> !own.authority().equals(token.authority())).isPresent()) {
      throw new AgentRefused(
          "this machine belongs to another cluster, or missed a change of certificate authority."
              + " To join anyway, use --anew");
    }
    requireNoOtherGroup(options.paths().data(), token);
    HostFile.directory(state, "rwx------", null);
    // a disk that is full or read-only must not cost the token
    Files.delete(Files.write(state.resolve("probe"), new byte[1]));
    MeshKeys keys = MeshKeys.unsaved(state);
    AgentIdentity identity =
        AgentIdentity.generate(
            MachineName.of(host), token.authority(), token.controllers(), Instant.now());
    GroupContact contact = new GroupContact();
    Map<String, String> fields = new HashMap<>();
    fields.put(ControlField.OPERATION, MachineWire.JOIN);
    fields.put(MachineWire.TOKEN, token.secret());
    fields.put(MachineWire.IDENTITY, base64(identity.key().publicKey()));
    fields.put(MachineWire.SEALING, base64(identity.sealing().publicKey()));
    MachineReport report =
        MachineReport.builder()
            .facts(facts(options, keys, contact, HostFacts.processors()))
            .build();
    fields.put(MachineWire.BODY, MachineWire.encode(report, contact.spoken()));
    Map<String, String> answer = ask(contact, identity, fields);
    if (!ControlField.DONE.equals(answer.get(ControlField.OUTCOME))) {
      throw new AgentRefused(answer.getOrDefault(ControlField.WHY, "refused"));
    }
    // what it knew may be of another cluster, with the same numbers
    RosterFile.forget(state);
    new LostGroups(state).forget(token.authority());
    MungeReconciler.forget(options.paths());
    keys.save();
    identity.save(state);
    return identity;
  }

  /** With the mesh and munge's key, another group's controller would abort this cluster's jobs. */
  private static void requireNoOtherGroup(Path data, MachineToken token)
      throws AgentRefused, IOException {
    if (MemberIdentity.load(data)
        .filter(member -> !member.authority().isOrWas(token.authority()))
        .isPresent()) {
      throw new AgentRefused(
          data
              + " holds a controller of another cluster or certificate authority. Run systemctl"
              + " disable --now baton-agent baton, move that directory away, and join again");
    }
  }

  /** The group may just be choosing a leader, or have a hundred others at its control endpoint. */
  private Map<String, String> ask(
      GroupContact contact, AgentIdentity identity, Map<String, String> fields)
      throws IOException, InterruptedException {
    IOException last = null;
    for (int i = 0; i < TRIES; i++) {
      try {
        return contact.ask(
            identity.controllers(),
            identity.authority(),
            identity.key().as(identity.name()),
            fields);
      } catch (IOException e) {
        if (last == null) {
          say.accept("retrying: " + e.getMessage());
        }
        last = e;
        Thread.sleep(PAUSE_MILLIS);
      }
    }
    throw last;
  }

  private static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** What a machine tells of itself. */
  static MachineFacts facts(
      AgentOptions options, MeshKeys keys, GroupContact contact, Optional<String> processors)
      throws IOException {
    String own = contact.ownAddress();
    Optional<String> seen =
        own.isEmpty() || own.startsWith("127.") ? HostFacts.address() : Optional.of(own);
    return MachineFacts.builder()
        .hardware(HostFacts.hardware(options.paths().state()))
        .endpoint(options.endpoint().or(() -> seen).orElse(null))
        .meshKey(keys.publicKey())
        .nextMeshKey(keys.nextPublicKey().orElse(null))
        .facts(processors.orElse(null))
        .gres(HostFacts.gpus().orElse(null))
        .build();
  }
}
