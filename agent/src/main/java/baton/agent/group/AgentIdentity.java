package baton.agent.group;

import baton.agent.host.HostFile;
import baton.controller.machine.SealingKey;
import baton.controller.machine.SigningKey;
import baton.controller.model.machine.MachineName;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * This machine's identity: the file {@code identity}, root only.
 *
 * @param authority SHA-256 of the cluster's authority, in hex: only its controllers are trusted
 * @param controllers the last known control endpoints
 * @param next the key that takes the place of {@code key}, until the group is known to have it
 * @param since when {@code key} was made
 */
public record AgentIdentity(
    MachineName name,
    String authority,
    List<String> controllers,
    SigningKey key,
    Optional<SigningKey> next,
    SealingKey sealing,
    Instant since) {
  private static final String FILE = "identity";
  private static final String FORMAT = "1";

  public AgentIdentity {
    controllers = List.copyOf(controllers);
  }

  /** Makes a new one. */
  public static AgentIdentity generate(
      MachineName name, String authority, List<String> controllers, Instant now) {
    return new AgentIdentity(
        name,
        authority,
        controllers,
        SigningKey.generate(),
        Optional.empty(),
        SealingKey.generate(),
        now);
  }

  /** With what controllers told of themselves; their authority may have been replaced. */
  public AgentIdentity told(String newest, List<String> heard) {
    return new AgentIdentity(name, newest, heard, key, next, sealing, since);
  }

  /** With another key to come. */
  public AgentIdentity renewing() {
    return new AgentIdentity(
        name, authority, controllers, key, Optional.of(SigningKey.generate()), sealing, since);
  }

  /** With the other key, which the group has by now. */
  public AgentIdentity renewed(Instant now) {
    return new AgentIdentity(
        name, authority, controllers, next.orElse(key), Optional.empty(), sealing, now);
  }

  /**
   * Reads it.
   *
   * @return nothing when this machine has never joined
   * @throws IOException when the file cannot be used, with what to do
   */
  public static Optional<AgentIdentity> load(Path state) throws IOException {
    Path file = state.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Properties all = new Properties();
    all.load(new StringReader(HostFile.read(file)));
    try {
      String next = all.getProperty("next", "");
      return Optional.of(
          new AgentIdentity(
              MachineName.of(all.getProperty("name")),
              all.getProperty("authority"),
              List.of(all.getProperty("controllers").split(",", -1)),
              SigningKey.of(Bytes.ofHex(all.getProperty("key"))),
              next.isEmpty() ? Optional.empty() : Optional.of(SigningKey.of(Bytes.ofHex(next))),
              SealingKey.of(Bytes.ofHex(all.getProperty("sealing"))),
              Instant.parse(all.getProperty("since"))));
    } catch (RuntimeException damaged) {
      throw new IOException(
          file + " is damaged: rejoin this machine with baton agent join --anew", damaged);
    }
  }

  public void save(Path state) throws IOException {
    Properties all = new Properties();
    all.setProperty("format", FORMAT);
    all.setProperty("name", name.value());
    all.setProperty("authority", authority);
    all.setProperty("controllers", String.join(",", controllers));
    all.setProperty("key", key.secret().toHex());
    all.setProperty("next", next.map(SigningKey::secret).map(Bytes::toHex).orElse(""));
    all.setProperty("sealing", sealing.secret().toHex());
    all.setProperty("since", since.toString());
    StringWriter text = new StringWriter();
    all.store(text, "Keys of this machine: who has them can pass for it.");
    HostFile.directory(state, "rwx------", null);
    HostFile.write(state.resolve(FILE), text.toString(), HostFile.SECRET);
  }
}
