package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.state.Change;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OtherConfigTest {
  private static final Map<String, String> USUAL =
      Map.of("datapath-type", "system", "port-up-notif", "true");

  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");

  /** Commits observations until nothing changes, and returns the faults of the last one. */
  private List<String> observe() {
    for (int round = 0; round < 3; round++) {
      var observation = observation();
      if (observation.operations().isEmpty()) {
        return observation.faults();
      }
      network.observe(observation);
    }
    throw new AssertionError("an unchanged host is written down again and again");
  }

  private Observation observation() {
    return Observation.of("hv1", host.request(), host.state(), network.snapshot());
  }

  private Map<String, String> told() {
    return network.row("hv1").as(Chassis.class).getOtherConfigMap();
  }

  @Test
  void writesTheSameKeysAsOvnController() {
    assertEquals(List.of(), observe());
    assertEquals(USUAL, told(), "there is no bridge yet");

    var bridge = host.bridge("br-int");
    host.set("Bridge", bridge, "datapath_type", "netdev");
    host.interfaceTypes(Set.of("vxlan", "dpdkvhostuser", "geneve"));
    host.externalId("ovn-bridge-mappings", "physnet1:br-ex,physnet2:br-2");
    host.externalId("ovn-chassis-mac-mappings", "physnet1:aa:bb:cc:dd:ee:ff");
    host.externalId("ovn-cms-options", "enable-chassis-as-gw");
    host.externalId("ovn-is-interconn", "True");
    host.externalId("ovn-remote", "tcp:192.0.2.9:6642");
    assertEquals(List.of(), observe());
    assertEquals(
        Map.of(
            "datapath-type",
            "netdev",
            "iface-types",
            "dpdkvhostuser,geneve,vxlan",
            "is-interconn",
            "true",
            "ovn-bridge-mappings",
            "physnet1:br-ex,physnet2:br-2",
            "ovn-chassis-mac-mappings",
            "physnet1:aa:bb:cc:dd:ee:ff",
            "ovn-cms-options",
            "enable-chassis-as-gw",
            "port-up-notif",
            "true"),
        told());
  }

  @Test
  void passesOnWhatHeddleJoinReports() {
    host.externalId("heddle-kept-flows", "yes");
    observe();
    assertEquals("yes", told().get("heddle-kept-flows"));
    assertNull(told().get("heddle-host-version"), "the host was set up by hand");

    host.externalId("heddle-host-version", "0.5.0");
    host.externalId("heddle-conntrack-settings", "tcp_loose=0");
    observe();
    assertEquals("tcp_loose=0", told().get("heddle-conntrack-settings"));
    assertEquals("0.5.0", told().get("heddle-host-version"));
  }

  @Test
  void omitsAndReportsInvalidValues() {
    host.externalId("ovn-cms-options", "x".repeat(5_000));
    host.externalId("ovn-bridge-mappings", "broken \ud83d");
    host.externalId("ovn-chassis-mac-mappings", "physnet1:aa:bb:cc:dd:ee:ff");
    assertEquals(
        List.of(
            "its ovn-bridge-mappings is not valid Unicode; correct it",
            "its ovn-cms-options is 5000 characters long, more than 4096; correct it"),
        observe());
    assertEquals(
        Map.of(
            "datapath-type", "system",
            "ovn-chassis-mac-mappings", "physnet1:aa:bb:cc:dd:ee:ff",
            "port-up-notif", "true"),
        told());
  }

  @Test
  void passesOnTheTimeoutOfAnnouncementsIfItIsANumber() {
    host.externalId("garp-max-timeout-sec", "30");
    assertEquals(List.of(), observe());
    assertEquals("30", told().get("garp-max-timeout-sec"));
    host.externalId("garp-max-timeout-sec", "30s");
    assertEquals(
        List.of("its garp-max-timeout-sec is not a number of seconds; correct it"), observe());
    assertEquals(USUAL, told());
  }

  @Test
  void changesDoNotAffectOtherHosts() {
    network.chassis("hv1", "192.0.2.1");
    var told = Chassis.newBuilder().putOtherConfig("ovn-cms-options", "x").setHostname("h").build();
    assertTrue(OtherConfig.isAllOf(change(told, "other_config")));
    assertFalse(OtherConfig.isAllOf(change(told, "hostname")));
    var client = Chassis.newBuilder().putExternalIds("neutron:ovn-metadata-id", "x").build();
    assertTrue(OtherConfig.isAllOf(change(client, "external_ids")));
    var row = network.row("hv1");
    var gone = new Change(row.kind(), row.uuid(), Optional.of(row), Optional.empty());
    assertFalse(OtherConfig.isAllOf(gone));
  }

  private Change change(Chassis told, String field) {
    var before = network.row("hv1");
    network.observe(Edit.update(before.uuid(), told, field));
    return new Change(
        before.kind(), before.uuid(), Optional.of(before), Optional.of(network.row("hv1")));
  }
}
