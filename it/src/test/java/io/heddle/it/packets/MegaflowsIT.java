package io.heddle.it.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Edit;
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
 * As under OVN, packets that differ only in a distant address share their flows in the datapath.
 */
class MegaflowsIT {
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
