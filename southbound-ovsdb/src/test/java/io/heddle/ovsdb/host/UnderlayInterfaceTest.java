package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.host.Mtu;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Encap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class UnderlayInterfaceTest {
  private final TestStore network = new TestStore();
  private InMemoryHost host;
  private UUID bridge;

  private void startHost(long mtu) {
    host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");
    bridge = host.bridge("br-int");
    host.insert("Interface", RowValues.of().with("name", "br-phys").with("mtu", mtu));
  }

  private void tunnel(String to, String egress) {
    var columns = RowValues.of().with("status", Map.of("tunnel_egress_iface", egress));
    host.port(bridge, "ovn-" + to, columns, Map.of("ovn-chassis-id", to + "@192.0.2.9"));
  }

  private int mtu() {
    for (int i = 0; i < 2; i++) {
      var seen = Observation.of("hv1", host.request(), host.state(), network.snapshot());
      if (!seen.operations().isEmpty()) {
        network.observe(seen);
      }
    }
    var row = network.snapshot().rows(Encap.class).values().iterator().next();
    return Mtu.underlay(row.as(Encap.class));
  }

  @Test
  void theInterfaceOfMostTunnelsCountsUnlessTheHostSetsItsMtu() {
    startHost(9000);
    assertEquals(1500, mtu());
    tunnel("hv2", "br-phys");
    assertEquals(9000, mtu());
    tunnel("hv3", "eth0");
    assertEquals(9000, mtu());
    tunnel("hv4", "eth0");
    assertEquals(1500, mtu(), "Open vSwitch does not know the MTU of eth0");
    host.externalId("ovn-encap-mtu", "4000");
    assertEquals(4000, mtu());
  }

  @Test
  void theInterfaceIsStillFollowedWhenItsTunnelsAreGone() {
    startHost(9000);
    tunnel("hv2", "br-phys");
    assertEquals(9000, mtu());
    startHost(1400);
    assertEquals(1400, mtu());
  }

  private Encap encap() {
    return network.snapshot().values(Encap.class).findFirst().orElseThrow();
  }

  private void probe(int mtu) {
    var row = network.snapshot().rows(Encap.class).keySet().iterator().next();
    network.observe(Edit.put(row, encap().toBuilder().putOptions(Mtu.PROBED, "" + mtu).build()));
  }

  @Test
  void aProbedMtuStaysUntilTheHostReportsItsOwn() {
    startHost(1500);
    tunnel("hv2", "eth0");
    assertEquals(1500, mtu());
    probe(9000);
    assertEquals(9000, mtu());
    host.externalId("ovn-encap-csum", "false");
    assertEquals(9000, mtu());
    tunnel("hv3", "br-phys");
    tunnel("hv4", "br-phys");
    assertEquals(1500, mtu());
    assertFalse(Mtu.isProbed(encap()));
  }

  @Test
  void aNewHostBeginsWithTheProbedMtuOfAnother() {
    network.chassis("hv2", "192.0.2.2", "geneve");
    probe(9000);
    startHost(1500);
    mtu();
    assertEquals(
        List.of(9000, 9000), network.snapshot().values(Encap.class).map(Mtu::underlay).toList());
  }
}
