package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.namespace;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.analysis.reach.Analyzer;
import io.heddle.analysis.reach.OrdinaryGuards;
import io.heddle.analysis.reach.UntimedAnalysis;
import io.heddle.model.MemoryStore;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult.Verdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Guards about namespaces and labels, with the rows that the watcher writes. */
class PodGuardsTest {
  private final MemoryStore store = new MemoryStore();
  private final TestCluster cluster = new TestCluster(store);
  private final Analyzer analyzer = UntimedAnalysis.analyzer();

  @BeforeEach
  void start() {
    cluster.apply(
        twoNodes()
            + namespace("bank", "")
            + pod("shop/web1", "n1", "app: web")
            + pod("shop/web2", "n2", "app: web, canary: x")
            + pod("shop/db", "n1", "app: db")
            + pod("bank/vault", "n2", "app: db")
            + policy("bank/closed", "podSelector: {}, policyTypes: [Ingress, Egress]")
            + policy(
                "shop/sql",
                "podSelector: {matchLabels: {app: db}}, ingress: [{from: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: 8080}]}]"));
    cluster.apply(
        service("shop/db", "clusterIPs: [10.96.0.5], ports: [{port: 5432}]")
            + slice(
                "shop/db",
                "{addresses: [" + cluster.addresses("shop/db").get(0) + "], nodeName: n1}"));
  }

  @AfterEach
  void close() {
    analyzer.close();
    cluster.close();
  }

  private void expect(
      Verdict verdict, String rule, String from, String to, String match, String... via) {
    var guard =
        Guard.newBuilder()
            .setName("g")
            .setRule(rule)
            .setFrom(from)
            .setTo(to)
            .setMatch(match)
            .addAllVia(List.of(via));
    var result = OrdinaryGuards.judge(analyzer, store.snapshot(), List.of(guard.build())).get(0);
    assertEquals(verdict, result.getVerdict(), result::toString);
  }

  @Test
  void endsAreNamespacesAndLabels() {
    expect(Verdict.HOLDS, "isolated", "namespace:shop", "namespace:bank", "");
    expect(
        Verdict.HOLDS,
        "always-reaches",
        "pods:app=web",
        "namespace:shop:app=db",
        "tcp.dst == 8080");
    expect(
        Verdict.HOLDS,
        "always-reaches",
        "pods:app=web",
        "namespace:shop:app=db",
        "tcp.dst == 5432",
        "10.96.0.5");
    expect(Verdict.BROKEN, "always-reaches", "pods:app=web", "pods:app=db", "tcp.dst == 8080");
    expect(
        Verdict.BROKEN, "never-reaches", "pods:app in (web, cache),!canary", "pods:app!=web", "");
    var canary = "pods:canary";
    expect(Verdict.BROKEN, "never-reaches", canary, "port:shop/db", "");
    cluster.apply(pod("shop/web2", "n2", "app: other, canary: x"));
    expect(Verdict.HOLDS, "never-reaches", canary, "port:shop/db", "");
    expect(Verdict.NOT_DECIDED, "never-reaches", "pods:app=web,", "port:shop/db", "");
    expect(Verdict.NOT_DECIDED, "never-reaches", "namespace:", "port:shop/db", "");
  }

  @Test
  void anEgressAddressLeavesOnlyTheWayOutOfItsPodsUndecided() {
    cluster.apply(
        Manifests.object(
            "EgressAddress",
            "all",
            "",
            "spec: {addresses: [192.0.2.60], namespaceSelector: {}, podSelector: {matchLabels: {app: db}}}"));
    expect(Verdict.NOT_DECIDED, "always-reaches", "port:shop/db", "outside", "tcp.dst == 443");
    theOutsideIsBehindTheNodes();
    endsAreNamespacesAndLabels();
  }

  @Test
  void aDomainNameMayGetAnyAddress() {
    var names =
        Manifests.clusterPolicy(
            "names",
            "tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [{action: Accept, to: [{domainNames: [a.test]}], protocols: [{tcp: {}}]}]");
    cluster.apply(Manifests.annotated(names, "k8s.heddle.io/dns-servers", "10.96.0.10"));
    expect(Verdict.NOT_DECIDED, "never-reaches", "namespace:bank", "outside", "tcp");
    expect(Verdict.HOLDS, "never-reaches", "namespace:bank", "outside", "udp");
  }

  @Test
  void guardsFollowFixedAddresses() {
    cluster.apply(
        Manifests.annotated(
                namespace("shop", ""),
                "k8s.heddle.io/fixed-networks",
                "10.250.0.0/24, fd00:250::/64")
            + Manifests.annotated(
                pod("shop/fixed", "n2", ""), "k8s.heddle.io/addresses", "10.250.0.5, fd00:250::5"));
    expect(Verdict.BROKEN, "never-reaches", "port:shop/web1", "port:shop/fixed", "");
    expect(Verdict.HOLDS, "always-reaches", "port:shop/web1", "port:shop/fixed", "tcp");
    expect(Verdict.HOLDS, "isolated", "namespace:bank", "port:shop/fixed", "");
  }

  @Test
  void theOutsideIsBehindTheNodes() {
    expect(Verdict.HOLDS, "isolated", "outside", "namespace:bank", "");
    expect(Verdict.BROKEN, "never-reaches", "namespace:shop", "outside", "");
    expect(Verdict.BROKEN, "never-reaches", "outside", "pods:app=web", "");
    expect(Verdict.HOLDS, "always-reaches", "pods:app=web", "outside", "tcp.dst == 443");
    expect(Verdict.BROKEN, "always-reaches", "namespace:bank", "outside", "tcp.dst == 443");
  }

  @Test
  void ordinaryGuardsAreDecided() {
    var ends = List.of("namespace:shop", "namespace:bank", "pods:app=web", "namespace:shop:app=db");
    OrdinaryGuards.assertDecided(store.snapshot(), ends, Map.of());
  }
}
