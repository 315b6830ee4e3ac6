package baton.controller.replication.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.fault.RecordingFaultHandler;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mark that tells of more than is on disk would make a sound log look damaged. */
final class LogMarkWriterTest {
  @TempDir private Path root;
  private final RecordingFaultHandler faults = new RecordingFaultHandler();
  private volatile long flushed;

  @Test
  void entriesThatAreCutOffAreInNoMark() throws IOException {
    Files.createDirectory(root.resolve("current"));
    try (LogMarkWriter keeper = new LogMarkWriter(root, log(), () -> -1, faults)) {
      flushed = 9;
      keeper.appended();
      assertEquals(9, marked());
      keeper.cutting(6);
      assertEquals(5, marked());
      keeper.applying(3);
      keeper.voted();
      assertEquals(5, marked(), "Ratis tells of the old end until it has cut the file");
      flushed = 7;
      keeper.appended();
      assertEquals(7, marked());
      keeper.cutting(7);
      flushed = 8;
      keeper.applying(7);
      assertEquals(8, marked(), "who leads now acknowledges to nobody");
    }
    faults.assertNone();
  }

  /** Who cuts the log holds its lock, and waits for this reconciler's. */
  @Test
  void membersArePutBackWhileTheLogIsCut() throws Exception {
    Path current = Files.createDirectory(root.resolve("current"));
    Files.createFile(current.resolve(StoredMetadata.CONFIGURATION_FILE)); // the disk was full
    ReentrantLock logs = new ReentrantLock();
    CountDownLatch reads = new CountDownLatch(1);
    RaftLog log =
        log(index -> {
          reads.countDown();
          logs.lock();
          try {
            return members(index);
          } finally {
            logs.unlock();
          }
        });
    LogMarkWriter keeper = new LogMarkWriter(root, log, () -> 3, faults);
    ExecutorService threads = Executors.newCachedThreadPool();
    Future<?> cut =
        threads.submit(() -> {
          logs.lock();
          try {
            reads.await();
            keeper.cutting(5);
            return null;
          } finally {
            logs.unlock();
          }
        });
    while (!logs.isLocked()) {
      Thread.sleep(1);
    }
    Future<?> vote =
        threads.submit(() -> {
          keeper.voted();
          return null;
        });
    cut.get(1, TimeUnit.MINUTES);
    vote.get(1, TimeUnit.MINUTES);
    assertEquals(3, StoredMetadata.read(current).configuration());
    threads.shutdownNow();
    keeper.close();
    faults.assertNone();
  }

  private static LogEntryProto members(long index) {
    return LogEntryProto.newBuilder()
        .setTerm(1)
        .setIndex(index)
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder()
                .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("a"))))
        .build();
  }

  private long marked() throws IOException {
    return LogMark.read(root).orElseThrow().index();
  }

  private RaftLog log() {
    return log(index -> {
      throw new UnsupportedOperationException("entry " + index);
    });
  }

  private RaftLog log(LongFunction<LogEntryProto> entries) {
    return (RaftLog)
        Proxy.newProxyInstance(
            RaftLog.class.getClassLoader(),
            new Class<?>[] {RaftLog.class},
            (proxy, method, arguments) -> {
              return switch (method.getName()) {
                case "getFlushIndex" -> flushed;
                case "getStartIndex" -> 0L;
                case "getNextIndex" -> 10L;
                case "get" -> entries.apply((long) arguments[0]);
                default -> throw new UnsupportedOperationException(method.getName());
              };
            });
  }
}
