package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.clusterPolicy;
import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.slice;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The older kinds of network-policy-api, and its rule for a pod that reaches itself. */
class AdminPoliciesTest {
  private static final String ALL = "[{namespaces: {}}]";
  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;

  @BeforeEach
  void start() {
    cluster.apply(
        twoNodes()
            + pod("shop/a", "n1", "app: a", "{name: web, containerPort: 8080}")
            + pod("shop/b", "n2", "")
            + service("shop/s", "clusterIPs: [10.96.0.5], ports: [{port: 80}]")
            + slice("shop/s", "{addresses: [10.244.1.5], nodeName: n1}"));
  }

  private void older(String kind, String... rules) {
    cluster.apply(
        object(
            kind,
            "default",
            "",
            "spec: {priority: 5, subject: {namespaces: {}}, ingress: " + List.of(rules) + "}"));
  }

  private static String rule(String action, String port) {
    return "{action: %s, from: %s, ports: [%s]}".formatted(action, ALL, port);
  }

  private String open(int... ports) {
    return Arrays.toString(
        IntStream.of(ports)
            .filter(port -> traced.trace("shop/b shop/a tcp " + port).works())
            .toArray());
  }

  @Test
  void bothOlderKindsAreEnforced() {
    older(
        "AdminNetworkPolicy",
        rule("Allow", "{namedPort: web}, {portNumber: {protocol: UDP, port: 22}}"),
        rule("Pass", "{portRange: {start: 80, end: 81}}"),
        rule("Deny", ""));
    assertEquals("[80, 81, 8080]", open(22, 80, 81, 82, 8080));
    older(
        "BaselineAdminNetworkPolicy",
        rule("Allow", "{portNumber: {protocol: TCP, port: 81}}"),
        rule("Deny", ""));
    assertEquals("[81, 8080]", open(22, 80, 81, 82, 8080));
    cluster.apply(policy("shop/open", "podSelector: {}, ingress: [{}]"));
    assertEquals("[80, 81, 8080]", open(22, 80, 81, 82, 8080));
    assertEquals(List.of(), cluster.faults());
  }

  @ParameterizedTest
  @CsvSource({"10, '[1, 9, 85, 200]', 0", "1, '[1, 9, 11]', 1"})
  void aHundredRulesWorkUnlessTheirActionsAlternateTooOften(int run, String open, int faults) {
    older(
        "AdminNetworkPolicy",
        IntStream.range(0, 100)
            .mapToObj(
                i ->
                    rule(
                        i / run % 2 == 0 ? "Allow" : "Deny",
                        "{portRange: {start: 1, end: " + (i + 1) + "}}"))
            .toArray(String[]::new));
    assertEquals(open, open(1, 9, 11, 85, 100, 200));
    assertEquals(faults, cluster.faults().size());
  }

  @ParameterizedTest
  @CsvSource({"ingress, from", "egress, to"})
  void clusterPoliciesJudgeAPodThatReachesItself(String direction, String peers) {
    var spec =
        "tier: %s, priority: 5, subject: {namespaces: {}}, "
            + direction
            + ": [{action: %s, "
            + peers
            + ": %s}]";
    var itself = "shop/a shop/s tcp 80";
    cluster.apply(
        clusterPolicy(
            "admin",
            spec.formatted("Admin", "Deny", ALL + ", protocols: [{destinationNamedPort: web}]")));
    traced.assertFails(itself, "ACL admin");
    cluster.apply(
        clusterPolicy("admin", spec.formatted("Admin", "Deny", "[{networks: [10.244.2.0/24]}]")));
    traced.assertPasses(itself, "reaches");
    cluster.apply(
        clusterPolicy("admin", spec.formatted("Admin", "Accept", ALL))
            + clusterPolicy("base", spec.formatted("Baseline", "Deny", ALL)));
    traced.assertPasses(itself, "reaches");
    cluster.apply(clusterPolicy("admin", spec.formatted("Admin", "Pass", ALL)));
    traced.assertFails(itself, "ACL base");
    cluster.apply(policy("shop/closed", "podSelector: {}, policyTypes: [Ingress, Egress]"));
    traced.assertPasses(itself, "reaches");
  }
}
