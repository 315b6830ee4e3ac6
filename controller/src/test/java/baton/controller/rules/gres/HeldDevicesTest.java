package baton.controller.rules.gres;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.HeldGres;
import baton.controller.model.NodeGres;
import baton.protocol.type.BitString;
import baton.protocol.type.Release;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The job started when its node had two GPUs of type a, and four shards. */
final class HeldDevicesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          gpu   | gpu:a:2         | V26_05 | true
          gpu   | gpu:a:1         | V22_05 | false
          gpu   | gpu:b:2         | V22_05 | false
          gpu   | gpu:2           | V23_02 | true
          gpu   | gpu:2           | V23_11 | false
          shard | gpu:b:2,shard:4 | V23_02 | true
          shard | gpu:b:2,shard:4 | V23_11 | false
          shard | gpu:a:2,shard:2 | V25_11 | true
          shard | gpu:a:2,shard:2 | V26_05 | false
          shard | gpu:a:2         | V26_05 | false
          shard | gpu:a:2,shard:4 | V26_05 | true
          shard | gpu:a:2,shard:8 | V26_05 | true
          """)
  void aJobSurvivesAStartOnlyWithItsDevices(
      String name, String configured, Release release, boolean survives) {
    HeldGres held =
        HeldGres.builder().name(name).type("a").count(1).devices(BitString.ofIndices(2, 0)).build();
    List<NodeGres> inUse =
        List.of(
            NodeGres.builder().name("gpu").count(2).build(),
            NodeGres.builder().name("shard").count(4).build());
    assertEquals(survives, HeldDevices.areIn(configured, held, inUse, release));
  }
}
