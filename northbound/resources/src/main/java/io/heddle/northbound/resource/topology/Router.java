package io.heddle.northbound.resource.topology;

import io.heddle.model.net.Prefix;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The router of one or more networks. It exists as long as they do.
 *
 * @param uplinkName empty if it has none
 */
public record Router(String name, String uuid, String uplinkName, List<LogicalRouterPort> ports) {
  public static Router read(Rows rows, String name) {
    return rows.cached(
        Router.class,
        name,
        () -> {
          var uuid = rows.named(LogicalRouter.class, Mark.ROUTER, name).uuid();
          var ports = rows.where(LogicalRouterPort.class, "logical_router", uuid);
          return new Router(
              name, uuid, outside(ports).id(Mark.UPLINK), ports.stream().map(Stored::row).toList());
        });
  }

  /** Returns the port in an uplink among those of a router. */
  public static Stored<LogicalRouterPort> outside(List<Stored<LogicalRouterPort>> ports) {
    return Stored.first(
        ports.stream().filter(port -> !port.id(Mark.UPLINK).isEmpty()).toList(),
        LogicalRouterPort.getDefaultInstance());
  }

  /** Returns the names of its networks. */
  public Stream<String> networks() {
    var key = Mark.NETWORK.key();
    return ports.stream()
        .flatMap(port -> Fields.given(port.getExternalIdsOrDefault(key, "")).stream());
  }

  /** Returns the uplink, which the caller needs. */
  public Uplink uplink(Rows rows) {
    if (uplinkName.isEmpty()) {
      throw CommandFailure.refused(
          "router " + name + " has no uplink; add one with heddlectl network connect");
    }
    return Uplink.read(rows, uplinkName);
  }

  /** Refuses subnets of one of its ports that would hide those of another. */
  public void checkApart(Rows rows, String own, List<Gateway> gateways) {
    var subnets =
        rows.cached(
                Subnets.class,
                name,
                () -> {
                  var all = new ArrayList<Map.Entry<Prefix, String>>();
                  for (var port : ports) {
                    Addresses.subnets(port.getNetworksList())
                        .forEach(subnet -> all.add(Map.entry(subnet, port.getName())));
                  }
                  return new Subnets(all);
                })
            .withPorts;
    for (var other : subnets) {
      for (var gateway : gateways) {
        if (gateway.overlaps(other.getKey()) && !other.getValue().equals(own)) {
          throw CommandFailure.refused(
              "%s overlaps %s of the router's port %s"
                  .formatted(gateway.subnet(), other.getKey(), other.getValue()));
        }
      }
    }
  }

  private record Subnets(List<Map.Entry<Prefix, String>> withPorts) {}
}
