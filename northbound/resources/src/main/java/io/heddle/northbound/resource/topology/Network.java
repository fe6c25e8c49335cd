package io.heddle.northbound.resource.topology;

import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.northbound.resource.value.Range;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.stream.Stream;

/**
 * A switch with subnets.
 *
 * @param uuid that of the switch
 * @param router its name; empty if it has none
 */
public record Network(String name, String uuid, String router, List<Gateway> gateways) {
  /** Keys of the switch's external_ids. */
  public static final String SUBNETS = "heddle-subnets";

  public static final String NO_ROUTER = "heddle-no-router";
  public static final String POOL = "heddle-port-pool";
  public static final String PEERS = "heddle-peers";

  public static Network read(Rows rows, String name) {
    return rows.cached(
        Network.class,
        name,
        () -> {
          var own = rows.named(LogicalSwitch.class, Mark.NETWORK, name);
          var uuid = own.uuid();
          if (!own.id(NO_ROUTER).isEmpty()) {
            return new Network(name, uuid, "", Gateway.parse(own.words(SUBNETS)));
          }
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
                choices(rows),
                gateways,
                address ->
                    Stream.concat(
                        rows.ports(uuid, address).map(AddressBook.User::of),
                        rows.unrecorded().having(LoadBalancer.class, address).stream()
                            .filter(
                                service ->
                                    !router.isEmpty() && service.id(Mark.ROUTER).equals(router))
                            .map(AddressBook.User::ofService)),
                address -> {
                  rows.reserve(uuid, address);
                  rows.having(LoadBalancer.class, address);
                },
                (address, draft) -> 0));
  }

  /** The gateways of a network; none if rows are lost. */
  public static List<Gateway> gateways(Rows rows, String name) {
    var own = rows.first(LogicalSwitch.getDefaultInstance(), Mark.NETWORK, name);
    return Gateway.in(
        own.id(NO_ROUTER).isEmpty()
            ? rows.first(LogicalRouterPort.getDefaultInstance(), Mark.NETWORK, name)
                .row()
                .getNetworksList()
            : own.words(SUBNETS));
  }

  /**
   * Equal for the networks in which an address means the same port: the router's name, if there is
   * one.
   */
  public static String scope(Rows rows, String name) {
    return Fields.given(router(rows, name)).orElse("none for " + name);
  }

  /** Returns the router's name, which the caller needs. */
  public String neededRouter() {
    if (router.isEmpty()) {
      throw CommandFailure.refused("network " + name + " has no router of Heddle");
    }
    return router;
  }

  /** The addresses that Heddle chooses from. */
  private List<Range> choices(Rows rows) {
    var pool =
        rows.named(LogicalSwitch.class, Mark.NETWORK, name).words(POOL).stream()
            .map(Range::parse)
            .toList();
    var whole =
        gateways.stream()
            .filter(
                own -> pool.stream().noneMatch(range -> range.first().isIpv6() == own.isIpv6()));
    return Stream.concat(pool.stream(), whole.map(own -> Range.hosts(own.subnet()))).toList();
  }
}
