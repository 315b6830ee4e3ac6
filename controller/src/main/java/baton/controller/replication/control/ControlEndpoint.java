package baton.controller.replication.control;

import java.io.IOException;

/**
 * Handles control requests from members, and from guests, whose requests carry a credential. It may
 * block.
 */
public interface ControlEndpoint {

  /**
   * Answers one request.
   *
   * @param visitor who asks
   * @param request bounded, but otherwise whatever a stranger sent
   * @throws IOException with a sentence for the visitor, instead of an answer
   */
  byte[] answer(Visitor visitor, byte[] request) throws IOException;

  /**
   * Lets an administrator in, who proves himself in the request.
   *
   * @return the proof of who answers
   * @throws IOException with a sentence for the visitor, if he is none
   */
  default byte[] enter(Visitor visitor, byte[] request) throws IOException {
    throw new IOException("this control endpoint accepts no requests");
  }

  /**
   * Who asks.
   *
   * @param member the name proven by a certificate; null for a guest
   * @param serverFingerprint SHA-256 of the certificate that this end showed on the connection
   * @param administrator true for a guest who was let in
   * @param address where he comes from; empty where that is not known
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Visitor(
      String member, byte[] serverFingerprint, boolean administrator, String address) {
    public Visitor(String member, byte[] serverFingerprint) {
      this(member, serverFingerprint, false, "");
    }
  }
}
