package baton.controller.auth.slurm;

import java.util.Locale;

/** What a token is for. One key signs all kinds, so each reader accepts only its own. */
public enum TokenContext {
  /** A message from a daemon that has the key. */
  AUTH,
  /** A message from a program that asked a sack socket. */
  SACK,
  LAUNCH,
  SBCAST,
  /** Addresses of nodes. */
  NET,
  /** A request or reply at Baton's control endpoint. Slurm neither makes nor accepts it. */
  BATON;

  String claim() {
    return name().toLowerCase(Locale.ROOT);
  }
}
