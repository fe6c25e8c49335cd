package io.heddle.model.allocation;

import io.heddle.model.allocation.AddressPlan.Subnet;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.PortAddresses.Dynamic;
import io.heddle.model.net.PortAddresses.Known;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One port that may request addresses, with those allocated so far: a part of {@link
 * AddressAllocation}.
 */
final class AddressRequest {
  private final AddressAllocation addressAllocation;
  private final PendingTransaction draft;
  private final Row row;
  private final UUID logicalSwitch;
  private final boolean arrives;
  private final List<PortAddresses> written;
  private final Optional<AddressPlan> plan;
  private final Optional<Dynamic> wanted;
  private final String field;

  /** Whether to report no faults, because the author of the transaction did not cause them. */
  private final boolean quiet;

  private Optional<Address> mac = Optional.empty();
  private Optional<Address> ipv4 = Optional.empty();
  private Optional<Address> ipv6 = Optional.empty();

  AddressRequest(
      AddressAllocation addressAllocation, PendingTransaction draft, Row row, boolean quiet) {
    this.addressAllocation = addressAllocation;
    this.draft = draft;
    var port = row.as(LogicalSwitchPort.class);
    this.row = row;
    this.quiet = quiet;
    this.logicalSwitch = UUID.fromString(port.getLogicalSwitch());
    this.arrives =
        draft
            .old(new RowIdentity(row.kind(), row.uuid()))
            .map(old -> old.as(LogicalSwitchPort.class).getLogicalSwitch())
            .filter(port.getLogicalSwitch()::equals)
            .isEmpty();
    this.plan = addressAllocation.used.plan(logicalSwitch);
    // In a switch without a plan, other addresses do not matter here.
    this.written =
        plan.isPresent() || PortAddresses.namesDynamic(port)
            ? PortAddresses.written(port)
            : List.of();
    var dynamic = new ArrayList<Integer>();
    for (int i = 0; i < written.size(); i++) {
      if (written.get(i) instanceof Dynamic) {
        dynamic.add(i);
      }
    }
    if (dynamic.size() > 1) {
      fault(element(dynamic.get(1)), "only one address may be dynamic");
    }
    this.field = dynamic.isEmpty() ? "addresses" : element(dynamic.get(0));
    this.wanted = dynamic.stream().findFirst().map(i -> (Dynamic) written.get(i));
  }

  Row row() {
    return row;
  }

  UUID logicalSwitch() {
    return logicalSwitch;
  }

  /** Returns whether the port is new or was moved from another switch. */
  boolean arrives() {
    return arrives;
  }

  private void fault(String where, String message) {
    if (!quiet) {
      draft.fault(row, where, message);
    }
  }

  private static String element(int index) {
    return "addresses[" + index + "]";
  }

  private boolean asks() {
    return plan.isPresent() && wanted.isPresent();
  }

  private Optional<Subnet> subnet() {
    return plan.flatMap(AddressPlan::subnet);
  }

  private OptionalLong ipv6Prefix() {
    return plan.map(AddressPlan::ipv6Prefix).orElse(OptionalLong.empty());
  }

  /** Returns the static IPv4 addresses of the port and those of its router port. */
  Set<Address> ownIpv4() {
    return plan.isEmpty()
        ? Set.of()
        : UsedAddresses.fixed(row.as(LogicalSwitchPort.class), addressAllocation::now).stream()
            .filter(Address::isIpv4)
            .collect(Collectors.toSet());
  }

  /** Keeps the port's previous addresses that are free and match its current request. */
  void keep() {
    if (asks()) {
      keep(wanted.get());
    }
  }

  /** Keeps previous addresses as a substitute for requested ones that the port cannot have. */
  void hold() {
    if (asks()) {
      keep(new Dynamic(Optional.empty(), Optional.empty(), Optional.empty()));
    }
  }

  private void keep(Dynamic wished) {
    var had =
        PortAddresses.known(row.as(LogicalSwitchPort.class).getDynamicAddresses()).stream()
            .flatMap(Address::of)
            .toList();
    mac = mac.or(() -> kept(had, Address::isMac, wished.mac(), this::isOfPlan));
    ipv4 = ipv4.or(() -> kept(had, Address::isIpv4, wished.ipv4(), this::isOfSubnet));
    ipv6 = ipv6.or(() -> kept(had, Address::isIpv6, wished.ipv6(), this::isOfMac));
  }

  private Optional<Address> kept(
      List<Address> had,
      Predicate<Address> sort,
      Optional<Address> wished,
      Predicate<Address> otherwise) {
    return had.stream()
        .filter(sort)
        .findFirst()
        .filter(address -> wished.map(address::equals).orElseGet(() -> otherwise.test(address)))
        .filter(address -> isApplicable(address) && isFree(address))
        .map(this::given);
  }

  /**
   * Returns whether the port may keep a MAC address. An address that the port had requested or
   * brought from another switch may also be in use elsewhere, so it must be free. One that was
   * allocated to the port is unique.
   */
  private boolean isOfPlan(Address address) {
    return address.low() >>> 24 == plan.orElseThrow().macPrefix()
        && (wasGivenMac() || !addressAllocation.used.macs().contains(address.low()));
  }

  private boolean wasGivenMac() {
    return draft.validOld(new RowIdentity(row.kind(), row.uuid())).stream()
        .flatMap(old -> PortAddresses.written(old.as(LogicalSwitchPort.class)).stream())
        .anyMatch(a -> a instanceof Dynamic dynamic && dynamic.mac().isEmpty());
  }

  private boolean isOfSubnet(Address address) {
    return subnet().filter(s -> s.gives(address.low())).isPresent();
  }

  private boolean isOfMac(Address address) {
    return generatedIpv6().equals(Optional.of(address));
  }

  /** Returns whether the plan still contains such addresses. */
  private boolean isApplicable(Address address) {
    return address.isMac()
        || (address.isIpv4() && isOfSubnet(address))
        || (address.isIpv6() && isOfPrefix(address));
  }

  private boolean isOfPrefix(Address address) {
    return ipv6Prefix().isPresent() && ipv6Prefix().getAsLong() == address.high();
  }

  private Optional<Address> generatedIpv6() {
    return ipv6Prefix().isPresent()
        ? mac.map(m -> Address.eui64(ipv6Prefix().getAsLong(), m))
        : Optional.empty();
  }

  /** Allocates the addresses that the port requests explicitly. */
  void take() {
    if (!asks()) {
      return;
    }
    if (mac.isEmpty()) {
      mac = wanted.get().mac().flatMap(this::taken);
    }
    if (ipv4.isEmpty() && subnet().isPresent()) {
      ipv4 = wanted.get().ipv4().flatMap(ip -> taken(ip, "subnet " + subnet().get()));
    }
    if (ipv6.isEmpty() && ipv6Prefix().isPresent()) {
      ipv6 = wanted.get().ipv6().flatMap(ip -> taken(ip, "ipv6_prefix"));
    }
  }

  private Optional<Address> taken(Address address, String source) {
    if (!isApplicable(address)) {
      fault(field, address + " cannot be allocated from " + source);
      return Optional.empty();
    }
    return taken(address);
  }

  private Optional<Address> taken(Address address) {
    if (!isFree(address)) {
      fault(field, address + " is taken by " + user(address));
      return Optional.empty();
    }
    return Optional.of(given(address));
  }

  /**
   * Records the static addresses of the port and those of its router port, which the plan does not
   * restrict.
   */
  void note() {
    addressAllocation.used = addressAllocation.used.linked(row);
    if (plan.isEmpty()) {
      return;
    }
    var seen = new HashSet<Address>();
    for (int i = 0; i < written.size(); i++) {
      if (written.get(i) instanceof Known known) {
        var element = element(i);
        Address.of(known).filter(seen::add).forEach(address -> note(element, address));
      }
    }
    UsedAddresses.ofRouter(row.as(LogicalSwitchPort.class), addressAllocation::now)
        .filter(seen::add)
        .forEach(address -> note("options[router-port]", address));
  }

  private void note(String element, Address address) {
    if (users(address).given().isPresent()) {
      fault(element, address + " is taken by " + user(address));
    }
    addressAllocation.used = addressAllocation.used.withFixed(logicalSwitch, address);
  }

  /** Allocates free addresses for all that the port still lacks. */
  void give() {
    if (!asks() || draft.followsOvn()) {
      return;
    }
    if (ipv4.isEmpty() && subnet().isPresent()) {
      ipv4 = addressAllocation.used.freeIpv4(logicalSwitch).map(this::given);
      if (ipv4.isEmpty()) {
        fault(field, "all addresses of subnet " + subnet().get() + " are taken");
      }
    }
    if (mac.isEmpty()) {
      mac = addressAllocation.used.freeMac(plan.get().macPrefix(), ipv4).map(this::given);
      if (mac.isEmpty()) {
        fault(field, "all addresses of the mac_prefix are taken");
      }
    }
    if (ipv6.isEmpty()) {
      ipv6 = generatedIpv6().flatMap(this::taken);
    }
  }

  private Address given(Address address) {
    addressAllocation.used = addressAllocation.used.withGiven(logicalSwitch, address, row.uuid());
    return address;
  }

  private boolean isFree(Address address) {
    return users(address).isEmpty() && !addressAllocation.isClaimed(logicalSwitch, address);
  }

  private UsedAddresses.Users users(Address address) {
    return addressAllocation.used.users(logicalSwitch, address);
  }

  private String user(Address address) {
    return users(address)
        .given()
        .flatMap(uuid -> draft.row(UsedAddresses.PORTS, uuid))
        .map(user -> user.kind() + " " + user.name())
        .orElse("another port of the switch");
  }

  void write() {
    var port = row.as(LogicalSwitchPort.class);
    if (!asks() && port.getDynamicAddresses().isEmpty()) {
      return;
    }
    var text =
        Stream.of(mac, ipv4, ipv6)
            .flatMap(Optional::stream)
            .map(Address::toString)
            .collect(Collectors.joining(" "));
    if (!text.equals(port.getDynamicAddresses())) {
      draft.assign(row.uuid(), text);
    }
    addressAllocation.used =
        addressAllocation.used.withWaiting(
            draft.valid(new RowIdentity(row.kind(), row.uuid())).orElseThrow());
  }
}
