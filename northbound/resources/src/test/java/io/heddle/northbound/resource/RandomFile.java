package io.heddle.northbound.resource;

import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.resource.value.Addresses;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A random file of resources, and the access that docs/everyday.md gives it. */
public final class RandomFile {
  private static final List<String> PROTOCOLS =
      List.of("tcp 22", "tcp 80", "tcp 8050", "udp 80", "icmp", "gre");
  private static final List<String> NAMES = List.of("a-b", "a_b", "c", "d");

  private final Random random;

  /** Chooses the fields that the last release lacks. */
  private final Optional<Random> newer;

  /** What the file promises besides access, in the words of {@link StoredFacts}. */
  private final Set<String> facts = new TreeSet<>();

  private final Set<Set<String>> peerings = new HashSet<>();
  private final Set<String> withoutDhcp = new HashSet<>();
  private final Map<String, String> domains = new TreeMap<>();
  private final Map<String, String> records = new TreeMap<>();
  private final Map<String, String> virtualIps = new TreeMap<>();
  private final Map<String, List<String>> lists = new TreeMap<>();

  /** Files exchange their VLANs. */
  private final int firstTag;

  private final List<String> lines = new ArrayList<>();

  /** The router of each network. */
  private final Map<String, String> routers = new TreeMap<>();

  private final Set<String> connected = new TreeSet<>();
  private final Map<String, List<String>> subnets = new TreeMap<>();

  /** The network of each port. */
  private final Map<String, String> ports = new TreeMap<>();

  private final Map<String, List<String>> groups = new TreeMap<>();
  private final List<Line> rules = new ArrayList<>();

  private record Line(
      List<String> targets,
      String verdict,
      String protocol,
      String numbers,
      boolean out,
      List<String> peers) {}

  /** The first packet of a connection. */
  public record Probe(
      String from, String to, Address source, Address destination, String protocol, int number) {}

  RandomFile(Random random, Optional<Random> newer) {
    this.random = random;
    this.newer = newer;
    this.firstTag = pick(NAMES.size());
    boolean dual = random.nextBoolean();
    lines.add(
        "uplink: {name: public, next_hops: [198.51.100.254/24%s], pool: [198.51.100.10-198.51.100.99%s]}"
            .formatted(
                dual ? ", \"2001:db8::fe/64\"" : "",
                dual ? ", \"2001:db8::10-2001:db8::99\"" : ""));
    NAMES.stream()
        .filter(name -> routers.isEmpty() || random.nextInt(4) > 0)
        .forEach(this::network);
    int shift = random.nextInt(3);
    for (int i = 0; i < 6; i++) {
      if (ports.isEmpty() || random.nextInt(5) > 0) {
        port(i, (i + 2 * shift) % 6);
      }
    }
    for (int i = 0; i < 2; i++) {
      var near = behind(routers.get(ports.get(any(ports.keySet()))), ports.keySet());
      if (random.nextBoolean()) {
        groups.put("g" + i, random.nextInt(6) == 0 ? List.of() : some(near));
        lines.add("group: {name: g%d, ports: %s}".formatted(i, groups.get("g" + i)));
      }
      if (random.nextBoolean() && hasRouter(ports.get(near.get(0)))) {
        service(i, some(near));
      }
      if (rarely(2)) {
        list("l" + i);
      }
      if (rarely(3)) {
        guard("w" + i);
      }
      if (rarely(3)) {
        reserve("198.51.100." + (50 + pick(6)));
      }
    }
    routers.keySet().forEach(this::extendNetwork);
    virtualIps.forEach(
        (port, address) -> {
          if (connected.contains(router(port))
              && rarely(2)
              && facts.add("the outside reaches " + address)) {
            lines.add("floating: {port: %s/%s}".formatted(ports.get(port), address));
          }
        });
    routers.keySet().forEach(this::addSettings);
    for (int i = 0; i < 8; i++) {
      if (random.nextInt(4) > 0) {
        rule("r" + i);
      }
    }
    Collections.shuffle(lines, random);
  }

  private void network(String name) {
    int n = NAMES.indexOf(name);
    var router =
        routers.isEmpty() || random.nextInt(3) == 0
            ? name
            : any(routers.values().stream().filter(routers::containsKey).toList());
    var own =
        new ArrayList<>(List.of("10." + n + (random.nextInt(3) == 0 ? ".0.0/23" : ".1.0/24")));
    if (random.nextBoolean()) {
      own.add("fd00:" + (n + 1) + "::/64");
    }
    boolean alone = !routers.isEmpty() && rarely(5);
    routers.put(name, alone ? "none for " + name : router);
    subnets.put(name, own);
    var fields = "name: %s, subnets: [\"%s\"]".formatted(name, String.join("\", \"", own));
    if (alone && rarely(2)) {
      int tag = 30 + (n + firstTag) % NAMES.size();
      facts.add(name + " is in VLAN " + tag);
      fields += ", uplink: public, vlan: " + tag;
    } else if (alone) {
      fields += ", with_router: false";
    } else if (!router.equals(name)) {
      fields += ", router: " + router;
    } else if (random.nextInt(3) > 0) {
      connected.add(router);
      fields += ", uplink: public";
    }
    fields +=
        connected.contains(routers.get(name))
            ? perhaps(", routed: [" + any(List.of("ipv4", "ipv6")) + "]")
            : "";
    var dns = perhaps(", dns: [192.0.2.53]");
    if (rarely(5)) {
      withoutDhcp.add(name);
    }
    lines.add("network: {" + fields + (withoutDhcp.contains(name) ? ", dhcp: false" : dns) + "}");
  }

  private boolean hasRouter(String network) {
    return routers.containsKey(routers.get(network));
  }

  private boolean rarely(int oneIn) {
    return newer.isPresent() && pick(oneIn) == 0;
  }

  private int pick(int bound) {
    return newer.map(own -> own.nextInt(bound)).orElse(0);
  }

  private String pick(Collection<String> values) {
    return List.copyOf(values).get(pick(values.size()));
  }

  /** A second mention of the network, with the fields that name ports and other networks. */
  private void extendNetwork(String name) {
    int n = NAMES.indexOf(name);
    var fields = rarely(4) ? ", pool: [10.%d.1.20-10.%d.1.60]".formatted(n, n) : "";
    if (rarely(3)) {
      domains.put(name, "d" + pick(2) + ".internal");
      fields += ", domain: " + domains.get(name);
    }
    if (rarely(4)) {
      records.put(name, "www" + n + ".example.org");
      fields += ", records: {%s: [192.0.2.80, \"2001:db8::80\"]}".formatted(records.get(name));
    }
    var other = pick(routers.keySet());
    if (rarely(2) && !other.equals(name) && hasRouter(name) && hasRouter(other)) {
      peerings.add(Set.of(name, other));
      fields += ", peers: [" + other + "]";
    }
    var hop = pick(ports.keySet());
    if (rarely(2) && hasRouter(name) && ports.get(hop).equals(name)) {
      var to = "172.16." + pick(2) + ".0/24";
      facts.add("router %s sends %s to %s".formatted(routers.get(name), to, hop));
      fields += ", routes: [{to: %s, via: %s}]".formatted(to, hop);
    }
    if (!fields.isEmpty()) {
      lines.add("network: {name: " + name + fields + "}");
    }
  }

  /** Rows that add settings to those of a network and its router. */
  private void addSettings(String network) {
    if (rarely(4)) {
      var key = pick(List.of("mcast_idle_timeout", "mcast_query_interval"));
      int seconds = 100 + pick(2);
      facts.add("switch %s has %s=%d".formatted(network, key, seconds));
      lines.add(
          "{kind: LogicalSwitch, name: %s, other_config: {%s: \"%d\"}}"
              .formatted(network, key, seconds));
    }
    if (rarely(4) && network.equals(routers.get(network))) {
      facts.add("router " + network + " ages its neighbours");
      lines.add(
          "{kind: LogicalRouter, name: %s, options: {mac_binding_age_threshold: \"300\"}}"
              .formatted(network));
    }
  }

  private String furtherFields(String port, int n, int number) {
    var fields = "";
    if (rarely(5)) {
      var address = "10.%d.1.%d".formatted(n, 120 + number);
      facts.add(port + " also has " + address);
      fields += ", further_addresses: [" + address + "]";
    }
    if (rarely(3)) {
      virtualIps.put(port, "10.%d.1.%d".formatted(n, 150 + pick(2)));
      facts.add(port + " shares " + virtualIps.get(port));
      fields += ", virtual_ips: [" + virtualIps.get(port) + "]";
    }
    for (var direction : List.of("egress", "ingress")) {
      if (rarely(5)) {
        int rate = 100_000 * (1 + pick(2));
        facts.add("%s has the %s rate %d".formatted(port, direction, rate));
        fields += ", %s_kbps: %d".formatted(direction, rate);
      }
    }
    return fields;
  }

  private void list(String name) {
    var all =
        List.of(
            "10.0.0.0/8", "10.0.0.0/15", "10.1.1.0/24", "10.0.1.100", "10.1.1.102", "fd00::/16");
    lists.put(name, Stream.generate(() -> pick(all)).limit(1L + pick(3)).distinct().toList());
    lines.add(
        "group: {name: %s, addresses: [\"%s\"]}"
            .formatted(name, String.join("\", \"", lists.get(name))));
  }

  private void guard(String name) {
    var port = pick(ports.keySet());
    var network = pick(routers.keySet());
    facts.add("guard %s keeps tcp.dst == 22 of switch:%s from %s".formatted(name, network, port));
    lines.add(
        "guard: {name: %s, rule: never-reaches, from: %s, to: %s, protocol: tcp, ports: [22], action: warn}"
            .formatted(name, network, port));
  }

  private void reserve(String address) {
    facts.add(address + " is reserved");
    lines.add("floating: {address: " + address + "}");
  }

  Set<String> facts() {
    var all = new TreeSet<>(facts);
    ports.forEach(
        (port, network) -> {
          if (!withoutDhcp.contains(network)) {
            all.add(port + " has DHCP");
          }
        });
    for (var asking : routers.keySet()) {
      for (var network : behind(routers.get(asking), routers.keySet())) {
        if (records.containsKey(network)) {
          all.add("%s resolves %s to 192.0.2.80".formatted(asking, records.get(network)));
        }
        ports.keySet().stream()
            .filter(port -> ports.get(port).equals(network) && domains.containsKey(network))
            .forEach(
                port ->
                    all.add(
                        "%s resolves %s.%s to %s"
                            .formatted(asking, port, domains.get(network), port)));
      }
    }
    return all;
  }

  /** Ports with even numbers ask for addresses, which files exchange among them. */
  private void port(int i, int number) {
    var name = "p" + i;
    var usual = NAMES.get(i / 2);
    var network =
        routers.containsKey(usual) && random.nextInt(6) > 0 ? usual : any(routers.keySet());
    ports.put(name, network);
    var asked =
        ", addresses: [10.%d.1.%d], mac: \"52:54:00:00:00:0%d\""
            .formatted(NAMES.indexOf(network), 100 + number, number);
    lines.add(
        "port: {name: %s, network: %s%s}"
            .formatted(
                name,
                network,
                (i % 2 == 0 ? asked : "")
                    + perhaps(", port_security: false")
                    + perhaps(", libvirt: true")
                    + furtherFields(name, NAMES.indexOf(network), number)));
    if (connected.contains(routers.get(network)) && random.nextBoolean()) {
      lines.add(
          "floating: {port: %s%s}"
              .formatted(name, i % 2 == 0 ? ", address: 198.51.100." + (50 + number) : ""));
    }
  }

  private void service(int i, List<String> backends) {
    var network = ports.get(backends.get(0));
    boolean inside = !connected.contains(routers.get(network)) || random.nextInt(3) == 0;
    lines.add(
        "service: {name: s%d, port: %d, backends: %s%s%s}"
            .formatted(
                i,
                80 + random.nextInt(2),
                backends,
                inside ? ", address: 10.%d.1.%d".formatted(NAMES.indexOf(network), 200 + i) : "",
                perhaps(", health_check: true") + perhaps(", protocol: udp")));
  }

  private void rule(String name) {
    var router = any(routers.values());
    var near = new ArrayList<>(behind(router, routers.keySet()));
    near.addAll(behind(router, ports.keySet()));
    near.addAll(behind(router, groups.keySet()));
    var peers = new ArrayList<>(near);
    peers.addAll(List.of("any", "any", "10.0.0.0/8", "10.0.0.0/15"));
    peers.addAll(lists.keySet());
    var usual = any(List.of("all", "all", "tcp", "tcp", "udp", "icmp"));
    var protocol =
        rarely(5)
            ? pick(List.of("gre", "ip/47", "esp", "icmp4/8", "icmp4/13", "icmp6/128"))
            : usual;
    boolean log = rarely(5);
    if (log) {
      facts.add("rule " + name + " logs");
    }
    var numbers = protocol.equals("tcp") ? any(List.of("", "22", "80,8000-8099")) : "";
    var line =
        new Line(
            some(near),
            any(List.of("allow", "allow", "deny", "reject")),
            protocol,
            numbers,
            random.nextInt(3) == 0,
            some(peers));
    rules.add(line);
    lines.add(
        "rule: {name: %s, target: %s, verdict: %s, protocol: %s%s, %s: %s}"
            .formatted(
                name,
                line.targets,
                line.verdict,
                protocol,
                (numbers.isEmpty() ? "" : ", ports: [" + numbers + "]")
                    + (log ? ", log: true" : ""),
                line.out ? "to" : "from",
                line.peers));
  }

  private List<String> behind(String router, Set<String> names) {
    return names.stream()
        .filter(
            name ->
                groups.getOrDefault(name, List.of(name)).stream()
                    .allMatch(one -> router(one).equals(router)))
        .toList();
  }

  private String router(String portOrNetwork) {
    return routers.get(ports.getOrDefault(portOrNetwork, portOrNetwork));
  }

  private String any(Collection<String> values) {
    return List.copyOf(values).get(random.nextInt(values.size()));
  }

  private List<String> some(List<String> values) {
    return Stream.generate(() -> any(values)).limit(1L + random.nextInt(2)).distinct().toList();
  }

  private String perhaps(String text) {
    return random.nextInt(4) == 0 ? text : "";
  }

  public String text() {
    return "owner: team\nprune: true\nresources:\n- " + String.join("\n- ", lines) + "\n";
  }

  private Set<String> ports() {
    return ports.keySet();
  }

  /** Each kind of connection between the addresses that the rows give to its ports. */
  public List<Probe> probes(Snapshot rows) {
    var stored = new StoredAccess(rows);
    var probes = new ArrayList<Probe>();
    for (var from : ports()) {
      for (var to : ports()) {
        var sources = new ArrayList<>(stored.addresses(from));
        Stream.ofNullable(virtualIps.get(from)).map(Addresses::parse).forEach(sources::add);
        for (var source : sources) {
          for (var destination : stored.addresses(to)) {
            if (from.equals(to) || source.bits() != destination.bits()) {
              continue;
            }
            for (var protocol : PROTOCOLS) {
              // Without port numbers, the packet in the other direction would be a reply.
              if (protocol.equals("gre") && from.compareTo(to) > 0) {
                continue;
              }
              var words = (protocol + " 0").split(" ", -1);
              probes.add(
                  new Probe(from, to, source, destination, words[0], Integer.parseInt(words[1])));
            }
          }
        }
      }
    }
    return probes;
  }

  /** Returns "allow", "deny", "reject" or "apart". */
  public String expected(Probe probe) {
    if (!router(probe.from).equals(router(probe.to))
        && !peerings.contains(Set.of(ports.get(probe.from), ports.get(probe.to)))) {
      return "apart";
    }
    var leaving = decide(probe, true);
    return leaving.equals("allow") ? decide(probe, false) : leaving;
  }

  /**
   * The list "If several rules match" of the manual. An allow rule closes its target for the rest.
   */
  private String decide(Probe probe, boolean out) {
    var own = out ? probe.from : probe.to;
    int[] best = {-1};
    var verdict = "allow";
    boolean closed = false;
    for (var rule : rules) {
      for (var target : rule.targets) {
        for (var peer : rule.peers) {
          int[] rank = {
            prefix(peer, out ? probe.to : probe.from, out ? probe.destination : probe.source),
            rule.numbers.isEmpty() && !rule.protocol.matches("icmp./.*")
                ? (rule.protocol.equals("all") ? 0 : 1)
                : 2,
            routers.containsKey(target) ? 0 : 1,
            List.of("allow", "reject", "deny").indexOf(rule.verdict)
          };
          boolean targets =
              target.equals(ports.get(own))
                  || groups.getOrDefault(target, List.of(target)).contains(own);
          closed |= rule.out == out && targets && rule.verdict.equals("allow");
          if (rule.out == out
              && targets
              && rank[0] >= 0
              && covers(rule, probe)
              && Arrays.compare(rank, best) > 0) {
            best = rank;
            verdict = rule.verdict;
          }
        }
      }
    }
    return best[0] < 0 && closed ? "deny" : verdict;
  }

  private static boolean covers(Line rule, Probe probe) {
    var numbers = Map.of("22", Set.of(22), "80,8000-8099", Set.of(80, 8050));
    var aliases = Map.of("ip/47", "gre", probe.source.isIpv6() ? "icmp6/128" : "icmp4/8", "icmp");
    return (rule.protocol.equals("all")
            || aliases.getOrDefault(rule.protocol, rule.protocol).equals(probe.protocol))
        && (rule.numbers.isEmpty() || numbers.get(rule.numbers).contains(probe.number));
  }

  /** The length of the prefix by which the other end matches; -1 if it does not. */
  private int prefix(String peer, String port, Address address) {
    if (peer.equals("any")) {
      return 0;
    } else if (groups.getOrDefault(peer, List.of(peer)).stream()
        .anyMatch(one -> one.equals(port) || address.toString().equals(virtualIps.get(one)))) {
      return address.bits();
    }
    return subnets.getOrDefault(peer, lists.getOrDefault(peer, List.of(peer))).stream()
        .flatMap(text -> Prefix.parseNetwork(text).stream())
        .filter(subnet -> subnet.contains(address))
        .mapToInt(Prefix::length)
        .max()
        .orElse(-1);
  }
}
