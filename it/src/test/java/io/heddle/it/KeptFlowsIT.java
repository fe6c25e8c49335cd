package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A host keeps its flows through restarts of ovs-vswitchd while no controller answers. */
@Timeout(600)
class KeptFlowsIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final Path SCRIPT =
      Path.of("../northbound/common/src/main/resources/io/heddle/northbound/authority/heddle-join");

  private final Host host = host();
  private Vm first;

  @BeforeEach
  void plug() {
    nbctl("ls-add", "s");
    for (int n = 1; n <= 3; n++) {
      nbctl("lsp-add", "s", "p" + n, "--", "lsp-set-addresses", "p" + n, mac(n) + " 10.0.0." + n);
    }
    first = vm(1, host, "10.0.0.1/24");
    vm(2, host, "10.0.0.2/24");
    vm(3, host, "10.0.0.3/24");
    northbound.awaitUp("p1", "p2", "p3");
    northbound.awaitInstalled();
  }

  /** These are the steps of "ovs-ctl restart". */
  @Test
  void aReloadKeepsThemAndAFlushIsRepaired() {
    withoutController(
        () -> {
          var before = flows();
          var restore = host.run("/usr/share/openvswitch/scripts/ovs-save", "save-flows", "br-int");
          host.killVswitchd();
          host.vsctl(
              "--no-wait", "set", "Open_vSwitch", ".", "other_config:flow-restore-wait=true");
          host.startVswitchd();
          host.run("sh", "-ec", restore);
          host.vsctl("remove", "Open_vSwitch", ".", "other_config", "flow-restore-wait");
          assertEquals(before, flows());
          first.assertReaches("10.0.0.2");
        });
    // Open vSwitch empties a bridge without a primary controller when its fail mode changes.
    var before = flows();
    for (int i = 0; i < 2; i++) {
      host.vsctl("set-fail-mode", "br-int", "standalone");
      Northbound.await(
          "the mode", PATIENCE, () -> host.vsctl("get-fail-mode", "br-int").contains("secure"));
      Northbound.await("the flows", PATIENCE, () -> flows().equals(before));
    }
  }

  @Test
  void afterACrashTheyReturnExceptThoseOfAReplacedPort() {
    nbctl("--wait=hv", "qos-add", "s", "from-lport", "1", "ip", "rate=10000");
    var before = flows();
    try (var keeper = host.start("sh", SCRIPT.toAbsolutePath().toString(), "keep-flows")) {
      withoutController(
          () -> {
            keeper.await(output -> output.contains("Saved"), PATIENCE);
            first.assertReaches("10.0.0.3");
            var third =
                "(in_port=|output:)"
                    + host.vsctl("get", "Interface", "tap-vm3", "ofport").strip()
                    + "\\b";
            assertTrue(hasFlow(third));
            host.vsctl("set", "Interface", "tap-vm3", "external_ids:iface-id=stranger");
            host.killVswitchd();
            host.startVswitchd();
            keeper.await(output -> output.contains("Restored"), PATIENCE);
            first.assertReaches("10.0.0.2");
            assertFalse(hasFlow(third));
            assertEquals("nx-match", host.ofctl("get-frags", "br-int").strip());
            host.vsctl("set", "Interface", "tap-vm3", "external_ids:iface-id=p3");
          });
      first.awaitReaches("10.0.0.3", PATIENCE);
      Northbound.await("all flows", PATIENCE, () -> flows().size() == before.size());
    }
  }

  private boolean hasFlow(String pattern) {
    return dump().lines().anyMatch(flow -> flow.matches(".*" + pattern + ".*"));
  }

  /** Their cookies. ovs-save spells some actions differently. */
  private List<String> flows() {
    return dump().lines().map(flow -> flow.replaceFirst(",.*", "")).sorted().toList();
  }

  private String dump() {
    return host.ofctl("--no-names", "--no-stats", "dump-flows", "br-int");
  }
}
