package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.heddle.framework.topology.Presence;
import io.heddle.model.store.Edit;
import io.heddle.v1.Dns;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The size of the engine's graph in a {@link TenantCloud}. */
class QueryGraphTest {
  /** As in a large cloud, a tenant's VMs seldom share a host, and five tenants need one more. */
  @Test
  void aTenantNeedsAtMost505Cells() {
    var cloud = TenantCloud.of(150, Presence.KNOWN_ROUTERS + 1);
    int before = cloud.world().network().cells();
    cloud.addHosts(2).addTenants(10).startVms();
    double each = (cloud.world().network().cells() - before) / 10.0;
    assertTrue(each <= 505, each + " cells");
    assertEquals(List.of(), cloud.world().network().problems());
  }

  @Test
  void aPortsStatusRunsNoQuery() {
    var cloud = TenantCloud.of(2, 1);
    var world = cloud.world();
    var up = LogicalSwitchPort.newBuilder().setUp(true).build();
    var ports = world.snapshot().rows(LogicalSwitchPort.class).keySet();
    var updates =
        Edit.observation(ports.stream().map(port -> Edit.update(port, up, "up")).toList());
    var changes = world.commitOnly(updates);
    assertTrue(changes.size() >= TenantCloud.VMS);
    assertEquals(
        Set.of(),
        cloud.queries(() -> world.network().update(world.snapshot(), changes)).elementSet());
  }

  @Test
  void featuresOfOneTenantCostTheNextOneNothing() {
    var cloud = TenantCloud.of(1, Tenants.GATEWAYS);
    var without = cloud.queries(() -> cloud.addTenants(1).startVms());
    var unused =
        "(?i).*(dns|snoop|multicast|advertis|service|proxy|senderkeys|direct(routing|links)|remote).*";
    assertEquals(
        List.of(), without.elementSet().stream().filter(name -> name.matches(unused)).toList());

    assertEquals(TenantCloud.VMS, useFeatures(cloud).count("DnsQueries/1"));
    var with = cloud.queries(() -> cloud.addTenants(1).startVms());
    assertEquals(Set.of(), Sets.difference(with.elementSet(), without.elementSet()));
  }

  @Test
  void theFirstUserOfFeaturesRunsNoQueryOfOtherTenants() {
    assertEquals(useFeatures(TenantCloud.of(1, 2)), useFeatures(TenantCloud.of(1, 4)));
  }

  private static Multiset<String> useFeatures(TenantCloud cloud) {
    var world = cloud.world();
    var dns = new UUID(2, 0);
    var names = Edit.put(dns, Dns.newBuilder().putRecords("vm", Tenants.inside(0, 10)).build());
    var row =
        LogicalSwitch.newBuilder()
            .addDnsRecords(dns.toString())
            .putOtherConfig("mcast_snoop", "true")
            .putOtherConfig("broadcast-arps-to-all-routers", "false")
            .build();
    var use =
        Edit.update(world.uuid(LogicalSwitch.class, "s0"), row, "dns_records", "other_config");
    return cloud.queries(() -> world.commit(names, use));
  }
}
