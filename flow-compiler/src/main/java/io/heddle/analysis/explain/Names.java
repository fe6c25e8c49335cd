package io.heddle.analysis.explain;

import io.heddle.framework.flow.Family;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.SimilarNames;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Dns;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out what the names in a question mean. */
final class Names {
  /** The name that users of OpenStack give a port, whose logical port has a UUID as its name. */
  private static final String OPENSTACK = "neutron:port_name";

  private final Snapshot snapshot;

  Names(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  /** The sender's address, if the name is an address that no port has. */
  Optional<Address> outside(String name) throws Obstacle {
    var address =
        AddressText.address(name).filter(ip -> port(name).isEmpty() && holders(ip).isEmpty());
    if (address.isPresent()) {
      var ip = address.get();
      if (ip.isMulticast() || ip.isAllOnes() || ip.isLoopback() || ip.isZero()) {
        throw new Obstacle(name + " cannot be the address of a sender");
      } else if (!snapshot.rows(Nat.class, DerivedIndexes.ADDRESS, ip.toString()).isEmpty()
          || !snapshot
              .rows(LogicalRouterPort.class, DerivedIndexes.ADDRESS, ip.toString())
              .isEmpty()) {
        throw new Obstacle(
            name
                + " is an address of a router or its NAT; name the port that sends, or an address outside");
      }
    }
    return address;
  }

  /** The port of the VM that sends. */
  PortEnd sender(String name) throws Obstacle {
    var exact = port(name);
    if (exact.isEmpty() && AddressText.address(name).isPresent()) {
      var holders = holders(AddressText.address(name).orElseThrow()).stream().map(PortEnd::name);
      throw new Obstacle(
          "%s is an address; name the port that sends (%s has it)"
              .formatted(name, some(holders.sorted().toList())));
    }
    var port = exact.isPresent() ? exact : called(name).or(() -> machine(name));
    if (port.isEmpty()) {
      throw unknown(name, "there is no logical port " + name);
    }
    if (isLink(port.get())) {
      throw new Obstacle(
          "%s is a port of type %s; name the port of a VM that sends"
              .formatted(name, port.get().getType()));
    }
    return PortEnd.of(snapshot, port.get());
  }

  private static boolean isLink(LogicalSwitchPort port) {
    return ProviderPort.is(port)
        || port.getType().equals("router")
        || port.getType().equals("switch")
        || port.getType().equals("external");
  }

  /** The ports with an address. */
  List<PortEnd> holders(Address ip) {
    return ports().map(port -> PortEnd.of(snapshot, port)).filter(port -> port.has(ip)).toList();
  }

  /**
   * The port, address, router's port, name in DNS or load balancer to which packets go.
   *
   * @param from empty for a machine outside, which sees no names in DNS
   */
  Destination destination(Question question, Optional<PortEnd> from) throws Obstacle {
    var name = question.to();
    var port = port(name);
    if (port.isPresent()) {
      return destination(port.get());
    }
    var address = AddressText.address(name);
    if (address.isPresent()) {
      requireMachine(name);
      return Destination.of(List.of(address.get()));
    }
    var ofRouter = routerPort(name);
    if (!ofRouter.isEmpty()) {
      return Destination.of(ofRouter);
    }
    var resolved = from.isPresent() ? resolved(name, from.get()) : List.<Address>of();
    if (!resolved.isEmpty()) {
      return Destination.of(resolved);
    }
    var called = called(name);
    if (called.isPresent()) {
      return destination(called.get());
    }
    var balanced = NamedServices.addresses(snapshot, question);
    if (!balanced.isEmpty()) {
      return Destination.of(balanced);
    }
    var machine = machine(name);
    if (machine.isPresent()) {
      return destination(machine.get());
    }
    var answered =
        from.isPresent() ? ResolvedNames.addresses(snapshot, from.get(), name) : List.<Address>of();
    if (!answered.isEmpty()) {
      return Destination.of(answered);
    }
    throw unknown(name, name + " is neither a logical port nor an IP address");
  }

  private static void requireMachine(String address) throws Obstacle {
    var ip = AddressText.address(address).orElseThrow();
    if (ip.isMulticast() || ip.isAllOnes()) {
      throw new Obstacle(address + " is a group of machines; trace a packet to it with --packet");
    }
    if (ip.isLoopback() || ip.isZero()) {
      throw new Obstacle(address + " is not the address of another machine");
    }
  }

  private Destination destination(LogicalSwitchPort port) throws Obstacle {
    var name = port.getName();
    if (ProviderPort.is(port)) {
      throw new Obstacle(
          "%s leads to the physical network %s; name an address there"
              .formatted(name, port.getOptionsOrDefault("network_name", "")));
    }
    return switch (port.getType()) {
      case "router" -> Destination.of(routerPort(port.getOptionsOrDefault("router-port", "")));
      case "switch" ->
          throw new Obstacle(name + " leads to another switch; name a port or an address there");
      case "external" ->
          Destination.of(PortEnd.of(snapshot, port).held().stream().map(PortEnd.Held::ip).toList());
      default -> Destination.of(PortEnd.of(snapshot, port));
    };
  }

  private List<Address> routerPort(String name) {
    return snapshot
        .values(LogicalRouterPort.class, "name", name)
        .flatMap(port -> port.getNetworksList().stream())
        .flatMap(network -> Prefix.parse(network).stream())
        .map(prefix -> prefix.address())
        .toList();
  }

  private Stream<LogicalSwitchPort> ports() {
    return snapshot.values(LogicalSwitchPort.class);
  }

  /** The pod of a KubeVirt VM means the VM. */
  private Optional<LogicalSwitchPort> port(String name) {
    var port = snapshot.byName(LogicalSwitchPort.class, name);
    return port.map(one -> one.getExternalIdsMap().get(KubernetesMarks.STANDS_FOR))
        .flatMap(other -> snapshot.byName(LogicalSwitchPort.class, other))
        .or(() -> port);
  }

  /** The port of the KubeVirt VM "NAMESPACE/NAME", or that of its pod if it has none. */
  private Optional<LogicalSwitchPort> machine(String name) {
    if (!name.contains("/")) {
      return Optional.empty();
    }
    return port(name.replaceFirst("/", "/" + KubernetesMarks.VM_PREFIX))
        .or(
            () ->
                ports()
                    .filter(
                        port ->
                            port.getExternalIdsOrDefault(KubernetesMarks.VM, "").equals(name)
                                && port.getName().indexOf('/') == port.getName().lastIndexOf('/'))
                    .min(Comparator.comparing(LogicalSwitchPort::getName)));
  }

  /** The port with this name in OpenStack. */
  private Optional<LogicalSwitchPort> called(String name) throws Obstacle {
    var named =
        ports().filter(port -> port.getExternalIdsOrDefault(OPENSTACK, "").equals(name)).toList();
    if (named.size() > 1) {
      throw new Obstacle(
          "%d ports are called %s: %s"
              .formatted(
                  named.size(),
                  name,
                  some(named.stream().map(LogicalSwitchPort::getName).sorted().toList())));
    }
    return named.stream().findFirst();
  }

  /** The addresses that the sender's switch returns for a name. */
  private List<Address> resolved(String name, PortEnd from) throws Obstacle {
    var wanted = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    var addresses =
        snapshot.get(LogicalSwitch.class, from.logicalSwitch()).stream()
            .flatMap(row -> row.getDnsRecordsList().stream())
            .flatMap(uuid -> snapshot.get(Dns.class, UUID.fromString(uuid)).stream())
            .flatMap(dns -> dns.getRecordsMap().entrySet().stream())
            .filter(record -> record.getKey().equalsIgnoreCase(wanted))
            .flatMap(record -> Stream.of(record.getValue().split("[ ,]+", -1)))
            .flatMap(text -> AddressText.address(text).stream())
            .distinct()
            .toList();
    var families = addresses.stream().collect(Collectors.groupingBy(Family::of));
    for (var same : families.values()) {
      if (same.size() > 1) {
        throw new Obstacle(
            "%s has several addresses; name one of them: %s"
                .formatted(name, some(same.stream().map(Address::toString).toList())));
      }
    }
    return addresses;
  }

  private Obstacle unknown(String name, String fault) {
    for (var kind :
        Map.of(
                LogicalSwitch.class, "a switch",
                LogicalRouter.class, "a router",
                Chassis.class, "a host")
            .entrySet()) {
      if (!snapshot.named(Schema.rows().kind(kind.getKey()), name).isEmpty()) {
        return new Obstacle(name + " is " + kind.getValue() + "; name a port or an address");
      }
    }
    return new Obstacle(fault + SimilarNames.hint(name, names()));
  }

  private List<String> names() {
    return snapshot.rows(LogicalSwitchPort.class).values().stream().map(Row::name).toList();
  }

  static String some(List<String> names) {
    int most = 4;
    return String.join(", ", names.subList(0, Math.min(most, names.size())))
        + (names.size() > most ? ", …" : "");
  }
}
