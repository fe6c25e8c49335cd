package io.heddle.feature.neighbour;

import inet.ipaddr.IPAddress;
import inet.ipaddr.IPAddressNetwork.IPAddressGenerator;
import inet.ipaddr.mac.MACAddress;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.flow.IpAddress;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Links between routers and switches, by name and by the datapath, port and MAC address that
 * packets carry. The latter indexes are rebuilt on the first use after links have changed; changes
 * of other ports cost nothing. Not thread-safe.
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
    public Optional<IPAddress> source(IpAddress target) {
      var address = address(target);
      var linkLocal = new MACAddress(mac).toLinkLocalIPv6();
      if (address.isIPv6() && address.isLinkLocal()) {
        return Optional.of(linkLocal);
      }
      var own = networks.stream().filter(n -> n.address().isIPv4() == address.isIPv4()).toList();
      return own.stream()
          .filter(n -> n.contains(address))
          .findFirst()
          .or(() -> own.stream().findFirst())
          .<IPAddress>map(Prefix::address)
          .or(() -> address.isIPv6() ? Optional.of(linkLocal) : Optional.empty());
    }
  }

  public static IPAddress address(IpAddress ip) {
    return new IPAddressGenerator().from(ip.bits().bytes(ip.family().width() / Byte.SIZE));
  }

  private record End(int datapath, long at) {}

  private static final Comparator<Row> OLDEST =
      Comparator.comparingLong(Row::created).thenComparing(Row::uuid);

  private final Map<End, Link> byRouterPort = new HashMap<>();
  private final Map<End, Link> byMac = new HashMap<>();
  private final Map<Integer, List<Link>> bySwitch = new HashMap<>();
  private boolean changed = true;

  private static boolean isRouterLink(Row port) {
    return port.as(LogicalSwitchPort.class).getType().equals("router");
  }

  private static String leadsTo(Row port) {
    return port.as(LogicalSwitchPort.class).getOptionsOrDefault("router-port", "");
  }

  /** Name of the router port that the row describes or leads to. */
  public static Optional<String> routerPort(Row row) {
    var type = row.kind().type();
    if (type == LogicalRouterPort.class) {
      return Optional.of(row.name());
    }
    return type == LogicalSwitchPort.class && isRouterLink(row)
        ? Optional.of(leadsTo(row))
        : Optional.empty();
  }

  public void follow(Change change) {
    var type = change.kind().type();
    if (type == LogicalRouter.class || type == LogicalRouterPort.class) {
      changed = true;
    } else if (type == LogicalSwitchPort.class) {
      changed |=
          change.before().filter(Links::isRouterLink).isPresent()
              || change.after().filter(Links::isRouterLink).isPresent();
    }
  }

  public Optional<Link> named(Snapshot snapshot, String routerPort) {
    return rows(snapshot, snapshot.addresses.switchPorts(routerPort).stream())
        .flatMap(row -> link(snapshot, row.as(LogicalSwitchPort.class)).stream())
        .findFirst();
  }

  /** Like {@link #named}, but also finds the remote ports of transit routers. */
  Optional<Link> withNeighbours(Snapshot snapshot, String routerPort) {
    return named(snapshot, routerPort)
        .or(() -> routerPort(snapshot, routerPort).flatMap(port -> transit(snapshot, port)));
  }

  private static Optional<Link> transit(Snapshot snapshot, LogicalRouterPort port) {
    var router = UUID.fromString(port.getLogicalRouter());
    return snapshot
        .get(LogicalRouter.class, router)
        .filter(row -> port.containsOptions(RemoteChassis.TRANSIT_KEY) && port.getPeer().isEmpty())
        .map(
            row ->
                new Link(
                    router,
                    row.getTunnelKey(),
                    port.getName(),
                    port.getTunnelKey(),
                    PortAddresses.macBits(port.getMac()),
                    port.getNetworksList().stream().map(Prefix::of).toList(),
                    router,
                    row.getTunnelKey(),
                    port.getTunnelKey()));
  }

  public Optional<Link> ofRouterPort(Snapshot snapshot, long datapath, long port) {
    refresh(snapshot);
    return Optional.ofNullable(byRouterPort.get(new End((int) datapath, port)));
  }

  /** The link through which frames with this source MAC address enter the switch. */
  public Optional<Link> ofMac(Snapshot snapshot, long switchDatapath, long mac) {
    refresh(snapshot);
    return Optional.ofNullable(byMac.get(new End((int) switchDatapath, mac)));
  }

  /** Links of the switch with this datapath key. */
  public List<Link> inSwitch(Snapshot snapshot, long datapath) {
    refresh(snapshot);
    return bySwitch.getOrDefault((int) datapath, List.of());
  }

  private void refresh(Snapshot snapshot) {
    if (!changed) {
      return;
    }
    byRouterPort.clear();
    byMac.clear();
    bySwitch.clear();
    var names = new HashSet<String>();
    var switched =
        rows(snapshot, snapshot.addresses.linkedPorts())
            .flatMap(row -> link(snapshot, row.as(LogicalSwitchPort.class)).stream());
    var remote =
        snapshot.index(LogicalRouterPort.class, DerivedIndexes.TRANSIT, "").stream()
            .sorted()
            .flatMap(uuid -> snapshot.get(LogicalRouterPort.class, uuid).stream())
            .flatMap(port -> transit(snapshot, port).stream());
    Stream.concat(switched, remote)
        .filter(link -> names.add(link.name()))
        .forEach(
            link -> {
              byRouterPort.put(new End(link.routerDatapath(), link.routerPort()), link);
              byMac.putIfAbsent(new End(link.switchDatapath(), link.mac()), link);
              bySwitch.computeIfAbsent(link.switchDatapath(), k -> new ArrayList<>()).add(link);
            });
    changed = false;
  }

  private static Stream<Row> rows(Snapshot snapshot, Stream<UUID> ports) {
    return ports
        .flatMap(uuid -> snapshot.row(LogicalSwitchPort.class, uuid).stream())
        .sorted(OLDEST);
  }

  private static Optional<Link> link(Snapshot snapshot, LogicalSwitchPort port) {
    var name = port.getOptionsOrDefault("router-port", "");
    return routerPort(snapshot, name)
        .flatMap(
            routerPort -> {
              var router = UUID.fromString(routerPort.getLogicalRouter());
              var logicalSwitch = UUID.fromString(port.getLogicalSwitch());
              return snapshot
                  .get(LogicalRouter.class, router)
                  .flatMap(
                      routerRow ->
                          snapshot
                              .get(LogicalSwitch.class, logicalSwitch)
                              .map(
                                  switchRow ->
                                      new Link(
                                          router,
                                          routerRow.getTunnelKey(),
                                          name,
                                          routerPort.getTunnelKey(),
                                          PortAddresses.macBits(routerPort.getMac()),
                                          routerPort.getNetworksList().stream()
                                              .map(Prefix::of)
                                              .toList(),
                                          logicalSwitch,
                                          switchRow.getTunnelKey(),
                                          port.getTunnelKey())));
            });
  }

  /** The router port with this name. */
  static Optional<LogicalRouterPort> routerPort(Snapshot snapshot, String name) {
    return snapshot.byName(LogicalRouterPort.class, name);
  }

  /** The router of a neighbour, if it still exists. */
  public static Optional<UUID> router(Snapshot snapshot, Neighbour neighbour) {
    return routerPort(snapshot, neighbour.routerPort())
        .map(port -> UUID.fromString(port.getLogicalRouter()));
  }
}
