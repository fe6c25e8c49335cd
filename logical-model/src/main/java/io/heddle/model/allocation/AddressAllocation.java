package io.heddle.model.allocation;

import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Allocates addresses to ports with "dynamic", as a part of settling a draft. First, all addresses
 * of the changed ports are released. Then ports keep their previous addresses that are still
 * suitable, explicitly requested addresses are allocated, and static addresses are recorded. New
 * ports, and ports moved from another switch, come next and keep what they had. Finally, the
 * remaining requests get free addresses.
 *
 * <p>Ports that do not change, in switches whose plan does not change, are included in two cases:
 * the port waits for an address and its switch may have a free one now, or an OVSDB client assigns
 * the port's IPv4 address statically to another port.
 */
public final class AddressAllocation {
  private final PendingTransaction draft;

  /**
   * Whether to behave like OVN towards unchanged ports: waiting ones get released addresses, and
   * others lose addresses that become static elsewhere.
   */
  private final boolean asOvn;

  /** IPv4 addresses that changed ports have statically; other ports cannot keep them. */
  private final Set<Claim> claimed = new HashSet<>();

  /** The current state, which each {@link AddressRequest} updates. */
  UsedAddresses used;

  private record Claim(UUID logicalSwitch, Address address) {}

  public AddressAllocation(PendingTransaction draft, UsedAddresses used) {
    this.draft = draft;
    this.used = used;
    this.asOvn = used.terms().asOvn();
  }

  /** Allocates addresses for valid rows and returns the resulting book. */
  public UsedAddresses settle() {
    var ports = release();
    for (var port : ports) {
      draft.valid(port).ifPresent(row -> used = OtherMacs.with(used, row, this::now));
    }
    var all = new ArrayList<AddressRequest>();
    for (var port : ports) {
      draft
          .valid(port)
          .filter(row -> ChangedPorts.mayAsk(row, used))
          .map(row -> new AddressRequest(this, draft, row, false))
          .ifPresent(all::add);
    }
    if (asOvn && draft.isTolerant()) {
      all.addAll(displaced(all));
    }
    settle(all);
    if (asOvn) {
      serveWaiting(ports);
    }
    return used;
  }

  /** Returns the book for rows whose addresses another member has allocated. */
  public UsedAddresses follow() {
    for (var port : release()) {
      draft.valid(port).ifPresent(row -> used = used.linked(row).with(row, this::now));
    }
    return used;
  }

  /** Updates the plans of switches, and releases the addresses of the ports that it returns. */
  private Set<RowIdentity> release() {
    var changed = ChangedPlans.of(draft, used);
    used = changed.used();
    var ports = new ChangedPorts(draft, used).of(changed.plans().keySet());
    ports.forEach(
        port -> draft.validOld(port).ifPresent(row -> used = used.without(row, this::old)));
    changed.plans().forEach((place, plan) -> used = used.planned(place.uuid(), plan));
    return ports;
  }

  boolean isClaimed(UUID logicalSwitch, Address address) {
    return claimed.contains(new Claim(logicalSwitch, address));
  }

  private void settle(List<AddressRequest> all) {
    all.stream().filter(request -> !request.arrives()).forEach(AddressRequest::keep);
    all.forEach(AddressRequest::take);
    all.forEach(AddressRequest::note);
    all.stream().filter(request -> request.arrives()).forEach(AddressRequest::keep);
    if (asOvn) {
      all.forEach(AddressRequest::hold);
    }
    all.forEach(AddressRequest::give);
    all.forEach(AddressRequest::write);
  }

  /**
   * Returns requests for the ports with an allocated IPv4 address that another port now has
   * statically.
   */
  private List<AddressRequest> displaced(List<AddressRequest> all) {
    var others = new ArrayList<AddressRequest>();
    for (var request : all) {
      for (var address : request.ownIpv4()) {
        var given = used.users(request.logicalSwitch(), address).given();
        claimed.add(new Claim(request.logicalSwitch(), address));
        given
            .map(uuid -> new RowIdentity(UsedAddresses.PORTS, uuid))
            .flatMap(draft::valid)
            .ifPresent(row -> others.add(again(row, request.row())));
      }
    }
    return others;
  }

  /** Returns a request for a port that did not change itself. */
  private AddressRequest again(Row row, Row cause) {
    draft.touch(
        new RowIdentity(row.kind(), row.uuid()), new RowIdentity(cause.kind(), cause.uuid()));
    used = used.without(row, this::now);
    return new AddressRequest(this, draft, row, true);
  }

  /** Allocates released addresses to waiting ports, the oldest first. */
  private void serveWaiting(Set<RowIdentity> ports) {
    var switches = new LinkedHashMap<UUID, Row>();
    for (var place : ports) {
      draft
          .validOld(place)
          .ifPresent(
              old ->
                  switches.putIfAbsent(
                      UUID.fromString(old.as(LogicalSwitchPort.class).getLogicalSwitch()), old));
    }
    switches.forEach(
        (logicalSwitch, cause) ->
            used.waiting(logicalSwitch).stream()
                .filter(uuid -> !ports.contains(new RowIdentity(UsedAddresses.PORTS, uuid)))
                .flatMap(uuid -> draft.valid(new RowIdentity(UsedAddresses.PORTS, uuid)).stream())
                .sorted(ChangedPlans.OLDEST_FIRST)
                .filter(this::mayBeServed)
                .forEach(row -> settle(List.of(again(row, cause)))));
  }

  /**
   * Returns whether another attempt may succeed. Nearly always an IPv4 address is missing and none
   * is free, which this check detects cheaply.
   */
  private boolean mayBeServed(Row row) {
    var port = row.as(LogicalSwitchPort.class);
    var logicalSwitch = UUID.fromString(port.getLogicalSwitch());
    boolean hasIpv4 =
        PortAddresses.given(port).stream().flatMap(Address::of).anyMatch(Address::isIpv4);
    return hasIpv4
        || used.plan(logicalSwitch).flatMap(AddressPlan::subnet).isEmpty()
        || used.freeIpv4(logicalSwitch).isPresent();
  }

  private Optional<Row> old(String routerPort) {
    return draft.validOld(UsedAddresses.ROUTER_PORTS, routerPort);
  }

  Optional<Row> now(String routerPort) {
    return draft.valid(UsedAddresses.ROUTER_PORTS, routerPort);
  }
}
