package io.heddle.northbound.resource;

import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import java.util.List;

/**
 * A provider network, with the addresses that Heddle may use there.
 *
 * @param uuid that of its switch
 * @param gateways the next hops to the outside
 */
record Uplink(String name, String uuid, List<Gateway> gateways, List<Range> pool) {
  /** Keys of the switch's external_ids, with values that spaces separate. */
  static final String GATEWAYS = "heddle-gateways";

  static final String POOL = "heddle-pool";

  static Uplink read(Rows rows, String name) {
    var stored = rows.named(LogicalSwitch.class, Mark.UPLINK, name);
    return new Uplink(
        name,
        stored.uuid(),
        Gateway.parse(words(stored.row(), GATEWAYS)),
        words(stored.row(), POOL).stream().map(Range::parse).toList());
  }

  /** Also counts the rows of other clients. */
  AddressBook book(Rows rows) {
    var book =
        new AddressBook(
            "uplink " + name,
            pool,
            gateways,
            address -> {
              rows.reserve(uuid, address);
              rows.reserve(address);
            });
    book.addPorts(rows.unrecorded().where(LogicalSwitchPort.class, "logical_switch", uuid));
    for (var port : rows.all(LogicalRouterPort.class)) {
      book.add(port.row().getNetworksList(), "router port " + port.row().getName());
    }
    for (var nat : rows.all(Nat.class)) {
      book.add(
          List.of(nat.row().getExternalIp()), "the translation of " + nat.row().getLogicalIp());
    }
    book.addServices(rows.all(LoadBalancer.class));
    return book;
  }

  private static List<String> words(LogicalSwitch row, String key) {
    if (!row.containsExternalIds(key)) {
      throw CommandFailure.refused(
          "uplink " + row.getName() + " has lost its external_ids:" + key + "; set that again");
    }
    return List.of(row.getExternalIdsOrThrow(key).strip().split("\\s+"));
  }
}
