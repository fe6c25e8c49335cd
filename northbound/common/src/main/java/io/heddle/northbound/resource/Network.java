package io.heddle.northbound.resource;

import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;

/**
 * A switch with DHCP, behind a router.
 *
 * @param uuid that of the switch
 * @param router its name
 */
record Network(String name, String uuid, String router, List<Gateway> gateways) {
  static Network read(Rows rows, String name) {
    var uuid = rows.named(LogicalSwitch.class, Mark.NETWORK, name).uuid();
    var port = rows.part(LogicalRouterPort.class, Mark.NETWORK, name).row();
    return new Network(
        name,
        uuid,
        port.getExternalIdsOrDefault(Mark.ROUTER.key(), ""),
        Gateway.parse(port.getNetworksList()));
  }

  /** Returns the name of the group of its ports. Matches allow no hyphen there. */
  static String group(String network) {
    return "network_" + network.replace('-', '_');
  }

  List<Stored<LogicalSwitchPort>> ports(Rows rows) {
    return rows.unrecorded().where(LogicalSwitchPort.class, "logical_switch", uuid);
  }

  AddressBook book(Rows rows, List<Stored<LogicalSwitchPort>> ports) {
    var book =
        new AddressBook(
            "network " + name,
            gateways.stream().map(gateway -> Range.hosts(gateway.subnet())).toList(),
            gateways,
            address -> rows.reserve(uuid, address));
    book.addPorts(ports);
    book.addServices(rows.marked(LoadBalancer.class, Mark.ROUTER, router));
    return book;
  }
}
