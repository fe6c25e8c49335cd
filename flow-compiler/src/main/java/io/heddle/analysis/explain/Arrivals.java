package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace.Delivery;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Describes in a sentence where packets arrive, if their replies return. */
final class Arrivals {
  /** The TTL of packets that no router has forwarded. */
  private static final int UNROUTED = 64;

  private final Snapshot snapshot;
  private final Question question;
  private final PhysicalNetwork physical;

  Arrivals(Snapshot snapshot, Question question, PhysicalNetwork physical) {
    this.snapshot = snapshot;
    this.question = question;
    this.physical = physical;
  }

  /** A router answered the ping. */
  String answered(Address address) {
    var ip = AddressText.address(address.toString()).orElseThrow();
    var router =
        snapshot
            .values(LogicalRouterPort.class)
            .filter(
                port ->
                    port.getNetworksList().stream()
                        .flatMap(network -> Prefix.parse(network).stream())
                        .anyMatch(prefix -> prefix.address().equals(ip)))
            .flatMap(
                port ->
                    snapshot
                        .get(LogicalRouter.class, UUID.fromString(port.getLogicalRouter()))
                        .stream())
            .map(row -> "router " + row.getName())
            .findFirst()
            .orElse("a router");
    return sentence(question.to(), router, question.service());
  }

  /**
   * @param unknownWayBack whether the packet has left with a source that only Heddle has a route to
   */
  String reached(Delivery at, Destination to, Address destination, boolean unknownWayBack) {
    var network = physical.of(at);
    if (network.isPresent()) {
      var replies =
          unknownWayBack
              ? "but replies return only if that network has a route to %s, which no SNAT rule translates"
                  .formatted(Probe.source(at.packet()).toString())
              : "and replies return" + condition(at);
      return "%s reaches the physical network %s on %s, on the way to %s (%s), %s%s"
          .formatted(
              question.from(),
              network.get(),
              at.host().name(),
              destination.toString(),
              question.service(),
              replies,
              ServedAddress.find(snapshot, destination)
                  .map(service -> "; " + service.missed(question))
                  .orElse(""));
    }
    return sentence(
        question.to(),
        to.port().isPresent() ? destination.toString() : "port " + at.to().logicalPort(),
        question.service() + translated(at.packet()));
  }

  /** Names the backend's port if it is not that of the service. */
  private String translated(Packet packet) {
    return Stream.of(Field.TCP_DST, Field.UDP_DST, Field.SCTP_DST)
        .flatMap(field -> packet.get(field).stream())
        .filter(port -> port.low() != question.port())
        .map(port -> ", translated to " + port.low())
        .findFirst()
        .orElse("");
  }

  private String sentence(String to, String what, String service) {
    return "%s reaches %s (%s, %s), and replies return"
        .formatted(question.from(), to, what, service);
  }

  private String condition(Delivery at) {
    return needsRoute(at)
        ? " if that network has a route to " + Probe.source(at.packet()).toString()
        : "";
  }

  /** The physical network must know how to return replies, unless the sender seems to be in it. */
  boolean needsRoute(Delivery at) {
    return physical.of(at).isPresent()
        && routed(at.packet())
        && !isLocal(at, Probe.source(at.packet()));
  }

  private static boolean routed(Packet packet) {
    return packet.get(Field.IP_TTL).filter(ttl -> ttl.low() < UNROUTED).isPresent();
  }

  /** Whether an address is in a network that a router has in the switch. */
  private boolean isLocal(Delivery at, Address source) {
    var ip = AddressText.address(source.toString()).orElseThrow();
    return port(at.to().logicalPort()).stream()
        .flatMap(
            port ->
                snapshot.values(LogicalSwitchPort.class, "logical_switch", port.getLogicalSwitch()))
        .map(port -> port.getOptionsOrDefault("router-port", ""))
        .flatMap(this::networks)
        .anyMatch(prefix -> prefix.contains(ip));
  }

  private Optional<LogicalSwitchPort> port(String name) {
    return snapshot.byName(LogicalSwitchPort.class, name);
  }

  private Stream<Prefix> networks(String routerPort) {
    return snapshot
        .values(LogicalRouterPort.class, "name", routerPort)
        .flatMap(port -> port.getNetworksList().stream())
        .flatMap(network -> Prefix.parse(network).stream());
  }
}
