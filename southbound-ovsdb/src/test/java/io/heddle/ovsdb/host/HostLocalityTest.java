package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Work;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.ToLongBiFunction;
import org.junit.jupiter.api.Test;

/** The work for a change does not grow with the VMs of a host, the tenants or the hosts. */
class HostLocalityTest {
  private static final Cloud SMALL = new Cloud(20);
  private static final Cloud LARGE = new Cloud(1_000);

  /** Tenants with a router and one VM on the host each, and a tenth as many other hosts. */
  private static final class Cloud {
    final FollowedHost site = new FollowedHost();
    private int next;

    Cloud(int tenants) {
      var rows = new ArrayList<Operation>();
      for (int i = 0; i < tenants / 10; i++) {
        var encap =
            Encap.newBuilder()
                .setChassis("other" + i)
                .setType("geneve")
                .setIp("198.51.100." + (i + 1));
        rows.add(Edit.put(Chassis.newBuilder().setName("other" + i).build()));
        rows.add(Edit.put(encap.build()));
      }
      rows.add(Edit.put(LogicalSwitch.newBuilder().setName("public").build()));
      rows.add(
          Edit.put(
              port("wire", "public")
                  .setType("localnet")
                  .putOptions("network_name", "phys")
                  .build()));
      while (next < tenants) {
        rows.addAll(tenant());
        rows.add(Edit.put(port("p" + next, "s" + next).setUp(true).build()));
        plug("p" + next);
      }
      site.commit(rows.toArray(Operation[]::new));
      site.settle();
    }

    List<Operation> tenant() {
      int n = ++next;
      var outside =
          LogicalRouterPort.newBuilder()
              .setName("rx" + n)
              .setLogicalRouter("r" + n)
              .setMac("0a:00:00:00:00:01");
      var gateway =
          GatewayChassis.newBuilder()
              .setName("g" + n)
              .addRouterPorts("rx" + n)
              .setChassisName("other0");
      return List.of(
          Edit.put(LogicalSwitch.newBuilder().setName("s" + n).build()),
          Edit.put(LogicalRouter.newBuilder().setName("r" + n).build()),
          Edit.put(outside.build()),
          Edit.put(gateway.build()),
          Edit.put(
              port("xr" + n, "public")
                  .setType("router")
                  .putOptions("router-port", "rx" + n)
                  .build()));
    }

    UUID plug(String port) {
      return site.plug(site.integration, "tap-" + port, ++next, Map.of("iface-id", port));
    }

    /** Returns the work for the commit and all that follows from it. */
    long work(List<Operation> operations) {
      site.work.take();
      site.concerned.clear();
      site.commit(operations.toArray(Operation[]::new));
      site.settle();
      return site.work.take();
    }
  }

  private static LogicalSwitchPort.Builder port(String name, String logicalSwitch) {
    return LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch(logicalSwitch);
  }

  private static void assertLocal(String change, ToLongBiFunction<Cloud, Integer> work) {
    Work.assertLocal(change, n -> work.applyAsLong(SMALL, n), n -> work.applyAsLong(LARGE, n));
  }

  private static Interface find(Cloud cloud, String name) {
    return cloud.site.comparison.host().interfaceNamed(name).orElseThrow();
  }

  @Test
  void withOneTunnelPortAHostIsComparedWithoutReadingTheOthers() {
    var small = amongHosts(10, Map.of());
    var large = amongHosts(1_000, Map.of());
    Work.assertLocal("a comparison", n -> comparison(small), n -> comparison(large));
  }

  @Test
  void aNewHostConcernsOthersOnlyIfTheyMayNeedAPortForIt() {
    var site = new FollowedHost();
    assertEquals(Set.of("hv2"), join(site, 2, "true"));
    assertEquals(Set.of("hv1", "hv2", "hv3"), join(site, 3, "false"), "ports share checksums");

    var encrypted = new FollowedHost();
    encrypted.commit(Edit.put(NbGlobal.newBuilder().setIpsec(true).build()));
    assertEquals(Set.of("hv1", "hv2"), join(encrypted, 2, "true"));
  }

  @Test
  void aNewHostWithSharedPortsReadsNoOtherHost() {
    var shared = Map.of(TunnelPorts.OPTION, TunnelPorts.SHARED.toString());
    var small = amongHosts(10, shared);
    var large = amongHosts(1_000, shared);
    Work.assertLocal("a new host", n -> joining(small, 1 + n), n -> joining(large, 1 + n));
  }

  /** The work for its rows, and for one comparison of a host afterwards. */
  private static long joining(FollowedHost site, int number) {
    site.work.take();
    assertEquals(Set.of("hv" + number), join(site, number, "true"));
    return site.work.take() + comparison(site);
  }

  /** Returns the chassis that the rows of a new host concern. */
  private static Set<String> join(FollowedHost site, int number, String checksums) {
    site.concerned.clear();
    var chassis = Chassis.newBuilder().setName("hv" + number);
    var uuid = new UUID(7, number);
    site.commit(Edit.put(uuid, chassis.build()));
    site.commit(
        Edit.update(
            uuid, chassis.setDatapathId("%016x".formatted(0x700 + number)).build(), "datapath_id"));
    site.commit(
        Edit.put(
            Encap.newBuilder()
                .setChassis(chassis.getName())
                .setType("geneve")
                .setIp("192.0.2." + number)
                .putOptions(JoinRequest.CSUM, checksums)
                .putOptions(TunnelPorts.OPTION, TunnelPorts.SHARED.toString())
                .build()));
    return site.concerned;
  }

  private static FollowedHost amongHosts(int count, Map<String, String> options) {
    var site = new FollowedHost();
    var rows = new ArrayList<Operation>();
    for (int i = 0; i < count; i++) {
      rows.add(Edit.put(Chassis.newBuilder().setName("other" + i).build()));
      var encap =
          Encap.newBuilder().setChassis("other" + i).setType("geneve").putAllOptions(options);
      rows.add(Edit.put(encap.setIp("10.0.%d.%d".formatted(i >> 8, i & 255)).build()));
    }
    site.commit(rows.toArray(Operation[]::new));
    site.settle();
    return site;
  }

  /** The work that a new host causes for each other one, all with the same snapshot. */
  private static long comparison(FollowedHost site) {
    var outdated = new Outdated();
    outdated.addInfrastructure();
    site.comparison.outdate(outdated);
    site.work.take();
    site.settle();
    return site.work.take();
  }

  @Test
  void aPortConcernsOnlyItsInterface() {
    assertLocal(
        "a new port",
        (cloud, n) -> {
          cloud.plug("new" + n);
          cloud.site.settle();
          long work = cloud.work(List.of(Edit.put(port("new" + n, "s1").setUp(true).build())));
          assertEquals("true", find(cloud, "tap-new" + n).externalIds().get(WorkingPorts.MARK));
          assertEquals(Set.of("hv1"), cloud.site.concerned);
          return work;
        });
  }

  /**
   * Reading the update is not counted: OVSDB repeats the UUIDs of all ports of the bridge in it.
   */
  @Test
  void anInterfaceConcernsOnlyItsBinding() {
    assertLocal(
        "an interface that comes and goes",
        (cloud, n) -> {
          var site = cloud.site;
          var port = cloud.plug("short" + n);
          long work = settleReceived(site);
          assertTrue(
              Bindings.stored(site.chassis().uuid(), "tap-short" + n, site.snapshot()).isPresent());
          site.host.unplug(site.integration, port);
          work += settleReceived(site);
          assertTrue(
              Bindings.stored(site.chassis().uuid(), "tap-short" + n, site.snapshot()).isEmpty());
          return work;
        });
  }

  private static long settleReceived(FollowedHost site) {
    site.receive();
    site.work.take();
    site.settle();
    return site.work.take();
  }

  @Test
  void aTenantConcernsNoHost() {
    assertLocal(
        "a new tenant",
        (cloud, n) -> {
          long work = cloud.work(cloud.tenant());
          assertEquals(Set.of(), cloud.site.concerned);
          return work;
        });
  }

  @Test
  void theNumberThatClientsWaitForConcernsNoHost() {
    for (int number = 1; number <= 2; number++) {
      SMALL.work(List.of(Edit.put(new UUID(1, 1), NbGlobal.newBuilder().setNbCfg(number).build())));
      assertEquals(Set.of(), SMALL.site.concerned);
    }
  }

  @Test
  void aQueueAndALimitConcernNoPortsWithoutThem() {
    // With the operator's default for all zones, the other ports have no limits of their own.
    var small = new Cloud(20);
    var large = new Cloud(1_000);
    for (var site : List.of(small.site, large.site)) {
      var datapath = site.comparison.host().datapath("system").orElseThrow().uuid();
      site.host.set("Datapath", datapath, "ct_zone_default_limit", 0L);
      site.settle();
    }
    ToLongBiFunction<Cloud, Integer> change =
        (cloud, n) -> {
          cloud.plug("slow" + n);
          cloud.site.settle();
          var port =
              port("slow" + n, "public")
                  .putOptions("qos_max_rate", "1000")
                  .putOptions("ct-zone-limit", "9");
          long work = cloud.work(List.of(Edit.put(port.build())));
          assertEquals(n, cloud.site.comparison.host().queues().size());
          assertEquals(
              n, cloud.site.comparison.host().datapath("system").orElseThrow().zones().size());
          return work;
        };
    Work.assertLocal(
        "a port with a queue and a limit",
        n -> change.applyAsLong(small, n),
        n -> change.applyAsLong(large, n));
  }

  @Test
  void noHostMarksThePatchOfAPhysicalNetwork() {
    var wire = port("wire", "public").setType("localnet").putOptions("network_name", "phys");
    var cloud = new Cloud(10);
    cloud.site.host.set("Interface", find(cloud, "patch-br-int-to-wire").uuid(), "ofport", 900L);
    cloud.work(List.of(Edit.put(wire.setUp(true).build())));
    assertEquals(Map.of("iface-id", "wire"), find(cloud, "patch-br-int-to-wire").externalIds());
  }
}
