package baton.controller.dispatch.dbd;

import baton.controller.model.ClusterState;
import baton.controller.rules.SelectPlugin;
import baton.protocol.message.DbdRegisterController;

/** How a controller makes itself known to slurmdbd. */
final class DbdRegistration {
  /** slurmdb.h CLUSTER_FLAG_EXT: its records are kept elsewhere. */
  private static final long EXTERNAL = 1L << 12;

  private DbdRegistration() {}

  /** To the cluster's own. */
  static DbdRegisterController own(ClusterState state, int port) {
    return DbdRegisterController.builder()
        .selectPluginId(SelectPlugin.idOf(state.config()))
        .port(port)
        .clusterId(state.facts().clusterNumber())
        .build();
  }

  /** To that of other clusters. */
  static DbdRegisterController elsewhere(ClusterState state, int port) {
    return own(state, port).toBuilder().flags(EXTERNAL).clusterId(0).build();
  }
}
