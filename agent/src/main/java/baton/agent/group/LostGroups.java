package baton.agent.group;

import baton.agent.host.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The authorities of groups that a restored one has replaced: the file {@code lost-groups}. Their
 * controllers may turn up again, and would start jobs a second time.
 */
public final class LostGroups {
  private final Path state;

  /** Known, but not on the disk yet: it may be full. */
  private final Set<String> unsaved = new LinkedHashSet<>();

  /**
   * @param state the agent's directory
   */
  public LostGroups(Path state) {
    this.state = state;
  }

  private Path file() {
    return state.resolve("lost-groups");
  }

  private String text() throws IOException {
    return Files.exists(file()) ? HostFile.read(file()) : "";
  }

  public boolean contains(String authority) throws IOException {
    return unsaved.contains(authority) || text().lines().anyMatch(authority::equals);
  }

  /** Takes effect at once, and survives a restart after {@link #save}. */
  public void add(String authority) {
    unsaved.add(authority);
  }

  public void save() throws IOException {
    if (!unsaved.isEmpty()) {
      HostFile.write(file(), text() + String.join("\n", unsaved) + "\n", HostFile.SECRET);
      unsaved.clear();
    }
  }

  /** An administrator's token says which group counts. */
  public void forget(String authority) throws IOException {
    if (contains(authority)) {
      HostFile.write(file(), text().replace(authority + "\n", ""), HostFile.SECRET);
    }
  }
}
