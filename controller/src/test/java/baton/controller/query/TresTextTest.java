package baton.controller.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.resource.Tres;
import baton.controller.rules.tres.OtherTres;
import baton.controller.rules.tres.TresText;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TresTextTest {
  @ParameterizedTest
  @CsvSource({"0, 'cpu=1,mem=0,node=1'", "1, 'cpu=1,mem=1M,node=1'"})
  void aStepAlwaysShowsItsMemory(long mebibytes, String text) {
    assertEquals(text, TresText.ofStep(new Tres(1, 1, mebibytes), OtherTres.NONE));
  }

  @ParameterizedTest
  @CsvSource({
    "1536, 1.50G",
    "64000, 62.50G",
    "15923, 15923M",
    "56000000, 54687.50G",
    "1048576, 1T"
  })
  void memoryInTheLargestUnitThatKeepsHalves(long mebibytes, String text) {
    assertEquals(text, TresText.memory(mebibytes));
  }
}
