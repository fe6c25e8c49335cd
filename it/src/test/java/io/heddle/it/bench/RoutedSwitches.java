package io.heddle.it.bench;

import io.heddle.compiler.TestNetwork;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;

/**
 * The network of a cluster: one router, and one switch for each chassis, which has all its ports.
 */
final class RoutedSwitches {
  private RoutedSwitches() {}

  /** The transactions that create the network. */
  static List<List<Operation>> transactions(int chassis, int ports) {
    var all = new ArrayList<List<Operation>>();
    var hosts = new ArrayList<Operation>();
    for (int c = 0; c < chassis; c++) {
      hosts.addAll(TestNetwork.chassis("hv" + c, c, "geneve"));
    }
    hosts.add(Edit.put(LogicalRouter.newBuilder().setName("r").build()));
    all.add(hosts);
    for (int s = 0; s < chassis; s++) {
      var operations = new ArrayList<Operation>();
      operations.add(Edit.put(LogicalSwitch.newBuilder().setName("s" + s).build()));
      operations.addAll(link("r", "s" + s, String.format("10.%d.%d.1/24", s / 256, s % 256), s));
      for (int p = 0; p < ports; p++) {
        var name = "s" + s + "-p" + p;
        var mac = String.format("02:%02x:%02x:00:00:%02x", s >> 8, s & 255, p);
        var ip = String.format("10.%d.%d.%d", s / 256, s % 256, 2 + p);
        operations.add(TestNetwork.port(name, "s" + s, mac + " " + ip));
        operations.add(TestNetwork.bind(name, "hv" + s, 1 + p));
      }
      all.add(operations);
    }
    return all;
  }

  private static List<Operation> link(String router, String logicalSwitch, String network, int n) {
    var name = router + "-" + logicalSwitch;
    return List.of(
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName(name)
                .setLogicalRouter(router)
                .setMac(String.format("0e:00:00:%02x:%02x:%02x", n >> 16, n >> 8 & 255, n & 255))
                .addNetworks(network)
                .build()),
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName(logicalSwitch + "-" + router)
                .setLogicalSwitch(logicalSwitch)
                .setType("router")
                .addAddresses("router")
                .putOptions("router-port", name)
                .build()));
  }
}
