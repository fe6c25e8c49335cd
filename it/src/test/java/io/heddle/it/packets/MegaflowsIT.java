package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Edit;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.openflow.wire.ListenException;
import io.heddle.packet.Packet;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * As under OVN, packets that differ only in a distant address share their flows in the datapath,
 * and those of established connections have nothing that TC lacks.
 */
class MegaflowsIT {
  private static final String FURTHER_ROWS =
      """
      - {kind: Acl, switches: [s], direction: from-lport, priority: 1, action: allow-related, match: tcp, options: {apply-after-lb: "true"}}
      - {kind: Chassis, name: hv1}
      - {kind: Encap, chassis: hv0, type: geneve, ip: 192.0.2.1}
      - {kind: Encap, chassis: hv1, type: geneve, ip: 192.0.2.2}
      - {kind: LogicalSwitchPort, name: far, logical_switch: s, addresses: ["0a:00:00:00:00:04 10.0.0.4"]}
      - {kind: PortBinding, logical_port: far, chassis: hv1, interface: far, ofport: 1}
      - {kind: LogicalSwitch, name: pub}
      - {kind: LogicalSwitchPort, name: x, logical_switch: pub, addresses: ["0a:00:00:00:00:09 198.51.100.9"]}
      - {kind: PortBinding, logical_port: x, chassis: hv0, interface: x, ofport: 3}
      - {kind: LogicalRouter, name: r}
      - {kind: LogicalRouterPort, name: in, logical_router: r, mac: "0e:00:00:00:00:01", networks: [10.0.0.254/24]}
      - {kind: LogicalRouterPort, name: out, logical_router: r, mac: "0e:00:00:00:00:02", networks: [198.51.100.1/24]}
      - {kind: LogicalSwitchPort, name: s-r, logical_switch: s, type: router, addresses: [router], options: {router-port: in}}
      - {kind: LogicalSwitchPort, name: pub-r, logical_switch: pub, type: router, addresses: [router], options: {router-port: out}}
      - {kind: GatewayChassis, name: g, router_ports: [out], chassis_name: hv0}
      - {kind: Nat, routers: [r], type: snat, external_ip: 198.51.100.1, logical_ip: 10.0.0.0/24}
      """;

  @Test
  void aSwitchWithServicesDoesNotTellOtherDestinationsApart() throws IOException, ListenException {
    var version = Edit.put(ClusterVersion.newBuilder().setVersion(FormatVersion.VERSION).build());
    try (var pool = new SwitchPool(1);
        var at =
            new SingleSwitchNetwork(pool, List.of(version), rows(), Map.of(1, "p1", 2, "p2"))) {
      trackIpv6Prefixes(at.host());
      for (var addresses : List.of("ip 10.0.0.1 > 198.18.%d.9", "ip6 fd00::1 > 2001:db8:%d::9")) {
        var form = "eth 0a:01 > 0a:02 " + addresses + " tcp 4000 > 443";
        var packets =
            IntStream.rangeClosed(1, 5).mapToObj(n -> Packet.parse(form.formatted(n))).toList();
        var first = megaflows(at, packets.get(0));

        assertTrue(first.size() > 1, "the switch tracks the packet");
        for (var packet : packets) {
          assertEquals(Map.of("p2", List.of(packet)), at.send("p1", packet));
          assertEquals(first, megaflows(at, packet));
        }
      }
    }
  }

  /** The budget is one pass, and one more for each zone that must track the packet. */
  @Test
  void establishedConnectionsKeepTheirBudgets()
      throws IOException, ListenException, RowFile.MalformedException {
    var version = Edit.put(ClusterVersion.newBuilder().setVersion(FormatVersion.VERSION).build());
    var rows = rows();
    rows.addAll(RowFile.parse("rows", FURTHER_ROWS).transaction().getOperationsList());
    try (var pool = new SwitchPool(1);
        var at =
            new SingleSwitchNetwork(
                pool, List.of(version), rows, Map.of(1, "p1", 2, "p2", 3, "x"))) {
      assertAll(
          () -> requireBudget(at, 1, "0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2", 3, "output:2"),
          () -> requireBudget(at, 1, "0a:01 > 0a:02 ip6 fd00::1 > fd00::2", 3, "output:2"),
          () -> requireBudget(at, 1, "0a:01 > 0a:04 ip 10.0.0.1 > 10.0.0.4", 3, "check_pkt_len"),
          () -> requireBudget(at, 1, "0a:01 > 0e:01 ip 10.0.0.1 > 198.51.100.9", 3, "output:3"));
    }
  }

  private static void requireBudget(
      SingleSwitchNetwork at, int port, String headers, int passes, String end) throws IOException {
    var words =
        new ArrayList<>(
            List.of(
                "br-int",
                "in_port=" + port,
                Packet.parse("eth " + headers + " tcp 4000 > 443 flags 0x10").hex()));
    IntStream.range(0, passes).forEach(any -> words.addAll(List.of("--ct-next", "trk,est,snat")));
    try (var control = at.host().connect()) {
      var trace = control.call("ofproto/trace", words.toArray(String[]::new));
      assertTrue(trace.contains(end), trace);
      var matches = trace.lines().filter(line -> line.startsWith("Megaflow:")).toList();
      assertTrue(matches.size() <= passes, matches::toString);
      assertFalse(matches.toString().contains("nat"), matches::toString);
      // A trace also follows the pass of long packets, which begins with their packet-in.
      trace
          .lines()
          .filter(line -> line.startsWith("Datapath actions:") && line.contains("check_pkt_len"))
          .forEach(actions -> assertFalse(actions.contains("controller"), actions));
    }
  }

  /** Open vSwitch does this by itself from 3.5 on. */
  private static void trackIpv6Prefixes(DummySwitch host) {
    var command =
        new StringBuilder(
            "-- --id=@t create Flow_Table prefixes=nw_src,nw_dst,ipv6_dst -- set Bridge br-int");
    IntStream.range(0, 254).forEach(table -> command.append(" flow_tables:" + table + "=@t"));
    host.configure(command.toString().split(" ", -1));
  }

  /** The match of each pass. Traces number their recirculations anew. */
  private static List<String> megaflows(SingleSwitchNetwork at, Packet packet) {
    return at.explain(1, packet)
        .text()
        .lines()
        .filter(line -> line.startsWith("Megaflow:"))
        .map(line -> line.replaceFirst("recirc_id=\\w+", ""))
        .toList();
  }

  private static List<Operation> rows() {
    var rows = new ArrayList<Operation>();
    rows.add(
        Edit.put(
            LoadBalancer.newBuilder()
                .setName("web")
                .putVips("10.96.0.1:80", "10.0.0.1:8080")
                .putVips("[fd00:96::1]:80", "[fd00::1]:8080")
                .build()));
    rows.add(Edit.put(LogicalSwitch.newBuilder().setName("s").addLoadBalancer("web").build()));
    for (int n = 1; n <= 2; n++) {
      rows.add(
          Edit.put(
              LogicalSwitchPort.newBuilder()
                  .setName("p" + n)
                  .setLogicalSwitch("s")
                  .addAddresses("0a:00:00:00:00:0%d 10.0.0.%<d fd00::%<d".formatted(n))
                  .build()));
      rows.add(
          Edit.put(
              PortBinding.newBuilder()
                  .setLogicalPort("p" + n)
                  .setChassis("hv0")
                  .setInterface("p" + n)
                  .setOfport(n)
                  .build()));
    }
    return rows;
  }
}
