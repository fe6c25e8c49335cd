package io.heddle.it.follower;

import io.heddle.it.lab.Command;
import io.heddle.it.oracle.OracleFiles;
import io.heddle.model.FreePort;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** OVN's two databases and ovn-northd. ovn-sbctl stands in for the hosts. */
final class RunningOvn implements AutoCloseable {
  enum Version {
    /** That of this machine: 23.03 on Debian 12. */
    INSTALLED,
    OVN_25_03;

    String program(String name) {
      return this == INSTALLED ? name : OracleFiles.program(name);
    }

    String schema(String name) {
      return this == INSTALLED ? "/usr/share/ovn/" + name + ".ovsschema" : OracleFiles.schema(name);
    }
  }

  /** A bit of everything. The deleted switch and port leave gaps in the keys. */
  static final String NETWORK =
      """
      nb ls-add gone; nb lr-add lr0; nb ls-add pub; nb ls-add sw0 -- lsp-add sw0 old
      nb ls-del gone -- lsp-del old
      nb set Logical_Switch sw0 other_config:subnet=10.0.0.0/24 other_config:ipv6_prefix=fd00::
      attach() { nb lrp-add lr0 lr0-$1 $2 $3 -- lsp-add $1 $1-lr0 -- lsp-set-type $1-lr0 router \
        -- lsp-set-addresses $1-lr0 router -- lsp-set-options $1-lr0 router-port=lr0-$1; }
      attach sw0 00:00:00:00:ff:01 10.0.0.1/24; attach pub 00:00:00:00:ff:02 198.51.100.1/24
      nb lsp-add pub phys -- lsp-set-type phys localnet -- lsp-set-addresses phys unknown \
        -- lsp-set-options phys network_name=phys \
        -- lrp-set-gateway-chassis lr0-pub hv1 20 -- lrp-set-gateway-chassis lr0-pub hv2 10
      for p in vm0 vm1 vm2; do nb lsp-add sw0 $p -- lsp-set-addresses $p dynamic; done
      nb lsp-del vm0 -- pg-add all vm1 vm2
      nb acl-add all to-lport 1001 'outport == @all && ip4' allow-related \
        -- lr-nat-add lr0 snat 198.51.100.1 10.0.0.0/24 -- lr-route-add lr0 0.0.0.0/0 198.51.100.254 \
        -- lb-add web 10.96.0.1:80 10.0.0.3:80 tcp -- ls-lb-add sw0 web -- meter-add log drop 10 pktps
      for n in 1 2; do
        sb chassis-add hv$n geneve 192.0.2.$n -- lsp-bind vm$n hv$n -- set Port_Binding vm$n up=true \
          -- set Chassis hv$n other_config:ovn-bridge-mappings=phys:br-ex other_config:ct-no-masked-label=true
      done
      nb sync
      """;

  private static final Duration PATIENCE = Duration.ofSeconds(120);

  final Version version;
  private final Path folder;
  private final int port = FreePort.next();
  private final boolean clustered;
  private final Map<String, Process> processes = new HashMap<>();

  RunningOvn(Version version, Path folder) {
    this(version, folder, false);
  }

  /**
   * @param clustered whether each database has three servers, such as "nb0" to "nb2"
   */
  RunningOvn(Version version, Path folder, boolean clustered) {
    this.version = version;
    this.folder = folder;
    this.clustered = clustered;
    if (clustered) {
      startCluster("nb", "OVN_Northbound");
      startCluster("sb", "OVN_Southbound");
    } else {
      run("ovsdb-tool create nb.db " + version.schema("ovn-nb"));
      run("ovsdb-tool create sb.db " + version.schema("ovn-sb"));
      startDatabases();
    }
    start(
        "northd",
        version.program("ovn-northd")
            + " --ovnnb-db="
            + northbound()
            + " --ovnsb-db="
            + southbound());
    run("nb init");
  }

  String northbound() {
    return clustered ? members("nb") : "tcp:127.0.0.1:" + port;
  }

  String southbound() {
    return clustered ? members("sb") : "unix:" + file("sb.sock");
  }

  private String members(String database) {
    return Stream.of(0, 1, 2)
        .map(i -> "unix:" + file(database + i + ".sock"))
        .collect(Collectors.joining(","));
  }

  /** The first member is the leader. */
  private void startCluster(String name, String database) {
    var first = "unix:" + file(name + "0.raft");
    run(
        "ovsdb-tool create-cluster %s0.db %s %s"
            .formatted(name, version.schema("ovn-" + name), first));
    for (int i = 0; i < 3; i++) {
      var member = name + i;
      if (i > 0) {
        run(
            "ovsdb-tool join-cluster %s.db %s unix:%s %s"
                .formatted(member, database, file(member + ".raft"), first));
      }
      startMember(member);
      await("unix:" + file(member + ".sock"), database);
    }
  }

  void startMember(String member) {
    start(member, "ovsdb-server %s.db --remote=punix:%s".formatted(member, file(member + ".sock")));
  }

  /** Returns the running member that leads the cluster "nb" or "sb". */
  String leader(String name) {
    var database = name.equals("nb") ? "OVN_Northbound" : "OVN_Southbound";
    return run(
        """
        while :; do for m in %1$s0 %1$s1 %1$s2; do
          if ovs-appctl -t $PWD/$m.ctl cluster/status %2$s 2>/dev/null | grep -qx 'Role: leader'; then echo $m; exit; fi
        done; sleep 0.1; done
        """
            .formatted(name, database));
  }

  String file(String name) {
    return folder.resolve(name).toString();
  }

  void startDatabases() {
    start("nb", "ovsdb-server nb.db --remote=ptcp:" + port + ":127.0.0.1");
    start(
        "sb",
        "ovsdb-server sb.db --remote=p"
            + southbound()
            + " --remote=db:OVN_Southbound,SB_Global,connections");
    await(northbound(), "OVN_Northbound");
    await(southbound(), "OVN_Southbound");
  }

  void await(String address, String database) {
    run(
        "until ovsdb-client wait "
            + address
            + " "
            + database
            + " connected --timeout=1 2>/dev/null; do :; done");
  }

  /** Starts a daemon of Open vSwitch or OVN in the folder. */
  void start(String name, String command) {
    launch(name, command + " --no-chdir --unixctl=" + file(name + ".ctl"));
  }

  /** Starts ovn-controller for the database of a host, with the folder as its run directory. */
  void startController(String database) {
    launch(
        "controller",
        "env OVS_RUNDIR=$PWD OVN_RUNDIR=$PWD "
            + version.program("ovn-controller")
            + " --pidfile "
            + database);
  }

  private void launch(String name, String command) {
    var line = "cd " + folder + " && exec " + command;
    var log = Redirect.appendTo(folder.resolve(name + ".log").toFile());
    processes.put(name, Command.start(List.of("sh", "-c", line), Map.of(), log));
  }

  /** Sends a signal, such as "STOP", to a daemon. */
  void signal(String name, String signal) {
    run("kill -" + signal + " " + processes.get(name).pid());
  }

  void stop(String name) {
    processes.remove(name).destroyForcibly().onExit().join();
  }

  /**
   * Runs a script in the folder. It has the commands "nb", which waits for ovn-northd, "nbctl" and
   * "sb".
   */
  String run(String script) {
    var commands =
        """
        cd %s
        nbctl() { %s "$@"; }
        nb() { nbctl --db=%s --wait=sb "$@"; }
        sb() { %s --db=%s "$@"; }
        """
            .formatted(
                folder,
                version.program("ovn-nbctl"),
                northbound(),
                version.program("ovn-sbctl"),
                southbound());
    return Command.run(List.of("sh", "-ec", commands + script), Map.of(), PATIENCE).strip();
  }

  /** Returns all rows of a database as this version's ovn-nbctl prints them, without results. */
  List<String> rows(String address) {
    var tables =
        "NB_Global Logical_Switch Logical_Switch_Port Logical_Router Logical_Router_Port ACL NAT Port_Group"
            + " Logical_Router_Static_Route Load_Balancer Gateway_Chassis Meter Meter_Band Address_Set QoS"
            + " DHCP_Options DNS HA_Chassis HA_Chassis_Group Logical_Router_Policy Load_Balancer_Health_Check"
            + " Load_Balancer_Group Static_MAC_Binding";
    var text =
        run(
            "nbctl --no-leader-only --db="
                + address
                + " -- list "
                + tables.replace(" ", " -- list "));
    return Stream.of(text.split("(?m)^(?=_uuid)"))
        .map(row -> row.replaceAll("(?m)^(up|status|[sh]._cfg|\\w+_timestamp) .*\n?", ""))
        .map(
            row -> row.replaceAll("(, )?redirect-tnl-key=\"\\d+\"", "").replace("{, ", "{").strip())
        .sorted()
        .toList();
  }

  /** Returns the tunnel keys of switches, routers and ports by name, except those of gateways. */
  Map<String, String> keys(String southbound) {
    var list =
        version.program("ovn-sbctl")
            + " --db="
            + southbound
            + " --bare --format=csv --no-headings ";
    var text =
        run(
            list
                + "--columns=logical_port,tunnel_key list Port_Binding | grep -v ^cr-\n"
                + list
                + "--columns=external_ids,tunnel_key list Datapath_Binding | sed 's/.*name=//'");
    return text.lines()
        .map(line -> line.split(",", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  /** Returns the name of the chassis in a column of a port's binding; empty for none. */
  String chassis(String port, String column) {
    return run(
        "for c in $(sb --bare --columns=%s find Port_Binding logical_port=%s); do sb get Chassis $c name; done"
            .formatted(column, port));
  }

  @Override
  public void close() {
    List.copyOf(processes.keySet()).forEach(this::stop);
  }
}
