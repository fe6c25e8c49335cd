package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.model.Thorough;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.PortBinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces, plans and refusals name their causes in the terms of resources. */
@Thorough
class EverydayAnswersTest {
  private static final String FILE =
      """
      owner: shop
      prune: true
      resources:
      - uplink: {name: public, next_hops: [198.51.100.254/24, "2001:db8::fe/64"], hosts: [hv1, hv2],
                 pool: [198.51.100.10-198.51.100.99, "2001:db8::10-2001:db8::99"]}
      - network: {name: prod, subnets: [10.0.1.0/24, "fd00:1::/64"], uplink: public, routed: [ipv6]}
      - network: {name: other, subnets: [10.0.2.0/24], uplink: public}
      - network: {name: lan, subnets: [192.0.2.1/24, "fd00:30::1/64"], uplink: public, vlan: 30}
      - port: {name: db, network: prod, addresses: [10.0.1.10, "fd00:1::10"], virtual_ips: [10.0.1.99]}
      - port: {name: app, network: prod, addresses: [10.0.1.11, "fd00:1::11"]}
      - port: {name: guest, network: other}
      - port: {name: archive, network: lan, addresses: [192.0.2.100, "fd00:30::100"]}
      - floating: {port: db, address: 198.51.100.20}
      - floating: {port: db, address: "2001:db8::20"}
      - service: {name: sql, port: 5432, address: 198.51.100.30, backends: [db]}
      - group: {name: front, ports: [app]}
      - rule: {name: sql, target: db, verdict: allow, protocol: tcp, ports: 5432, from: any}
      """;

  @TempDir Path folder;
  private final LabMember.Ports ports = LabMember.Ports.free();
  private final Commands heddlectl = new Commands(ports.grpc());
  private LabMember controller;
  private int interfaces;

  @BeforeEach
  void start() throws Exception {
    controller = new LabMember(folder.resolve("data"), ports);
    for (int i = 1; i <= 3; i++) {
      var host = "hv" + i;
      observe(
          Chassis.newBuilder()
              .setName(host)
              .putOtherConfig("ovn-bridge-mappings", i < 3 ? "public:br-ex" : "")
              .build());
      observe(
          Encap.newBuilder().setChassis(host).setType("geneve").setIp("203.0.113." + i).build());
    }
    heddlectl.run(0, "apply " + file(FILE));
    controller
        .store()
        .snapshot()
        .values(LogicalSwitchPort.class, "type", "localnet")
        .forEach(link -> List.of("hv1", "hv2").forEach(host -> bind(link.getName(), host)));
    Map.of("db", "hv3", "app", "hv1", "guest", "hv2", "archive", "hv2").forEach(this::bind);
    heddlectl.run(0, "wait latest --for compiled");
  }

  @AfterEach
  void stop() throws Exception {
    controller.close();
  }

  private void observe(Message row) {
    controller.store().commit(Edit.observation(Edit.put(row))).join();
  }

  private void bind(String port, String host) {
    observe(
        PortBinding.newBuilder()
            .setLogicalPort(port)
            .setChassis(host)
            .setInterface(port)
            .setOfport(++interfaces)
            .build());
  }

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("shop.yaml"), text);
  }

  private void traces(int status, String question, String verdict) {
    var output = heddlectl.run(status, "trace " + question);
    // These hosts are only rows, so after a while they count as not connected.
    var first = output.lines().findFirst().orElseThrow();
    assertEquals(verdict, first.replaceFirst("; but hv. has a problem: .*", ""), output);
  }

  @Test
  void aTraceBeginsOutside() {
    var works = "%s reaches %s (%s, TCP port 5432), and replies return";
    for (var line :
        List.of(
            "198.51.100.254|198.51.100.20|port db",
            "198.18.0.7|db|198.51.100.20",
            "198.18.0.7|sql|port db",
            "2001:db8::fe|2001:db8::20|port db",
            "2001:db8:7::7|fd00:1::11|port app",
            "192.0.2.9|archive|192.0.2.100",
            "198.18.0.7|192.0.2.100|port archive",
            "fd00:30::9|archive|fd00:30::100")) {
      var words = line.split("\\|", -1);
      traces(
          0,
          words[0] + " " + words[1] + " tcp 5432",
          works.formatted(words[0], words[1], words[2]));
    }
    heddlectl.prints(
        0,
        "trace 198.18.0.7 db tcp 5432",
        "assumed: 198.51.100.254 answers the router's ARP request");
    heddlectl.prints(
        0, "trace 198.18.0.7 archive", "(VLAN 30) delivers packets for 192.0.2.100 to archive");
    heddlectl.prints(0, "trace 198.18.0.7 198.51.100.10", "(router ");
    heddlectl.prints(1, "trace 198.18.0.7 db tcp 22", "dropped on hv3 by ACL db-default-deny");
    heddlectl.prints(1, "trace 198.18.0.7 app", "dropped on hv1 by ACL ");
    heddlectl.prints(
        1, "trace 198.18.0.7 198.51.100.30 tcp 80", "sql serves it only at TCP port 5432");
    heddlectl.prints(
        1, "trace 198.18.0.7 198.51.100.77", "no provider network leads to 198.51.100.77");
    traces(1, "2001:db8::fe guest", "2001:db8::fe is an IPv6 address, but guest has none");
    heddlectl.prints(1, "trace 198.51.100.20 guest", "is an address of a router or its NAT");
    heddlectl.run(0, "port add lan later --wait compiled");
    heddlectl.prints(1, "trace 192.0.2.9 later", "later is not bound", "192.0.2.9 reaches later");
  }

  @Test
  void aTraceNamesRoutersThatAreNotLinked() throws IOException {
    var cause =
        "db is behind router prod, which is not linked with router other, so the packet is routed to 198.51.100.254 in the physical network public;"
            + " use its floating IP 198.51.100.20, or make the networks peers";
    traces(1, "guest db tcp 5432", cause);
    var gate =
        controller
            .store()
            .snapshot()
            .values(LogicalRouterPort.class)
            .filter(port -> port.getName().startsWith("other-p"))
            .findFirst()
            .orElseThrow();
    observe(
        MacBinding.newBuilder()
            .setLogicalPort(gate.getName())
            .setIp("198.51.100.254")
            .setMac("02:00:00:00:00:fe")
            .build());
    heddlectl.run(0, "wait latest --for compiled");
    traces(1, "guest db tcp 5432", cause);
    heddlectl.prints(
        0, "trace guest 10.0.1.10 tcp 5432", "reaches the physical network", "; " + cause);
    heddlectl.run(
        0,
        "apply --wait compiled "
            + file(FILE.replace("name: other,", "name: other, peers: [prod],")));
    heddlectl.run(0, "trace guest db tcp 5432");
  }

  private List<String> access(String file) throws IOException {
    return heddlectl
        .run(7, "plan --force " + file(file))
        .lines()
        .map(String::strip)
        .filter(line -> line.contains(" reach "))
        .toList();
  }

  @Test
  void aPlanNamesTheVersionAndTheAddressThatItCloses() throws IOException {
    assertEquals(
        List.of(
            "group front can no longer reach port db on TCP 5432 at 2001:db8::20",
            "group front can no longer reach port db on TCP 5432 over IPv6",
            "outside can no longer reach port db on TCP 5432 at 2001:db8::20",
            "outside can no longer reach port db on TCP 5432 over IPv6"),
        access(FILE.replace("from: any", "from: 0.0.0.0/0")));
  }

  @Test
  void aPlanNamesAVirtualIp() throws IOException {
    var both =
        FILE.replace("\"fd00:1::11\"]", "\"fd00:1::11\"], virtual_ips: [10.0.1.99]")
            + "- port: {name: vm, network: prod}\n";
    heddlectl.run(0, "apply " + file(both));
    assertEquals(
        List.of(
            "port vm can no longer reach group front on all protocols at 10.0.1.99",
            "port vm can no longer reach port db on TCP 5432 at 10.0.1.99",
            "group front can no longer reach port vm on all protocols from 10.0.1.99",
            "port db can no longer reach port vm on all protocols from 10.0.1.99"),
        Stream.concat(
                access(both + "- rule: {name: vip, target: vm, verdict: deny, to: 10.0.1.99}")
                    .stream(),
                access(both + "- rule: {name: vip, target: vm, verdict: deny, from: 10.0.1.99}")
                    .stream())
            .toList());
  }

  @Test
  void aPlanNamesARenamedPortInsteadOfItsGroup() throws IOException {
    var lines = access(FILE.replace("app", "shop"));
    assertTrue(lines.contains("port shop can now reach port db on TCP 5432"), lines::toString);
    assertTrue(lines.contains("port app can no longer reach port db on TCP 5432"), lines::toString);
    assertFalse(lines.toString().contains("group"), lines::toString);
  }

  @Test
  void oneRunListsTheMistakesOfAllStages() throws IOException {
    long revision = controller.store().snapshot().revision();
    var file =
        file(
            FILE.replace("name: db, network", "name: db, netwrok")
                    .replace("name: guest, network: other", "name: guest, network: otter")
                + """
                - network: {name: beside, subnets: [10.0.2.0/25], router: other}
                - group: {name: front, ports: [archive]}
                - {kind: Acl, switches: [nowhere], direction: to-lport, priority: 1, match: ip, action: drop}
                - {kind: Qos, swiches: [prod]}
                """);
    for (var command : List.of("plan ", "apply ")) {
      var lines = heddlectl.run(2, command + file).lines().toList();
      var mistakes =
          List.of(
              "port.netwrok",
              "swiches",
              "(group front): occurs twice",
              "there is no network otter",
              "nowhere",
              "overlap");
      assertEquals(mistakes.size(), lines.size(), () -> String.join("\n", lines));
      for (int i = 0; i < lines.size(); i++) {
        assertTrue(lines.get(i).contains(mistakes.get(i)), lines.get(i));
      }
    }
    assertEquals(revision, controller.store().snapshot().revision());
  }

  @Test
  void refusalsAndNotesUseTheTermsOfResources() throws IOException {
    heddlectl.prints(
        1, "port add public direct", "public is an uplink; VMs need a network behind it");
    heddlectl.prints(
        1,
        "network add red 10.0.9.0/24 --router shop",
        "there is no router shop",
        "create_router: true");
    heddlectl.prints(2, "plan " + file(FILE.replace("prune", "purne")), "purne", "prune");
    heddlectl.run(0, "network add red 10.0.9.0/24");
    heddlectl.run(0, "port add red vm");
    heddlectl.run(0, "rule add vm allow --from 10.0.0.0/8 --name inside");
    heddlectl.prints(
        0,
        "rule add vm deny tcp 22 --name ssh",
        "connections from 10.0.0.0/8 pass the rule ssh, because the rule inside allows them with a longer prefix");
    heddlectl.prints(
        0,
        "rule add vm allow tcp --from 172.16.0.0/12",
        "connections from 172.16.0.0/12 pass the rule ssh");
    for (var rule :
        List.of(
            "allow udp --from 192.168.0.0/16",
            "allow tcp 22 --from 192.168.0.0/16",
            "deny tcp 22 --from 10.0.0.0/8")) {
      assertFalse(heddlectl.run(0, "rule add vm " + rule).contains("pass the rule"), rule);
    }
  }
}
