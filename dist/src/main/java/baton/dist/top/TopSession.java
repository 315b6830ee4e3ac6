package baton.dist.top;

import baton.controller.web.cluster.ClusterSummary;
import baton.dist.client.ApiFailure;
import baton.dist.console.Signals;
import baton.dist.top.TopModel.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Runs {@code baton top}. One thread owns the model and draws it. Keys and requests have threads of
 * their own, so the keys work while no controller answers.
 */
final class TopSession {
  private static final int MOST_EVENTS = 256;

  private final FullScreen screen;
  private final TopApi api;
  private final Duration interval;
  private final BlockingQueue<Function<TopModel, Step>> events =
      new LinkedBlockingQueue<>(MOST_EVENTS);
  private final Semaphore refreshNow = new Semaphore(0);
  private volatile Query wanted;

  @FunctionalInterface
  private interface Work {
    void run() throws InterruptedException;
  }

  TopSession(FullScreen screen, TopApi api, Duration interval) {
    this.screen = screen;
    this.api = api;
    this.interval = interval;
  }

  /** Returns when the user quits. */
  void run(TopModel first) throws InterruptedException {
    TopModel model = first;
    wanted = model.query();
    screen.enter();
    // A full queue ends in a new drawing anyway.
    Signals.on("WINCH", () -> events.offer(Step::to));
    start("keys", this::readKeys);
    start("refresh", this::refresh);
    while (true) {
      if (events.isEmpty()) {
        model = model.resized(screen.viewport());
        screen.draw(Screen.of(model), model.viewport());
      }
      Step step = events.take().apply(model);
      if (step.quits()) {
        return;
      }
      model = step.model();
      step.confirmed().ifPresent(action -> start("action", () -> perform(action)));
      if (!model.query().equals(wanted)) {
        wanted = model.query();
        refreshNow.release();
      }
    }
  }

  private void readKeys() throws InterruptedException {
    Keyboard keyboard = screen.keyboard();
    Key key = Key.OTHER;
    while (key != Key.QUIT) {
      Key pressed = next(keyboard);
      events.put(model -> model.press(pressed));
      key = pressed;
    }
  }

  private static Key next(Keyboard keyboard) {
    try {
      return keyboard.next();
    } catch (IOException hungUp) {
      return Key.QUIT;
    }
  }

  private void refresh() throws InterruptedException {
    while (true) {
      refreshNow.drainPermits();
      Query query = wanted;
      try {
        Content content = api.content(query);
        ClusterSummary cluster = api.cluster();
        change(model -> model.answered(query.view(), cluster, content));
      } catch (ApiFailure failure) {
        change(model -> model.unanswered(TopApi.oneLine(failure)));
      }
      var _ = refreshNow.tryAcquire(interval.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void perform(Action action) throws InterruptedException {
    String outcome = api.perform(action);
    change(model -> model.saying(outcome));
    refreshNow.release();
  }

  private void change(UnaryOperator<TopModel> change) throws InterruptedException {
    events.put(change.andThen(Step::to));
  }

  /** A bug in the thread ends the program, instead of freezing what it shows. */
  private void start(String name, Work work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
              }
            },
            name);
    thread.setUncaughtExceptionHandler((failed, bug) ->
        events.add(model -> {
          throw new IllegalStateException("thread " + name + " failed", bug);
        }));
    thread.setDaemon(true);
    thread.start();
  }
}
