package baton.controller.conf.shown;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import baton.controller.conf.ConfOutcome;
import baton.controller.conf.ConfigFiles;
import baton.controller.conf.SampleConf;
import baton.controller.conf.SlurmConf;
import baton.protocol.buffer.WireException;
import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import baton.protocol.message.ClusterConfiguration;
import baton.protocol.type.JobId;
import baton.protocol.type.Release;
import baton.protocol.wire.ClusterConfigurationCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The same slurm.conf given to slurmctld of each release and to Baton: RESPONSE_BUILD_INFO must be
 * the same, byte for byte. {@code minimal} sets as good as nothing, and so holds every default;
 * {@code accounts} holds those that follow from other keys. The .hex files are the bodies that
 * those slurmctld sent; bin/record-conf makes them again.
 */
class ShownConfigurationTest {
  private static final Path FILES = Path.of("src/test/resources/baton/controller/conf/shown");
  private static final Set<String> NOT_PROPERTIES = Set.of("toBuilder", "hashCode", "toString");

  private static final List<String> NAMES = List.of("minimal", "accounts", "small", "rich");

  static List<Arguments> recordings() {
    List<Arguments> recordings = new ArrayList<>();
    for (Release release : Release.values()) {
      NAMES.forEach(name -> recordings.add(Arguments.of(release.label(), name)));
    }
    return recordings;
  }

  @ParameterizedTest
  @MethodSource("recordings")
  void asSlurmctldShowsIt(String label, String name) throws Exception {
    Release release = Release.ofLabel(label).orElseThrow();
    byte[] recorded = recorded(label, name);
    ClusterConfiguration theirs = decode(recorded, release);
    ConfOutcome outcome =
        SlurmConf.load(FILES.resolve(label).resolve(name + ".conf"), release, SampleConf.HOST);
    SlurmConf conf = assertInstanceOf(ConfOutcome.Loaded.class, outcome, outcome.toString()).conf();
    ShownConfiguration.Facts facts =
        new ShownConfiguration.Facts(
            Instant.ofEpochSecond(theirs.lastUpdate()),
            Instant.ofEpochSecond(theirs.bootTime()),
            theirs.nextJobId(),
            theirs.version());
    ClusterConfiguration shown =
        ShownConfiguration.of(conf, ConfigFiles.read(conf), release, facts);
    ClusterConfiguration ours =
        shown.toBuilder()
            // It lay elsewhere, and had other plugins for MPI.
            .slurmConf(theirs.slurmConf())
            .pluginDir(theirs.pluginDir())
            .slurmctldPidFile(likeTheirs(shown.slurmctldPidFile(), theirs.slurmctldPidFile()))
            .slurmdPidFile(likeTheirs(shown.slurmdPidFile(), theirs.slurmdPidFile()))
            .mpiConf(theirs.mpiConf())
            .build();
    byte[] encoded = encode(ours, release);
    assertEquals(Map.of(), differences(theirs, decode(encoded, release)));
    assertEquals(ByteBufUtil.hexDump(recorded), ByteBufUtil.hexDump(encoded));
  }

  @Test
  void whatIsInForceIsShownToClientsOfOtherReleases() {
    Path file = FILES.resolve("22.05/minimal.conf");
    ConfOutcome outcome = SlurmConf.load(file, Release.V22_05, SampleConf.HOST);
    SlurmConf conf = assertInstanceOf(ConfOutcome.Loaded.class, outcome, outcome.toString()).conf();
    ShownConfiguration.Facts facts =
        new ShownConfiguration.Facts(Instant.EPOCH, Instant.EPOCH, JobId.of(1), "22.05.8");
    ClusterConfiguration shown =
        ShownConfiguration.of(conf, ConfigFiles.read(conf), Release.V26_05, facts);
    assertEquals("select/linear", shown.selectType());
    assertEquals("priority/basic", shown.priorityType());
  }

  @Test
  void aConfiguredPluginDirIsShownWhateverIsInstalled(@TempDir Path directory) {
    SlurmConf conf = SampleConf.loaded(directory, SampleConf.SMALL + "PluginDir=/opt/slurm/lib\n");
    ShownConfiguration.Facts facts =
        new ShownConfiguration.Facts(Instant.EPOCH, Instant.EPOCH, JobId.of(1), "22.05.8");
    ClusterConfiguration shown =
        ShownConfiguration.of(conf, ConfigFiles.read(conf), Release.V22_05, facts);
    assertEquals("/opt/slurm/lib", shown.pluginDir());
  }

  /** Debian's builds name /run where the others name its link /var/run. */
  private static String likeTheirs(String ours, String theirs) {
    return theirs.startsWith("/var/run/") ? "/var" + ours : ours;
  }

  private static byte[] recorded(String label, String name) throws IOException {
    String hex = Files.readString(FILES.resolve(label).resolve(name + ".hex"));
    return ByteBufUtil.decodeHexDump(hex.replaceAll("\\s", ""));
  }

  private static ClusterConfiguration decode(byte[] body, Release release) throws WireException {
    return ClusterConfigurationCodec.decode(new WireReader(Unpooled.wrappedBuffer(body)), release);
  }

  private static byte[] encode(ClusterConfiguration value, Release release) throws WireException {
    ByteBuf buffer = Unpooled.buffer();
    ClusterConfigurationCodec.encode(value, new WireWriter(buffer), release);
    return ByteBufUtil.getBytes(buffer);
  }

  private static Map<String, String> differences(
      ClusterConfiguration theirs, ClusterConfiguration ours)
      throws IllegalAccessException, InvocationTargetException {
    Map<String, String> differences = new TreeMap<>();
    for (Method property : ClusterConfiguration.class.getDeclaredMethods()) {
      boolean accessor =
          property.getParameterCount() == 0
              && Modifier.isPublic(property.getModifiers())
              && !Modifier.isStatic(property.getModifiers())
              && !NOT_PROPERTIES.contains(property.getName());
      if (accessor && !Objects.equals(property.invoke(theirs), property.invoke(ours))) {
        differences.put(
            property.getName(), property.invoke(theirs) + " here " + property.invoke(ours));
      }
    }
    return differences;
  }
}
