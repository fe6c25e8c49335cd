package io.heddle.compiler;

import com.google.common.collect.Sets;
import io.heddle.engine.Engine.Changed;
import io.heddle.framework.plan.Layer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/** The layers that one chassis gains and loses in an update. */
public record LayerChanges(Set<Layer> gained, Set<Layer> lost) {
  static final LayerChanges NONE = new LayerChanges(Set.of(), Set.of());

  /** Collects the changes by chassis from the answers of {@link Placement#ROOTS}. */
  static Map<UUID, LayerChanges> of(List<Changed<?>> answers) {
    var all = new LinkedHashMap<UUID, LayerChanges>();
    Function<UUID, LayerChanges> at =
        chassis ->
            all.computeIfAbsent(chassis, c -> new LayerChanges(new HashSet<>(), new HashSet<>()));
    for (var changed : answers) {
      if (changed.root() instanceof Placement own) {
        var before = layers(changed.before());
        var after = layers(changed.after());
        without(after, before).forEach(one -> at.apply(own.chassis()).gained.add(one));
        without(before, after).forEach(one -> at.apply(own.chassis()).lost.add(one));
      } else if (changed.root() instanceof Placement.OfLayer shared) {
        var before = chassis(changed.before());
        var after = chassis(changed.after());
        without(after, before).forEach(one -> at.apply(one).gained.add(shared.layer()));
        without(before, after).forEach(one -> at.apply(one).lost.add(shared.layer()));
      }
    }
    return all;
  }

  /** Whether the chassis had no plan before. */
  boolean isFirst() {
    return gained.contains(new Layer.Pipeline());
  }

  /** A view of the layers after the update. */
  Set<Layer> appliedTo(Set<Layer> before) {
    return equals(NONE) ? before : Sets.union(Sets.difference(before, lost), gained);
  }

  private static <T> Set<T> without(Set<T> all, Set<T> some) {
    return all.isEmpty() || some.isEmpty() ? all : Sets.difference(all, some);
  }

  private static Set<Layer> layers(Optional<?> answer) {
    return answer.map(found -> ((Placement.Layers) found).layers()).orElse(Set.of());
  }

  private static Set<UUID> chassis(Optional<?> answer) {
    return answer.map(found -> ((Placement.Holders) found).chassis()).orElse(Set.of());
  }
}
