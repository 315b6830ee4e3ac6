package baton.agent.group;

import baton.agent.host.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The authorities of groups that a restored one has replaced: the file {@code lost-groups}. Their
 * controllers may turn up again, and would start jobs a second time.
 *
 * @param state the agent's directory
 */
public record LostGroups(Path state) {
  private Path file() {
    return state.resolve("lost-groups");
  }

  private String text() throws IOException {
    return Files.exists(file()) ? Files.readString(file()) : "";
  }

  public boolean contains(String authority) throws IOException {
    return text().lines().anyMatch(authority::equals);
  }

  public void add(String authority) throws IOException {
    HostFile.write(file(), text() + authority + "\n", HostFile.SECRET);
  }

  /** An administrator's token says which group counts. */
  public void forget(String authority) throws IOException {
    if (contains(authority)) {
      HostFile.write(file(), text().replace(authority + "\n", ""), HostFile.SECRET);
    }
  }
}
