package io.heddle.framework.pipeline;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.allocation.AddressClaims;
import io.heddle.model.gateway.AnnouncedAddresses;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.ReservingPorts;
import io.heddle.model.gateway.RouterClaims;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressPairs;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decides conflicts between switches that have the same physical network and VLAN, as Incus and
 * CloudStack give one to each router. The oldest claim wins, as within a switch ({@link
 * ProviderAddresses}). A claim is no older than its switch's connection to that network. This class
 * reads only rows and its own relations, so the compiler and the handlers agree.
 *
 * <p>Some clients share addresses across such switches on purpose, so these claim nothing:
 *
 * <ul>
 *   <li>Addresses outside the networks of the router's port. Routes decide about them, as for
 *       Incus' anycast.
 *   <li>Gateway routers whose link lists only a MAC address. Those of ovn-kubernetes have the
 *       addresses of their node, and the same masquerade address on all nodes.
 * </ul>
 */
public final class SharedNetworks {
  /** A broadcast domain; the VLAN is 0 for untagged frames. */
  private record Segment(String network, int vlan) {}

  private record Connection(Segment segment, long since) {}

  private record Key(Segment segment, Address address) {}

  /**
   * @param port a VM's port, or the one that leads to the router
   * @param router empty for a VM
   * @param service whether the address is a VIP
   */
  private record Contender(
      long since, UUID port, UUID in, Optional<UUID> router, boolean service) {}

  private static final Comparator<Contender> OLDEST_FIRST =
      Comparator.comparingLong(Contender::since).thenComparing(Contender::port);

  private static final Domain<UUID> UPLINKS =
      Domain.rows(LogicalSwitchPort.class, ProviderPort::is);

  private static final Relation<Segment, UUID> SWITCHES =
      new Relation<>(
          "SWITCHES_OF_SEGMENTS",
          UPLINKS,
          (uplink, rows) -> {
            var in = switchOf(uplink, rows);
            return rows.ask(new ConnectionOf(in)).stream()
                .map(connection -> new Pair<>(connection.segment(), in))
                .toList();
          });

  /** The switches that share their segment with another one. */
  private static final Relation<String, Connection> SHARING =
      new Relation<>(
          "SWITCHES_IN_SHARED_SEGMENTS",
          UPLINKS,
          (uplink, rows) -> {
            var in = switchOf(uplink, rows);
            return rows.ask(new ConnectionOf(in)).stream()
                .filter(connection -> rows.ask(new IsShared(connection.segment())))
                .map(connection -> new Pair<>(in.toString(), connection))
                .toList();
          });

  private static final Relation<Key, Contender> OF_VMS =
      new Relation<>("VMS_IN_SHARED_SEGMENTS", Domain.portsOf(SHARING), SharedNetworks::ofVm);

  public static final List<Relation<?, ?>> RELATIONS = List.of(SWITCHES, SHARING, OF_VMS);

  private SharedNetworks() {}

  /** Returns the port in another switch that has an older claim to a port's IP or MAC address. */
  public static Optional<UUID> rival(UUID port, UUID in, Address address, Reads rows) {
    var connection = connection(in, rows);
    if (connection.isEmpty() || isOfNode(port, rows)) {
      return Optional.empty();
    }
    var key = new Key(connection.get().segment(), address);
    var vms = rows.related(OF_VMS, key);
    var routed =
        routers(address, rows)
            .flatMap(router -> rows.ask(new SwitchesOf(router, key.segment())).stream())
            .distinct()
            .toList();
    if (Stream.concat(routed.stream(), vms.stream().map(Contender::in)).allMatch(in::equals)) {
      return Optional.empty();
    }
    var all =
        Stream.concat(vms.stream(), routed.stream().flatMap(one -> ofRouters(one, address, rows)))
            .sorted(OLDEST_FIRST)
            .toList();
    return all.stream()
        .filter(own -> own.port().equals(port))
        .findFirst()
        .flatMap(
            own ->
                all.stream()
                    .takeWhile(other -> !other.equals(own))
                    .filter(other -> !other.in().equals(in) && !mayShare(own, other, address, rows))
                    .findFirst())
        .map(Contender::port);
  }

  /** The exceptions that also hold within a switch, and the ports of one router. */
  private static boolean mayShare(Contender own, Contender older, Address address, Reads rows) {
    if (own.router().isEmpty()) {
      return older.router().isEmpty() && isUnknown(own, rows) && isUnknown(older, rows);
    } else if (older.router().isEmpty()) {
      return own.service() && ReservingPorts.isUnbound(older.port(), rows);
    }
    var both = List.of(own.router().get(), older.router().get());
    return own.router().equals(older.router())
        || (own.service()
            && rows.index(LoadBalancer.class, DerivedIndexes.ADDRESS, address.toString()).stream()
                .anyMatch(one -> RouterClaims.routersOf(one, rows).toList().containsAll(both)));
  }

  private static boolean isUnknown(Contender vm, Reads rows) {
    return port(vm.port(), rows).getAddressesList().contains("unknown");
  }

  private static Optional<Connection> connection(UUID in, Reads rows) {
    return rows.related(SHARING, in.toString()).stream().findFirst();
  }

  /** The routers whose rows name an address. */
  private static Stream<UUID> routers(Address address, Reads rows) {
    var index = address.isMac() ? DerivedIndexes.MAC : DerivedIndexes.ADDRESS;
    return Stream.concat(
        rows.values(LogicalRouterPort.class, index, address.toString())
            .map(port -> UUID.fromString(port.getLogicalRouter())),
        address.isMac()
            ? RouterClaims.floating(address.low(), rows).stream().flatMap(RouterClaims::routersOf)
            : RouterClaims.Mentions.of(address, kind -> true, rows).claimants(rows));
  }

  private static Stream<Contender> ofRouters(UUID in, Address address, Reads rows) {
    long connected = connection(in, rows).orElseThrow().since();
    var claims =
        address.isMac()
            ? RouterClaims.of(in, address.low(), rows)
            : RouterClaims.of(in, address, rows);
    var all = new ArrayList<Contender>();
    for (var held : claims) {
      var end = routerPort(port(held.port(), rows), rows).orElseThrow();
      if (!isOfNode(held.port(), rows) && (address.isMac() || RouterClaims.isNear(end, address))) {
        var router = Optional.of(UUID.fromString(end.getLogicalRouter()));
        long since = Math.max(held.created(), connected);
        all.add(new Contender(since, held.port(), in, router, held.service()));
      }
    }
    return all.stream();
  }

  private static boolean isOfNode(UUID link, Reads rows) {
    var row = port(link, rows);
    return !row.getAddressesList().contains("router")
        && PortAddresses.known(row).allMatch(known -> known.ips().isEmpty())
        && routerPort(row, rows)
            .flatMap(end -> GatewayChoice.ofRouter(UUID.fromString(end.getLogicalRouter()), rows))
            .isPresent();
  }

  /** Allowed address pairs are left out, because VMs share them. */
  private static Collection<Pair<Key, Contender>> ofVm(UUID uuid, Reads rows) {
    var row = rows.row(LogicalSwitchPort.class, uuid).orElseThrow();
    var port = row.as(LogicalSwitchPort.class);
    if (!isEnabled(port) || !port.getType().isEmpty()) {
      return List.of();
    }
    var in = UUID.fromString(port.getLogicalSwitch());
    var connection = connection(in, rows).orElseThrow();
    return PortAddresses.known(port)
        .flatMap(known -> Stream.concat(Stream.of(Address.mac(known.mac())), known.ips().stream()))
        .filter(address -> !AddressPairs.isFurther(port, address))
        .distinct()
        .map(
            address -> {
              long since = Math.max(AddressClaims.since(row, address), connection.since());
              return new Pair<>(
                  new Key(connection.segment(), address),
                  new Contender(since, uuid, in, Optional.empty(), false));
            })
        .toList();
  }

  /** A switch with several physical networks counts for that of its oldest port. */
  private record ConnectionOf(UUID in) implements Query<Optional<Connection>> {
    @Override
    public Optional<Connection> answer(Reads rows) {
      return Stream.of(ProviderPort.LOCALNET, ProviderPort.L2GATEWAY)
          .flatMap(type -> SwitchPorts.ofType(in.toString(), type, rows).stream())
          .flatMap(uuid -> rows.row(LogicalSwitchPort.class, uuid).stream())
          .sorted(Row.OLDEST_FIRST)
          .flatMap(row -> of(row).stream())
          .findFirst();
    }

    private static Optional<Connection> of(Row uplink) {
      var port = uplink.as(LogicalSwitchPort.class);
      var segment = new Segment(port.getOptionsOrDefault("network_name", ""), port.getTag());
      return isEnabled(port) && !segment.network().isEmpty()
          ? Optional.of(new Connection(segment, AddressClaims.since(uplink)))
          : Optional.empty();
    }
  }

  /** A further switch changes no answer, so it runs no query about the others. */
  private record IsShared(Segment segment) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads rows) {
      return rows.related(SWITCHES, segment).size() > 1;
    }
  }

  /** The switches of a segment in which a router has a working port. */
  private record SwitchesOf(UUID router, Segment segment) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads rows) {
      return rows.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
          .flatMap(port -> RouterClaims.link(port, rows).stream())
          .map(link -> UUID.fromString(link.as(LogicalSwitchPort.class).getLogicalSwitch()))
          .filter(in -> connection(in, rows).map(Connection::segment).equals(Optional.of(segment)))
          .sorted()
          .toList();
    }
  }

  private static Optional<LogicalRouterPort> routerPort(LogicalSwitchPort link, Reads rows) {
    return AnnouncedAddresses.end(link).flatMap(name -> rows.byName(LogicalRouterPort.class, name));
  }

  private static UUID switchOf(UUID port, Reads rows) {
    return UUID.fromString(port(port, rows).getLogicalSwitch());
  }

  private static LogicalSwitchPort port(UUID uuid, Reads rows) {
    return rows.get(LogicalSwitchPort.class, uuid).orElseThrow();
  }

  private static boolean isEnabled(LogicalSwitchPort port) {
    return !port.hasEnabled() || port.getEnabled();
  }
}
