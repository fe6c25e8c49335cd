package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.store.Edit;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.NbGlobal;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GatewayWatchTest {
  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");

  @Test
  void sessionsHaveTheTimersOfTheNetworkExceptForTheClock() {
    network.chassis("hv1", "192.0.2.1", "geneve");
    network.chassis("hv2", "192.0.2.2", "geneve");
    var port =
        LogicalRouterPort.newBuilder()
            .setName("p")
            .setLogicalRouter("r")
            .setMac("0a:00:00:00:00:01");
    network.observe(
        Edit.put(LogicalRouter.newBuilder().setName("r").build()), Edit.put(port.build()));
    for (var name : List.of("hv1", "hv2")) {
      network.observe(
          Edit.put(
              GatewayChassis.newBuilder()
                  .setName(name)
                  .addRouterPorts("p")
                  .setChassisName(name)
                  .build()));
    }
    host.bridge("br-int");
    assertEquals(List.of("200 200 3", "200 200 3"), sessions(Map.of()));
    assertEquals(
        List.of("200 200 3", "1000 100 6"),
        sessions(Map.of("bfd-min-rx", "1000", "bfd-min-tx", "100", "bfd-mult", "6")));
    assertEquals(
        List.of("200 200 3", "200 500 3"),
        sessions(Map.of("bfd-min-rx", "soon", "bfd-min-tx", "500", "bfd-mult", "256")));
  }

  /** Returns the timers of the host's session with itself and of that with the other gateway. */
  private List<String> sessions(Map<String, String> options) {
    network.observe(Edit.put(new UUID(1, 1), NbGlobal.newBuilder().putAllOptions(options).build()));
    var bridge = host.state().bridge("br-int").orElseThrow();
    host.carryOut(GatewayWatch.edits(network.row("hv1"), host.state(), bridge, network.snapshot()));
    return host.state()
        .interfaces()
        .values()
        .filter(row -> row.name().matches("heddle-gw\\d+"))
        .sortBy(HostRows.Interface::name)
        .map(
            row ->
                row.bfd().get("min_rx")
                    + " "
                    + row.bfd().get("min_tx")
                    + " "
                    + row.bfd().get("mult"))
        .toJavaList();
  }
}
