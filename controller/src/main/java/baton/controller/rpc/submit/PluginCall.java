package baton.controller.rpc.submit;

import baton.controller.model.ClusterState;
import baton.protocol.message.JobDescription;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;

/**
 * What a plugin is asked about.
 *
 * @param job the description, as earlier plugins left it
 * @param caller who submits or updates; root may do so for another user
 * @param hetOffset the component of a new heterogeneous job; else {@link #NO_COMPONENT}
 */
public record PluginCall(JobDescription job, Uid caller, ClusterState state, long hetOffset) {
  public static final long NO_COMPONENT = NoVal.NO_VAL;

  public PluginCall(JobDescription job, Uid caller, ClusterState state) {
    this(job, caller, state, NO_COMPONENT);
  }

  /** The same call about another description. */
  public PluginCall about(JobDescription other) {
    return new PluginCall(other, caller, state, hetOffset);
  }
}
