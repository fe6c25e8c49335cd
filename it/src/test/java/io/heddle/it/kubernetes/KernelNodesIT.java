package io.heddle.it.kubernetes;

import static io.heddle.kubernetes.Manifests.object;
import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.service;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.heddle.it.LabMember;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.Northbound;
import io.heddle.it.lab.Command;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import io.heddle.kubernetes.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * The paths through two nodes of Kubernetes on the datapath of a real Linux kernel, with the
 * watcher's rows and heddle-cni. There, Linux and Open vSwitch share one conntrack.
 */
@EnabledIf(value = "io.heddle.model.Depth#isComplete", disabledReason = "make kernel")
class KernelNodesIT {
  /**
   * Each path is tried with TCP and UDP, over IPv4 and IPv6. The pods "client" and "web1" are on
   * n1, and "web2" is on n2. The columns: client, destination, port, the server that replies, and
   * the client's address there.
   */
  private static final String PATHS =
      """
      n1      web1     8080  web1    n1-heddle0
      n1      web2     8080  web2    n1-heddle0
      client  web2     8080  web2    client
      client  outside  8080  outside n1-outside
      client  n1       8080  n1      client
      client  n2       8080  n2      n1
      client  near     80    web1    client
      client  far      80    web2    client
      client  own-host 80    n1      client
      client  far-host 80    n2      n1
      n1      near     80    web1    n1-own
      n1      far      80    web2    n1-own
      n1      own-host 80    n1      n1-own
      n1      far-host 80    n2      n1
      outside n1       30001 web1    n1-clients
      outside n1       30002 web2    n1-clients
      outside n1       30003 web1    outside
      outside n1       30004 n1      outside
      outside n1       30005 n2      n1
      outside external 80    web2    n1-clients
      client  n1       30002 web2    client
      client  n2       30001 web1    client
      n1      n1       30002 web2    n1-own
      outside n1       8000  web1    outside
      client  n1       8000  web1    client
      web1    n1       8000  web1    hairpin
      n1      n1       8000  web1    n1-own
      client  unserved 80    refused
      n1      unserved 80    refused
      """;

  private static final String PORTS =
      "ports: [{name: t, port: %1$d%2$s}, {name: u, protocol: UDP, port: %1$d%2$s}]";

  /** The IPv4 and the IPv6 address of each name in the paths. */
  private final Map<String, List<String>> addresses =
      new HashMap<>(
          Map.of(
              "n1", List.of("198.51.100.1", "2001:db8:51::1"),
              "n2", List.of("198.51.100.2", "2001:db8:51::2"),
              "n1-heddle0", List.of("10.244.1.2", "fd00:0:0:1::2"),
              "n1-own", List.of("10.244.1.3", "fd00:0:0:1::3"),
              "n1-clients", List.of("10.244.1.4", "fd00:0:0:1::4"),
              "hairpin", List.of("169.254.97.1", "fd68:6564:646c::1"),
              "n1-outside", List.of("203.0.113.1", "2001:db8:113::1"),
              "outside", List.of("203.0.113.9", "2001:db8:113::9"),
              "external", List.of("192.0.2.99", "2001:db8:2::99"),
              "unserved", List.of("10.96.9.9", "fd00:96::99")));

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  @TempDir Path folder;
  private Lab lab;
  private TestCluster cluster;
  private KernelNode n1;
  private KernelNode n2;
  private Vm outside;

  @TestFactory
  Stream<DynamicTest> paths() throws Exception {
    var ports = Ports.free();
    lab = part(Lab.up(ports.ovsdb()));
    var booted = CompletableFuture.runAsync(() -> boot(ports.ovsdb()));
    var controller = part(new LabMember(folder.resolve("data"), ports));
    var northbound = part(new Northbound(ports.grpc()));
    cluster = part(new TestCluster(controller.store()));
    cluster.apply(withIpv6Addresses(twoNodes()));
    booted.join();
    awaitNodes();
    startPods();
    addServices();
    northbound.install();
    connectOutside();

    var tests = new ArrayList<DynamicTest>();
    for (var path : PATHS.lines().toList()) {
      var words = Splitter.on(' ').omitEmptyStrings().splitToList(path);
      for (var protocol : List.of("tcp", "udp")) {
        var name = String.join(" ", words) + ", " + protocol;
        tests.add(dynamicTest(name + ", IPv4", () -> check(words, protocol, 0)));
        tests.add(dynamicTest(name + ", IPv6", () -> check(words, protocol, 1)));
      }
    }
    tests.add(dynamicTest("no problems", () -> assertEquals(List.of(), northbound.problems())));
    return tests.stream();
  }

  @AfterEach
  void stop() throws Exception {
    for (var part : parts) {
      part.close();
    }
  }

  private static String withIpv6Addresses(String nodes) {
    return nodes.replaceAll(
        "address: 198\\.51\\.100\\.(\\d)}", "$0, {type: InternalIP, address: '2001:db8:51::$1'}");
  }

  private <T extends AutoCloseable> T part(T part) {
    parts.push(part);
    return part;
  }

  private void boot(int ovsdbPort) {
    var archive = folder.resolve("node.tar");
    Command.run(
        List.of(lab.program("node/pack"), archive.toString()), Map.of(), Duration.ofMinutes(10));
    var second = CompletableFuture.supplyAsync(() -> KernelNode.start(lab, 2, archive, ovsdbPort));
    n1 = KernelNode.start(lab, 1, archive, ovsdbPort);
    n2 = second.join();
  }

  private void awaitNodes() {
    for (var node : List.of(n1, n2)) {
      node.awaitReady();
      // The default is the kernel's datapath.
      assertEquals("\"\"", node.sh("ovs-vsctl get Bridge br-int datapath_type").strip());
      servers("probe", node.host().name()).forEach(node::sh);
    }
  }

  /** The policy admits everything, but has the switches track connections. */
  private void startPods() {
    var hostPorts =
        "{containerPort: 8080, hostPort: 8000}, {containerPort: 8080, hostPort: 8000, protocol: UDP}";
    cluster.apply(
        pod("shop/client", "n1", "")
            + pod("shop/web1", "n1", "", hostPorts)
            + pod("shop/web2", "n2", "")
            + policy("shop/all", "podSelector: {}, ingress: [{}], egress: [{}]"));
    for (var pod : List.of("client", "web1", "web2")) {
      var node = pod.equals("web2") ? n2 : n1;
      addresses.put(pod, cluster.addresses("shop/" + pod));
      var result = node.cni("ADD", pod);
      addresses.get(pod).forEach(address -> assertTrue(result.contains(address + "/"), result));
      servers("probe", pod).forEach(command -> node.inPod(pod, command));
    }
  }

  private void addServices() {
    var local = "externalTrafficPolicy: Local, ";
    addService("near", 1, "", "web1");
    addService("far", 2, "externalIPs: " + list(addresses.get("external")) + ", ", "web2");
    addService("local", 3, local, "web1", "web2");
    addService("own-host", 4, local, "n1");
    addService("far-host", 5, "", "n2");
  }

  /** The name of each back end ends with the number of its node. */
  private void addService(String name, int number, String more, String... backends) {
    addresses.put(name, List.of("10.96.1." + number, "fd00:96::" + number));
    var objects = new StringBuilder();
    objects.append(
        service(
            "shop/" + name,
            "type: NodePort, clusterIPs: %s, %s%s"
                .formatted(
                    list(addresses.get(name)),
                    more,
                    PORTS.formatted(80, ", nodePort: " + (30_000 + number)))));
    for (int version : List.of(0, 1)) {
      var endpoints =
          Stream.of(backends)
              .map(
                  backend ->
                      "{addresses: ['%s'], nodeName: n%s}"
                          .formatted(
                              addresses.get(backend).get(version),
                              backend.substring(backend.length() - 1)))
              .toList();
      objects.append(
          object(
              "EndpointSlice",
              "shop/" + name + version,
              "kubernetes.io/service-name: " + name,
              PORTS.formatted(8080, "") + ", endpoints: " + endpoints));
    }
    cluster.apply(objects.toString());
  }

  private void connectOutside() {
    outside = lab.outside("outside");
    lab.wire("n1", outside);
    var cable =
        """
        echo 0 >/proc/sys/net/ipv6/conf/%1$s/accept_dad;
        echo 0 >/proc/sys/net/ipv6/conf/%1$s/disable_ipv6;
        ip address add 203.0.113.%2$d/24 dev %1$s; ip route add default via 203.0.113.%3$d;
        ip address add 2001:db8:113::%2$d/64 dev %1$s nodad; ip route add default via 2001:db8:113::%3$d
        """;
    n1.sh(cable.formatted("to-outside", 1, 9));
    outside.run("sh", "-ec", cable.formatted("to-n1", 9, 1));
    servers(lab.program("node/probe"), "outside").forEach(line -> outside.run("sh", "-c", line));
  }

  private Stream<String> servers(String probe, String name) {
    return Stream.of(0, 1)
        .map(version -> "%s serve %s '%s'".formatted(probe, name, address(name, version)));
  }

  private void check(List<String> path, String protocol, int version) {
    var arguments =
        " ask %s '%s:%s'".formatted(protocol, address(path.get(1), version), path.get(2));
    var reply =
        switch (path.get(0)) {
          case "outside" -> outside.run("sh", "-c", lab.program("node/probe") + arguments);
          case "n1" -> n1.sh("probe" + arguments);
          default -> n1.inPod(path.get(0), "probe" + arguments);
        };
    var words = Splitter.on(' ').omitEmptyStrings().trimResults().splitToList(reply);
    if (path.get(3).equals("refused")) {
      assertTrue(reply.contains("Connection refused"), reply);
    } else {
      assertEquals(path.get(3), words.get(0), reply);
      assertEquals(
          InetAddresses.forUriString(address(path.get(4), version)),
          InetAddresses.forUriString(words.get(1)));
      assertEquals(protocol.equals("tcp") ? "50000" : "0", words.get(2), "the returned bytes");
    }
  }

  /** Returns an address of a name, with brackets if it is an IPv6 address. */
  private String address(String name, int version) {
    var address = addresses.get(name).get(version);
    return version == 0 ? address : "[" + address + "]";
  }

  private static String list(List<String> texts) {
    return texts.stream().collect(Collectors.joining("', '", "['", "']"));
  }
}
