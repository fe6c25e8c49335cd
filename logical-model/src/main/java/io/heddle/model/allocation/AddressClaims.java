package io.heddle.model.allocation;

import com.google.protobuf.Message;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.SelectedRows;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records in the field claimed when an edit gives an existing row an address. In a provider network
 * the oldest claim wins, so an old row cannot take the address of another tenant's newer one.
 *
 * @param before the rows before the transaction
 * @param revision that of the transaction
 */
public record AddressClaims(PendingTransaction draft, AllRows before, long revision) {
  /** The key for an edit that renews all claims of a row, such as enabling it. */
  private static final String ALL = "all";

  private static final List<String> UPLINKS = List.of("localnet", "l2gateway");

  private static final List<Class<? extends Message>> INDEXED =
      List.of(LoadBalancer.class, Nat.class, LogicalRouterPort.class, LogicalRouter.class);

  /** The revision since which a row has its first addresses. */
  public static long since(Row row) {
    return Math.max(row.created(), claimed(row.value()).getOrDefault(ALL, 0L));
  }

  /** The revision since which a row has this address. */
  public static long since(Row row, Address address) {
    return since(since(row), claimed(row.value()), address);
  }

  /** The same for the parts of a row. */
  public static long since(long first, Map<String, Long> claimed, Address address) {
    return claimed.isEmpty()
        ? first
        : Math.max(first, claimed.getOrDefault(address.toString(), 0L));
  }

  public static Map<String, Long> claimed(Message row) {
    return switch (row) {
      case LogicalSwitchPort port when port.getClaimedCount() > 0 -> port.getClaimedMap();
      case Nat nat when nat.getClaimedCount() > 0 -> nat.getClaimedMap();
      case LoadBalancer balancer when balancer.getClaimedCount() > 0 -> balancer.getClaimedMap();
      default -> Map.of();
    };
  }

  /** Records the claims of edited rows. */
  public void settle() {
    if (!applies()) {
      return;
    }
    for (var place : draft.places()) {
      var old = draft.old(place);
      if (old.isPresent() && !draft.restores(place)) {
        draft.row(place).ifPresent(now -> compare(old.get().value(), now));
      }
    }
  }

  /** A rollback restores the age of an address, unless another row has got it since that commit. */
  public void settleRollback(long undone) {
    if (!applies()) {
      return;
    }
    for (var place : draft.places()) {
      for (var row : draft.row(place).filter(any -> draft.restores(place)).stream().toList()) {
        var taken = new HashSet<>(external(row.value()));
        draft.old(place).ifPresent(old -> taken.removeAll(external(old.value())));
        taken.removeIf(ip -> !hasRival(ip, row, other -> since(other, ip) > undone));
        holder(row).forEach(holder -> write(holder, texts(taken), Set.of()));
      }
    }
  }

  private boolean applies() {
    return FormatVersion.of(before) >= FormatVersion.VERSION && !draft.rereads();
  }

  private void compare(Message old, Row now) {
    switch (now.value()) {
      case Nat nat -> {
        var was = (Nat) old;
        var from = List.of(was.getExternalIp(), was.getExternalMac());
        var to = List.of(nat.getExternalIp(), nat.getExternalMac());
        edit(now, from, to, !was.getRoutersList().containsAll(nat.getRoutersList()));
      }
      case LogicalSwitchPort port -> {
        var was = (LogicalSwitchPort) old;
        boolean joins =
            (was.hasEnabled() && !was.getEnabled() && (!port.hasEnabled() || port.getEnabled()))
                || !was.getLogicalSwitch().equals(port.getLogicalSwitch())
                || (UPLINKS.contains(port.getType()) && !segment(was).equals(segment(port)));
        edit(now, was.getAddressesList(), port.getAddressesList(), joins);
      }
      case LogicalRouterPort port -> {
        var was = (LogicalRouterPort) old;
        boolean enabled =
            was.hasEnabled() && !was.getEnabled() && (!port.hasEnabled() || port.getEnabled());
        edit(now, own(was), own(port), enabled);
      }
      case LogicalRouter router when isEnabled(router) && !isEnabled((LogicalRouter) old) ->
          before
              .rows(LogicalRouterPort.class, "logical_router", now.uuid().toString())
              .forEach(port -> edit(port, List.of(), List.of(), true));
      case LoadBalancer balancer -> compareVips((LoadBalancer) old, balancer, now);
      default -> {}
    }
  }

  /** The physical network and the VLAN into which a port brings the addresses of its switch. */
  private static List<Object> segment(LogicalSwitchPort port) {
    return List.of(port.getType(), port.getOptionsOrDefault("network_name", ""), port.getTag());
  }

  /** A load balancer may get thousands of VIPs one by one, so only those in use are recorded. */
  private void compareVips(LoadBalancer old, LoadBalancer now, Row row) {
    var gained = vips(now.getVipsMap().keySet().stream().filter(vip -> !old.containsVips(vip)));
    gained.removeIf(
        ip ->
            before.index(LoadBalancer.class, DerivedIndexes.ADDRESS, "" + ip).contains(row.uuid())
                || !hasRival(ip, row, any -> true));
    var lost = new HashSet<>(claimed(now).keySet());
    if (!lost.isEmpty()) {
      lost.removeAll(texts(external(now)));
    }
    write(row, texts(gained), lost);
  }

  /** Another spelling of an address is no new claim. */
  private void edit(Row row, List<String> old, List<String> now, boolean all) {
    if (all || !old.equals(now)) {
      var had = texts(addresses(old));
      var has = texts(addresses(now));
      var gained = all ? Set.of(ALL) : without(has, had);
      holder(row).forEach(holder -> write(holder, gained, without(had, has)));
    }
  }

  /** A router's port claims its addresses through the switch's port that leads to it. */
  private Stream<Row> holder(Row row) {
    var rows =
        row.value() instanceof LogicalRouterPort port
            ? draft.index(SwitchPorts.leadingToKey(port.getName())).stream()
                .flatMap(uuid -> draft.row(UsedAddresses.PORTS, uuid).stream())
            : Stream.of(row);
    return rows
        .filter(one -> !(one.value() instanceof LogicalSwitchPort port) || isPhysical(port))
        .toList()
        .stream();
  }

  private boolean isPhysical(LogicalSwitchPort port) {
    return UPLINKS.stream()
        .anyMatch(type -> !SwitchPorts.ofType(port.getLogicalSwitch(), type, before).isEmpty());
  }

  private boolean hasRival(Address ip, Row own, Predicate<Row> counts) {
    return INDEXED.stream()
        .flatMap(type -> before.streamRows(type, DerivedIndexes.ADDRESS, ip.toString()))
        .anyMatch(other -> !other.uuid().equals(own.uuid()) && counts.test(other));
  }

  private void write(Row row, Set<String> gained, Set<String> lost) {
    var claims = new TreeMap<>(claimed(row.value()));
    if (!claims.keySet().removeAll(lost) && gained.isEmpty()) {
      return;
    }
    gained.forEach(address -> claims.put(address, revision));
    Message value =
        switch (draft.edit(row)) {
          case LogicalSwitchPort.Builder port -> port.clearClaimed().putAllClaimed(claims).build();
          case Nat.Builder nat -> nat.clearClaimed().putAllClaimed(claims).build();
          case LoadBalancer.Builder other -> other.clearClaimed().putAllClaimed(claims).build();
          default -> row.value();
        };
    draft.touch(new RowIdentity(row.kind(), row.uuid()));
    draft.write(row.kind(), row.uuid(), value);
  }

  private static Set<Address> external(Message row) {
    return switch (row) {
      case Nat nat -> addresses(List.of(nat.getExternalIp()));
      case LogicalRouterPort port -> addresses(port.getNetworksList());
      case LoadBalancer balancer -> vips(balancer.getVipsMap().keySet().stream());
      default -> Set.of();
    };
  }

  private static Set<Address> vips(Stream<String> keys) {
    return keys.flatMap(vip -> AddressText.address(AddressText.withoutPort(vip)).stream())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static List<String> own(LogicalRouterPort port) {
    return Stream.concat(Stream.of(port.getMac()), port.getNetworksList().stream()).toList();
  }

  private static boolean isEnabled(LogicalRouter router) {
    return !router.hasEnabled() || router.getEnabled();
  }

  private static Set<Address> addresses(List<String> values) {
    return SelectedRows.addresses(LogicalSwitchPort.newBuilder().addAllAddresses(values).build())
        .collect(Collectors.toSet());
  }

  private static Set<String> without(Set<String> some, Set<String> others) {
    return some.stream().filter(one -> !others.contains(one)).collect(Collectors.toSet());
  }

  private static Set<String> texts(Set<Address> addresses) {
    return addresses.stream().map(Address::toString).collect(Collectors.toSet());
  }
}
