package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace.Drop;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.feature.l3.Routes;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Register;
import io.heddle.framework.plan.UnitKey;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Finds out why a router did not forward a packet or a reply. */
final class RouterLoss {
  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final Places places;
  private final Question question;
  private final Refusals refusals;
  private final boolean reply;
  private final RouterFaults faults;

  RouterLoss(
      Snapshot snapshot,
      TracedNetwork network,
      Places places,
      Question question,
      Refusals refusals,
      boolean reply) {
    this.snapshot = snapshot;
    this.network = network;
    this.places = places;
    this.question = question;
    this.refusals = refusals;
    this.reply = reply;
    this.faults = new RouterFaults(snapshot);
  }

  /** No route matches, or a route drops the packets. */
  String unrouted(Optional<UnitKey> by, Map<Field, Bits> registers, Address destination) {
    var router = places.datapath(registers);
    var name = router.map(Places.Place::toString).orElse("a router");
    if (by.map(UnitKey::subject).orElse("") instanceof Routes.Key route) {
      return "%s discards packets %s %s/%d: the static route has the next hop discard"
          .formatted(
              name, route.bySource() ? "from" : "to", route.network().toString(), route.length());
    }
    return "%s has no route %sto %s%s"
        .formatted(
            name,
            reply ? "back " : "",
            network(destination),
            router
                .flatMap(
                    place ->
                        faults.unused(
                            place.uuid(),
                            Register.ROUTE_TABLE.overlaps(
                                registers.getOrDefault(Field.ROUTE_TABLE, Bits.ZERO)),
                            destination))
                .or(
                    () ->
                        ServedAddress.find(snapshot, destination)
                            .map(service -> service.missed(question)))
                .map(why -> ": " + why)
                .orElse(""));
  }

  /** The network that a router has and that contains the address, or else the address. */
  private String network(Address address) {
    return snapshot.rows(LogicalRouterPort.class).values().stream()
        .flatMap(row -> row.as(LogicalRouterPort.class).getNetworksList().stream())
        .filter(network -> RouterFaults.has(network, address))
        .flatMap(text -> Prefix.parse(text).stream())
        .findFirst()
        .map(prefix -> prefix.network().toString() + "/" + prefix.length())
        .orElse(address.toString());
  }

  /** A policy dropped the packet. */
  Optional<String> refused(Drop drop, Map<Field, Bits> registers) {
    return row(drop)
        .filter(row -> row.value() instanceof LogicalRouterPolicy)
        .map(row -> row.as(LogicalRouterPolicy.class))
        .map(
            policy ->
                "%s by a policy of %s (priority %d, match %s)"
                    .formatted(
                        refusals.on("dropped", drop.host()),
                        places.datapath(registers).map(Places.Place::toString).orElse("a router"),
                        policy.getPriority(),
                        policy.getMatch()));
  }

  private Optional<Row> row(Drop drop) {
    return drop.by()
        .map(UnitKey::subject)
        .filter(UUID.class::isInstance)
        .map(UUID.class::cast)
        .flatMap(network::row);
  }

  /** The packet is for an address of a load balancer, but for none of its services. */
  Optional<String> unserved(Drop drop, Address destination) {
    return ServedAddress.find(snapshot, destination)
        .map(
            service ->
                "%s: %s is no address of a port, and %s"
                    .formatted(
                        refusals.on("dropped", drop.host()),
                        destination.toString(),
                        service.missed(question)));
  }

  /** The router has no working link at the port by which the packet has to leave. */
  Optional<String> closed(Drop drop, Map<Field, Bits> registers) {
    long key = registers.getOrDefault(Field.OUTPORT, Bits.ZERO).low();
    return places.datapath(registers).stream()
        .flatMap(
            place ->
                snapshot.streamRows(
                    LogicalRouterPort.class, "logical_router", place.uuid().toString()))
        .filter(row -> row.as(LogicalRouterPort.class).getTunnelKey() == key)
        .flatMap(row -> faults.beyond(row).stream())
        .findFirst()
        .map(why -> refusals.on("dropped", drop.host()) + ": " + why);
  }

  /** No host has the addresses of the switch into which the router sends the packet. */
  Optional<String> nowhere(Drop drop, Map<Field, Bits> registers) {
    return withoutGateway(drop, registers)
        .or(
            () ->
                places
                    .datapath(registers)
                    .map(in -> refusals.on("dropped", drop.host()) + ": " + empty(in)));
  }

  /** None of the gateways exists by which the packet would leave the router. */
  Optional<String> withoutGateway(Drop drop, Map<Field, Bits> registers) {
    var port =
        places
            .port(registers, Field.INPORT)
            .map(link -> link.getOptionsOrDefault("router-port", ""))
            .flatMap(places::routerPort);
    var choice =
        port.map(row -> GatewayChoice.of(row.uuid(), row.as(LogicalRouterPort.class), snapshot))
            .filter(gateways -> !gateways.candidates().isEmpty())
            .filter(gateways -> gateways.active(snapshot).isEmpty());
    return choice
        .map(
            gateways ->
                "the gateway port %s has no host, because there is no host %s"
                    .formatted(
                        port.orElseThrow().name(), String.join(" or ", gateways.candidates())))
        .map(why -> refusals.on("dropped", drop.host()) + ": " + why);
  }

  private String empty(Places.Place ofSwitch) {
    return ports(ofSwitch)
        .filter(ProviderPort::is)
        .findFirst()
        .map(
            port ->
                "no host is connected to the physical network %s of the %s (ovn-bridge-mappings)"
                    .formatted(port.getOptionsOrDefault("network_name", ""), ofSwitch))
        .orElseGet(
            () -> "the %s has neither a port on a host nor a physical network".formatted(ofSwitch));
  }

  /**
   * Whether a switch has only ports that lead to routers, so that no other machine can be in it.
   */
  boolean isEmpty(Places.Place ofSwitch) {
    return ports(ofSwitch).allMatch(port -> port.getType().equals("router"));
  }

  private Stream<LogicalSwitchPort> ports(Places.Place ofSwitch) {
    return snapshot.values(LogicalSwitchPort.class, "logical_switch", ofSwitch.uuid().toString());
  }
}
