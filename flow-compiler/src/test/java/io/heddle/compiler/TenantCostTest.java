package io.heddle.compiler;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Presence;
import io.heddle.model.Thorough;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The flows that tenants with Neutron's rows cost a host. */
class TenantCostTest {
  private final TestNetwork world = new TestNetwork();

  TenantCostTest() {
    commit(Tenants.cloud(6));
  }

  private void commit(List<Operation> rows) {
    world.commit(Edit.observation(rows));
  }

  private Set<Flow> flows(String host) {
    var plan = world.network().plan(world.uuid(Chassis.class, host));
    return plan.flatMap(unit -> unit.flows().stream()).collect(toSet());
  }

  /** Tenants with five VMs, none of them on hv0, whose routers have learned their next hop. */
  private void others(int first, int count, boolean distributed) {
    var rows = new ArrayList<Operation>();
    for (int t = first; t < first + count; t++) {
      rows.addAll(Tenants.tenant(t, distributed, "hv1", "hv2", "hv3", "hv4", "hv5"));
      var learned = MacBinding.newBuilder().setIp("100.64.0.1").setMac("0c:00:00:00:00:01");
      rows.add(Edit.put(learned.setLogicalPort("rx" + t).build()));
    }
    commit(rows);
  }

  /** The number of flows that hv0 gets for a tenant with one of its five VMs there. */
  private int costOfOneVm(int tenant) {
    long before = besidesTunnels("hv0");
    commit(Tenants.tenant(tenant, false, "hv0", "hv1", "hv2", "hv3", "hv4"));
    return (int) (besidesTunnels("hv0") - before);
  }

  /** The flows for a peer serve all tenants that two hosts share. */
  private long besidesTunnels(String host) {
    return world
        .network()
        .plan(world.uuid(Chassis.class, host))
        .filter(unit -> !(unit.key().layer() instanceof Layer.Peer))
        .mapToLong(unit -> unit.flows().size())
        .sum();
  }

  @Test
  void aTenantWithoutAVmOnAHostChangesNoFlowThere() {
    commit(List.of(Tenants.connect("hv0"), Tenants.connect("hv1")));
    costOfOneVm(0);
    var before = flows("hv0");
    others(1, 10, false);
    others(11, 10, true);
    assertEquals(before, flows("hv0"));
    assertEquals(List.of(), world.network().problems());
  }

  @Test
  void aTenantWithOneVmOnAHostCostsAtMost100FlowsThere() {
    others(0, 1, false);
    int first = costOfOneVm(1);
    // Further tenants with the same gateways share the flows that choose one.
    int next = costOfOneVm(25);
    others(2, 20, false);
    assertEquals(next, costOfOneVm(22));
    assertTrue(next <= first && first <= 100, first + " and " + next + " flows");
  }

  @Test
  @Thorough
  void inALargeProviderNetworkOtherTenantsChangeNoFlowOfItsHosts() {
    commit(List.of(Tenants.connect("hv0"), Tenants.connect("hv1")));
    commit(Tenants.tenant(0, true, "hv0"));
    var vm = LogicalSwitchPort.newBuilder().setName("vm").setLogicalSwitch("public");
    vm.addAddresses("0c:00:00:00:00:02 100.64.0.2").addPortGroups("closed").addPortGroups("g0");
    commit(List.of(Edit.put(vm.build()), TestNetwork.bind("vm", "hv0", 20_000)));
    others(1, Presence.KNOWN_ROUTERS, true);
    var before = flows("hv0");
    others(100, 10, false);
    others(200, 10, true);
    assertEquals(Set.of(), Sets.symmetricDifference(before, flows("hv0")));
    assertEquals(List.of(), world.network().problems());
  }

  /** In a small network, its VM reaches other tenants without a question to the controller. */
  @Test
  void aHostThatTranslatesKnowsOnlyTheExternalAddressesOfOtherTenants() {
    commit(List.of(Tenants.connect("hv0"), Tenants.connect("hv1")));
    commit(Tenants.tenant(0, true, "hv0"));
    others(1, 1, true);
    int before = flows("hv0").size();
    others(2, 10, true);
    int each = (flows("hv0").size() - before) / 10;
    assertTrue(each <= 16, each + " flows");
  }
}
