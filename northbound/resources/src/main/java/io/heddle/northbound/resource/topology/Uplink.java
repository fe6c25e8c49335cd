package io.heddle.northbound.resource.topology;

import io.heddle.model.net.Address;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.northbound.resource.value.Range;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Nat;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A provider network, with the addresses that Heddle may use there.
 *
 * @param uuid that of its switch
 * @param gateways the next hops to the outside
 */
public record Uplink(String name, String uuid, List<Gateway> gateways, List<Range> pool) {
  /** Keys of the switch's external_ids, with values that spaces separate. */
  public static final String GATEWAYS = "heddle-gateways";

  public static final String POOL = "heddle-pool";

  public static Uplink read(Rows rows, String name) {
    return rows.cached(
        Uplink.class,
        name,
        () -> {
          var stored = rows.named(LogicalSwitch.class, Mark.UPLINK, name);
          return new Uplink(
              name,
              stored.uuid(),
              Gateway.parse(words(stored.row(), GATEWAYS)),
              words(stored.row(), POOL).stream().map(Range::parse).toList());
        });
  }

  public AddressBook book(Rows rows) {
    return rows.cached(
        AddressBook.class,
        uuid,
        () ->
            new AddressBook(
                Mark.UPLINK,
                name,
                pool,
                pool,
                gateways,
                address -> users(rows.unrecorded(), address),
                address -> {
                  rows.reserve(uuid, address);
                  rows.reserve(address);
                  Reservation.row(rows, address);
                },
                this::released));
  }

  /** An address that this change releases is the last choice. */
  private long released(Address address, Draft draft) {
    return isUsed(address, draft.base())
        ? Long.MAX_VALUE
        : ReleasedAddresses.order(
            draft.base().first(LogicalSwitch.getDefaultInstance(), Mark.UPLINK, name).row(),
            address);
  }

  boolean isUsed(Address address, Rows rows) {
    return users(rows.unrecorded(), address).findAny().isPresent();
  }

  /** Also counts the rows of other clients. A router's UUID holds its port and its SNAT rules. */
  private Stream<AddressBook.User> users(Rows rows, Address address) {
    var users = new ArrayList<AddressBook.User>();
    rows.ports(uuid, address).forEach(port -> users.add(AddressBook.User.of(port)));
    for (var port : rows.having(LogicalRouterPort.class, address)) {
      users.add(
          new AddressBook.User(
              port.row().getLogicalRouter(), "router port " + port.row().getName()));
    }
    for (var nat : rows.having(Nat.class, address)) {
      var holder =
          nat.row().getType().equals("snat")
              ? String.join(",", nat.row().getRoutersList())
              : AddressBook.User.floating(nat.id(Mark.PORT));
      users.add(new AddressBook.User(holder, "the translation of " + nat.row().getLogicalIp()));
    }
    rows.having(LoadBalancer.class, address)
        .forEach(service -> users.add(AddressBook.User.ofService(service)));
    Reservation.row(rows, address).map(Reservation::user).ifPresent(users::add);
    return users.stream();
  }

  private static List<String> words(LogicalSwitch row, String key) {
    if (!row.containsExternalIds(key)) {
      throw CommandFailure.refused(
          "uplink " + row.getName() + " has lost its external_ids:" + key + "; set that again");
    }
    return List.of(row.getExternalIdsOrThrow(key).strip().split("\\s+"));
  }
}
