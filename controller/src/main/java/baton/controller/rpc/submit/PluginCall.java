package baton.controller.rpc.submit;

import baton.controller.model.ClusterState;
import baton.protocol.message.JobDescription;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.time.Duration;

/**
 * What a plugin is asked about.
 *
 * @param job the description, as earlier plugins left it
 * @param caller who submits or updates; root may do so for another user
 * @param hetOffset the component of a new heterogeneous job; else {@link #NO_COMPONENT}
 * @param spent how long ago the submission arrived; zero for an update
 */
public record PluginCall(
    JobDescription job, Uid caller, ClusterState state, long hetOffset, Duration spent) {
  public static final long NO_COMPONENT = NoVal.NO_VAL;

  public PluginCall(JobDescription job, Uid caller, ClusterState state) {
    this(job, caller, state, NO_COMPONENT, Duration.ZERO);
  }

  /** The same call about another description. */
  public PluginCall about(JobDescription other) {
    return new PluginCall(other, caller, state, hetOffset, spent);
  }

  /** The same call in a later state. */
  public PluginCall in(ClusterState later) {
    return new PluginCall(job, caller, later, hetOffset, spent);
  }
}
