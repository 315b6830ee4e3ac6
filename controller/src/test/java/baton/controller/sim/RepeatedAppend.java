package baton.controller.sim;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A follower queues what comes while its log is being synced, and votes by its log without that. An
 * entry with the index of one in the queue is taken for a repeat, also when it is another leader's:
 * it is dropped and acknowledged. So does Ratis 3.3.0 where appends are composed.
 */
final class RepeatedAppend implements Plant {
  private static final long NOTHING = -1;

  @Override
  public Disk disk(Chance chance) {
    return new Disk() {
      private final Deque<Entry> queue = new ArrayDeque<>();

      // the last entry of a leader's that is being written
      private long inHand = NOTHING;

      private void forget() {
        queue.clear();
        inHand = NOTHING;
      }

      @Override
      long open() {
        forget();
        return super.open();
      }

      @Override
      void take(Entry entry) {
        if (inHand == NOTHING) {
          super.take(entry);
          inHand = entry.index();
        } else if (queue.isEmpty() || entry.index() > queue.getLast().index()) {
          queue.add(entry);
        }
      }

      @Override
      void synced(long index) {
        super.synced(index);
        if (index < inHand) {
          return;
        }
        inHand = NOTHING;
        while (!queue.isEmpty()) {
          Entry entry = queue.remove();
          if (entry.index() == lastIndex() + 1) {
            append(entry);
            inHand = entry.index();
          }
        }
      }

      @Override
      void install(Snapshot given) {
        forget();
        super.install(given);
      }
    };
  }
}
