package io.heddle.it.fabric;

import io.heddle.it.lab.Command;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import io.heddle.it.storm.PackagedCluster;
import io.heddle.it.storm.Traffic;
import io.heddle.northbound.rowfile.RowFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The machines and cables of docs/how-to/leaf-spine.md, with a client behind the border router, and
 * the host hv3, which has only tunnels.
 */
final class Fabric {
  static final List<String> HOSTS = List.of("gw1", "gw2", "hv3");
  static final List<String> GATEWAYS = HOSTS.subList(0, 2);

  private static final Path FILES = Path.of("it/src/test/resources/fabric");
  static final String CLIENT = "100.64.9.2";

  /** A cable from a router to the router or host below it. */
  record Link(String upper, String lower) {}

  private final Lab lab;
  private final Path folder;
  private final boolean reflected;
  private final Map<String, Router> routers = new LinkedHashMap<>();
  private final List<Link> links = new ArrayList<>();

  Fabric(Lab lab, Path folder, boolean reflected) {
    this.lab = lab;
    this.folder = folder;
    this.reflected = reflected;
  }

  boolean isReflected() {
    return reflected;
  }

  Map<String, Router> routers() {
    return routers;
  }

  List<Link> links() {
    return links;
  }

  Host host(String name) {
    return new Host(lab, name);
  }

  /** The only VM on a gateway. */
  Vm floating() {
    return new Vm(lab, "floating");
  }

  /** Creates the routers, hosts and cables. */
  void wire(PackagedCluster cluster) throws IOException {
    var names = new ArrayList<>(List.of("border", "spine1", "spine2", "leaf1", "leaf2"));
    names.addAll(reflected ? List.of("reflector1", "reflector2") : List.of());
    for (var name : names) {
      routers.put(name, new Router(lab, name, routers.size() + 1, folder));
    }
    for (var name : HOSTS) {
      lab.host(name, "198.51.100." + name.charAt(2), cluster.hostOptions(name)).steady();
    }
    var client = new Router(lab, "client", 0, folder);
    connect(routers.get("border"), client, 9);
    client.shell(
        "ip route add default via 100.64.9.1; ip route add default via fd64:9::1; ethtool -K to-border tx off");
    for (int n = 1; n <= 2; n++) {
      connect("border", "spine" + n, 10 * n);
      connect("spine1", "leaf" + n, 10 + n);
      connect("spine2", "leaf" + n, 20 + n);
      connectHosts(n);
      if (reflected) {
        // Routes by this interface outlast the reflector's reboot.
        routers
            .get("reflector" + n)
            .shell(
                "ip link add leaves up type bridge; ip route add 100.64.0.0/16 dev leaves; ip route add fd64::/16 dev leaves");
      }
    }
    for (var name : GATEWAYS) {
      host(name)
          .vsctl(
              "set",
              "Open_vSwitch",
              ".",
              "external_ids:ovn-bridge-mappings=leaf1:br-leaf1,leaf2:br-leaf2");
    }
  }

  /** Follows the guide, and starts the VMs. */
  void configure(PackagedCluster cluster) throws IOException, RowFile.MalformedException {
    var guide = new Guide(reflected, managementAddresses(cluster));
    for (var router : routers.entrySet()) {
      var blocks = guide.blocks(router.getKey());
      router
          .getValue()
          .start(
              blocks.isEmpty()
                  ? List.of(Files.readString(FILES.resolve(router.getKey() + ".conf")))
                  : blocks);
    }
    var environment = new HashMap<>(lab.environment());
    environment.put("MEMBERS_FOLDER", folder.toString());
    var script =
        "heddlectl() { \"$0\" ctl \"$@\"; }\n"
            + guide
                .blocks("edge")
                .get(0)
                .replace("edge.yaml", folder.resolve("edge.yaml").toString());
    Command.run(
        List.of("bash", "-ec", script, lab.program("members")), environment, Duration.ofMinutes(2));
    var rows = Files.readString(FILES.resolve("tenants.yaml")) + guide.blocks("peers").get(0);
    cluster.commit(RowFile.parse("rows", rows).transaction());
    lab.vm(
        "routed",
        host("hv3"),
        "routed",
        "0a:00:00:00:00:01",
        "10.0.0.1/24,fd00::1/64",
        "--gateway",
        "10.0.0.254",
        "--gateway",
        "fd00::fe");
    lab.vm(
        "hidden",
        host("hv3"),
        "hidden",
        "0a:00:00:00:00:02",
        "10.0.1.2/24",
        "--gateway",
        "10.0.1.254");
    lab.vm(
        "floating",
        host("gw2"),
        "floating",
        "0a:00:00:00:00:03",
        "10.0.1.3/24",
        "--gateway",
        "10.0.1.254");
  }

  void start(Traffic traffic) {
    for (var machine : List.of("client", "routed", "floating")) {
      traffic.start("reflect " + machine);
      traffic.start("serve " + machine);
    }
    for (var way :
        List.of("client 10.0.0.1", "client fd00::1", "client 203.0.113.3", "hidden " + CLIENT)) {
      traffic.start("spread " + way);
      traffic.start("echo " + way);
    }
  }

  void set(Link link, String state) {
    routers.get(link.upper()).shell("ip link set to-" + link.lower() + " " + state);
  }

  /** Keeps the state of the routers and the logs of the hosts. */
  void describe() throws IOException {
    for (var router : routers.values()) {
      router.describe();
    }
    for (var name : HOSTS) {
      host(name)
          .run(
              "sh",
              "-c",
              "cp -r \"$OVS_LOGDIR\" \"$0\"; ovs-ofctl -OOpenFlow15 dump-flows br-int >\"$0/flows\" || true",
              folder.resolve(name).toString());
    }
  }

  void stop() throws Exception {
    for (var router : routers.values()) {
      router.stop();
    }
  }

  private Map<String, String> managementAddresses(PackagedCluster cluster) {
    var addresses = new HashMap<String, String>();
    addresses.put("0/24", lab.controllerAddress().replaceFirst("\\d+$", "0/24"));
    PackagedCluster.NAMES.forEach(name -> addresses.put(name.substring(1), cluster.address(name)));
    routers.forEach(
        (name, router) ->
            addresses.put(
                name.replace("leaf", "1").replace("reflector", "2"),
                router.machine().managementAddress()));
    return addresses;
  }

  private void connect(String upper, String lower, int network) {
    connect(routers.get(upper), routers.get(lower), network);
    links.add(new Link(upper, lower));
  }

  private void connect(Router upper, Router lower, int network) {
    lab.wire(upper.machine().name(), lower.machine());
    address(upper, "to-" + lower.machine().name(), network, 1);
    address(lower, "to-" + upper.machine().name(), network, 2);
  }

  private void connectHosts(int number) {
    var name = "leaf" + number;
    var leaf = routers.get(name);
    leaf.shell(
        "ip link add hosts address 0c:00:00:00:00:0" + number + " up type bridge mcast_snooping 0");
    address(leaf, "hosts", number, 1);
    for (var gateway : GATEWAYS) {
      lab.wire(gateway, leaf.machine());
      leaf.shell("ip link set to-" + gateway + " master hosts");
      host(gateway)
          .vsctl(
              "add-br br-# -- set Bridge br-# datapath_type=netdev -- add-port br-# to-#"
                  .replace("#", name)
                  .split(" ", -1));
      links.add(new Link(name, gateway));
    }
  }

  private static void address(Router router, String device, int network, int host) {
    router.shell(
        "ip address add 100.64.%1$d.%2$d/24 dev %3$s; ip address add fd64:%1$d::%2$d/64 dev %3$s"
            .formatted(network, host, device));
  }
}
