package baton.controller.dispatch.dbd;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** What was changed in slurmdbd and is not read yet, and who waits for it. Thread-safe. */
final class UnreadChanges {
  /** Null if no quick read is due. */
  private ChangedRecords named;

  private boolean all;
  private final List<CompletableFuture<Void>> awaitNamed = new ArrayList<>();
  private final List<CompletableFuture<Void>> awaitAll = new ArrayList<>();

  /** What a read that begins now is to find, and who is told at its end. */
  record Taken(ChangedRecords named, List<CompletableFuture<Void>> waiting) {
    void done() {
      waiting.forEach(one -> one.complete(null));
    }
  }

  /**
   * @param changes what each update of a push names; empty where anything may have changed
   * @param counted completed by the read that finds them
   */
  synchronized void add(List<Optional<ChangedRecords>> changes, CompletableFuture<Void> counted) {
    boolean isNamed = !changes.isEmpty();
    for (Optional<ChangedRecords> changed : changes) {
      isNamed &= changed.isPresent() && add(changed.get());
    }
    all |= !isNamed;
    List<CompletableFuture<Void>> waiting = isNamed ? awaitNamed : awaitAll;
    waiting.removeIf(CompletableFuture::isDone);
    waiting.add(counted);
  }

  /** False if these are too many, and are left to a full read. */
  synchronized boolean add(ChangedRecords changed) {
    ChangedRecords both = named == null ? changed : named.plus(changed);
    if (both.areMany()) {
      all = true;
      return false;
    }
    named = both;
    return true;
  }

  synchronized void addAll() {
    all = true;
  }

  synchronized boolean hasNamed() {
    return named != null;
  }

  synchronized boolean needsAll() {
    return all;
  }

  synchronized Taken takeNamed() {
    Taken taken = new Taken(named == null ? ChangedRecords.NONE : named, List.copyOf(awaitNamed));
    named = null;
    awaitNamed.clear();
    return taken;
  }

  synchronized Taken takeAll() {
    Taken taken = new Taken(ChangedRecords.NONE, List.copyOf(awaitAll));
    all = false;
    awaitAll.clear();
    return taken;
  }
}
