package baton.controller.replication.control;

import baton.controller.clock.Pause;
import baton.controller.replication.group.FailureText;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collection;
import javax.net.ssl.SSLException;

/**
 * Connects an administrator's command to the first controller that answers. It retries, since a
 * controller may be starting or too busy to answer in time. Blocks.
 */
final class ControllerConnector {
  /** Where nobody is, nobody may come. */
  private static final Duration COMES_WITHIN = Duration.ofSeconds(10);

  /** Who is there will answer. */
  private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(60);

  private static final long REST_MILLIS = 200;

  private static final String NO_PORT =
      ". A controller that was started without --peers has no peer port for this command."
          + " If it is running, restart it with --id 0 --peers 0=HOST:PORT";

  private ControllerConnector() {}

  /** What is wanted of one controller. */
  @FunctionalInterface
  interface Wish<T> {
    T at(String address) throws IOException;
  }

  /**
   * Asks one after the other, and all again for a while: only for what may be asked twice.
   *
   * @throws IOException when none answers, with the reasons of each
   */
  static <T> T any(Collection<String> addresses, Wish<T> wish) throws IOException {
    long began = System.nanoTime();
    while (true) {
      StringBuilder reasons = new StringBuilder();
      boolean isThere = false;
      boolean isNamed = false;
      for (String address : addresses) {
        try {
          return wish.at(address);
        } catch (InterruptedIOException stopped) {
          if (!(stopped instanceof SocketTimeoutException)) {
            throw stopped;
          }
          isThere = true;
          isNamed = true;
          tell(reasons, address, stopped);
        } catch (IOException e) {
          isThere |= isCutOff(e);
          isNamed |= !isUnknown(e);
          tell(reasons, address, e);
        }
      }
      Duration patience = isThere ? ANSWERS_WITHIN : COMES_WITHIN;
      if (!isNamed || System.nanoTime() - began > patience.toNanos()) {
        boolean mayHaveNoPort = addresses.size() == 1 && isNamed && !isThere;
        throw new IOException("no controller answers: " + reasons + (mayHaveNoPort ? NO_PORT : ""));
      }
      Pause.ofMillis(REST_MILLIS);
    }
  }

  /** A name that no host has will not have one in a moment. */
  private static boolean isUnknown(IOException failure) {
    return failure instanceof UnknownHostException;
  }

  /** Whether somebody had taken the connection. */
  private static boolean isCutOff(IOException failure) {
    return failure instanceof EOFException
        || failure instanceof SSLException
        || failure instanceof SocketTimeoutException
        || (failure instanceof SocketException
            && !(failure instanceof ConnectException)
            && !(failure instanceof NoRouteToHostException));
  }

  private static void tell(StringBuilder reasons, String address, IOException why) {
    reasons.append(reasons.isEmpty() ? "" : "; ").append(address).append(": ");
    reasons.append(FailureText.of(why));
  }
}
