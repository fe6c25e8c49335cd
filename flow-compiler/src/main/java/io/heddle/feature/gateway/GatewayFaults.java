package io.heddle.feature.gateway;

import io.heddle.engine.Reads;
import io.heddle.feature.gateway.Gateways.Place;
import io.heddle.feature.gateway.LocalRouting.RedirectingAt;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Routing.RouterPort;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.GatewayChoice.Origin;
import io.heddle.model.net.Quoted;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reports routers' ports without a gateway, and settings about gateways that have no effect. */
final class GatewayFaults {
  private static final String KIND = "LogicalRouterPort";

  private GatewayFaults() {}

  /**
   * Reports the faults of a port that packets pass on certain chassis only.
   *
   * @param place these chassis
   */
  static void report(RouterPort port, Place place, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouterPort.class, port.uuid()).orElseThrow();
    var choice = GatewayChoice.written(port.uuid(), row, network);
    var faults = new ArrayList<String>();
    ignoredGateways(port, row, choice, network).ifPresent(faults::add);
    if (place.list().isEmpty(network)) {
      var fault = "has no gateway: " + noGateway(port, choice, network);
      out.problem(Impact.OUTAGE, KIND, port.name(), fault);
    } else {
      faults.addAll(ofGateways(port, choice, network));
      redirection(port, row, choice, network).ifPresent(faults::add);
      residence(row, choice, network).ifPresent(faults::add);
    }
    faults.forEach(fault -> out.problem(Impact.DEGRADED, KIND, port.name(), fault));
  }

  private static String noGateway(RouterPort port, GatewayChoice choice, Reads network) {
    if (choice.origin() == Origin.NONE) {
      var networks = physicalNetworks(port, network);
      return networks.isEmpty()
          ? "its switch names no physical network; set options:network_name of the localnet port"
          : "no host is connected to the network "
              + networks
              + "; add it to ovn-bridge-mappings of a host";
    }
    return choice.isOfPort() && choice.candidates().isEmpty()
        ? "its ha_chassis_group is empty; add a chassis"
        : "none of its chassis exists; assign another";
  }

  /** The names of the physical networks that the port's switch leads to, normally one. */
  private static String physicalNetworks(RouterPort port, Reads network) {
    return Routing.attached(port.name(), network).stream()
        .flatMap(at -> network.related(Uplinks.NETWORK_PORTS, at.logicalSwitch()).stream())
        .flatMap(uuid -> network.get(LogicalSwitchPort.class, uuid).stream())
        .map(row -> row.getOptionsOrDefault("network_name", ""))
        .filter(name -> !name.isEmpty())
        .distinct()
        .sorted()
        .collect(Collectors.joining(" or "));
  }

  private static Optional<String> ignoredGateways(
      RouterPort port, LogicalRouterPort row, GatewayChoice choice, Reads network) {
    boolean listed =
        !network.index(GatewayChassis.class, "router_ports", port.uuid().toString()).isEmpty();
    if (choice.origin() == Origin.ROUTER && (listed || row.hasHaChassisGroup())) {
      return Optional.of(
          "its gateway has no effect, because options:chassis of its router names "
              + choice.candidates().get(0)
              + "; remove the gateway of this port");
    }
    return listed && row.hasHaChassisGroup()
        ? Optional.of(
            "its gateway_chassis has no effect beside its ha_chassis_group; remove its gateway_chassis")
        : Optional.empty();
  }

  private static List<String> ofGateways(RouterPort port, GatewayChoice choice, Reads network) {
    var faults = new ArrayList<String>();
    if (choice.isOfPort()) {
      if (!port.peer().isEmpty()) {
        faults.add("its gateway has no effect before another router; connect both by a switch");
      }
      // Otherwise a wrong name among several gateways shows only when the others fail.
      choice.candidates().stream()
          .filter(name -> network.index(Chassis.class, "name", name).isEmpty())
          .map(name -> "its gateway " + name + " does not exist; connect this host or name another")
          .forEach(faults::add);
    }
    return faults;
  }

  private static Optional<String> redirection(
      RouterPort port, LogicalRouterPort row, GatewayChoice choice, Reads network) {
    var type = row.getOptionsOrDefault("redirect-type", "overlay");
    if (type.equalsIgnoreCase("overlay")) {
      return Optional.empty();
    } else if (!type.equalsIgnoreCase("bridged")) {
      return Optional.of(
          "options:redirect-type is " + Quoted.of(type) + "; set overlay or bridged");
    }
    return choice.isOfPort() && network.ask(new RedirectingAt(port.uuid())).isEmpty()
        ? Optional.of(
            "options:redirect-type has no effect, because no host has a MAC address for the network"
                + " of this port; set ovn-chassis-mac-mappings")
        : Optional.empty();
  }

  /** The option of a port without a gateway applies only if one other port has one. */
  private static Optional<String> residence(
      LogicalRouterPort row, GatewayChoice choice, Reads network) {
    boolean wanted =
        row.getOptionsOrDefault("reside-on-redirect-chassis", "").equalsIgnoreCase("true");
    if (!wanted || choice.origin() != Origin.NONE) {
      return Optional.empty();
    }
    long gateways =
        network.index(LogicalRouterPort.class, "logical_router", row.getLogicalRouter()).stream()
            .filter(
                uuid ->
                    network
                        .get(LogicalRouterPort.class, uuid)
                        .filter(other -> GatewayChoice.written(uuid, other, network).isOfPort())
                        .isPresent())
            .count();
    return gateways > 1
        ? Optional.of(
            "options:reside-on-redirect-chassis has no effect, because "
                + gateways
                + " ports of the router have gateways; assign one to this port, too")
        : Optional.empty();
  }
}
