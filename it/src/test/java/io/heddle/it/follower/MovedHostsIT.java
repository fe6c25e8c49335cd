package io.heddle.it.follower;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.model.Eventually.stays;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.follower.RunningOvn.Version;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.ServiceMonitors;
import io.heddle.model.migration.HostController;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.v1.Bfd;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisPrivate;
import io.heddle.v1.Encap;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.PortBinding;
import io.heddle.v1.ServiceMonitor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each controller learns from the other where ports are, and what its hosts have learned. */
class MovedHostsIT extends FollowerTestBase {
  private int ofport;

  /** hv1 is Heddle's, hv2 is OVN's. */
  private void moveOneHost(Version version) throws Exception {
    begin(version);
    heddle.start(ovn);
    heddle.assign("hv1", HostController.HEDDLE);
  }

  private void plug(String port, String host) {
    heddle.uuid(LogicalSwitchPort.class, port);
    heddle.observe(
        Edit.put(
            PortBinding.newBuilder()
                .setLogicalPort(port)
                .setChassis(host)
                .setInterface("tap-" + port)
                .setOfport(++ofport)
                .build()));
  }

  private UUID binding(String port, String host) {
    var key = heddle.uuid(Chassis.class, host) + ",tap-" + port;
    return heddle.row(PortBinding.class, "chassis,interface", key).orElseThrow().uuid();
  }

  private void update(String port, LogicalSwitchPort.Builder values, String field) {
    heddle.observe(Edit.update(heddle.uuid(LogicalSwitchPort.class, port), values.build(), field));
  }

  private void assertBound(String port, String host) {
    becomes(host, () -> ovn.chassis(port, "chassis"));
  }

  @Test
  void portsOfMovedHostsAreClaimedAndReleased() throws Exception {
    moveOneHost(Version.INSTALLED);
    ovn.run("nb lsp-add sw0 new -- lsp-add sw0 child new 7");
    plug("new", "hv1");
    assertBound("new", "hv1");
    assertBound("child", "hv1");
    assertEquals("false", ovn.run("sb get Port_Binding new up"));
    update("new", LogicalSwitchPort.newBuilder().setUp(true), "up");
    becomes("up", () -> ovn.run("nb lsp-get-up new"));
    assertEquals(
        "true", ovn.run("sb get Port_Binding vm1 up"), "the move of its host takes no port down");

    heddle.observe(Edit.delete(PortBinding.class, binding("new", "hv1")));
    assertBound("new", "");
    becomes("down", () -> ovn.run("nb lsp-get-up new"));

    // The newest claim wins, whichever controller makes it.
    plug("vm2", "hv1");
    assertBound("vm2", "hv1");
    becomes(List.of("hv1"), () -> heddle.claims("vm2"));
    ovn.run("sb lsp-unbind vm2 -- lsp-bind vm2 hv2");
    becomes(List.of("hv1", "hv2"), () -> heddle.claims("vm2"));
    stays(
        "Heddle lets it be",
        Duration.ofSeconds(1),
        () -> ovn.chassis("vm2", "chassis").equals("hv2"));

    // After its return, the host's bindings follow OVN again.
    heddle.assign("hv1", HostController.OVN);
    becomes(List.of("hv2"), () -> heddle.claims("vm2"));
    assertEquals(List.of("hv1"), heddle.claims("vm1"));
  }

  @Test
  void chassisOfMovedHostsStayInOvn() throws Exception {
    moveOneHost(Version.OVN_25_03);
    // ovn-controller deletes its chassis when it is stopped as usual.
    ovn.run("sb set Chassis hv2 transport_zones=east -- chassis-del hv1");
    assertBound("vm1", "hv1");
    assertEquals("\"true\"", ovn.run("sb get Chassis hv1 other_config:ct-no-masked-label"));
    becomes(
        "east",
        () ->
            heddle
                .row(Chassis.class, "name", "hv2")
                .orElseThrow()
                .as(Chassis.class)
                .getOtherConfigOrDefault("ovn-transport-zones", ""));
    var moved = heddle.row(Chassis.class, "name", "hv1").orElseThrow();
    heddle.observe(
        Edit.put(
            moved.uuid(),
            moved.as(Chassis.class).toBuilder()
                .putOtherConfig("ovn-transport-zones", "west,east")
                .build()));
    becomes("[east, west]", () -> ovn.run("sb get Chassis hv1 transport_zones"));
    assertEquals("hv1", ovn.run("sb --bare --columns=chassis_name find Encap ip=192.0.2.1"));

    heddle.observe(Edit.put(ChassisPrivate.newBuilder().setChassis("hv1").setNbCfg(77).build()));
    becomes("77", () -> ovn.run("sb get Chassis_Private hv1 nb_cfg"));

    heddle.observe(
        Edit.put(
            Chassis.newBuilder()
                .setName("hv3")
                .putOtherConfig("ovn-cms-options", "enable-chassis-as-gw")
                .build()),
        Edit.put(
            Encap.newBuilder().setChassis("hv3").setType("geneve").setIp("192.0.2.3").build()));
    becomes(
        "hv3",
        () ->
            ovn.run(
                "sb --bare --columns=name find Chassis other_config:ovn-cms-options=enable-chassis-as-gw"));
    heddle.succeed("delete", "Chassis", "hv3");
    becomes(
        "",
        () ->
            ovn.run(
                "sb --bare --columns=name find Chassis name=hv3 -- find Chassis_Private name=hv3"));
    eventually("the host is gone", () -> !heddle.succeed("migrate", "status").contains("hv3"));
  }

  @Test
  void gatewaysOfMovedHostsAreClaimed() throws Exception {
    moveOneHost(Version.INSTALLED);
    assertBound("cr-lr0-pub", "hv1");
    ovn.run("nb lrp-set-gateway-chassis lr0-pub hv2 30");
    assertBound("cr-lr0-pub", "");

    ovn.run("sb lsp-bind cr-lr0-pub hv2; nb lrp-set-gateway-chassis lr0-pub hv1 40");
    assertFollows();
    stays(
        "OVN's gateway has it",
        Duration.ofSeconds(1),
        () -> ovn.chassis("cr-lr0-pub", "chassis").equals("hv2"));
    ovn.run("sb lsp-unbind cr-lr0-pub");
    assertBound("cr-lr0-pub", "hv1");

    ovn.run(
        """
        nb lr-add gw -- set Logical_Router gw options:chassis=hv1 -- lrp-add gw gw-pub 00:00:00:00:ff:03 198.51.100.2/24 \
          -- lsp-add pub pub-gw -- lsp-set-type pub-gw router -- lsp-set-options pub-gw router-port=gw-pub
        """);
    assertBound("gw-pub", "hv1");
    assertBound("pub-gw", "hv1");
  }

  @Test
  void vmsMigrateBetweenTheControllers() throws Exception {
    moveOneHost(Version.OVN_25_03);
    ovn.run("nb lsp-set-options vm2 requested-chassis=hv2,hv1 activation-strategy=rarp");
    plug("vm2", "hv1");
    becomes("hv1", () -> ovn.chassis("vm2", "additional_chassis"));
    assertBound("vm2", "hv2");
    heddle.observe(
        Edit.update(
            binding("vm2", "hv1"), PortBinding.newBuilder().setArrival(1).build(), "arrival"));
    becomes(
        "hv1",
        () -> ovn.run("sb --if-exists get Port_Binding vm2 options:additional-chassis-activated"));
    ovn.run("nb lsp-set-options vm2 requested-chassis=hv1");
    assertBound("vm2", "hv1");
    becomes("", () -> ovn.chassis("vm2", "additional_chassis"));

    ovn.run(
        """
        nb lsp-set-options vm1 requested-chassis=hv1,hv2 activation-strategy=rarp
        sb --id=@c get Chassis hv2 -- set Port_Binding vm1 additional_chassis=@c options:additional-chassis-activated=hv2
        """);
    becomes(
        Optional.of(heddle.uuid(Chassis.class, "hv2").toString()),
        () ->
            heddle
                .row(LogicalSwitchPort.class, "name", "vm1")
                .flatMap(
                    port ->
                        PortClaims.of(port.as(LogicalSwitchPort.class), heddle.store.snapshot())
                            .holder())
                .map(claim -> claim.as(PortBinding.class).getChassis()));
  }

  @ParameterizedTest
  @EnumSource
  void learnedFactsPassInBothDirections(Version version) throws Exception {
    moveOneHost(version);
    exchangeMacBindings();
    exchangeVirtualParents();

    var group = IgmpGroup.newBuilder().setPort("vm1").setAddress("239.0.0.1").build();
    ovn.run(
        "nb set Logical_Switch sw0 other_config:mcast_snoop=true other_config:mcast_querier=false");
    heddle.observe(Edit.put(group));
    becomes(
        ovn.run("sb get Port_Binding vm1 _uuid"),
        () -> ovn.run("sb --bare --columns=ports find Multicast_Group name=239.0.0.1"));
  }

  private void exchangeMacBindings() {
    var learned = MacBinding.newBuilder().setLogicalPort("lr0-pub").setIp("198.51.100.9");
    Supplier<Optional<Row>> own =
        () -> heddle.row(MacBinding.class, "logical_port,ip", "lr0-pub,198.51.100.9");
    heddle.observe(Edit.put(learned.setMac("02:00:00:00:00:01").build()));
    var find = "sb --bare --columns=mac find MAC_Binding ip=198.51.100.9";
    becomes("02:00:00:00:00:01", () -> ovn.run(find));
    ovn.run("sb set MAC_Binding . mac='\"02:00:00:00:00:02\"'");
    becomes("02:00:00:00:00:02", () -> own.get().orElseThrow().as(MacBinding.class).getMac());
    heddle.observe(
        Edit.put(own.get().orElseThrow().uuid(), learned.setMac("02:00:00:00:00:03").build()));
    becomes("02:00:00:00:00:03", () -> ovn.run(find));

    heddle.observe(Edit.delete(MacBinding.class, own.get().orElseThrow().uuid()));
    eventually("Heddle has it again", () -> own.get().isPresent());
    ovn.run("sb --all destroy MAC_Binding");
    becomes(Optional.empty(), own);
  }

  private void exchangeVirtualParents() {
    ovn.run(
        "nb lsp-add sw0 vip -- lsp-set-type vip virtual -- lsp-set-options vip virtual-ip=10.0.0.99 virtual-parents=vm1,vm2");
    update("vip", LogicalSwitchPort.newBuilder().setVirtualParent("vm1"), "virtual_parent");
    assertBound("vip", "hv1");
    assertEquals("vm1", ovn.run("sb get Port_Binding vip virtual_parent"));
    ovn.run("sb --id=@c get Chassis hv2 -- set Port_Binding vip chassis=@c virtual_parent=vm2");
    becomes(
        "vm2",
        () ->
            heddle
                .row(LogicalSwitchPort.class, "name", "vip")
                .orElseThrow()
                .as(LogicalSwitchPort.class)
                .getVirtualParent());
    assertBound("vip", "hv2");
  }

  @Test
  void resultsOfProbesComeFromTheControllerOfThePort() throws Exception {
    moveOneHost(Version.INSTALLED);
    ovn.run(
        """
        nb set Load_Balancer web vips='{"10.96.0.1:80"="10.0.0.3:80,10.0.0.4:80"}' \
          ip_port_mappings:10.0.0.3=vm1:10.0.0.250 ip_port_mappings:10.0.0.4=vm2:10.0.0.250 \
          -- --id=@h create Load_Balancer_Health_Check vip='"10.96.0.1:80"' -- add Load_Balancer web health_check @h
        nb --bfd lr-route-add lr0 203.0.113.0/24 198.51.100.7 lr0-pub
        sb set Service_Monitor $(sb --bare --columns=_uuid find Service_Monitor logical_port=vm2) status=offline
        """);
    var monitor = ServiceMonitor.newBuilder().setPort(80).setProtocol("tcp");
    var remote = ServiceMonitors.uuid("vm2,10.0.0.4,80,tcp");
    heddle.observe(
        Edit.put(
            ServiceMonitors.uuid("vm1,10.0.0.3,80,tcp"),
            monitor.setLogicalPort("vm1").setIp("10.0.0.3").setStatus("online").build()));
    becomes(
        "online",
        () -> ovn.run("sb --bare --columns=status find Service_Monitor logical_port=vm1"));
    becomes(
        Optional.of("offline"),
        () ->
            heddle
                .store
                .snapshot()
                .get(ServiceMonitor.class, remote)
                .map(ServiceMonitor::getStatus));

    assertFollows();
    var session = heddle.row(Bfd.class, "logical_port", "lr0-pub").orElseThrow().uuid();
    heddle.observe(Edit.update(session, Bfd.newBuilder().setStatus("up").build(), "status"));
    becomes("up", () -> ovn.run("nb --bare --columns=status list BFD"));
    ovn.run("nb lrp-set-gateway-chassis lr0-pub hv2 30");
    assertBound("cr-lr0-pub", "");
    ovn.run("sb lsp-bind cr-lr0-pub hv2 -- set BFD . status=down");
    becomes(
        "down", () -> heddle.store.snapshot().get(Bfd.class, session).orElseThrow().getStatus());
  }
}
