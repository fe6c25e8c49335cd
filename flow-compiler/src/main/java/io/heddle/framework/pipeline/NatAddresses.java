package io.heddle.framework.pipeline;

import com.google.common.primitives.Ints;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.StatefulActions.NatRule;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.KeptZone;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** What rows tell about the addresses of connections that {@link NatChanges} finds. */
public record NatAddresses(Snapshot rows) {
  /** Beyond these, connections end whatever their source is, because each request takes long. */
  private static final int SOURCES = 64;

  /** Whether a router has the address itself, so that its load balancers may use it. */
  public boolean isOfRouter(Address ip) {
    var text = AddressText.canonical(ip.toString()).orElseThrow();
    return !rows.index(LogicalRouterPort.class, DerivedIndexes.ADDRESS, text).isEmpty()
        || !rows.index(LogicalRouter.class, DerivedIndexes.ADDRESS, text).isEmpty();
  }

  /**
   * The ports and known neighbours in the network of some connections. Empty if there are too many,
   * or if a route may lead to others.
   */
  public Optional<List<Address>> sources(NatRule connections) {
    return rows.rows(LogicalRouter.class).values().stream()
        .filter(
            row ->
                row.as(LogicalRouter.class).getNatZone() == connections.zone()
                    && rows.rows(KeptZone.class).isEmpty())
        .map(row -> row.uuid().toString())
        .findFirst()
        .filter(router -> !isRouted(connections, router))
        .map(
            router ->
                rows.values(LogicalRouterPort.class, "logical_router", router)
                    .filter(
                        port ->
                            port.getNetworksList().stream()
                                .anyMatch(network -> overlaps(connections, network)))
                    .flatMap(this::neighbours)
                    .filter(ip -> NatChanges.contains(connections, ip))
                    .distinct()
                    .limit(SOURCES + 1)
                    .toList())
        .filter(found -> found.size() <= SOURCES);
  }

  private boolean isRouted(NatRule connections, String router) {
    return Stream.concat(
            rows.values(StaticRoute.class, "logical_router", router).map(StaticRoute::getIpPrefix),
            rows.values(LearnedRoute.class, "logical_router", router)
                .map(LearnedRoute::getIpPrefix))
        .anyMatch(prefix -> !prefix.endsWith("/0") && overlaps(connections, prefix));
  }

  private Stream<Address> neighbours(LogicalRouterPort port) {
    var listed =
        rows.rows(LogicalSwitch.class).keySet().stream()
            .flatMap(uuid -> SwitchPorts.values(uuid.toString(), "router", rows))
            .filter(link -> link.getOptionsOrDefault("router-port", "").equals(port.getName()))
            .flatMap(
                link ->
                    rows.values(LogicalSwitchPort.class, "logical_switch", link.getLogicalSwitch()))
            .flatMap(NatAddresses::addresses);
    var learned =
        rows.values(MacBinding.class, "logical_port", port.getName())
            .flatMap(binding -> AddressText.address(binding.getIp()).stream());
    return Stream.concat(listed, learned);
  }

  private static Stream<Address> addresses(LogicalSwitchPort port) {
    var permitted =
        port.getPortSecurityList().stream()
            .flatMap(text -> Stream.of(text.split("[\\s,]+|/\\d+", -1)))
            .flatMap(word -> AddressText.address(word).stream());
    return Stream.concat(PortAddresses.listed(port).stream(), permitted);
  }

  private static boolean overlaps(NatRule connections, String prefix) {
    var parts = prefix.split("/", -1);
    int length =
        parts.length > 1
            ? Math.min(connections.length(), Objects.requireNonNullElse(Ints.tryParse(parts[1]), 0))
            : connections.length();
    return AddressText.address(parts[0])
        .filter(
            ip ->
                Family.of(ip) == Family.of(connections.network())
                    && ip.network(length).equals(connections.network().network(length)))
        .isPresent();
  }
}
