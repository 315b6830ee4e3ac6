package baton.controller.rules;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Keeps the most recently used values, where each pending job may bring another key. */
public final class LruCache<K, V> {
  private final int capacity;
  private final Map<K, V> values = new LinkedHashMap<>(16, 0.75f, true);

  public LruCache(int capacity) {
    this.capacity = capacity;
  }

  public V get(K key, Supplier<V> create) {
    V value = values.get(key);
    if (value == null) {
      value = create.get();
      values.put(key, value);
      if (values.size() > capacity) {
        values.remove(values.keySet().iterator().next());
      }
    }
    return value;
  }
}
