package baton.controller.web.migration;

import baton.controller.http.HttpAnswer;
import baton.controller.web.Api;
import baton.controller.web.ApiCall;
import baton.controller.web.ApiError;
import baton.controller.web.ApiJson;
import baton.controller.web.controllers.ControllerList;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** Serves the cockpit to operators, also in standby and without a quorum. Thread-safe. */
public final class MigrationEndpoint {
  private final Supplier<ControllerList> group;
  private final ShadowFindings.Source shadow;

  public MigrationEndpoint(Supplier<ControllerList> group, ShadowFindings.Source shadow) {
    this.group = group;
    this.shadow = shadow;
  }

  /** Adds the route to an API whose threads may block. */
  public void register(Api api) {
    api.withoutQuorum().get("/api/v1/migration", call -> ApiJson.answer(status(call)));
  }

  MigrationStatus status(ApiCall call) {
    if (!call.requester().operator()) {
      throw new ApiError(
          call.viewer().authenticated() ? HttpAnswer.FORBIDDEN : HttpAnswer.UNAUTHORIZED,
          "Only root, SlurmUser and operators may see the migration.");
    }
    Optional<ShadowFindings> report = Optional.empty();
    String problem;
    try {
      String cluster = call.state().config().clusterName();
      report = shadow.read().filter(found -> found.cluster().equalsIgnoreCase(cluster));
      problem =
          report.isPresent()
              ? null
              : "There is no report of this cluster in " + shadow.directory() + " on this host.";
    } catch (IOException e) {
      problem = "The report in " + shadow.directory() + " cannot be read: " + e.getMessage();
    }
    Instant now = call.requester().now();
    return new MigrationGuide(call.state(), group.get(), report, shadow.directory(), now)
        .status(problem);
  }
}
