package io.heddle.kubernetes.rows;

import com.google.common.collect.Maps;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.net.BridgeMappings;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The router, and the physical networks in which nodes exchange its packets without tunnels. Nodes
 * name these networks in their {@code ovn-bridge-mappings}.
 */
final class RouterRows {
  private static final String DIRECT = "k8s-";

  private RouterRows() {}

  static boolean dependsOn(Change change) {
    if (change.uuid().equals(Names.uuid(Names.ROUTER))) {
      return !routing(change.before()).equals(routing(change.after()));
    }
    return change.kind().type() == Chassis.class
        && !networks(change.before().stream()).equals(networks(change.after().stream()));
  }

  static Part part(Snapshot snapshot) {
    var part = Part.of("router");
    var router =
        LogicalRouter.newBuilder()
            .setName(Names.ROUTER)
            .putAllOptions(routing(snapshot.row(LogicalRouter.class, Names.uuid(Names.ROUTER))));
    // Without this mark, a leader of 0.5.0 would open tenants' pods and drop EgressFirewalls.
    router.putExternalIds("k8s.heddle.io/strict", "true");
    for (var network : networks(snapshot.rows(Chassis.class).values().stream())) {
      router.putOptions("transport", "direct");
      var logicalSwitch = Names.uuid("direct " + network);
      part.add(logicalSwitch, LogicalSwitch.newBuilder().setName(Names.fit(network)));
      part.add(
          Names.uuid("wire " + network),
          LogicalSwitchPort.newBuilder()
              .setName(Names.fit("k8s.wire/" + network))
              .setLogicalSwitch(logicalSwitch.toString())
              .setType("localnet")
              .addAddresses("unknown")
              .putOptions("network_name", network)
              .putOptions("direct_router", Names.ROUTER));
    }
    part.add(Names.uuid(Names.ROUTER), router);
    return part;
  }

  /** The router's options for BGP, which belong to the administrator. */
  private static Map<String, String> routing(Optional<Row> router) {
    return router
        .map(
            row ->
                Maps.filterKeys(
                    row.as(LogicalRouter.class).getOptionsMap(),
                    key -> key.startsWith(RoutingOptions.ENABLED)))
        .orElse(Map.of());
  }

  private static Set<String> networks(Stream<Row> chassis) {
    return chassis
        .map(row -> row.as(Chassis.class).getOtherConfigOrDefault(BridgeMappings.KEY, ""))
        .flatMap(text -> BridgeMappings.parse(text).bridges().keySet().stream())
        .filter(network -> network.startsWith(DIRECT))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
