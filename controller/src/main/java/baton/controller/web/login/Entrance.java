package baton.controller.web.login;

/** How a request reached the controller. It decides which credentials count. */
public enum Entrance {
  /** SlurmctldPort, which is for programs: no cookie, and nobody without a credential. */
  SLURM_PORT,
  /** A user of this host, at a loopback {@code --http}: may read without a credential. */
  LOCAL,
  /** Any other connection within this host. */
  LOOPBACK,
  /** TLS, Baton's own or a proxy's. */
  ENCRYPTED,
  /** {@code --http} over a network without TLS: no credential counts. */
  EXPOSED;

  public boolean takesCookies() {
    return this != SLURM_PORT && this != EXPOSED;
  }
}
