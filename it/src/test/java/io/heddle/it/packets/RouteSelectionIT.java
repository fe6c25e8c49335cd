package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.TestNetwork;
import io.heddle.framework.packet.Packet;
import io.heddle.model.store.Edit;
import io.heddle.openflow.wire.ListenException;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.StaticRoute;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * A real switch chooses one of several routes by exactly their selection_fields (ovn-nb(5)). Packet
 * files cannot show that, because the tracer always takes the first route.
 */
class RouteSelectionIT {
  private static final List<String> VARIED =
      List.of("eth_src", "ip_src", "ip_dst", "tp_src", "tp_dst");
  private static final int VALUES = 12;

  /**
   * @param first the fields of the first route
   * @param others those of the other routes
   */
  private record Case(
      boolean ipv6, String protocol, String first, String others, String effective) {
    Case(boolean ipv6, String protocol, String fields, String effective) {
      this(ipv6, protocol, fields, fields, effective);
    }
  }

  private static final List<Case> CASES =
      List.of(
          new Case(false, "udp", "ip_src", "ip_src"),
          new Case(false, "tcp", "ip_proto ip_src ip_dst", "ip_src ip_dst"),
          new Case(false, "tcp", "ip_dst tp_dst", "ip_dst tp_dst"),
          new Case(false, "udp", "eth_src eth_dst tp_src", "eth_src tp_src"),
          new Case(false, "udp", "ip_src ip_dst", "ip_dst tp_src", "ip_dst"),
          new Case(false, "udp", "ip_src", "", "ip_src ip_dst tp_src tp_dst"),
          new Case(true, "udp", "ipv6_src ipv6_dst tp_dst", "ip_src ip_dst tp_dst"),
          new Case(true, "tcp", "ip_src ipv6_dst", "ip_dst"),
          new Case(true, "udp", "ip_src", "ip_src"));

  @Test
  void onlyTheSelectedHeadersChooseTheRoute() throws IOException, ListenException {
    var ports = Map.of(1, "p1", 2, "p2", 3, "p3", 4, "p4");

    try (var pool = new SwitchPool(1);
        var at = new SingleSwitchNetwork(pool, List.of(), rows(), ports)) {
      assertEquals(List.of(), List.copyOf(at.problems()));
      for (int number = 0; number < CASES.size(); number++) {
        var choosing = new HashSet<String>();
        for (var field : VARIED) {
          var hops = new HashSet<String>();
          for (int value = 1; value <= VALUES && hops.size() < 2; value++) {
            var reached = at.send("p1", packet(number, field, value)).keySet();
            assertTrue(reached.size() == 1 && !reached.contains("p1"), () -> "" + reached);
            hops.addAll(reached);
          }
          if (hops.size() > 1) {
            choosing.add(field);
          }
        }
        assertEquals(
            Set.of(CASES.get(number).effective().split(" ")), choosing, "" + CASES.get(number));
      }
    }
  }

  private static Packet packet(int number, String field, int value) {
    var values = new HashMap<String, Integer>();
    VARIED.forEach(name -> values.put(name, 20 + (name.equals(field) ? value : 0)));
    var one = CASES.get(number);
    var addresses = one.ipv6() ? "ip6 fd00::%d > fd01:%d::%d" : "ip 10.0.0.%d > 10.1.%d.%d";
    return Packet.parse(
        ("eth 0a:00:00:00:01:%d > 0e:01 " + addresses + " %s %d > %d")
            .formatted(
                values.get("eth_src"),
                values.get("ip_src"),
                number,
                values.get("ip_dst"),
                one.protocol(),
                1000 + values.get("tp_src"),
                2000 + values.get("tp_dst")));
  }

  private static List<Operation> rows() {
    var rows = new ArrayList<>(List.of(TestNetwork.logicalSwitch("s")));
    for (int n = 1; n <= 4; n++) {
      var addresses = "0a:00:00:00:00:0%d 10.0.0.%d fd00::%d".formatted(n, n, n);
      rows.add(TestNetwork.port("p" + n, "s", addresses));
      rows.add(TestNetwork.bind("p" + n, "hv0", n));
    }
    rows.add(Edit.put(LogicalRouter.newBuilder().setName("r").build()));
    rows.add(
        Edit.put(
            LogicalRouterPort.newBuilder()
                .setName("r-s")
                .setLogicalRouter("r")
                .setMac("0e:00:00:00:00:01")
                .addNetworks("10.0.0.254/24")
                .addNetworks("fd00::fe/64")
                .build()));
    rows.add(
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("s-r")
                .setLogicalSwitch("s")
                .setType("router")
                .putOptions("router-port", "r-s")
                .build()));
    // Drops all packets unless the choice has restored their source MAC address.
    rows.add(
        Edit.put(
            LogicalRouterPolicy.newBuilder()
                .setLogicalRouter("r")
                .setPriority(1)
                .setMatch("eth.src != 0a:00:00:00:01:00/ff:ff:ff:ff:ff:00")
                .setAction("drop")
                .build()));
    for (int number = 0; number < CASES.size(); number++) {
      var one = CASES.get(number);
      for (int hop = 2; hop <= 4; hop++) {
        var fields = hop == 2 ? one.first() : one.others();
        var route =
            StaticRoute.newBuilder()
                .setLogicalRouter("r")
                .setIpPrefix((one.ipv6() ? "fd01:%d::/64" : "10.1.%d.0/24").formatted(number))
                .setNexthop((one.ipv6() ? "fd00::" : "10.0.0.") + hop)
                .addAllSelectionFields(fields.isEmpty() ? List.of() : List.of(fields.split(" ")));
        rows.add(Edit.put(route.build()));
      }
    }
    return rows;
  }
}
