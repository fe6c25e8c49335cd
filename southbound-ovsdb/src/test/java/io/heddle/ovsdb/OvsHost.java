package io.heddle.ovsdb;

import io.heddle.model.Eventually;
import io.heddle.model.Needs;
import io.heddle.model.ProgramOutput;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A real ovsdb-server and ovs-vswitchd in a folder of their own. The datapath is a dummy, so no
 * root and no kernel module is needed.
 */
final class OvsHost implements AutoCloseable {
  static final Path SCHEMA = Path.of("/usr/share/openvswitch/vswitch.ovsschema");

  private final String name;
  private final Path folder;
  private final String program;
  private final List<String> remotes;
  private Optional<Process> database = Optional.empty();
  private Optional<Process> vswitch = Optional.empty();

  private OvsHost(String name, Path folder, List<String> remotes, String program) {
    this.program = program;
    this.name = name;
    this.folder = folder;
    this.remotes = remotes;
  }

  /**
   * @param remotes further addresses where the database listens, such as "ptcp:PORT:127.0.0.1"
   */
  static OvsHost start(String name, String... remotes) {
    return start(name, SCHEMA, "ovs-vswitchd", remotes);
  }

  /** A host that asks for a tunnel port for each other host. */
  static OvsHost withPerHostPorts(String name) {
    var host = start(name);
    host.vsctl(
        "--no-wait", "set", "Open_vSwitch", ".", "external_ids:heddle-tunnel-ports=per-host");
    return host;
  }

  /** A host with the ovs-vswitchd and the schema of Debian 13, whatever this machine has. */
  static OvsHost recent(String name) {
    var unpacked = Path.of("../.run/oracle").toAbsolutePath();
    return start(
        name,
        unpacked.resolve("schemas/vswitch.ovsschema"),
        unpacked.resolve("bin/ovs-vswitchd").toString());
  }

  private static OvsHost start(String name, Path schema, String program, String... remotes) {
    Needs.openVswitch();
    Needs.file(schema);
    try {
      var host =
          new OvsHost(name, Files.createTempDirectory("ovs-" + name), List.of(remotes), program);
      host.run("ovsdb-tool", "create", host.path("conf.db"), schema.toString());
      host.startDatabase();
      host.vsctl("--no-wait", "init");
      host.startVswitch();
      return host;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  String name() {
    return name;
  }

  private String path(String file) {
    return folder.resolve(file).toString();
  }

  void startDatabase() {
    var command =
        new ArrayList<>(
            List.of(
                Needs.program("ovsdb-server"),
                path("conf.db"),
                "--remote=punix:" + path("db.sock"),
                "--remote=db:Open_vSwitch,Open_vSwitch,manager_options",
                "--private-key=db:Open_vSwitch,SSL,private_key",
                "--certificate=db:Open_vSwitch,SSL,certificate",
                "--ca-cert=db:Open_vSwitch,SSL,ca_cert",
                "--unixctl=" + path("db.ctl"),
                "--log-file=" + path("db.log"),
                "-vconsole:off"));
    remotes.forEach(remote -> command.add("--remote=" + remote));
    database = Optional.of(spawn(command));
    Eventually.eventually("the database listens", () -> Files.exists(Path.of(path("db.sock"))));
  }

  void startVswitch() {
    vswitch =
        Optional.of(
            spawn(
                List.of(
                    Needs.program(program),
                    "unix:" + path("db.sock"),
                    "--enable-dummy=override",
                    "--disable-system",
                    "--unixctl=" + path("vswitchd.ctl"),
                    "--log-file=" + path("vswitchd.log"),
                    "-vconsole:off")));
  }

  void killDatabase() {
    kill(database);
    try {
      Files.deleteIfExists(Path.of(path("db.sock")));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  void killVswitch() {
    kill(vswitch);
  }

  /** Pauses or resumes the database server's process, as if the host hung. */
  void freezeDatabase(boolean frozen) {
    var signal = frozen ? "-STOP " : "-CONT ";
    run("sh", "-c", "kill " + signal + database.orElseThrow().pid());
  }

  private static void kill(Optional<Process> process) {
    process.ifPresent(p -> p.destroyForcibly().onExit().join());
  }

  private Process spawn(List<String> command) {
    try {
      var builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder.environment().put("OVS_RUNDIR", folder.toString());
      builder.environment().put("OVS_LOGDIR", folder.toString());
      return builder.redirectOutput(folder.resolve("out").toFile()).start();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Connects directly to the host's database, which is faster than starting ovs-vsctl. */
  SocketChannel database() throws IOException {
    return SocketChannel.open(UnixDomainSocketAddress.of(path("db.sock")));
  }

  /** Runs ovs-vsctl, which waits up to a minute for ovs-vswitchd, and returns its output. */
  String vsctl(String... arguments) {
    var command =
        new ArrayList<>(
            List.of("ovs-vsctl", "--retry", "--timeout=60", "--db=unix:" + path("db.sock")));
    command.addAll(List.of(arguments));
    return run(command.toArray(String[]::new));
  }

  /** Reaches the columns that the installed ovs-vsctl does not know. Quotes may be single. */
  void transact(String operation) {
    var request = "['Open_vSwitch', " + operation + "]";
    run("ovsdb-client", "transact", "unix:" + path("db.sock"), request.replace('\'', '"'));
  }

  /** Runs a command in ovsdb-server. */
  void databaseCommand(String... words) {
    run(
        Stream.concat(Stream.of("ovs-appctl", "-t", path("db.ctl")), Stream.of(words))
            .toArray(String[]::new));
  }

  /** How often managers have requested all tables since ovsdb-server began to log its messages. */
  long fullReads() {
    return run("cat", path("db.log"))
        .lines()
        .filter(
            line ->
                line.contains("|tcp:")
                    && line.contains("method=\"monitor\"")
                    && line.contains("\"Interface\""))
        .count();
  }

  /** Runs a command in ovs-vswitchd. */
  String appctl(String command) {
    return run("ovs-appctl", "-t", path("vswitchd.ctl"), command);
  }

  /** Joins the host with the one command from the manual. */
  void join(int port, String encapType, String encapIp) {
    join("tcp:127.0.0.1:" + port, encapType, encapIp);
  }

  void join(String manager, String encapType, String encapIp) {
    vsctl(
        "--no-wait",
        "set-manager",
        manager,
        "--",
        "set",
        "Open_vSwitch",
        ".",
        "external_ids:system-id=" + name,
        "external_ids:hostname=" + name + ".example",
        "external_ids:ovn-encap-type=\"" + encapType + "\"",
        "external_ids:ovn-encap-ip=" + encapIp);
  }

  /** Adds a VM's interface with that logical port as its iface-id. */
  void plug(String device, String ifaceId) {
    vsctl(
        "add-port",
        "br-int",
        device,
        "--",
        "set",
        "Interface",
        device,
        "type=dummy",
        "external_ids:iface-id=" + ifaceId);
  }

  /** One column of one row, as ovs-vsctl prints it; empty if the row does not exist. */
  String get(String table, String record, String column) {
    return vsctl("--if-exists", "get", table, record, column).strip();
  }

  /** Heddle's transactions in this host's database log, found by their comments. */
  List<String> log() {
    return run("ovsdb-tool", "-mm", "show-log", path("conf.db"))
        .lines()
        .filter(line -> line.contains("\"heddle: "))
        .toList();
  }

  /** The bridge's ports; empty if the bridge does not exist. */
  List<String> ports(String bridge) {
    return ofBridge("list-ports", bridge);
  }

  List<String> controllers(String bridge) {
    return ofBridge("get-controller", bridge);
  }

  private List<String> ofBridge(String command, String bridge) {
    return vsctl("list-br").lines().anyMatch(bridge::equals)
        ? vsctl(command, bridge).lines().toList()
        : List.of();
  }

  private String run(String... command) {
    return ProgramOutput.of(new ProcessBuilder(command));
  }

  @Override
  public void close() {
    kill(vswitch);
    kill(database);
    try (var files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
