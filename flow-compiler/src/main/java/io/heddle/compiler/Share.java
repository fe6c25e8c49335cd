package io.heddle.compiler;

import com.google.common.collect.Iterables;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.plan.Layer;
import io.heddle.plan.NeededLayers;
import io.heddle.topology.Presence;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The chassis whose plans a {@link Network} compiles: those that the member owns, and those whose
 * plans it has borrowed. All others are foreign. A member compiles a network only for a chassis
 * that needs it, whereas a single controller also compiles the networks that are on no chassis yet.
 */
final class Share implements NeededLayers {
  /** The types of the layers that {@link Presence} gives to chassis. */
  private static final Set<Class<?>> OF_NETWORKS =
      Set.of(
          Layer.Datapath.class,
          Layer.Domain.class,
          Layer.Routers.class,
          Layer.GatewayPort.class,
          Layer.Groups.class,
          Layer.Services.class,
          Layer.RouterServices.class);

  /** The host and tunnel layers of the chassis that are not foreign. */
  private final Relation<Layer, Boolean> hosts =
      new Relation<>(
          "NEEDED_HOSTS",
          new Facts<>(Domain.rows(Chassis.class), chassis -> new HostLayer(this, chassis)),
          pairs -> pairs);

  /** The layers of their networks. */
  private final Relation<Layer, Boolean> networks =
      new Relation<>(
          "NEEDED_NETWORKS",
          Domain.keys(Presence.CHASSIS),
          (layer, network) ->
              marked(
                  layer,
                  Iterables.any(
                      network.related(Presence.CHASSIS, layer),
                      one -> !network.related(hosts, new Layer.Host(one)).isEmpty())));

  private final Query<Boolean> undivided = network -> !this.divided;

  private final Set<UUID> foreign = new HashSet<>();

  /** Chassis that may have become foreign, or ceased to be, since the last update. */
  private final Set<UUID> undecided = new HashSet<>();

  private final Set<UUID> borrowed = new HashSet<>();
  private final Set<UUID> followed;
  private Predicate<String> owned = name -> true;

  /**
   * Whether there are or were other members. It stays set, so queries need not depend on it then.
   */
  private boolean divided;

  /**
   * @param followed a view of the chassis that must not become foreign. The session of a switch
   *     ends later than its ownership, and must never get an incomplete plan
   */
  Share(Set<UUID> followed) {
    this.followed = followed;
  }

  /** Reads something else than rows; {@link #decide} reports its changes. */
  private record HostLayer(Share share, UUID chassis)
      implements Query<Collection<Pair<Layer, Boolean>>> {
    @Override
    public Collection<Pair<Layer, Boolean>> answer(Reads network) {
      if (share.isForeign(chassis) || network.ask(share.undivided)) {
        return marked(new Layer.Host(chassis), !share.isForeign(chassis));
      }
      var layers = new ArrayList<Layer>(List.of(new Layer.Host(chassis)));
      Placement.addTunnels(chassis, network, layers);
      return layers.stream().map(layer -> new Pair<>(layer, true)).toList();
    }
  }

  /** They follow {@link Presence#CHASSIS}. */
  List<Relation<?, ?>> relations() {
    return List.of(hosts, networks);
  }

  @Override
  public boolean includes(Layer layer, Reads network) {
    if (!divided) {
      return network.ask(undivided);
    } else if (layer instanceof Layer.Host || isOfTunnels(layer)) {
      return !network.related(hosts, layer).isEmpty();
    }
    return !OF_NETWORKS.contains(layer.getClass()) || !network.related(networks, layer).isEmpty();
  }

  /** Each of these layers has flows for all chassis, and only {@link Placement} assigns it. */
  private static boolean isOfTunnels(Layer layer) {
    return layer instanceof Layer.Addressed || layer instanceof Layer.OwnTunnels;
  }

  /** Notes that there are other members, just before an update. A foreign chassis implies that. */
  void divide(Consumer<Query<?>> outdated) {
    if (!divided) {
      divided = true;
      outdated.accept(undivided);
    }
  }

  private static List<Pair<Layer, Boolean>> marked(Layer layer, boolean needed) {
    return needed ? List.of(new Pair<>(layer, true)) : List.of();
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
        divide(outdated);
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
