package io.heddle.model.allocation;

import io.heddle.model.allocation.AddressPlan.Terms;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.PortAddresses.Known;
import io.heddle.model.net.Prefix;
import io.heddle.model.relation.UuidSets;
import io.heddle.model.replay.OldRule;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentMap;

/**
 * Addresses in use in the switches that allocate addresses to their ports; other switches are left
 * out. It is derived from the rows and updated with them, so that the cost of finding a free
 * address or a conflict does not depend on the number of ports.
 *
 * @param macUsers the number of users of each MAC address in all these switches and, as far as
 *     {@link OtherMacs} counts them, in other switches; allocated MAC addresses are unique
 * @param switchPorts the switch ports that connect to a router port, by its name, in all switches;
 *     they have the addresses of the router port
 * @param terms how to interpret the switches' settings
 */
public record UsedAddresses(
    PersistentMap<UUID, Page> pages,
    PersistentMap<Long, Integer> macUsers,
    NumberSet macs,
    PersistentMap<String, Set<UUID>> switchPorts,
    Terms terms) {
  private static final String ROUTER_PORT = "router-port";

  public static final Kind SWITCHES = Schema.rows().kind(LogicalSwitch.class);
  public static final Kind PORTS = Schema.rows().kind(LogicalSwitchPort.class);

  static final Kind ROUTER_PORTS = Schema.rows().kind(LogicalRouterPort.class);

  public static final Kind GLOBAL = Schema.rows().kind(NbGlobal.class);

  public static final UsedAddresses EMPTY =
      new UsedAddresses(
          ExtensionsKt.persistentHashMapOf(),
          ExtensionsKt.persistentHashMapOf(),
          NumberSet.empty(48),
          ExtensionsKt.persistentHashMapOf(),
          Terms.FIRST);

  /** Finds router ports by name in one state of the rows. */
  public interface RouterPorts {
    Optional<Row> named(String name);
  }

  /**
   * Largest value of the lower 24 bits in allocated MAC addresses; neither all zeros nor all ones
   * are allocated.
   */
  private static final long LAST_MAC_SUFFIX = 0xfffffe;

  /**
   * Addresses of one switch.
   *
   * @param ipv4 the IPv4 addresses that cannot be allocated: excluded or in use
   * @param waiting the ports that request addresses and lack some of them
   */
  record Page(
      AddressPlan plan, PersistentMap<Address, Users> users, NumberSet ipv4, Set<UUID> waiting) {
    private static Page of(AddressPlan plan) {
      var withheld = plan.subnet().map(AddressPlan.Subnet::withheld).orElse(NumberSet.empty(32));
      return new Page(plan, ExtensionsKt.persistentHashMapOf(), withheld, Set.of());
    }

    private Page with(Address address, Users now) {
      var addresses = now.isEmpty() ? users.removing(address) : users.putting(address, now);
      if (!address.isIpv4()) {
        return new Page(plan, addresses, ipv4, waiting);
      }
      long ip = address.low();
      boolean withheld = plan.subnet().filter(s -> s.withheld().contains(ip)).isPresent();
      var taken = now.isEmpty() && !withheld ? ipv4.without(ip) : ipv4.with(ip);
      return new Page(plan, addresses, taken, waiting);
    }

    private Page waiting(Set<UUID> ports) {
      return new Page(plan, users, ipv4, UuidSets.built(ports));
    }
  }

  /**
   * Users of an address in a switch.
   *
   * @param fixed the number of ports with the address as a static one
   * @param given the port to which the address was allocated
   */
  public record Users(int fixed, Optional<UUID> given) {
    private static final Users NOBODY = new Users(0, Optional.empty());

    boolean isEmpty() {
      return fixed == 0 && given.isEmpty();
    }
  }

  /** Derives the addresses in use from accepted rows. */
  public static UsedAddresses of(AllRows valid) {
    RouterPorts routerPorts =
        name ->
            valid.named(ROUTER_PORTS, name).stream()
                .findFirst()
                .flatMap(uuid -> valid.row(ROUTER_PORTS, uuid));
    var terms =
        new Terms(
            AddressPlan.DEFAULT_MAC_PREFIX,
            !valid.rules().has(OldRule.NARROW_SPELLING),
            !valid.rules().has(OldRule.RESERVED_MACS));
    var global = valid.rows(GLOBAL).values().stream().findFirst();
    var used = EMPTY.with(terms);
    used = used.with(terms.with(used.macPrefix(global, (key, why) -> {})));
    for (var row : valid.rows(SWITCHES).values()) {
      used = used.planned(row.uuid(), used.plan(row));
    }
    for (var row : valid.rows(PORTS).values()) {
      used = used.linked(row).with(row, routerPorts);
    }
    return used;
  }

  /** Returns the MAC prefix in the NB_Global row, or the default. */
  public long macPrefix(Optional<Row> global, BiConsumer<String, String> sink) {
    return global
        .map(row -> terms.with(row.as(NbGlobal.class).getOptionsMap(), sink).macPrefix())
        .orElse(AddressPlan.DEFAULT_MAC_PREFIX);
  }

  /** Returns the plan in an accepted row of a switch. */
  public Optional<AddressPlan> plan(Row row) {
    return plan(row, (key, why) -> {});
  }

  public Optional<AddressPlan> plan(Row row, BiConsumer<String, String> sink) {
    return AddressPlan.of(row.as(LogicalSwitch.class).getOtherConfigMap(), terms, sink);
  }

  /** Returns the same book with other terms. The caller must update the plans of the switches. */
  UsedAddresses with(Terms other) {
    return new UsedAddresses(pages, macUsers, macs, switchPorts, other);
  }

  public Optional<AddressPlan> plan(UUID logicalSwitch) {
    return Optional.ofNullable(pages.get(logicalSwitch)).map(Page::plan);
  }

  public Users users(UUID logicalSwitch, Address address) {
    var page = pages.get(logicalSwitch);
    return page == null ? Users.NOBODY : page.users.getOrDefault(address, Users.NOBODY);
  }

  /** Sets or removes the plan of a switch without ports in the book. */
  UsedAddresses planned(UUID logicalSwitch, Optional<AddressPlan> plan) {
    return new UsedAddresses(
        plan.map(p -> pages.putting(logicalSwitch, Page.of(p)))
            .orElseGet(() -> pages.removing(logicalSwitch)),
        macUsers,
        macs,
        switchPorts,
        terms);
  }

  /** Adds the addresses that a port has. */
  UsedAddresses with(Row port, RouterPorts routerPorts) {
    var row = port.as(LogicalSwitchPort.class);
    var owner = UUID.fromString(row.getLogicalSwitch());
    if (!pages.containsKey(owner)) {
      return OtherMacs.with(this, port, routerPorts);
    }
    var used = this;
    for (var address : fixed(row, routerPorts)) {
      used = used.withFixed(owner, address);
    }
    for (var address : given(row)) {
      used = used.withGiven(owner, address, port.uuid());
    }
    return used.withWaiting(port);
  }

  /** Returns the ports of the switch that lack requested addresses. */
  Set<UUID> waiting(UUID logicalSwitch) {
    var page = pages.get(logicalSwitch);
    return page == null ? Set.of() : page.waiting;
  }

  /** Adds a port to those that wait, if it lacks requested addresses. */
  UsedAddresses withWaiting(Row port) {
    var row = port.as(LogicalSwitchPort.class);
    var page = pages.get(UUID.fromString(row.getLogicalSwitch()));
    return page == null || !page.plan.lacks(row)
        ? this
        : with(row, page.waiting(UuidSets.with(page.waiting, port.uuid())));
  }

  private UsedAddresses with(LogicalSwitchPort port, Page page) {
    var changed = pages.putting(UUID.fromString(port.getLogicalSwitch()), page);
    return new UsedAddresses(changed, macUsers, macs, switchPorts, terms);
  }

  /** Removes all addresses of a port. */
  UsedAddresses without(Row port, RouterPorts routerPorts) {
    var row = port.as(LogicalSwitchPort.class);
    var owner = UUID.fromString(row.getLogicalSwitch());
    var used = unlinked(port);
    if (!pages.containsKey(owner)) {
      return OtherMacs.without(used, port, routerPorts);
    }
    for (var address : fixed(row, routerPorts)) {
      var users = used.users(owner, address);
      used = used.with(owner, address, new Users(users.fixed - 1, users.given), -1);
    }
    for (var address : given(row)) {
      var users = used.users(owner, address);
      used = used.with(owner, address, new Users(users.fixed, Optional.empty()), -1);
    }
    var page = used.pages.get(owner);
    return page.waiting.contains(port.uuid())
        ? used.with(row, page.waiting(UuidSets.without(page.waiting, port.uuid())))
        : used;
  }

  /** Returns the switch ports that connect to a router port. */
  public Set<UUID> switchPorts(String routerPort) {
    return switchPorts.getOrDefault(routerPort, Set.of());
  }

  /** Adds a switch port to those that connect to its router port, if it has one. */
  UsedAddresses linked(Row port) {
    return end(port.as(LogicalSwitchPort.class))
        .map(
            name ->
                switchPorts.putting(
                    name, UuidSets.built(UuidSets.with(switchPorts(name), port.uuid()))))
        .map(now -> new UsedAddresses(pages, macUsers, macs, now, terms))
        .orElse(this);
  }

  private UsedAddresses unlinked(Row port) {
    return end(port.as(LogicalSwitchPort.class))
        .map(
            name -> {
              var rest = UuidSets.built(UuidSets.without(switchPorts(name), port.uuid()));
              return rest.isEmpty() ? switchPorts.removing(name) : switchPorts.putting(name, rest);
            })
        .map(now -> new UsedAddresses(pages, macUsers, macs, now, terms))
        .orElse(this);
  }

  /** Returns the name of the router port to which a switch port connects. */
  static Optional<String> end(LogicalSwitchPort port) {
    return Optional.of(port.getOptionsOrDefault(ROUTER_PORT, ""))
        .filter(name -> port.getType().equals("router") && !name.isEmpty());
  }

  UsedAddresses withFixed(UUID logicalSwitch, Address address) {
    var users = users(logicalSwitch, address);
    return with(logicalSwitch, address, new Users(users.fixed + 1, users.given), 1);
  }

  UsedAddresses withGiven(UUID logicalSwitch, Address address, UUID port) {
    var users = users(logicalSwitch, address);
    return with(logicalSwitch, address, new Users(users.fixed, Optional.of(port)), 1);
  }

  private UsedAddresses with(UUID logicalSwitch, Address address, Users now, int more) {
    var changed = pages.putting(logicalSwitch, pages.get(logicalSwitch).with(address, now));
    var used = new UsedAddresses(changed, macUsers, macs, switchPorts, terms);
    return address.isMac() ? used.counted(address.low(), more) : used;
  }

  /** Changes the number of users of a MAC address. */
  public UsedAddresses counted(long mac, int more) {
    int users = macUsers.getOrDefault(mac, 0) + more;
    return users == 0
        ? new UsedAddresses(pages, macUsers.removing(mac), macs.without(mac), switchPorts, terms)
        : new UsedAddresses(
            pages, macUsers.putting(mac, users), macs.with(mac), switchPorts, terms);
  }

  /** Returns the lowest free IPv4 address of a switch with a subnet. */
  Optional<Address> freeIpv4(UUID logicalSwitch) {
    var page = pages.get(logicalSwitch);
    var subnet = page.plan.subnet().orElseThrow();
    return boxed(page.ipv4.firstAbsent(subnet.network() + 1, subnet.broadcast() - 1))
        .map(Address::ipv4);
  }

  /**
   * Returns a free MAC address. Its lower 24 bits are those of the port's IPv4 address, or else the
   * next free ones.
   */
  Optional<Address> freeMac(long prefix, Optional<Address> ipv4) {
    long start = Math.max(1, ipv4.map(ip -> ip.low() & 0xffffff).orElse(1L));
    long zero = prefix << 24;
    return boxed(macs.firstAbsent(zero + start, zero + LAST_MAC_SUFFIX))
        .or(() -> boxed(macs.firstAbsent(zero + 1, zero + LAST_MAC_SUFFIX)))
        .map(Address::mac);
  }

  private static Optional<Long> boxed(OptionalLong number) {
    return number.isPresent() ? Optional.of(number.getAsLong()) : Optional.empty();
  }

  /** Returns the static addresses of a switch port and those of its router port. */
  static Set<Address> fixed(LogicalSwitchPort port, RouterPorts routerPorts) {
    var own =
        PortAddresses.written(port).stream()
            .flatMap(a -> a instanceof Known known ? Address.of(known) : Stream.of());
    return Stream.concat(own, ofRouter(port, routerPorts)).collect(Collectors.toSet());
  }

  /** Returns the addresses of the router port to which a switch port connects. */
  public static Stream<Address> ofRouter(LogicalSwitchPort port, RouterPorts routerPorts) {
    return end(port)
        .flatMap(routerPorts::named)
        .map(row -> row.as(LogicalRouterPort.class))
        .stream()
        .flatMap(
            end ->
                Stream.concat(
                    Stream.of(Address.mac(PortAddresses.macBits(end.getMac()))),
                    end.getNetworksList().stream().map(n -> Prefix.of(n).address())));
  }

  private static Set<Address> given(LogicalSwitchPort port) {
    return PortAddresses.given(port).stream().flatMap(Address::of).collect(Collectors.toSet());
  }
}
