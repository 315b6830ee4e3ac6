package baton.controller.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.membership.ControllerGroup;
import baton.controller.replication.storage.LogMark;
import baton.controller.replication.storage.StoredMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member whose data is damaged comes back as another one, with the state of the others; it never
 * votes for what it was. The controllers are whole but for Slurm: control endpoints, certificates,
 * Ratis' files.
 */
@Order(3)
@Execution(ExecutionMode.CONCURRENT)
final class DamagedMemberTest {
  @TempDir private Path directory;
  private Controllers group;

  @BeforeEach
  void open() {
    group = new Controllers(directory);
  }

  /** What can happen to a directory. */
  enum Damage {
    FLIPPED_LOG("log_", How.FLIPPED),
    CUT_LOG("log_", How.CUT),
    NO_LOG("log_", How.GONE),
    FLIPPED_SNAPSHOTS("snapshot-", How.FLIPPED),
    CUT_SNAPSHOTS("snapshot-", How.CUT),
    FLIPPED_BLOBS("pack-", How.FLIPPED),
    NO_BLOBS("pack-", How.GONE),
    CUT_TERM("raft-meta$", How.CUT),
    NO_TERM("raft-meta$", How.GONE),
    FLIPPED_MEMBERS("raft-meta.conf", How.FLIPPED),
    CUT_MEMBERS("raft-meta.conf", How.CUT),
    FLIPPED_RECORD("member$", How.FLIPPED),
    CUT_RECORD("member$", How.CUT);

    private final String name;
    private final How how;

    /** What happens to a file. */
    private enum How {
      FLIPPED,
      CUT,
      GONE
    }

    Damage(String name, How how) {
      this.name = name;
      this.how = how;
    }

    void apply(Path data) throws IOException {
      List<Path> files;
      try (Stream<Path> all = Files.walk(data)) {
        files =
            all.filter(Files::isRegularFile)
                .filter(file -> !file.toString().contains("/damaged/"))
                .filter(file -> file.getFileName().toString().matches(name + ".*"))
                .toList();
      }
      assertFalse(files.isEmpty(), this + ": there is no such file");
      for (Path file : files) {
        switch (how) {
          case FLIPPED -> flip(file);
          case CUT -> halve(file);
          case GONE -> Files.delete(file);
        }
      }
    }

    private static void flip(Path file) throws IOException {
      byte[] bytes = Files.readAllBytes(file);
      int written = bytes.length;
      while (written > 1 && bytes[written - 1] == 0) {
        written--;
      }
      bytes[written / 2] ^= 4;
      Files.write(file, bytes);
    }

    private static void halve(Path file) throws IOException {
      byte[] bytes = Files.readAllBytes(file);
      int written = bytes.length;
      while (written > 1 && bytes[written - 1] == 0) {
        written--;
      }
      Files.write(file, Arrays.copyOf(bytes, written / 2));
    }
  }

  @AfterEach
  void stop() throws Exception {
    group.stop();
  }

  /** A full disk leaves these files empty: that must not cost a member, let alone all of them. */
  @ParameterizedTest
  @EnumSource(names = {"CUT_TERM", "FLIPPED_MEMBERS", "CUT_MEMBERS"})
  void whatMarkAndLogStillTellIsRestored(Damage damage) throws Exception {
    group.formAndNoteVoters("a", "b", "c");
    group.append();
    group.awaitSame();
    String victim = group.follower();
    String name = group.name(victim);
    group.end(victim);
    damage.apply(group.data(victim));
    group.append();
    group.start(victim);
    group.awaitSame();
    assertEquals(name, group.name(victim), "it is the same member");
    assertVotes(victim);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"CUT_TERM", "FLIPPED_MEMBERS", "CUT_MEMBERS"})
  void itComesBackAsAnotherMemberWithTheSameState(Damage damage) throws Exception {
    group.formAndNoteVoters("a", "b", "c");
    for (int i = 0; i < 30; i++) {
      group.append();
    }
    group.appendBlob();
    group.awaitSame(); // the snapshots name the blob, then
    for (String id : group.ids()) {
      Controllers.get(group.member(id).replicator().takeSnapshot());
    }
    group.append();
    group.awaitSame(); // all have it in their logs, and nowhere else
    String victim = group.leader();
    if (damage.how != Damage.How.CUT) {
      victim = group.follower();
    }
    String name = group.name(victim);
    group.end(victim);
    damage.apply(group.data(victim));
    group.append();
    group.start(victim);
    group.awaitSame();
    assertNotEquals(name, group.name(victim), "it has another name");
    String back = victim;
    group.await(
        "the leader counts it, and not what it was",
        () -> {
          List<String> names = group.names(group.leaderQuietly());
          return names.size() == 3
              && names.contains(group.nameQuietly(back))
              && !names.contains(name);
        });
    Path aside = group.data(victim).resolve("damaged").resolve("1");
    assertTrue(Files.size(aside.resolve("why")) > 20);
    group.append();
    group.awaitSame();
    assertVotes(victim);
  }

  /** The lead can be given to it, so it is a voter whose log is whole. */
  private void assertVotes(String id) throws Exception {
    group.awaitLeads(id);
    group.append();
    group.awaitSame();
  }

  /** One that was behind, and one that lost what it acknowledged, must not go on without it. */
  @Test
  void whoLostItsLogElectsNobodyThatLacksIt() throws Exception {
    group.formAndNoteVoters("a", "b", "c");
    group.append();
    group.awaitSame();
    String behind = group.follower();
    group.end(behind);
    group.append();
    String whole = group.leader();
    String lost =
        group.ids().stream()
            .filter(id -> !id.equals(whole) && !id.equals(behind))
            .findFirst()
            .orElseThrow();
    group.await("both have it", () -> group.count(lost) == group.lines());
    group.end(whole);
    group.end(lost);
    Damage.CUT_LOG.apply(group.data(lost));
    group.start(behind);
    group.start(lost);
    group.member(behind);
    group.await(
        "it waits",
        () ->
            group.saidBy(lost).anyMatch(word -> word.contains("there is no leader at the moment")));
    Thread.sleep(3000);
    assertFalse(group.isLeader(behind), "nobody may lead");
    assertFalse(group.isStarted(lost), "it has no replica that could vote");
    group.start(whole);
    group.awaitSame();
    group.append();
    group.awaitSame();
  }

  /**
   * Each learns of the other's damage only while that runs. One that has ended too early is started
   * again, as systemd would.
   */
  private void awaitBothEnded(String one, String other) throws Exception {
    for (int tenths = 1; !(group.isStarted(one) && group.isStarted(other)); tenths++) {
      assertTrue(tenths < 3000, "they wait for ever");
      Thread.sleep(100);
      if (tenths % 200 == 0 && group.isStarted(one) != group.isStarted(other)) {
        String ended = group.isStarted(one) ? one : other;
        group.refusal(ended);
        group.start(ended);
      }
    }
  }

  @Test
  void aDamagedMajorityRefusesAndChangesNothing() throws Exception {
    group.formAndNoteVoters("a", "b", "c");
    group.append();
    group.awaitSame();
    Map<Path, byte[]> sound = new LinkedHashMap<>();
    for (String id : List.of("a", "b", "c")) {
      group.end(id);
    }
    for (String id : List.of("b", "c")) {
      for (Path log : logs(group.data(id))) {
        sound.put(log, Files.readAllBytes(log));
      }
      Damage.FLIPPED_LOG.apply(group.data(id));
    }
    for (String id : List.of("a", "b", "c")) {
      group.start(id);
    }
    awaitBothEnded("b", "c");
    for (String id : List.of("b", "c")) {
      String text = group.refusal(id);
      assertTrue(text.contains("/log_") && text.contains(" at byte "), text);
      assertTrue(text.contains("Members with damaged data: "), text);
      assertFalse(Files.exists(group.data(id).resolve("damaged")), "nothing was changed");
    }
    for (Map.Entry<Path, byte[]> one : sound.entrySet()) {
      Files.write(one.getKey(), one.getValue());
    }
    group.start("b");
    group.start("c");
    group.awaitSame();
  }

  /** It notes the voters twice a second, and may have ended before it knew of all three. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void whoMissedTheLastChangeOfMembersIsReplaced(int noted) throws Exception {
    group.formAndNoteVoters("a", "b", "c");
    group.append();
    group.awaitSame();
    String victim = group.leader();
    List<String> voters = List.of(victim, group.follower()).subList(0, noted);
    group.end(victim);
    Path data = group.data(victim);
    MemberIdentity.load(data).orElseThrow().withVoters(voters).save(data);
    Damage.FLIPPED_LOG.apply(data);
    group.start(victim);
    group.member(victim);
    group.awaitSame();
    assertVotes(victim);
  }

  @Test
  void oneOfTwoRefuses() throws Exception {
    group.formAndNoteVoters("a", "b");
    group.append();
    group.awaitSame();
    group.end("b");
    Damage.FLIPPED_LOG.apply(group.data("b"));
    group.start("b");
    assertTrue(group.refusal("b").contains("The others do not form a quorum"));
  }

  @Test
  void theOnlyMemberRefuses() throws Exception {
    group.formAndNoteVoters("a");
    group.append();
    group.end("a");
    Damage.FLIPPED_LOG.apply(group.data("a"));
    group.start("a");
    assertTrue(group.refusal("a").contains("only member of its group"));
  }

  @Test
  void aRecordThatIsLostWithoutAListIsAskedFor() throws Exception {
    group.form("a");
    group.end("a");
    Damage.CUT_RECORD.apply(group.data("a"));
    group.forgetList();
    group.start("a");
    assertTrue(group.refusal("a").contains("--id and --peers"));
  }

  /** The moments at which it may die while it is replaced. */
  @Test
  void whoDiesWhileItIsReplacedComesBackAllTheSame() throws Exception {
    group.formAndNoteVoters("a", "b", "c");
    group.append();
    group.awaitSame();
    group.end("c");
    // the data is set aside, the new record is not written
    move(group.data("c"), "elsewhere");
    group.start("c");
    group.awaitSame();
    group.end("c");
    // the new record is written, its replica has never run
    move(group.data("c"), "elsewhere too");
    for (int i = 0; i < 2; i++) {
      OwnAddress.listen(() -> ControllerGroup.enter(group.options("c"), group.trust(), word -> {}))
          .close();
    }
    group.start("c");
    group.append();
    group.awaitSame();
    assertEquals(3, group.names(group.leader()).size());
    assertVotes("c");
  }

  /**
   * Ratis writes {@code raft-meta.conf} anew for each configuration that it applies again, the
   * oldest first.
   */
  @Test
  void whoWasKilledWhileItReadItsLogIsNotDamaged() throws Exception {
    group.formAndNoteVoters("a", "b", "c");
    group.append();
    group.awaitSame();
    String victim = group.leader();
    assertVotes(group.follower()); // a leader's term begins with a configuration
    String name = group.name(victim);
    group.end(victim);
    Path root = logs(group.data(victim)).get(0).getParent().getParent();
    byte[] mark = Files.readAllBytes(root.resolve(LogMark.FILE));
    long latest = configuration(root);
    CountDownLatch killed = new CountDownLatch(1);
    group.start(victim, new Notebook(() -> awaitQuietly(killed)));
    group.await("it applies its log again", () -> configuration(root) < latest);
    Path left = directory.resolve("left");
    copy(root, left);
    killed.countDown();
    group.end(victim);
    Files.move(root, directory.resolve("what it went on to write"));
    Files.move(left, root);
    Files.write(root.resolve(LogMark.FILE), mark); // it is written once a second
    group.start(victim);
    group.awaitSame();
    assertEquals(name, group.name(victim));
    assertFalse(Files.exists(group.data(victim).resolve("damaged")), "its data is good");
  }

  private static long configuration(Path root) {
    try {
      return StoredMetadata.read(root.resolve("current")).configuration();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** As it is now: a file that is being replaced may be gone before it is read. */
  private static void copy(Path from, Path to) throws IOException {
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path one, BasicFileAttributes is)
              throws IOException {
            Files.createDirectories(to.resolve(from.relativize(one).toString()));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path one, BasicFileAttributes is) throws IOException {
            try {
              Files.copy(one, to.resolve(from.relativize(one).toString()));
            } catch (NoSuchFileException gone) {
              return FileVisitResult.CONTINUE;
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path one, IOException failure) throws IOException {
            if (failure instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }
        });
  }

  private static void move(Path data, String name) throws IOException {
    Path group = logs(data).get(0).getParent().getParent();
    Files.move(group, data.resolveSibling(name));
  }

  private static List<Path> logs(Path data) throws IOException {
    try (Stream<Path> all = Files.walk(data)) {
      return all.filter(file -> file.getFileName().toString().startsWith("log_"))
          .filter(file -> !file.toString().contains("/damaged/"))
          .toList();
    }
  }
}
