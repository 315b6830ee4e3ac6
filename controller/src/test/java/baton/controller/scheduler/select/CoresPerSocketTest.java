package baton.controller.scheduler.select;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.model.GresLine;
import baton.controller.model.JobRequest;
import baton.controller.model.JobState;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.flag.RequestFlag;
import baton.controller.model.flag.SelectTypeParameter;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.error.SlurmError;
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
    defineTwoSocketsOfTwoCores(release, null, gpus());
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    JobId id =
        cluster.accepted(
            Fixture.batch().coresPerSocket(2).taskCount(2).minCpus(2).tresPerJob(gpus));
    cluster.schedule();
    assertEquals(
        "{2, 3}", cluster.job(id).allocation().get(0).nodes().get(0).cores().toBitSet().toString());
  }

  /** The GPUs are beside the first socket. Such a job was accepted, and never started. */
  @ParameterizedTest
  @CsvSource({"22.05, gres:gpu:1", "26.05, gres/gpu:1"})
  void aBoundJobIsRefusedIfTheSystemKeepsACoreOfItsSocket(String release, String gpus) {
    defineTwoSocketsOfTwoCores(release, "0", gpus().cores("0-1"));
    JobRequest.Builder bound =
        Fixture.batch().tresPerNode(gpus).bitFlags(RequestFlag.GRES_ENFORCE_BINDING.bit());
    Reply reply = cluster.submit(bound.coresPerSocket(2).build());
    assertEquals(
        SlurmError.ESLURM_REQUESTED_NODE_CONFIG_UNAVAILABLE,
        assertInstanceOf(Reply.JobFailed.class, reply).error());
    JobId smaller = cluster.accepted(bound.coresPerSocket(1));
    cluster.schedule();
    assertEquals(JobState.RUNNING, cluster.job(smaller).state());
  }

  private static GresLine.Builder gpus() {
    return GresLine.builder().name("gpu").count(4).flags(GresFlag.HAS_FILE.bit());
  }

  private void defineTwoSocketsOfTwoCores(String release, String kept, GresLine.Builder gpus) {
    NodeDefinition node =
        NodeDefinition.builder()
            .name(NODE)
            .cpus(4)
            .sockets(2)
            .coresPerSocket(2)
            .threadsPerCore(1)
            .realMemoryMiB(4000)
            .cpuSpecList(kept)
            .gres("gpu:4")
            .build();
    Parameter types = Parameter.builder().name("GresTypes").value("gpu").build();
    cluster.configure(config ->
        config
            .release(release)
            .selectTypeParameters(SelectTypeParameter.CR_CORE.bit())
            .nodes(List.of(node))
            .parameters(List.of(types)));
    List<GresLine> lines = List.of(gpus.build());
    cluster.register(
        NODE, told -> told.cpus(4).sockets(2).coresPerSocket(2).realMemoryMiB(4000).gres(lines));
  }
}
