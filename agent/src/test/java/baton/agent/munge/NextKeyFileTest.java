package baton.agent.munge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NextKeyFileTest {
  @Test
  void aKeyBelongsToOneRotation(@TempDir Path state) throws IOException {
    Bytes key = Bytes.ofHex("00ff");
    new NextKeyFile(state).save(0, 2, key);
    NextKeyFile afterReboot = new NextKeyFile(state);
    assertEquals(Optional.of(key), afterReboot.load(0, 2));
    assertEquals(Optional.empty(), afterReboot.load(1, 2));
    assertEquals(Optional.empty(), afterReboot.load(0, 3));
  }

  @Test
  void aDamagedKeyIsRequestedAgain(@TempDir Path state) throws IOException {
    new NextKeyFile(state).save(0, 2, Bytes.ofHex("00ff"));
    try (Stream<Path> files = Files.list(state)) {
      Files.writeString(files.findAny().orElseThrow(), "zz", StandardOpenOption.APPEND);
    }
    assertEquals(Optional.empty(), new NextKeyFile(state).load(0, 2));
  }
}
