package io.heddle.it.packets;

import static io.heddle.it.packets.SwitchFolder.words;
import static java.util.function.Predicate.not;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.packet.Packet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The real ovs-vswitchd of one host, with a dummy datapath that needs neither root nor a kernel
 * module. Packets sent by its ports are written to files, and received packets are injected. Its
 * tunnels leave through br-phys and its port {@link #NIC}.
 */
public final class DummySwitch implements TestSwitch, AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final Pattern LOOKUPS = Pattern.compile("hit:(\\d+) missed:(\\d+)");
  private static final String JUMBO = "mtu_request=16000";
  private static final String DATAPATH = "dummy@ovs-dummy";

  /**
   * A version of Open vSwitch: its ovs-vswitchd and the schema of its database.
   *
   * @param launcher the command that executes ovs-vswitchd, or none
   */
  public record Version(List<String> launcher, String program, Path schema) {
    static final Version INSTALLED =
        new Version(List.of(), "ovs-vswitchd", Path.of("/usr/share/openvswitch/vswitch.ovsschema"));
  }

  /**
   * An interface into a physical network.
   *
   * @param vlan the VLAN whose frames it carries, without their tag; 0 for all frames as they are
   */
  public record Uplink(String bridge, int vlan) {}

  private final int number;
  private final SwitchFolder folder;
  private final Version version;
  private Unixctl control;
  private final Map<String, List<String>> ports = new TreeMap<>();
  private final Map<String, SentFrames> sent = new HashMap<>();
  private final Map<String, String> neighbours = new HashMap<>();
  private final Set<String> routed = new HashSet<>();
  private final Map<String, Uplink> uplinks = new HashMap<>();
  private final Set<String> bridges = new HashSet<>();
  private List<String> addresses = List.of();
  private Optional<Consumer<DatapathFlow>> watcher = Optional.empty();
  private Consumer<String> dumps = dump -> {};
  private int files;
  private boolean caches;
  private boolean clockStopped;

  /**
   * @param number distinguishes switches: 1 to 254
   */
  DummySwitch(Path folder, int number, Version version) throws IOException {
    this.number = number;
    this.folder =
        new SwitchFolder(folder, version.schema(), "db:Open_vSwitch,Open_vSwitch,manager_options");
    this.version = version;
    this.control = start();
  }

  private Unixctl start() throws IOException {
    // It would import the machine's routes when they change, which may cover the tunnels'
    // addresses.
    return new Unixctl(
        folder.daemon(
            version.launcher(),
            version.program(),
            database(),
            "--enable-dummy=system",
            "--disable-system",
            "--disable-system-route"));
  }

  @Override
  public void begin(String datapathId, int controller) {
    folder.vsctl(
        words(
            "set Open_vSwitch . other_config:vlan-limit=0"
                + " -- add-br br-phys -- set Bridge br-phys datapath_type=dummy other-config:hwaddr="
                + hardwareAddress()
                + " -- add-br br-int -- set Bridge br-int datapath_type=dummy fail_mode=secure"
                + (" protocols=OpenFlow13,OpenFlow15 other-config:datapath-id=" + datapathId)
                + (" -- set-controller br-int tcp:127.0.0.1:" + controller)
                + " -- add-port br-phys nic -- set Interface nic type=dummy "
                + JUMBO
                + " options:tx_pcap="
                + pcap(NIC)));
  }

  @Override
  public void capable(String capability, String capable) {
    control.call("dpif/set-dp-features", "br-int", capability, capable);
  }

  /** Removes all bridges, ports, routes and neighbours. */
  void end() {
    watcher = Optional.empty();
    routed.forEach(ip -> control.call("ovs/route/del", prefix(ip)));
    routed.clear();
    control.call("tnl/neigh/flush");
    neighbours.clear();
    ports.clear();
    sent.clear();
    addresses = List.of();
    uplinks.clear();
    bridges.addAll(List.of("br-int", "br-phys"));
    folder.vsctl(
        bridges.stream()
            .flatMap(bridge -> words("-- --if-exists del-br " + bridge).stream())
            .toList());
    bridges.clear();
    // Since 3.4, each address of a dummy device leaves a local route that no command removes. It
    // would be the source of tunnel packets to the next owner of that address.
    if (clockStopped
        || control.call("ovs/route/show").lines().anyMatch(route -> route.endsWith(" local"))) {
      restart();
    }
  }

  @Override
  public void stopClock() {
    // A second call would set the clock to the real time.
    if (!clockStopped) {
      control.call("time/stop");
      clockStopped = true;
    }
  }

  private void restart() {
    try {
      control.close();
      folder.killLast("ovs-vswitchd");
      control = start();
      clockStopped = false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String hardwareAddress() {
    return "aa:55:00:00:00:%02x".formatted(number);
  }

  @Override
  public void have(List<String> ips) {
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

  @Override
  public void know(String ip, String mac) {
    if (!mac.equals(neighbours.put(ip, mac))) {
      control.call("tnl/neigh/set", "br-phys", ip, mac);
      if (!routed.contains(ip)) {
        control.call("ovs/route/add", prefix(ip), "br-phys");
        routed.add(ip);
      }
    }
  }

  private static String prefix(String ip) {
    return ip + (ip.contains(":") ? "/128" : "/32");
  }

  @Override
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
        // Open vSwitch 3.1 does not take the address of a dummy device for a local one.
        port.getValue().stream().filter(not("options:local_ip=flow"::equals)).forEach(command::add);
        if (port.getValue().contains("type=dummy")) {
          command.add(JUMBO);
          command.add("options:tx_pcap=" + pcap(port.getKey()));
        }
      }
    }
    if (!command.isEmpty()) {
      folder.vsctl(command);
    }
  }

  /**
   * Gives the switch exactly these interfaces into physical networks, and returns whether they
   * differ from the earlier ones.
   *
   * @param wanted by name
   */
  public boolean uplinks(Map<String, Uplink> wanted) {
    var command = new ArrayList<String>();
    var difference = Maps.difference(Map.copyOf(uplinks), wanted);
    for (var port :
        Sets.union(
            difference.entriesOnlyOnLeft().keySet(), difference.entriesDiffering().keySet())) {
      command.addAll(words("-- del-port " + port));
      sent.remove(port);
      uplinks.remove(port);
    }
    wanted.forEach(
        (port, uplink) -> {
          if (uplinks.putIfAbsent(port, uplink) == null) {
            var bridge = uplink.bridge();
            bridges.add(bridge);
            command.addAll(
                words(
                    "-- --may-exist add-br %s -- set Bridge %s datapath_type=dummy -- add-port %s %s"
                        .formatted(bridge, bridge, bridge, port)));
            if (uplink.vlan() != 0) {
              command.add("tag=" + uplink.vlan());
            }
            command.addAll(
                words(
                    "-- set Interface %s type=dummy %s options:tx_pcap=%s"
                        .formatted(port, JUMBO, pcap(port))));
          }
        });
    if (!command.isEmpty()) {
      folder.vsctl(command);
    }
    return !command.isEmpty();
  }

  @Override
  public void receive(String port, Packet packet) {
    long before = lookups();
    control.call("netdev-dummy/receive", port, packet.hex());
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (lookups() == before) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException(port + " has not taken " + packet + " in " + PATIENCE);
      }
    }
    // Flows learned from this packet must apply to the next one, so nothing may stay cached.
    if (!caches) {
      purge();
    }
  }

  /** From now on, megaflows stay until {@link #purge}. */
  void keepMegaflows() {
    caches = true;
    folder.vsctl(
        words("set Open_vSwitch . other_config:max-idle=600000 other_config:min-revalidate-pps=0"));
  }

  /** Waits for a whole round of revalidation; the first round may have begun earlier. */
  void revalidate() {
    control.call("revalidator/wait");
    control.call("revalidator/wait");
  }

  List<Megaflow> megaflows() {
    return Megaflow.ofTransport(control.call("dpctl/dump-flows", "-m", DATAPATH));
  }

  @Override
  public void installed(List<Flow> plan) {
    new InstalledFlows(this).require(plan);
  }

  /** From now on, reports each result of {@link #flows}. */
  void watchDumps(Consumer<String> dumps) {
    this.dumps = dumps;
  }

  @Override
  public void watch(Consumer<DatapathFlow> watcher) {
    this.watcher = Optional.of(watcher);
  }

  @Override
  public void purge() {
    watcher.ifPresent(
        each ->
            DatapathFlow.dump(control, DATAPATH)
                .forEach(line -> each.accept(DatapathFlow.read(line, control))));
    control.call("revalidator/purge");
  }

  /** Empties the tables of its learning bridges. */
  public void forgetMacs() {
    control.call("fdb/flush");
  }

  /** The value of one of ovs-vswitchd's coverage counters. */
  public long count(String counter) {
    return Long.parseLong(control.call("coverage/read-counter", counter).strip());
  }

  /** Whether all its BFD sessions are up. */
  public boolean hearsAllPeers() {
    return control
        .call("bfd/show")
        .lines()
        .filter(line -> line.contains("Local Session State"))
        .allMatch(line -> line.endsWith("up"));
  }

  private long lookups() {
    var matcher = LOOKUPS.matcher(control.call("dpctl/show", DATAPATH));
    if (!matcher.find()) {
      throw new IllegalStateException("the datapath does not tell its look-ups");
    }
    return Long.parseLong(matcher.group(1)) + Long.parseLong(matcher.group(2));
  }

  @Override
  public Map<String, List<Packet>> sent() {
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
    return new Unixctl(folder.path().resolve("ovs-vswitchd.ctl"));
  }

  private String pcap(String port) {
    var file = folder.path().resolve("sent-" + files++ + ".pcap");
    sent.put(port, new SentFrames(file));
    return file.toString();
  }

  @Override
  public String explain(int ofport, Packet packet) {
    return control.call("ofproto/trace", "br-int", "in_port=" + ofport, packet.hex());
  }

  @Override
  public String flows() {
    var dump = folder.run("ovs-ofctl", "-OOpenFlow13", "dump-flows", folder.path("br-int.mgmt"));
    dumps.accept(dump);
    return dump;
  }

  /** Passes these flows on one by one, because a text cannot hold millions of them. */
  public void forEachFlow(Consumer<String> each) {
    var command = List.of("ovs-ofctl", "-OOpenFlow13", "dump-flows", folder.path("br-int.mgmt"));
    try (var lines = folder.process(command).start().inputReader(StandardCharsets.UTF_8)) {
      lines.lines().filter(line -> line.contains("cookie=")).forEach(each);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The number of these flows. */
  public long flowCount() {
    var counted =
        folder.run("ovs-ofctl", "-OOpenFlow13", "dump-aggregate", folder.path("br-int.mgmt"));
    return Long.parseLong(counted.replaceAll("(?s).*flow_count=(\\d+).*", "$1"));
  }

  /** Adds a flow to br-int, in the syntax of ovs-ofctl(8). */
  public void add(String flow) {
    folder.run("ovs-ofctl", "-OOpenFlow13", "add-flow", folder.path("br-int.mgmt"), flow);
  }

  /** Runs ovs-vsctl(8) on its database. */
  public void configure(String... words) {
    folder.vsctl(List.of(words));
  }

  /** The folder with the files of its daemons. */
  public Path folder() {
    return folder.path();
  }

  /** The address of its database in the form that Open vSwitch's programs expect. */
  public String database() {
    return folder.database();
  }

  /** The processor time used by its daemons so far. */
  public Duration processorTime() {
    return folder.processorTime();
  }

  /** Kills the daemons, which have no data worth keeping. */
  void kill() {
    folder.kill();
  }

  @Override
  public void close() throws IOException {
    control.close();
    kill();
  }
}
