package baton.importer.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ElasticsearchStateTest {
  private static final byte[] FILE =
      HexFormat.of().parseHex("00000002" + "000000037b7d00" + "00000003c3a900");

  private final List<Fault> faults = new ArrayList<>();

  @Test
  void documentsArePackedStrings() {
    ElasticsearchState state = ElasticsearchState.parse(FILE, faults);
    assertEquals(List.of("{}", "é"), state.documents());
    assertEquals(List.of(), faults);
    assertArrayEquals(FILE, state.bytes());
  }

  @Test
  void aFileThatIsCutOffKeepsItsWholeDocuments() {
    byte[] cut = Arrays.copyOf(FILE, FILE.length - 1);
    assertEquals(List.of("{}"), ElasticsearchState.parse(cut, faults).documents());
    assertEquals(1, faults.size());
  }
}
