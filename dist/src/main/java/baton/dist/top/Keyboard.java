package baton.dist.top;

import java.io.IOException;

/**
 * Turns a terminal's input into keys. Unknown escape sequences and pasted text are swallowed whole,
 * so that their letters cannot confirm a cancellation.
 */
final class Keyboard {
  private static final int ESCAPE = 0x1b;
  private static final int CONTROL_C = 3;
  private static final int CONTROL_D = 4;
  private static final int END_OF_INPUT = -1;

  /** The rest of a sequence follows its escape within this time, even over SSH. */
  private static final long SEQUENCE_MILLIS = 100;

  private static final long IDLE_MILLIS = 1000;
  private static final int LONGEST_SEQUENCE = 32;
  private static final String PASTE_START = "200~";
  private static final String PASTE_END = "201~";

  /** Characters from a terminal. */
  @FunctionalInterface
  interface Input {
    /** Returns -1 at the end, and less after a timeout. */
    int read(long millis) throws IOException;
  }

  private final Input input;

  Keyboard(Input input) {
    this.input = input;
  }

  Key next() throws IOException {
    return switch (await()) {
      case END_OF_INPUT, CONTROL_C, CONTROL_D -> Key.QUIT;
      case ESCAPE -> escaped();
      case 'k' -> Key.UP;
      case 'j' -> Key.DOWN;
      case 'b' -> Key.PAGE_UP;
      case ' ' -> Key.PAGE_DOWN;
      case 'g' -> Key.HOME;
      case 'G' -> Key.END;
      case '\r', '\n' -> Key.ENTER;
      case 'q' -> Key.BACK;
      case '\t', 'n' -> Key.SWITCH_LIST;
      case 'm' -> Key.MINE;
      case 'c' -> Key.CANCEL;
      case 'h' -> Key.HOLD;
      case 'r' -> Key.RELEASE;
      case 'y', 'Y' -> Key.YES;
      default -> Key.OTHER;
    };
  }

  /** JLine cannot close a terminal during a read that has no timeout. */
  private int await() throws IOException {
    int next = input.read(IDLE_MILLIS);
    while (next < END_OF_INPUT) {
      next = input.read(IDLE_MILLIS);
    }
    return next;
  }

  private Key escaped() throws IOException {
    return switch (sequence()) {
      case "", "D" -> Key.ESCAPE;
      case "A" -> Key.UP;
      case "B" -> Key.DOWN;
      case "C" -> Key.ENTER;
      case "5~" -> Key.PAGE_UP;
      case "6~" -> Key.PAGE_DOWN;
      case "H", "1~", "7~" -> Key.HOME;
      case "F", "4~", "8~" -> Key.END;
      case PASTE_START -> skipPaste();
      default -> Key.OTHER;
    };
  }

  /** What follows {@code ESC [} or {@code ESC O}; empty if neither came. */
  private String sequence() throws IOException {
    int next = input.read(SEQUENCE_MILLIS);
    while (next == ESCAPE) {
      next = input.read(SEQUENCE_MILLIS);
    }
    StringBuilder text = new StringBuilder();
    boolean goesOn = next == '[' || next == 'O';
    while (goesOn && text.length() < LONGEST_SEQUENCE) {
      next = input.read(SEQUENCE_MILLIS);
      text.append(next < 0 ? '?' : (char) next);
      goesOn = next >= ' ' && next < '@';
    }
    return text.toString();
  }

  private Key skipPaste() throws IOException {
    for (int next = await(); next != END_OF_INPUT; next = await()) {
      if (next == CONTROL_C) {
        break;
      }
      if (next == ESCAPE && sequence().equals(PASTE_END)) {
        return Key.OTHER;
      }
    }
    return Key.QUIT;
  }
}
