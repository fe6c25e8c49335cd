package io.heddle.kubernetes;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Random policies, each with its manifest and with its meaning by Kubernetes' specification. The
 * meanings share no code with the translation.
 */
final class RandomPolicies {
  /** A pod, or a machine outside the cluster if it has no namespace. */
  record End(
      String namespace,
      String name,
      Map<String, String> namespaceLabels,
      Map<String, String> labels,
      Map<String, Integer> ports,
      List<String> addresses) {
    boolean isPod() {
      return !namespace.isEmpty();
    }

    String path() {
      return namespace + "/" + name;
    }
  }

  /**
   * @param version the index of the ends' addresses: 0 for IPv4, 1 for IPv6
   */
  record Connection(End from, End to, int version, String protocol, int port) {}

  /** A piece of YAML with its meaning. */
  record Written<T>(String yaml, Predicate<T> holds) {}

  private record Rule(boolean ingress, String action, Predicate<Connection> matches) {}

  /**
   * @param tier "Admin", "Baseline", or empty for a NetworkPolicy
   */
  record Policy(
      String yaml,
      String tier,
      int priority,
      Predicate<End> subject,
      Set<Boolean> isolates,
      List<Rule> rules) {}

  private record Peer(End end, int version) {}

  static final List<String> PROTOCOLS = List.of("TCP", "UDP", "SCTP");

  private final Random random;

  RandomPolicies(Random random) {
    this.random = random;
  }

  static boolean allows(Collection<Policy> policies, Connection connection) {
    return allows(policies, connection, false) && allows(policies, connection, true);
  }

  private static boolean allows(Collection<Policy> all, Connection connection, boolean ingress) {
    var subject = ingress ? connection.to : connection.from;
    var policies = all.stream().filter(p -> subject.isPod() && p.subject.test(subject)).toList();
    var admin = first(policies, "Admin", connection, ingress);
    if (!admin.equals("Pass")) {
      return admin.equals("Accept");
    }
    if (policies.stream().anyMatch(policy -> policy.isolates.contains(ingress))) {
      return first(policies, "", connection, ingress).equals("Accept");
    }
    return !first(policies, "Baseline", connection, ingress).equals("Deny");
  }

  private static String first(
      List<Policy> policies, String tier, Connection connection, boolean ingress) {
    return policies.stream()
        .filter(policy -> policy.tier.equals(tier))
        .sorted(Comparator.comparingInt(Policy::priority))
        .flatMap(policy -> policy.rules.stream())
        .filter(rule -> rule.ingress == ingress && rule.matches.test(connection))
        .map(Rule::action)
        .findFirst()
        .orElse("Pass");
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  Map<String, String> labels() {
    var labels = new TreeMap<String, String>();
    for (var key : List.of("x", "z")) {
      if (random.nextInt(4) > 0) {
        labels.put(key, any(List.of("a", "b", "c")));
      }
    }
    return labels;
  }

  Policy networkPolicy(String namespace, String name) {
    var pods = selector();
    var isolates = any(List.of(Set.of(true), Set.of(false), Set.of(true, false)));
    var types = isolates.stream().sorted().map(ingress -> ingress ? "Ingress" : "Egress").toList();
    var spec = new StringBuilder("podSelector: " + pods.yaml + ", policyTypes: " + types);
    var rules = new ArrayList<Rule>();
    for (boolean ingress : List.of(true, false)) {
      var texts = new ArrayList<String>();
      for (int i = random.nextInt(3); i > 0; i--) {
        var peers = some(0, () -> peer(namespace));
        var ports = some(0, this::port);
        texts.add(
            "{" + (ingress ? "from: " : "to: ") + peers.yaml + ", ports: " + ports.yaml + "}");
        if (isolates.contains(ingress)) {
          rules.add(rule(ingress, "Accept", peers, ports));
        }
      }
      spec.append(ingress ? ", ingress: " : ", egress: ").append(texts);
    }
    return new Policy(
        Manifests.policy(namespace + "/" + name, spec.toString()),
        "",
        0,
        end -> end.namespace.equals(namespace) && pods.holds.test(end.labels),
        isolates,
        rules);
  }

  Policy clusterPolicy(String name, int priority) {
    var tier = any(List.of("Admin", "Baseline"));
    var subject = clusterPods();
    var spec =
        new StringBuilder(
            "tier: " + tier + ", priority: " + priority + ", subject: " + subject.yaml);
    var rules = new ArrayList<Rule>();
    for (boolean ingress : List.of(true, false)) {
      var texts = new ArrayList<String>();
      for (int i = random.nextInt(4); i > 0; i--) {
        var action = any(List.of("Accept", "Deny", "Pass"));
        var peers = some(1, () -> ingress || random.nextBoolean() ? clusterPods() : external());
        var ports = some(0, this::protocol);
        texts.add(
            "{action: "
                + action
                + (ingress ? ", from: " : ", to: ")
                + peers.yaml
                + ", protocols: "
                + ports.yaml
                + "}");
        rules.add(rule(ingress, action, peers, ports));
      }
      spec.append(ingress ? ", ingress: " : ", egress: ").append(texts);
    }
    var yaml = Manifests.clusterPolicy(name, spec.toString());
    return new Policy(
        yaml, tier, priority, end -> subject.holds.test(new Peer(end, 0)), Set.of(), rules);
  }

  private static Rule rule(
      boolean ingress, String action, Written<Peer> peers, Written<Connection> ports) {
    return new Rule(
        ingress,
        action,
        c -> peers.holds.test(new Peer(ingress ? c.from : c.to, c.version)) && ports.holds.test(c));
  }

  /** A list of alternatives; an empty one matches everything. */
  private <T> Written<T> some(int least, Supplier<Written<T>> element) {
    var all = Stream.generate(element).limit(least + (long) random.nextInt(3)).toList();
    return new Written<>(
        all.stream().map(Written::yaml).toList().toString(),
        value -> all.isEmpty() || all.stream().anyMatch(one -> one.holds.test(value)));
  }

  private Written<Map<String, String>> selector() {
    var key = any(List.of("x", "z"));
    var value = any(List.of("a", "b", "c"));
    var expression = "matchExpressions: [{key: " + key + ", operator: %s}]";
    Predicate<Map<String, String>> in = l -> Set.of("a", "b").contains(l.getOrDefault(key, ""));
    return switch (random.nextInt(8)) {
      case 0 ->
          new Written<>(
              "{matchLabels: {" + key + ": " + value + "}}", l -> value.equals(l.get(key)));
      case 1 -> new Written<>("{" + expression.formatted("In, values: [b, a]") + "}", in);
      case 2 ->
          new Written<>("{" + expression.formatted("NotIn, values: [a, b]") + "}", in.negate());
      case 3 -> new Written<>("{" + expression.formatted("Exists") + "}", l -> l.containsKey(key));
      case 4 ->
          new Written<>("{" + expression.formatted("DoesNotExist") + "}", l -> !l.containsKey(key));
      case 5 ->
          new Written<>(
              "{matchLabels: {x: a}, " + expression.formatted("In, values: [a, b]") + "}",
              in.and(l -> "a".equals(l.get("x"))));
      default -> new Written<>("{}", l -> true);
    };
  }

  private static Written<Peer> pods(String yaml, Predicate<End> holds) {
    return new Written<>(yaml, peer -> peer.end.isPod() && holds.test(peer.end));
  }

  private Written<Peer> peer(String namespace) {
    var pods = selector();
    var namespaces = selector();
    return switch (random.nextInt(6)) {
      case 0 ->
          pods(
              "{podSelector: " + pods.yaml + "}",
              e -> e.namespace.equals(namespace) && pods.holds.test(e.labels));
      case 1 ->
          pods(
              "{namespaceSelector: " + namespaces.yaml + "}",
              e -> namespaces.holds.test(e.namespaceLabels));
      case 2 ->
          pods(
              "{namespaceSelector: " + namespaces.yaml + ", podSelector: " + pods.yaml + "}",
              e -> namespaces.holds.test(e.namespaceLabels) && pods.holds.test(e.labels));
      case 3 ->
          pods(
              "{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}}",
              e -> e.namespace.equals("shop"));
      case 4 ->
          address(
              "{ipBlock: {cidr: 0.0.0.0/0, except: [10.244.2.0/24, 203.0.113.0/25]}}",
              "(?!10\\.244\\.2\\.|203\\.0\\.113\\.1$)[0-9.]+");
      default ->
          address("{ipBlock: {cidr: 'fd00::/32', except: ['fd00:0:0:1::/64']}}", "fd00:0:0:2:.*");
    };
  }

  private static Written<Peer> address(String yaml, String pattern) {
    return new Written<>(yaml, peer -> peer.end.addresses.get(peer.version).matches(pattern));
  }

  private Written<Peer> clusterPods() {
    var pods = selector();
    var namespaces = selector();
    return random.nextBoolean()
        ? pods(
            "{namespaces: " + namespaces.yaml + "}", e -> namespaces.holds.test(e.namespaceLabels))
        : pods(
            "{pods: {namespaceSelector: " + namespaces.yaml + ", podSelector: " + pods.yaml + "}}",
            e -> namespaces.holds.test(e.namespaceLabels) && pods.holds.test(e.labels));
  }

  private Written<Peer> external() {
    return random.nextBoolean()
        ? address("{networks: [10.244.1.0/24, '2001:db8::/32']}", "10\\.244\\.1\\..*|2001:db8:.*")
        : address("{nodes: {matchLabels: {topology.kubernetes.io/zone: b}}}", "198\\.51\\.100\\.2");
  }

  private Written<Connection> port() {
    var protocol = any(PROTOCOLS);
    var start =
        protocol.equals("TCP") && random.nextBoolean() ? "{" : "{protocol: " + protocol + ", ";
    Predicate<Connection> same = c -> c.protocol.equals(protocol);
    return switch (random.nextInt(4)) {
      case 0 -> new Written<>(start + "}", same);
      case 1 -> new Written<>(start + "port: 80}", same.and(c -> c.port == 80));
      case 2 ->
          new Written<>(
              start + "port: 81, endPort: 82}", same.and(c -> c.port > 80 && c.port < 83));
      default -> new Written<>(start + "port: web}", same.and(RandomPolicies::isNamed));
    };
  }

  private Written<Connection> protocol() {
    var protocol = any(PROTOCOLS);
    var start = "{" + protocol.toLowerCase(Locale.ROOT) + ": {destinationPort: ";
    Predicate<Connection> same = c -> c.protocol.equals(protocol);
    return switch (random.nextInt(3)) {
      case 0 -> new Written<>(start + "{number: 81}}}", same.and(c -> c.port == 81));
      case 1 ->
          new Written<>(start + "{range: {start: 80, end: 82}}}}", same.and(c -> c.port < 83));
      default -> new Written<>("{destinationNamedPort: web}", RandomPolicies::isNamed);
    };
  }

  /** {@link End#ports} has the number of the port "web" by its protocol. */
  private static boolean isNamed(Connection connection) {
    return connection.to.ports.getOrDefault(connection.protocol, 0) == connection.port;
  }
}
