package io.heddle.kubernetes.cluster;

import com.google.common.collect.Sets;
import io.heddle.kubernetes.object.ObjectId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Entries that many objects add to one row of a scope, such as the load balancers of a group. Each
 * key belongs to one object.
 */
public final class SharedEntries {
  public record Entry(Scope scope, String key, String value) {}

  private final Map<ObjectId, Set<Entry>> byObject = new HashMap<>();
  private final Map<Scope, SortedMap<String, String>> byScope = new HashMap<>();
  private final Consumer<Scope> changed;

  /**
   * @param changed is called for each scope with changed entries
   */
  public SharedEntries(Consumer<Scope> changed) {
    this.changed = changed;
  }

  public void replace(ObjectId object, Collection<Entry> entries) {
    var now = Set.copyOf(entries);
    var replaced = now.isEmpty() ? byObject.remove(object) : byObject.put(object, now);
    var before = replaced == null ? Set.<Entry>of() : replaced;
    for (var entry : Sets.difference(before, now)) {
      var left = byScope.get(entry.scope);
      left.remove(entry.key);
      if (left.isEmpty()) {
        byScope.remove(entry.scope);
      }
      changed.accept(entry.scope);
    }
    for (var entry : Sets.difference(now, before)) {
      byScope.computeIfAbsent(entry.scope, scope -> new TreeMap<>()).put(entry.key, entry.value);
      changed.accept(entry.scope);
    }
  }

  public SortedMap<String, String> of(Scope scope) {
    return byScope.getOrDefault(scope, Collections.emptySortedMap());
  }
}
