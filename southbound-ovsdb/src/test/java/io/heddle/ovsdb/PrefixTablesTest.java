package io.heddle.ovsdb;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PrefixTablesTest {
  @Test
  void anOlderReleaseTracksIpv6PrefixesUntilItIsUpgraded() {
    try (var control = new ControllerSide();
        var host = OvsHost.start("hv1")) {
      host.vsctl("set", "Open_vSwitch", ".", "ovs_version=3.1.0");
      host.join(control.port(), "geneve", "192.0.2.1");
      Supplier<String> prefixes =
          () -> host.vsctl("--bare", "--columns=prefixes", "list", "Flow_Table");
      eventually("the prefixes", () -> prefixes.get().contains("ipv6_dst nw_dst nw_src"));
      var routing = host.vsctl("get", "Bridge", "br-int", "flow_tables:46").strip();
      assertTrue(host.vsctl("get", "Flow_Table", routing, "prefixes").contains("ipv6_dst"));

      host.vsctl("set", "Open_vSwitch", ".", "ovs_version=3.10.0");
      eventually("the default", () -> prefixes.get().isBlank());
    }
  }
}
