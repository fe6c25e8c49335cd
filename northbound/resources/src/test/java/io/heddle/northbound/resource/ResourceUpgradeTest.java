package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.Seeds;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Edit;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalSwitch;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Rules and networks that were written at the last release's format keep their connections. */
class ResourceUpgradeTest {
  private final TestCluster cluster = new TestCluster();

  private void setFormat(int version) {
    var row = ClusterVersion.newBuilder().setVersion(version).build();
    cluster.commit(Edit.observation(Edit.put(FormatVersion.ROW, row)));
  }

  private void upgrade() {
    setFormat(FormatVersion.VERSION);
    // One rule at a time, because the rules of a target may be in different transactions.
    while (true) {
      var acls = cluster.all(Acl.class).stream().filter(ResourceUpgrade::isDue).limit(1).toList();
      var switches =
          cluster.all(LogicalSwitch.class).stream().filter(ResourceUpgrade::isDue).toList();
      if (acls.isEmpty() && switches.isEmpty()) {
        return;
      }
      cluster.commit(ResourceUpgrade.of(acls, switches, cluster.rows()).orElseThrow());
    }
  }

  private List<String> names(Predicate<Acl> selected) {
    return cluster.all(Acl.class).stream().filter(selected).map(Acl::getName).sorted().toList();
  }

  @ParameterizedTest
  @Seeds(value = 30, quick = 3)
  void noConnectionBetweenPortsChanges(long seed) {
    var file = new RandomFile(new Random(seed * 0x9e3779b97f4a7c15L), Optional.empty());
    setFormat(FormatVersion.OLDEST);
    cluster.declare(file.text());
    assertEquals(List.of(), names(Implied::has));
    var before = new StoredAccess(cluster.rows());
    upgrade();
    var after = new StoredAccess(cluster.rows());
    for (var probe : file.probes(cluster.rows())) {
      assertEquals(before.verdict(probe), after.verdict(probe), () -> probe + "\n" + file.text());
    }
    cluster.assertUnchanged(file.text());
    cluster.assertUnchanged(cluster.exportedFile());
  }

  @Test
  void onlyOpenTargetsGetARuleAndItsRemovalClosesThem() {
    setFormat(FormatVersion.OLDEST);
    cluster.declare(
        """
        - uplink: {name: public, next_hops: [198.51.100.254/24], pool: [198.51.100.10-198.51.100.99]}
        - network: {name: open, subnets: [10.0.1.0/24], uplink: public}
        - network: {name: shut, subnets: [10.0.2.0/24], router: open, routed: [ipv4]}
        - port: {name: a, network: open}
        - port: {name: b, network: shut}
        - floating: {port: a}
        - rule: {name: ssh, target: [a, b], verdict: allow, protocol: tcp, ports: 22}
        - rule: {name: rest, target: shut, verdict: deny}
        - rule: {name: apart, target: open, verdict: deny, from: b}
        """);
    upgrade();
    assertEquals(List.of("a-left-open"), names(ResourceUpgrade::leavesOpen));
    assertEquals(
        List.of("a-default-deny", "apart", "b-default-deny", "open-is-private"),
        names(Implied::has));
    assertEquals(1, cluster.all(AddressSet.class).size());
    var probe =
        new RandomFile.Probe(
            "a", "a", Addresses.parse("10.0.1.9"), Addresses.parse("10.0.1.2"), "tcp", 80);
    assertEquals("allow", new StoredAccess(cluster.rows()).verdict(probe));
    cluster.declare("absent: [rule: {name: a-left-open}, rule: {name: apart}]");
    assertEquals("deny", new StoredAccess(cluster.rows()).verdict(probe));
    assertEquals(List.of(), cluster.all(AddressSet.class));
  }
}
