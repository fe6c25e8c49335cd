package io.heddle.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.model.Eventually.stays;
import static io.heddle.ovsdb.ControllerSide.OPENFLOW_PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FreePort;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Hosts whose database listens, so that Heddle connects to them. */
class DialerTest {
  private final ControllerSide control = new ControllerSide();
  private final int port = FreePort.next();
  private final String target = "tcp:127.0.0.1:" + port;
  private final OvsHost hv1 = OvsHost.start("hv1", "ptcp:" + port + ":127.0.0.1");

  @AfterEach
  void close() {
    hv1.close();
    control.close();
  }

  private void identify(String name) {
    hv1.vsctl(
        "--no-wait",
        "set",
        "Open_vSwitch",
        ".",
        "external_ids:system-id=" + name,
        "external_ids:ovn-encap-type=geneve",
        "external_ids:ovn-encap-ip=192.0.2.1");
  }

  private void target(String name, String where) {
    control.commit(Edit.put(Chassis.newBuilder().setName(name).setTarget(where).build()));
  }

  @Test
  void aChassisWithATargetIsConnectedToAndConfigured() {
    identify("hv1");
    target("hv1", target);
    becomes(
        List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}"), () -> control.encaps("hv1"));
    becomes(List.of("tcp:127.0.0.1:" + OPENFLOW_PORT), () -> hv1.controllers("br-int"));
    assertEquals(target, control.chassis("hv1").orElseThrow().getTarget());
    eventually("no problem is left", () -> control.problems.list().isEmpty());

    control.commit(Edit.delete(Chassis.class, "hv1"));
    eventually("it is disconnected", () -> control.southbound().hosts().isEmpty());
    stays(
        "it stays deleted",
        Duration.ofSeconds(1),
        () -> control.chassisRow("hv1").isEmpty() && control.southbound().hosts().isEmpty());
    assertEquals("br-int", hv1.vsctl("list-br").strip());
  }

  /** Neutron deletes the Chassis row when an operator deletes the host's agent. */
  @Test
  void deletingAChassisInOvnsDatabaseReconnectsTheHost() {
    identify("hv1");
    target("hv1", target);
    becomes(
        List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}"), () -> control.encaps("hv1"));
    var old = control.chassisRow("hv1").orElseThrow().uuid();
    var delete = List.<Operation>of(new Operation.Delete("Chassis", List.of()));
    var asked = OperationMessages.write(delete).toBuilder().setSouthbound(true);
    control.store.commit(Transaction.newBuilder().setOvsdb(asked).build()).join();
    assertNotEquals(old, control.chassisRow("hv1").orElseThrow().uuid());
    becomes(
        List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}"), () -> control.encaps("hv1"));
    eventually("no problem is left", () -> control.problems.list().isEmpty());
  }

  @Test
  void retriesAnAbsentHost() {
    identify("hv1");
    hv1.killDatabase();
    target("hv1", target);
    eventually("it is said", () -> control.hasProblem("hv1", "cannot connect to " + target + ": "));
    hv1.startDatabase();
    eventually("it joins", () -> control.southbound().connected("hv1").isPresent());
    hv1.killDatabase();
    eventually("it is away", () -> control.southbound().connected("hv1").isEmpty());
    hv1.startDatabase();
    eventually("it joins again", () -> control.southbound().connected("hv1").isPresent());
    eventually("no problem is left", () -> control.problems.list().isEmpty());
  }

  @Test
  void doesNotConfigureAHostWithAnotherName() {
    identify("hv7");
    target("hv1", target);
    eventually(
        "it is said", () -> control.hasProblem("hv7", "connected to as chassis \"hv1\" but its"));
    assertTrue(control.chassisRow("hv7").isEmpty());
    assertEquals("", hv1.vsctl("list-br").strip());
    identify("hv1");
    becomes(
        List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}"), () -> control.encaps("hv1"));
  }

  @Test
  void connectsToAChangedTarget() {
    identify("hv1");
    target("hv1", "tcp:127.0.0.1:" + FreePort.next());
    eventually("it is said", () -> control.hasProblem("hv1", "cannot connect to"));
    target("hv1", target);
    eventually("it joins", () -> control.southbound().connected("hv1").isPresent());
    target("hv1", "");
    eventually("it is left", () -> control.southbound().hosts().isEmpty());
    assertEquals(1, control.encaps("hv1").size());
  }
}
