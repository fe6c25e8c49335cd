package io.heddle.it;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.heddle.model.store.Edit;
import io.heddle.northbound.client.Heddlectl;
import io.heddle.v1.Chassis;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What heddlectl prints for plans and the history, and its exit status, with a whole controller.
 */
class ChangeCommandsTest {
  private static final String SSH =
      "- {kind: Acl, switches: [blue], direction: to-lport, priority: 1000, match: tcp.dst == 22, action: allow}\n";

  private static final String BLUE =
      "- {kind: LogicalSwitch, name: blue, other_config: {subnet: 10.0.0.0/24}}\n";
  private static final String VM1 =
      "- {kind: LogicalSwitchPort, name: vm1, logical_switch: blue, addresses: [dynamic]}\n";

  @TempDir Path folder;
  private final LabMember.Ports ports = LabMember.Ports.free();
  private LabMember controller;

  @BeforeEach
  void start() throws Exception {
    controller = new LabMember(folder.resolve("data"), ports);
  }

  @AfterEach
  void stop() throws Exception {
    controller.close();
  }

  private String file(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), text).toString();
  }

  private String run(int expected, String... words) {
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    var all = Stream.concat(Stream.of(words), Stream.of("--server", "127.0.0.1:" + ports.grpc()));
    assertEquals(
        expected, Heddlectl.run(writer, writer, all.toArray(String[]::new)), output::toString);
    return output.toString();
  }

  private String apply(String... words) {
    var output = run(0, Stream.concat(Stream.of("apply"), Stream.of(words)).toArray(String[]::new));
    return output.replaceFirst("(?s)revision (\\d+).*", "$1");
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void aPlanShowsThatAPrunedGuardObjects() throws Exception {
    var ports =
        """
        - {kind: LogicalSwitch, name: s}
        - {kind: LogicalSwitchPort, name: a, logical_switch: s, addresses: ["0a:00:00:00:00:01 10.0.0.1"]}
        - {kind: LogicalSwitchPort, name: b, logical_switch: s, addresses: ["0a:00:00:00:00:02 10.0.0.2"]}
        """;
    var closed =
        """
        - {kind: Acl, switches: [s], direction: to-lport, priority: 1, match: ip, action: drop}
        - {kind: Guard, name: g, rule: never-reaches, from: "port:a", to: "port:b"}
        """;
    apply("--prune", "--owner", "net", file("net.yaml", ports + closed));
    var plan = run(1, "plan", "--prune", "--owner", "net", file("net.yaml", ports));
    assertContains("delete it by name first", plan);
  }

  @Test
  void planShowsRowsAndProblemsAndChangesNothing() throws IOException {
    var both = file("net.yaml", BLUE + VM1);
    assertContains(
        """
        Rows:
          + LogicalSwitch blue
              + tunnel_key: 1
              + other_config: subnet=10.0.0.0/24
          + LogicalSwitchPort vm1
              + logical_switch: blue
              + addresses: dynamic
              + tunnel_key: 1
              + dynamic_addresses: 0a:00:00:00:00:02 10.0.0.2
        """,
        run(7, "plan", both));
    assertEquals("", run(0, "history"));
    apply(both);
    assertContains(": no changes.", run(0, "plan", both));

    var bare =
        file(
            "bare.yaml",
            "{kind: LogicalSwitch, name: blue, other_config: {ic-vxlan_mode: 'true'}}");
    var plan = run(7, "plan", bare);
    assertContains("~ LogicalSwitchPort vm1 (dependent)\n      - dynamic_addresses: 0a:", plan);
    assertContains(
        "New problems:\n  LogicalSwitchPort vm1: addresses: \"dynamic\" gets no address", plan);
    assertContains("\n  LogicalSwitch blue: other_config[ic-vxlan_mode]: no effect", plan);
    var json = JsonParser.parseString(run(7, "plan", bare, "--json")).getAsJsonObject();
    assertEquals(2, json.getAsJsonObject("difference").get("changed").getAsInt());
    apply(bare);
    assertContains("Resolved problems:\n  LogicalSwitchPort vm1: ", run(7, "plan", both));

    var wrong = file("wrong.yaml", VM1.replace("blue", "red"));
    assertEquals(run(1, "apply", wrong), run(1, "plan", wrong));
  }

  @Test
  void savedPlanOutlastsFactsButNoChange() throws IOException {
    var saved = folder.resolve("plan.json").toString();
    var route =
        "- {kind: LogicalRouter, name: r}\n- {kind: StaticRoute, logical_router: r, ip_prefix: 10.9.0.0/16, nexthop: discard}\n";
    var plan =
        run(
            7,
            "plan",
            "--prune",
            "--owner",
            "net",
            file("net.yaml", BLUE + VM1 + route),
            "--out",
            saved);
    controller
        .store()
        .commit(Edit.observation(Edit.put(Chassis.newBuilder().setName("hv1").build())))
        .join();
    var revision = apply(saved);
    assertContains(run(0, "diff", revision).indent(2), plan);
    assertContains("the plan is stale", run(1, "apply", saved));
  }

  @Test
  void filesKeepTheirOwnRows() throws IOException {
    assertContains("give --owner NAME", run(2, "apply", "--prune", file("a/net.yaml", BLUE + VM1)));
    apply("--prune", "--owner", "a", file("a/net.yaml", BLUE + VM1));
    apply("--prune", "--owner", "b", file("b/net.yaml", "{kind: LogicalSwitch, name: green}"));
    var shorter = file("a/net.yaml", BLUE);
    assertContains("for owner a", run(7, "plan", "--prune", "--owner", "a", shorter));
    assertContains(
        ": 1 removed\nremoves LogicalSwitchPort vm1\n",
        run(0, "apply", "--prune", "--owner", "a", shorter));
    assertContains(
        "green", run(0, "list", "LogicalSwitch", "--where", "external_ids:heddle-owner=b"));
    assertContains(
        "belongs to the owner \"a\"", run(1, "apply", "--prune", "--owner", "c", shorter));
    assertContains("belongs to the owner \"a\"", run(1, "apply", "--owner", "c", shorter));
    apply("--prune", "--owner", "a", file("a/net.yaml", "{\"operations\": []}"));
    run(4, "get", "LogicalSwitch", "blue");
  }

  @Test
  void historyDiffAndRollbackSurviveARestart() throws Exception {
    var first = apply(file("blue.yaml", BLUE));
    var second = apply(file("vm1.yaml", VM1));
    var history = run(0, "history");
    assertTrue(
        history.matches(
            "(?s).*\n%s .*grpc +\\+ LogicalSwitchPort vm1\n%s .*".formatted(second, first)),
        history);
    controller.close();
    start();
    assertEquals(history, run(0, "history"));
    assertEquals(1, run(0, "history", "--before", second, "--json").lines().count());
    assertEquals(run(0, "diff", second), run(0, "diff", first, "latest"));
    assertContains(
        "- LogicalSwitchPort vm1\n    - logical_switch: blue\n", run(0, "diff", second, first));
    assertContains("there is no revision 999", run(4, "diff", "999"));
    run(2, "rollback", "0");

    assertEquals(
        "heddlectl: revision %s cannot be rolled back: the later revision %s added LogicalSwitchPort vm1\n"
            .formatted(first, second),
        run(1, "rollback", first));
    assertContains("- LogicalSwitchPort vm1\n", run(7, "rollback", second, "--dry-run"));
    assertContains(": rolled back revision " + second + ", 1 row\n", run(0, "rollback", second));
    assertContains("rolls back " + second, run(0, "history"));
    assertEquals("", run(0, "diff", first, "latest"));
  }

  @Test
  void latestCommitIsRolledBackOnce() throws IOException {
    assertContains("the history has no commit", run(1, "rollback", "latest"));
    apply(file("blue.yaml", BLUE));
    var acl = apply(file("acl.yaml", SSH));
    assertContains("+ Acl (1000 to-lport tcp.dst == 22 allow)", run(0, "history"));
    assertContains(": rolled back revision " + acl, run(0, "rollback", "latest"));
    assertContains("has rolled it back already", run(1, "rollback", acl));
  }

  @Test
  void planNamesRowsThatOthersHaveAddedToAFile() throws IOException {
    var net = file("net.yaml", BLUE + VM1);
    apply("--prune", "--owner", "net", net);
    assertContains(": no changes.", run(0, "plan", "--prune", "--owner", "net", net));
    apply(file("acl.yaml", SSH));
    var plan = run(8, "plan", "--prune", "--owner", "net", net);
    assertContains("tcp.dst == 22 allow\n", plan);
    assertContains("other clients have added to them.", plan);
  }

  @Test
  void exportedRowsRestoreTheNetwork() throws IOException {
    apply(file("net.yaml", BLUE + VM1 + SSH));
    var exported = folder.resolve("rows.json");
    assertContains("Wrote 4 rows", run(0, "export", "--rows", exported.toString()));
    var text = Files.readString(exported);
    assertContains(": no changes.", run(0, "plan", exported.toString()));
    run(0, "delete", "LogicalSwitch", "blue");
    apply(exported.toString());
    run(0, "export", "--rows", exported.toString());
    assertEquals(text, Files.readString(exported));
  }

  @Test
  void anExportForOvnLosesNoProtectionByMistake() throws IOException {
    var database = folder.resolve("ovn.db");
    var names = "- {kind: DomainSet, name: far, domains: [example.org], servers: [192.0.2.53]}\n";
    var acl = SSH.replace("tcp.dst == 22", "ip4.dst == $far");
    apply(file("net.yaml", BLUE + names + acl));
    assertContains("degraded:", run(0, "export", "" + database));
    Files.delete(database);

    for (var protection :
        List.of(
            acl.replace("allow", "drop").replace("1000", "1001"),
            "- {kind: Guard, name: few, rule: deletes-at-most, limit: 9}")) {
      apply(file("more.yaml", protection));
      var refusal = run(1, "export", "" + database);
      assertContains("security:", refusal);
      assertContains("add --force", refusal);
      assertFalse(Files.exists(database));
      run(0, "export", "--force", "" + database);
      Files.delete(database);
      run(0, "rollback", "latest");
    }
  }

  @Test
  void outputHasNoReversedTextAndNoInternalKinds() throws IOException {
    apply(file("odd.yaml", "{kind: LogicalSwitch, name: \"a\\u202Eb\"}"));
    assertContains("a\uFFFDb", run(0, "list", "LogicalSwitch"));
    assertContains("a\uFFFDb", run(0, "history"));
    var help = run(0, "delete", "--help");
    assertTrue(help.contains("Chassis,") && !help.contains("RoleGeneration"), help);
  }

  @Test
  void unconfirmedCommitUndoesItself() throws IOException {
    run(2, "apply", "--confirm-within", "0s", file("blue.yaml", BLUE));
    var kept = apply("--confirm-within", "1h", file("blue.yaml", BLUE));
    assertContains("confirm by ", run(0, "history"));
    assertContains(": confirmed revision " + kept, run(0, "confirm"));
    assertContains("no commit waits", run(1, "confirm"));

    // The rollback passes a guard that would refuse it from a client.
    apply(file("guard.yaml", "{kind: Guard, name: keep, rule: deletes-at-most, limit: 0}"));
    var refused = apply(file("red.yaml", "{kind: LogicalSwitch, name: red}"));
    assertContains("Refused: guard keep", run(1, "rollback", refused));
    assertContains("A guard refuses it.", run(1, "rollback", refused, "--dry-run"));
    var lost = apply("--confirm-within", "1s", file("vm1.yaml", VM1));
    eventually("the rollback", () -> run(0, "history").contains("rolls back " + lost));
    run(4, "get", "LogicalSwitchPort", "vm1");
    run(0, "get", "LogicalSwitch", "blue");
    assertContains("was rolled back by revision", run(1, "confirm", lost));
  }

  @Test
  void keepingObservedConnectionsNeedsSamples() throws Exception {
    var blue = file("blue.yaml", BLUE);
    assertTrue(run(1, "plan", "--keep-observed", blue).contains("--keep-observed refuses it"));
    assertTrue(run(1, "apply", "--keep-observed", blue).contains("nothing is observed"));
    run(7, "plan", blue);
    apply("--prune", "--owner", "blue", blue);
    run(0, "apply", "--keep-observed", "--prune", "--owner", "blue", blue);
  }

  @Test
  void aFileOfResourcesAndRowsHasOneShortPlanThatCanBeSaved() throws IOException {
    var text =
        """
        owner: shop
        prune: true
        resources:
        - network: {name: blue, subnets: [10.0.0.0/24]}
        - port: {name: vm1, network: blue, mac: "52:54:00:00:00:01"}
        - rule: {name: closed, target: vm1, verdict: deny}
        - guard: {name: apart, rule: never-reaches, from: blue, to: vm1}
        - port: {name: vm2, network: blue}
        - {kind: StaticRoute, logical_router: blue, ip_prefix: 10.9.0.0/16, nexthop: discard}
        """
            .replace("from: blue", "from: vm2");
    var shop = file("shop.yaml", text);
    var saved = folder.resolve("shop.plan").toString();
    var plan = run(7, "plan", shop, "--out", saved);
    assertContains(
        """
          + port vm1
              + network: blue
              + addresses: 10.0.0.2
              + mac: 52:54:00:00:00:01
          + port vm2
        """,
        plan);
    assertContains("+ ip_prefix: 10.9.0.0/16", plan);
    assertContains("6 to add, 0 to change, 0 to delete", plan);
    assertFalse(plan.contains("tunnel_key"), plan);
    assertContains("+ LogicalSwitchPort vm1", run(7, "declare", "--plan", "--rows", shop));
    apply(saved);
    assertContains("the plan is stale", run(1, "declare", saved));
    assertContains(": no changes", run(0, "declare", shop));

    file(
        "shop.yaml",
        text.replace("name: vm2,", "name: vm2, egress_kbps: 500,")
            .replaceAll(".*StaticRoute.*", ""));
    assertContains("~ port vm2\n      + egress_kbps: 500\n", run(7, "plan", shop));
    assertContains(
        ": 1 changed, 1 removed\nchanges port vm2: egress_kbps\nremoves StaticRoute 10.9.0.0/16",
        run(0, "apply", shop));

    file("shop.yaml", text.replaceAll(".*(closed|apart).*", ""));
    assertContains("delete it by name first", run(1, "apply", shop));
    apply(
        file(
            "shop.yaml",
            text.replaceAll(".*(closed|apart).*", "") + "absent: [guard: {name: apart}]"));
  }

  @Test
  void oneRunReportsTheMistakesOfAllFiles() throws IOException {
    file("all/a.yaml", "{owner: a, purne: true}");
    file("all/b.yml", "- port: {name: p, netwrok: n, libvirt: perhaps}\n- {kind: Acl, prio: 1}");
    file("all/c.json", "");
    file("all/.hidden.yaml", "{");
    var all = folder.resolve("all").toString();
    var output = run(2, "plan", all);
    assertEquals(5, output.lines().count(), output);
    List.of(
            "similar names: prune",
            "similar names: network",
            "neither true nor false",
            "prio",
            "c.json: is empty")
        .forEach(part -> assertContains(part, output));

    file(
        "all/a.yaml",
        "- network: {name: n, subnets: [10.0.0.0/33]}\n- port: {name: lost, network: n}");
    file(
        "all/b.yml",
        "- network: {name: m, subnets: [10.0.1.0/24]}\n- port: {name: p, network: m, addresses: [10.9.9.9]}");
    file("all/c.json", "{\"rule\": {\"name\": \"r\", \"target\": \"m\", \"verdict\": \"permit\"}}");
    assertEquals(
        List.of("(network n)", "(port p)", "(rule r)"),
        run(2, "apply", all)
            .lines()
            .map(line -> line.replaceFirst(".*?(\\(.*?\\)).*", "$1"))
            .toList());
  }
}
