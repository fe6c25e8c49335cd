package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.Network;
import io.heddle.compiler.Reach;
import io.heddle.compiler.Tenants;
import io.heddle.compiler.TestNetwork;
import io.heddle.feature.Features;
import io.heddle.model.analysis.Forecast;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Five members each answer as a single controller does. */
class SameAnswersTest {
  private static final int HOSTS = 7;
  private static final int TENANTS = 6;

  private final GrowingCloud cloud = new GrowingCloud(5);
  private final Problems problems = new Problems();
  private final Announcements routes = new Announcements();

  @Test
  void problemsTracesPlansAndRoutesAreTheSameAlsoAfterATakeover() {
    cloud.join(HOSTS);
    cloud.addTenants(TENANTS);
    cloud.commit(faultsAndRoutes());
    var members = new ArrayList<>(cloud.members());
    var store = members.get(0).life().orElseThrow().store();
    try (var single =
        new CompileLoop(store, Features.ALL, new Progress(), problems, routes, cloud.process())) {
      compare(members, single);
      members.remove(members.size() - 1).kill();
      compare(members, single);
    }
  }

  private List<Operation> faultsAndRoutes() {
    var rows = new ArrayList<Operation>();
    rows.add(
        Edit.put(
            BgpPeer.newBuilder()
                .setName("spine")
                .setAddress(cloud.peerAddress())
                .setLocalAs(65_000)
                .setPeerAs(SimulatedPeer.AS)
                .build()));
    var options =
        Map.of("dynamic-routing", "true", "dynamic-routing-redistribute", "connected,nat");
    for (int t = 0; t < TENANTS; t++) {
      var router = LogicalRouter.newBuilder().putAllOptions(options).build();
      rows.add(Edit.update(cloud.uuid(LogicalRouter.class, "r" + t), router, "options"));
      // The bound VM gets a problem: its address is not in the network of its DHCP options.
      var port =
          LogicalSwitchPort.newBuilder().addAddresses(Tenants.mac(t, 0) + " 10.99.0.1").build();
      if (t % 2 == 1) {
        rows.add(
            Edit.update(cloud.uuid(LogicalSwitchPort.class, "p" + t + "-0"), port, "addresses"));
      }
    }
    rows.add(TestNetwork.port("unbound", "s0", Tenants.mac(0, 50) + " " + Tenants.inside(0, 50)));
    return rows;
  }

  private void compare(List<SimulatedMember> members, CompileLoop single) {
    cloud.rest(Duration.ofSeconds(10));
    var lives = members.stream().map(member -> member.life().orElseThrow()).toList();
    var whole = Reachability.of(new Reach(single));
    var hashes = await(single.read(Network::hashes));
    var forecast = forecast(whole);
    assertFalse(problems.list().isEmpty());
    assertFalse(routes.destinations().isEmpty());
    for (var life : lives) {
      assertEquals(hashes, await(life.boards.progress().plans()));
      assertEquals(forecast, forecast(life.boards.reachability()));
      assertEquals(routes(routes), routes(life.boards.announcements()));
      assertEquals(lives.get(0).boards.problems().list(), life.boards.problems().list());
      assertTrue(life.boards.problems().list().containsAll(problems.list()));
    }
    var traces = traces(whole);
    assertTrue(traces.get(0).works(), traces.get(0)::toString);
    lives.forEach(life -> assertEquals(traces, traces(life.boards.reachability())));
  }

  /** A rule for all VMs, a fault, and a new router on all gateways. */
  private List<Object> forecast(Reachability compiler) {
    var rows = new ArrayList<>(Tenants.router(TENANTS));
    rows.add(Tenants.rule("closed", "to-lport", 1005, "outport == @closed && udp", "drop"));
    rows.add(TestNetwork.port("twin", "s2", Tenants.mac(2, 0)));
    Forecast made = await(compiler.forecast(Edit.transaction(rows), 0));
    assertEquals(Tenants.GATEWAYS + TENANTS, made.hosts().size());
    return List.of(
        made.hosts(),
        made.routes(),
        Set.copyOf(made.problemsBefore()),
        Set.copyOf(made.problemsAfter()));
  }

  /** Through two gateways to another tenant, and from a port that no host has. */
  private List<Reachability.Answer> traces(Reachability compiler) {
    return List.of(
        await(compiler.ask(List.of("p0-0", Tenants.floatingIp(2), "tcp", "22"), Optional.empty())),
        await(
            compiler.ask(
                List.of("unbound", Tenants.floatingIp(4), "tcp", "22"), Optional.empty())));
  }

  private static Set<Announcement> routes(Announcements all) {
    return all.destinations().stream()
        .flatMap(to -> all.of(to).stream())
        .collect(Collectors.toSet());
  }

  private <T> T await(CompletableFuture<T> answer) {
    cloud.until(answer::isDone);
    return answer.join();
  }
}
