package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Datagram.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Generates pods whose services come and go, behind a router with two next hops. It shares only the
 * hosts with a {@link Trial}, whose services and routes never have a choice.
 */
final class RandomCluster {
  /** Two upstream routers that do the same. */
  static final List<String> UPSTREAM_MACS = List.of("0a:00:00:08:ff:01", "0a:00:00:08:ff:02");

  private static final Subnet PODS = new Subnet("10.8.1.", "fd00:81::");
  private static final Subnet JOIN = new Subnet("100.68.0.", "fd68::");
  private static final Subnet PROVIDER = new Subnet("198.51.108.", "2001:db8:108::");
  private static final Subnet FAR = new Subnet("198.18.8.", "2001:db8:fa8::");
  private static final Subnet SERVICES = new Subnet("172.28.0.", "fd28::");

  private static final int WEB = 1;
  private static final int DATABASE = 2;
  private static final int REMOTE = 3;
  private static final int ANY_PORT = 4;

  private static final int SERVICE_PORT = 80;
  private static final int WEB_PORT = 8081;
  private static final int DATABASE_PORT = 5432;
  private static final int REMOTE_PORT = 7000;

  private final Draft draft;
  private final boolean choices;
  private final Family family;
  private final List<Machine> pods = new ArrayList<>();
  private int port = 30_000;
  private boolean database;

  /**
   * @param choices whether it matters which back end and which next hop a switch chooses
   */
  RandomCluster(Draft draft, boolean choices) {
    this.draft = draft;
    this.choices = choices;
    this.family = draft.family();
    this.database = draft.chance(60);
    addPods();
    addProvider();
    boolean gatewayRouters = choices && draft.chance(40);
    addNextHops(gatewayRouters ? addGatewayRouters() : addGatewayPort());
    addServices(!gatewayRouters && draft.chance(40));
  }

  private void addPods() {
    draft.add("switch ks");
    draft.add("switch kother");
    for (int i = 1; i <= 3; i++) {
      var pod = Machine.in(PODS, 10 + i, "k" + i, "k" + i, mac());
      pod.route(Subnet.everything(family), PODS.address(family, 1));
      draft.add(
          "port k%d on ks at %s addresses \"%s %s\"",
          i, draft.any(Draft.HOSTS), pod.mac(), pod.address(family));
      pods.add(pod);
    }
    draft.machines.addAll(pods);
    draft.add("port k9 on kother at %s addresses \"%s\"", draft.any(Draft.HOSTS), mac());
    draft.add("row LogicalRouter name=kr");
    attach("kr", "ks", PODS, 1);
    if (draft.chance(75)) {
      draft.add("row Acl switches=ks direction=to-lport priority=1 action=allow-related match=tcp");
    }
  }

  private void addProvider() {
    draft.add("switch kpub");
    draft.add(
        "row LogicalSwitchPort name=ln-kpub logical_switch=kpub type=localnet addresses=unknown options.network_name=kpub");
    Draft.HOSTS.forEach(host -> draft.add("bind ln-kpub at %s", host));
    for (int i = 0; i < (choices ? 2 : 1); i++) {
      var router = Machine.in(PROVIDER, 251 + i, "kx" + i, "ln-kpub", UPSTREAM_MACS.get(i));
      router.addresses().addAll(List.of(FAR.address(family, 9), FAR.address(family, 10)));
      router.route(PODS.network(family), PROVIDER.address(family, 1));
      draft.machines.add(router);
    }
  }

  /** Returns the next hops: two routers that translate sources. */
  private List<String> addGatewayRouters() {
    draft.add("switch kjoin");
    attach("kr", "kjoin", JOIN, 9);
    for (int i = 1; i <= 2; i++) {
      var name = "kg" + i;
      draft.add("row LogicalRouter name=%s options.chassis=%s", name, draft.any(Draft.HOSTS));
      attach(name, "kjoin", JOIN, i);
      attach(name, "kpub", PROVIDER, i);
      route(name, Subnet.everything(family), upstream(name, 0));
      route(name, PODS.network(family), JOIN.address(family, 9));
      translate(name, i);
    }
    return List.of(JOIN.address(family, 1), JOIN.address(family, 2));
  }

  /** Returns the next hops: two upstream routers. */
  private List<String> addGatewayPort() {
    attach("kr", "kpub", PROVIDER, 1);
    draft.add(
        "row GatewayChassis name=kr router_ports=kr-kpub chassis_name=%s priority=1",
        draft.any(Draft.HOSTS));
    if (draft.chance(60)) {
      translate("kr", 1);
    }
    return List.of(upstream("kr", 0), upstream("kr", 1));
  }

  private void addNextHops(List<String> hops) {
    route("kr", Subnet.everything(family), hops.get(0));
    if (draft.chance(65)) {
      route("kr", Subnet.everything(family), hops.get(1));
    } else {
      draft.add(
          "row LogicalRouterPolicy logical_router=kr priority=1 action=reroute nexthops=%s nexthops=%s \"match=%s.dst == %s\"",
          hops.get(0), hops.get(1), Subnet.ip(family), FAR.network(family));
    }
  }

  private void addServices(boolean atRouter) {
    var remote = endpoint(FAR.address(family, 9), REMOTE_PORT);
    var both = remote + "," + endpoint(FAR.address(family, 10), REMOTE_PORT);
    draft.add("row LoadBalancer name=kremote %s", service(REMOTE, choices ? both : remote));
    draft.add("row LoadBalancer name=kweb %s", service(WEB, atPod(WEB_PORT)));
    draft.add("row LoadBalancer name=kdb %s", database());
    draft.add("row LoadBalancer name=kany");
    draft.balance(atRouter ? "LogicalRouter kr" : "LogicalSwitch ks", "kremote");
    draft.balance("LogicalSwitch " + draft.any(List.of("ks", "kother")), "kdb");
    draft.balance("LogicalSwitch ks", "kany");
    if (draft.chance(50)) {
      draft.balance("LogicalSwitch ks", "kweb");
    } else {
      draft.add("row LoadBalancerGroup name=kall load_balancer=kweb");
      draft.add("set LogicalSwitch ks load_balancer_group=kall");
    }
  }

  /** Returns connections between pods, to services and to the outside, and a ping of the router. */
  List<Conversation> conversations() {
    var all = new ArrayList<Conversation>();
    all.add(to(Protocol.TCP, pods.get(2).address(family), DATABASE_PORT));
    all.add(to(Protocol.UDP, pods.get(2).address(family), DATABASE_PORT));
    all.add(to(Protocol.TCP, pods.get(2).address(family), WEB_PORT));
    all.add(to(Protocol.TCP, SERVICES.address(family, WEB), SERVICE_PORT));
    all.add(to(Protocol.ICMP, PODS.address(family, 1), 0));
    for (int i = 0; i < (choices ? 3 : 1); i++) {
      all.add(to(Protocol.TCP, SERVICES.address(family, REMOTE), SERVICE_PORT));
      all.add(to(draft.any(List.of(Protocol.values())), FAR.address(family, 9), REMOTE_PORT));
    }
    return all;
  }

  /** Changes the back ends of a service. */
  void change() {
    int kind = draft.between(1, 100);
    if (kind <= 60) {
      database = !database;
      draft.add("set LoadBalancer kdb %s", database());
    } else if (kind <= 85) {
      var backends = draft.any(List.of("", atPod(WEB_PORT), atPod(WEB_PORT + 1)));
      draft.add("set LoadBalancer kweb %s", service(WEB, backends));
    } else {
      draft.add(
          "%s LoadBalancer kany vips.%s=%s",
          draft.any(List.of("add", "remove")),
          SERVICES.address(family, ANY_PORT),
          PODS.address(family, 99));
    }
  }

  private Conversation to(Protocol protocol, String address, int to) {
    var client = pods.get(draft.between(0, 1));
    port += draft.between(1, 100);
    var request =
        new Datagram(
            protocol,
            false,
            client.address(family),
            port,
            address,
            protocol == Protocol.ICMP ? 0 : to);
    return new Conversation(client, request, Set.of());
  }

  private String database() {
    return service(DATABASE, database ? endpoint(PODS.address(family, 98), DATABASE_PORT) : "");
  }

  private String atPod(int number) {
    return endpoint(pods.get(2).address(family), number);
  }

  private String service(int number, String backends) {
    return "vips." + endpoint(SERVICES.address(family, number), SERVICE_PORT) + "=" + backends;
  }

  private String endpoint(String ip, int number) {
    return (family == Family.IPV4 ? ip : "[" + ip + "]") + ":" + number;
  }

  private String upstream(String router, int number) {
    var ip = PROVIDER.address(family, 251 + number);
    draft.add(
        "row StaticMacBinding logical_port=%s-kpub ip=%s mac=%s",
        router, ip, UPSTREAM_MACS.get(choices ? number : 0));
    return ip;
  }

  private void translate(String router, int host) {
    draft.add(
        "row Nat routers=%s type=snat external_ip=%s logical_ip=%s",
        router, PROVIDER.address(family, host), PODS.network(family));
  }

  private void route(String router, String prefix, String nextHop) {
    draft.add("row StaticRoute logical_router=%s ip_prefix=%s nexthop=%s", router, prefix, nextHop);
  }

  private void attach(String router, String to, Subnet subnet, int host) {
    draft.add(
        "row LogicalRouterPort name=%s-%s logical_router=%s mac=%s networks=%s",
        router, to, router, mac(), String.join(" networks=", subnet.withLengths(host)));
    draft.add(
        "row LogicalSwitchPort name=%s-%s logical_switch=%s type=router addresses=router options.router-port=%s-%s",
        to, router, to, router, to);
  }

  private String mac() {
    return "0a:00:00:08:00:%02x".formatted(draft.number());
  }
}
