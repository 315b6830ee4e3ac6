package baton.shadow.relay;

import baton.protocol.type.Bytes;
import java.time.Instant;

/**
 * What went over one connection, from its beginning to its end.
 *
 * @param sent all that the client sent; its credential is among it
 * @param received all that slurmctld sent
 * @param asked when the first of the client's bytes came
 * @param answered when the first of slurmctld's came
 * @param forgotten to be run, once, when the bytes are not needed any more
 */
public record CapturedTraffic(
    Bytes sent, Bytes received, Instant asked, Instant answered, Runnable forgotten) {
  /** Tells no secret. */
  @Override
  public String toString() {
    return sent.length() + " bytes sent, " + received.length() + " received";
  }
}
