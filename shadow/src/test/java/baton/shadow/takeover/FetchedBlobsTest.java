package baton.shadow.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.snapshot.BlobStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FetchedBlobsTest {
  @Test
  void progressCountsEachFileOnce() throws IOException {
    List<String> said = new ArrayList<>();
    try (FetchedBlobs blobs = new FetchedBlobs(_ -> Optional.of(new byte[1]), said::add)) {
      for (int i = 0; i < 4100; i++) {
        blobs.read(BlobStore.idOf(("script " + i % 2050).getBytes(UTF_8)));
      }
    }
    assertEquals(List.of("copied 2000 files from the controllers"), said);
  }
}
