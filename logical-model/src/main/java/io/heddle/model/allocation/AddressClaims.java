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
import java.util.List;
import java.util.Set;
import java.util.UUID;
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
  /** The revision since which a row has its addresses. */
  public static long since(Row row) {
    long claimed =
        switch (row.value()) {
          case LogicalSwitchPort port -> port.getClaimed();
          case Nat nat -> nat.getClaimed();
          case LoadBalancer balancer -> balancer.getClaimed();
          default -> 0;
        };
    return Math.max(row.created(), claimed);
  }

  public void settle() {
    if (FormatVersion.of(before) < FormatVersion.VERSION || draft.rereads()) {
      return;
    }
    for (var place : draft.places()) {
      var old = draft.old(place);
      if (old.isPresent() && !draft.restores(place)) {
        draft.row(place).ifPresent(now -> compare(old.get().value(), now));
      }
    }
  }

  private void compare(Message old, Row now) {
    switch (now.value()) {
      case Nat nat when gains((Nat) old, nat) -> renew(now);
      case LoadBalancer balancer when gains((LoadBalancer) old, balancer, now.uuid()) -> renew(now);
      case LogicalSwitchPort port when gains((LogicalSwitchPort) old, port) -> renewPort(now);
      case LogicalRouterPort port when gains((LogicalRouterPort) old, port) -> renewLink(port);
      case LogicalRouter router when isEnabled(router) && !isEnabled((LogicalRouter) old) ->
          before
              .values(LogicalRouterPort.class, "logical_router", now.uuid().toString())
              .forEach(this::renewLink);
      default -> {}
    }
  }

  private static boolean gains(Nat old, Nat now) {
    return gains(List.of(old.getExternalIp()), List.of(now.getExternalIp()))
        || gains(List.of(old.getExternalMac()), List.of(now.getExternalMac()))
        || !old.getRoutersList().containsAll(now.getRoutersList());
  }

  /** A load balancer has one age for many VIPs, so it keeps that unless a new one is in use. */
  private boolean gains(LoadBalancer old, LoadBalancer now, UUID uuid) {
    return now.getVipsMap().keySet().stream()
        .filter(vip -> !old.containsVips(vip))
        .flatMap(vip -> AddressText.canonical(AddressText.withoutPort(vip)).stream())
        .filter(ip -> !before.index(LoadBalancer.class, DerivedIndexes.ADDRESS, ip).contains(uuid))
        .anyMatch(
            ip ->
                Stream.of(
                        LoadBalancer.class, Nat.class, LogicalRouterPort.class, LogicalRouter.class)
                    .anyMatch(type -> !before.index(type, DerivedIndexes.ADDRESS, ip).isEmpty()));
  }

  private static boolean gains(LogicalSwitchPort old, LogicalSwitchPort now) {
    return (old.hasEnabled() && !old.getEnabled() && (!now.hasEnabled() || now.getEnabled()))
        || !old.getLogicalSwitch().equals(now.getLogicalSwitch())
        || gains(old.getAddressesList(), now.getAddressesList());
  }

  private static boolean gains(LogicalRouterPort old, LogicalRouterPort now) {
    return (old.hasEnabled() && !old.getEnabled() && (!now.hasEnabled() || now.getEnabled()))
        || gains(List.of(old.getMac()), List.of(now.getMac()))
        || gains(old.getNetworksList(), now.getNetworksList());
  }

  private static boolean isEnabled(LogicalRouter router) {
    return !router.hasEnabled() || router.getEnabled();
  }

  /** Another spelling of an address is no new claim. */
  private static boolean gains(List<String> old, List<String> now) {
    return !old.equals(now) && !addresses(old).containsAll(addresses(now));
  }

  private static Set<Address> addresses(List<String> values) {
    return SelectedRows.addresses(LogicalSwitchPort.newBuilder().addAllAddresses(values).build())
        .collect(Collectors.toSet());
  }

  /** A router claims its addresses through the switch's port that leads to it. */
  private void renewLink(LogicalRouterPort port) {
    SwitchPorts.leadingTo(port.getName(), before)
        .flatMap(link -> draft.row(link.kind(), link.uuid()).stream())
        .forEach(this::renewPort);
  }

  private void renewPort(Row row) {
    var port = row.as(LogicalSwitchPort.class);
    if (Stream.of("localnet", "l2gateway")
        .anyMatch(type -> !SwitchPorts.ofType(port.getLogicalSwitch(), type, before).isEmpty())) {
      renew(row);
    }
  }

  private void renew(Row row) {
    var field = row.kind().column("claimed").field();
    draft.touch(new RowIdentity(row.kind(), row.uuid()));
    draft.write(row.kind(), row.uuid(), draft.edit(row).setField(field, revision).build());
  }
}
