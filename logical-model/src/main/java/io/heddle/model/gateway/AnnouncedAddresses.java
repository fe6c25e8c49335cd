package io.heddle.model.gateway;

import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Addresses of a router that one chassis announces in the network of a switch (ovn-nb(5), {@code
 * nat-addresses}): those of the router's port and, if the option asks for them, the external ones
 * of its translations and those of its services.
 *
 * @param ips in the order of OVN's column {@code nat_addresses}
 * @param at determines the chassis; empty if none announces them
 */
public record AnnouncedAddresses(Address mac, List<Address> ips, Optional<Resident> at) {
  /** Something that is on one chassis. */
  public sealed interface Resident {
    /** A router with {@code options:chassis}. */
    record Router(String chassis) implements Resident {}

    /** A router's port with a gateway of its own. */
    record Gateway(UUID routerPort, String name) implements Resident {}

    /** A VM's port, whose chassis translates the address (ovn-nb(5), NAT {@code external_mac}). */
    record Vm(String name) implements Resident {}

    /**
     * A router's port without a gateway of its own, which is on one of the chassis that have the
     * physical network of the switch. OVN has such ports on all chassis and announces nothing.
     */
    record Network(String logicalSwitch) implements Resident {}
  }

  /** The option of a switch's port, "router" or "MAC IP IP…". */
  public static final String NAT_ADDRESSES = "nat-addresses";

  private static final String EXCLUDES_SERVICES = "exclude-lb-vips-from-garp";
  private static final String OF_ROUTER = "router";
  private static final String RESIDES_ON_GATEWAY = "reside-on-redirect-chassis";

  /** Returns what is announced because of a switch's port that leads to a router. */
  public static List<AnnouncedAddresses> of(LogicalSwitchPort port, AllRows snapshot) {
    return end(port)
        .flatMap(name -> snapshot.rowByName(LogicalRouterPort.class, name))
        .filter(row -> row.as(LogicalRouterPort.class).getPeer().isEmpty())
        .map(row -> new Link(port, row, snapshot).announced())
        .orElse(List.of());
  }

  /** Returns what is wrong with the option of a switch's port. */
  public static Optional<String> fault(LogicalSwitchPort port) {
    return Optional.of(port.getOptionsOrDefault(NAT_ADDRESSES, ""))
        .filter(text -> !text.isEmpty() && !text.equals(OF_ROUTER))
        .filter(text -> PortAddresses.known(text).isEmpty())
        .map(text -> "\"" + text + "\" is neither \"router\" nor a MAC address with IP addresses");
  }

  /** Returns the name of the router port to which a switch's port leads. */
  public static Optional<String> end(LogicalSwitchPort port) {
    return Optional.of(port.getOptionsOrDefault("router-port", ""))
        .filter(name -> port.getType().equals("router") && !name.isEmpty());
  }

  /**
   * Whether the answer for a switch's port depends on more than the router's port at the other end:
   * on translations or other ports of the router.
   */
  static boolean dependsOnRouter(LogicalSwitchPort port, Row routerPort) {
    return port.containsOptions(NAT_ADDRESSES)
        || routerPort.as(LogicalRouterPort.class).containsOptions(RESIDES_ON_GATEWAY);
  }

  /** Whether the chassis of a VM's port translates its address. */
  private static boolean isDistributed(Nat nat) {
    return nat.getType().equals("dnat_and_snat")
        && !nat.getLogicalPort().isEmpty()
        && !nat.getExternalMac().isEmpty();
  }

  /** A link between a switch and a router. */
  private record Link(LogicalSwitchPort port, Row routerPort, AllRows snapshot) {
    private LogicalRouterPort end() {
      return routerPort.as(LogicalRouterPort.class);
    }

    private List<AnnouncedAddresses> announced() {
      var mac = AddressText.mac(end().getMac());
      if (mac.isEmpty()) {
        return List.of();
      }
      var router =
          GatewayChoice.ofRouter(UUID.fromString(end().getLogicalRouter()), snapshot)
              .<Resident>map(Resident.Router::new);
      boolean physical = PhysicalNetworks.has(port.getLogicalSwitch(), snapshot);
      var network =
          Optional.<Resident>of(new Resident.Network(port.getLogicalSwitch()))
              .filter(at -> physical);
      var all = new ArrayList<AnnouncedAddresses>();
      var option = port.getOptionsOrDefault(NAT_ADDRESSES, "");
      if (!option.isEmpty()) {
        var gateways = router.isPresent() ? List.<Row>of() : gateways();
        var at = own(gateways).or(() -> router).or(() -> gateways.isEmpty() ? network : NOWHERE);
        if (option.equals(OF_ROUTER)) {
          all.addAll(translated(mac.get(), at, gateways));
        } else {
          all.addAll(written(option, at.or(() -> gateways.stream().findFirst().map(Link::at))));
        }
      }
      if (!port.getOptionsOrDefault("exclude-router-ips-from-garp", "").equalsIgnoreCase("true")) {
        residence()
            .or(() -> router.filter(at -> physical))
            .or(() -> router.isPresent() ? NOWHERE : network)
            .map(at -> new AnnouncedAddresses(mac.get(), addresses(), Optional.of(at)))
            .ifPresent(all::add);
      }
      return List.copyOf(all);
    }

    private static final Optional<Resident> NOWHERE = Optional.empty();

    /** The ports of the router that have a gateway of their own. */
    private List<Row> gateways() {
      return snapshot
          .streamRows(LogicalRouterPort.class, "logical_router", end().getLogicalRouter())
          .filter(this::hasGateway)
          .sorted(Comparator.comparingInt(row -> row.as(LogicalRouterPort.class).getTunnelKey()))
          .toList();
    }

    private boolean hasGateway(Row row) {
      return GatewayChoice.of(row.uuid(), row.as(LogicalRouterPort.class), snapshot).isOfPort();
    }

    private static Resident at(Row gateway) {
      return new Resident.Gateway(gateway.uuid(), gateway.name());
    }

    private Optional<Resident> own(List<Row> gateways) {
      return Optional.of(routerPort).filter(gateways::contains).map(Link::at);
    }

    /** The gateway that has the port, or to which the port belongs by its option. */
    private Optional<Resident> residence() {
      if (hasGateway(routerPort)) {
        return Optional.of(at(routerPort));
      }
      return end().getOptionsOrDefault(RESIDES_ON_GATEWAY, "").equalsIgnoreCase("true")
          ? Optional.of(gateways()).filter(all -> all.size() == 1).map(all -> at(all.get(0)))
          : Optional.empty();
    }

    private List<Address> addresses() {
      return end().getNetworksList().stream()
          .sorted()
          .flatMap(text -> Prefix.parse(text).stream())
          .map(prefix -> prefix.address())
          .toList();
    }

    private static List<AnnouncedAddresses> written(String option, Optional<Resident> at) {
      return PortAddresses.known(option)
          .filter(known -> at.isPresent())
          .map(known -> new AnnouncedAddresses(Address.mac(known.mac()), known.ips(), at))
          .stream()
          .toList();
    }

    /**
     * External addresses of the router's translations and addresses of its services, except those
     * of the port itself.
     */
    private List<AnnouncedAddresses> translated(
        Address mac, Optional<Resident> at, List<Row> gateways) {
      var all = new ArrayList<AnnouncedAddresses>();
      var central = new LinkedHashSet<Address>();
      for (var uuid : new TreeSet<>(translations())) {
        var nat = snapshot.get(Nat.class, uuid).orElseThrow();
        var external =
            AddressText.address(nat.getExternalIp())
                .filter(ip -> gateways.size() < 2 || isAtPort(nat, ip));
        if (external.isPresent() && !gateways.isEmpty() && isDistributed(nat)) {
          var vm = Optional.<Resident>of(new Resident.Vm(nat.getLogicalPort()));
          AddressText.mac(nat.getExternalMac())
              .map(own -> new AnnouncedAddresses(own, List.of(external.get()), vm))
              .ifPresent(all::add);
        } else {
          external.ifPresent(central::add);
        }
      }
      if (!port.getOptionsOrDefault(EXCLUDES_SERVICES, "").equalsIgnoreCase("true")) {
        central.addAll(ServiceAddresses.of(end().getLogicalRouter(), snapshot));
      }
      addresses().forEach(central::remove);
      if (!central.isEmpty() && (at.isPresent() || !gateways.isEmpty())) {
        all.add(new AnnouncedAddresses(mac, List.copyOf(central), at));
      }
      return all;
    }

    private Set<UUID> translations() {
      return snapshot.index(Nat.class, "routers", end().getLogicalRouter());
    }

    /** With several gateway ports, each has the translations that name it or are in its network. */
    private boolean isAtPort(Nat nat, Address external) {
      return nat.hasGatewayPort()
          ? nat.getGatewayPort().equals(routerPort.uuid().toString())
          : end().getNetworksList().stream()
              .flatMap(text -> Prefix.parse(text).stream())
              .anyMatch(prefix -> prefix.contains(external));
    }
  }
}
