package io.heddle.it.growth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.heddle.compiler.Tenants;
import io.heddle.compiler.TestNetwork;
import io.heddle.model.store.Edit;
import io.heddle.v1.AddressSet;
import io.heddle.v1.Dns;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import io.heddle.v1.Qos;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Two inputs that may multiply, and the rows for any sizes of them.
 *
 * @param rows those beyond the first tenant. Rows that change with a size have a UUID
 */
record Inputs(Input first, Input second, Product product, Rows rows) {
  static final int HOSTS = 2;

  /**
   * @param few the small size
   * @param carried the bytes of work that one more element may cost for each other one
   */
  record Input(String name, int few, long carried) {}

  /** What may grow with the product of both inputs. */
  enum Product {
    NOTHING,
    /** The switches need these flows, but a member keeps their matches once. */
    FLOWS,
    /** A member keeps these flows too, so the budget must count them. */
    MEMORY
  }

  interface Rows {
    List<Operation> of(int first, int second);
  }

  /** The elements are in one row, which a commit carries and its parts compare. */
  private static final long ONE_ROW = 400;

  /** NAT has no conjunctions, so each row lists its set again, of at most 4,096 addresses. */
  private static final long LISTED = 4_000;

  private static final Input ADDRESSES = new Input("addresses", 150, ONE_ROW);

  static final List<Inputs> ALL =
      List.of(
          new Inputs(
              ADDRESSES,
              rows("groups with one blocklist", 5),
              Product.NOTHING,
              (a, b) -> all(set(a), each(b, n -> group(n, 1_003, "ip4.src == $set", "drop")))),
          new Inputs(
              rows("ports of a group", 60),
              rows("security groups", 5),
              Product.NOTHING,
              (a, b) -> all(clients(a), each(b, Inputs::securityGroup))),
          new Inputs(
              ADDRESSES,
              rows("groups that allow all others", 5),
              Product.NOTHING,
              (a, b) -> all(set(a), each(b, n -> group(n, 1_003, "ip4.src != $set", "allow")))),
          new Inputs(
              ADDRESSES,
              rows("ACLs of different priorities", 2),
              Product.FLOWS,
              (a, b) -> all(set(a), each(b, n -> acl("g0", 2_000 + n, "ip4.src == $set", "drop")))),
          new Inputs(
              ADDRESSES,
              rows("QoS rules and policies", 1),
              Product.FLOWS,
              (a, b) -> all(set(a), each(b, n -> List.of(qos(n), policy(n))))),
          new Inputs(
              new Input("exempt addresses", 20, LISTED),
              rows("NAT rows", 1),
              Product.MEMORY,
              (a, b) -> all(set(a), each(b, Inputs::exempting))),
          new Inputs(
              rows("tenants", 3),
              rows("floating IPs of one router", 30),
              Product.NOTHING,
              (a, b) -> all(each(a, Inputs::tenant), each(b, Inputs::floatingIp))),
          new Inputs(
              new Input("VIPs", 30, ONE_ROW),
              rows("switches with their group", 3),
              Product.NOTHING,
              (a, b) ->
                  all(
                      balancer(a),
                      each(b, n -> network(n, row -> row.addLoadBalancerGroup("lbs"))))),
          new Inputs(
              new Input("VIPs", 5, ONE_ROW),
              rows("switches with their load balancer", 2),
              Product.MEMORY,
              (a, b) ->
                  all(balancer(a), each(b, n -> network(n, row -> row.addLoadBalancer("lb"))))),
          new Inputs(
              new Input("VIPs", 5, ONE_ROW),
              rows("routers with their group", 2),
              Product.NOTHING,
              (a, b) -> all(balancer(a), each(b, Inputs::balancingRouter))),
          new Inputs(
              rows("ports of a group", 20),
              rows("its ACLs", 20),
              Product.NOTHING,
              (a, b) ->
                  all(
                      clients(a),
                      each(b, n -> acl("clients", 1_003, "tcp.dst == " + (1 + n), "allow")))),
          new Inputs(
              rows("routes", 30),
              rows("networks of their router", 3),
              Product.NOTHING,
              (a, b) -> all(each(a, Inputs::route), each(b, Inputs::routedNetwork))),
          new Inputs(
              new Input("DNS records", 50, ONE_ROW),
              rows("switches with them", 3),
              Product.NOTHING,
              (a, b) ->
                  all(dns(a), each(b, n -> network(n, row -> row.addDnsRecords("" + id("dns")))))));

  @Override
  public String toString() {
    return first.name() + " and " + second.name();
  }

  private static Input rows(String name, int few) {
    return new Input(name, few, 0);
  }

  private static List<Operation> all(List<Operation> some, List<Operation> more) {
    return Stream.concat(some.stream(), more.stream()).toList();
  }

  private static List<Operation> each(int count, IntFunction<List<Operation>> rows) {
    return IntStream.range(0, count).mapToObj(rows).flatMap(List::stream).toList();
  }

  private static UUID id(String name) {
    return UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
  }

  /** No two are neighbours, so that they share no prefix. */
  private static String address(String network, int number) {
    return network + "." + number / 80 + "." + (1 + number % 80 * 3);
  }

  private static List<Operation> set(int size) {
    var set = AddressSet.newBuilder().setName("set");
    IntStream.range(0, size).forEach(n -> set.addAddresses(address("172.16", n)));
    return List.of(Edit.put(id("set"), set.build()));
  }

  private static LogicalSwitchPort.Builder port(String name, String in, int number) {
    var port = LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch(in);
    return port.addAddresses(Tenants.mac(500, number) + " " + address("10.200", number));
  }

  /** The ports of one group, which no host has. */
  private static List<Operation> clients(int count) {
    return all(
        List.of(
            TestNetwork.logicalSwitch("clients"),
            Edit.put(PortGroup.newBuilder().setName("clients").build())),
        each(
            count,
            n -> List.of(Edit.put(port("c" + n, "clients", n).addPortGroups("clients").build()))));
  }

  private static List<Operation> acl(String group, int priority, String match, String action) {
    var own = "outport == @" + group + " && " + match;
    return List.of(Tenants.rule(group, "to-lport", priority, own, action));
  }

  /** A group with one rule, and one port in a switch of its own. */
  private static List<Operation> group(int n, int priority, String match, String action) {
    var name = "own" + n;
    return all(
        List.of(
            TestNetwork.logicalSwitch(name),
            Edit.put(PortGroup.newBuilder().setName(name).build()),
            Edit.put(port(name, name, 10_000 + n).addPortGroups(name).build()),
            TestNetwork.bind(name, "hv0", 1_000 + n)),
        acl(name, priority, match, action));
  }

  private static List<Operation> securityGroup(int n) {
    var match = "ip4.src == {$clients_ip4, $g0_ip4} && tcp.dst == " + (8_000 + n);
    return group(n, 1_002, match, "allow-related");
  }

  private static Operation qos(int n) {
    var row = Qos.newBuilder().addSwitches("s0").setDirection("from-lport").setPriority(1 + n);
    return Edit.put(row.setMatch("ip4.dst == $set").putAction("dscp", 1).build());
  }

  private static Operation policy(int n) {
    var row = LogicalRouterPolicy.newBuilder().setLogicalRouter("r0").setPriority(1 + n);
    return Edit.put(row.setMatch("ip4.dst == $set").setAction("drop").build());
  }

  private static Nat.Builder nat(int n) {
    var row = Nat.newBuilder().addRouters("r0").setType("dnat_and_snat");
    return row.setExternalIp(address("100.100", n)).setLogicalIp(address("172.20", n));
  }

  private static List<Operation> floatingIp(int n) {
    return List.of(Edit.put(nat(n).build()));
  }

  private static List<Operation> exempting(int n) {
    return List.of(Edit.put(nat(n).setExemptedExtIps("set").build()));
  }

  private static List<Operation> tenant(int n) {
    return Tenants.tenant(1 + n, false, "hv" + n % HOSTS);
  }

  private static List<Operation> balancer(int vips) {
    var row = LoadBalancer.newBuilder().setName("lb");
    IntStream.range(0, vips)
        .forEach(n -> row.putVips(address("172.17", n) + ":80", address("10.201", n) + ":80"));
    return List.of(
        Edit.put(id("lb"), row.build()),
        Edit.put(LoadBalancerGroup.newBuilder().setName("lbs").addLoadBalancer("lb").build()));
  }

  /** A gateway router, as each node of Kubernetes has one. */
  private static List<Operation> balancingRouter(int n) {
    var router = LogicalRouter.newBuilder().setName("gr" + n).addLoadBalancerGroup("lbs");
    var port = LogicalRouterPort.newBuilder().setName("out" + n).setLogicalRouter("gr" + n);
    port.setMac(Tenants.mac(502, n)).addNetworks(address("10.204", n) + "/16");
    return List.of(Edit.put(router.putOptions("chassis", "hv0").build()), Edit.put(port.build()));
  }

  private static List<Operation> dns(int records) {
    var row = Dns.newBuilder();
    IntStream.range(0, records).forEach(n -> row.putRecords("vm" + n, address("10.202", n)));
    return List.of(Edit.put(id("dns"), row.build()));
  }

  /** A switch with one port on a host. */
  private static List<Operation> network(int n, UnaryOperator<LogicalSwitch.Builder> settings) {
    var name = "net" + n;
    return List.of(
        Edit.put(settings.apply(LogicalSwitch.newBuilder().setName(name)).build()),
        Edit.put(port("vm" + n, name, n).build()),
        TestNetwork.bind("vm" + n, "hv0", 1_000 + n));
  }

  private static List<Operation> routedNetwork(int n) {
    var gateway = LogicalRouterPort.newBuilder().setName("to" + n).setLogicalRouter("r0");
    gateway.setMac(Tenants.mac(501, n)).addNetworks("10.203." + n + ".1/24");
    var link = LogicalSwitchPort.newBuilder().setName("link" + n).setLogicalSwitch("net" + n);
    link.setType("router").addAddresses("router").putOptions("router-port", "to" + n);
    return all(network(n, row -> row), List.of(Edit.put(gateway.build()), Edit.put(link.build())));
  }

  private static List<Operation> route(int n) {
    var row = StaticRoute.newBuilder().setLogicalRouter("r0").setNexthop(Tenants.inside(0, 10));
    return List.of(Edit.put(row.setIpPrefix(address("172.18", n) + "/32").build()));
  }
}
