package baton.controller.web;

import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Instant;
import java.util.Optional;

/**
 * Who makes an HTTP request. Slurm's roles and PrivateData apply to these ids.
 *
 * @param authenticated false for a visitor without a credential, who may only read
 * @param expires when the viewer's token ends. {@link Api} then closes the viewer's streams
 */
public record Viewer(Uid uid, Gid gid, boolean authenticated, Optional<Instant> expires) {
  /** Slurm's id for nobody. */
  private static final long NOBODY = 99;

  public static final Viewer ANONYMOUS = new Viewer(Uid.of(NOBODY), Gid.of(NOBODY), false);

  /** A viewer without a token. */
  public Viewer(Uid uid, Gid gid, boolean authenticated) {
    this(uid, gid, authenticated, Optional.empty());
  }
}
