package baton.controller.replication.group;

import java.io.EOFException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;

/** Describes exceptions for administrators, since many have no useful message. */
public final class FailureText {
  private FailureText() {}

  /** Returns a part of a sentence, without the name of a class where there is anything better. */
  public static String of(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String known = known(cause);
      if (known != null) {
        return known;
      }
      String message = cause.getMessage();
      boolean repeats = cause.getCause() != null && cause.getCause().toString().equals(message);
      if (message != null && !message.isBlank() && !repeats) {
        return message;
      }
    }
    return "unknown cause (" + failure.getClass().getSimpleName() + ")";
  }

  private static String known(Throwable cause) {
    if (cause instanceof TimeoutException) {
      return "the request timed out";
    } else if (cause instanceof AccessDeniedException denied) {
      return denied.getFile() + ": permission denied";
    } else if (cause instanceof NoSuchFileException missing) {
      return missing.getFile() + ": no such file or directory";
    } else if (cause instanceof FileSystemException file && file.getReason() == null) {
      return file.getFile() + ": cannot be used (" + file.getClass().getSimpleName() + ")";
    } else if (cause instanceof UnknownHostException unknown) {
      return "unknown host " + unknown.getMessage();
    } else if (cause instanceof ClosedChannelException || cause instanceof EOFException) {
      return "the connection was closed";
    } else if (cause instanceof NotLeaderException) {
      return "this controller is no longer the leader";
    } else if (cause instanceof LeaderNotReadyException) {
      return "this controller has just become leader and is not ready";
    } else if (cause instanceof ReconfigurationInProgressException) {
      return "another membership change is in progress";
    } else if (cause instanceof ReconfigurationTimeoutException) {
      return "the new member has not caught up in time";
    }
    return null;
  }
}
