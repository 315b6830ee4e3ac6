package baton.dist.client;

import baton.controller.rules.SafeText;
import baton.dist.console.ExitCode;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A request that failed. The message tells the user what happened and what to do. */
public final class ApiFailure extends IOException {
  private static final long serialVersionUID = 1;
  private static final int NO_STATUS = 0;

  private final int status;
  private final int exitCode;

  private ApiFailure(String message, int status, int exitCode) {
    // It can quote a server, which can quote a user.
    super(
        Stream.of(message.split("\n", -1))
            .map(SafeText::printable)
            .collect(Collectors.joining("\n")));
    this.status = status;
    this.exitCode = exitCode;
  }

  static ApiFailure refused(int status, String message) {
    return new ApiFailure(message, status, ExitCode.FAILED);
  }

  static ApiFailure unanswered(String message) {
    return new ApiFailure(message, NO_STATUS, ExitCode.FAILED);
  }

  static ApiFailure misconfigured(String message) {
    return new ApiFailure(message, NO_STATUS, ExitCode.USAGE);
  }

  /** The HTTP status, if a controller refused the request. */
  public OptionalInt status() {
    return status == NO_STATUS ? OptionalInt.empty() : OptionalInt.of(status);
  }

  public int exitCode() {
    return exitCode;
  }
}
