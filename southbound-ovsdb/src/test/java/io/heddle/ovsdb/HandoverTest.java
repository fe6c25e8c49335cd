package io.heddle.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.migration.HostController;
import io.heddle.model.migration.KeptZones;
import io.heddle.model.migration.Migrations;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.KeptNumbers;
import io.heddle.v1.Migration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The steps of a move, in both directions. */
class HandoverTest extends HandoverTestBase {
  @Test
  void aHostMovesWithItsNumbersAndReturnsWithoutTraces() {
    var tunnel = tunnel();
    eventually("it is not expected", () -> control.hasProblem("hv1", "run heddlectl migrate host"));
    assertEquals(List.of(), hv1.log());
    move();
    assertEquals("service", hv1.get("Controller", "br-int", "type"));
    assertEquals("", key("ovn-remote"));
    assertEquals(tunnel, tunnel());
    var numbers = control.store.snapshot().rows(KeptNumbers.class).values().iterator().next();
    var ofport = Integer.valueOf(hv1.get("Interface", "ovn-hv2-0", "ofport"));
    assertEquals(Map.of("hv2", ofport), numbers.as(KeptNumbers.class).getTunnelPortsMap());
    assertEquals(7, zone("p1"));
    assertEquals(
        Map.of(KeptZones.CONTAINER, 8, KeptZones.TRANSLATIONS, 3, KeptZones.DESTINATIONS, 4),
        keptZones());
    assertEquals("[]", hv1.get("Port", PATCH, "tag"), "OVN's flows still add the tag");
    control.progress.installed(control.chassisRow("hv1").orElseThrow().uuid(), 1);
    becomes("100", () -> hv1.get("Port", PATCH, "tag"));

    hv1.plug("tap2", "p2");
    eventually("the new port is bound", () -> control.bindings("hv1").contains("p2 tap2"));
    assign(HostController.RETURNING);
    becomes("\"" + zone("p2") + "\"", () -> hv1.get("Bridge", "br-int", "external_ids:ct-zone-p2"));
    vsctl("del-controller br-int -- set Open_vSwitch . external_ids:ovn-remote=" + REMOTE);
    eventually(
        "the host has no controller", () -> control.hasProblem("hv1", "start ovn-controller"));
    assertEquals(HostController.RETURNING, controller());
    // Heddle waits for the flows of OVN only for some seconds.
    control.time.stop();
    deleteGuard();
    becomes(HostController.OVN, this::controller);
    assertEquals("100", hv1.get("Port", PATCH, "tag"), "Heddle's flows still need the tag");
    vsctl("set Bridge br-int external_ids:ovn-nb-cfg=1");
    awaitNoTraces();
    assertEquals("[]", hv1.get("Port", PATCH, "tag"));
    assertEquals(tunnel, tunnel());
    assertEquals(Map.of(), keptZones());
  }

  @Test
  void theHostHasTheZoneOfANewPortBeforeAReturnIsPlanned() {
    move();
    hv1.plug("tap2", "p2");
    eventually("the new port is bound", () -> control.bindings("hv1").contains("p2 tap2"));
    var keys = Set.of("ct-zone-p1=\"7\"", "ct-zone-p2=\"" + zone("p2") + "\"");
    eventually(
        "the bridge has " + keys,
        () -> keys.stream().allMatch(hv1.get("Bridge", "br-int", "external_ids")::contains));
  }

  @Test
  void aHostThatReturnsWhileHeddleIsDownIsNotTakenAgain() {
    move();
    control.stop();
    vsctl("del-controller br-int -- set Open_vSwitch . external_ids:ovn-remote=" + REMOTE);
    deleteGuard();
    int transactions = hv1.log().size();
    control.start();
    becomes(HostController.OVN, this::controller);
    awaitNoTraces();
    assertEquals(transactions + 1, hv1.log().size(), "Heddle has only cleaned up");
  }

  @Test
  void ovnRemoteAloneTakesNoHostAway() {
    move();
    vsctl("set Open_vSwitch . external_ids:ovn-remote=" + REMOTE);
    eventually("it is reported", () -> control.hasProblem("hv1", "ovn-remote is set again"));
    assertEquals(HostController.HEDDLE, controller());
    deleteGuard();
    becomes(HostController.OVN, this::controller);
    assertEquals(List.of(), hv1.controllers("br-int"));
  }

  @Test
  void ovnRemoteStaysOnRequest() {
    vsctl("set Open_vSwitch . external_ids:heddle-keep-ovn-remote=true");
    move();
    assertEquals(REMOTE, key("ovn-remote"));
    assertEquals("\"\"", key("ovn-remote-hv1"));
    assertFalse(control.hasProblem("hv1", "ovn-remote"));

    vsctl("remove Open_vSwitch . external_ids heddle-keep-ovn-remote");
    assign(HostController.OVN);
    awaitNoTraces();
    assertEquals("", key("ovn-remote-hv1"));
  }

  @Test
  void aLostGuardIsReportedAndTheHostnameStays() {
    vsctl("remove Open_vSwitch . external_ids hostname");
    move();
    assertEquals("node1", control.chassisRow("hv1").orElseThrow().as(Chassis.class).getHostname());
    eventually(
        "it is reported",
        () -> {
          deleteGuard();
          return control.hasProblem("hv1", "still changes the flows");
        });
    eventually("a guard lasts again", () -> !control.hasProblem("hv1", "still changes the flows"));
  }

  @Test
  void aHostOfOvnIsNotTakenWhenItsChassisIsGone() {
    eventually("it is not expected", () -> control.hasProblem("hv1", "run heddlectl migrate host"));
    observe(
        Edit.delete(Chassis.class, control.chassisRow("hv1").orElseThrow().uuid()),
        Edit.delete(
            Migration.class, Migrations.row(control.store.snapshot()).orElseThrow().uuid()));
    eventually("it is left alone", () -> control.hasProblem("hv1", "leaves the host to OVN"));
    assertEquals(List.of(), hv1.log());
  }

  @Test
  void theFinishKeepsTheNumbersAndRemovesTheGuard() {
    update(migration -> migration.setCommonZone(true));
    move();
    assertEquals(Map.of(KeptZones.CONTAINER, 8, KeptZones.TRANSLATIONS, 4), keptZones());
    var ofport = hv1.get("Interface", "ovn-hv2-0", "ofport");
    observe(
        Edit.delete(
            Migration.class, Migrations.row(control.store.snapshot()).orElseThrow().uuid()));
    eventually("the guard is gone", () -> !hv1.ports("br-int").contains("heddle-guard"));
    becomes("\"192.0.2.1\"", () -> hv1.get("Interface", "ovn-hv2-0", "options:local_ip"));
    assertEquals(ofport, hv1.get("Interface", "ovn-hv2-0", "ofport"));
  }
}
