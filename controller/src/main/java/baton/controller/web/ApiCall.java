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
   * A query parameter that is {@code true} or {@code false}.
   *
   * @throws ApiError if it is something else
   */
  public boolean flag(String name, boolean otherwise) {
    return switch (request.parameter(name).orElse(Boolean.toString(otherwise))) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new ApiError(HttpAnswer.BAD_REQUEST, name + " is true or false.");
    };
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
