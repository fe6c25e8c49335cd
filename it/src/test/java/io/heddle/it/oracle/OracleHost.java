package io.heddle.it.oracle;

import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.TracedNetwork.Wire;
import io.heddle.framework.packet.Packet;
import io.heddle.it.lab.Command;
import io.heddle.it.packets.ConnectedSwitches;
import io.heddle.it.packets.DummySwitch;
import io.heddle.it.packets.Unixctl;
import io.heddle.packets.TestScene;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MirrorPort;
import io.heddle.v1.PortBinding;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A switch with an ovn-controller. Its tunnels are Geneve, so that OVN has all its features. */
final class OracleHost implements AutoCloseable {
  /** The port whose packets return through ovn-controller; see {@link #drain}. */
  static final String ECHO = "echo";

  private static final int ECHO_PORT = 60_000;

  /** OVN's action icmp4, followed by an output to that port (ovn/actions.h, ACTION_OPCODE_ICMP). */
  private static final String ECHO_FLOW =
      "priority=65535,in_port=%d,actions=controller(userdata=00.00.00.0a.00.00.00.00.00.00.00.10.00.00.%02x.%02x.00.00.00.00.00.00.00.00)"
          .formatted(ECHO_PORT, ECHO_PORT >> Byte.SIZE, ECHO_PORT & 0xff);

  private static final Packet PROBE =
      Packet.parse("eth 0a:01 > 0a:02 ip 192.0.2.1 > 192.0.2.2 udp 1 > 2");

  private final DummySwitch own;
  private final String name;
  private final Process controller;
  private Map<String, String> settings = Map.of();
  private Map<String, List<String>> ports = Map.of();
  private boolean echoes;

  OracleHost(DummySwitch own, TestScene scene, TracedNetwork.Host host, OracleCentral central) {
    this.own = own;
    this.name = host.name();
    own.begin(scene.snapshot().get(Chassis.class, host.chassis()).orElseThrow().getDatapathId(), 1);
    own.configure(
        ("del-controller br-int -- set Bridge br-int protocols=OpenFlow13,OpenFlow15 -- clear Open_vSwitch . external_ids"
                + " -- set Open_vSwitch . external_ids:ovn-encap-type=geneve"
                + (" external_ids:system-id=" + name)
                + (" external_ids:ovn-remote=\"" + central.address() + '"'))
            .split(" "));
    configure(scene, host);
    var folder = own.folder();
    this.controller =
        Command.start(
            List.of(OracleFiles.program("ovn-controller"), own.database()),
            Map.of("OVS_RUNDIR", folder.toString(), "OVN_RUNDIR", folder.toString()),
            Redirect.to(folder.resolve("ovn-controller.log").toFile()));
  }

  String name() {
    return name;
  }

  void recompute() throws IOException {
    var socket = own.folder().resolve("ovn-controller." + controller.pid() + ".ctl");
    try (var control = new Unixctl(socket)) {
      control.call("inc-engine/recompute");
    }
  }

  boolean isAlive() {
    return controller.isAlive();
  }

  /** Gives the switch the host's interfaces and settings, and returns whether any has changed. */
  boolean configure(TestScene scene, TracedNetwork.Host host) {
    var wanted = new TreeMap<String, List<String>>();
    wanted.put(ECHO, List.of("type=dummy", "ofport_request=" + ECHO_PORT));
    var mappings = new TreeSet<String>();
    var uplinks = new TreeMap<String, DummySwitch.Uplink>();
    for (var wire : host.wires().values()) {
      if (wire instanceof Wire.Interface one) {
        var localnet = localnet(scene, one);
        if (localnet.isPresent()) {
          var network = localnet.get().getOptionsOrDefault("network_name", "");
          var bridge = "br-" + Integer.toHexString(network.hashCode());
          // As in packet files, the interface carries the frames without the port's tag.
          uplinks.put(one.name(), new DummySwitch.Uplink(bridge, localnet.get().getTag()));
          mappings.add(network + ":" + bridge);
        } else {
          wanted.put(one.name(), columns(scene, host, one));
        }
      }
    }
    var chassis = scene.snapshot().get(Chassis.class, host.chassis()).orElseThrow();
    var now =
        Map.of(
            "ovn-encap-ip",
                ConnectedSwitches.addresses(scene, host.chassis()).values().iterator().next(),
            "hostname", chassis.getHostname().isEmpty() ? name : chassis.getHostname(),
            "ovn-bridge-mappings", String.join(",", mappings),
            "ovn-chassis-mac-mappings",
                chassis.getOtherConfigOrDefault("ovn-chassis-mac-mappings", ""));
    boolean changed = !now.equals(settings) || !wanted.equals(ports);
    own.ports(wanted);
    changed |= own.uplinks(uplinks);
    if (!now.equals(settings)) {
      var words = new ArrayList<>(List.of("set", "Open_vSwitch", "."));
      now.forEach((key, value) -> words.add("external_ids:" + key + "=\"" + value + '"'));
      own.configure(words.toArray(String[]::new));
    }
    settings = now;
    ports = wanted;
    return changed;
  }

  private static List<String> columns(
      TestScene scene, TracedNetwork.Host host, Wire.Interface wire) {
    var ids = new TreeMap<String, String>();
    var chassis = host.chassis().toString();
    for (var binding : SouthboundFacts.all(scene.snapshot(), PortBinding.class)) {
      if (binding.getChassis().equals(chassis) && binding.getInterface().equals(wire.name())) {
        ids.put("iface-id", binding.getLogicalPort());
        if (binding.hasIfaceIdVer()) {
          ids.put("iface-id-ver", binding.getIfaceIdVer());
        }
      }
    }
    for (var sink : SouthboundFacts.all(scene.snapshot(), MirrorPort.class)) {
      if (sink.getChassis().equals(chassis) && sink.getInterface().equals(wire.name())) {
        ids.put("mirror-id", sink.getMirrorId());
      }
    }
    var columns = new ArrayList<>(List.of("type=dummy"));
    ids.forEach((key, value) -> columns.add("external_ids:" + key + "=\"" + value + '"'));
    return columns;
  }

  /** The port of an interface that leads to a physical network. */
  private static Optional<LogicalSwitchPort> localnet(TestScene scene, Wire.Interface wire) {
    return scene.snapshot().index(LogicalSwitchPort.class, "name", wire.logicalPort()).stream()
        .flatMap(uuid -> scene.snapshot().get(LogicalSwitchPort.class, uuid).stream())
        .filter(row -> Set.of("localnet", "l2gateway").contains(row.getType()))
        .findFirst();
  }

  /**
   * Sends a packet that leaves by {@link #ECHO} once ovn-controller has answered all earlier
   * packet-ins. Call it only after the controller has written its first flows, which removes
   * others.
   */
  void drain() {
    if (!echoes) {
      own.add(ECHO_FLOW);
      echoes = true;
    }
    own.receive(ECHO, PROBE);
  }

  @Override
  public void close() {
    controller.destroyForcibly().onExit().join();
  }
}
