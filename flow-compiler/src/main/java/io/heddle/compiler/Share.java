package io.heddle.compiler;

import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.plan.Emission;
import io.heddle.plan.Layer;
import io.heddle.topology.Presence;
import io.heddle.v1.Chassis;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The chassis whose plans a {@link Network} compiles: those that the member owns, and those whose
 * plans it has borrowed. All others are foreign, and so are the layers that only they need.
 */
final class Share {
  private final Set<UUID> foreign = new HashSet<>();

  /** Chassis that may have become foreign, or ceased to be, since the last update. */
  private final Set<UUID> undecided = new HashSet<>();

  private final Set<UUID> borrowed = new HashSet<>();
  private final Set<UUID> followed;
  private Predicate<String> owned = name -> true;

  /**
   * @param followed a view of the chassis that must not become foreign. The session of a switch
   *     ends later than its ownership, and must never get an incomplete plan
   */
  Share(Set<UUID> followed) {
    this.followed = followed;
  }

  /** The only query that reads something else than rows; {@link #decide} reports its changes. */
  private record HostLayer(Share share, UUID chassis)
      implements Query<Collection<Pair<Layer, Boolean>>> {
    @Override
    public Collection<Pair<Layer, Boolean>> answer(Reads network) {
      return marked(new Layer.Host(chassis), share.isForeign(chassis));
    }
  }

  /** Creates the parts of {@link Emission#FOREIGN}, which follow {@link Presence#CHASSIS}. */
  List<Relation<?, ?>> relations() {
    var facts = new Facts<>(Domain.rows(Chassis.class), chassis -> new HostLayer(this, chassis));
    var hosts =
        Emission.FOREIGN.part(new Relation<Layer, Boolean>("FOREIGN_HOSTS", facts, pairs -> pairs));
    var networks =
        new Relation<Layer, Boolean>(
            "FOREIGN_NETWORKS",
            Domain.keys(Presence.CHASSIS),
            (layer, network) ->
                marked(
                    layer,
                    network.related(Presence.CHASSIS, layer).stream()
                        .noneMatch(one -> network.related(hosts, new Layer.Host(one)).isEmpty())));
    return List.of(hosts, Emission.FOREIGN.part(networks));
  }

  private static List<Pair<Layer, Boolean>> marked(Layer layer, boolean foreign) {
    return foreign ? List.of(new Pair<>(layer, true)) : List.of();
  }

  /** Whether the chassis was foreign in the last update. A chassis without a row is not. */
  boolean isForeign(UUID chassis) {
    return foreign.contains(chassis);
  }

  /** Sets the names of the member's own chassis, for the next update. */
  void own(Predicate<String> names, Snapshot current) {
    owned = names;
    undecided.addAll(current.rows(Chassis.class).keySet());
  }

  /** Adds chassis for the next update; returns whether any of them is foreign now. */
  boolean borrow(Collection<UUID> chassis) {
    borrowed.addAll(chassis);
    return undecide(chassis.stream().filter(foreign::contains).toList());
  }

  /** Ends all loans; returns whether the next update drops a plan. */
  boolean endLoans(Snapshot current) {
    borrowed.clear();
    return undecide(
        current.rows(Chassis.class).keySet().stream()
            .filter(chassis -> !isForeign(chassis) && shouldBeForeign(chassis, current))
            .toList());
  }

  private boolean undecide(List<UUID> chassis) {
    undecided.addAll(chassis);
    return !chassis.isEmpty();
  }

  /**
   * Begins an update.
   *
   * @param outdated gets the queries that have another answer now
   */
  void decide(Snapshot next, Collection<Change> changes, Consumer<Query<?>> outdated) {
    for (var change : changes) {
      if (change.kind().type() == Chassis.class) {
        undecided.add(change.uuid());
      }
    }
    for (var chassis : undecided) {
      if (shouldBeForeign(chassis, next) ? foreign.add(chassis) : foreign.remove(chassis)) {
        outdated.accept(new HostLayer(this, chassis));
      }
    }
    undecided.clear();
  }

  private boolean shouldBeForeign(UUID chassis, Snapshot snapshot) {
    return !borrowed.contains(chassis)
        && !followed.contains(chassis)
        && snapshot
            .get(Chassis.class, chassis)
            .filter(row -> !owned.test(row.getName()))
            .isPresent();
  }
}
