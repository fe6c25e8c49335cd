package io.heddle.northbound.resource.topology;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import com.google.common.primitives.Longs;
import com.google.protobuf.Message;
import io.heddle.model.net.Address;
import io.heddle.model.state.Change;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Nat;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Remembers in which order an uplink's addresses became free, because clients keep connecting to a
 * public address after its release. Each has a key in the external_ids of the uplink's switch, so
 * that a rollback of one release does not conflict with later ones.
 */
public final class ReleasedAddresses {
  /** Maximum number of released addresses that an uplink remembers. */
  static final int REMEMBERED = 500;

  static final String PREFIX = "heddle-released-";

  private ReleasedAddresses() {}

  /** A number that is higher for a later release; 0 if none is remembered. */
  static long order(LogicalSwitch uplink, Address address) {
    return number(uplink.getExternalIdsOrDefault(PREFIX + address, ""));
  }

  public static void record(List<Change> changes, Draft draft) {
    var concerned = LinkedHashMultimap.<String, Address>create();
    for (var change : changes) {
      change.before().ifPresent(row -> add(row.value(), draft.base().unrecorded(), concerned));
      change.after().ifPresent(row -> add(row.value(), draft.rows().unrecorded(), concerned));
    }
    concerned.asMap().forEach((uplink, addresses) -> record(uplink, addresses, draft));
  }

  private static void add(Message row, Rows rows, Multimap<String, Address> concerned) {
    switch (row) {
      case LogicalRouterPort port ->
          concerned.putAll(Mark.UPLINK.in(port), Addresses.in(port.getNetworksList()));
      case Nat nat when !Mark.PORT.in(nat).isEmpty() ->
          concerned.putAll(
              uplink(Network.router(rows, Mark.NETWORK.in(nat)), rows),
              Addresses.in(List.of(nat.getExternalIp())));
      case LoadBalancer service ->
          concerned.putAll(
              uplink(Mark.ROUTER.in(service), rows), Addresses.in(service.getVipsMap().keySet()));
      case AddressSet set when !Mark.RESERVATION.in(set).isEmpty() ->
          concerned.putAll(Mark.RESERVATION.in(set), Addresses.in(set.getAddressesList()));
      default -> {}
    }
  }

  private static String uplink(String router, Rows rows) {
    return Router.outside(rows.marked(LogicalRouterPort.class, Mark.ROUTER, router))
        .id(Mark.UPLINK);
  }

  private static void record(String name, Collection<Address> addresses, Draft draft) {
    var rows = draft.rows();
    var old = rows.first(LogicalSwitch.getDefaultInstance(), Mark.UPLINK, name);
    if (old.id(Uplink.POOL).isEmpty() || old.id(Uplink.GATEWAYS).isEmpty()) {
      return;
    }
    var uplink = Uplink.read(rows, name);
    var released = new HashMap<>(old.row().getExternalIdsMap());
    released.keySet().removeIf(key -> !key.startsWith(PREFIX));
    var row = old.row().toBuilder();
    released.keySet().forEach(row::removeExternalIds);
    long next = released.values().stream().mapToLong(ReleasedAddresses::number).max().orElse(0) + 1;
    for (var address : addresses) {
      if (uplink.isUsed(address, rows)) {
        released.remove(PREFIX + address);
      } else if (uplink.pool().stream().anyMatch(range -> range.contains(address))) {
        released.putIfAbsent(PREFIX + address, "" + next);
      }
    }
    released.entrySet().stream()
        .sorted(
            Comparator.comparingLong((Map.Entry<String, String> one) -> -number(one.getValue()))
                .thenComparing(Map.Entry::getKey))
        .limit(REMEMBERED)
        .forEach(one -> row.putExternalIds(one.getKey(), one.getValue()));
    draft.saveShared(old, row);
  }

  private static long number(String text) {
    return Objects.requireNonNullElse(Longs.tryParse(text), 0L);
  }
}
