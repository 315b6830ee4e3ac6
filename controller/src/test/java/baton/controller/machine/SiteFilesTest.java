package baton.controller.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.model.machine.SiteFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SiteFilesTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 4095, 4096, 4097, 100_000, 1 << 20})
  void onlyCompleteInputIsUnpacked(int length) {
    String text = "n".repeat(length);
    String packed = SiteFiles.pack(text).orElseThrow();
    assertEquals(Optional.of(text), SiteFiles.unpack(packed));
    assertEquals(Optional.empty(), SiteFiles.unpack(packed.substring(0, packed.length() - 4)));
  }

  @Test
  void moreThanOneMiBIsRefused() throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new DeflaterOutputStream(packed)) {
      out.write(new byte[(1 << 20) + 1]);
    }
    assertEquals(
        Optional.empty(),
        SiteFiles.unpack(Base64.getEncoder().encodeToString(packed.toByteArray())));
  }
}
