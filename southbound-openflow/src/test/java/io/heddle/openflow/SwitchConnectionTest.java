package io.heddle.openflow;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.openflow.FakeSwitch.assertClosed;
import static io.heddle.openflow.FakeSwitch.introduce;
import static io.heddle.openflow.SwitchUpdateTest.units;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FreePort;
import io.heddle.model.store.Edit;
import io.heddle.openflow.wire.ListenException;
import io.heddle.v1.Chassis;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Connections are assigned to chassis by datapath ID. */
class SwitchConnectionTest {
  private OpenflowSide controller;

  @BeforeEach
  void start() {
    controller = new OpenflowSide();
  }

  @AfterEach
  void stop() {
    controller.close();
  }

  @Test
  void aChassisCanBeCreatedAfterItsSwitchConnected() {
    try (var host = OvsSwitch.start(0x2001)) {
      host.connect(controller.port());
      eventually(
          "the stranger is told of",
          () -> controller.problems.list().toString().contains("no chassis has its datapath id"));
      assertEquals("0000000000002001", controller.switches().get(0).datapathId().orElseThrow());
      var chassis = controller.chassis("hv1", host);
      long revision = controller.plans.plan(chassis, units(0, 10));
      becomes(OptionalLong.of(revision), () -> controller.progress.installed(chassis));
      assertEquals(10, host.count());
      eventually("it is one no longer", () -> controller.problems.list().isEmpty());
    }
  }

  /** The kernel reassembles such frames. Here they come from a packet-out. */
  @Test
  void aPacketInOfMoreThan64KibKeepsTheConnection() {
    try (var host = OvsSwitch.start(0x2003)) {
      host.connect(controller.port());
      var chassis = controller.chassis("hv1", host);
      controller.install(chassis, units(0, 10));
      var first = controller.state(chassis).orElseThrow().remote();
      host.ofctl("add-flow", "table=250,actions=controller(userdata=00" + ".00".repeat(199) + ")");
      // The lengths in the headers pass 65528, 0, 8, 16 and 24.
      int sent = 0;
      for (int length = 65_200; length <= 65_400; length += 8, sent++) {
        var packet = "00".repeat(length);
        host.ofctl("packet-out", "in_port=controller,packet=" + packet + ",actions=resubmit(,250)");
      }
      becomes((long) sent, () -> controller.state(chassis).orElseThrow().punts().strange());
      controller.install(chassis, units(0, 11));
      assertEquals(first, controller.state(chassis).orElseThrow().remote());
    }
  }

  /** The datapath ID of a new bridge follows from the name of its chassis, so it is no secret. */
  @Test
  void aSwitchGetsFlowsOnlyAtAnAddressOfItsChassis() {
    try (var host = OvsSwitch.start(0x2101)) {
      var chassis = controller.chassis("hv1", host);
      bind(chassis, "192.0.2.77");
      long revision = controller.plans.plan(chassis, units(0, 10));
      host.connect(controller.port());
      eventually("it is refused", () -> controller.hasProblem("127.0.0.1", "another address"));
      assertEquals(0, host.count());

      bind(chassis, "127.0.0.1");
      eventually(
          "it is served", () -> controller.progress.installed(chassis).orElse(0) >= revision);
      assertEquals(10, host.count());

      bind(chassis, "192.0.2.77");
      becomes(OptionalLong.empty(), () -> controller.progress.installed(chassis));
    }
  }

  private void bind(UUID chassis, String address) {
    var row = Chassis.newBuilder().addAdmittedAddresses(address).build();
    controller
        .store
        .commit(Edit.transaction(Edit.update(chassis, row, "admitted_addresses")))
        .join();
  }

  @Test
  void disconnectsTheSwitchOfADeletedChassis() {
    try (var host = OvsSwitch.start(0x2002)) {
      host.connect(controller.port());
      var chassis = controller.chassis("hv1", host);
      controller.install(chassis, units(0, 10));
      controller.store.commit(Edit.transaction(Edit.delete(Chassis.class, chassis))).join();
      eventually("it is let go", () -> controller.progress.installed(chassis).isEmpty());
      eventually("it is unknown", () -> controller.state(chassis).isEmpty());
      var again = controller.chassis("hv1", host);
      controller.plans.plan(again, units(0, 11));
      eventually("it is back", () -> controller.current(again));
      assertEquals(11, host.count());
    }
  }

  @Test
  void twoChassisWithOneDatapathIdAreAProblem() {
    try (var host = OvsSwitch.start(0x2003)) {
      controller.chassis("hv1", host);
      controller.chassis("hv2", host);
      host.connect(controller.port());
      eventually(
          "it is told",
          () -> controller.problems.list().toString().contains("several chassis: [hv1, hv2]"));
    }
  }

  @Test
  void aSecondConnectionOfTheSameSwitchReplacesTheFirst() throws IOException {
    var chassis = controller.chassis("hv1", "%016x".formatted(0x2005));
    try (var first = introduce(controller, 0x2005)) {
      eventually("it is taken", () -> controller.state(chassis).isPresent());
      try (var second = introduce(controller, 0x2005)) {
        assertClosed(first);
        // The socket closes shortly before the controller removes the connection from its list.
        eventually(
            "only the second is served",
            () -> {
              var switches = controller.switches();
              return switches.size() == 1
                  && switches.get(0).remote().endsWith(":" + second.getLocalPort());
            });
      }
    }
    eventually(
        "neither is", () -> controller.state(chassis).filter(SwitchState::connected).isEmpty());
  }

  @Test
  void reportsAPortThatIsInUse() throws IOException {
    try (var taken = new ServerSocket(FreePort.next(), 1, InetAddress.getLoopbackAddress())) {
      var settings =
          OpenflowSide.QUICK.withListen(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), taken.getLocalPort()));
      var fault = assertThrows(ListenException.class, () -> controller.open(settings));
      assertTrue(fault.getMessage().contains(":" + taken.getLocalPort()), fault.getMessage());
      assertTrue(fault.getMessage().contains("in use"), fault.getMessage());
      taken.close();
      // A program that another test starts at this moment may keep the port for a while.
      eventually("the port is free", () -> becomesFree(settings));
    }
  }

  private boolean becomesFree(OpenflowSettings settings) {
    try (var southbound = controller.open(settings)) {
      return southbound.port() > 0;
    } catch (ListenException e) {
      return false;
    }
  }

  @Test
  void theLastStateOfAChassisIsRemembered() {
    UUID chassis;
    try (var host = OvsSwitch.start(0x2012)) {
      chassis = controller.chassis("hv1", host);
      host.connect(controller.port());
      controller.install(chassis, units(0, 3));
    }
    eventually(
        "it is gone", () -> controller.state(chassis).filter(s -> !s.connected()).isPresent());
    var state = controller.state(chassis).orElseThrow();
    assertEquals(SwitchState.Role.NONE, state.role());
    assertEquals("the switch closed it", state.lastError().orElseThrow());
    assertEquals(3, state.flows());
  }

  @Test
  void anAbsentSwitchBecomesAProblem() {
    controller.time.stop();
    UUID chassis;
    try (var host = OvsSwitch.start(0x2013)) {
      chassis = controller.chassis("hv1", host);
      eventually("it is waited for", () -> !installed());
      host.connect(controller.port());
      controller.install(chassis, units(0, 3));
      assertTrue(installed());
    }
    eventually("it is away", () -> controller.progress.installed(chassis).isEmpty());
    assertFalse(installed());
    controller.restart();
    assertFalse(installed(), "who has just started does not know either");
    controller.time.resume();
    eventually("nobody waits any more", this::installed);
    eventually("it is told", () -> controller.hasProblem("hv1", "is not connected over OpenFlow"));
  }

  private boolean installed() {
    return controller.progress.whenInstalled(0).isDone();
  }
}
