package io.heddle.it.packets;

import io.heddle.packet.Packet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The real ovs-vswitchd of one host, with a dummy datapath that needs neither root nor a kernel
 * module. Packets sent by its ports are written to files, and received packets are injected. Its
 * tunnels leave through br-phys and its port {@link #NIC}.
 */
public final class DummySwitch implements AutoCloseable {
  static final String NIC = "nic";

  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final Pattern LOOKUPS = Pattern.compile("hit:(\\d+) missed:(\\d+)");
  private static final String DATAPATH = "dummy@ovs-dummy";
  private static final Path SCHEMA = Path.of("/usr/share/openvswitch/vswitch.ovsschema");

  private final int number;
  private final Path folder;
  private final List<Process> daemons = new ArrayList<>();
  private final Unixctl control;
  private final Map<String, List<String>> ports = new TreeMap<>();
  private final Map<String, SentFrames> sent = new HashMap<>();
  private final Map<String, String> neighbours = new HashMap<>();
  private final Set<String> routed = new HashSet<>();
  private List<String> addresses = List.of();
  private int files;

  /**
   * @param number distinguishes switches: 1 to 254
   */
  DummySwitch(Path folder, int number) throws IOException {
    this.number = number;
    this.folder = Files.createDirectories(folder);
    run("ovsdb-tool", "create", path("conf.db"), SCHEMA.toString());
    daemon(
        "ovsdb-server",
        path("conf.db"),
        "--remote=punix:" + path("db.sock"),
        "--remote=db:Open_vSwitch,Open_vSwitch,manager_options");
    await(folder.resolve("db.sock"));
    vsctl(List.of("--no-wait", "init"));
    daemon("ovs-vswitchd", database(), "--enable-dummy=system", "--disable-system");
    await(folder.resolve("ovs-vswitchd.ctl"));
    this.control = new Unixctl(folder.resolve("ovs-vswitchd.ctl"));
  }

  private void daemon(String program, String... words) throws IOException {
    var command = new ArrayList<>(List.of(program));
    command.addAll(List.of(words));
    command.add("--unixctl=" + path(program + ".ctl"));
    command.addAll(List.of("-vconsole:off", "--log-file=" + path(program + ".log")));
    daemons.add(process(command).redirectOutput(ProcessBuilder.Redirect.DISCARD).start());
  }

  private void await(Path socket) throws IOException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (!Files.exists(socket)) {
      if (System.nanoTime() > deadline) {
        throw new IOException("no " + socket + " after " + PATIENCE);
      }
      pause();
    }
  }

  /** Creates the bridges; the integration bridge connects to the controller on this port. */
  public void begin(String datapathId, int controller) {
    vsctl(
        words(
            "set Open_vSwitch . other_config:vlan-limit=0"
                + " -- add-br br-phys -- set Bridge br-phys datapath_type=dummy other-config:hwaddr="
                + hardwareAddress()
                + " -- add-br br-int -- set Bridge br-int datapath_type=dummy fail_mode=secure"
                + (" protocols=OpenFlow13 other-config:datapath-id=" + datapathId)
                + (" -- set-controller br-int tcp:127.0.0.1:" + controller)
                + " -- add-port br-phys nic -- set Interface nic type=dummy options:tx_pcap="
                + pcap(NIC)));
  }

  /** Overrides whether the datapath supports a feature ("true" or "false"). */
  void capable(String capability, String capable) {
    control.call("dpif/set-dp-features", "br-int", capability, capable);
  }

  /** Removes all bridges, ports, routes and neighbours. */
  void end() {
    routed.forEach(ip -> control.call("ovs/route/del", prefix(ip)));
    routed.clear();
    control.call("tnl/neigh/flush");
    neighbours.clear();
    ports.clear();
    sent.clear();
    addresses = List.of();
    vsctl(words("--if-exists del-br br-int -- --if-exists del-br br-phys"));
  }

  /** The MAC address of br-phys, to which other hosts send tunnel packets. */
  String hardwareAddress() {
    return "aa:55:00:00:00:%02x".formatted(number);
  }

  /** Sets the local addresses of tunnels, IPv4 or IPv6. */
  void have(List<String> ips) {
    for (var ip : ips) {
      if (!addresses.contains(ip)) {
        boolean v6 = ip.contains(":");
        // Open vSwitch uses an address as a tunnel's source if the remote end is in its subnet.
        if (v6) {
          control.call("netdev-dummy/ip6addr", "br-phys", ip + "/1");
        } else {
          control.call("netdev-dummy/ip4addr", "br-phys", ip + "/1");
        }
      }
    }
    addresses = List.copyOf(ips);
  }

  /** Adds a route and a neighbour entry for an address of another host. */
  void know(String ip, DummySwitch other) {
    if (!other.hardwareAddress().equals(neighbours.put(ip, other.hardwareAddress()))) {
      control.call("tnl/neigh/set", "br-phys", ip, other.hardwareAddress());
      if (!routed.contains(ip)) {
        control.call("ovs/route/add", prefix(ip), "br-phys");
        routed.add(ip);
      }
    }
  }

  private static String prefix(String ip) {
    return ip + (ip.contains(":") ? "/128" : "/32");
  }

  /**
   * Changes the ports of br-int to exactly these.
   *
   * @param wanted Interface settings by port name, in the syntax of ovs-vsctl(8)
   */
  public void ports(Map<String, List<String>> wanted) {
    var command = new ArrayList<String>();
    for (var name : List.copyOf(ports.keySet())) {
      if (!ports.get(name).equals(wanted.get(name))) {
        command.addAll(words("-- del-port br-int"));
        command.add(name);
        ports.remove(name);
        sent.remove(name);
      }
    }
    for (var port : wanted.entrySet()) {
      if (ports.putIfAbsent(port.getKey(), port.getValue()) == null) {
        command.addAll(List.of("--", "add-port", "br-int", port.getKey(), "--", "set"));
        command.addAll(List.of("Interface", port.getKey()));
        command.addAll(port.getValue());
        if (port.getValue().contains("type=dummy")) {
          command.add("options:tx_pcap=" + pcap(port.getKey()));
        }
      }
    }
    if (!command.isEmpty()) {
      vsctl(command);
    }
  }

  /**
   * Creates a bridge to a physical network, unless it exists.
   *
   * @param port the name of the interface into this network
   */
  public void connect(String bridge, String port) {
    if (!sent.containsKey(port)) {
      vsctl(
          words(
              "add-br %s -- set Bridge %s datapath_type=dummy -- add-port %s %s"
                      .formatted(bridge, bridge, bridge, port)
                  + " -- set Interface %s type=dummy options:tx_pcap=%s"
                      .formatted(port, pcap(port))));
    }
  }

  /** Injects a packet into a port and waits until it is processed. */
  void receive(String port, Packet packet) {
    long before = lookups();
    control.call("netdev-dummy/receive", port, packet.hex());
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (lookups() == before) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException(port + " has not taken " + packet + " in " + PATIENCE);
      }
    }
    // Flows learned from this packet must apply to the next one, so nothing may stay cached.
    control.call("revalidator/purge");
  }

  private long lookups() {
    var matcher = LOOKUPS.matcher(control.call("dpctl/show", DATAPATH));
    if (!matcher.find()) {
      throw new IllegalStateException("the datapath does not tell its look-ups");
    }
    return Long.parseLong(matcher.group(1)) + Long.parseLong(matcher.group(2));
  }

  /** The packets that each port has sent since the last call. */
  Map<String, List<Packet>> sent() {
    var packets = new TreeMap<String, List<Packet>>();
    sent.forEach(
        (port, frames) -> {
          var fresh = frames.fresh();
          if (!fresh.isEmpty()) {
            packets.put(port, fresh);
          }
        });
    return packets;
  }

  /** All packets that a port has sent and will send. */
  SentFrames sentBy(String port) {
    return sent.get(port).again();
  }

  /** Opens a connection of its own to ovs-vswitchd, for another thread. */
  Unixctl connect() throws IOException {
    return new Unixctl(folder.resolve("ovs-vswitchd.ctl"));
  }

  private String pcap(String port) {
    var file = folder.resolve("sent-" + files++ + ".pcap");
    sent.put(port, new SentFrames(file));
    return file.toString();
  }

  /** The switch's own explanation of what it does with a packet. */
  String explain(int ofport, Packet packet) {
    return control.call("ofproto/trace", "br-int", "in_port=" + ofport, packet.hex());
  }

  /** All flows of br-int in the syntax of ovs-ofctl(8). */
  public String flows() {
    return run("ovs-ofctl", "-OOpenFlow13", "dump-flows", path("br-int.mgmt"));
  }

  /** Passes these flows on one by one, because a text cannot hold millions of them. */
  public void forEachFlow(Consumer<String> each) {
    var command = List.of("ovs-ofctl", "-OOpenFlow13", "dump-flows", path("br-int.mgmt"));
    try (var lines = process(command).start().inputReader(StandardCharsets.UTF_8)) {
      lines.lines().filter(line -> line.contains("cookie=")).forEach(each);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The number of these flows. */
  public long flowCount() {
    var counted = run("ovs-ofctl", "-OOpenFlow13", "dump-aggregate", path("br-int.mgmt"));
    return Long.parseLong(counted.replaceAll("(?s).*flow_count=(\\d+).*", "$1"));
  }

  /** Adds a flow to br-int, in the syntax of ovs-ofctl(8). */
  void add(String flow) {
    run("ovs-ofctl", "-OOpenFlow13", "add-flow", path("br-int.mgmt"), flow);
  }

  /** Runs ovs-vsctl(8) on its database. */
  public void configure(String... words) {
    vsctl(List.of(words));
  }

  private void vsctl(List<String> words) {
    // The socket's file exists a moment before the server listens.
    var command =
        new ArrayList<>(List.of("ovs-vsctl", "--db=" + database(), "--timeout=20", "--retry"));
    command.addAll(words);
    run(command.toArray(String[]::new));
  }

  /** Runs a program and returns its output. */
  private String run(String... command) {
    try {
      var process = process(List.of(command)).start();
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException(String.join(" ", command) + ":\n" + output);
      }
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private ProcessBuilder process(List<String> command) {
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("OVS_RUNDIR", folder.toString());
    builder.environment().put("OVS_LOGDIR", folder.toString());
    return builder;
  }

  /** The folder with the files of its daemons. */
  public Path folder() {
    return folder;
  }

  private String path(String file) {
    return folder.resolve(file).toString();
  }

  /** The address of its database in the form that Open vSwitch's programs expect. */
  public String database() {
    return "unix:" + path("db.sock");
  }

  private static List<String> words(String line) {
    return List.of(line.split(" "));
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(5);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** The processor time used by its daemons so far. */
  public Duration processorTime() {
    return daemons.stream()
        .map(daemon -> daemon.info().totalCpuDuration().orElseThrow())
        .reduce(Duration.ZERO, Duration::plus);
  }

  /** Kills the daemons, which have no data worth keeping. */
  void kill() {
    daemons.forEach(Process::destroyForcibly);
    daemons.forEach(daemon -> daemon.onExit().join());
  }

  @Override
  public void close() throws IOException {
    control.close();
    kill();
  }
}
