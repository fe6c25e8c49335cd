package io.heddle.model.gateway;

import com.google.protobuf.Message;
import io.heddle.model.allocation.AddressClaims;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The claims of routers to the addresses of a switch: by their ports, NAT rows, VIPs and forced
 * source addresses. Disabled and invalid rows claim nothing. A claim is as old as the newest of the
 * rows that it needs. This class reads only rows, so the compiler and the handlers agree.
 */
public final class RouterClaims {
  private static final String LOAD_BALANCER = "load_balancer";

  /**
   * @param port the switch's port that leads to the router
   * @param mac the MAC address at which the router has the address
   * @param service whether the address is a VIP
   */
  public record Held(long created, UUID port, long mac, boolean service) {}

  private static final Comparator<Held> OLDEST_FIRST =
      Comparator.comparingLong(Held::created).thenComparing(Held::port);

  /** A working port of a router, and the switch's port that leads to it. */
  private record End(
      UUID uuid, LogicalRouterPort port, UUID link, long linked, Map<String, Long> claimed) {
    long mac() {
      return PortAddresses.macBits(port.getMac());
    }

    Held since(long created, long mac, boolean service) {
      return new Held(Math.max(created, linked), link, mac, service);
    }

    boolean isNear(Address ip) {
      return RouterClaims.isNear(port, ip);
    }
  }

  private record Vip(UUID logicalSwitch, UUID balancer, Address ip) {}

  private RouterClaims() {}

  /**
   * The rows that give an IP address to routers, other than their ports, in any switch.
   *
   * @param routers those that have it as a forced source address
   */
  public record Mentions(Address ip, List<Row> nats, Set<UUID> balancers, List<Row> routers) {
    /**
     * @param used tells whether rows of a kind may have addresses
     */
    public static Mentions of(Address ip, Predicate<Class<?>> used, AllRows rows) {
      var text = ip.toString();
      return new Mentions(
          ip,
          rows.rows(Nat.class, DerivedIndexes.ADDRESS, text),
          used.test(LoadBalancer.class)
              ? rows.index(LoadBalancer.class, DerivedIndexes.ADDRESS, text)
              : Set.of(),
          used.test(LogicalRouter.class)
              ? rows.rows(LogicalRouter.class, DerivedIndexes.ADDRESS, text)
              : List.of());
    }

    /** The routers of these rows. */
    public Stream<UUID> claimants(AllRows rows) {
      return Stream.of(
              nats.stream().flatMap(RouterClaims::routersOf),
              routers.stream().map(Row::uuid),
              balancers.stream().flatMap(balancer -> routersOf(balancer, rows)))
          .flatMap(some -> some);
    }

    public List<Held> claims(UUID in, AllRows rows) {
      var all = new ArrayList<Held>();
      for (var router : routers) {
        ends(in, Stream.of(router.uuid()), rows)
            .filter(end -> end.isNear(ip))
            .forEach(end -> all.add(end.since(router.created(), end.mac(), false)));
      }
      nats.forEach(nat -> ofNat(in, nat, rows, all));
      var sources = all.stream().sorted(OLDEST_FIRST).map(Held::port).toList();
      for (var balancer : balancers) {
        all.addAll(
            preferring(sources, rows.shared(RouterClaims::ofVip, new Vip(in, balancer, ip))));
      }
      all.sort(OLDEST_FIRST);
      return all;
    }
  }

  /** The claims to an IP address, the oldest first. */
  public static List<Held> of(UUID in, Address ip, AllRows rows) {
    var mentions = Mentions.of(ip, kind -> true, rows);
    var text = ip.toString();
    var own = rows.index(LogicalRouterPort.class, DerivedIndexes.ADDRESS, text);
    return withPorts(in, ip, own, mentions.claims(in, rows), rows);
  }

  /** The same for a MAC address. */
  public static List<Held> of(UUID in, long mac, AllRows rows) {
    var text = Address.mac(mac).toString();
    var own = rows.index(LogicalRouterPort.class, DerivedIndexes.MAC, text);
    return withPorts(
        in, Address.mac(mac), own, ofFloating(in, mac, floating(mac, rows), rows), rows);
  }

  /** The NAT rows with this MAC address of their own, in any switch. */
  public static List<Row> floating(long mac, AllRows rows) {
    return rows.rows(Nat.class, DerivedIndexes.MAC, Address.mac(mac).toString()).stream()
        .filter(nat -> nat.as(Nat.class).hasLogicalPort())
        .toList();
  }

  public static List<Held> ofFloating(UUID in, long mac, List<Row> nats, AllRows rows) {
    var all = new ArrayList<Held>();
    nats.forEach(nat -> ofNat(in, nat, rows, all));
    all.removeIf(held -> held.mac() != mac);
    all.sort(OLDEST_FIRST);
    return all;
  }

  public static Stream<UUID> routersOf(Row nat) {
    return nat.as(Nat.class).getRoutersList().stream().map(UUID::fromString);
  }

  /** Whether only invalid NAT rows give an address to the router behind a switch's port. */
  public static boolean isInvalid(UUID in, UUID switchPort, Address ip, AllRows rows) {
    return rows.values(Nat.class, DerivedIndexes.ADDRESS, ip.toString())
            .anyMatch(nat -> !hasValidAddresses(nat))
        && of(in, ip, rows).stream().noneMatch(held -> held.port().equals(switchPort));
  }

  private static List<Held> withPorts(
      UUID in, Address address, Set<UUID> routerPorts, List<Held> external, AllRows rows) {
    var all = new ArrayList<>(external);
    for (var uuid : routerPorts) {
      end(in, uuid, rows)
          .ifPresent(
              end ->
                  all.add(
                      end.since(AddressClaims.since(0, end.claimed(), address), end.mac(), false)));
    }
    all.sort(OLDEST_FIRST);
    return all;
  }

  /** A floating IP with its own MAC address has that of the port while its gateway translates. */
  private static void ofNat(UUID in, Row row, AllRows rows, List<Held> all) {
    var nat = row.as(Nat.class);
    var external = single(nat.getExternalIp());
    // A row that keeps its address leaves it to the VM.
    if (!hasValidAddresses(nat) || external.equals(single(nat.getLogicalIp()))) {
      return;
    }
    ends(in, routersOf(row), rows)
        .filter(
            end ->
                nat.hasGatewayPort()
                    ? nat.getGatewayPort().equals(end.uuid().toString())
                    : isAt(end, external.orElseThrow(), rows))
        .forEach(
            end -> {
              long since = AddressClaims.since(row, external.orElseThrow());
              all.add(end.since(since, end.mac(), false));
              if (nat.getType().equals("dnat_and_snat") && !nat.getExternalMac().isEmpty()) {
                long mac = PortAddresses.macBits(nat.getExternalMac());
                all.add(
                    end.since(
                        Math.max(since, AddressClaims.since(row, Address.mac(mac))), mac, false));
              }
            });
  }

  private static boolean hasValidAddresses(Nat nat) {
    var external = single(nat.getExternalIp());
    var logical =
        nat.getType().equals("snat")
            ? AddressText.address(nat.getLogicalIp().strip().split("/", -1)[0])
            : single(nat.getLogicalIp());
    return external.isPresent()
        && logical.filter(ip -> ip.isIpv4() == external.get().isIpv4()).isPresent();
  }

  private static Optional<Address> single(String text) {
    return Prefix.parse(text.strip())
        .filter(prefix -> prefix.length() == prefix.address().bits())
        .map(Prefix::address);
  }

  /** Only routers that answer for a VIP claim it. Otherwise a machine may have the address. */
  private static List<Held> ofVip(Vip vip, AllRows rows) {
    var row = rows.row(LoadBalancer.class, vip.balancer());
    if (row.isEmpty()) {
      return List.of();
    }
    var balancer = row.get().as(LoadBalancer.class);
    var responder = balancer.getOptionsOrDefault("neighbor_responder", "");
    boolean near =
        !responder.equals("none")
            && !balancer.getOptionsOrDefault("template", "").equalsIgnoreCase("true");
    if (!near && !responder.equals("all")) {
      return List.of();
    }
    return ends(vip.logicalSwitch(), routersOf(vip.balancer(), rows), rows)
        .filter(end -> responder.equals("all") || end.isNear(vip.ip()))
        .map(end -> end.since(AddressClaims.since(row.get(), vip.ip()), end.mac(), true))
        .sorted(OLDEST_FIRST)
        .toList();
  }

  /**
   * The routers of one load balancer share its claim. A router that also sends from the address
   * comes first among them, because it would lose these packets. The others lose none.
   *
   * @param sources the ports of the routers that send from the address, the oldest claim first
   * @param shared the claims by the load balancer, the oldest first
   */
  private static List<Held> preferring(List<UUID> sources, List<Held> shared) {
    var first =
        sources.stream()
            .filter(port -> shared.stream().anyMatch(held -> held.port().equals(port)))
            .findFirst();
    if (first.isEmpty()) {
      return shared;
    }
    long oldest = shared.get(0).created();
    return shared.stream()
        .map(
            held -> {
              long created = held.port().equals(first.get()) ? oldest : held.created() + 1;
              return new Held(created, held.port(), held.mac(), true);
            })
        .toList();
  }

  /** The routers that have a load balancer, directly or by a group. */
  public static Stream<UUID> routersOf(UUID balancer, AllRows rows) {
    var direct = referring(LogicalRouter.class, LOAD_BALANCER, balancer, rows);
    var byGroups =
        referring(LoadBalancerGroup.class, LOAD_BALANCER, balancer, rows)
            .flatMap(group -> referring(LogicalRouter.class, "load_balancer_group", group, rows));
    return Stream.concat(direct, byGroups);
  }

  private static Stream<UUID> referring(
      Class<? extends Message> type, String column, UUID to, AllRows rows) {
    return rows.index(type, column, to.toString()).stream();
  }

  private static Stream<End> ends(UUID in, Stream<UUID> routers, AllRows rows) {
    return routers.flatMap(router -> rows.shared(RouterClaims::ends, List.of(in, router)).stream());
  }

  /** Shared, so that a router's other ports do not concern each of its NAT rows. */
  private static List<End> ends(List<UUID> switchAndRouter, AllRows rows) {
    return referring(LogicalRouterPort.class, "logical_router", switchAndRouter.get(1), rows)
        .sorted()
        .flatMap(port -> end(switchAndRouter.get(0), port, rows).stream())
        .toList();
  }

  private static Optional<End> end(UUID in, UUID routerPort, AllRows rows) {
    return link(routerPort, rows)
        .filter(link -> link.as(LogicalSwitchPort.class).getLogicalSwitch().equals(in.toString()))
        .map(
            link ->
                new End(
                    routerPort,
                    rows.get(LogicalRouterPort.class, routerPort).orElseThrow(),
                    link.uuid(),
                    AddressClaims.since(link),
                    AddressClaims.claimed(link.value())));
  }

  /** The switch's port that leads to a router's port, if both and the router are enabled. */
  public static Optional<Row> link(UUID routerPort, RowSource rows) {
    return rows.get(LogicalRouterPort.class, routerPort)
        .filter(port -> (!port.hasEnabled() || port.getEnabled()) && port.getPeer().isEmpty())
        .filter(
            port ->
                rows.get(LogicalRouter.class, UUID.fromString(port.getLogicalRouter()))
                    .filter(router -> !router.hasEnabled() || router.getEnabled())
                    .isPresent())
        .flatMap(
            port ->
                SwitchPorts.leadingTo(port.getName(), rows)
                    .filter(row -> isEnabled(row.as(LogicalSwitchPort.class)))
                    .findFirst());
  }

  private static boolean isEnabled(LogicalSwitchPort port) {
    return !port.hasEnabled() || port.getEnabled();
  }

  /** Whether a router has an external address at this port, and not at another one. */
  private static boolean isAt(End end, Address ip, AllRows rows) {
    boolean gateway = GatewayChoice.namesGateways(end.uuid(), end.port(), rows);
    if (gateway == end.isNear(ip)) {
      return gateway;
    }
    return rows.streamRows(LogicalRouterPort.class, "logical_router", end.port().getLogicalRouter())
        .filter(
            row -> GatewayChoice.namesGateways(row.uuid(), row.as(LogicalRouterPort.class), rows))
        .noneMatch(row -> !gateway || isNear(row.as(LogicalRouterPort.class), ip));
  }

  /** Whether an address is in a network of the port. */
  public static boolean isNear(LogicalRouterPort port, Address ip) {
    return port.getNetworksList().stream().anyMatch(text -> Prefix.of(text).contains(ip));
  }
}
