package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.annotated;
import static io.heddle.kubernetes.Manifests.clusterPolicy;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import io.heddle.kubernetes.object.Policy;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.DomainSet;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.ResolvedAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Policies with domainNames. The test writes the addresses that the controller would read from DNS.
 */
class DomainNamesTest {
  private static final String DNS =
      service(
          "kube-system/kube-dns",
          "clusterIPs: [10.96.0.10, 'fd00:96::a'], ports: [{port: 53, protocol: UDP}]");

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  @BeforeEach
  void start() {
    cluster.apply(twoNodes() + pod("shop/web", "n1", "app: web") + pod("shop/db", "n2", ""));
  }

  private static String accepting(String names) {
    return clusterPolicy(
        "names",
        """
        tier: Admin, priority: 1, subject: {pods: {namespaceSelector: {}, podSelector: {matchLabels: {app: web}}}},
        egress: [{action: Accept, to: [{domainNames: [%s]}], protocols: [{tcp: {destinationPort: {number: 8080}}}]},
        {action: Deny, to: [{networks: [0.0.0.0/0, '::/0']}]}]"""
            .formatted(names));
  }

  private DomainSet set() {
    return Iterables.getOnlyElement(traced.store.snapshot().rows(DomainSet.class).values())
        .as(DomainSet.class);
  }

  @Test
  void aNameKeepsItsAddressesWhileItIsInThePolicy() {
    var db = cluster.addresses("shop/db").get(0);
    cluster.apply(
        DNS
            + accepting("'*.Example.org.'")
            + service("shop/sql", "clusterIPs: [10.96.0.5], ports: [{port: 80}]")
            + slice("shop/sql", "{addresses: [" + db + "], nodeName: n2}"));
    traced.assertFails("shop/web db.example.org tcp 8080", "no address of db.example.org is known");
    traced.assertFails("shop/web shop/db tcp 8080", "ACL names");
    assertEquals(List.of(), traced.problems());

    traced.observe(
        List.of(
            Edit.put(
                ResolvedAddress.newBuilder()
                    .setDomainSet(set().getName())
                    .setDomain("db.example.org")
                    .setIp(db)
                    .build())));
    cluster.apply(accepting("other.test, '*.example.org'"));
    cluster.restart();
    traced.assertPasses("shop/web db.example.org tcp 8080", "reaches");
    traced.assertPasses("shop/web shop/sql tcp 80", "reaches");
    traced.assertFails("shop/web db.example.org tcp 22", "ACL names");
    assertEquals(List.of(), cluster.faults());

    cluster.apply(accepting("other.test"));
    traced.assertFails("shop/web shop/db tcp 8080", "ACL names");
  }

  @Test
  void theServersAreThoseOfTheClusterOrOfTheAnnotation() {
    cluster.apply(accepting("a.test"));
    assertFault("there is no service kube-system/kube-dns");
    cluster.apply(DNS);
    assertEquals(List.of("10.96.0.10", "fd00:96::a"), set().getServersList());
    cluster.apply(annotated(accepting("a.test"), Policy.DNS_SERVERS, "10.96.0.3"));
    assertEquals(List.of("10.96.0.3"), set().getServersList());
    cluster.apply(annotated(accepting("a.test"), Policy.DNS_SERVERS, "coredns"));
    assertFault("need different IP addresses");
    cluster.apply(accepting("'a.*.test'"));
    assertFault("is not a domain name");
  }

  @Test
  void aServerIsNotTrustedWhileAnotherServiceHasItsAddress() {
    var rival =
        service(
            "shop/rival",
            "clusterIPs: [10.96.0.6], externalIPs: [192.0.2.53], ports: [{port: 53, protocol: UDP}]");
    cluster.apply(annotated(accepting("a.test"), Policy.DNS_SERVERS, "192.0.2.53"));
    cluster.apply(rival);
    assertFault("Service shop/rival could answer");
    assertTrue(traced.store.snapshot().rows(DomainSet.class).isEmpty());
    cluster.delete(rival);
    assertEquals(List.of("a.test"), set().getDomainsList());
  }

  @Test
  void noServiceGetsTheClusterIpOfAServer() {
    cluster.apply(
        service(
            "shop/rival",
            "clusterIPs: [10.96.0.6, 'fd00:96::6'], ports: [{port: 53, protocol: UDP}],"
                + " externalIPs: [10.96.0.10, 'fd00:96::a', 192.0.2.53]"));
    cluster.apply(DNS + accepting("a.test"));
    var all = Set.of("10.96.0.6:53", "[fd00:96::6]:53", "192.0.2.53:53");
    var own = Set.of("10.96.0.6:53", "[fd00:96::6]:53");
    assertEquals(all, vipsOfRival());
    assertFault("10.96.0.10 in externalIPs is ignored");
    assertEquals(List.of("a.test"), set().getDomainsList());

    for (var owner :
        List.of(
            service("other/dns", "clusterIPs: [192.0.2.53], ports: [{port: 53}]"),
            Manifests.object("ServiceCIDR", "more", "", "spec: {cidrs: [192.0.2.0/24]}"))) {
      cluster.apply(owner);
      assertEquals(own, vipsOfRival());
      cluster.restart();
      assertEquals(own, vipsOfRival());
      cluster.delete(owner);
      assertEquals(all, vipsOfRival());
    }
  }

  private Set<String> vipsOfRival() {
    return traced.store.snapshot().rows(LoadBalancer.class).values().stream()
        .map(row -> row.as(LoadBalancer.class))
        .filter(balancer -> balancer.getName().equals("shop/rival"))
        .flatMap(balancer -> balancer.getVipsMap().keySet().stream())
        .collect(Collectors.toSet());
  }

  @Test
  void aPolicyWithTooManyServersStillDenies() {
    var servers =
        IntStream.rangeClosed(1, 17).mapToObj(i -> "192.0.2." + i).collect(Collectors.joining(","));
    cluster.apply(annotated(accepting("a.test"), Policy.DNS_SERVERS, servers));
    traced.assertFails("shop/web shop/db tcp 8080", "ACL names");
  }

  private void assertFault(String text) {
    assertTrue(cluster.faults().toString().contains(text), cluster.faults()::toString);
    traced.assertFails("shop/web shop/db tcp 8080", "ACL names");
  }

  @Test
  void theAclOfANameOutlastsAnotherRule() {
    cluster.apply(DNS + accepting("a.test"));
    var acl =
        traced.store.snapshot().rows(Acl.class).values().stream()
            .filter(row -> row.as(Acl.class).containsOptions("persist-established"))
            .findFirst()
            .orElseThrow();
    cluster.apply(
        accepting("a.test")
            .replace("egress: [", "egress: [{action: Accept, to: [{networks: [192.0.2.0/24]}]}, "));
    assertEquals(
        Optional.of(acl.as(Acl.class).getMatch()),
        traced.store.snapshot().get(Acl.class, acl.uuid()).map(Acl::getMatch));
  }

  @Test
  void aSettingAddsServers() {
    cluster.apply(DNS + accepting("a.test"));
    cluster.configure("dns.servers", "169.254.20.10, 10.96.0.10");
    assertEquals(List.of("10.96.0.10", "fd00:96::a", "169.254.20.10"), set().getServersList());
  }
}
