package io.heddle.framework.pipeline;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Underlay;
import io.heddle.framework.topology.Underlay.Encapsulations;
import io.heddle.framework.topology.UserspaceDatapath;
import io.heddle.model.host.TransportZones;
import io.heddle.runtime.Threshold;
import io.heddle.v1.Chassis;
import io.heddle.v1.SharedTunnel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The chassis for whose tunnels a chassis has flows. Two chassis are peers if they share a domain,
 * or if one of them is a hub, and their {@link TransportZones} allow it. Packets from other chassis
 * are dropped like those from unknown addresses.
 *
 * <p>The chassis of large domains count as one peer, because their pairs would be too many.
 */
public final class TunnelPeers {
  /**
   * The chassis with the least keys that are hubs, so that probes test a host before it has ports.
   */
  public static final int FIRST_HUBS = 3;

  /** The most chassis of a domain that are single peers. */
  public static final int SMALL_DOMAIN = 64;

  /** Further hubs, as keys. */
  public static final Relation<UUID, UUID> HUBS = Relation.union("HUBS");

  private static final Domain.Once ALL = new Domain.Once();

  /** Equal sets are one object, because they are compared for each pair of peers. */
  private static final Interner<Set<Layer>> TUNNEL_SETS = Interners.newWeakInterner();

  private TunnelPeers() {}

  /**
   * One end of tunnels.
   *
   * @param tunnels its layers of tunnels
   */
  public record End(UUID chassis, boolean hub, Set<Layer> tunnels) {
    /** Whether the transport zones allow tunnels between both. */
    public boolean reaches(End other) {
      return zones(tunnels).reach(zones(other.tunnels));
    }
  }

  private static TransportZones zones(Set<Layer> tunnels) {
    for (var layer : tunnels) {
      if (layer instanceof Layer.InZones in) {
        return in.zones();
      }
    }
    return TransportZones.NONE;
  }

  /** Other settings of a chassis change more often, and concern no tunnel. */
  public record ZonesOf(UUID chassis) implements Query<TransportZones> {
    @Override
    public TransportZones answer(Reads network) {
      return TransportZones.of(chassis, network);
    }
  }

  public record EndOf(UUID chassis) implements Query<End> {
    @Override
    public End answer(Reads network) {
      return new End(chassis, isHub(network), TUNNEL_SETS.intern(tunnels(network)));
    }

    private boolean isHub(Reads network) {
      return network.ask(new FirstKeys()).contains(network.ask(new ChassisKey(chassis)))
          || !network.related(HUBS, chassis).isEmpty()
          || network.ask(new Remotes.SpeaksOvn(chassis))
          // Trials probe all tunnels of these two kinds before any port needs them.
          || UserspaceDatapath.isUsedBy(chassis, network)
          || !network.index(SharedTunnel.class, "chassis", chassis.toString()).isEmpty();
    }

    private Set<Layer> tunnels(Reads network) {
      if (network.ask(new Underlay.ClearText(chassis)).isPresent()) {
        return Set.of();
      }
      var tunnels = new ArrayList<>(Underlay.ownLayers(chassis, network));
      network
          .ask(new Encapsulations(chassis))
          .forEach(type -> tunnels.add(new Layer.Tunnels(type)));
      network.ask(new Underlay.WaysTo(chassis)).forEach(way -> tunnels.add(way.layer()));
      tunnels.addAll(addressed(tunnels, chassis, network));
      var zones = network.ask(new ZonesOf(chassis));
      if (!zones.equals(TransportZones.NONE)) {
        tunnels.add(new Layer.InZones(zones));
      }
      return ImmutableSet.copyOf(tunnels);
    }
  }

  private static final Relation<Domain.Once, Integer> KEYS =
      Relation.inOrder(
          new Relation<Domain.Once, Integer>(
              "CHASSIS_KEYS",
              Chassis.class,
              (uuid, network) ->
                  Remotes.isRemote(uuid, network)
                      ? List.of()
                      : List.of(new Pair<>(ALL, network.ask(new ChassisKey(uuid))))));

  private record FirstKeys() implements Query<List<Integer>> {
    @Override
    public List<Integer> answer(Reads network) {
      return network.related(KEYS, ALL).stream().limit(FIRST_HUBS).toList();
    }
  }

  private static final Facts<UUID, End> ENDS = new Facts<>(Domain.rows(Chassis.class), EndOf::new);

  private static final Relation<Domain.Once, Set<Layer>> KINDS =
      new Relation<>("KINDS_OF_ENDS", ENDS, (End end) -> List.of(new Pair<>(ALL, end.tunnels)));

  private static final Relation<Domain.Once, TransportZones> ZONES =
      new Relation<>(
          "ZONES_OF_ENDS", ENDS, (End end) -> List.of(new Pair<>(ALL, zones(end.tunnels))));

  private static final Relation<Domain.Once, End> HUB_ENDS =
      new Relation<>(
          "HUB_ENDS", ENDS, (End end) -> end.hub ? List.of(new Pair<>(ALL, end)) : List.of());

  private static final Relation<UUID, End> OTHER_ENDS =
      new Relation<>(
          "OTHER_ENDS",
          ENDS,
          (End end) -> end.hub ? List.of() : List.of(new Pair<>(end.chassis, end)));

  private static final Relation<UUID, Layer> DOMAINS =
      Relation.derived(
          "DOMAINS_OF_CHASSIS",
          Derivation.each(
              Presence.CHASSIS,
              (layer, chassis) ->
                  layer instanceof Layer.Domain ? List.of(new Pair<>(chassis, layer)) : List.of()));

  private static final Relation<Layer, End> IN_DOMAIN =
      Relation.derived("ENDS_IN_DOMAINS", Derivation.join(DOMAINS, OTHER_ENDS, Pair::new));

  private static final Relation<Layer, Layer> LARGE =
      new Relation<>(
          "LARGE_DOMAINS",
          Domain.keys(IN_DOMAIN),
          (domain, network) ->
              network.related(IN_DOMAIN, domain).size() > Threshold.SMALL_DOMAIN.of(SMALL_DOMAIN)
                  ? List.of(new Pair<>(domain, domain))
                  : List.of());

  private static final Relation<UUID, Boolean> IN_LARGE =
      Relation.derived(
          "CHASSIS_IN_LARGE_DOMAINS",
          Derivation.join(LARGE, IN_DOMAIN, (domain, end) -> new Pair<>(end.chassis, true)));

  private static final Relation<Layer, Optional<UUID>> PEERS_IN =
      new Relation<>(
          "PEERS_IN_DOMAINS",
          Domain.keys(IN_DOMAIN),
          (domain, network) -> {
            var ends = network.related(IN_DOMAIN, domain);
            return ends.size() > Threshold.SMALL_DOMAIN.of(SMALL_DOMAIN)
                ? List.of(new Pair<>(domain, Optional.empty()))
                : ends.stream()
                    .map(end -> new Pair<>(domain, asPeer(end.chassis, network)))
                    .toList();
          });

  private static final Relation<Domain.Once, Optional<UUID>> PEERS =
      new Relation<>(
          "PEERS_OF_HUBS",
          Domain.keys(OTHER_ENDS),
          (chassis, network) -> List.of(new Pair<>(ALL, asPeer(chassis, network))));

  /** The chassis that need each layer {@link Layer.Peer}. */
  public static final Relation<Layer, UUID> CHASSIS =
      Relation.derived(
          "CHASSIS_WITH_PEERS",
          Derivation.join(PEERS_IN, IN_DOMAIN, TunnelPeers::holding),
          Derivation.join(PEERS, HUB_ENDS, TunnelPeers::holding));

  /** They follow those of {@link Presence}. */
  public static final List<Relation<?, ?>> RELATIONS =
      List.of(
          HUBS,
          KEYS,
          KINDS,
          ZONES,
          HUB_ENDS,
          OTHER_ENDS,
          DOMAINS,
          IN_DOMAIN,
          LARGE,
          IN_LARGE,
          PEERS_IN,
          PEERS,
          CHASSIS);

  /**
   * Emits a flow of the tunnel to a chassis, for those of its peers that have a layer of tunnels.
   */
  public static void emit(UUID to, Layer tunnels, Flow flow, Reads network, Emission.Sink out) {
    var end = network.ask(new EndOf(to));
    var zones = zones(end.tunnels);
    if (end.hub && network.related(ZONES, ALL).stream().allMatch(zones::reach)) {
      out.flow(tunnels, flow);
      return;
    }
    for (var kind : network.related(KINDS, ALL)) {
      if (kind.contains(tunnels) && zones.reach(zones(kind))) {
        out.flow(end.hub ? new Layer.Ends(kind) : new Layer.Peer(asPeer(to, network), kind), flow);
      }
    }
  }

  /** The name of a chassis in {@link Layer.Peer}. */
  public static Optional<UUID> asPeer(UUID chassis, Reads network) {
    return network.related(IN_LARGE, chassis).isEmpty() ? Optional.of(chassis) : Optional.empty();
  }

  /** The parts of some layers for the IP version of a chassis' tunnels. */
  public static List<Layer> addressed(
      Collection<? extends Layer> layers, UUID chassis, Reads network) {
    var own = network.ask(new Underlay.Addresses(chassis));
    return own.isEmpty()
        ? List.of()
        : layers.stream().<Layer>map(by -> new Layer.Addressed(by, Family.of(own.get(0)))).toList();
  }

  private static Pair<Layer, UUID> holding(Optional<UUID> peer, End holder) {
    return new Pair<>(new Layer.Peer(peer, holder.tunnels), holder.chassis);
  }
}
