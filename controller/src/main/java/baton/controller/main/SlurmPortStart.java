package baton.controller.main;

import baton.controller.conf.SlurmConf;
import baton.controller.http.HttpAnswer;
import baton.controller.http.HttpRequest;
import baton.controller.http.HttpRoutes;
import baton.controller.http.SharedPort;
import baton.protocol.conf.ClientConf;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Wires HTTP on the Slurm port. */
final class SlurmPortStart {
  private SlurmPortStart() {}

  /** Adds slurmctld's probes. Anybody may ask them, so their answers have no body. */
  static SharedPort serve(HttpRoutes routes, Supplier<SlurmConf> conf, BooleanSupplier isReady) {
    HttpRoutes probes = routes.only(HttpRequest.Port.SLURM);
    probes.get("/livez", request -> probe(true));
    probes.get("/healthz", request -> probe(true));
    probes.get("/readyz", request -> probe(isReady.getAsBoolean()));
    return new SharedPort(
        routes, () -> !ClientConf.disablesHttp(conf.get().values().set("CommunicationParameters")));
  }

  private static CompletionStage<HttpAnswer> probe(boolean passes) {
    return CompletableFuture.completedStage(
        HttpAnswer.text(passes ? HttpAnswer.NO_CONTENT : HttpAnswer.FAULT, ""));
  }
}
