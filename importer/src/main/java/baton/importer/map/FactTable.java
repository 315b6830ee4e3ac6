package baton.importer.map;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * All that two records have in common, declared once for both directions. Facts are taken and
 * written in the order in which they were added. For one thread while it is filled, then for any.
 *
 * @param <S> the saved record
 * @param <B> its builder
 * @param <M> the model's record
 * @param <N> its builder
 */
final class FactTable<S, B, M, N> {
  private final List<Fact<S, B, M, N, ?>> facts = new ArrayList<>();

  /**
   * One thing that a saved record and a record of the model both tell, each in its own form. Values
   * are compared as the model has them.
   *
   * @param saved reads it from the saved record
   * @param save writes it into a saved record, and nothing else
   * @param known reads it from the model
   * @param know writes it into the model
   * @param <S> the saved record
   * @param <B> its builder
   * @param <M> the model's record
   * @param <N> its builder
   * @param <T> the value
   */
  private record Fact<S, B, M, N, T>(
      Function<? super S, ? extends T> saved,
      BiConsumer<? super B, ? super T> save,
      Function<? super M, ? extends T> known,
      BiConsumer<? super N, ? super T> know) {

    /** Takes it over into the model. */
    void take(S from, N into) {
      know.accept(into, saved.apply(from));
    }

    /**
     * Writes it where the model has come to another value than the saved record gives. What the
     * model cannot tell apart stays as slurmctld wrote it.
     */
    void update(M from, S was, B into) {
      T value = known.apply(from);
      if (!Objects.equals(value, saved.apply(was))) {
        save.accept(into, value);
      }
    }
  }

  /** A fact of the same form on both sides. */
  <T> FactTable<S, B, M, N> add(
      Function<S, T> saved, BiConsumer<B, T> save, Function<M, T> known, BiConsumer<N, T> know) {
    facts.add(new Fact<>(saved, save, known, know));
    return this;
  }

  /** A fact whose saved form is another than the model's. */
  <V, T> FactTable<S, B, M, N> add(
      Conversion<V, T> form,
      Function<S, V> saved,
      BiConsumer<B, V> save,
      Function<M, T> known,
      BiConsumer<N, T> know) {
    facts.add(
        new Fact<S, B, M, N, T>(
            record -> form.read(saved.apply(record)),
            (builder, value) -> save.accept(builder, form.write(value)),
            known,
            know));
    return this;
  }

  /** Takes all facts over into the model. */
  void take(S from, N into) {
    for (Fact<S, B, M, N, ?> fact : facts) {
      fact.take(from, into);
    }
  }

  /**
   * Writes what the model has changed since.
   *
   * @param was the saved record that the model's began as; the defaults for one that is Baton's own
   * @throws Unwritten if some facts could not be written: all others are
   */
  void update(M from, S was, B into) {
    Unwritten unwritten = null;
    for (Fact<S, B, M, N, ?> fact : facts) {
      try {
        fact.update(from, was, into);
      } catch (RuntimeException thrown) {
        unwritten = unwritten == null ? new Unwritten() : unwritten;
        unwritten.addSuppressed(thrown);
      }
    }
    if (unwritten != null) {
      throw unwritten;
    }
  }

  /** Facts that could not be written, with what was thrown for each; the others are written. */
  static final class Unwritten extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      return getSuppressed()[0].toString();
    }
  }
}
