package baton.agent.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MeshKeysTest {
  @Test
  void aKeyThatCannotBeSavedIsNotAnnounced(@TempDir Path directory) throws IOException {
    MeshKeys keys = MeshKeys.unsaved(Files.createFile(directory.resolve("not-a-directory")));

    assertThrows(IOException.class, keys::prepare);

    assertEquals(Optional.empty(), keys.nextPublicKey());
  }
}
