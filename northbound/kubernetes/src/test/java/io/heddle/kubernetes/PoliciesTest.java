package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.clusterPolicy;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Joiner;
import io.heddle.kubernetes.RandomPolicies.Connection;
import io.heddle.kubernetes.RandomPolicies.End;
import io.heddle.model.Depth;
import io.heddle.model.Seeds;
import io.heddle.v1.PortGroup;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PoliciesTest {
  private static final List<String> NAMESPACES = List.of("shop", "bank", "lab");
  private static final List<End> OUTSIDE =
      Stream.of("203.0.113.1", "203.0.113.200", "198.51.100.2")
          .map(ip -> new End("", ip, Map.of(), Map.of(), Map.of(), List.of(ip, "2001:db8::1")))
          .toList();

  private static final int ROUNDS = Depth.choose(2, 8);

  private final TracedCluster traced = new TracedCluster();
  private final TestCluster cluster = traced.cluster;
  private final Map<String, Map<String, String>> namespaces = new TreeMap<>();
  private final Map<String, End> pods = new TreeMap<>();
  private final Map<Integer, RandomPolicies.Policy> policies = new TreeMap<>();

  @ParameterizedTest
  @Seeds(4)
  void randomPoliciesDecideAsSpecifiedAfterEachChange(long seed) {
    var random = new Random(seed * 7919);
    var made = new RandomPolicies(random);
    cluster.apply(twoNodes());
    NAMESPACES.forEach(name -> relabel(name, made));
    IntStream.range(0, 9).forEach(number -> replacePod(number, made));
    var results = new HashSet<Boolean>();
    for (int round = 0; round < ROUNDS || (round < 100 && results.size() < 2); round++) {
      for (int change = 0; change < 5; change++) {
        switch (random.nextInt(5)) {
          case 0 -> relabel(made.any(NAMESPACES), made);
          case 1 -> replacePod(random.nextInt(9), made);
          default -> replacePolicy(random.nextInt(7), made);
        }
      }
      for (int i = 0; i < 40; i++) {
        results.add(check(made));
      }
      // A new start computes all rows from scratch.
      long revision = traced.store.snapshot().revision();
      if (round % 2 == 1) {
        cluster.restart();
      }
      assertEquals(revision, traced.store.snapshot().revision());
    }
    assertEquals(Set.of(true, false), results);
    assertEquals(List.of(), cluster.faults());
    assertEquals(List.of(), traced.problems());
  }

  private static String yaml(Map<String, String> labels) {
    return Joiner.on(", ").withKeyValueSeparator(": ").join(labels);
  }

  private void relabel(String name, RandomPolicies made) {
    var labels = namespaces.computeIfAbsent(name, n -> new TreeMap<>());
    labels.clear();
    labels.putAll(made.labels());
    cluster.apply(Manifests.namespace(name, yaml(labels)));
  }

  private void replacePod(int number, RandomPolicies made) {
    var namespace = NAMESPACES.get(number % 3);
    var path = namespace + "/p" + number;
    var labels = made.labels();
    var protocol = made.any(RandomPolicies.PROTOCOLS);
    int port = made.any(List.of(80, 81, 83));
    var web = "{name: web, protocol: " + protocol + ", containerPort: " + port + "}";
    cluster.apply(pod(path, "n" + (1 + number % 2), yaml(labels), web));
    pods.put(
        path,
        new End(
            namespace,
            "p" + number,
            namespaces.get(namespace),
            labels,
            Map.of(protocol, port),
            cluster.addresses(path)));
  }

  private void replacePolicy(int number, RandomPolicies made) {
    if (policies.containsKey(number) && made.any(List.of(true, false, false))) {
      cluster.delete(policies.remove(number).yaml());
    } else {
      var policy =
          number < 4
              ? made.networkPolicy(NAMESPACES.get(number % 3), "np" + number)
              : made.clusterPolicy("cnp" + number, List.of(0, 1, 1000).get(number - 4));
      policies.put(number, policy);
      cluster.apply(policy.yaml());
    }
  }

  private boolean check(RandomPolicies made) {
    var from = made.any(List.copyOf(pods.values()));
    var to =
        made.any(
            Stream.concat(pods.values().stream(), OUTSIDE.stream())
                .filter(end -> !end.equals(from))
                .toList());
    var connection =
        new Connection(
            from,
            to,
            made.any(List.of(0, 1)),
            made.any(RandomPolicies.PROTOCOLS),
            made.any(List.of(80, 81, 82, 83)));
    var question =
        from.path()
            + " "
            + to.addresses().get(connection.version())
            + " "
            + connection.protocol()
            + " "
            + connection.port();
    var answer = traced.trace(question);
    assertEquals(
        RandomPolicies.allows(policies.values(), connection),
        answer.works(),
        () ->
            question
                + ": "
                + answer.verdict()
                + "\n"
                + connection
                + "\n"
                + policies.values().stream().map(RandomPolicies.Policy::yaml).toList());
    return answer.works();
  }

  private void startPods() {
    cluster.apply(twoNodes() + pod("shop/web", "n1", "app: web") + pod("shop/db", "n2", "app: db"));
  }

  @Test
  void aTraceNamesThePolicyAndTheOwnNodeIsAlwaysAdmitted() {
    startPods();
    cluster.apply(
        policy(
            "shop/only-web",
            "podSelector: {matchLabels: {app: db}}, ingress: [{from: [{podSelector: {}}], ports: [{port: 5432}]}]"));

    traced.assertFails("shop/web shop/db tcp 22", "shop/only-web");
    assertTrue(
        traced.trace("shop/web shop/db tcp 5432").steps().stream()
            .anyMatch(step -> step.text().contains("shop/only-web")));
    traced.assertPasses("k8s.node/n2 shop/db tcp 22", "");
    traced.assertFails("k8s.node/n1 shop/db tcp 22", "shop/only-web");
    traced.assertPasses("shop/db shop/web tcp 80", "");
  }

  @Test
  void aNodeIsAlsoItsAddressInThePodNetwork() {
    startPods();
    cluster.apply(
        clusterPolicy(
            "no-nodes",
            "tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [{action: Deny, to: [{nodes: {}}]}]"));

    traced.assertFails("shop/web 10.244.2.2 tcp 22", "no-nodes");
    traced.assertPasses("k8s.node/n1 shop/web tcp 80", "");
  }

  @Test
  void policiesWithEqualSelectorsShareAGroup() {
    startPods();
    int before = traced.store.snapshot().rows(PortGroup.class).size();
    var first = policy("shop/one", "podSelector: {matchLabels: {app: db}}");
    var second =
        policy(
            "shop/two",
            "podSelector: {matchExpressions: [{key: app, operator: In, values: [db]}]}");
    cluster.apply(first + second);
    assertEquals(before + 1, traced.store.snapshot().rows(PortGroup.class).size());

    cluster.delete(first);
    traced.assertFails("shop/web shop/db tcp 22", "shop/two");
    cluster.delete(second);
    assertEquals(before, traced.store.snapshot().rows(PortGroup.class).size());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "podSelector: {}, ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8, except: [10.300.0.0/16]}}]}]",
        "podSelector: {}, ingress: [{from: [{serviceAccounts: [web]}]}]",
        "podSelector: {}, ingress: [{ports: [{protocol: DCCP}]}]",
        "podSelector: {}, ingress: [{from: [{podSelector: {matchExpressions: [{key: a, operator: Gt}]}}]}]",
        "podSelector: {matchExpressions: [{key: a, operator: Gt}]}, ingress: [{}]",
        "tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [{action: Pass, to: [{serviceAccounts: {}}]}]",
        "tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [{action: Deny, to: [{domainNames: [a.example]}]}]",
        "tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [{action: Log, to: [{networks: [192.0.2.0/24]}]}]",
        "tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [{action: Accept, to: [{domainNames: [a.example]}]}, {action: Deny, to: [{namespaces: {}}]}]",
        "tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [{action: Accept, to: [{namespaces: {}}], ports: [{portNumber: {port: 53}}]}, {action: Deny, to: [{namespaces: {}}]}]",
        "tier: First, priority: 1, subject: {}, ingress: [{action: Accept, from: [{namespaces: {}}]}, {action: Pass, from: [{namespaces: {}}]}]"
      })
  void aPolicyThatCannotBeRealisedDenies(String spec) {
    startPods();
    cluster.apply(spec.startsWith("tier") ? clusterPolicy("odd", spec) : policy("shop/odd", spec));

    traced.assertFails("shop/web shop/db tcp 80", "odd");
    assertTrue(cluster.faults().get(0).contains("odd: "), cluster.faults().toString());
  }
}
