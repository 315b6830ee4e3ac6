package baton.client;

import java.io.IOException;

/** A call failed. The subclasses tell what became of the request. */
public class SlurmException extends IOException {
  private static final long serialVersionUID = 1;

  SlurmException(String message) {
    super(message);
  }

  SlurmException(String message, Throwable cause) {
    super(message, cause);
  }
}
