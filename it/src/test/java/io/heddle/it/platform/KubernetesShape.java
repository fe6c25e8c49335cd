package io.heddle.it.platform;

import static io.heddle.it.platform.Cloud.PROVIDER;

import io.heddle.it.platform.Cloud.Guest;
import io.heddle.it.platform.Cloud.Net;
import io.heddle.it.platform.Sketch.End;
import java.util.ArrayList;
import java.util.List;

/**
 * A cluster of ovn-kubernetes with shared gateways. Each node has a switch for its pods, and a
 * gateway router with its own external switch. It has a service and a network policy. Its NAT rows
 * lack the port range of the real ones, with which switches choose source ports at random.
 */
final class KubernetesShape {
  private static final String CLUSTER = "kc";
  private static final Net JOIN = new Net("100.88.0.", "fd98::");
  private static final Net SERVICES = new Net("10.97.0.", "fd00:10:97::");

  /** Gateway routers of user-defined networks have this address on all nodes. */
  private static final String MASQUERADE = " networks=169.254.0.11/17 networks=fd69::b/112";

  private static final String SERVICE_OPTIONS =
      "protocol=tcp options.neighbor_responder=none options.reject=true options.skip_snat=false"
          + " \"options.hairpin_snat_ip=169.254.0.5 fd69::5\"";

  private record Node(String router, int outer, int join, Guest pod) {
    End behindSnat(boolean six) {
      return End.of(pod, six).as(PROVIDER.ip(six, outer));
    }
  }

  private final Sketch sketch;
  private final boolean masquerades;
  private final List<Node> nodes = new ArrayList<>();

  KubernetesShape(Sketch sketch) {
    this.sketch = sketch;
    this.masquerades = sketch.chance(50);
  }

  void draw() {
    sketch.add("row LogicalRouter name=%s options.always_learn_from_arp_request=false", CLUSTER);
    sketch.add("row LogicalSwitch name=join");
    sketch.attach(CLUSTER, "join", sketch.mac(), Sketch.networks(JOIN, 1), "addresses=router");
    for (boolean six : Sketch.VERSIONS) {
      for (var to : List.of(pods(six), JOIN.prefix(six))) {
        sketch.add(
            "row LogicalRouterPolicy logical_router=%1$s priority=102 action=allow \"match=%2$s.src == %3$s && %2$s.dst == %4$s\"",
            CLUSTER, six ? "ip6" : "ip4", pods(six), to);
      }
    }
    sketch.some(Cloud.HOSTS, 3).forEach(this::node);
    services();
    var rule = policy();
    paths();
    sketch.step("ovn-kubernetes builds three nodes", path -> false);

    sketch.add("set Acl name=%s \"match=%s\"", rule, ingress("{443, 8080, 8081}"));
    paths();
    sketch.step("A network policy gets another port", path -> true);
  }

  private void paths() {
    var client = nodes.getFirst();
    var server = nodes.getLast().pod();
    for (boolean six : Sketch.VERSIONS) {
      var node = sketch.any(nodes);
      var pod = End.of(client.pod(), six);
      sketch.path(pod, End.of(server, six));
      sketch.path(node.behindSnat(six), End.outside(six));
      sketch.service(pod, End.of(server, six).as(SERVICES.ip(six, 1)));
      sketch.service(
          End.outside(six).as(JOIN.ip(six, node.join())),
          End.of(server, six).as(PROVIDER.ip(six, node.outer())));
    }
    boolean six = sketch.chance(40);
    sketch.closed(End.of(client.pod(), six), End.of(server, six));
  }

  private static String pods(boolean six) {
    return six ? "fd00:10:244::/48" : "10.244.0.0/16";
  }

  private void node(String host) {
    int number = nodes.size() + 1;
    var net = new Net("10.244." + number + ".", "fd00:10:244:" + number + "::");
    var name = "k" + host;
    sketch.add("row LogicalSwitch name=%s", name);
    var port =
        sketch.attach(
            CLUSTER,
            name,
            sketch.mac(),
            Sketch.networks(net, 1) + " options.gateway_mtu=1400",
            "addresses=router \"options.arp_proxy=0a:58:a9:fe:01:01 169.254.1.1 fe80::1 %s %s\""
                .formatted(pods(false), pods(true)));
    sketch.add(
        "row GatewayChassis name=%s router_ports=%s chassis_name=%s priority=1", port, port, host);
    var pod = sketch.guest("pod" + host, net, 3, host);
    sketch.add(
        "row LogicalSwitchPort name=%1$s logical_switch=%2$s \"addresses=%3$s\" \"port_security=%3$s\" options.requested-chassis=%4$s",
        pod.name(), name, Sketch.addresses(pod), host);
    var node = new Node("GR_" + host, sketch.external(), number + 1, pod);
    nodes.add(node);
    gatewayRouter(node);
  }

  private void gatewayRouter(Node node) {
    var name = node.router();
    sketch.add(
        "row LogicalRouter name=%s options.chassis=%s options.always_learn_from_arp_request=false options.dynamic_neigh_routers=true options.lb_force_snat_ip=router_ip options.mac_binding_age_threshold=300",
        name, node.pod().host());
    var inner = Sketch.networks(JOIN, node.join()) + " options.gateway_mtu=1400";
    sketch.attach(name, "join", sketch.mac(), inner, "addresses=router");
    var mac = sketch.mac();
    var out =
        sketch.attach(
            name,
            sketch.externalSwitch(name),
            mac,
            Sketch.networks(PROVIDER, node.outer()) + (masquerades ? MASQUERADE : ""),
            "addresses="
                + mac
                + " options.nat-addresses=router options.exclude-lb-vips-from-garp=true");
    for (boolean six : Sketch.VERSIONS) {
      var join = JOIN.ip(six, node.join());
      sketch.route(
          name, Sketch.everything(six), PROVIDER.ip(six, Cloud.UPSTREAM), " output_port=" + out);
      sketch.route(name, pods(six), JOIN.ip(six, 1), "");
      sketch.route(CLUSTER, node.pod().net().prefix(six), join, " policy=src-ip");
      sketch.route(CLUSTER, join, join, "");
      for (var logical : List.of(pods(six), join)) {
        sketch.nat(
            name, "snat", PROVIDER.ip(six, node.outer()), logical, " options.stateless=false");
      }
    }
  }

  /** The last pod is the backend of a cluster IP, and of a port of each node. */
  private void services() {
    sketch.add("row LoadBalancer name=kcluster %s%s", SERVICE_OPTIONS, vips(SERVICES, 1));
    sketch.add("row LoadBalancerGroup name=kcluster load_balancer=kcluster");
    for (var node : nodes) {
      var name = node.router();
      sketch.add(
          "row LoadBalancer name=%s %s%s", name, SERVICE_OPTIONS, vips(PROVIDER, node.outer()));
      sketch.add("set LogicalRouter %s load_balancer=%s load_balancer_group=kcluster", name, name);
      sketch.add("set LogicalSwitch k%s load_balancer_group=kcluster", node.pod().host());
    }
  }

  private String vips(Net net, int number) {
    var text = new StringBuilder();
    for (boolean six : Sketch.VERSIONS) {
      text.append(" vips.").append(Sketch.endpoint(net.ip(six, number), 80));
      text.append('=').append(Sketch.endpoint(nodes.getLast().pod().ip(six), Cloud.BACKEND));
    }
    return text.toString();
  }

  /** Isolates the backend, and returns the name of the ACL that opens its port. */
  private String policy() {
    sketch.add("row PortGroup name=kpolicy");
    sketch.add("set LogicalSwitchPort %s port_groups=kpolicy", nodes.getLast().pod().name());
    var in = "port_groups=kpolicy tier=2 direction=to-lport priority=";
    sketch.acl(in + "1000 action=drop", "outport == @kpolicy");
    sketch.acl(in + "1001 action=allow", "outport == @kpolicy && (arp || nd)");
    for (var node : nodes) {
      for (var direction : List.of("to-lport", "from-lport options.apply-after-lb=true")) {
        sketch.acl(
            "switches=k%s tier=2 priority=1001 action=allow-related direction=%s"
                .formatted(node.pod().host(), direction),
            "ip4.src == 169.254.0.5 || ip6.src == fd69::5");
      }
    }
    return sketch.acl(in + "1001 action=allow-related", ingress("{8080, 8081}"));
  }

  private static String ingress(String ports) {
    return "outport == @kpolicy && (tcp.dst == %1$s || udp.dst == %1$s)".formatted(ports);
  }
}
