package io.heddle.it.ovn;

import io.heddle.it.lab.Command;
import io.heddle.it.packets.ConnectedSwitches;
import io.heddle.it.packets.DummySwitch;
import io.heddle.it.packets.SwitchPool;
import io.heddle.model.Store;
import io.heddle.northbound.CannotListenException;
import io.heddle.packet.Packet;
import io.heddle.packets.TestScene;
import io.heddle.trace.Trace;
import io.heddle.trace.TracedNetwork;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The hosts of one scene, controlled by OVN: its ovn-northd reads the scene's rows from Heddle's
 * northbound database, and each host has an ovn-controller. Packets must be delivered as by Heddle.
 */
final class OvnHosts implements TestScene.Witness, AutoCloseable {
  /** Time for answers of ovn-controller. */
  private static final long PATIENCE = TimeUnit.SECONDS.toNanos(20);

  private static final Pattern ANNOUNCEMENT =
      Pattern.compile("arp request who-has (\\S+) tell \\1$");

  private final NbctlStore rows = new NbctlStore();
  private final Nbctl southbound;
  private final Northd northd;
  private final ConnectedSwitches<DummySwitch> switches;
  private final Map<UUID, Process> controllers = new HashMap<>();
  private long settled = -1;
  private int sent;

  /**
   * @param folder an empty one for the files of OVN
   */
  OvnHosts(SwitchPool pool, Path folder) throws CannotListenException {
    northd = new Northd(folder, rows.port());
    southbound = Nbctl.southbound(northd.southbound());
    switches = new ConnectedSwitches<>(pool);
  }

  /** The store for the scene's rows. */
  Store store() {
    return rows.valid();
  }

  /** The number of packets sent so far. */
  int sent() {
    return sent;
  }

  @Override
  public void settled(TestScene scene) {
    if (scene.snapshot().revision() == settled) {
      return;
    }
    settled = scene.snapshot().revision();
    switches.release(scene, gone -> controllers.remove(gone).destroyForcibly());
    switches.take(scene, host -> begin(scene, host));
    for (var host : scene.fabric().hosts()) {
      switches.address(scene, host);
      switches.at(host.chassis()).ports(ports(scene, host));
      connect(scene, host);
    }
    // In the first round the hosts claim their ports, and in the second one the others learn it.
    for (int round = 0; round < 2; round++) {
      run(rows.nbctl(), "--wait=sb sync");
      var version = run(rows.nbctl(), "get NB_Global . nb_cfg").strip();
      for (var host : scene.fabric().hosts()) {
        run(southbound, "wait-until Chassis_Private " + host.name() + " nb_cfg>=" + version);
      }
    }
  }

  private static String run(Nbctl client, String command) {
    var answer = client.run(command);
    if (answer.status() != 0) {
      throw new IllegalStateException(command + ": " + answer.output());
    }
    return answer.output();
  }

  private void begin(TestScene scene, TracedNetwork.Host host) {
    var own = switches.at(host.chassis());
    var tunnels = ConnectedSwitches.addresses(scene, host.chassis());
    own.begin("%016x".formatted(0x9000 + controllers.size()), 1);
    own.configure(
        "del-controller",
        "br-int",
        "--",
        "set",
        "Bridge",
        "br-int",
        "protocols=OpenFlow13,OpenFlow15",
        "--",
        "set",
        "Open_vSwitch",
        ".",
        "external_ids:system-id=" + host.name(),
        "external_ids:ovn-remote=\"tcp:127.0.0.1:" + northd.southbound() + '"',
        "external_ids:ovn-encap-type=\"" + String.join(",", tunnels.keySet()) + '"',
        "external_ids:ovn-encap-ip=" + tunnels.values().iterator().next());
    var folder = own.folder();
    controllers.put(
        host.chassis(),
        Command.start(
            List.of("ovn-controller", own.database(), "-vconsole:off"),
            Map.of("OVS_RUNDIR", folder.toString(), "OVN_RUNDIR", folder.toString()),
            Redirect.to(folder.resolve("ovn-controller.log").toFile())));
    run(southbound, "wait-until Chassis_Private " + host.name());
  }

  /** Connects a host with physical networks; OVN adds the patch ports itself. */
  private void connect(TestScene scene, TracedNetwork.Host host) {
    var mappings = new TreeSet<String>();
    for (var wire : host.wires().values()) {
      network(scene, wire)
          .ifPresent(
              network -> {
                var bridge = "br-" + network;
                var port = ((TracedNetwork.Wire.Interface) wire).name();
                switches.at(host.chassis()).connect(bridge, port);
                mappings.add(network + ":" + bridge);
              });
    }
    var chassis = scene.snapshot().get(Chassis.class, host.chassis()).orElseThrow();
    var macs = chassis.getOtherConfigOrDefault("ovn-chassis-mac-mappings", "");
    if (!mappings.isEmpty()) {
      switches
          .at(host.chassis())
          .configure(
              "set",
              "Open_vSwitch",
              ".",
              "external_ids:ovn-bridge-mappings=\"" + String.join(",", mappings) + '"',
              "external_ids:ovn-chassis-mac-mappings=\"" + macs + '"');
    }
  }

  /** The physical network of a port of type localnet. */
  private static Optional<String> network(TestScene scene, TracedNetwork.Wire wire) {
    return wire instanceof TracedNetwork.Wire.Interface one
        ? scene.snapshot().index(LogicalSwitchPort.class, "name", one.logicalPort()).stream()
            .flatMap(uuid -> scene.snapshot().get(LogicalSwitchPort.class, uuid).stream())
            .filter(row -> row.getType().equals("localnet"))
            .map(row -> row.getOptionsOrDefault("network_name", ""))
            .findFirst()
        : Optional.empty();
  }

  /** The interfaces of the host's VMs; OVN adds the tunnels itself. */
  private static Map<String, List<String>> ports(TestScene scene, TracedNetwork.Host host) {
    var ports = new TreeMap<String, List<String>>();
    host.wires()
        .forEach(
            (ofport, wire) -> {
              if (wire instanceof TracedNetwork.Wire.Interface one
                  && network(scene, wire).isEmpty()) {
                var claim = "external_ids:iface-id=\"" + one.logicalPort() + '"';
                ports.put(one.name(), List.of("type=dummy", claim));
              }
            });
    return ports;
  }

  @Override
  public void sent(
      TestScene scene, TracedNetwork.Host from, int ofport, Packet packet, Trace trace) {
    var wire = (TracedNetwork.Wire.Interface) from.wires().get(ofport);
    var expected = trace.deliveries().stream().map(TestScene::text).sorted().toList();
    var came = new ArrayList<>(switches.send(scene, from.chassis(), wire.name(), packet));
    came.removeIf(OvnHosts::announces);
    long deadline = System.nanoTime() + PATIENCE;
    while (came.size() < expected.size() && System.nanoTime() < deadline) {
      came.addAll(switches.collect(scene));
      came.removeIf(OvnHosts::announces);
    }
    came.sort(null);
    sent++;
    if (!came.equals(expected)) {
      throw new AssertionError("Heddle and OVN differ\nHeddle: " + expected + "\nOVN:    " + came);
    }
  }

  /** Whether a frame is a gratuitous ARP request, which ovn-controller sends for each VM. */
  private static boolean announces(String sent) {
    return ANNOUNCEMENT.matcher(sent).find();
  }

  @Override
  public void close() {
    controllers.values().forEach(Process::destroyForcibly);
    controllers.values().forEach(process -> process.onExit().join());
    northd.close();
    switches.close();
    rows.close();
  }
}
