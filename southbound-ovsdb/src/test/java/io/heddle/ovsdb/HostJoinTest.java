package io.heddle.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.model.Eventually.stays;
import static io.heddle.ovsdb.ControllerSide.OPENFLOW_PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.net.InetAddresses;
import io.heddle.model.Needs;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Real hosts that join with the one command from the manual. */
class HostJoinTest {
  private final ControllerSide control = new ControllerSide();
  private final OvsHost hv1 = OvsHost.withPerHostPorts("hv1");

  @AfterEach
  void close() {
    hv1.close();
    control.close();
  }

  @Test
  void aHostThatJoinsBecomesAChassisWithABridge() {
    hv1.join(control.port(), "geneve,vxlan", "192.0.2.1");

    becomes(
        List.of("geneve 192.0.2.1 {csum=true}", "vxlan 192.0.2.1 {csum=true}"),
        () -> control.encaps("hv1"));
    becomes(List.of("tcp:127.0.0.1:" + OPENFLOW_PORT), () -> hv1.controllers("br-int"));
    assertEquals("secure", hv1.get("Bridge", "br-int", "fail_mode"));
    assertEquals("[OpenFlow10, OpenFlow13, OpenFlow15]", hv1.get("Bridge", "br-int", "protocols"));
    assertEquals("\"true\"", hv1.get("Bridge", "br-int", "other_config:disable-in-band"));
    eventually(
        "ovs-vswitchd has the bridge",
        () -> !hv1.get("Bridge", "br-int", "datapath_id").equals("[]"));
    becomes(
        Optional.of(hv1.get("Bridge", "br-int", "datapath_id").replace("\"", "")),
        () -> control.chassis("hv1").map(Chassis::getDatapathId));
    assertEquals("hv1.example", control.chassis("hv1").orElseThrow().getHostname());
    becomes(List.of(), () -> control.problems.list());
    var shown = control.southbound().connected("hv1").orElseThrow();
    assertEquals(OvsdbHost.State.CONNECTED, shown.state());
  }

  @Test
  void writesOtherConfig() {
    hv1.join(control.port(), "geneve", "192.0.2.1");
    hv1.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-cms-options=enable-chassis-as-gw");
    eventually("it is configured", () -> !hv1.controllers("br-int").isEmpty());
    becomes("enable-chassis-as-gw", () -> otherConfig().getOrDefault("ovn-cms-options", ""));
    assertEquals("system", otherConfig().get("datapath-type"));
    assertTrue(otherConfig().get("iface-types").contains(",geneve,"), otherConfig()::toString);

    hv1.vsctl("remove", "Open_vSwitch", ".", "external_ids", "ovn-cms-options");
    var keys = Set.of("datapath-type", "iface-types", "port-up-notif");
    becomes(keys, () -> otherConfig().keySet());
    long revision = control.store.snapshot().revision();
    hv1.vsctl("set", "Open_vSwitch", ".", "external_ids:rack=7");
    stays(
        "nothing is written",
        Duration.ofSeconds(1),
        () -> control.store.snapshot().revision() == revision);
    var row = control.chassisRow("hv1").orElseThrow().uuid();
    observe(Edit.update(row, Chassis.getDefaultInstance(), "other_config"));
    becomes(keys, () -> otherConfig().keySet());
  }

  @Test
  void writesCapabilities() {
    hv1.join(control.port(), "geneve", "192.0.2.1");
    eventually("it is configured", () -> !hv1.controllers("br-int").isEmpty());
    becomes(
        Map.of("nd_ext", "true", "check_pkt_len", "true"),
        () -> control.chassis("hv1").orElseThrow().getDatapathCapabilitiesMap());
  }

  private Map<String, String> otherConfig() {
    return control.chassis("hv1").map(Chassis::getOtherConfigMap).orElse(Map.of());
  }

  private void observe(Operation operation) {
    control.store.commit(Edit.observation(operation)).join();
  }

  @Test
  void interfacesBindAndReleasePorts() {
    hv1.join(control.port(), "geneve", "192.0.2.1");
    eventually("there is a bridge", () -> !hv1.get("Bridge", "br-int", "datapath_id").isEmpty());
    hv1.plug("tap1", "p1");
    hv1.plug("tap2", "p2");
    becomes(List.of("p1 tap1", "p2 tap2"), () -> control.bindings("hv1"));
    var tap2 =
        control.bindingRows("hv1").stream()
            .filter(r -> r.as(PortBinding.class).getInterface().equals("tap2"))
            .findFirst()
            .orElseThrow();
    assertEquals(
        hv1.get("Interface", "tap2", "ofport"),
        String.valueOf(tap2.as(PortBinding.class).getOfport()));

    hv1.vsctl("set", "Interface", "tap1", "external_ids:iface-id=p3");
    becomes(List.of("p2 tap2", "p3 tap1"), () -> control.bindings("hv1"));
    hv1.vsctl("remove", "Interface", "tap1", "external_ids", "iface-id");
    becomes(List.of("p2 tap2"), () -> control.bindings("hv1"));
    hv1.vsctl("del-port", "tap2");
    becomes(List.of(), () -> control.bindings("hv1"));
  }

  @Test
  void marksInterfacesOfPortsThatAreUp() {
    hv1.join(control.port(), "geneve", "192.0.2.1");
    eventually("there is a bridge", () -> !hv1.get("Bridge", "br-int", "datapath_id").isEmpty());
    control.commit(
        Edit.put(LogicalSwitch.newBuilder().setName("s1").build()),
        Edit.put(LogicalSwitchPort.newBuilder().setName("p1").setLogicalSwitch("s1").build()));
    hv1.plug("tap1", "p1");
    hv1.plug("tap2", "p2");
    becomes(List.of("p1 tap1", "p2 tap2"), () -> control.bindings("hv1"));
    assertEquals("{iface-id=p1}", hv1.get("Interface", "tap1", "external_ids"));
    isUp(true);
    becomes(
        "{iface-id=p1, ovn-installed=\"true\"}",
        () -> hv1.get("Interface", "tap1", "external_ids"));
    assertEquals("{iface-id=p2}", hv1.get("Interface", "tap2", "external_ids"));

    hv1.vsctl("set", "Interface", "tap1", "external_ids:ovn-installed=no", "external_ids:a=b");
    becomes("\"true\"", () -> hv1.get("Interface", "tap1", "external_ids:ovn-installed"));
    isUp(false);
    becomes("{a=b, iface-id=p1}", () -> hv1.get("Interface", "tap1", "external_ids"));
    isUp(true);
    becomes("\"true\"", () -> hv1.get("Interface", "tap1", "external_ids:ovn-installed"));
    request("hv2");
    becomes("{a=b, iface-id=p1}", () -> hv1.get("Interface", "tap1", "external_ids"));
    request("hv1");
    becomes("\"true\"", () -> hv1.get("Interface", "tap1", "external_ids:ovn-installed"));
    hv1.vsctl("set", "Interface", "tap1", "external_ids:iface-id=p2");
    becomes("{a=b, iface-id=p2}", () -> hv1.get("Interface", "tap1", "external_ids"));
  }

  @Test
  void marksAnAdditionalInterfaceOnceItsHostHasTheFlows() {
    hv1.join(control.port(), "geneve", "192.0.2.1");
    eventually("there is a bridge", () -> !hv1.get("Bridge", "br-int", "datapath_id").isEmpty());
    control.commit(
        Edit.put(LogicalSwitch.newBuilder().setName("s1").build()),
        Edit.put(Chassis.newBuilder().setName("old").build()));
    request("old,hv1");
    var claim =
        PortBinding.newBuilder()
            .setLogicalPort("p1")
            .setChassis("old")
            .setInterface("tap")
            .setOfport(1);
    control.store.commit(Edit.observation(Edit.put(claim.build()))).join();
    isUp(true);
    hv1.plug("tap1", "p1");
    becomes(List.of("p1 tap1"), () -> control.bindings("hv1"));
    Supplier<String> marks = () -> hv1.get("Interface", "tap1", "external_ids");
    stays("no mark", Duration.ofMillis(300), () -> marks.get().equals("{iface-id=p1}"));
    control.progress.installed(
        control.chassisRow("hv1").orElseThrow().uuid(), control.store.snapshot().revision() + 100);
    becomes("{iface-id=p1, ovn-installed=\"true\"}", marks);
    request("old");
    becomes("{iface-id=p1}", marks);
  }

  private void request(String chassis) {
    control.commit(
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("p1")
                .setLogicalSwitch("s1")
                .putOptions("requested-chassis", chassis)
                .build()));
  }

  private void isUp(boolean up) {
    var kind = Schema.rows().kind(LogicalSwitchPort.class);
    var port = control.store.snapshot().named(kind, "p1").iterator().next();
    control
        .store
        .commit(
            Edit.observation(
                Edit.update(port, LogicalSwitchPort.newBuilder().setUp(up).build(), "up")))
        .join();
  }

  @Test
  void joinsOverIpv6() {
    Needs.address("::1");
    try (var six =
            new ControllerSide(
                ControllerSide.loopback()
                    .withTiming(ControllerSide.QUICK)
                    .withListen(new InetSocketAddress(InetAddresses.forString("::1"), 0)));
        var hv2 = OvsHost.withPerHostPorts("hv2")) {
      var encap = List.of("geneve 2001:db8::2 {csum=true}");
      hv1.join("tcp:[::1]:" + six.port(), "geneve", "\"2001:db8::1\"");
      hv2.join("tcp:[::1]:" + six.port(), "geneve", "\"2001:DB8:0::2\"");
      becomes(encap, () -> six.encaps("hv2"));
      becomes(List.of("tcp:[::1]:" + OPENFLOW_PORT), () -> hv1.controllers("br-int"));
      becomes(Optional.of(1), () -> six.southbound().connected("hv1").map(OvsdbHost::tunnels));
      assertEquals("\"2001:db8::2\"", hv1.get("Interface", "ovn-hv2-0", "options:remote_ip"));
      assertTrue(six.southbound().hosts().get(0).peer().startsWith("[::1]:"));
    }
  }

  @Test
  void theControllersAddressCanBeSet() {
    try (var told =
        new ControllerSide(
            ControllerSide.loopback().with(s -> s.openFlowAddress(Optional.of("127.0.0.7"))))) {
      hv1.join(told.port(), "geneve", "192.0.2.1");
      becomes(List.of("tcp:127.0.0.7:" + OPENFLOW_PORT), () -> hv1.controllers("br-int"));
    }
    assertThrows(
        IllegalArgumentException.class,
        () -> ControllerSide.loopback().withOpenFlowAddress(Optional.of("heddle.example")));
  }

  @Test
  void nothingIsWrittenTwice() {
    hv1.join(control.port(), "geneve,vxlan", "192.0.2.1");
    eventually("there is a bridge", () -> !hv1.get("Bridge", "br-int", "datapath_id").isEmpty());
    eventually("it has a controller", () -> !hv1.controllers("br-int").isEmpty());
    eventually(
        "it has capabilities",
        () -> control.chassis("hv1").orElseThrow().getDatapathCapabilitiesCount() > 0);
    stays(
        "the bridge, its controller, its datapath, the limit of VLAN tags and the store's ID",
        Duration.ofSeconds(2),
        () -> changes() == 5);
    assertTrue(
        control.store.snapshot().revision() <= 5,
        "format, chassis, encaps, datapath id, capabilities");
  }

  private int changes() {
    return hv1.log().stream()
        .mapToInt(line -> Integer.parseInt(line.replaceAll(".*heddle: (\\d+) .*", "$1")))
        .sum();
  }
}
