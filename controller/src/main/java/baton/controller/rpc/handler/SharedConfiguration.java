package baton.controller.rpc.handler;

import baton.controller.conf.NodeLineReader;
import baton.controller.model.ClusterFacts;
import baton.controller.query.Requester;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.message.ConfigResponse;
import baton.protocol.type.Release;

/** The configuration files as others ask for them. Any thread. */
public interface SharedConfiguration {
  /** The answer to REQUEST_BUILD_INFO. */
  ClusterConfiguration shown(ClusterFacts facts, Requester requester);

  /** True if the answer has what an administrator set since the files were read. */
  boolean isTuned();

  /** The answer to REQUEST_CONFIG, of a node's slurmd or of a client. */
  ConfigResponse files(Release release, boolean node);

  /** Reads the lines of dynamic nodes. */
  NodeLineReader nodeLineReader();

  /** Takes over what an administrator set; lost when the files are read again. */
  void tuned(TunedSetting setting);
}
