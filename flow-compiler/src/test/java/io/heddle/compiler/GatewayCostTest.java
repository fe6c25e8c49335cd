package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Sets;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.topology.Presence;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The queries and flows that the routers of tenants cost their gateways. */
class GatewayCostTest {
  private static final int ROUTERS = 100;

  private final TenantCloud cloud = new TenantCloud();
  private final TestNetwork world = cloud.world();

  private void addRouters() {
    var rows = new ArrayList<Operation>();
    IntStream.range(0, ROUTERS).forEach(t -> rows.addAll(Tenants.unbound(t, false, 1)));
    world.commit(Edit.observation(rows));
  }

  /** Without the flows for announcements, which have at most 64 batches. */
  private Set<Flow> flows(String host) {
    return world
        .network()
        .plan(world.uuid(Chassis.class, host))
        .flatMap(unit -> unit.flows().stream())
        .filter(flow -> flow.table().stage() != Stage.ANNOUNCEMENTS)
        .collect(Collectors.toSet());
  }

  @Test
  void aFurtherGatewayRunsAtMostFiveQueriesForEachRouter() {
    addRouters();
    cloud.addGateways(1);
    for (int g = 1; g < Tenants.GATEWAYS; g++) {
      var name = "gw" + g;
      var rows = TestNetwork.chassis(name, g, "geneve");
      var joining = cloud.queries(() -> world.commit(Edit.observation(rows)));
      assertTrue(joining.size() <= 5 * ROUTERS, joining::toString);
      var connecting = cloud.queries(() -> world.observe(Tenants.connect(name)));
      assertTrue(connecting.setCount("PortAnnouncements/1", 0) <= 64 * (g + 1));
      assertTrue(connecting.size() < 80, connecting::toString);
    }
    assertEquals(List.of(), world.network().problems());
  }

  @Test
  void aRouterWithTenVmsCostsAGatewayAtMost50Flows() {
    assertFlowsOfFurtherRouters(Presence.KNOWN_ROUTERS + 1, 50);
  }

  /** Up to {@link Presence#KNOWN_ROUTERS}, hosts also have flows for each router's addresses. */
  @Test
  void aRouterInASmallProviderNetworkCostsAGatewayAtMost56Flows() {
    assertFlowsOfFurtherRouters(Presence.KNOWN_ROUTERS - Tenants.GATEWAYS, 56);
  }

  private void assertFlowsOfFurtherRouters(int existing, int limit) {
    cloud.addGateways(Tenants.GATEWAYS).addTenants(existing).addHosts(TenantCloud.VMS);
    var hosts = IntStream.range(0, TenantCloud.VMS).mapToObj(h -> "hv" + h).toArray(String[]::new);
    // The gateway has another place in the list of each of these.
    for (int t = 100; t < 100 + Tenants.GATEWAYS; t++) {
      var before = flows("gw0");
      world.commit(Edit.observation(Tenants.tenant(t, false, hosts)));
      var added = Sets.difference(flows("gw0"), before);
      assertTrue(
          added.size() <= limit,
          () -> added.stream().map(Flow::table).sorted().toList().toString());
    }
  }
}
