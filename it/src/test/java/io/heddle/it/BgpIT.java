package io.heddle.it;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.gson.JsonParser;
import io.heddle.it.lab.Frr;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.model.ManualPages;
import io.heddle.model.SourceTree;
import io.heddle.v1.LearnedNextHops;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Follows the first two how-tos about BGP with their blocks as they are printed: FRR is the data
 * centre, and a client behind it reaches a floating IP. Then the VM moves, the controller restarts,
 * and a gateway fails.
 */
@Timeout(400)
class BgpIT extends LabTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^( *)```(text|yaml|sh|console)\\n(.*?)^\\1```");
  private static final String FLOATING = "203.0.113.10";
  private static final String ROUTE = FLOATING + "/32";
  private static final String CLIENT = "100.64.9.2";

  private final Deque<String> blocks = new ArrayDeque<>();
  private final List<Frr> routers = new ArrayList<>();
  private final Map<String, String> names = new LinkedHashMap<>();
  private Host gw1;
  private Host gw2;
  private Vm leaf1;
  private Vm leaf2;
  private Vm client;
  private Vm vm1;
  private Frr frr;
  private String configuration;

  @AfterEach
  void stopRouters() throws IOException {
    for (var router : routers) {
      router.close();
    }
  }

  @Test
  void aFloatingAddressIsReachedWithoutACommonNetwork() throws IOException {
    for (var page : List.of("bgp-floating-ips.md", "bgp-routed-links.md")) {
      BLOCK
          .matcher(Files.readString(ManualPages.named(page)))
          .results()
          .forEach(block -> blocks.add(block.group(3).stripTrailing().stripIndent() + "\n"));
    }
    build();
    fromAFlatNetwork();
    aLinkForEachHost();
    routesFollowTheVm();
    aRestartWithdrawsNothing();
    routesAvoidAFailedGateway();
  }

  private void build() {
    gw1 = host();
    gw2 = host();
    leaf1 = lab.outside("bgpleaf1");
    leaf2 = lab.outside("bgpleaf2");
    client = lab.outside("bgpclient");
    lab.wire(client.name(), leaf1);
    lab.wire(leaf2.name(), leaf1);
    client.run(
        "sh",
        "-ec",
        "ip address add "
            + CLIENT
            + "/30 dev to-bgpleaf1; ip route replace default via 100.64.9.1");
    leaf1.run(
        "sh",
        "-ec",
        "ip address add 100.64.9.1/30 dev to-bgpclient; ip address add 100.64.8.1/30 dev to-bgpleaf2; ip route add 100.64.2.0/30 via 100.64.8.2");
    leaf2.run(
        "sh",
        "-ec",
        "ip address add 100.64.8.2/30 dev to-bgpleaf1; ip route add 100.64.1.0/30 via 100.64.8.1; ip route add 100.64.9.0/30 via 100.64.8.1");
    link(gw1, leaf1);
    link(gw2, leaf2);
    names.put("gw2", gw2.name());
    names.put("gw1", gw1.name());
    names.put("192.0.2.0/24", lab.controllerAddress() + "/32");
    names.put("192.0.2.254", leaf1.managementAddress());
    names.put("192.0.2.253", leaf2.managementAddress());
    vm1 = vm(1, gw1, "10.0.0.1/24", "10.0.0.254");
  }

  private void link(Host host, Vm leaf) {
    lab.wire(host.name(), leaf);
    host.vsctl(
        "add-br",
        "br-ex",
        "--",
        "set",
        "Bridge",
        "br-ex",
        "datapath_type=netdev",
        "--",
        "add-port",
        "br-ex",
        "to-" + leaf.name());
    // Replies may return by another link.
    leaf.run("sh", "-ec", "for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >$f; done");
  }

  private void fromAFlatNetwork() throws IOException {
    map(gw1, "phys");
    leaf1.run("ip", "address", "add", "198.51.100.254/24", "dev", "to-" + gw1.name());
    northbound.commit(local(Files.readString(SourceTree.path("docs/examples/bgp/tenant.yaml"))));
    northbound.awaitUp("p1");
    configuration = next();
    frr = start(leaf1, configuration);
    northbound.commit(next());
    apply(next());
    console(next());
    becomes(List.of("198.51.100.1"), () -> frr.installed(ROUTE));
    client.awaitReaches(FLOATING, PATIENCE);
    vm1.assertReaches(CLIENT);

    var trace = ctl("trace p1 " + CLIENT);
    assertTrue(trace.contains("route to 0.0.0.0/0, learned by BGP"), trace);
    var sessions = ctl("bgp");
    assertTrue(
        sessions.matches(
            "(?s).*leaf .* 65000 .* Established .* 1 +1 +ipv4, add-path, graceful-restart.*"),
        sessions);
  }

  private void aLinkForEachHost() {
    map(gw1, "link1");
    map(gw2, "link2");
    leaf1.run(
        "sh",
        "-ec",
        "ip -4 address flush dev $0; ip address add 100.64.1.1/30 dev $0",
        "to-" + gw1.name());
    leaf2.run("ip", "address", "add", "100.64.2.1/30", "dev", "to-" + gw2.name());
    frr.vtysh(
        "configure terminal",
        "bgp route-map delay-timer 1",
        "route-map via-leaf permit 10",
        "set ip next-hop 100.64.1.1");
    start(leaf2, configuration.replace("198.51.100.254", "100.64.2.1"));
    northbound.commit(next());
    apply(next());
    apply(next());
    console(next());
    becomes(List.of("100.64.1.2 100", "100.64.2.2 1000"), () -> frr.paths(ROUTE));
    becomes(List.of("100.64.1.2"), () -> frr.installed(ROUTE));
    becomes(List.of(Map.of("100.64.1.1", "edge-1", "100.64.2.1", "edge-2")), this::learnedNextHops);
    northbound.awaitInstalled();
    assertOnlyBy(gw1, gw2);
    assertEquals(List.of(), northbound.problems());
  }

  private void routesFollowTheVm() {
    vm1.moveTo(gw2);
    becomes(List.of("100.64.1.2 1000", "100.64.2.2 100"), () -> frr.paths(ROUTE));
    becomes(List.of("100.64.8.2"), () -> frr.installed(ROUTE));
    northbound.awaitInstalled();
    assertOnlyBy(gw2, gw1);
  }

  private void aRestartWithdrawsNothing() {
    var learned = northbound.list("LearnedRoute");
    try (var changes = leaf1.start("ip", "-4", "monitor", "route")) {
      controller.kill();
      becomes(List.of("100.64.1.2 1000 stale", "100.64.2.2 100 stale"), () -> frr.paths(ROUTE));
      client.assertReaches(FLOATING);
      controller.start();
      becomes(List.of("100.64.1.2 1000", "100.64.2.2 100"), () -> frr.paths(ROUTE));
      Northbound.await("the hosts to be back", PATIENCE, () -> northbound.connected() == 5);
      client.assertReaches(FLOATING);
      assertFalse(changes.output().contains("Deleted"), changes.output());
    }
    assertEquals(1, learned.size());
    assertEquals(learned, northbound.list("LearnedRoute"));
  }

  private void routesAvoidAFailedGateway() {
    vm1.moveTo(hv1);
    becomes(List.of("100.64.1.2", "100.64.8.2"), () -> frr.installed(ROUTE));
    client.awaitReaches(FLOATING, PATIENCE);
    awaitSessions(hv1);
    // The gateways share no physical network, so only their sessions by tunnel come up.
    eventually(
        "the sessions of gw2",
        () ->
            Splitter.on("---- ")
                .splitToStream(gw2.appctl("bfd/show"))
                .filter(session -> session.startsWith("heddle-gw"))
                .allMatch(session -> session.contains("Forwarding: true")));
    gw1.unplug(Host.Cable.UNDERLAY);
    becomes(List.of("100.64.2.2 1000"), () -> frr.paths(ROUTE));
    client.awaitReaches(FLOATING, PATIENCE);
    gw1.plug(Host.Cable.UNDERLAY);
    becomes(List.of("100.64.1.2 1000", "100.64.2.2 1000"), () -> frr.paths(ROUTE));
  }

  /** Requests and replies take the link of one host, and not that of the other. */
  private void assertOnlyBy(Host used, Host unused) {
    client.awaitReaches(FLOATING, PATIENCE);
    var leaf = unused.equals(gw1) ? leaf1 : leaf2;
    var link = "to-" + unused.name();
    long before = packets(leaf, link);
    assertEquals(20, client.ping(FLOATING, 20, Duration.ofMillis(10)).received(), used.name());
    assertTrue(packets(leaf, link) - before < 10);
  }

  private static long packets(Vm machine, String link) {
    var device =
        JsonParser.parseString(machine.run("ip", "-statistics", "-json", "link", "show", link));
    var counters = device.getAsJsonArray().get(0).getAsJsonObject().getAsJsonObject("stats64");
    return Stream.of("rx", "tx")
        .mapToLong(way -> counters.getAsJsonObject(way).get("packets").getAsLong())
        .sum();
  }

  private List<Map<String, String>> learnedNextHops() {
    return northbound.rows(LearnedNextHops.class).stream()
        .map(LearnedNextHops::getPortsMap)
        .toList();
  }

  private static void map(Host host, String network) {
    host.vsctl(
        "set", "Open_vSwitch", ".", "external_ids:ovn-bridge-mappings=" + network + ":br-ex");
  }

  private Frr start(Vm machine, String text) {
    routers.add(new Frr(machine, text));
    return routers.get(routers.size() - 1);
  }

  private String next() {
    return local(blocks.remove());
  }

  /** Replaces the page's hosts and management addresses by those of the lab. */
  private String local(String text) {
    for (var name : names.entrySet()) {
      text = text.replace(name.getKey(), name.getValue());
    }
    return text;
  }

  private void apply(String block) {
    PrintedFile.apply(block, controller.ports().grpc());
  }

  /** Waits until each command of a block prints what follows it. */
  private void console(String block) {
    for (var command : Splitter.on("$ heddlectl ").omitEmptyStrings().split(block)) {
      var parts = command.split("\n", 2);
      becomes(parts[1].strip(), () -> ctl(parts[0]).strip());
    }
  }
}
