package io.heddle.feature.function;

import io.heddle.engine.Reads;
import io.heddle.feature.function.Uses.ActiveOf;
import io.heddle.feature.function.Uses.Use;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.problem.Impact;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.NetworkFunction;
import io.heddle.v1.NetworkFunctionGroup;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Reports groups whose packets reach no function, and functions that cannot be used. */
final class FunctionFaults {
  private static final String GROUP = "NetworkFunctionGroup";

  private static final String PORT = "LogicalSwitchPort";

  private static final String SECURED =
      "belongs to the network function %s, but port_security drops the frames of other ports; clear it";

  private static final String UNMARKED =
      "belongs to the network function %s, which sends from the addresses of other ports; set"
          + " options:is-nf=true";

  private FunctionFaults() {}

  /** Whether frames pass while no function of the group works. */
  static boolean failsOpen(NetworkFunctionGroup group) {
    return FunctionGroups.taps(group) || group.getFallback().equals("fail-open");
  }

  static void reportGroup(UUID uuid, Reads network, Emission.Sink out) {
    var group = network.get(NetworkFunctionGroup.class, uuid).orElseThrow();
    if (FunctionGroups.taps(group)) {
      return;
    }
    for (var member : group.getNetworkFunctionList()) {
      network
          .row(NetworkFunction.class, UUID.fromString(member))
          .ifPresent(
              function ->
                  FunctionGroups.fault(function, network)
                      .map(fault -> "does not use " + function.name() + ": " + fault)
                      .ifPresent(fault -> out.problem(GROUP, group.getName(), fault)));
    }
  }

  static void reportUse(Use use, Reads network, Emission.Sink out) {
    var group = network.get(NetworkFunctionGroup.class, use.group()).orElseThrow();
    var active = network.ask(new ActiveOf(use.group()));
    var ends = Uses.active(use, network);
    if (ends.isEmpty()) {
      var name = network.get(LogicalSwitch.class, use.logicalSwitch()).orElseThrow().getName();
      var effect = failsOpen(group) ? "pass without a function" : "are dropped";
      out.problem(
          impact(group),
          GROUP,
          group.getName(),
          "packets of its rules in switch %s %s, because %s"
              .formatted(name, effect, cause(active, use, network)));
    } else {
      Stream.of(ends.get().inner(), ends.get().outer())
          .distinct()
          .forEach(port -> reportPort(port, group, active.orElseThrow().name(), out));
    }
  }

  private static void reportPort(
      Port port, NetworkFunctionGroup group, String function, Emission.Sink out) {
    if (port.secured()) {
      out.problem(Impact.OUTAGE, PORT, port.name(), SECURED.formatted(function));
    } else if (!port.ofFunction() && !FunctionGroups.taps(group)) {
      out.problem(Impact.NOTICE, PORT, port.name(), UNMARKED.formatted(function));
    }
  }

  private static Impact impact(NetworkFunctionGroup group) {
    if (FunctionGroups.taps(group)) {
      return Impact.DEGRADED;
    }
    return failsOpen(group) ? Impact.SECURITY : Impact.OUTAGE;
  }

  private static String cause(Optional<Row> active, Use use, Reads network) {
    if (active.isEmpty()) {
      return "none works; check that the ports of a function are up and that it forwards probes";
    }
    var name = active.get().name();
    var ports = Uses.ports(active.get(), use, network);
    if (ports.isEmpty()) {
      return name + " has no ports there; add ports that have its ports as parent_name";
    }
    return Stream.of(ports.get().inner(), ports.get().outer())
        .filter(port -> !Uses.hasWays(port, network))
        .findFirst()
        .map(port -> "the VNIs of port " + port.name() + " are taken; delete it and add it again")
        .orElse("the ports of " + name + " there are down; enable them and set their tags");
  }
}
