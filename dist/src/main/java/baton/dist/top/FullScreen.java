package baton.dist.top;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.AttributedString;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;

/** The user's terminal. It is restored on closing, and when a signal ends the process. */
final class FullScreen implements AutoCloseable {
  private static final String MARK_PASTES = "\033[?2004h";
  private static final String UNMARK_PASTES = "\033[?2004l";

  /** For a terminal that does not know its size, such as a serial console. */
  private static final int DEFAULT_COLUMNS = 80;

  private static final int DEFAULT_ROWS = 24;

  private final Terminal terminal;

  // guarded by this
  private final Display display;
  private Optional<Attributes> toRestore = Optional.empty();

  private FullScreen(Terminal terminal) {
    this.terminal = terminal;
    this.display = new Display(terminal, true);
  }

  /** Empty unless input and output are a terminal that can place its cursor. */
  static Optional<FullScreen> find() throws IOException {
    Terminal terminal;
    try {
      terminal =
          TerminalBuilder.builder()
              .system(true)
              .systemOutput(TerminalBuilder.SystemOutput.SysOut)
              .dumb(false)
              .ffm(false)
              .graphemeCluster(false)
              .nativeSignals(false)
              .encoding(StandardCharsets.UTF_8)
              .stdoutEncoding(StandardCharsets.UTF_8)
              .build();
    } catch (IllegalStateException none) {
      return Optional.empty();
    }
    if (terminal.getStringCapability(Capability.cursor_address) == null) {
      terminal.close();
      return Optional.empty();
    }
    return Optional.of(new FullScreen(terminal));
  }

  synchronized void enter() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::restore, "restore-terminal"));
    toRestore = Optional.of(terminal.enterRawMode());
    Attributes raw = terminal.getAttributes();
    // Ctrl-C arrives as a key. Ctrl-Z would leave the shell with a raw terminal.
    raw.setLocalFlag(Attributes.LocalFlag.ISIG, false);
    terminal.setAttributes(raw);
    terminal.puts(Capability.enter_ca_mode);
    terminal.puts(Capability.cursor_invisible);
    terminal.writer().write(MARK_PASTES);
  }

  Keyboard keyboard() {
    return new Keyboard(terminal.reader()::read);
  }

  /** The last column stays empty: terminals differ in what a character there does. */
  Viewport viewport() {
    Size size = terminal.getSize();
    int columns = size.getColumns() > 0 ? size.getColumns() : DEFAULT_COLUMNS;
    int rows = size.getRows() > 0 ? size.getRows() : DEFAULT_ROWS;
    return new Viewport(columns - 1, rows, ZoneId.systemDefault());
  }

  synchronized void draw(List<AttributedString> lines, Viewport viewport) {
    if (toRestore.isEmpty()) {
      return;
    }
    if (display.getRows() != viewport.rows() || display.getColumns() != viewport.columns() + 1) {
      display.clear();
      display.resize(Size.of(viewport.columns() + 1, viewport.rows()));
    }
    display.update(new ArrayList<>(lines), 0);
  }

  private synchronized void restore() {
    if (toRestore.isPresent()) {
      terminal.writer().write(UNMARK_PASTES);
      terminal.puts(Capability.cursor_normal);
      terminal.puts(Capability.exit_ca_mode);
      terminal.flush();
      terminal.setAttributes(toRestore.get());
      toRestore = Optional.empty();
    }
  }

  @Override
  public void close() throws IOException {
    restore();
    terminal.close();
  }
}
