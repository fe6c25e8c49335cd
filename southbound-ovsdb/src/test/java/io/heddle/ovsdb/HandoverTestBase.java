package io.heddle.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.KeptZone;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Migration;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * A real host, with the rows that ovn-controller leaves there, passes to Heddle and back. The test
 * deletes the guard in ovn-controller's place; {@code make migration} runs the real one.
 */
abstract class HandoverTestBase {
  static final String REMOTE = "\"tcp:192.0.2.5:6642\"";
  private static final String DATAPATH = "6e3c1f0a-0000-4000-8000-000000000001";
  static final String PATCH = "patch-ln-to-br-int";

  final ControllerSide control = new ControllerSide();
  final OvsHost hv1 = OvsHost.start("hv1");

  @BeforeEach
  void followOvn() {
    var router = UUID.randomUUID();
    observe(
        Edit.put(router, LogicalRouter.newBuilder().setName("r").build()),
        Edit.put(LogicalSwitch.newBuilder().setName("s").build()),
        Edit.put(port("p1").build()),
        Edit.put(port("c1").setParentName("p1").setTagRequest(5).build()),
        Edit.put(
            port("ln")
                .setType("localnet")
                .putOptions("network_name", "phys")
                .setTagRequest(100)
                .build()));
    for (int i = 1; i <= 2; i++) {
      var chassis =
          Chassis.newBuilder()
              .setName("hv" + i)
              .setHostname("node" + i)
              .putOtherConfig(RemoteChassis.KEY, "true");
      var encap = Encap.newBuilder().setChassis("hv" + i).setType("geneve").setIp("192.0.2." + i);
      observe(Edit.put(chassis.build()), Edit.put(encap.build()));
    }
    var binding =
        PortBinding.newBuilder().setChassis("hv1").setLogicalPort("p1").setInterface("p1");
    var migration =
        Migration.newBuilder()
            .setNorthbound("unix:/nb")
            .setSouthbound("unix:/sb")
            .setState(Migrations.FOLLOWING)
            .putAllHosts(Map.of("hv1", "ovn", "hv2", "ovn"))
            .putRouterDatapaths(DATAPATH, router.toString());
    observe(Edit.put(binding.setOfport(65_279).build()), Edit.put(migration.build()));
    vsctl(
        "add-br br-ex -- add-br br-int -- set Bridge br-int fail_mode=secure"
            + " external_ids:ct-zone-p1=7 external_ids:ct-zone-c1=8 external_ids:ct-zone-other_snat=1"
            + " external_ids:ct-zone-%1$s_snat=3 external_ids:ct-zone-%1$s_dnat=4"
                .formatted(DATAPATH)
            + " -- add-port br-int ovn-hv2-0 external_ids:ovn-chassis-id=hv2@192.0.2.2%192.0.2.1"
            + " -- set Interface ovn-hv2-0 type=geneve options:remote_ip=192.0.2.2 options:key=flow"
            + patch("br-int", "patch-br-int-to-ln", PATCH)
            + patch("br-ex", PATCH, "patch-br-int-to-ln")
            + " -- set Open_vSwitch . external_ids:ovn-bridge-mappings=phys:br-ex external_ids:ovn-remote="
            + REMOTE);
    hv1.plug("tap1", "p1");
    hv1.join(control.port(), "geneve", "192.0.2.1");
  }

  @AfterEach
  void close() {
    hv1.close();
    control.close();
  }

  void move() {
    assign(HostController.MOVING);
    eventually(
        "the bridge has a controller",
        () -> {
          control.progress.compiled(control.store.snapshot().revision());
          return !hv1.controllers("br-int").isEmpty();
        });
    assertEquals(HostController.HEDDLE, controller());
    assertEquals(List.of("ln patch-br-int-to-ln", "p1 tap1"), control.bindings("hv1"));
  }

  void awaitNoTraces() {
    becomes("", () -> hv1.vsctl("get-manager").strip());
    assertEquals(REMOTE, key("ovn-remote"));
    assertEquals("", key("ovn-ofctrl-wait-before-clear"));
    var rows = hv1.vsctl("list", "Open_vSwitch", "--", "list", "Port", "--", "list", "Controller");
    assertFalse(rows.contains("heddle"), rows);
  }

  void deleteGuard() {
    vsctl("--if-exists del-port heddle-guard -- --if-exists del-port heddle-guard-p");
  }

  /** All that ovn-controller compares before it creates a tunnel anew, and the number. */
  List<String> tunnel() {
    return List.of(
        hv1.get("Port", "ovn-hv2-0", "external_ids"),
        hv1.get("Interface", "ovn-hv2-0", "options"),
        hv1.get("Interface", "ovn-hv2-0", "ofport"));
  }

  int zone(String port) {
    return control.bindingRows("hv1").stream()
        .map(row -> row.as(PortBinding.class))
        .filter(binding -> binding.getLogicalPort().equals(port))
        .findFirst()
        .orElseThrow()
        .getCtZone();
  }

  Map<String, Integer> keptZones() {
    return control.store.snapshot().rows(KeptZone.class).values().stream()
        .map(row -> row.as(KeptZone.class))
        .collect(Collectors.toMap(KeptZone::getUse, KeptZone::getZone));
  }

  HostController controller() {
    return Migrations.controller(control.store.snapshot(), "hv1").orElseThrow();
  }

  void assign(HostController controller) {
    eventually(
        "no conflict",
        () ->
            control
                    .store
                    .commit(Migrations.assign(control.store.snapshot(), "hv1", controller))
                    .join()
                instanceof Outcome.Committed);
  }

  void update(UnaryOperator<Migration.Builder> change) {
    var row = Migrations.row(control.store.snapshot()).orElseThrow();
    observe(Edit.put(row.uuid(), change.apply(row.as(Migration.class).toBuilder()).build()));
  }

  void observe(Operation... operations) {
    var outcome = control.store.commit(Edit.observation(operations)).join();
    assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
  }

  String key(String key) {
    return hv1.get("Open_vSwitch", ".", "external_ids:" + key);
  }

  void vsctl(String words) {
    hv1.vsctl(words.split(" "));
  }

  private static LogicalSwitchPort.Builder port(String name) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s");
  }

  private static String patch(String bridge, String name, String peer) {
    return " -- add-port %s %s external_ids:ovn-localnet-port=ln -- set Interface %s type=patch options:peer=%s"
        .formatted(bridge, name, name, peer);
  }
}
