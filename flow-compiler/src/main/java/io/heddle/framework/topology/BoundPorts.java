package io.heddle.framework.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Topology.Behind;
import io.heddle.framework.topology.Topology.ChassisKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.host.AdditionalClaim;
import io.heddle.model.host.PortClaims;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Queries about the chassis and interfaces that switch ports are bound to. */
public final class BoundPorts {
  private BoundPorts() {}

  /**
   * The interface that a port is bound to.
   *
   * @param seenMac MAC address from which the VM sends, if it is known not to be one of the port's;
   *     otherwise empty
   * @param zone the interface's connection tracking zone; 0 if it has none
   * @param moved whether the VM has come from another host
   * @param waiting see {@link AdditionalClaim}
   * @param barred see {@link AdditionalClaim}
   */
  public record Binding(
      UUID chassis,
      int chassisKey,
      int ofport,
      String seenMac,
      int zone,
      boolean moved,
      boolean waiting,
      boolean barred) {}

  /** The part of a switch on one chassis. */
  public record Site(UUID logicalSwitch, UUID chassis) {}

  /**
   * A port that can send and receive: it exists, is enabled and is bound.
   *
   * @param others its interfaces on further chassis; see {@link AdditionalClaim}
   */
  public record Placed(Port port, Binding binding, List<Binding> others) {
    /** The port at each of its interfaces. */
    public List<Placed> each() {
      return others.isEmpty()
          ? List.of(this)
          : Stream.concat(Stream.of(binding), others.stream())
              .map(one -> new Placed(port, one, List.of()))
              .toList();
    }

    /** The layers for flows that each chassis with an interface of the port needs. */
    public List<Layer> hosts() {
      return others.isEmpty()
          ? List.of(new Layer.Host(binding.chassis()))
          : each().stream().<Layer>map(one -> new Layer.Host(one.binding.chassis())).toList();
    }
  }

  /**
   * Where a port is bound, if anywhere.
   *
   * @param contested the port, if further interfaces claim it
   */
  public record Whereabouts(Optional<Placed> placed, Optional<UUID> contested) {
    private static final Whereabouts NOWHERE = new Whereabouts(Optional.empty(), Optional.empty());
  }

  public record WhereaboutsOf(UUID port) implements Query<Whereabouts> {
    @Override
    public Whereabouts answer(Reads network) {
      var row = network.ask(new PortOf(port)).orElseThrow();
      if (!bound(row.behind())) {
        return Whereabouts.NOWHERE;
      }
      var claims = PortClaims.of(row.name(), row.carrier(), row.requested(), network);
      var holder = claims.holder();
      if (holder.isEmpty() && !claims.contested()) {
        return Whereabouts.NOWHERE;
      }
      var placed =
          holder.flatMap(claim -> placed(row, claim.as(PortBinding.class), claims, network));
      boolean contested =
          claims.contested() || placed.filter(at -> !at.others().isEmpty()).isPresent();
      return new Whereabouts(placed, contested ? Optional.of(port) : Optional.empty());
    }

    /** Whether an interface of one chassis can have the port. */
    private static boolean bound(Behind behind) {
      return switch (behind) {
        case NETWORK, LOCAL, MACHINE, VIRTUAL -> false;
        case VM, ROUTER, SWITCH -> true;
      };
    }

    private static Optional<Placed> placed(
        Port port, PortBinding claim, PortClaims all, Reads network) {
      boolean untagged = !port.carrier().equals(port.name()) && port.tag() == 0;
      if (!port.enabled() || port.behind() != Behind.VM || untagged) {
        return Optional.empty();
      }
      var claims =
          all.accepted().size() < 2 && port.carrier().equals(port.name())
              ? List.<AdditionalClaim>of()
              : AdditionalClaim.of(port.name(), port.carrier(), port.requested(), network);
      var others =
          claims.isEmpty()
              ? List.<Binding>of()
              : claims.stream()
                  .map(other -> binding(other.claim(), other.waiting(), other.barred(), network))
                  .toList();
      return Optional.of(new Placed(port, binding(claim, false, false, network), others));
    }

    private static Binding binding(
        PortBinding claim, boolean waiting, boolean barred, Reads network) {
      var chassis = UUID.fromString(claim.getChassis());
      int key = network.ask(new ChassisKey(chassis));
      return new Binding(
          chassis,
          key,
          claim.getOfport(),
          claim.getSeenMac(),
          claim.getCtZone(),
          claim.getMoved(),
          waiting,
          barred);
    }
  }

  public static final Facts<UUID, Whereabouts> WHEREABOUTS =
      new Facts<>(Domain.rows(LogicalSwitchPort.class), WhereaboutsOf::new);

  /** Ports that further interfaces claim besides the one that has them. */
  public static final Domain<UUID> CONTESTED_PORTS = Domain.of(WHEREABOUTS, Whereabouts::contested);

  /** Placed ports of a switch. */
  private static final Relation<UUID, UUID> PLACED_IN =
      ofPlacedPorts(
          "PLACED_IN", p -> List.of(new Pair<>(p.port().logicalSwitch(), p.port().uuid())));

  /** Placed ports of a switch on a chassis. */
  public static final Relation<Site, UUID> PORTS_AT =
      ofInterfaces("PORTS_AT", p -> List.of(new Pair<>(site(p), p.port().uuid())));

  /** Placed ports of a switch on a chassis that accept frames for unknown addresses. */
  public static final Relation<Site, UUID> UNKNOWN_PORTS_AT =
      ofInterfaces(
          "UNKNOWN_PORTS_AT",
          p -> p.port().unknown() ? List.of(new Pair<>(site(p), p.port().uuid())) : List.of());

  /** Chassis with placed ports of a switch. */
  public static final Relation<UUID, UUID> CHASSIS_OF =
      ofInterfaces(
          "CHASSIS_OF", p -> List.of(new Pair<>(p.port().logicalSwitch(), p.binding().chassis())));

  /** Chassis with ports of a switch that accept frames for unknown addresses. */
  public static final Relation<UUID, UUID> UNKNOWN_CHASSIS_OF =
      ofInterfaces(
          "UNKNOWN_CHASSIS_OF",
          p ->
              p.port().unknown()
                  ? List.of(new Pair<>(p.port().logicalSwitch(), p.binding().chassis()))
                  : List.of());

  /** Switches with placed ports on a chassis. */
  public static final Relation<UUID, UUID> SWITCHES_OF =
      ofInterfaces(
          "SWITCHES_OF", p -> List.of(new Pair<>(p.binding().chassis(), p.port().logicalSwitch())));

  /** Each after those that it reads. */
  static final List<Relation<?, ?>> RELATIONS =
      List.of(PORTS_AT, UNKNOWN_PORTS_AT, CHASSIS_OF, UNKNOWN_CHASSIS_OF, SWITCHES_OF);

  /** Some of the placed ports. */
  public static Domain<UUID> placed(Predicate<Port> are) {
    return Domain.of(
        WHEREABOUTS, port -> port.placed().map(Placed::port).filter(are).map(Port::uuid));
  }

  /** The placed ports of some switches. */
  public static Domain<UUID> placedIn(Domain<UUID> switches) {
    return Domain.under(switches, PLACED_IN);
  }

  private static Site site(Placed placed) {
    return new Site(placed.port().logicalSwitch(), placed.binding().chassis());
  }

  /** Derives pairs from each interface of each placed port. */
  static <K, V> Relation<K, V> ofInterfaces(
      String name, Function<Placed, Collection<Pair<K, V>>> pairs) {
    return ofPlacedPorts(
        name,
        port ->
            port.others().isEmpty()
                ? pairs.apply(port)
                : port.each().stream().flatMap(one -> pairs.apply(one).stream()).toList());
  }

  private static <K, V> Relation<K, V> ofPlacedPorts(
      String name, Function<Placed, Collection<Pair<K, V>>> pairs) {
    return new Relation<>(
        name,
        WHEREABOUTS,
        (Whereabouts port) ->
            port.placed().isEmpty() ? List.of() : pairs.apply(port.placed().get()));
  }
}
