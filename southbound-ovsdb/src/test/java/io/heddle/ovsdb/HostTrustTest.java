package io.heddle.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.host.Admission;
import io.heddle.model.problem.WaitingHost;
import io.heddle.model.store.Edit;
import io.heddle.v1.AdmittedSubnet;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Real hosts and a controller with the default settings. */
class HostTrustTest {
  private static final WaitingHost HV1 = new WaitingHost("hv1", "127.0.0.1");

  private final ControllerSide control =
      new ControllerSide(
          ControllerSide.loopback()
              .withTiming(ControllerSide.QUICK)
              .withAdmission(Admission.DEFAULT));
  private final OvsHost hv1 = OvsHost.start("hv1");

  @AfterEach
  void close() {
    hv1.close();
    control.close();
  }

  @Test
  void aHostWaitsUntilItsNameIsAdmittedAndIsThenBoundToItsAddress() {
    hv1.join(control.port(), "geneve", "192.0.2.1");
    waitsUntouched("heddlectl admit hv1");

    control.commit(Edit.put(Chassis.newBuilder().setName("hv1").build()));
    isServed();
    becomes(Optional.of("127.0.0.1"), () -> control.chassis("hv1").map(Chassis::getSourceAddress));
  }

  @Test
  void onlyItsOwnSubnetAdmitsAHost() {
    control.commit(Edit.put(AdmittedSubnet.newBuilder().setSubnet("127.0.1.0/24").build()));
    hv1.join(control.port(), "geneve", "192.0.2.1");
    waitsUntouched("heddlectl admit hv1");

    control.commit(Edit.put(AdmittedSubnet.newBuilder().setSubnet("127.0.0.0/24").build()));
    isServed();
  }

  @Test
  void aMachineAtAnotherAddressDoesNotGetAnAdmittedName() {
    var elsewhere = Chassis.newBuilder().setName("hv1").addAdmittedAddresses("192.0.2.77");
    control.commit(Edit.put(elsewhere.build()));
    hv1.join(control.port(), "geneve", "192.0.2.1");
    becomes(List.of(HV1), this::waiting);
    assertTrue(control.hasProblem("hv1 at 127.0.0.1", "is bound to 192.0.2.77"));
    assertEquals(List.of(), control.encaps("hv1"));
    assertEquals("", hv1.vsctl("list-br").strip());

    var row = control.chassisRow("hv1").orElseThrow().uuid();
    control.commit(
        Edit.update(
            row, elsewhere.addAdmittedAddresses("127.0.0.1").build(), "admitted_addresses"));
    isServed();
  }

  @Test
  void aDeletedChassisReturnsOnlyWhileItsHostStaysConnected() {
    control.commit(Edit.put(Chassis.newBuilder().setName("hv1").build()));
    hv1.join(control.port(), "geneve", "192.0.2.1");
    isServed();
    control.commit(Edit.delete(Chassis.class, "hv1"));
    eventually("it returns", () -> !control.encaps("hv1").isEmpty());

    control.stop();
    control.commit(Edit.delete(Chassis.class, "hv1"));
    control.start();
    becomes(List.of(HV1), this::waiting);
  }

  @Test
  void anotherStoreLeavesAHostAloneAlsoInAnAdmittedSubnet() {
    control.commit(Edit.put(AdmittedSubnet.newBuilder().setSubnet("127.0.0.0/8").build()));
    hv1.join(control.port(), "geneve", "192.0.2.1");
    isServed();
    var first = mark();

    control.stop();
    control.commit(Edit.delete(Chassis.class, "hv1"));
    control.cluster = new UUID(0, 2);
    control.start();
    becomes(List.of(HV1), this::waiting);
    assertTrue(control.hasProblem("hv1 at 127.0.0.1", "its flows come from another store"));
    assertEquals(Optional.empty(), control.chassis("hv1"));
    assertEquals(first, mark());

    control.commit(Edit.put(Chassis.newBuilder().setName("hv1").build()));
    isServed();
  }

  private void waitsUntouched(String advice) {
    becomes(List.of(HV1), this::waiting);
    assertTrue(control.hasProblem("hv1 at 127.0.0.1", advice));
    assertEquals(Optional.empty(), control.chassis("hv1"));
    assertEquals("", hv1.vsctl("list-br").strip());
  }

  private void isServed() {
    eventually("it has a controller", () -> !hv1.controllers("br-int").isEmpty());
    becomes(control.cluster.toString(), this::mark);
    becomes(List.of(), this::waiting);
  }

  private String mark() {
    return hv1.vsctl("--if-exists", "get", "Open_vSwitch", ".", "external_ids:heddle-store")
        .strip()
        .replace("\"", "");
  }

  private List<WaitingHost> waiting() {
    return control.problems.list().stream().flatMap(p -> WaitingHost.of(p).stream()).toList();
  }
}
