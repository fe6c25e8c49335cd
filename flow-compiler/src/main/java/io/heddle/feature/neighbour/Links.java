package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.gateway.RouterClaims;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Links between routers and switches, by name and by the datapath, port and MAC address that
 * packets carry.
 */
public final class Links {
  /**
   * One link between a router and a switch. For a transit router's remote port, the router itself
   * stands for the switch.
   *
   * @param routerPort key of the router's port
   * @param switchPort key of the switch's port
   */
  public record Link(
      UUID router,
      int routerDatapath,
      String name,
      int routerPort,
      long mac,
      List<Prefix> networks,
      UUID logicalSwitch,
      int switchDatapath,
      int switchPort) {

    boolean isTransit() {
      return router.equals(logicalSwitch);
    }

    /** The port's address to use as source of packets to, or about, another address. */
    public Optional<Address> source(Address address) {
      var linkLocal = Address.linkLocal(mac);
      if (address.hasLinkScope()) {
        return Optional.of(linkLocal);
      }
      var own = networks.stream().filter(n -> n.address().isIpv4() == address.isIpv4()).toList();
      return own.stream()
          .filter(n -> n.contains(address))
          .findFirst()
          .or(() -> own.stream().findFirst())
          .map(Prefix::address)
          .or(() -> address.isIpv6() ? Optional.of(linkLocal) : Optional.empty());
    }
  }

  private Links() {}

  /** The link of the oldest switch port that leads to a router port. */
  public static Optional<Link> named(RowSource snapshot, String routerPort) {
    return SwitchPorts.leadingTo(routerPort, snapshot)
        .flatMap(row -> link(snapshot, row.as(LogicalSwitchPort.class)).stream())
        .findFirst();
  }

  /** Whether a mirror or a capture may copy the packets of a link. */
  static boolean isMirrored(Link link, RowSource snapshot) {
    return SwitchPorts.leadingTo(link.name(), snapshot)
        .map(row -> row.as(LogicalSwitchPort.class))
        .anyMatch(port -> port.getMirrorRulesCount() > 0 || port.hasCapture());
  }

  /** Like {@link #named}, but also finds the remote ports of transit routers. */
  static Optional<Link> withNeighbours(RowSource snapshot, String routerPort) {
    return named(snapshot, routerPort)
        .or(() -> routerPort(snapshot, routerPort).flatMap(port -> transit(snapshot, port)));
  }

  private static Optional<Link> transit(RowSource snapshot, LogicalRouterPort port) {
    var router = UUID.fromString(port.getLogicalRouter());
    return snapshot
        .get(LogicalRouter.class, router)
        .filter(row -> port.containsOptions(RemoteChassis.TRANSIT_KEY) && port.getPeer().isEmpty())
        .flatMap(row -> link(snapshot, port, router, row.getTunnelKey(), port.getTunnelKey()));
  }

  static Optional<Link> ofRouterPort(RowSource snapshot, long datapath, long port) {
    return routers(snapshot, datapath)
        .flatMap(router -> indexed(snapshot, DerivedIndexes.PORT_KEY, router + "," + port))
        .findFirst();
  }

  /** The link through which frames with this source MAC address enter the switch. */
  static Optional<Link> ofMac(RowSource snapshot, long switchDatapath, long mac) {
    return indexed(snapshot, DerivedIndexes.MAC, Address.mac(mac).toString())
        .filter(link -> link.switchDatapath() == (int) switchDatapath)
        .min(Comparator.comparingLong(link -> age(link, snapshot)));
  }

  /** Of several links with one MAC address, the oldest that works has it. */
  private static long age(Link link, RowSource snapshot) {
    return snapshot
        .rowByName(LogicalRouterPort.class, link.name())
        .flatMap(port -> RouterClaims.link(port.uuid(), snapshot))
        .map(Row::created)
        .orElse(Long.MAX_VALUE);
  }

  /** The links of the switch with this key, among the router ports with a wanted name. */
  static Stream<Link> inSwitch(RowSource snapshot, long datapath, Predicate<String> wanted) {
    var switched =
        SwitchPorts.logicalSwitch(datapath, snapshot).stream()
            .flatMap(in -> SwitchPorts.values(in.toString(), "router", snapshot))
            .map(Links::leadsTo);
    var remote =
        routers(snapshot, datapath)
            .flatMap(
                router ->
                    snapshot.streamRows(
                        LogicalRouterPort.class, "logical_router", router.toString()))
            .map(Row::name);
    return Stream.concat(switched, remote)
        .filter(wanted)
        .distinct()
        .flatMap(name -> withNeighbours(snapshot, name).stream())
        .filter(link -> link.switchDatapath() == (int) datapath);
  }

  private static Stream<UUID> routers(RowSource snapshot, long datapath) {
    return snapshot.index(LogicalRouter.class, "tunnel_key", "" + (int) datapath).stream();
  }

  private static Stream<Link> indexed(RowSource snapshot, String index, String value) {
    return snapshot
        .streamRows(LogicalRouterPort.class, index, value)
        .sorted(Row.OLDEST_FIRST)
        .flatMap(port -> withNeighbours(snapshot, port.name()).stream());
  }

  private static String leadsTo(LogicalSwitchPort port) {
    return port.getOptionsOrDefault("router-port", "");
  }

  private static Optional<Link> link(RowSource snapshot, LogicalSwitchPort port) {
    var in = UUID.fromString(port.getLogicalSwitch());
    var end = routerPort(snapshot, leadsTo(port));
    return snapshot
        .get(LogicalSwitch.class, in)
        .flatMap(
            row ->
                end.flatMap(
                    own -> link(snapshot, own, in, row.getTunnelKey(), port.getTunnelKey())));
  }

  private static Optional<Link> link(
      RowSource snapshot,
      LogicalRouterPort port,
      UUID logicalSwitch,
      int switchDatapath,
      int switchPort) {
    var router = UUID.fromString(port.getLogicalRouter());
    return snapshot
        .get(LogicalRouter.class, router)
        .map(
            row ->
                new Link(
                    router,
                    row.getTunnelKey(),
                    port.getName(),
                    port.getTunnelKey(),
                    PortAddresses.macBits(port.getMac()),
                    port.getNetworksList().stream().map(Prefix::of).toList(),
                    logicalSwitch,
                    switchDatapath,
                    switchPort));
  }

  /** The router port with this name. */
  static Optional<LogicalRouterPort> routerPort(RowSource snapshot, String name) {
    return snapshot.byName(LogicalRouterPort.class, name);
  }

  /** The router of a neighbour, if it still exists. */
  public static Optional<UUID> router(AllRows snapshot, Neighbour neighbour) {
    return snapshot.shared(Links::routerOf, neighbour.routerPort());
  }

  private static Optional<UUID> routerOf(String routerPort, RowSource snapshot) {
    return routerPort(snapshot, routerPort).map(port -> UUID.fromString(port.getLogicalRouter()));
  }
}
