package baton.shadow.takeover;

import baton.controller.auth.JwtAuthenticator;
import baton.controller.auth.JwtSettings;
import baton.controller.auth.plugin.Authentication;
import baton.controller.clock.TimeSource;
import baton.controller.conf.SlurmConf;
import baton.protocol.auth.Authenticator;
import baton.protocol.error.SlurmError;
import baton.protocol.message.ControlStatusResponse;
import baton.protocol.message.MessageType;
import baton.protocol.net.EventLoops;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.net.server.ServerLimits;
import baton.protocol.net.server.SlurmServer;
import baton.protocol.net.server.UnansweredReports;
import baton.shadow.takeover.host.Heartbeat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Stands where slurm.conf has a backup controller, and answers as slurmctld does there: others are
 * sent on, and an administrator is heard. Thread-safe.
 */
final class BackupResponder implements AutoCloseable {
  private static final Duration DRAIN_WITHIN = Duration.ofSeconds(1);
  private static final int MOST_WISHES = 8;

  /** What an administrator wants. */
  enum Wish {
    /** {@code scontrol takeover}. */
    TAKE_OVER,
    /** {@code scontrol shutdown}. */
    END
  }

  /** A client waits MessageTimeout for an answer; it is to have one before. */
  private static final double SHARE_OF_PATIENCE = 0.6;

  private final int index;
  private final long slurmUser;
  private final Path state;
  private final Duration patience;
  private final UnansweredReports.Search search;
  private final UnansweredReports unanswered = new UnansweredReports();
  private final BlockingQueue<Wish> wishes = new LinkedBlockingQueue<>(MOST_WISHES);
  private final AtomicReference<CompletableFuture<Answer>> takeover = new AtomicReference<>();
  private final EventLoops loops = new EventLoops(1);
  private final Authenticator authenticator;
  private SlurmServer server;
  private boolean closed;

  private BackupResponder(SlurmConf conf, int index, Path state) {
    this.index = index;
    this.slurmUser = conf.slurmUser().uid().value();
    this.state = state;
    this.search =
        new UnansweredReports.Search(
            conf.messageTimeout(), conf.slurmctldTimeout(), conf.controllers().size());
    this.patience =
        Duration.ofMillis((long) (conf.messageTimeout().toMillis() * SHARE_OF_PATIENCE));
    this.authenticator =
        new JwtAuthenticator(JwtSettings.following(() -> conf), TimeSource.system())
            .beside(Authentication.of(conf).authenticator());
  }

  /**
   * Takes the post.
   *
   * @param index which SlurmctldHost it is, from 0
   * @param state where slurmctld leaves its heartbeat
   * @throws IOException if something listens there
   */
  static BackupResponder at(SlurmConf conf, int index, Path state) throws IOException {
    BackupResponder post = new BackupResponder(conf, index, state);
    boolean open = false;
    try {
      InetSocketAddress address =
          new InetSocketAddress(conf.controllers().get(index).address(), conf.slurmctldPort());
      post.server =
          SlurmServer.bind(
              post.loops, address, post.authenticator, ServerLimits.DEFAULT, post::answer);
      open = true;
      return post;
    } finally {
      if (!open) {
        post.close();
      }
    }
  }

  /** The next wish; empty if there is none for so long. */
  Optional<Wish> await(Duration patience) throws InterruptedException {
    return Optional.ofNullable(wishes.poll(patience.toMillis(), TimeUnit.MILLISECONDS));
  }

  /** Answers who asked for the takeover; does nothing if nobody did, or if he has an answer. */
  void answer(SlurmError outcome) {
    CompletableFuture<Answer> asked = takeover.getAndSet(null);
    if (asked != null) {
      asked.complete(Answer.returnCode(outcome));
    }
  }

  private CompletionStage<Answer> answer(Request request) {
    long caller = request.caller().uid().value();
    boolean administrator = caller == 0 || caller == slurmUser;
    if (!unanswered.maySendOn(request, search)) {
      return CompletableFuture.completedStage(Answer.none());
    }
    return administrator && request.type() == MessageType.REQUEST_TAKEOVER
        ? takeOver()
        : CompletableFuture.completedStage(answer(request.type(), administrator));
  }

  /**
   * He is to know whether it failed. What takes longer than he waits is on its way, and all that
   * slurmctld's own backup says is that.
   */
  private CompletionStage<Answer> takeOver() {
    if (Heartbeat.last(state).isEmpty()) {
      return CompletableFuture.completedStage(
          Answer.returnCode(SlurmError.ESLURM_TAKEOVER_NO_HEARTBEAT));
    }
    CompletableFuture<Answer> asked = new CompletableFuture<>();
    if (!takeover.compareAndSet(null, asked)) {
      return CompletableFuture.completedStage(Answer.returnCode(SlurmError.ESLURM_DISABLED));
    }
    SlurmError heard = heard(Wish.TAKE_OVER);
    if (heard != SlurmError.SLURM_SUCCESS) {
      answer(heard);
    }
    return asked.completeOnTimeout(Answer.success(), patience.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Answer answer(MessageType type, boolean administrator) {
    if (type == MessageType.REQUEST_PING) {
      return Answer.success();
    }
    if (type == MessageType.REQUEST_CONTROL_STATUS) {
      return Answer.of(
          MessageType.RESPONSE_CONTROL_STATUS,
          ControlStatusResponse.builder().backupIndex(index).build());
    }
    if (type == MessageType.REQUEST_CONFIG) {
      return Answer.returnCode(SlurmError.ESLURM_IN_STANDBY_USE_BACKUP);
    }
    if (administrator && type == MessageType.REQUEST_CONTROL) {
      return Answer.returnCode(SlurmError.ESLURM_DISABLED); // there is nothing to give up
    }
    return Answer.returnCode(
        administrator && type == MessageType.REQUEST_SHUTDOWN
            ? heard(Wish.END)
            : SlurmError.ESLURM_IN_STANDBY_MODE);
  }

  /** Who asks too often is heard already. */
  private SlurmError heard(Wish wish) {
    return wishes.offer(wish) ? SlurmError.SLURM_SUCCESS : SlurmError.ESLURM_DISABLED;
  }

  /** Leaves it, after what was asked is answered. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    answer(SlurmError.ESLURM_DISABLED);
    if (server != null) {
      server.drain(DRAIN_WITHIN).toCompletableFuture().join();
      server.close();
    }
    authenticator.close();
    loops.close();
  }
}
