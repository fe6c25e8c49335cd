package io.heddle.it.packets;

import static io.heddle.it.packets.SwitchFolder.words;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.packet.Packet;
import io.heddle.model.net.DatapathCapability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * An ovs-vswitchd with the kernel's datapath, in a network namespace of an {@link EmulatedMachine}.
 * Packets arrive on interfaces and meet the cached flows of earlier packets.
 *
 * <p>Emulation is slow. So the database runs outside, and the bridge and its ports stay from one
 * file to the next.
 */
final class KernelSwitch implements TestSwitch {
  private static final String INTERFACE = "type=dummy";
  private static final String NUMBER = "ofport_request=";

  /** Open vSwitch 3.1.0 lets its revalidators run during a purge, so they miss dumped flows. */
  private static final Pattern PURGED =
      Pattern.compile("(failed to flow_get|to unexpected flow) \\(No such file or directory\\)");

  private static final Pattern CLASHED =
      Pattern.compile("execute \\S*ct\\(commit,\\S* failed \\(Invalid argument\\)");

  private final EmulatedMachine machine;
  private final int number;
  private final SwitchFolder folder;
  private final Unixctl control;
  private final DatapathCache cache;

  /** The VLANs of the machine's interfaces by their names. */
  private final Map<String, Integer> vlans = new HashMap<>();

  /** The names of interfaces by the names that the test uses. */
  private final Map<String, String> names = new HashMap<>();

  private final Map<String, List<String>> ports = new TreeMap<>();
  private final Map<String, String> neighbours = new HashMap<>();
  private final List<String> lacking = new ArrayList<>();

  /** Commands for ip(8) and ovs-vsctl(8) that run with the next change of the ports. */
  private final List<String> ip = new ArrayList<>();

  private final List<String> vsctl = new ArrayList<>();
  private List<String> addresses = List.of();
  private int expectedClashes;

  KernelSwitch(EmulatedMachine machine, Path folder, int number) throws IOException {
    this.machine = machine;
    this.number = number;
    int database;
    try (var free = EmulatedMachine.listen()) {
      database = free.socket().getLocalPort();
    }
    this.folder = new SwitchFolder(folder, machine.schema(), "ptcp:" + database + ":127.0.0.1");
    // Cached flows must not expire, and idle switches should leave the processor to the others.
    this.folder.vsctl(
        words(
            "--no-wait set Open_vSwitch . other_config:max-idle=3600000"
                + " other_config:max-revalidator=60000 other_config:min-revalidate-pps=0"
                + " other_config:stats-update-interval=3600000 other_config:vlan-limit=0"));
    vlans.put(NIC, machine.newInterface());
    try (var listener = EmulatedMachine.listen()) {
      int port = listener.socket().getLocalPort();
      machine.run(
          "add_switch %d %d %s %d %d"
              .formatted(number, vlans.get(NIC), hardwareAddress(), database, port));
      this.control = new Unixctl(EmulatedMachine.accept(listener).getChannel());
    }
    this.folder.vsctl(
        words(
            "add-br br-int -- set Bridge br-int fail_mode=secure protocols=OpenFlow13,OpenFlow15 other-config:disable-in-band=true"));
    // Learned flows never expire in the tracer, and emulation is slow enough for them to do so.
    control.call("time/stop");
    // Without time, the rate limit would hide all warnings after the first five.
    control.call("vlog/disable-rate-limit", "dpif");
    this.cache = new DatapathCache(control);
    log();
  }

  @Override
  public void begin(String datapathId, int controller) {
    vsctl.addAll(words("-- set Bridge br-int other-config:datapath-id=" + datapathId));
    vsctl.addAll(
        words("-- set-controller br-int tcp:" + EmulatedMachine.OUTSIDE + ":" + controller));
  }

  @Override
  public void capable(String capability, String capable) {
    if (capable.equals("false") && !capability.equals(DatapathCapability.ND_EXT.key())) {
      control.call("dpif/set-dp-features", "br-int", capability, capable);
      lacking.add(capability);
    }
  }

  /**
   * Removes all flows and connections.
   *
   * @return what went wrong between ovs-vswitchd and the kernel since the switch was taken
   */
  List<String> end() {
    cache.watch(flow -> {});
    purge();
    var faults = new ArrayList<>(cache.faults());
    if (!lacking.isEmpty()) {
      // Open vSwitch itself does what the datapath lacks.
      faults.clear();
    }
    log()
        .lines()
        .filter(line -> line.matches(".*\\|(dpif|odp|ofproto_dpif)[a-z_]*[(|].*"))
        .filter(PURGED.asPredicate().negate())
        .forEach(faults::add);
    var clashes = faults.stream().filter(CLASHED.asPredicate()).limit(expectedClashes).toList();
    clashes.forEach(faults::remove);
    expectedClashes = 0;
    // A bridge that loses its last controller deletes its flows.
    vsctl.clear();
    folder.vsctl(words("del-controller br-int"));
    control.call("dpctl/flush-conntrack");
    lacking.forEach(feature -> control.call("dpif/set-dp-features", "br-int", feature, "true"));
    lacking.clear();
    vlans.values().forEach(machine::sent);
    return faults;
  }

  /** The warnings since the last call. */
  String log() {
    return machine.run(
        "[ ! -s /run/N/log ] || { cat /run/N/log; : >/run/N/log; }".replace("N", "" + number));
  }

  @Override
  public String hardwareAddress() {
    return "aa:55:00:00:00:%02x".formatted(number);
  }

  @Override
  public void have(List<String> ips) {
    if (!ips.equals(addresses)) {
      // The routes would go with the last address.
      ips.stream()
          .filter(one -> !addresses.contains(one))
          .forEach(one -> ip.add("address add " + one + " dev nic nodad"));
      addresses.stream()
          .filter(one -> !ips.contains(one))
          .forEach(
              one ->
                  ip.add("address del " + one + (one.contains(":") ? "/128" : "/32") + " dev nic"));
      ip.addAll(List.of("route replace default dev nic", "route replace ::/0 dev nic"));
      addresses = List.copyOf(ips);
      neighbours.clear();
    }
  }

  @Override
  public void know(String address, String mac) {
    if (!mac.equals(neighbours.put(address, mac))) {
      ip.add("neighbour replace %s lladdr %s dev nic".formatted(address, mac));
    }
  }

  @Override
  public void ports(Map<String, List<String>> wanted) {
    names.clear();
    names.put(NIC, NIC);
    var next = new TreeMap<String, List<String>>();
    var shell = new ArrayList<String>();
    wanted.forEach(
        (name, columns) -> {
          if (columns.contains(INTERFACE)) {
            var request =
                columns.stream().filter(c -> c.startsWith(NUMBER)).findAny().orElseThrow();
            var device = "p" + request.substring(NUMBER.length());
            if (!vlans.containsKey(device)) {
              vlans.put(device, machine.newInterface());
              shell.add(
                  "'link add link eth1 name %s netns %d up type vlan id %d'"
                      .formatted(device, number, vlans.get(device)));
            }
            names.put(name, device);
            next.put(device, List.of(request));
          } else {
            next.put(name, columns);
          }
        });
    batch("", shell);
    batch("-n " + number, ip.stream().map(line -> "'" + line + "'").toList());
    ip.clear();
    purge();
    var command = new ArrayList<String>();
    ports.forEach(
        (name, columns) -> {
          if (!columns.equals(next.get(name))) {
            command.addAll(List.of("--", "del-port", name));
          }
        });
    if (!command.isEmpty()) {
      // A tunnel cannot get the address of another one in the same step.
      folder.vsctl(command);
      command.clear();
    }
    next.forEach(
        (name, columns) -> {
          if (!columns.equals(ports.get(name))) {
            command.addAll(words("-- add-port br-int " + name + " -- set Interface " + name));
            command.addAll(columns);
          }
        });
    command.addAll(vsctl);
    vsctl.clear();
    ports.clear();
    ports.putAll(next);
    if (!command.isEmpty()) {
      var errors = folder.vsctl(command);
      if (!errors.isEmpty()) {
        throw new IllegalStateException(errors);
      }
    }
  }

  private void batch(String options, List<String> lines) {
    if (!lines.isEmpty()) {
      machine.run("printf '%s\\n' " + String.join(" ", lines) + " | ip " + options + " -batch -");
    }
  }

  /** Linux hashes packets with a random key, and the tracer always takes a group's first member. */
  @Override
  public void installed(List<Flow> plan) {
    if (plan.stream()
        .flatMap(f -> f.actions().stream())
        .anyMatch(Action.Select.class::isInstance)) {
      machine
          .run(ofctl("dump-groups"))
          .lines()
          .filter(group -> group.contains("type=select") && !group.contains("weight:0"))
          .map(group -> group.strip().replaceAll("(?<!select),bucket=", ",bucket=weight:0,"))
          .forEach(group -> machine.run(ofctl("mod-group") + " '" + group + "'"));
    }
    purge();
  }

  @Override
  public void watch(Consumer<DatapathFlow> watcher) {
    cache.watch(watcher);
  }

  /** Asserts that ovs-ofctl can parse its flows. Emulation is too slow for {@link PrintedFlows}. */
  void requireRestorable() {
    machine.run(
        "o='ovs-ofctl -OOpenFlow15 --no-names'; $o --no-stats dump-flows /run/N/br-int.mgmt >/run/N/saved && $o parse-flows /run/N/saved >/dev/null"
            .replace("/N/", "/" + number + "/"));
  }

  @Override
  public void expectPacketOuts() {
    cache.expectPacketOuts();
  }

  @Override
  public void expectClash() {
    expectedClashes++;
  }

  @Override
  public void receive(String port, Packet packet) {
    cache.during(packet, () -> machine.receive(number, vlans.get(names.get(port)), packet));
  }

  @Override
  public Map<String, List<Packet>> sent() {
    var packets = new TreeMap<String, List<Packet>>();
    names.forEach((port, device) -> packets.put(port, machine.sent(vlans.get(device))));
    packets.values().removeIf(List::isEmpty);
    return packets;
  }

  @Override
  public void purge() {
    cache.purge();
  }

  @Override
  public String explain(int ofport, Packet packet) {
    return "cached flows:\n"
        + control.call("dpctl/dump-flows")
        + "connections:\n"
        + control.call("dpctl/dump-conntrack").replaceAll("(?m)^(?!.*zone=).*\n", "")
        + control.call("ofproto/trace", "br-int", "in_port=" + ofport, packet.hex());
  }

  @Override
  public String flows() {
    return machine.run(ofctl("dump-flows"));
  }

  private String ofctl(String command) {
    return "ovs-ofctl -OOpenFlow13 " + command + " /run/" + number + "/br-int.mgmt";
  }

  /** Stops the database; ovs-vswitchd ends with the machine. */
  void kill() {
    folder.kill();
  }
}
