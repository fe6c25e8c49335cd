package io.heddle.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.model.Eventually.stays;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Several hosts, or one host under several names, with the same tunnel address. */
class AddressConflictTest {
  private static final List<String> FIRST = List.of("geneve 192.0.2.1 {csum=true}");
  private static final List<String> SECOND = List.of("geneve 192.0.2.2 {csum=true}");

  private final ControllerSide control = new ControllerSide();
  private final OvsHost hv1 = OvsHost.withPerHostPorts("hv1");
  private final OvsHost hv2 = OvsHost.withPerHostPorts("hv2");

  @BeforeEach
  void join() {
    hv1.join(control.port(), "geneve", "192.0.2.1");
    becomes(FIRST, () -> control.encaps("hv1"));
  }

  @AfterEach
  void close() {
    hv1.close();
    hv2.close();
    control.close();
  }

  private List<String> chassis() {
    return control.store.snapshot().rows(Chassis.class).values().stream()
        .map(Row::name)
        .sorted()
        .toList();
  }

  @Test
  void aHostWithANewNameReplacesItsFormerChassis() {
    hv2.join(control.port(), "geneve", "192.0.2.2");
    becomes(List.of("ovn-hv2-0"), () -> hv1.ports("br-int"));
    hv2.plug("tap1", "p1");
    becomes(List.of("p1 tap1"), () -> control.bindings("hv2"));
    hv2.vsctl("set", "Open_vSwitch", ".", "external_ids:system-id=renamed");
    becomes(SECOND, () -> control.encaps("renamed"));
    becomes(List.of("hv1", "renamed"), this::chassis);
    becomes(List.of("p1 tap1"), () -> control.bindings("renamed"));
    becomes(List.of("ovn-rename-0"), () -> hv1.ports("br-int"));
    becomes(List.of(), control.problems::list);

    hv2.killVswitch();
    hv2.killDatabase();
    try (var reborn = OvsHost.withPerHostPorts("reborn")) {
      reborn.join(control.port(), "geneve", "192.0.2.2");
      becomes(SECOND, () -> control.encaps("reborn"));
      becomes(List.of("hv1", "reborn"), this::chassis);
      becomes(List.of("ovn-reborn-0"), () -> hv1.ports("br-int"));
      becomes(List.of(), control.problems::list);
    }
  }

  @Test
  void theFirstOfTwoHostsKeepsTheAddressDuringAShortAbsence() {
    hv2.join(control.port(), "geneve", "192.0.2.1");
    eventually("a problem names both", () -> control.hasProblem("hv2", "that of chassis \"hv1\""));
    var row = control.chassisRow("hv1").orElseThrow();
    stays("nothing moves", Duration.ofSeconds(2), () -> control.encaps("hv2").isEmpty());
    hv1.killDatabase();
    eventually("it is away", () -> control.hasProblem("hv1", "is not connected to Heddle"));
    stays("it keeps its address", Duration.ofSeconds(3), () -> control.encaps("hv2").isEmpty());
    hv1.startDatabase();
    eventually("it is back", () -> control.southbound().connected("hv1").isPresent());
    assertEquals(row.uuid(), control.chassisRow("hv1").orElseThrow().uuid());
    assertEquals(FIRST, control.encaps("hv1"));
  }

  @Test
  void hostsCanSwapTheirAddresses() {
    hv2.join(control.port(), "geneve", "192.0.2.2");
    becomes(SECOND, () -> control.encaps("hv2"));
    hv1.vsctl("--no-wait", "set", "Open_vSwitch", ".", "external_ids:ovn-encap-ip=192.0.2.2");
    hv2.vsctl("--no-wait", "set", "Open_vSwitch", ".", "external_ids:ovn-encap-ip=192.0.2.1");
    becomes(SECOND, () -> control.encaps("hv1"));
    becomes(FIRST, () -> control.encaps("hv2"));
    becomes("\"192.0.2.1\"", () -> hv1.get("Interface", "ovn-hv2-0", "options:remote_ip"));
    becomes("\"192.0.2.2\"", () -> hv1.get("Interface", "ovn-hv2-0", "options:local_ip"));
    becomes(List.of(), control.problems::list);
  }

  @Test
  void aChassisWithATargetLosesItsAddressAndKeepsItsRow() {
    control.time.stop();
    control.commit(
        Edit.put(Chassis.newBuilder().setName("dialled").setTarget("tcp:127.0.0.1:1").build()));
    control
        .store
        .commit(
            Edit.observation(
                Edit.put(
                    Encap.newBuilder()
                        .setChassis("dialled")
                        .setType("geneve")
                        .setIp("192.0.2.2")
                        .build())))
        .join();
    hv2.join(control.port(), "geneve", "192.0.2.2");
    eventually("it is told", () -> control.hasProblem("hv2", "that of chassis \"dialled\""));
    control.time.resume();
    becomes(SECOND, () -> control.encaps("hv2"));
    assertEquals(List.of("dialled", "hv1", "hv2"), chassis());
    assertEquals(
        Optional.of("tcp:127.0.0.1:1"), control.chassis("dialled").map(Chassis::getTarget));
  }
}
