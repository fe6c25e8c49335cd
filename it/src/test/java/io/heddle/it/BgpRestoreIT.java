package io.heddle.it;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.lab.GoBgp;
import io.heddle.northbound.client.Heddlectl;
import io.heddle.v1.LearnedRoute;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A backup has the routes that were learned at its time, but only the peer knows today's. */
@Timeout(200)
class BgpRestoreIT {
  private static final String NEIGHBOUR =
      """
      [[neighbors]]
      config = {neighbor-address = "127.0.0.1", peer-as = 65001, auth-password = "secret"}
      transport.config.passive-mode = true
      """;

  private static final String ROWS =
      """
      - {kind: BgpPeer, name: go, address: 127.0.0.1, port: %d, local_as: 65001, peer_as: 65002, connect_retry: 1, password: secret}
      - {kind: LogicalRouter, name: r, options: {dynamic-routing: "true"}}
      - {kind: LogicalRouterPort, name: r-pub, logical_router: r, mac: "0e:00:00:00:00:09", networks: [198.51.100.1/24]}
      - {kind: BgpRoute, name: own, logical_router: r, ip_prefix: 203.0.113.0/24, nexthops: [198.51.100.7]}
      - {kind: LogicalSwitch, name: blue}
      - {kind: LogicalSwitchPort, name: a, logical_switch: blue, addresses: ["0a:00:00:00:00:01 10.0.0.1"]}
      - {kind: LogicalSwitchPort, name: b, logical_switch: blue, addresses: ["0a:00:00:00:00:02 10.0.0.2"]}
      - {kind: Guard, name: linked, rule: always-reaches, from: "port:a", to: "port:b"}
      """;

  @TempDir Path folder;
  private final LabMember.Ports ports = LabMember.Ports.free();

  @Test
  void restoredRowsFollowThePeerAndKeepTheirGuards() throws Exception {
    var backup = folder.resolve("backup").toString();
    try (var peer = new GoBgp(folder, 65_002, NEIGHBOUR)) {
      try (var controller = start("first")) {
        run(0, "apply", file(ROWS.formatted(peer.port())));
        peer.run("global rib add 10.1.0.0/16 nexthop 198.51.100.253");
        becomes(List.of("10.1.0.0/16"), () -> learned(controller));
        run(0, "backup", backup);
        peer.run("global rib del 10.1.0.0/16");
        peer.run("global rib add 10.2.0.0/16 nexthop 198.51.100.254");
        run(0, "delete", "BgpRoute", "own");
        becomes(List.of("10.2.0.0/16"), () -> learned(controller));
        eventually("the route is withdrawn", () -> !announces(peer));

        run(0, "restore", backup);
        assertWorks(controller, peer);
        assertEquals(1, controller.speaker().sessions().get(0).getEstablishments());
      }
      eventually("the session has ended", () -> !announces(peer));
      try (var controller = start("empty")) {
        run(0, "restore", backup);
        assertWorks(controller, peer);
      }
    }
  }

  private LabMember start(String data) throws Exception {
    var controller = new LabMember(folder.resolve(data), ports);
    return controller;
  }

  private void assertWorks(LabMember controller, GoBgp peer) throws IOException {
    becomes(List.of("10.2.0.0/16"), () -> learned(controller));
    eventually("the restored route is announced", () -> announces(peer));
    var drop =
        "- {kind: Acl, switches: [blue], direction: to-lport, priority: 1, match: ip, action: drop}";
    var refusal = run(1, "apply", file(drop));
    assertTrue(refusal.contains("guard linked is broken"), refusal);
  }

  private static boolean announces(GoBgp peer) {
    return peer.run("global rib").contains("203.0.113.0/24");
  }

  private static List<String> learned(LabMember controller) {
    return controller.store().snapshot().rows(LearnedRoute.class).values().stream()
        .map(row -> row.as(LearnedRoute.class).getIpPrefix())
        .toList();
  }

  private String file(String rows) throws IOException {
    return Files.writeString(folder.resolve("rows.yaml"), rows).toString();
  }

  private String run(int expected, String... words) {
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    var all = Stream.concat(Stream.of(words), Stream.of("--server", "127.0.0.1:" + ports.grpc()));
    assertEquals(
        expected, Heddlectl.run(writer, writer, all.toArray(String[]::new)), output::toString);
    return output.toString();
  }
}
