package baton.controller.web;

import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.model.ClusterState;
import baton.controller.query.Requester;

/**
 * An admitted request, and the state to answer it from.
 *
 * @param requester the viewer as the queries know users, with the time of the request
 */
public record ApiCall(HttpRequest request, Viewer viewer, ClusterState state, Requester requester) {

  /**
   * While slurmctld runs the cluster, the state here is empty or as old as the handback.
   *
   * @throws ApiError if Baton does not run the cluster
   */
  public void requireClusterOnBaton() {
    if (!state.facts().ownership().runs()) {
      throw new ApiError(
          HttpAnswer.UNAVAILABLE, "Baton does not run this cluster now. Use squeue and sinfo.");
    }
  }

  /**
   * A query parameter from 0 to {@code most}.
   *
   * @throws ApiError if it is something else
   */
  public int number(String name, int otherwise, int most) {
    String text = request.parameter(name).orElse(Integer.toString(otherwise));
    if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > most) {
      throw new ApiError(
          HttpAnswer.BAD_REQUEST, name + " must be a number from 0 to " + most + ".");
    }
    return Integer.parseInt(text);
  }
}
