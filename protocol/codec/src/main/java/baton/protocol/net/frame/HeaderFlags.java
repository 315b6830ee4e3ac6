package baton.protocol.net.frame;

import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;

/** The flags of a message header that matter here (src/common/slurm_protocol_common.h). */
public final class HeaderFlags {
  /** The credential is made with the key that all clusters share with slurmdbd. */
  public static final int GLOBAL_AUTH_KEY = 0x1;

  /** There is no auth section; known from 23.02 on. */
  public static final int NO_AUTH_CRED = 0x40;

  private HeaderFlags() {}

  static boolean withoutCredential(int flags, Release release) {
    return (flags & NO_AUTH_CRED) != 0 && Behaviour.CREDENTIALS_MAY_BE_LEFT_OUT.in(release);
  }

  /** Whether a peer of that release takes replies that carry no credential. */
  public static boolean repliesWithoutCredential(Release release) {
    return Behaviour.CREDENTIALS_MAY_BE_LEFT_OUT.in(release);
  }
}
