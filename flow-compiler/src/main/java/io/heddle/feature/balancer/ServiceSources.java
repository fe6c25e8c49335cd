package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.nat.Gate;
import io.heddle.feature.nat.HeldAddress;
import io.heddle.feature.nat.HeldAddress.Reason;
import io.heddle.feature.nat.SourceAddresses;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.RouterInTables.RouterNatBands;
import io.heddle.framework.flow.RouterInTables.RouterTranslatedBands;
import io.heddle.framework.flow.RoutingTables.GatewayBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.OwnAddress;
import io.heddle.framework.topology.Routing.PortTowards;
import io.heddle.framework.topology.Routing.RouterAddress;
import io.heddle.framework.topology.Routing.RouterName;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.UserspaceDatapath;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalRouter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Translates the source of balanced connections whose replies would not return to the router:
 *
 * <ul>
 *   <li>all connections, if the router is on one chassis and has the option {@code
 *       lb_force_snat_ip} (ovn-nb(5), Logical_Router). Other routers may lead outside as well.
 *   <li>those of {@link NeighbouringClients}.
 * </ul>
 */
final class ServiceSources {
  private static final String OPTION = "lb_force_snat_ip";
  private static final String ROUTER_IP = "router_ip";

  static final Domain<UUID> ROUTERS =
      Domain.rows(
          LogicalRouter.class, row -> row.containsOptions(OPTION) || ServiceScopes.hasAny(row));

  private static final Bits REPLY =
      Bits.of(ConnectionState.TRACKED.bit() | ConnectionState.REPLY.bit());

  private ServiceSources() {}

  static void emit(UUID router, Reads network, Emission.Sink out) {
    var option = option(router, network);
    boolean central = GatewayChoice.ofRouter(router, network).isPresent();
    var addresses = addresses(option);
    if (!addresses.valid()) {
      report(
          router,
          "is neither "
              + ROUTER_IP
              + " nor one IPv4 address, one IPv6 address or both; set one of these",
          network,
          out);
    } else if (!option.isEmpty() && !central) {
      report(router, "has no effect without options:chassis; set both or none", network, out);
    }
    if (network.related(BalancingRouters.SOURCES, router).isEmpty()) {
      return;
    }
    var gates = Gate.all(router, network);
    for (var gate : gates) {
      NeighbouringClients.emit(gate, network, out);
      if (central && option.equals(ROUTER_IP)) {
        emitRouterIp(gate, out);
        emitUnchanged(gate, Own.of(gate.port()).stream().map(Own::ip), out);
      } else if (central) {
        emitUnchanged(gate, addresses.all().stream(), out);
        addresses
            .all()
            .forEach(
                ip ->
                    emitForced(
                        gate,
                        GatewayBands.FORCED_BY_SERVICES,
                        Family.of(ip).of(gate.leaving()),
                        ip,
                        out));
      }
    }
    if (central) {
      emitReplies(gates, addresses.all(), out);
    } else {
      emitOwn(gates, network, out);
    }
  }

  private static String option(UUID router, Reads network) {
    var row = network.get(LogicalRouter.class, router).orElseThrow();
    return row.getOptionsOrDefault(OPTION, "").strip();
  }

  /** The addresses that the option names; none if the router uses those of its ports. */
  private static SourceAddresses addresses(String option) {
    return option.isEmpty() || option.equals(ROUTER_IP)
        ? new SourceAddresses(List.of(), true)
        : SourceAddresses.of(option);
  }

  private static void report(UUID router, String fault, Reads network, Emission.Sink out) {
    out.problem(
        Impact.DEGRADED,
        "LogicalRouter",
        network.ask(new RouterName(router)),
        "options:" + OPTION + " " + fault);
  }

  /** An address of a port, with the length of its network's prefix. */
  record Own(Address ip, int length) {
    static Set<Own> of(RouterPort port) {
      var all = new LinkedHashSet<Own>();
      port.networks().forEach(n -> all.add(new Own(n.address(), n.length())));
      return all;
    }
  }

  /** Returns the port's first address for an IP version. */
  static Optional<Address> first(RouterPort port, Family family) {
    return Own.of(port).stream().map(Own::ip).filter(ip -> Family.of(ip) == family).findFirst();
  }

  /** A port with several addresses uses the one in the network of the back end. */
  private static void emitRouterIp(Gate gate, Emission.Sink out) {
    for (var family : Family.values()) {
      var networks = new HashSet<Match>();
      for (var own : Own.of(gate.port())) {
        if (Family.of(own.ip()) == family) {
          boolean first = networks.isEmpty();
          var to =
              first
                  ? family.of(gate.leaving())
                  : gate.leaving().andIp(family.destination(), own.ip(), own.length());
          if (networks.add(to)) {
            emitForced(
                gate, GatewayBands.FORCED_BY_SERVICES.plus(first ? 0 : 1), to, own.ip(), out);
          }
        }
      }
    }
  }

  static void emitForced(
      Gate gate, Priority priority, Match packets, Address source, Emission.Sink out) {
    out.flow(
        gate.layer(),
        Flow.of(
            Table.GATEWAY,
            priority,
            packets.and(Flag.BALANCED, true),
            gate.translateSource(source)));
  }

  /** Passes packets that have the forced source already ({@link UserspaceDatapath}). */
  private static void emitUnchanged(Gate gate, Stream<Address> sources, Emission.Sink out) {
    sources
        .filter(ip -> gate.userspace())
        .distinct()
        .map(ip -> gate.leaving().andSource(ip).and(Flag.BALANCED, true))
        .forEach(
            from ->
                out.flow(
                    gate.layer(),
                    Flow.of(Table.GATEWAY, GatewayBands.FORCED_BY_SERVICES.plus(2), from)
                        .proceed()));
  }

  /** Replies to a router that is on one chassis may enter by any port. */
  private static void emitReplies(List<Gate> gates, List<Address> more, Emission.Sink out) {
    var done = new HashSet<Match>();
    for (var gate : gates) {
      var ips = new LinkedHashSet<>(more);
      Own.of(gate.port()).forEach(own -> ips.add(own.ip()));
      for (var ip : ips) {
        var to = Match.of(Field.DATAPATH, gate.port().datapath()).andDestination(ip);
        if (done.add(to)) {
          out.flow(
              gate.layer(),
              Flow.of(
                  Table.ROUTER_IN_NAT,
                  RouterNatBands.SERVICE_SOURCES,
                  to,
                  gate.existing(Table.ROUTER_IN_LOCAL)));
        }
      }
    }
  }

  /** The addresses that the option names, in switches, with the port towards them. */
  static final Relation<SwitchAddress, UUID> HOLDERS =
      new Relation<>(
          "SERVICE_SOURCES", Domain.keys(BalancingRouters.SOURCES), ServiceSources::holders);

  private static Collection<Pair<SwitchAddress, UUID>> holders(UUID router, Reads network) {
    var pairs = new ArrayList<Pair<SwitchAddress, UUID>>();
    for (var ip : addresses(option(router, network)).all()) {
      var towards = network.ask(new PortTowards(router, ip));
      if (!network.ask(new OwnAddress(router, ip))) {
        Gate.all(router, network).stream()
            .filter(gate -> towards.equals(Optional.of(gate.port().uuid())))
            .flatMap(gate -> gate.inSwitch().stream())
            .map(at -> new SwitchAddress(at.logicalSwitch(), ip))
            .distinct()
            .forEach(address -> pairs.add(new Pair<>(address, towards.get())));
      }
    }
    return pairs;
  }

  /** The router has the address in the network that contains it. */
  static void emitHolder(SwitchAddress address, Reads network, Emission.Sink out) {
    var granted = new ArrayList<UUID>();
    for (var holder : network.related(HOLDERS, address)) {
      if (HeldAddress.isGranted(holder, address.ip(), network)) {
        granted.add(holder);
      } else {
        HeldAddress.refuse(holder, address.ip(), "lb_force_snat_ip", 3, network, out);
      }
    }
    if (granted.isEmpty()) {
      return;
    }
    var port =
        granted.size() == 1
            ? network.ask(new Routing.RouterPortOf(granted.get(0))).orElseThrow()
            : Routing.owner(network, HOLDERS, address, out::problem);
    var at = Routing.attached(port.name(), network).orElseThrow();
    new HeldAddress(address.ip(), port.mac(), port.router(), at, Reason.SOURCE)
        .emit(Optional.empty(), network, out);
  }

  /**
   * The gateway ports of a distributed router share their addresses with connections, so that
   * packets for them go to the gateway.
   */
  private static void emitOwn(List<Gate> gates, Reads network, Emission.Sink out) {
    var shared = new HashSet<RouterAddress>();
    var held = new HashSet<SwitchAddress>();
    for (var gate : gates) {
      var port = gate.port();
      for (var own : Own.of(port)) {
        var ip = own.ip();
        var to = gate.entered().andDestination(ip);
        out.flow(
            gate.layer(),
            Flow.of(
                Table.ROUTER_IN_NAT,
                RouterNatBands.SERVICE_SOURCES,
                to,
                gate.existing(Table.ROUTER_IN_TRANSLATED)));
        emitClients(gate, to, out);
        out.flow(
            gate.layer(),
            Flow.of(
                    Table.ROUTER_IN_LOCAL,
                    RouterLocalBands.SOURCE_ADDRESSES,
                    to,
                    load(Field.GATEWAY_LIST, 0))
                .then(Table.ROUTER_IN_UNKNOWN));

        var address = new RouterAddress(port.router(), ip);
        if (shared.add(address)) {
          HeldAddress.emitShared(address, network, out);
        }
        var inSwitch = new SwitchAddress(gate.attached().logicalSwitch(), ip);
        var owner = Addressing.owner(network, Addressing.PORTS_WITH_IP, inSwitch);
        if (owner.equals(Optional.of(gate.attached()))
            && HeldAddress.isGranted(port.uuid(), ip, network)
            && held.add(inSwitch)) {
          new HeldAddress(ip, port.mac(), port.router(), gate.attached(), Reason.SHARED)
              .emitNextHop(false, network, out);
        }
      }
    }
  }

  /**
   * A client behind the router reaches a service of its gateway with the router's own address. If
   * the back end is outside as well, one look-up translates its reply back to the service, and
   * another to the client.
   */
  private static void emitClients(Gate gate, Match to, Emission.Sink out) {
    var actions = new ArrayList<Action>(List.of(Action.ctClear()));
    actions.addAll(gate.existing(Table.ROUTER_IN_LOCAL));
    var replies = to.and(Field.CT_STATE, REPLY, REPLY);
    out.flow(
        gate.layer(),
        Flow.of(
            Table.ROUTER_IN_TRANSLATED, RouterTranslatedBands.BACKEND_REPLIES, replies, actions));
    if (gate.zone().destinations() != gate.zone().number()) {
      var tracked = Bits.of(ConnectionState.TRACKED.bit());
      var unknown = to.and(Field.CT_STATE, tracked, REPLY).and(Field.CT_ZONE, gate.zone().number());
      var table = Table.ROUTER_IN_TRANSLATED;
      out.flow(
          gate.layer(),
          Flow.of(
              table,
              RouterTranslatedBands.BACKEND_REPLIES,
              unknown,
              gate.existingDestination(table)));
    }
  }
}
