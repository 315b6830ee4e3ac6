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
    return switch (cause) {
      case TimeoutException _ -> "the request timed out";
      case AccessDeniedException denied -> denied.getFile() + ": permission denied";
      case NoSuchFileException missing -> missing.getFile() + ": no such file or directory";
      case FileSystemException file when file.getReason() == null ->
          file.getFile() + ": cannot be used (" + file.getClass().getSimpleName() + ")";
      case UnknownHostException unknown -> "unknown host " + unknown.getMessage();
      case ClosedChannelException _, EOFException _ -> "the connection was closed";
      case NotLeaderException _ -> "this controller is no longer the leader";
      case LeaderNotReadyException _ -> "this controller has just become leader and is not ready";
      case ReconfigurationInProgressException _ -> "another membership change is in progress";
      case ReconfigurationTimeoutException _ -> "the new member has not caught up in time";
      case null, default -> null;
    };
  }
}
