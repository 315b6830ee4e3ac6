package baton.controller.dispatch.effect;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Passes on the first thing that it is told, and nothing after that. Thread-safe. */
public final class SingleOutcome<T> implements Consumer<T> {
  private final AtomicReference<Consumer<T>> told;

  public SingleOutcome(Consumer<T> told) {
    this.told = new AtomicReference<>(told);
  }

  @Override
  public void accept(T outcome) {
    Consumer<T> first = told.getAndSet(null);
    if (first != null) {
      first.accept(outcome);
    }
  }
}
