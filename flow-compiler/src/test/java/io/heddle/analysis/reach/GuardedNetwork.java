package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.analysis.reach.network.Cause;
import io.heddle.model.Eventually;
import io.heddle.model.MemoryStore;
import io.heddle.model.schema.Schema;
import io.heddle.packets.TestScene;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.AccessChange;
import io.heddle.v1.AccessReport;
import io.heddle.v1.GuardResult;
import io.heddle.v1.GuardResult.Verdict;
import io.heddle.v1.RowId;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A web tier and a database behind one router, with an analysis of them. */
abstract class GuardedNetwork {
  private static final String NETWORK =
      """
      host hv1 geneve 192.0.2.1
      host hv2 geneve 192.0.2.2
      row PortGroup name=web
      row PortGroup name=db
      switch front
      switch back
      switch pub
      port web1 on front at hv1 addresses "0a:11 10.0.1.11 fd00:1::11"
      port web2 on front at hv2 addresses "0a:12 10.0.1.12 fd00:1::12"
      port app1 on front at hv1 addresses "0a:13 10.0.1.13"
      port db1 on back at hv2 addresses "0a:21 10.0.2.21 fd00:2::21"
      set LogicalSwitchPort web1 port_groups=web
      set LogicalSwitchPort web2 port_groups=web
      set LogicalSwitchPort db1 port_groups=db
      port ln on pub at hv2 addresses unknown
      set LogicalSwitchPort ln type=localnet options.network_name=phys
      bind ln at hv1
      row LogicalRouter name=r
      row LogicalRouterPort name=r-front logical_router=r mac=0e:01 networks=10.0.1.1/24 networks=fd00:1::1/64
      row LogicalRouterPort name=r-back logical_router=r mac=0e:02 networks=10.0.2.1/24 networks=fd00:2::1/64
      row LogicalRouterPort name=r-pub logical_router=r mac=0e:09 networks=198.51.100.1/24
      row LogicalSwitchPort name=front-r logical_switch=front type=router addresses=router options.router-port=r-front
      row LogicalSwitchPort name=back-r logical_switch=back type=router addresses=router options.router-port=r-back
      row LogicalSwitchPort name=pub-r logical_switch=pub type=router addresses=router options.router-port=r-pub
      row GatewayChassis name=g router_ports=r-pub chassis_name=hv2 priority=20
      row StaticRoute logical_router=r ip_prefix=0.0.0.0/0 nexthop=198.51.100.254
      row Acl name=closed port_groups=db direction=to-lport priority=1000 match=outport==@db&&ip action=drop
      """;

  static final String SQL =
      "row Acl name=sql port_groups=db direction=to-lport priority=1001 action=allow-related"
          + " match=outport==@db&&tcp.dst==5432&&(ip4.src==$web_ip4||ip6.src==$web_ip6)";

  final MemoryStore store = new MemoryStore();
  final TestScene scene = new TestScene(store, TestScene.Witness.NOBODY);
  volatile UnaryOperator<Duration> time = limit -> Eventually.NEVER;
  final Analyzer analyzer = new Analyzer(limit -> time.apply(limit), Scheduler.system());

  @BeforeEach
  void build() {
    NETWORK.lines().forEach(scene::perform);
  }

  @AfterEach
  void close() {
    analyzer.close();
  }

  AccessReport change(String... commands) {
    var before = store.snapshot();
    Stream.of(commands).forEach(scene::perform);
    return analyzer.compare(before, store.snapshot()).join();
  }

  List<String> sentences(String... commands) {
    return change(commands).getChangesList().stream().map(AccessChange::getSentence).toList();
  }

  GuardResult guard(String fields) {
    scene.perform("row Guard name=g " + fields);
    return analyzer.guards(store.snapshot()).join().get(0);
  }

  void expect(Verdict verdict, String reason, GuardResult result) {
    assertEquals(verdict + ": " + reason, result.getVerdict() + ": " + result.getReason());
  }

  void holds(String fields) {
    expect(Verdict.HOLDS, "", guard(fields));
  }

  GuardResult objection(String... commands) {
    var guards = change(commands).getGuardsList();
    assertEquals(1, guards.size(), guards::toString);
    return guards.get(0);
  }

  String name(RowId row) {
    return store
        .snapshot()
        .row(Schema.rows().kind(row.getKind()).orElseThrow(), UUID.fromString(row.getUuid()))
        .map(Cause::name)
        .orElse("deleted " + row.getKind());
  }
}
