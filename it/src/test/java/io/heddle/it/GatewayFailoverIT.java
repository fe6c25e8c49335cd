package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ObjectArrays;
import io.heddle.it.lab.Host;
import io.heddle.model.store.Edit;
import io.heddle.v1.GatewayChassis;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two gateways replace each other, with and without a controller. */
@Timeout(300)
class GatewayFailoverIT extends TwoGateways {
  /** The VM reaches the host outside soon after this step; GatewayFailoverBench measures when. */
  private void survives(Runnable step) {
    step.run();
    inside.awaitReaches(OUTSIDE, Duration.ofSeconds(20));
  }

  /** The first gateway is back, so that its next failure matters. */
  private void returns(Runnable step) {
    survives(step);
    awaitSessions(hv1, gw1, gw2);
    inside.awaitReaches(OUTSIDE, Duration.ofSeconds(20));
  }

  @Test
  void theNextGatewayTakesOver() {
    survives(gw1::killVswitchd);
    returns(gw1::startVswitchd);
    survives(() -> gw1.unplug(Host.Cable.UNDERLAY));
    returns(() -> gw1.plug(Host.Cable.UNDERLAY));
    survives(() -> link("down"));
    returns(() -> link("up"));
  }

  /** Pings without a reply from before the first gateway returns until all hosts use it again. */
  private List<Integer> lostWhen(Runnable fails, Runnable returns) throws InterruptedException {
    survives(fails);
    // The other gateways notice it later than the VM's host.
    TimeUnit.SECONDS.sleep(4);
    try (var ping = inside.startPing(OUTSIDE, Duration.ofMillis(20))) {
      TimeUnit.SECONDS.sleep(1);
      returns.run();
      awaitSessions(hv1, gw1, gw2);
      TimeUnit.SECONDS.sleep(5);
      return ping.stop().missing();
    }
  }

  /** The router's broadcasts leave by the second gateway, and come back to the first one. */
  private void repairUplink() {
    switchPort("master", "phys");
    inside.tryRun("sh", "-c", "for n in $(seq 20 31); do timeout 0.2 ping 198.51.100.$n; done");
  }

  /**
   * The carrier returns before the physical switch forwards, as with STP. The userspace datapath
   * reads its routes anew when any link changes, and may lose a packet in a tunnel meanwhile.
   */
  private void breakUplink() {
    survives(() -> link("down"));
    switchPort("nomaster");
    link("up");
  }

  private void switchPort(String... words) {
    wires.run(
        ObjectArrays.concat(
            new String[] {"ip", "link", "set", "to-" + gw1.name()}, words, String.class));
  }

  @Test
  void aReturnLosesNoPacket() throws InterruptedException {
    var lost =
        List.of(
            lostWhen(gw1::killVswitchd, gw1::startVswitchd),
            lostWhen(() -> gw1.unplug(Host.Cable.UNDERLAY), () -> gw1.plug(Host.Cable.UNDERLAY)),
            lostWhen(this::breakUplink, this::repairUplink));
    assertTrue(lost.stream().allMatch(List::isEmpty), lost.toString());
  }

  /** Hosts may have the flows for several gateways before the ports by which they watch these. */
  @Test
  void anotherGatewayLosesNoPacket() throws InterruptedException {
    northbound.install(Edit.delete(GatewayChassis.class, "second"));
    inside.assertReaches(OUTSIDE);
    try (var ping = inside.startPing(OUTSIDE, Duration.ofMillis(20))) {
      TimeUnit.SECONDS.sleep(1);
      gateway("second", gw2, 10);
      awaitSessions(hv1, gw1, gw2);
      TimeUnit.SECONDS.sleep(5);
      assertEquals(List.of(), ping.stop().missing());
    }
  }

  @Test
  void aDrainLosesNoPacket() throws InterruptedException {
    var inDrain = lostInHandover("drain", " can be switched off.\n", gw2);
    try (var ping = inside.startPing(OUTSIDE, Duration.ofMillis(20))) {
      gw1.unplug(Host.Cable.UNDERLAY);
      TimeUnit.SECONDS.sleep(1);
      gw1.plug(Host.Cable.UNDERLAY);
      awaitSessions(hv1, gw1, gw2);
      assertEquals(List.of(), ping.stop().missing());
    }
    var inUndrain = lostInHandover("undrain", " is in service.\n", gw1);
    assertEquals(List.of(), inDrain, "lost in the drain");
    assertEquals(List.of(), inUndrain, "lost at its end");
  }

  private List<Integer> lostInHandover(String command, String result, Host next)
      throws InterruptedException {
    var port = "to-" + next.name() + " ";
    assertFalse(learnedPort().contains(port));
    try (var ping = inside.startPing(OUTSIDE, Duration.ofMillis(20))) {
      var output = ctl(command + " " + gw1.name());
      assertTrue(output.endsWith(result), output);
      // Only a drain waits for its handover.
      if (command.equals("undrain")) {
        Northbound.await(port, Duration.ofSeconds(20), () -> learnedPort().contains(port));
      }
      assertTrue(learnedPort().contains(port));
      TimeUnit.SECONDS.sleep(2);
      // Pings after the last reply do not count as lost.
      inside.assertReaches(OUTSIDE);
      return ping.stop().missing();
    }
  }

  /**
   * VMs on the second gateway must not leave there, because the physical network would learn that
   * the router is there.
   */
  @Test
  void onlyTheTunnelBetweenGatewaysBreaks() throws InterruptedException {
    northbound.commit(
        """
        - {kind: LogicalSwitchPort, name: p2, logical_switch: inside, addresses: ["02:00:00:00:00:02 10.0.0.2"]}
        """);
    var vm2 = vm(2, gw2, "10.0.0.2/24", "10.0.0.254");
    northbound.awaitUp("p2");
    vm2.assertReaches(OUTSIDE);
    gw1.separate(gw2);
    Northbound.await(
        "the gateways to miss each other",
        Duration.ofSeconds(20),
        () -> gw2.appctl("bfd/show").contains("Forwarding: false"));
    try (var lost = vm2.startPing(OUTSIDE, Duration.ofMillis(20));
        var ping = inside.startPing(OUTSIDE, Duration.ofMillis(20))) {
      TimeUnit.SECONDS.sleep(3);
      assertEquals(List.of(), ping.stop().missing());
      assertEquals(0, lost.stop().received());
    }
  }

  @Test
  void theNextGatewayTakesOverWithoutController() {
    withoutController(
        () -> {
          var before = learnedPort();
          gw1.killVswitchd();
          Northbound.await(
              "the physical network to be told",
              Duration.ofSeconds(20),
              () -> !learnedPort().equals(before));
          // It has no flows yet, so it must not be used.
          survives(gw1::startVswitchd);
        });
    awaitSessions(hv1, gw1, gw2);
    survives(gw2::killVswitchd);
  }
}
