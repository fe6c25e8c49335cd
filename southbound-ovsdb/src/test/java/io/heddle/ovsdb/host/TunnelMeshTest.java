package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.host.WatchedHosts;
import io.heddle.model.net.TunnelPort;
import io.heddle.model.net.TunnelType;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostConfiguration.ControllerAddress;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.HaChassis;
import io.heddle.v1.HaChassisGroup;
import io.heddle.v1.NbGlobal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TunnelMeshTest {
  private final TestStore network = new TestStore();
  private final InMemoryHost host = InMemoryHost.joining("hv1", "geneve,vxlan", "192.0.2.1");
  private UUID bridge;

  @BeforeEach
  void fill() {
    network.chassis("hv1", "192.0.2.1", "geneve", "vxlan");
    bridge = host.bridge("br-int");
  }

  @Test
  void oneTunnelForEachChassisAndCommonType() {
    network.chassis("hv2", "192.0.2.2", "geneve", "vxlan");
    network.chassis("hv3", "192.0.2.3", "vxlan");
    network.chassis("hv4", "192.0.2.4");
    assertEquals(3, converge().tunnels());
    assertEquals(
        List.of(
            "ovn-hv2-0 geneve 192.0.2.2 " + ofport("hv2", "geneve"),
            "ovn-hv2-1 vxlan 192.0.2.2 " + ofport("hv2", "vxlan"),
            "ovn-hv3-0 vxlan 192.0.2.3 " + ofport("hv3", "vxlan")),
        tunnels());
    var geneve = tunnel("ovn-hv2-0");
    assertEquals(options("192.0.2.1", "192.0.2.2"), geneve.options());
    assertEquals(Map.of("ovn-chassis-id", "hv2@192.0.2.2", "heddle", "tunnel"), port("ovn-hv2-0"));
  }

  @Test
  void aChassisInAnotherTransportZoneHasNoTunnelAndIsNotWatched() {
    var other = network.chassis("hv2", "192.0.2.2", "geneve");
    network.observe(
        Edit.put(HaChassisGroup.newBuilder().setName("gateways").build()),
        Edit.put(HaChassis.newBuilder().addGroups("gateways").setChassisName("hv2").build()));
    for (int expected : List.of(1, 0, 1)) {
      var zones =
          Chassis.newBuilder().putOtherConfig("ovn-transport-zones", expected == 0 ? "west" : "");
      network.observe(Edit.update(other.uuid(), zones.build(), "other_config"));
      assertEquals(expected, converge().tunnels());
      assertEquals(
          expected, WatchedHosts.of(network.row("hv1"), network.snapshot()).byTunnel().size());
    }
  }

  /** The settings are those of bfd_run in OVN's controller/bfd.c. */
  @Test
  void aRemoteChassisHasOnlyGeneveWithASessionWhileOneEndIsAGateway() {
    var remote = network.chassis("hv2", "192.0.2.2", "geneve", "vxlan");
    var marked = Chassis.newBuilder().putOtherConfig("is-remote", "true").build();
    network.observe(Edit.update(remote.uuid(), marked, "other_config"));
    converge();
    assertEquals(List.of("ovn-hv2-0 geneve 192.0.2.2 " + ofport("hv2", "geneve")), tunnels());
    assertEquals(Map.of(), tunnel("ovn-hv2-0").bfd());

    network.observe(
        Edit.put(NbGlobal.newBuilder().putOptions("bfd-min-rx", "300").build()),
        Edit.put(HaChassisGroup.newBuilder().setName("gateways").build()),
        Edit.put(HaChassis.newBuilder().addGroups("gateways").setChassisName("hv1").build()));
    converge();
    assertEquals(
        Map.of(
            "enable",
            "true",
            "check_tnl_key",
            "true",
            "min_rx",
            "300",
            "bfd_remote_dst_mac",
            "00:23:20:00:00:01"),
        tunnel("ovn-hv2-0").bfd());

    network.observe(Edit.update(remote.uuid(), Chassis.getDefaultInstance(), "other_config"));
    converge();
    assertEquals(2, tunnels().size());
    assertEquals(Map.of(), tunnel("ovn-hv2-0").bfd());
  }

  @Test
  void theReceiverSetsChecksumsAndTheSenderTypeOfService() {
    var remote = network.chassis("hv2", "192.0.2.2");
    network.observe(
        Edit.put(
            Encap.newBuilder()
                .setChassis(remote.name())
                .setType("geneve")
                .setIp("192.0.2.2")
                .putOptions("csum", "false")
                .putOptions("tos", "7")
                .build()));
    var own = encap("192.0.2.1", "geneve");
    network.observe(
        Edit.put(
            own.uuid(),
            own.as(Encap.class).toBuilder()
                .putOptions("csum", "true")
                .putOptions("tos", "inherit")
                .build()));
    converge();
    var options = new HashMap<>(options("192.0.2.1", "192.0.2.2"));
    options.putAll(Map.of("csum", "false", "tos", "inherit"));
    assertEquals(options, tunnel("ovn-hv2-0").options());
  }

  private static Map<String, String> options(String local, String remote) {
    return Map.of("local_ip", local, "remote_ip", remote, "key", "flow", "csum", "true");
  }

  private Row encap(String ip, String type) {
    return network.snapshot().rows(Encap.class).values().stream()
        .filter(row -> row.as(Encap.class).getIp().equals(ip))
        .filter(row -> row.as(Encap.class).getType().equals(type))
        .findFirst()
        .orElseThrow();
  }

  private void move(String ip, String type, String to) {
    var row = encap(ip, type);
    network.observe(Edit.put(row.uuid(), row.as(Encap.class).toBuilder().setIp(to).build()));
  }

  @Test
  void allTunnelsFollowTheHostsOwnAddress() {
    network.chassis("hv2", "192.0.2.2", "geneve", "vxlan");
    network.chassis("hv3", "192.0.2.3", "geneve");
    converge();
    var before = tunnel("ovn-hv2-0").uuid();
    move("192.0.2.1", "geneve", "198.51.100.1");
    converge();
    assertEquals(options("198.51.100.1", "192.0.2.2"), tunnel("ovn-hv2-0").options());
    assertEquals(options("192.0.2.1", "192.0.2.2"), tunnel("ovn-hv2-1").options());
    assertEquals(options("198.51.100.1", "192.0.2.3"), tunnel("ovn-hv3-0").options());
    assertEquals(before, tunnel("ovn-hv2-0").uuid());
  }

  @Test
  void setsNoLocalAddressIfTheHostDisablesIt() {
    network.chassis("hv2", "192.0.2.2", "geneve");
    host.externalId("ovn-set-local-ip", "false");
    converge();
    assertEquals(
        Map.of("remote_ip", "192.0.2.2", "key", "flow", "csum", "true"),
        tunnel("ovn-hv2-0").options());
  }

  @Test
  void keepsTheTunnelWithTheUsedLocalAddress() {
    network.chassis("hv2", "192.0.2.2", "geneve");
    for (var local : List.of("192.0.2.77", "192.0.2.1")) {
      host.port(
          bridge,
          local.equals("192.0.2.1") ? "ovn-hv2-1" : "ovn-hv2-0",
          RowValues.of().with("type", "geneve").with("options", options(local, "192.0.2.2")),
          Map.of("ovn-chassis-id", "hv2@192.0.2.2%" + local));
    }
    converge();
    assertEquals(List.of("ovn-hv2-1 geneve 192.0.2.2 " + ofport("hv2", "geneve")), tunnels());
  }

  @Test
  void allowsFragmentsIfPacketsAreNotMeasured() {
    network.chassis("hv2", "192.0.2.2", "geneve");
    converge();
    var unable = Chassis.newBuilder().putDatapathCapabilities("check_pkt_len", "false").build();
    network.observe(Edit.update(network.row("hv1").uuid(), unable, "datapath_capabilities"));
    converge();
    assertEquals("false", tunnel("ovn-hv2-0").options().get("df_default"));
  }

  @Test
  void namesAreUniqueAndValidForDevices() {
    var other = host.bridge("br-ex");
    host.port(other, "ovn-node-a-0", RowValues.of(), Map.of());
    network.chassis("node-a-1 \"ü/", "192.0.2.2", "geneve");
    network.chassis("node-a-2", "192.0.2.3", "geneve");
    network.chassis("ü/\\ \n\"🙂", "192.0.2.4", "geneve");
    converge();
    assertEquals(
        List.of("ovn-______-0", "ovn-node-a-1", "ovn-node-a-2"),
        tunnels().stream().map(t -> t.split(" ", -1)[0]).toList());
  }

  @Test
  void aThousandChassisOfTheSamePrefixGetShortNames() {
    for (int i = 0; i < 1000; i++) {
      network.chassis("node-x-" + i, "10.0." + i / 250 + "." + (i % 250 + 1), "geneve");
    }
    converge();
    var names = tunnels().stream().map(t -> t.split(" ", -1)[0]).toList();
    assertEquals(1000, new HashSet<>(names).size());
    assertTrue(names.stream().allMatch(n -> n.length() <= 15), names.toString());
  }

  @Test
  void adoptsTunnelsOfOvn() {
    network.chassis("hv2", "192.0.2.2", "geneve");
    var port =
        host.port(
            bridge,
            "ovn-hv2-7",
            RowValues.of()
                .with("type", "geneve")
                .with("ofport", 3L)
                .with(
                    "options",
                    Map.of("remote_ip", "192.0.2.2", "key", "flow", "local_ip", "1.1.1.1")),
            Map.of("ovn-chassis-id", "hv2@192.0.2.2%192.0.2.1", "note", "kept"));
    converge();
    assertEquals(List.of("ovn-hv2-7 geneve 192.0.2.2 " + ofport("hv2", "geneve")), tunnels());
    assertEquals(options("192.0.2.1", "192.0.2.2"), tunnel("ovn-hv2-7").options());
    assertEquals(
        Map.of("ovn-chassis-id", "hv2@192.0.2.2", "note", "kept", "heddle", "tunnel"),
        host.state().ports().get(port).get().externalIds());
  }

  @Test
  void keepsTheMatchingOneOfSeveralTunnels() {
    network.chassis("hv2", "192.0.2.2", "geneve");
    marked("a", "geneve", "192.0.2.77", "hv2@192.0.2.77");
    marked("b", "geneve", "192.0.2.2", "hv2@192.0.2.2");
    marked("c", "stt", "192.0.2.2", "hv2@192.0.2.2");
    converge();
    assertEquals(List.of("b geneve 192.0.2.2 " + ofport("hv2", "geneve")), tunnels());
  }

  private void marked(String name, String type, String ip, String mark) {
    host.port(
        bridge,
        name,
        RowValues.of().with("type", type).with("options", Map.of("remote_ip", ip)),
        Map.of("ovn-chassis-id", mark));
  }

  @Test
  void aChassisThatMovesKeepsItsPort() {
    network.chassis("hv2", "192.0.2.2", "geneve");
    converge();
    var before = tunnel("ovn-hv2-0").uuid();
    move("192.0.2.2", "geneve", "192.0.2.22");
    converge();
    assertEquals(before, tunnel("ovn-hv2-0").uuid());
    assertEquals("192.0.2.22", tunnel("ovn-hv2-0").options().get("remote_ip"));
    assertEquals("hv2@192.0.2.22", port("ovn-hv2-0").get("ovn-chassis-id"));
  }

  @Test
  void removesTunnelsOfDeletedChassisOnly() {
    network.chassis("hv2", "192.0.2.2", "geneve");
    network.chassis("hv3", "192.0.2.3", "geneve");
    var options = Map.of("remote_ip", "203.0.113.1");
    host.port(
        bridge, "vx0", RowValues.of().with("type", "vxlan").with("options", options), Map.of());
    converge();
    network.observe(Edit.delete(Chassis.class, "hv2"));
    converge();
    assertEquals(List.of("ovn-hv3-0 geneve 192.0.2.3 " + ofport("hv3", "geneve")), tunnels());
    assertEquals(options, tunnel("vx0").options());
  }

  @Test
  void removesTunnelsOfAnUnusedType() {
    network.chassis("hv2", "192.0.2.2", "geneve", "vxlan");
    converge();
    network.observe(Edit.delete(Encap.class, encap("192.0.2.1", "vxlan").uuid()));
    converge();
    assertEquals(List.of("ovn-hv2-0 geneve 192.0.2.2 " + ofport("hv2", "geneve")), tunnels());
  }

  @Test
  void reportsAnUnexpectedPortNumber() {
    network.chassis("hv2", "192.0.2.2", "geneve");
    converge();
    host.set("Interface", tunnel("ovn-hv2-0").uuid(), "ofport", 9L);
    var wrong = configuration();
    assertEquals(0, wrong.tunnels());
    assertTrue(wrong.unsettled().get(0).contains("has OpenFlow port 9 instead of "));
    host.set("Interface", tunnel("ovn-hv2-0").uuid(), "ofport", -1L);
    host.set("Interface", tunnel("ovn-hv2-0").uuid(), "error", "File exists");
    assertTrue(configuration().unsettled().get(0).contains("\"File exists\""));
    assertEquals(List.of(), configuration().edits());
  }

  private HostConfiguration configuration() {
    return HostConfiguration.of(
        network.row("hv1"),
        host.request(),
        host.state(),
        network.snapshot(),
        List.of(new ControllerAddress(false, "192.0.2.100", 6653).target()));
  }

  private HostConfiguration converge() {
    host.carryOut(configuration().edits());
    assertEquals(List.of(), configuration().edits());
    return configuration();
  }

  private int ofport(String chassis, String type) {
    int key = network.row(chassis).as(Chassis.class).getChassisKey();
    return TunnelPort.ofport(key, TunnelType.required(type));
  }

  private Interface tunnel(String name) {
    return host.state().interfaces().values().find(i -> i.name().equals(name)).get();
  }

  private Map<String, String> port(String name) {
    return host.state().ports().values().find(p -> p.name().equals(name)).get().externalIds();
  }

  /** "NAME TYPE REMOTE-IP OFPORT" of each marked port of the bridge, sorted. */
  private List<String> tunnels() {
    var state = host.state();
    return host.portsOf(state.bridge("br-int").orElseThrow()).stream()
        .filter(p -> p.externalIds().containsKey("ovn-chassis-id"))
        .flatMap(p -> state.interfacesOf(p).stream())
        .map(
            i ->
                i.name()
                    + " "
                    + i.type()
                    + " "
                    + i.options().get("remote_ip")
                    + " "
                    + i.ofport().orElse(0))
        .toList();
  }

  private void global(NbGlobal.Builder row) {
    network.apply(Edit.transaction(Edit.put(new UUID(1, 1), row.build())));
  }

  private Map<String, String> ipsecOptions(String tunnel) {
    var options = new HashMap<>(tunnel(tunnel).options());
    options.keySet().removeAll(options("", "").keySet());
    return options;
  }

  /** The options are those of tunnel_add in OVN's controller/encaps.c. */
  @Test
  void withIpsecEachTunnelNamesItsOtherEndAndNoPortIsShared() {
    network.chassis("hv2", "192.0.2.2", "geneve", "vxlan");
    converge();
    network.chassis("hv3", "192.0.2.3", "geneve");
    var row = NbGlobal.newBuilder().setIpsec(true).putOptions("encapsulation", "gre");
    global(row.putOptions("ipsec_encapsulation", "false"));
    assertEquals(3, converge().tunnels());
    assertEquals(3, tunnels().size());
    assertEquals(Map.of("remote_name", "hv2"), ipsecOptions("ovn-hv2-0"));
    assertEquals(Map.of("remote_name", "hv2"), ipsecOptions("ovn-hv2-1"));
    assertEquals(Map.of("remote_name", "hv3"), ipsecOptions("ovn-hv3-0"));

    global(row.putOptions("ipsec_encapsulation", "true").putOptions("ipsec_forceencaps", "TRUE"));
    converge();
    assertEquals(
        Map.of("remote_name", "hv3", "ipsec_encapsulation", "yes", "ipsec_forceencaps", "yes"),
        ipsecOptions("ovn-hv3-0"));

    global(row.setIpsec(false).removeOptions("encapsulation"));
    converge();
    assertEquals(Map.of(), ipsecOptions("ovn-hv3-0"));
    assertEquals(Map.of("ovn-chassis-id", "hv3@192.0.2.3", "heddle", "tunnel"), port("ovn-hv3-0"));
  }

  /** ovs-monitor-ipsec ignores a tunnel that has both a key and a name. */
  @Test
  void anOperatorsKeyStaysUntilTheNetworkRequiresIpsec() {
    network.chassis("hv2", "192.0.2.2", "geneve");
    var options = Map.of("remote_ip", "192.0.2.2", "psk", "secret", "ipsec_forceencaps", "yes");
    host.port(
        bridge,
        "ovn-hv2-0",
        RowValues.of().with("type", "geneve").with("options", options),
        Map.of("ovn-chassis-id", "hv2@192.0.2.2"));
    converge();
    assertEquals(Map.of("psk", "secret", "ipsec_forceencaps", "yes"), ipsecOptions("ovn-hv2-0"));
    global(NbGlobal.newBuilder().setIpsec(true));
    converge();
    assertEquals(Map.of("remote_name", "hv2"), ipsecOptions("ovn-hv2-0"));
  }
}
