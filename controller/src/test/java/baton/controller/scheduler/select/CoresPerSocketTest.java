package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.apply.Fixture;
import baton.controller.model.GresLine;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.type.JobId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job gets no core of a socket that has fewer free than its --cores-per-socket. */
final class CoresPerSocketTest {
  private static final NodeName NODE = NodeName.of("n1");

  private final Fixture cluster = Fixture.withNodes(1);

  @ParameterizedTest
  @CsvSource({"22.05,", "22.05, gres:gpu:1", "26.05,", "26.05, gres/gpu:1"})
  void aJobAvoidsAPartlyUsedSocket(String release, String gpus) {
    defineTwoSocketsOfTwoCores(release);
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    JobId id =
        cluster.accepted(
            Fixture.batch().coresPerSocket(2).taskCount(2).minCpus(2).tresPerJob(gpus));
    cluster.schedule();
    assertEquals(
        "{2, 3}", cluster.job(id).allocation().get(0).nodes().get(0).cores().toBitSet().toString());
  }

  private void defineTwoSocketsOfTwoCores(String release) {
    NodeDefinition node =
        NodeDefinition.builder()
            .name(NODE)
            .cpus(4)
            .sockets(2)
            .coresPerSocket(2)
            .threadsPerCore(1)
            .realMemoryMiB(4000)
            .gres("gpu:4")
            .build();
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    cluster.configure(
        config ->
            config
                .release(release)
                .selectTypeParameters(SelectTypeParameter.CR_CORE.bit())
                .nodes(List.of(node))
                .parameters(List.of(types)));
    GresLine gpus = GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit()).build();
    cluster.register(
        NODE,
        told -> told.cpus(4).sockets(2).coresPerSocket(2).realMemoryMiB(4000).gres(List.of(gpus)));
  }
}
