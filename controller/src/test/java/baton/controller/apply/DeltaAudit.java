package baton.controller.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.change.Delta;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.EventTrigger;
import baton.controller.model.Reservation;
import baton.controller.model.collection.OrderedTable;
import baton.controller.model.collection.SortedTable;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Who follows the state lives on deltas: what he has, with what a delta names taken from the state
 * after, must be that state. And he must not be bothered with what did not change.
 */
public final class DeltaAudit {
  private DeltaAudit() {}

  /** Judges what one command said that it changed. */
  public static void check(ClusterState before, Delta delta, ClusterState after) {
    assertEquals(after, follow(before, delta, after), () -> "changed beside " + delta);
    changed(delta.jobs(), before.jobs()::get, after.jobs()::get);
    changed(delta.nodes(), before.nodes()::get, after.nodes()::get);
    changed(delta.partitions(), before.partitions()::get, after.partitions()::get);
    changed(delta.effects(), before.effects()::get, after.effects()::get);
    changed(delta.steps(), before.steps()::get, after.steps()::get);
    changed(delta.crontabs(), before.crontabs()::get, after.crontabs()::get);
    changed(delta.reservations(), before.reservations()::get, after.reservations()::get);
    changed(delta.triggers(), before.triggers()::get, after.triggers()::get);
    changed(delta.dbdMessages(), before.dbdMessages()::get, after.dbdMessages()::get);
    changed(delta.jobCompRecords(), before.jobCompRecords()::get, after.jobCompRecords()::get);
    assertEquals(delta.config(), !before.config().equals(after.config()), "configuration");
    assertEquals(delta.accounting(), !before.accounting().equals(after.accounting()), "accounting");
    // who counts all of it anew may come to the same: that alone is told without need
    assertTrue(delta.usages() || before.usages().equals(after.usages()), "usages");
    assertEquals(delta.machines(), !before.machines().equals(after.machines()), "machines");
    assertEquals(delta.facts(), !counted(before, after).equals(after.facts()), "scalars");
  }

  private static ClusterState follow(ClusterState image, Delta delta, ClusterState from) {
    ClusterState.Builder next =
        image.toBuilder()
            .facts(delta.facts() ? from.facts() : counted(image, from))
            .jobs(taken(image.jobs(), delta.jobs(), from.jobs()))
            .nodes(taken(image.nodes(), delta.nodes(), from.nodes()))
            .partitions(taken(image.partitions(), delta.partitions(), from.partitions()))
            .effects(taken(image.effects(), delta.effects(), from.effects()))
            .steps(taken(image.steps(), delta.steps(), from.steps()))
            .crontabs(taken(image.crontabs(), delta.crontabs(), from.crontabs()))
            .reservations(
                taken(
                    image.reservations(),
                    delta.reservations(),
                    from.reservations(),
                    Reservation::name))
            .triggers(taken(image.triggers(), delta.triggers(), from.triggers(), EventTrigger::id))
            .dbdMessages(taken(image.dbdMessages(), delta.dbdMessages(), from.dbdMessages()))
            .jobCompRecords(
                taken(image.jobCompRecords(), delta.jobCompRecords(), from.jobCompRecords()))
            .accounting(delta.accounting() ? from.accounting() : image.accounting())
            .usages(delta.usages() ? from.usages() : image.usages())
            .machines(delta.machines() ? from.machines() : image.machines());
    return (delta.config() ? next.config(from.config()) : next).build();
  }

  /** What every command changes is no news. */
  private static ClusterFacts counted(ClusterState image, ClusterState from) {
    return image.facts().toBuilder()
        .now(from.facts().now())
        .commandsApplied(from.facts().commandsApplied())
        .build();
  }

  private static <K extends Comparable<? super K>, V> SortedTable<K, V> taken(
      SortedTable<K, V> image, Set<K> keys, SortedTable<K, V> from) {
    SortedTable<K, V> next = image;
    for (K key : keys) {
      next = from.contains(key) ? next.with(key, from.require(key)) : next.without(key);
    }
    return next;
  }

  /** New ones come in the order in which the state has them. */
  private static <K extends Comparable<? super K>, V> OrderedTable<K, V> taken(
      OrderedTable<K, V> image, Set<K> keys, OrderedTable<K, V> from, Function<V, K> keyOf) {
    OrderedTable<K, V> next = image;
    for (K key : keys) {
      next = from.get(key).isPresent() ? next : next.without(key);
    }
    for (V value : from.values()) {
      K key = keyOf.apply(value);
      next = keys.contains(key) ? next.with(key, value) : next;
    }
    return next;
  }

  private static <K, V> void changed(
      Set<K> keys, Function<K, Optional<V>> before, Function<K, Optional<V>> after) {
    keys.forEach(key -> assertNotEquals(before.apply(key), after.apply(key)));
  }
}
