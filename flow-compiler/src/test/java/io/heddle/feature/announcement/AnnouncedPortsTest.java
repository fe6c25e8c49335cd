package io.heddle.feature.announcement;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Tenants;
import io.heddle.compiler.TestNetwork;
import io.heddle.model.Rotation;
import io.heddle.model.Work;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The announcements of tenants, while hosts join and leave their provider network. */
class AnnouncedPortsTest {
  private static final class Cloud {
    final TestNetwork world = new TestNetwork();
    final AnnouncedPorts ports = new AnnouncedPorts();

    Cloud(int hosts, int tenants) {
      commit(Tenants.cloud(hosts));
      commit(IntStream.range(0, hosts).mapToObj(h -> Tenants.connect("hv" + h)).toList());
      commit(
          IntStream.range(0, tenants)
              .boxed()
              .flatMap(t -> Tenants.tenant(t, true, "hv" + t % hosts).stream())
              .toList());
    }

    /** Returns the work of following the commit. */
    long commit(List<Operation> rows) {
      var changes = world.commitOnly(Edit.observation(rows));
      var work = new Work();
      work.run(() -> ports.follow(world.snapshot(), changes));
      return work.take();
    }

    long connectNewHost(int number) {
      commit(TestNetwork.chassis("new" + number, 1_000 + number, "geneve"));
      return commit(List.of(Tenants.connect("new" + number)));
    }

    void toggleUplink(String host) {
      var rows = world.snapshot();
      var edit =
          rows
              .index(PortBinding.class, "chassis", world.uuid(Chassis.class, host).toString())
              .stream()
              .filter(rows.index(PortBinding.class, "logical_port", "wire")::contains)
              .findAny()
              .map(uuid -> Edit.delete(PortBinding.class, uuid))
              .orElse(Tenants.connect(host));
      commit(List.of(edit));
    }
  }

  @Test
  void aNewHostCostsNothingPerTenant() {
    Work.assertLocal(
        "a new host", new Cloud(2, 2)::connectNewHost, new Cloud(2, 50)::connectNewHost);
  }

  @Test
  void keptAnnouncementsEqualNewOnes() {
    var cloud = new Cloud(2, 4);
    for (int t = 0; t < 4; t++) {
      var link =
          LogicalSwitchPort.newBuilder()
              .putOptions("router-port", "rx" + t)
              .putOptions("nat-addresses", "router");
      cloud.commit(
          List.of(
              Edit.update(
                  cloud.world.uuid(LogicalSwitchPort.class, "to-rx" + t),
                  link.build(),
                  "options")));
    }
    // A router without gateways is announced by one of the connected hosts.
    cloud.commit(
        IntStream.range(0, Tenants.GATEWAYS)
            .mapToObj(g -> Edit.delete(GatewayChassis.class, "rx3-" + g))
            .toList());
    var hosts = List.of("gw0", "gw1", "gw2", "hv0", "hv1");
    hosts.forEach(
        host ->
            assertTrue(
                cloud.ports.of(cloud.world.uuid(Chassis.class, host)).findAny().isPresent(), host));
    var random = Rotation.random(1);
    for (int step = 0; step < 60; step++) {
      cloud.toggleUplink(hosts.get(random.nextInt(hosts.size())));
      var fresh = new AnnouncedPorts();
      fresh.begin(cloud.world.snapshot(), new Problems());
      for (var host : hosts) {
        var chassis = cloud.world.uuid(Chassis.class, host);
        assertEquals(
            fresh.of(chassis).collect(toSet()),
            cloud.ports.of(chassis).collect(toSet()),
            host + " at step " + step);
      }
    }
  }
}
