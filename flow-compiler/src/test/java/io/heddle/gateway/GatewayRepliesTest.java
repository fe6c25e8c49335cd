package io.heddle.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.Seeds;
import io.heddle.packets.TestScene;
import io.heddle.packets.TestScene.Witness;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Whatever a router on one chassis translates: if a packet reaches a host, the reply returns from
 * the address to which the packet was sent.
 */
class GatewayRepliesTest {
  private static final int ROWS = 5;
  private static final int CONNECTIONS = 40;

  /**
   * A machine.
   *
   * @param router the port of the router in its network
   * @param gateway the MAC address of this port
   */
  private record Host(String name, String mac, String ip, String router, String gateway) {}

  private static final Host OUTSIDE = new Host("ln", "0c:fe", "203.0.113.9", "r-pub", "0e:09");

  /** Its floating address has no connection tracking. */
  private static final Host FLOATING = new Host("a", "0a:0a", "10.0.1.10", "r-s1", "0e:01");

  private static final List<Host> OTHERS =
      List.of(
          new Host("b", "0a:0b", "10.0.1.11", "r-s1", "0e:01"),
          new Host("c", "0a:0c", "10.0.2.12", "r-s2", "0e:02"),
          new Host("d", "0a:0d", "172.16.3.13", "r-s3", "0e:03"));

  private static final String FLOATING_IP = "198.51.100.10";

  private static final List<String> EXTERNAL =
      List.of("198.51.100.1", "198.51.100.5", "198.51.100.6", "198.51.100.7");

  private static final List<String> SOURCES =
      List.of("10.0.0.0/16", "10.0.1.0/24", "172.16.3.0/24", "0.0.0.0/0", "10.0.1.10", "10.0.2.12");

  private static final List<String> MATCHES =
      List.of("", "", "", "tcp", "udp", "icmp4", "udp.dst==53", "ip4.dst==10.0.0.0/8");

  private static final List<String> SETS = List.of("", "", "allowed_ext_ips=", "exempted_ext_ips=");

  private static final Pattern ARRIVED =
      Pattern.compile("\\w+ (\\w+): eth \\S+ > \\S+ ip (\\S+) > (\\S+) ttl 63 (.*)");

  private static final Pattern PORTS = Pattern.compile("(tcp|udp) (\\d+) > (\\d+)");

  private final TestScene scene = new TestScene(new MemoryStore(), Witness.NOBODY);
  private final List<String> history = new ArrayList<>();
  private final Random random = new Random(0);

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void perform(String command) {
    history.add(command);
    scene.perform(command);
  }

  private void network() {
    List.of(
            "host gw1 geneve 192.0.2.3",
            "row LogicalRouter name=r options.chassis=gw1",
            "row AddressSet name=inside addresses=10.0.0.0/16",
            "row AddressSet name=outside addresses=203.0.113.0/24")
        .forEach(scene::perform);
    port("s1", "0e:01", "10.0.1.1");
    port("s2", "0e:02", "10.0.2.1");
    port("s3", "0e:03", "172.16.3.1");
    port("pub", "0e:09", "198.51.100.1");
    for (var host : List.of(FLOATING, OTHERS.get(0), OTHERS.get(1), OTHERS.get(2))) {
      scene.perform(
          "port %s on %s at gw1 addresses \"%s %s\""
              .formatted(host.name(), host.router().substring(2), host.mac(), host.ip()));
    }
    List.of(
            "port ln on pub at gw1 addresses unknown",
            "set LogicalSwitchPort ln type=localnet options.network_name=phys",
            "row StaticRoute logical_router=r ip_prefix=0.0.0.0/0 nexthop=198.51.100.254",
            "row StaticMacBinding logical_port=r-pub ip=198.51.100.254 mac=0c:fe")
        .forEach(scene::perform);
  }

  private void port(String network, String mac, String ip) {
    scene.perform("switch " + network);
    scene.perform(
        "row LogicalRouterPort name=r-%s logical_router=r mac=%s networks=%s/24"
            .formatted(network, mac, ip));
    scene.perform(
        "row LogicalSwitchPort name=%s-r logical_switch=%s type=router addresses=router"
                .formatted(network, network)
            + " options.router-port=r-"
            + network);
  }

  private void translation(int number) {
    var type = any(List.of("snat", "snat", "dnat", "dnat_and_snat"));
    boolean source = type.equals("snat");
    var match = any(MATCHES);
    if (random.nextInt(3) == 0 && !type.equals("dnat_and_snat")) {
      var port = any(List.of("r-s1", "r-s2", "r-s3", "r-pub"));
      match = (source ? "outport" : "inport") + "==\"" + port + "\"";
    }
    var set = any(SETS);
    perform(
        "row Nat routers=r type=%s external_ip=%s logical_ip=%s match=%s priority=%d %s"
            .formatted(
                type,
                any(EXTERNAL),
                source ? any(SOURCES) : any(OTHERS).ip(),
                match,
                10 * number,
                set.isEmpty() ? "" : set + any(List.of("inside", "outside"))));
  }

  /** Returns the packet that a host received. */
  private Optional<MatchResult> send(Host from, String to, String packet) {
    var command =
        "send %s eth %s > %s ip %s > %s %s"
            .formatted(from.name(), from.mac(), from.gateway(), from.ip(), to, packet);
    var results = scene.perform(command);
    history.add(command + " -> " + results);
    var arrived = ARRIVED.matcher(results.get(0));
    return results.size() == 1 && arrived.matches()
        ? Optional.of(arrived.toMatchResult())
        : Optional.empty();
  }

  private void connect(Host from, String to, String protocol, int port) {
    boolean echo = protocol.equals("icmp");
    int service = any(List.of(53, 80));
    var request = echo ? "icmp echo id " + port : protocol + " " + port + " > " + service;
    var arrived = send(from, to, request);
    var all = new ArrayList<>(OTHERS);
    all.addAll(List.of(FLOATING, OUTSIDE));
    var receiver =
        arrived.flatMap(
            packet -> all.stream().filter(host -> host.ip().equals(packet.group(3))).findFirst());
    if (receiver.isEmpty()) {
      return;
    }
    var flags = protocol.equals("tcp") ? " flags 0x12" : "";
    var received = arrived.get().group(4);
    var reply =
        echo
            ? received.replace("echo", "reply")
            : PORTS.matcher(received).replaceAll("$1 $3 > $2") + flags;
    var expected = echo ? "icmp reply id " + port : protocol + " " + service + " > " + port + flags;
    assertEquals(
        Optional.of(List.of(from.name(), to, from.ip(), expected)),
        send(receiver.get(), arrived.get().group(2), reply)
            .map(r -> List.of(r.group(1), r.group(2), r.group(3), r.group(4))),
        () -> String.join("\n", history));
    replies++;
  }

  private int replies;

  @ParameterizedTest
  @Seeds(5)
  void repliesReturn(long seed) {
    random.setSeed(seed);
    network();
    for (int i = 0; i < ROWS; i++) {
      translation(i);
    }
    perform(
        "row Nat routers=r type=dnat_and_snat external_ip=%s logical_ip=%s priority=100 match=%s"
                .formatted(FLOATING_IP, FLOATING.ip(), any(List.of("ip4", "tcp")))
            + " options.stateless=true");
    var hosts = new ArrayList<>(OTHERS);
    hosts.addAll(List.of(FLOATING, OUTSIDE));
    var destinations = new ArrayList<>(EXTERNAL);
    destinations.addAll(List.of(FLOATING_IP, FLOATING_IP, OUTSIDE.ip(), OUTSIDE.ip()));
    OTHERS.forEach(host -> destinations.addAll(List.of(host.ip(), host.ip())));
    for (int i = 0; i < CONNECTIONS || replies <= CONNECTIONS / 4; i++) {
      assertTrue(i < 10 * CONNECTIONS, () -> "few packets arrived: " + history);
      var from = any(hosts);
      var to = any(destinations);
      if (!to.equals(from.ip())) {
        connect(from, to, any(List.of("tcp", "udp", "icmp")), 2000 + i);
      }
    }
  }
}
