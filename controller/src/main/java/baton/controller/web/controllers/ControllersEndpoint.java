package baton.controller.web.controllers;

import baton.controller.web.Api;
import baton.controller.web.ApiJson;

/** Serves the controller group: like {@code scontrol ping} and {@code sdiag}, to every user. */
public final class ControllersEndpoint {
  private ControllersEndpoint() {}

  /** Adds the route to an API whose threads may block. */
  public static void register(Api api, GroupStanding report) {
    api.withoutQuorum()
        .get(
            "/api/v1/controllers",
            call -> {
              ControllerList all = report.get();
              return ApiJson.answer(
                  call.requester().operator() ? all : all.withoutOperatorsFields());
            });
  }
}
