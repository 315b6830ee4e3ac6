package baton.controller.web.metrics;

import baton.controller.http.HttpRequest;
import baton.controller.model.ClusterConfig;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.rules.setting.Settings;
import baton.protocol.type.Uid;

/**
 * Who may read the cluster's figures.
 *
 * <p>Source of the behaviour: 26.05 src/slurmctld/http.c, src/common/read_config.c.
 */
final class MetricsAccess {
  private final ClusterConfig config;

  MetricsAccess(ClusterConfig config) {
    this.config = config;
  }

  /** Every user and node can reach Slurm's port, so it serves figures only with MetricsType. */
  boolean servesOn(HttpRequest.Port port) {
    return port != HttpRequest.Port.SLURM
        || Settings.METRICS_TYPE.in(config).endsWith("openmetrics");
  }

  boolean isOpen() {
    return !namesReaders()
        && (config.privateData() == 0 || Settings.METRICS_IGNORE_PRIVATE_DATA.in(config));
  }

  boolean namesReaders() {
    return Settings.METRICS_AUTH_USERS.in(config).stream().anyMatch(name -> !name.isEmpty());
  }

  boolean admits(Uid uid) {
    return uid.equals(Uid.ROOT) || uid.equals(config.slurmUserUid());
  }

  boolean admits(String user) {
    return Settings.METRICS_AUTH_USERS.in(config).contains(user);
  }

  /** What {@code /metrics}, which asks for no credential, may show. */
  BatonFamily.Shown withoutCredential() {
    if (isOpen()) {
      return BatonFamily.Shown.ALL;
    }
    if (namesReaders()) {
      return BatonFamily.Shown.NOTHING;
    }
    int hidden = config.privateData();
    return new BatonFamily.Shown(
        !PrivateDataFlag.NODES.isIn(hidden),
        !PrivateDataFlag.PARTITIONS.isIn(hidden),
        !PrivateDataFlag.JOBS.isIn(hidden),
        false);
  }
}
