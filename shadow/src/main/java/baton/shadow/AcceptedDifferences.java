package baton.shadow;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Kinds of differences and ignored settings that the administrator does not mind: {@code
 * accepted.txt} in the shadow's directory, a name on each line, to be changed by hand too. They
 * count as explained.
 */
public final class AcceptedDifferences {
  private static final String NAME = "accepted.txt";
  private static final String REASON = "accepted by the administrator";

  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private final Path file;

  public AcceptedDifferences(Path data) {
    this.file = data.toAbsolutePath().resolve(NAME);
  }

  /**
   * Accepts a field or a setting, as the report names it.
   *
   * @return false if the report has nothing of that name that can be accepted
   */
  public boolean add(String name, Report report) throws IOException {
    if (names().contains(name)) {
      return true;
    }
    if (report.accepting(Set.of(name), REASON).equals(report)) {
      return false;
    }
    // root may type this in a directory of SlurmUser, who runs the shadow and must read the file
    Files.writeString(
        file,
        "\n" + name + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND,
        LinkOption.NOFOLLOW_LINKS);
    FileOwnerAttributeView view =
        Files.getFileAttributeView(file, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    UserPrincipal owner = Files.getOwner(file.getParent());
    if (!owner.equals(view.getOwner())) {
      view.setOwner(owner);
    }
    return true;
  }

  private Set<String> names() throws IOException {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
          .replace(BYTE_ORDER_MARK, "")
          .lines()
          .map(String::strip)
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .collect(Collectors.toSet());
    } catch (NoSuchFileException nothingAccepted) {
      return Set.of();
    }
  }

  /** The report with what is accepted by now. */
  public Report in(Report report) throws IOException {
    return report.accepting(names(), REASON);
  }
}
