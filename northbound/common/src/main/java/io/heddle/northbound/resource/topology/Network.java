package io.heddle.northbound.resource.topology;

import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.northbound.resource.value.Range;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.stream.Stream;

/**
 * A switch with DHCP, behind a router.
 *
 * @param uuid that of the switch
 * @param router its name
 */
public record Network(String name, String uuid, String router, List<Gateway> gateways) {
  public static Network read(Rows rows, String name) {
    return rows.cached(
        Network.class,
        name,
        () -> {
          var uuid = rows.named(LogicalSwitch.class, Mark.NETWORK, name).uuid();
          var port = rows.part(LogicalRouterPort.class, Mark.NETWORK, name);
          return new Network(
              name, uuid, port.id(Mark.ROUTER), Gateway.parse(port.row().getNetworksList()));
        });
  }

  /** The name of a network's router; empty if rows are lost. */
  public static String router(Rows rows, String name) {
    var ports = rows.marked(LogicalRouterPort.class, Mark.NETWORK, name);
    return ports.isEmpty() ? "" : ports.get(0).id(Mark.ROUTER);
  }

  public Stored<PortGroup> group(Rows rows) {
    return rows.part(PortGroup.class, Mark.NETWORK, name);
  }

  public AddressBook book(Rows rows) {
    return rows.cached(
        AddressBook.class,
        uuid,
        () ->
            new AddressBook(
                Mark.NETWORK,
                name,
                gateways.stream().map(gateway -> Range.hosts(gateway.subnet())).toList(),
                gateways,
                address ->
                    Stream.concat(
                        rows.ports(uuid, address).map(AddressBook.User::of),
                        rows.unrecorded().having(LoadBalancer.class, address).stream()
                            .filter(service -> service.id(Mark.ROUTER).equals(router))
                            .map(AddressBook.User::ofService)),
                address -> {
                  rows.reserve(uuid, address);
                  rows.having(LoadBalancer.class, address);
                },
                (address, draft) -> 0));
  }
}
