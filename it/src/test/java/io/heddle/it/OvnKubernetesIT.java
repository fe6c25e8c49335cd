package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.v1.LogicalSwitchPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rows that ovn-kubernetes wrote for a cluster of three nodes, with packets between its pods, its
 * services and a host outside. {@code it/ovn-kubernetes/README.md} describes the cluster.
 */
class OvnKubernetesIT extends LabTest {
  private static final Path RECORDING = Path.of("src/test/resources/ovn-kubernetes");
  private static final List<String> STEPS =
      List.of("1-nodes", "2-pods", "3-services", "4-policies", "5-egress");

  private static final String ANSWERS = RECORDING.resolve("answers.py").toAbsolutePath().toString();

  private static final String STATUS =
      Path.of("../distribution/src/main/assembly/bin/heddle-connection-status")
          .toAbsolutePath()
          .toString();

  /** The port of all programs that answer. */
  private static final int PORT = 8080;

  /** Enough connections for both back ends to get some, except in one of 500,000 cases. */
  private static final int MANY = 20;

  private static final Set<String> WEB = Set.of("web1", "web2");
  private static final Set<String> SILENCE = Set.of("silent");

  @TempDir Path folder;
  private final Map<String, Pod> pods = new HashMap<>();
  private Vm outside;

  /** A pod or the host outside, with an address for each IP version. */
  private record Pod(Vm vm, List<String> addresses) {}

  @TestFactory
  Stream<DynamicTest> packets() throws IOException {
    connectBridges();
    RecordedRows.replay(
        controller.ports().northbound(),
        STEPS.stream().map(step -> RECORDING.resolve(step + ".json")).toList());
    startPods();
    return Stream.of(
        check("pods of one node", () -> both("client", "web1", "web1 client")),
        check("pods of two nodes", () -> both("client", "web2", "web2 client")),
        check("cluster IP", () -> service(1, "client", Set.of("web1 client", "web2 client"))),
        check("cluster IP over UDP", this::datagrams),
        check("service of the pod itself", this::itself),
        check("session affinity", this::affinity),
        check("service without pods", () -> service(9, "client", Set.of("refused"))),
        check("port of a node", this::nodePort),
        check("port of a node for its own pods", this::localNodePort),
        check("address of a load balancer", () -> reachable("192.0.2.80", "2001:db8:2::80")),
        check("external IP", () -> reachable("198.51.100.80", "2001:db8:100::80")),
        check("policy for pods of a namespace", this::ingressPolicy),
        check("policy for addresses", this::egressPolicy),
        check("gateway of the node", this::gateway),
        check("egress IP", () -> leaves("shop", "172.18.0.1", "172.18.0.100")),
        check("egress firewall", this::egressFirewall),
        check("readiness of a node", this::readiness),
        check("no problems", () -> assertEquals(List.of(), northbound.problems())),
        check("transit switch", this::transitSwitch));
  }

  /**
   * With interconnect and a single zone, the cluster's router also has a port for each node in one
   * more switch. The pods still reach each other, and these rows cause no problem.
   */
  private void transitSwitch() throws IOException {
    RecordedRows.replay(
        controller.ports().northbound(), List.of(RECORDING.resolve("6-transit-switch.json")));
    northbound.awaitInstalled();
    both("client", "web2", "web2 client");
    for (var name : List.of("interconn-ts", "rtots")) {
      assertTrue(northbound.problems().stream().noneMatch(p -> p.toString().contains(name)), name);
    }
  }

  /** The program that answers ovnkube-node in the place of ovn-controller. */
  private void readiness() throws IOException {
    hv1.run("sh", "-c", STATUS + " " + folder + " >/dev/null 2>&1 &");
    var file = folder.resolve("ovn-controller.pid");
    Northbound.await("the program", Duration.ofSeconds(30), () -> Files.exists(file));
    var pid = Files.readString(file).strip();
    var socket = folder.resolve("ovn-controller." + pid + ".ctl").toString();
    try {
      assertEquals("connected", hv1.appctl("-t", socket, "connection-status").strip());
    } finally {
      hv1.run("kill", pid);
    }
  }

  private void datagrams() {
    assertEquals(WEB, answering(connect("ask-udp", "client", "10.96.0.8", 80)));
    assertEquals(WEB, answering(connect("ask-udp", "client", "fd00:10:96::8", 80)));
  }

  /**
   * The first connections may go to different pods, until the host has checked its cached flows.
   */
  private void affinity() {
    ask("client", "10.96.0.3", 80);
    hv1.appctl("revalidator/wait");
    assertEquals(1, ask("client", "10.96.0.3", 80).size());
  }

  /** The pod sees an address of ovn-kubernetes, not its own. */
  private void itself() {
    assertEquals(Set.of("web1 169.254.0.5"), ask("web1", "10.96.0.2", 80));
    assertEquals(Set.of("web1 fd69::5"), ask("web1", "fd00:10:96::2", 80));
  }

  private void nodePort() {
    assertEquals(WEB, answering(ask("outside", "172.18.0.13", 30080)));
    assertEquals(WEB, answering(ask("outside", "fd00:172:18::13", 30080)));
  }

  /** These pods see the address of the client. */
  private void localNodePort() {
    assertEquals(Set.of("web1 172.18.0.1"), ask("outside", "172.18.0.11", 30081));
    assertEquals(Set.of("web2 172.18.0.1"), ask("outside", "172.18.0.12", 30081));
    assertEquals(Set.of("refused"), ask("outside", "172.18.0.13", 30081));
  }

  /** A service with these addresses is reachable from outside through any node. */
  private void reachable(String ipv4, String ipv6) {
    outside.run("ip", "route", "add", ipv4, "via", "172.18.0.13");
    outside.run("ip", "route", "add", ipv6, "via", "fd00:172:18::13");
    assertEquals(WEB, answering(ask("outside", ipv4, 80)));
    assertEquals(WEB, answering(ask("outside", ipv6, 80)));
  }

  private void gateway() {
    leaves("client", "172.18.0.1", "172.18.0.11");
    leaves("client", "fd00:172:18::1", "fd00:172:18::11");
  }

  private void egressFirewall() {
    assertEquals(Set.of("outside"), answering(ask("client", "172.18.0.67", PORT)));
    assertEquals(SILENCE, ask("shop", "172.18.0.67", PORT));
  }

  private void ingressPolicy() {
    both("client", "shop", "shop client");
    assertEquals(SILENCE, ask("web1", pods.get("shop").addresses().get(0), PORT));
    assertEquals(SILENCE, ask("guest", pods.get("shop").addresses().get(1), PORT));
  }

  private void egressPolicy() {
    assertEquals(Set.of("outside"), answering(ask("guest", "172.18.0.1", PORT)));
    assertEquals(SILENCE, ask("guest", "172.18.0.66", PORT));
    assertEquals(SILENCE, ask("guest", pods.get("web1").addresses().get(1), PORT));
  }

  private void leaves(String pod, String to, String as) {
    assertEquals(Set.of("outside " + as), ask(pod, to, PORT));
  }

  /** Connects to both addresses of a service. */
  private void service(int number, String from, Set<String> expected) {
    for (int version = 0; version < 2; version++) {
      var address = (version == 0 ? "10.96.0." : "fd00:10:96::") + number;
      int sender = version;
      assertEquals(
          expected.stream().map(answer -> resolved(answer, sender)).collect(Collectors.toSet()),
          ask(from, address, 80),
          address);
    }
  }

  /** The names before the addresses. */
  private static Set<String> answering(Set<String> answers) {
    return answers.stream().map(a -> a.split(" ", -1)[0]).collect(Collectors.toSet());
  }

  private static DynamicTest check(String name, Executable steps) {
    return dynamicTest(name, steps);
  }

  /** Connects the bridges br-ex of all hosts, each with the next one. */
  private void connectBridges() {
    var hosts = List.of(hv1, hv2, hv3);
    for (var host : hosts) {
      host.vsctl("add-br", "br-ex", "--", "set", "Bridge", "br-ex", "datapath_type=netdev");
      host.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-bridge-mappings=physnet:br-ex");
    }
    for (int i = 1; i < hosts.size(); i++) {
      connect(hosts.get(i - 1), hosts.get(i));
    }
  }

  private static void connect(Host one, Host other) {
    one.wire(other);
    one.vsctl("add-port", "br-ex", "to-" + other.name());
    other.vsctl("add-port", "br-ex", "to-" + one.name());
  }

  @AfterEach
  void disconnectBridges() {
    for (var host : List.of(hv1, hv2, hv3)) {
      host.vsctl("remove", "Open_vSwitch", ".", "external_ids", "ovn-bridge-mappings");
      host.vsctl("--if-exists", "del-br", "br-ex");
    }
    hv2.run("ip", "link", "delete", "to-hv1");
    hv2.run("ip", "link", "delete", "to-hv3");
  }

  /** Creates the pods with the addresses that ovn-kubernetes gave them, and a host outside. */
  private void startPods() {
    var ports = new ArrayList<String>();
    for (var port : northbound.rows(LogicalSwitchPort.class)) {
      if (port.getExternalIdsMap().containsKey("pod")) {
        var words = port.getAddresses(0).split(" ", -1);
        var name = port.getName().substring(port.getName().indexOf('_') + 1);
        var node = port.getOptionsOrThrow("requested-chassis");
        var host = Stream.of(hv1, hv2, hv3).filter(h -> h.name().equals(node)).findAny();
        var addresses = List.of(words[1], words[2]);
        var vm =
            lab.vm(
                name,
                host.orElseThrow(),
                port.getName(),
                words[0],
                addresses.get(0) + "/24," + addresses.get(1) + "/64",
                "--gateway",
                addresses.get(0).replaceFirst("\\d+$", "1"),
                "--gateway",
                addresses.get(1).replaceFirst("[^:]+$", "1"));
        // As the CNI plugin does.
        var version = "external_ids:iface-id-ver=" + port.getOptionsOrThrow("iface-id-ver");
        host.orElseThrow().vsctl("set", "Interface", "tap-" + name, version);
        serve(name, vm, addresses);
        ports.add(port.getName());
      }
    }
    startOutside();
    northbound.awaitUp(ports.toArray(String[]::new));
    northbound.awaitInstalled();
  }

  private void startOutside() {
    outside =
        lab.vm(
            "outside",
            hv2,
            "outside",
            "02:00:00:00:00:09",
            "172.18.0.1/16,172.18.0.9/16,172.18.0.66/16,172.18.0.67/16,"
                + "fd00:172:18::1/64,fd00:172:18::9/64,fd00:172:18::66/64,fd00:172:18::67/64");
    hv2.vsctl("del-port", "tap-outside", "--", "add-port", "br-ex", "tap-outside");
    serve("outside", outside, List.of("172.18.0.1", "fd00:172:18::1"));
  }

  private void serve(String name, Vm vm, List<String> addresses) {
    var command = "/usr/bin/python3 " + ANSWERS + " serve " + name + " >/dev/null 2>&1";
    vm.run("sh", "-c", command);
    pods.put(name, new Pod(vm, addresses));
  }

  /** Connects from one pod to both addresses of another. */
  private void both(String from, String to, String expected) {
    for (int version = 0; version < 2; version++) {
      var address = pods.get(to).addresses().get(version);
      assertEquals(Set.of(resolved(expected, version)), ask(from, address, PORT), address);
    }
  }

  /** An answer in which a pod stands for its address. */
  private String resolved(String answer, int version) {
    var words = answer.split(" ", -1);
    return words.length < 2 ? answer : words[0] + " " + pods.get(words[1]).addresses().get(version);
  }

  /** Connects some times and returns the different answers. */
  private Set<String> ask(String from, String address, int port) {
    return connect("ask", from, address, port);
  }

  private Set<String> connect(String command, String from, String address, int port) {
    var times = port == PORT ? "1" : "" + MANY;
    var words = List.of("/usr/bin/python3", ANSWERS, command, address, "" + port, times);
    var output = pods.get(from).vm().run(words.toArray(String[]::new));
    return output.lines().collect(Collectors.toSet());
  }
}
