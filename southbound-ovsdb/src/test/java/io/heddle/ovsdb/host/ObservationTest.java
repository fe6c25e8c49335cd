package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.net.WatchPort;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LostGateway;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ObservationTest {
  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve,vxlan", "192.0.2.1");

  @Test
  void aHostBecomesAChassisWithEncapsAndBindings() {
    var bridge = host.bridge("br-int");
    vm(bridge, "tap1", "p1", 1);
    converge();
    assertEquals("00000000000000aa", network.row("hv1").as(Chassis.class).getDatapathId());
    assertEquals(List.of("geneve 192.0.2.1", "vxlan 192.0.2.1"), encaps());
    assertEquals(Map.of("tap1", "p1 1"), bindings());
  }

  @Test
  void onlyNumberedInterfacesOfTheIntegrationBridgeBind() {
    var bridge = host.bridge("br-int");
    vm(host.bridge("br-ex"), "tap1", "p1", 1);
    vm(bridge, "tap2", "p2", -1);
    vm(bridge, "tap3", "", 3);
    vm(bridge, "tap4", "p4", 0);
    vm(bridge, "tap5", "p5", 65534);
    vm(bridge, "tap6", "p6", 6);
    converge();
    assertEquals(Map.of("tap6", "p6 6"), bindings());
  }

  @Test
  void anUnchangedBindingKeepsItsAge() {
    var bridge = host.bridge("br-int");
    vm(bridge, "tap1", "p1", 1);
    converge();
    var before = binding("tap1");
    vm(bridge, "tap2", "p2", 2);
    var tap1 = host.state().interfaces().values().find(i -> i.name().equals("tap1")).get();
    host.set("Interface", tap1.uuid(), "ofport", 11L);
    converge();
    assertEquals(before.uuid(), binding("tap1").uuid());
    assertEquals(before.created(), binding("tap1").created());
    assertEquals(11, binding("tap1").as(PortBinding.class).getOfport());
  }

  private String attachedMac(String mac) {
    var tap1 = host.state().interfaces().values().find(i -> i.name().equals("tap1")).get();
    host.set(
        "Interface", tap1.uuid(), "external_ids", Map.of("iface-id", "p1", "attached-mac", mac));
    converge();
    return binding("tap1").as(PortBinding.class).getAttachedMac();
  }

  @Test
  void aBindingHasTheVersionOfItsInterface() {
    vm(host.bridge("br-int"), "tap1", "p1", 1);
    var tap1 = host.state().interfaces().values().find(i -> i.name().equals("tap1")).get().uuid();
    host.set("Interface", tap1, "external_ids", Map.of("iface-id", "p1", "iface-id-ver", "second"));
    converge();
    assertEquals("second", binding("tap1").as(PortBinding.class).getIfaceIdVer());
    host.set("Interface", tap1, "external_ids", Map.of("iface-id", "p1"));
    converge();
    assertTrue(binding("tap1").as(PortBinding.class).hasIfaceIdVer());
    assertEquals("", binding("tap1").as(PortBinding.class).getIfaceIdVer());
  }

  @Test
  void aBindingHasTheMacOfItsVm() {
    vm(host.bridge("br-int"), "tap1", "p1", 1);
    assertEquals("0a:00:00:00:00:01", attachedMac("0a:00:00:00:00:01"));
    assertEquals("", attachedMac("none"));
    assertEquals("", attachedMac(""));
    assertEquals(1, binding("tap1").as(PortBinding.class).getCtZone());
  }

  private List<String> lostGateways() {
    converge();
    return network.snapshot().rows(LostGateway.class).values().stream()
        .map(row -> UUID.fromString(row.as(LostGateway.class).getGateway()))
        .map(uuid -> network.snapshot().get(Chassis.class, uuid).orElseThrow().getName())
        .toList();
  }

  @Test
  void aGatewayIsLostWhileItsSessionIsDownAgain() {
    var bridge = host.bridge("br-int");
    converge();
    var gateway = network.chassis("gw1", "192.0.2.9", "geneve").as(Chassis.class).getChassisKey();
    long ofport = WatchPort.session(gateway);
    host.port(
        bridge, "watch", RowValues.of().with("type", "patch").with("ofport", ofport), Map.of());
    var watch = host.state().interfaces().values().find(i -> i.name().equals("watch")).get().uuid();
    assertEquals(List.of(), lostGateways());
    host.set("Interface", watch, "bfd_status", Map.of("forwarding", "false", "flap_count", "0"));
    assertEquals(List.of(), lostGateways());
    host.set("Interface", watch, "bfd_status", Map.of("forwarding", "true", "flap_count", "1"));
    assertEquals(List.of(), lostGateways());
    host.set("Interface", watch, "bfd_status", Map.of("forwarding", "false", "flap_count", "2"));
    assertEquals(List.of("gw1"), lostGateways());
    host.set("Interface", watch, "bfd_status", Map.of("forwarding", "true", "flap_count", "3"));
    assertEquals(List.of(), lostGateways());

    // After a restart of the host, another session is up first.
    host.port(bridge, "other", RowValues.of().with("type", "patch"), Map.of());
    var other = host.state().interfaces().values().find(i -> i.name().equals("other")).get().uuid();
    host.set("Interface", other, "bfd_status", Map.of("forwarding", "true", "flap_count", "1"));
    for (var state : List.of("down", "init")) {
      var status = Map.of("forwarding", "false", "flap_count", "0", "state", state);
      host.set("Interface", watch, "bfd_status", status);
      assertEquals(state.equals("down") ? List.of("gw1") : List.of(), lostGateways());
    }
  }

  @Test
  void aChangedIfaceIdIsANewClaim() {
    var bridge = host.bridge("br-int");
    vm(bridge, "tap1", "p1", 1);
    converge();
    var seen = PortBinding.newBuilder().setSeenMac("0a:00:00:00:00:99").setArrival(3).build();
    network.observe(Edit.update(binding("tap1").uuid(), seen, "seen_mac", "arrival"));
    converge();
    var before = binding("tap1");
    assertEquals("0a:00:00:00:00:99", before.as(PortBinding.class).getSeenMac());
    assertEquals(3, before.as(PortBinding.class).getArrival());
    var tap1 = host.state().interfaces().values().find(i -> i.name().equals("tap1")).get();
    host.set("Interface", tap1.uuid(), "external_ids", Map.of("iface-id", "p2"));
    converge();
    assertEquals(Map.of("tap1", "p2 1"), bindings());
    assertTrue(binding("tap1").created() > before.created());
    assertEquals("", binding("tap1").as(PortBinding.class).getSeenMac());
  }

  @Test
  void removesOnlyStaleBindingsOfThisChassis() {
    host.bridge("br-int");
    converge();
    var other = network.chassis("hv2", "192.0.2.2", "geneve");
    bind(other, "p9", "tap9");
    bind(network.row("hv1"), "p8", "tap8");
    converge();
    assertEquals(Map.of("tap9", "p9 1"), bindings());
  }

  private void bind(Row chassis, String port, String device) {
    network.observe(
        Edit.put(
            PortBinding.newBuilder()
                .setChassis(chassis.name())
                .setLogicalPort(port)
                .setInterface(device)
                .setOfport(1)
                .build()));
  }

  @Test
  void keepsFieldsThatClientsWrote() {
    var outcome =
        network.apply(
            Edit.transaction(
                Edit.put(
                    Chassis.newBuilder()
                        .setName("hv1")
                        .setTarget("tcp:192.0.2.1:6640")
                        .putExternalIds("rack", "7")
                        .build())));
    assertInstanceOf(Outcome.Committed.class, outcome);
    host.externalId("hostname", "hv1.example");
    converge();
    var chassis = network.row("hv1").as(Chassis.class);
    assertEquals("tcp:192.0.2.1:6640", chassis.getTarget());
    assertEquals(Map.of("rack", "7"), chassis.getExternalIdsMap());
    assertEquals("hv1.example", chassis.getHostname());
  }

  @Test
  void aHostnameStaysWithItsFirstChassis() {
    var followed = new FollowedHost();
    followed.commit(Edit.put(Chassis.newBuilder().setName("hv2").setHostname("compute").build()));
    followed.host.externalId("hostname", "compute");
    followed.settle();
    assertEquals("", followed.chassis().as(Chassis.class).getHostname());
    var faults =
        followed.comparison.observe("hv1", followed.receive(), followed.snapshot()).faults();
    assertTrue(faults.toString().contains("is ignored, because chassis"), faults::toString);

    followed.commit(Edit.delete(Chassis.class, "hv2"));
    followed.settle();
    assertEquals("compute", followed.chassis().as(Chassis.class).getHostname());
  }

  @Test
  void doesNotOverwriteAChassisCreatedMeanwhile() {
    var stale = Observation.of("hv1", host.request(), host.state(), network.snapshot());
    network.chassis("hv1", "192.0.2.1");
    var refused =
        network.apply(
            Edit.observation(stale.operations()).toBuilder()
                .addAllPreconditions(stale.preconditions())
                .build());
    assertEquals(
        Outcome.Reason.CONFLICT, assertInstanceOf(Outcome.Refused.class, refused).reason());
  }

  @Test
  void aSystemIdIsNeverReadAsAUuid() {
    var victim = network.chassis("hv2", "192.0.2.2", "geneve");
    var imposter = InMemoryHost.joining(victim.uuid().toString(), "geneve", "192.0.2.66");
    var name = victim.uuid().toString();
    for (int i = 0; i < 3; i++) {
      network.observe(
          Observation.of(name, imposter.request(), imposter.state(), network.snapshot()));
    }
    var encap =
        network.snapshot().rows(Encap.class).values().stream()
            .filter(r -> r.as(Encap.class).getIp().equals("192.0.2.66"))
            .findFirst()
            .orElseThrow();
    assertEquals(network.row(name).uuid(), UUID.fromString(encap.as(Encap.class).getChassis()));
  }

  @Test
  void keepsTheLastValidEncap() {
    converge();
    host.externalId("ovn-encap-ip", "nonsense");
    converge();
    assertEquals(List.of("geneve 192.0.2.1", "vxlan 192.0.2.1"), encaps());
    host.externalId("ovn-encap-ip", "192.0.2.11");
    host.externalId("ovn-encap-type", "vxlan");
    converge();
    assertEquals(List.of("vxlan 192.0.2.11"), encaps());
  }

  @Test
  void keepsTheLastValidEncapOption() {
    host.externalId("heddle-tunnel-ports", "per-host");
    host.externalId("ovn-encap-tos", "0x10");
    host.externalId("ovn-encap-csum", "false");
    host.externalId("ovn-encap-mtu", "9000");
    converge();
    var valid = Map.of("tos", "0x10", "csum", "false", "mtu", "9000");
    assertEquals(List.of(valid, valid), encapOptions());
    for (var key : List.of("ovn-encap-tos", "ovn-encap-csum", "ovn-encap-mtu")) {
      host.externalId(key, "7");
    }
    host.externalId("ovn-encap-ip", "192.0.2.11");
    converge();
    assertEquals(List.of("geneve 192.0.2.11", "vxlan 192.0.2.11"), encaps());
    assertEquals(List.of(valid, valid), encapOptions());
    for (var row : network.snapshot().rows(Encap.class).values()) {
      var older = row.as(Encap.class).toBuilder().putOptions("tos", "17").build();
      network.observe(Edit.put(row.uuid(), older));
    }
    converge();
    var rest = Map.of("csum", "false", "mtu", "9000");
    assertEquals(List.of(rest, rest), encapOptions(), "17 was accepted once");
    host.externalId("ovn-encap-tos", "none");
    host.externalId("ovn-encap-csum", "true");
    host.externalId("ovn-encap-mtu", "");
    converge();
    assertEquals(List.of(Map.of("csum", "true"), Map.of("csum", "true")), encapOptions());
  }

  private List<Map<String, String>> encapOptions() {
    return network.snapshot().rows(Encap.class).values().stream()
        .map(row -> row.as(Encap.class).getOptionsMap())
        .toList();
  }

  @Test
  void anInvalidBridgeNameKeepsTheBindings() {
    vm(host.bridge("br-int"), "tap1", "p1", 1);
    converge();
    host.externalId("ovn-bridge", "not/a bridge");
    converge();
    assertEquals(Map.of("tap1", "p1 1"), bindings());
    host.externalId("ovn-bridge", "br-other");
    converge();
    assertEquals(Map.of(), bindings());
  }

  @Test
  void reportsAnAddressOfAnotherChassis() {
    network.chassis("hv2", "192.0.2.1", "geneve");
    var observation = converge();
    assertEquals(List.of(), encaps());
    assertEquals(1, observation.faults().size());
    assertTrue(
        observation.faults().get(0).contains("192.0.2.1 is that of chassis \"hv2\""),
        observation.faults().get(0));
  }

  @Test
  void reportsADuplicateDatapathId() {
    var other = network.chassis("hv2", "192.0.2.2", "geneve");
    network.observe(
        Edit.update(
            other.uuid(),
            Chassis.newBuilder().setDatapathId("00000000000000aa").build(),
            "datapath_id"));
    host.bridge("br-int");
    assertTrue(converge().faults().get(0).contains("same datapath id 00000000000000aa"));
  }

  @Test
  void keepsTheDatapathIdWithoutABridge() {
    var bridge = host.bridge("br-int");
    converge();
    host.set("Bridge", bridge, "datapath_id", java.util.Set.of());
    converge();
    assertEquals("00000000000000aa", network.row("hv1").as(Chassis.class).getDatapathId());
    host.set("Bridge", bridge, "datapath_id", "00000000000000BB");
    converge();
    assertEquals("00000000000000bb", network.row("hv1").as(Chassis.class).getDatapathId());
  }

  @Test
  void reportsInvalidNamesAndBindsTheOthers() {
    var bridge = host.bridge("br-int");
    var odd = "p\"1\\' ü 🙂 \u0001";
    vm(bridge, "tap1", "x".repeat(10_240), 1);
    vm(bridge, "tap2", "broken \ud83d", 2);
    vm(bridge, "t".repeat(300), "p3", 3);
    vm(bridge, "tap4", odd, 4);
    var observation = converge();
    assertEquals(Map.of("tap4", odd + " 4"), bindings());
    assertEquals(3, observation.faults().size());
    assertTrue(observation.faults().stream().allMatch(f -> f.length() < 300));
  }

  @Test
  void writesManyInterfacesInSeveralTransactions() {
    var bridge = host.bridge("br-int");
    for (int i = 0; i < 2_500; i++) {
      vm(bridge, "tap" + i, "p" + i, i + 1);
    }
    converge();
    assertEquals(2_500, bindings().size());
  }

  private void vm(UUID bridge, String device, String ifaceId, long ofport) {
    host.port(
        bridge,
        device,
        RowValues.of().with("ofport", ofport).with("external_ids", Map.of("iface-id", ifaceId)),
        Map.of());
  }

  /** Commits observations until nothing changes. The store must accept all of them. */
  private Observation converge() {
    for (int round = 0; round < 5; round++) {
      var observation = Observation.of("hv1", host.request(), host.state(), network.snapshot());
      if (observation.operations().isEmpty()) {
        return observation;
      }
      network.observe(observation);
    }
    throw new AssertionError("it does not come to rest");
  }

  private List<String> encaps() {
    var chassis = network.row("hv1").uuid().toString();
    return network.snapshot().rows(Encap.class).values().stream()
        .map(r -> r.as(Encap.class))
        .filter(e -> e.getChassis().equals(chassis))
        .map(e -> e.getType() + " " + e.getIp())
        .sorted()
        .toList();
  }

  private Row binding(String device) {
    return network.snapshot().rows(PortBinding.class).values().stream()
        .filter(r -> r.as(PortBinding.class).getInterface().equals(device))
        .findFirst()
        .orElseThrow();
  }

  private Map<String, String> bindings() {
    var bindings = new TreeMap<String, String>();
    for (var row : network.snapshot().rows(PortBinding.class).values()) {
      var binding = row.as(PortBinding.class);
      bindings.put(binding.getInterface(), binding.getLogicalPort() + " " + binding.getOfport());
    }
    return bindings;
  }
}
