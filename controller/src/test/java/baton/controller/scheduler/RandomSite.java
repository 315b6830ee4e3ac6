package baton.controller.scheduler;

import baton.controller.apply.TestTopologies;
import baton.controller.model.ClusterConfig;
import baton.controller.model.Parameter;
import baton.controller.model.flag.PreemptFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.preemption.PreemptMode;
import java.util.List;
import java.util.stream.Stream;

/** Settings that give a {@link RandomCluster} another way to select or share nodes. */
public enum RandomSite {
  DEFAULT,
  LINEAR,
  RINGS,
  TORUS,
  GANG,
  LINEAR_GANG,
  SUSPENDING,
  LINEAR_SUSPENDING;

  public ClusterConfig.Builder configure(ClusterConfig.Builder config) {
    return switch (this) {
      case DEFAULT -> config;
      case LINEAR ->
          config
              .selectType("select/linear")
              .selectTypeParameters(SelectTypeParameter.CR_MEMORY.bit());
      case RINGS -> config.topologies(List.of(TestTopologies.rings(8, 4)));
      case TORUS -> config.topologies(List.of(TestTopologies.torus(4, 2)));
      case GANG -> config.preemptMode(PreemptFlag.GANG.bit());
      case LINEAR_GANG -> GANG.configure(LINEAR.configure(config));
      case SUSPENDING -> suspending(config);
      case LINEAR_SUSPENDING -> suspending(LINEAR.configure(config));
    };
  }

  private static ClusterConfig.Builder suspending(ClusterConfig.Builder config) {
    Parameter type =
        Parameter.builder().name("PreemptType").value("preempt/partition_prio").build();
    return config
        .preemptMode(PreemptFlag.GANG.bit() | PreemptMode.SUSPEND.bit())
        .parameters(Stream.concat(config.parameters().stream(), Stream.of(type)).toList());
  }
}
