package io.heddle.it.follower;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import io.heddle.it.follower.RunningOvn.Version;
import io.heddle.model.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code heddlectl migrate check} and {@code export}, and backups of OVN. */
class CheckAndExportIT extends FollowerTestBase {
  private static String check(int status, String... arguments) {
    var words = Stream.concat(Stream.of("migrate", "check"), Stream.of(arguments));
    var answer = FollowingController.alone(words.toArray(String[]::new));
    assertEquals(status, answer.status(), answer.output());
    return answer.output();
  }

  private static void assertInOrder(String text, String... parts) {
    var pattern =
        Stream.of(parts).map(Pattern::quote).collect(Collectors.joining(".*", "(?s).*", ".*"));
    assertTrue(text.matches(pattern), text);
  }

  @ParameterizedTest
  @EnumSource
  void checkReadsServersFilesAndBackups(Version version) throws Exception {
    ovn = new RunningOvn(version, folder);
    ovn.run(RunningOvn.NETWORK);
    assertInOrder(
        check(0, ovn.northbound(), ovn.southbound()), "and 2 hosts. Obstacles: 0, problems: 0");
    assertInOrder(
        check(0, ovn.northbound()), "Obstacles: 0, problems: 0", "add the southbound database");

    ovn.run(
        """
        nb --name=odd acl-add sw0 to-lport 5 'reg0 == 1' drop -- set Logical_Switch sw0 other_config:interconn-typo=x
        nb lsp-add sw0 vt -- lsp-set-type vt vtep -- set NB_Global . ipsec=true
        nb lr-add edge -- set Logical_Router edge options:dynamic-routing=true
        nb ls-add fabric -- set Logical_Switch fabric other_config:dynamic-routing-vni=100
        sb chassis-add hv3 vxlan 192.0.2.3
        """);
    var before = ovn.rows(ovn.northbound());
    var live = check(1, "unix:" + ovn.file("none") + "," + ovn.northbound(), ovn.southbound());
    assertInOrder(
        live,
        "prevents the migration:",
        "NbGlobal ipsec",
        "Chassis hv3: it has only vxlan",
        "outage:",
        "LogicalRouter edge: a moved host exchanges no routes with its FRR",
        "LogicalSwitch fabric: a moved host exchanges no routes with its FRR",
        "failure:",
        "Acl odd",
        "reg0",
        "LogicalSwitchPort vt",
        "VTEP",
        "degraded:",
        "LogicalSwitch sw0",
        "interconn-typo",
        "notice:",
        "Nat ",
        "docs/gateways.md#restrictions-of-nat",
        "Obstacles: 2");
    assertFalse(live.contains("no certificate"), live);
    assertEquals(before, ovn.rows(ovn.northbound()));

    assertEquals(live, check(1, ovn.file("nb.db"), ovn.file("sb.db")));
    ovn.run(
        "ovsdb-client backup %s >nb.backup; ovsdb-client backup %s >sb.backup"
            .formatted(ovn.northbound(), ovn.southbound()));
    assertEquals(live, check(1, ovn.file("nb.backup"), ovn.file("sb.backup")));
    ovn.run("gzip <nb.backup >nb.packed");
    assertEquals(live, check(1, ovn.file("nb.packed"), ovn.file("sb.backup")));
    var json = JsonParser.parseString(check(1, "--json", ovn.file("nb.backup"))).getAsJsonObject();
    assertEquals(
        "ipsec",
        json.getAsJsonArray("obstacles").get(0).getAsJsonObject().get("name").getAsString());
  }

  @Test
  void checkReportsOnlyWhatTheValuesChange() throws Exception {
    ovn = new RunningOvn(Version.INSTALLED, folder);
    ovn.run(
        """
        nb ls-add s -- set Logical_Switch s other_config:mcast_snoop=false other_config:vlan-passthru=false
        nb --id=@d create DHCP_Options cidr=10.0.0.0/24 options:mtu=8942 options:lease_time=60 \\
          options:server_id=10.0.0.1 'options:server_mac="00:00:00:00:ff:01"' -- lsp-add s a -- lsp-add s b \\
          -- set Logical_Switch_Port a dhcpv4_options=@d
        nb lsp-set-options a requested-chassis=hv1 -- lsp-set-options b requested-chassis=hv2 \\
          -- lsp-set-addresses a '00:00:00:00:00:0a 10.0.0.10' -- lsp-set-port-security a '00:00:00:00:00:0a 10.0.0.10'
        nb pg-add all a b; nb acl-add all to-lport 1001 'outport == @all && ip4' drop; nb lb-add web 10.96.0.1:80 10.0.0.10:80
        """);
    assertEquals(List.of("dhcpv4_options", "options"), subjects());
    ovn.run(
        """
        nb set Logical_Switch s other_config:mcast_snoop=true -- lsp-set-options a requested-chassis=hv1,hv2
        nb lsp-set-type b external
        """);
    assertEquals(
        List.of(
            "dhcpv4_options",
            "options",
            "options:requested-chassis",
            "other_config:mcast_snoop",
            "ports"),
        subjects().stream().filter(subject -> !subject.contains(" ")).toList());
  }

  /** The beginnings of the differences that a check without hosts reports. */
  private List<String> subjects() {
    var report = JsonParser.parseString(check(0, "--json", ovn.northbound())).getAsJsonObject();
    return report.getAsJsonArray("differences").asList().stream()
        .map(one -> one.getAsJsonObject().get("message").getAsString().replaceFirst(": .*", ""))
        .sorted()
        .toList();
  }

  @Test
  void checkReadsTheFileOfAClustersMember() throws Exception {
    ovn = new RunningOvn(Version.INSTALLED, folder);
    ovn.run(RunningOvn.NETWORK);
    var member = "unix:" + ovn.file("member.sock");
    ovn.run(
        "ovsdb-client backup %s >copy.db; ovsdb-tool create-cluster member.db copy.db tcp:127.0.0.1:%d"
            .formatted(ovn.northbound(), FreePort.next()));
    ovn.start("member", "ovsdb-server member.db --remote=p" + member);
    ovn.await(member, "OVN_Northbound");
    ovn.run(
        """
        c() { nbctl --db=%s "$@"; }
        c set Logical_Switch sw0 other_config:first=1; ovs-appctl -t $PWD/member.ctl ovsdb-server/compact
        ovsdb-client convert %1$s %s
        c set Logical_Switch sw0 other_config:second=1 other_config:third=1
        c remove Logical_Switch sw0 other_config third -- lsp-del vm2
        """
            .formatted(member, Version.OVN_25_03.schema("ovn-nb")));

    var report = check(0, ovn.file("member.db"));
    assertEquals(check(0, member), report);
    assertInOrder(report, "other_config[first]", "other_config[second]", "schema 7.11.0");
    assertFalse(report.contains("third"), report);
  }

  @Test
  void checkExplainsUnusableSources() throws Exception {
    ovn = new RunningOvn(Version.INSTALLED, folder);
    ovn.run(
        "ovsdb-client backup "
            + ovn.northbound()
            + " | head -c -9 >cut.db; echo hello >text; : >empty");
    assertInOrder(check(2, ovn.file("cut.db")), "record 2 is damaged or incomplete");
    assertInOrder(check(2, ovn.file("text")), "not a database file or a backup");
    assertInOrder(check(2, ovn.file("empty")), "it is empty");
    assertInOrder(check(2, ovn.file("none")), "there is no such file");
    assertInOrder(check(2, ovn.file("sb.db")), "contains OVN_Southbound, not OVN_Northbound");
    assertInOrder(check(2, "tcp:127.0.0.1"), "is not tcp:HOST:PORT");
    assertInOrder(check(3, "unix:" + ovn.file("none")), "OVN_Northbound cannot be read at unix:");
  }

  @ParameterizedTest
  @EnumSource
  void ovnRunsOnTheExport(Version version) throws Exception {
    begin(version);
    heddle.start(ovn);
    heddle.succeed("migrate", "finish", "--force");
    ovn.run(
        "nbctl --db="
            + heddle.northbound
            + " lsp-add sw0 later -- lsp-set-addresses later dynamic");
    var rows = ovn.rows(heddle.northbound);
    assertInOrder(
        heddle.succeed("export", ovn.file("exported.db"), "--schema", ovn.northbound()),
        "Nothing is left out");

    ovn.stop("nb");
    ovn.stop("sb");
    ovn.run("cp exported.db nb.db");
    ovn.startDatabases();
    assertEquals(rows, ovn.rows(ovn.northbound()));
    ovn.run(
        "nb sync; sb get Port_Binding later mac; ovsdb-client restore "
            + ovn.northbound()
            + " <exported.db");
  }

  @Test
  void exportNamesOptionsThatOnlyHeddleHas() throws Exception {
    begin(Version.INSTALLED);
    ovn.run("nb lsp-add sw0 access -- lsp-set-options access vlan_tag=7");
    heddle.start(ovn);
    heddle.assertRefuses("add --force", "export", ovn.file("own.db"), "--schema", ovn.northbound());
    assertFalse(Files.exists(Path.of(ovn.file("own.db"))));
    assertInOrder(
        heddle.succeed("export", ovn.file("own.db"), "--schema", ovn.northbound(), "--force"),
        "security:",
        "access: options:vlan_tag has no effect in OVN");
  }

  @Test
  void exportNamesWhatAnOlderOvnLacks() throws Exception {
    begin(Version.OVN_25_03);
    // Debian 13 has no OVN that is old enough.
    var old = JsonParser.parseString(Files.readString(Path.of(Version.INSTALLED.schema("ovn-nb"))));
    assumeTrue(
        old.getAsJsonObject().get("version").getAsString().equals("7.0.0"),
        "applies only to OVN 23.03");
    ovn.run(
        """
        nb --tier=1 --name=tiered acl-add sw0 to-lport 7 ip6 drop -- --name=passing acl-add sw0 to-lport 8 udp pass
        nb --match='tcp' lr-nat-add lr0 snat 198.51.100.8 10.0.0.8 -- create Sampling_App type=drop id=1
        nb qos-add sw0 to-lport 5 ip4 dscp=3 mark=9
        """);
    heddle.start(ovn);

    assertInOrder(
        heddle.succeed(
            "export",
            ovn.file("old.db"),
            "--schema",
            Version.INSTALLED.schema("ovn-nb"),
            "--force"),
        "security:",
        "Acl",
        "failure:",
        "Nat",
        "the row is left out: match",
        "SamplingApp",
        "no table Sampling_App",
        "degraded:",
        "Qos",
        "action is left out",
        "It lacks what is listed above");
    var exported = "unix:" + ovn.file("old.sock");
    ovn.start("old", "ovsdb-server old.db --remote=p" + exported);
    ovn.await(exported, "OVN_Northbound");
    var list = "ovn-nbctl --db=" + exported + " --bare --columns=";
    assertEquals("tiered", ovn.run(list + "name list ACL"));
    assertEquals("198.51.100.1", ovn.run(list + "external_ip list NAT"));
    assertEquals("dscp=3", ovn.run(list + "action list QoS"));

    // Heddle's own schema is that of OVN 26.03.
    assertInOrder(
        heddle.succeed("export", ovn.file("new.db"), "--schema", heddle.northbound),
        "Nothing is left out");
    ovn.run("ovsdb-tool compact new.db");
    heddle.assertRefuses(
        "not of OVN_Northbound",
        "export",
        ovn.file("x.db"),
        "--schema",
        Version.INSTALLED.schema("ovn-sb"));
  }

  @ParameterizedTest
  @EnumSource
  void ovsdbClientRestoresABackupOfOvn(Version version) throws Exception {
    begin(version);
    ovn.run(
        "ovsdb-client backup %s >nb.backup; ovsdb-client --force restore %s <nb.backup"
            .formatted(ovn.northbound(), heddle.northbound));

    UnaryOperator<List<String>> withoutUuids =
        rows -> rows.stream().map(row -> row.replaceAll("[0-9a-f-]{36}", "UUID")).sorted().toList();
    assertEquals(
        withoutUuids.apply(ovn.rows(ovn.northbound())),
        withoutUuids.apply(ovn.rows(heddle.northbound)));
  }
}
