package baton.controller.auth;

import java.nio.file.Path;

/**
 * A key file cannot be used. The message names the file and the reason, and none of its content.
 */
public final class UnusableKey extends Exception {
  private static final long serialVersionUID = 1;

  public UnusableKey(Path file, String reason) {
    super(file + " " + reason);
  }
}
