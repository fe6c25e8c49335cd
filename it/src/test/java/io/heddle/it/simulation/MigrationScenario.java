package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.Message;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.migration.HostController;
import io.heddle.model.migration.Migrations;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Migration;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * All hosts begin with OVN, and move to Heddle and back. OVN's databases do not change, so the rows
 * that Heddle would copy from them are committed once.
 */
final class MigrationScenario implements Scenario {
  private static final Duration IMPORTING = Duration.ofSeconds(30);

  private final SimulatedCluster cluster;
  private final FlowInvariant flows;
  private final List<MovingHost> hosts;

  MigrationScenario(SimulatedCluster cluster, FlowInvariant flows) {
    this.cluster = cluster;
    this.flows = flows;
    this.hosts = cluster.hosts().stream().map(host -> new MovingHost(host, cluster)).toList();
  }

  @Override
  public void prepare() {
    var network = new ArrayList<Message>();
    var facts = new ArrayList<Message>();
    var migration =
        Migration.newBuilder()
            .setNorthbound("tcp:192.0.2.250:6641")
            .setSouthbound("tcp:192.0.2.250:6642")
            .setState(Migrations.FOLLOWING);
    network.add(LogicalSwitch.newBuilder().setName(Tenant.SWITCH).build());
    for (var host : cluster.hosts()) {
      var vm = Tenant.vm(host.number());
      host.plug(vm);
      network.add(
          LogicalSwitchPort.newBuilder()
              .setName(vm)
              .setLogicalSwitch(Tenant.SWITCH)
              .addAddresses(Tenant.mac(host.number()))
              .build());
      facts.addAll(rows(host, vm));
      migration.putHosts(host.name(), HostController.OVN.text());
    }
    facts.add(migration.build());
    commit(Edit.transaction(network.stream().map(Edit::put).toArray(Operation[]::new)));
    commit(Edit.observation(facts.stream().map(Edit::put).toList()));
  }

  @Override
  public void work() {
    hosts.forEach(MovingHost::work);
  }

  @Override
  public void stop() {
    hosts.forEach(MovingHost::stop);
  }

  /** Each {@link SimulatedOvnController} watches its own host. */
  @Override
  public void watch() {}

  @Override
  public List<String> lacking() {
    return hosts.stream().flatMap(host -> host.lacking(flows).stream()).toList();
  }

  private static List<Message> rows(SimulatedHost host, String vm) {
    return List.of(
        Chassis.newBuilder()
            .setName(host.name())
            .putExternalIds(RemoteChassis.DIALECT, RemoteChassis.OVN)
            .putOtherConfig(RemoteChassis.KEY, "true")
            .build(),
        Encap.newBuilder().setChassis(host.name()).setType("geneve").setIp(host.address()).build(),
        PortBinding.newBuilder()
            .setChassis(host.name())
            .setLogicalPort(vm)
            .setInterface(vm)
            .setOfport(RemoteChassis.UNKNOWN_OFPORT)
            .build());
  }

  private void commit(Transaction transaction) {
    var outcome = cluster.members().get(0).life().orElseThrow().store().commit(transaction);
    cluster.time().runUntil(outcome::isDone, IMPORTING);
    assertInstanceOf(Outcome.Committed.class, outcome.getNow(null), "" + outcome.getNow(null));
  }
}
