package baton.controller.dispatch.jobcomp;

import java.io.IOException;

/** This controller's right to deliver a batch, which it loses to a new leader. */
@FunctionalInterface
public interface Lead {
  /** May wait for a proof. */
  boolean isHeld();

  /** Ends the delivery unless the lead is held. */
  default void require() throws IOException {
    if (!isHeld()) {
      throw new IOException("this controller may not lead any more");
    }
  }
}
