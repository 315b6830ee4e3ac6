package baton.controller.model;

import baton.protocol.type.Release;

/** The emulated release, for the model's indexes. They cannot use {@code rules.EmulatedRelease}. */
public final class ConfiguredRelease {
  private ConfiguredRelease() {}

  /** The oldest one while no configuration has been agreed on. */
  public static Release of(ClusterConfig config) {
    return Release.ofLabel(config.release()).orElse(Release.OLDEST);
  }
}
