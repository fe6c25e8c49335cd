package io.heddle.openflow;

import io.heddle.model.Eventually;
import io.heddle.model.Needs;
import io.heddle.model.ProgramOutput;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A real ovsdb-server and ovs-vswitchd in a folder of their own, with one bridge, br-int. */
final class OvsSwitch implements AutoCloseable {
  private static final Path SCHEMA = Path.of("/usr/share/openvswitch/vswitch.ovsschema");
  private static final Pattern COOKIE = Pattern.compile("cookie=0x([0-9a-f]+)");
  private static final Pattern DURATION = Pattern.compile("duration=([0-9.]+)s");
  private static final Pattern ROLE = Pattern.compile(":([0-9]+)\"*,([a-z]+)");
  private static final Pattern TABLE = Pattern.compile("table=([0-9]+)");

  /** Open vSwitch's NETDEV_DUMMY_MAX_QUEUE; its queue to a controller holds as many. */
  static final int PORT_HOLDS = 100;

  /** By default, the switch discards the bundle of a controller that pauses for ten seconds. */
  static final String LASTING_BUNDLES = "other_config:bundle-idle-timeout=3600";

  private final Path folder;
  private final String datapathId;
  private final Process database;
  private Process vswitch;

  private OvsSwitch(Path folder, String datapathId) {
    this.folder = folder;
    this.datapathId = datapathId;
    run("ovsdb-tool", "create", path("conf.db"), SCHEMA.toString());
    this.database =
        spawn(
            Needs.program("ovsdb-server"),
            path("conf.db"),
            "--remote=punix:" + path("db.sock"),
            "--unixctl=" + path("db.ctl"),
            "--log-file=" + path("db.log"),
            "-vconsole:off");
    Eventually.eventually("the database listens", () -> Files.exists(Path.of(path("db.sock"))));
    startVswitch();
    vsctl(
        "add-br",
        "br-int",
        "--",
        "set",
        "bridge",
        "br-int",
        "datapath_type=dummy",
        "fail_mode=secure",
        "protocols=OpenFlow13",
        "other_config:datapath-id=" + datapathId,
        "--",
        "set",
        "Open_vSwitch",
        ".",
        LASTING_BUNDLES);
  }

  /**
   * @param number the datapath ID
   */
  static OvsSwitch start(long number) {
    Needs.openVswitch();
    try {
      return new OvsSwitch(Files.createTempDirectory("ovs"), "%016x".formatted(number));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  String datapathId() {
    return datapathId;
  }

  private String path(String file) {
    return folder.resolve(file).toString();
  }

  void startVswitch() {
    vswitch =
        spawn(
            Needs.program("ovs-vswitchd"),
            "unix:" + path("db.sock"),
            "--enable-dummy=override",
            "--disable-system",
            "--unixctl=" + path("vswitchd.ctl"),
            "--log-file=" + path("vswitchd.log"),
            "-vconsole:off");
  }

  void killVswitch() {
    kill(vswitch);
  }

  /** Pauses or resumes ovs-vswitchd, as if the host hung. */
  void freeze(boolean frozen) {
    run("sh", "-c", "kill " + (frozen ? "-STOP " : "-CONT ") + vswitch.pid());
  }

  void connect(int... ports) {
    connect(IntStream.of(ports).mapToObj(port -> "tcp:127.0.0.1:" + port).toArray(String[]::new));
  }

  /** Replaces the bridge's controllers, with one command, because starting one takes long. */
  void connect(String... controllers) {
    var command = new ArrayList<String>();
    var names = new ArrayList<String>();
    for (var target : controllers) {
      var name = "@c" + names.size();
      names.add(name);
      command.addAll(List.of("--id=" + name, "create", "Controller", "target=\"" + target + "\""));
      // As Heddle sets it: Open vSwitch abandons a handshake after this time.
      int backoff = target.startsWith("ssl:") ? 8_000 : 1_000;
      command.addAll(List.of("max_backoff=" + backoff, "inactivity_probe=0", "--"));
    }
    command.addAll(List.of("set", "Bridge", "br-int", "controller=" + names));
    vsctl(command.toArray(String[]::new));
  }

  /** Open vSwitch 3.1 applies inactivity_probe only at the first change after it has connected. */
  void endProbes() {
    vsctl("set", "Open_vSwitch", ".", "external_ids:reconfigured=true");
  }

  /** Keeps UDP connections in these zones for an hour instead of a minute. */
  void keepConnections(int... zones) {
    vsctl(
        "--id=@d create Datapath datapath_version=0 -- set Open_vSwitch . datapaths:dummy=@d"
            .split(" "));
    for (int zone : zones) {
      vsctl("add-zone-tp", "dummy", "zone=" + zone, "udp_first=3600", "udp_single=3600");
    }
  }

  /** The role of each controller by its port: "master", "slave" or "other". */
  Map<Integer, String> roles() {
    var roles = new TreeMap<Integer, String>();
    vsctl("--format=csv", "--no-headings", "--columns=target,role", "list", "controller")
        .lines()
        .map(ROLE::matcher)
        .filter(Matcher::find)
        .forEach(found -> roles.put(Integer.valueOf(found.group(1)), found.group(2)));
    return roles;
  }

  String vsctl(String... arguments) {
    return run(
        all(
            List.of("ovs-vsctl", "--retry", "--timeout=60", "--db=unix:" + path("db.sock")),
            arguments));
  }

  /** Runs ovs-ofctl with the command, the bridge and the other arguments, in this order. */
  String ofctl(String command, String... arguments) {
    return run(all(ofctlCommand(command), arguments));
  }

  /** Adds flows in the syntax of ovs-ofctl, with one process for all. */
  void addFlows(List<String> flows) {
    try {
      ofctl("add-flows", Files.write(folder.resolve("flows"), flows).toString());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * Sends encoded messages to the bridge.
   *
   * @return the errors in the replies, in hexadecimal digits without OpenFlow's header
   */
  List<String> openflow(List<byte[]> messages) {
    try (var socket = SocketChannel.open(UnixDomainSocketAddress.of(path("br-int.mgmt")))) {
      write(socket, Requests.hello());
      for (var message : messages) {
        write(socket, message);
      }
      write(socket, Requests.barrier(1));
      var errors = new ArrayList<String>();
      int type = 0;
      while (type != Protocol.BARRIER_REPLY) {
        var header = read(socket, Protocol.HEADER);
        type = header.get(1);
        var body = read(socket, header.getShort(2) - Protocol.HEADER);
        if (type == Protocol.ERROR) {
          errors.add(
              HexFormat.of()
                  .formatHex(
                      body.array(), body.arrayOffset(), body.arrayOffset() + body.capacity()));
        }
      }
      return errors;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static void write(SocketChannel socket, byte[] message) throws IOException {
    var bytes = ByteBuffer.wrap(message);
    while (bytes.hasRemaining()) {
      socket.write(bytes);
    }
  }

  private static ByteBuffer read(SocketChannel socket, int length) throws IOException {
    var bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (socket.read(bytes) < 0) {
        throw new AssertionError("the switch hung up");
      }
    }
    return bytes;
  }

  private List<String> ofctlCommand(String command) {
    return List.of("ovs-ofctl", "-O", "OpenFlow13", command, "unix:" + path("br-int.mgmt"));
  }

  String appctl(String... arguments) {
    return run(all(List.of("ovs-appctl", "-t", path("vswitchd.ctl")), arguments));
  }

  private static String[] all(List<String> first, String... more) {
    var command = new ArrayList<>(first);
    command.addAll(List.of(more));
    return command.toArray(String[]::new);
  }

  /**
   * Adds a port of type dummy to br-int. Its sent frames are captured in a file; a test injects the
   * frames that it receives.
   */
  void dummyPort(String name, int ofport) {
    vsctl(
        "add-port",
        "br-int",
        name,
        "--",
        "set",
        "interface",
        name,
        "type=dummy",
        "options:tx_pcap=" + path(name + ".pcap"),
        "ofport_request=" + ofport);
  }

  /** Makes a port receive a frame, given in hexadecimal. */
  void receive(String port, String frame) {
    appctl("netdev-dummy/receive", port, frame);
  }

  /** Makes a port receive several frames, at most {@link #PORT_HOLDS}. */
  void receive(String port, List<String> frames) {
    var arguments = new ArrayList<>(List.of("netdev-dummy/receive", port));
    arguments.addAll(frames);
    appctl(arguments.toArray(String[]::new));
  }

  /** Makes a port receive a frame that many times, at most {@link #PORT_HOLDS}. */
  void flood(String port, String frame, int times) {
    var arguments = new ArrayList<>(List.of("netdev-dummy/receive", port));
    for (int sent = 0; sent < times; sent++) {
      arguments.add(frame);
    }
    appctl(arguments.toArray(String[]::new));
  }

  /** Size in bytes of the capture file of the port's sent frames. */
  long captured(String port) {
    return Path.of(path(port + ".pcap")).toFile().length();
  }

  /** The frames that a port has sent, in hexadecimal, from its capture file (pcap). */
  List<String> sent(String port) {
    try {
      var file = ByteBuffer.wrap(Files.readAllBytes(folder.resolve(port + ".pcap")));
      file.order(ByteOrder.nativeOrder()).position(24);
      var frames = new ArrayList<String>();
      while (file.remaining() >= 16) {
        var frame = new byte[file.getInt(file.position() + 8)];
        if (file.remaining() < 16 + frame.length) {
          break;
        }
        file.position(file.position() + 16).get(frame);
        frames.add(HexFormat.of().formatHex(frame));
      }
      return frames;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** All meters as ovs-ofctl prints them, one per line. */
  List<String> meters() {
    return Pattern.compile("meter=.*?(?=meter=|$)", Pattern.DOTALL)
        .matcher(ofctl("dump-meters"))
        .results()
        .map(found -> found.group().replaceAll("\\s+", " ").strip())
        .sorted()
        .toList();
  }

  /** All flows as ovs-ofctl prints them, without statistics. */
  List<String> flows() {
    return ofctl("dump-flows", "--no-stats").lines().map(String::strip).sorted().toList();
  }

  /** The time at which each flow was added, by "table cookie". */
  Map<String, FlowAge> born() {
    double asked = now();
    var flows = ofctl("dump-flows");
    double told = now();
    var born = new TreeMap<String, FlowAge>();
    flows
        .lines()
        .filter(line -> line.contains("cookie="))
        .forEach(
            line -> {
              double age = Double.parseDouble(find(DURATION, line));
              born.put(
                  find(TABLE, line) + " " + find(COOKIE, line),
                  new FlowAge(asked - age, told - age));
            });
    return born;
  }

  private static double now() {
    return System.currentTimeMillis() / 1000.0;
  }

  /** Waits until the age of a new flow differs clearly from the age of all of these. */
  static void awaitAged(Map<String, FlowAge> born) {
    double youngest = born.values().stream().mapToDouble(FlowAge::latest).max().orElseThrow();
    Eventually.eventually("they are old", () -> now() - youngest > 4 * FlowAge.EXACT);
  }

  int count() {
    return (int) ofctl("dump-flows").lines().filter(line -> line.contains("cookie=")).count();
  }

  private static String find(Pattern pattern, String line) {
    var matcher = pattern.matcher(line);
    return matcher.find() ? matcher.group(1) : "0";
  }

  private Process spawn(String... command) {
    try {
      var builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder.environment().put("OVS_RUNDIR", folder.toString());
      builder.environment().put("OVS_LOGDIR", folder.toString());
      return builder.redirectOutput(folder.resolve("out").toFile()).start();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private String run(String... command) {
    var builder = new ProcessBuilder(command);
    builder.environment().put("OVS_RUNDIR", folder.toString());
    return ProgramOutput.of(builder);
  }

  private static void kill(Process process) {
    process.destroyForcibly().onExit().join();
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
