package baton.controller.web;

import baton.protocol.type.Gid;
import baton.protocol.type.Uid;

/**
 * Who makes an HTTP request. Slurm's roles and PrivateData apply to these ids.
 *
 * @param authenticated false for a visitor without a credential, who may only read
 */
public record Viewer(Uid uid, Gid gid, boolean authenticated) {
  /** Slurm's id for nobody. */
  private static final long NOBODY = 99;

  public static final Viewer ANONYMOUS = new Viewer(Uid.of(NOBODY), Gid.of(NOBODY), false);
}
