package io.heddle.northbound.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.rowfile.ResourceFile;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.Nat;
import io.heddle.v1.Resource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Empty values that widen no access. {@link DeclareTest} has the refused ones. */
class EmptyValuesTest {
  private final TestCluster cluster = new TestCluster();

  private Resource first(Predicate<Resource> kind) {
    return cluster.export().stream().filter(kind).findFirst().orElseThrow();
  }

  @Test
  void harmlessEmptyValuesCountAsLeftOut() throws Exception {
    var file =
        """
        - uplink: {name: public, next_hops: [198.51.100.254/24], pool: [198.51.100.10-198.51.100.99], physical: ""}
        - network: {name: prod, subnets: [10.0.1.0/24], uplink: public, router: ""}
        - port: {name: db, network: prod}
        - rule: {name: "", target: db, verdict: deny}
        - floating: {port: db, address: ""}
        - {owner: a, prune: true}
        """;
    cluster.declare(file);
    cluster.assertUnchanged(file.replace("\"\"", ""));
    assertEquals("db-deny-all", first(Resource::hasRule).getRule().getName());
    var absent = new ResourceFile.Options(Optional.empty(), false, true, false);
    var removal = ResourceFile.parse("f.yaml", file, absent);
    cluster.commit(ResourceCommit.of(removal, cluster.rows(), UUID::randomUUID).transaction());
    assertEquals(List.of(), cluster.export());
  }

  @Test
  void aTemplateWithAllFieldsChangesNothing() {
    cluster.declare(
        DeclareTest.PROD
            + """
            - network: {name: alone, subnets: [10.0.2.0/24], uplink: "", dns: [], routed: []}
            - network: {name: beside, subnets: [10.0.3.0/24], router: prod, uplink: ""}
            """);
    cluster.assertUnchanged(
        """
        - uplink: {name: public, next_hops: [], pool: [], physical: "", vlan: null, hosts: []}
        - network: {name: alone, subnets: [], uplink: null, dns: null, mtu: null, outside: []}
        - network: {name: beside, uplink: ""}
        - port: {name: db, network: "", addresses: [], mac: "", libvirt: , port_security: }
        - service: {name: shop, port: , protocol: "", backends: , ipv6: }
        """);
  }

  @Test
  void emptyListsTakeEffect() {
    cluster.declare(DeclareTest.PROD + "- network: {name: prod, routed: [ipv4]}");
    var notes =
        cluster.declare(
            "- network: {name: prod, dns: [], routed: []}\n- service: {name: shop, backends: []}");
    assertEquals(List.of(), first(Resource::hasNetwork).getNetwork().getDnsList());
    assertEquals(
        1, cluster.all(Nat.class).stream().filter(n -> n.getType().equals("snat")).count());
    var empty = Map.of("198.51.100.12:80", "");
    assertEquals(empty, cluster.named(LoadBalancer.class, "shop").getVipsMap());
    assertTrue(notes.contains("service shop has no back ends"), notes);

    var rebuilt = new TestCluster();
    rebuilt.declare(cluster.exportedFile());
    assertEquals(empty, rebuilt.named(LoadBalancer.class, "shop").getVipsMap());
  }

  @Test
  void emptyListsTakeEffectWithAnOwnerToo() {
    cluster.declare(DeclareTest.PROD + "- network: {name: prod, routed: [ipv4]}");
    assertEquals(List.of("ipv4"), first(Resource::hasNetwork).getNetwork().getRoutedList());
    cluster.declare("- network: {name: prod, dns: [], routed: []}\n- owner: a");
    var network = first(Resource::hasNetwork).getNetwork();
    assertEquals(List.of(), network.getDnsList());
    assertEquals(List.of(), network.getRoutedList());
  }

  @Test
  void aServiceWithoutBackEndsCanBeRemoved() {
    var service = "service: {name: shop, backends: []}";
    cluster.declare(DeclareTest.PROD);
    cluster.declare("- " + service);
    cluster.declare("- absent: [" + service + "]");
    assertEquals(List.of(), cluster.all(LoadBalancer.class));
  }

  @Test
  void theOwnerDisconnectsANetworkByAnEmptyUplink() {
    var file =
        """
        - owner: a
        - uplink: {name: public, next_hops: [198.51.100.254/24], pool: [198.51.100.10]}
        - network: {name: prod, subnets: [10.0.1.0/24], uplink: public}
        """;
    cluster.declare(file);
    cluster.declare(file.replace("uplink: public", "uplink: \"\""));
    assertEquals("", first(Resource::hasNetwork).getNetwork().getUplink());
    assertEquals(List.of(), cluster.all(Nat.class));
  }
}
