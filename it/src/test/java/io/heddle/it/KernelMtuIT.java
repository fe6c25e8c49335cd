package io.heddle.it;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.model.host.Mtu;
import io.heddle.v1.Encap;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** Two hosts with a real Linux kernel, a network card outside Open vSwitch, and no MTU setting. */
@EnabledIf(value = "io.heddle.model.Depth#isComplete", disabledReason = "make kernel")
@Timeout(900)
class KernelMtuIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(180);

  private Vm from;

  private Host hostWithoutSetting() {
    var host = host("--kernel", "--mtu", "9000");
    host.vsctl("remove", "Open_vSwitch", ".", "external_ids", "ovn-encap-mtu");
    return host;
  }

  @Test
  void theLargestPacketsPassAndLongerOnesGetAnError() {
    var second = CompletableFuture.supplyAsync(this::hostWithoutSetting);
    var hosts = List.of(hostWithoutSetting(), second.join());
    northbound.commit(
        """
        - {kind: LogicalSwitch, name: s}
        - {kind: LogicalSwitchPort, name: p1, logical_switch: s, addresses: ["02:00:00:00:00:01 10.0.0.1"]}
        - {kind: LogicalSwitchPort, name: p2, logical_switch: s, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
        """);
    from = vm(1, hosts.get(0), "10.0.0.1/24");
    vm(2, hosts.get(1), "10.0.0.2/24");
    northbound.awaitUp("p1", "p2");
    awaitUnderlay(9000);
    assertPasses(1500);

    // The switch between the hosts drops long frames without an error.
    var cable = "u-" + hosts.get(1).name();
    new Host(hosts.get(1).lab(), "net").run("ip", "link", "set", cable, "mtu", "1500");
    awaitUnderlay(1500);
    assertRefused(1500, 1442);
    assertPasses(1442);

    hosts.forEach(host -> host.run("ip", "link", "set", "phys0", "mtu", "1554"));
    new Host(hosts.get(1).lab(), "net").run("ip", "link", "set", cable, "mtu", "9000");
    awaitUnderlay(1554);
    assertPasses(1496);
    assertRefused(1497, 1496);
  }

  /** The smaller MTU of the two hosts applies. The lab's other hosts have a setting. */
  private void awaitUnderlay(int mtu) {
    Northbound.await(
        "an underlay of " + mtu,
        PATIENCE,
        () -> {
          var mtus =
              northbound.rows(Encap.class).stream()
                  .filter(Mtu::isProbed)
                  .map(Mtu::underlay)
                  .sorted()
                  .toList();
          return mtus.size() == 2 && mtus.get(0) == mtu;
        });
    northbound.awaitInstalled();
  }

  private String ping(int size) {
    from.run("ip", "route", "flush", "cache");
    return from.tryRun(
        "ping", "-c", "1", "-W", "3", "-M", "do", "-s", "" + (size - 28), "10.0.0.2");
  }

  private void assertPasses(int size) {
    Northbound.await(size + " bytes pass", PATIENCE, () -> ping(size).contains(" 1 received"));
  }

  private void assertRefused(int size, int mtu) {
    Northbound.await("an error", PATIENCE, () -> ping(size).contains("mtu = " + mtu));
  }
}
