package baton.controller.web;

import baton.controller.http.HttpRequest;
import baton.controller.model.ClusterState;
import baton.controller.query.Requester;

/**
 * An admitted request, and the state to answer it from.
 *
 * @param requester the viewer as the queries know users, with the time of the request
 */
public record ApiCall(
    HttpRequest request, Viewer viewer, ClusterState state, Requester requester) {}
