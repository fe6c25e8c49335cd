package io.heddle.it.oracle;

import static io.heddle.it.oracle.Rpc.json;

import com.google.common.collect.ImmutableSet;
import com.google.common.io.MoreFiles;
import com.google.gson.JsonElement;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.packet.Packet;
import io.heddle.it.packets.ConnectedSwitches;
import io.heddle.it.packets.DummySwitch;
import io.heddle.it.packets.SwitchPool;
import io.heddle.model.MemoryStore;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.packets.TestScene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * OVN's own programs and real switches, with the rows and hosts of a scene. Packets that leave the
 * switches are lines as in packet files.
 */
public final class Oracle implements TestScene.Witness, AutoCloseable {
  record Sent(String host, String port, String logicalPort, Packet packet) {}

  private final Path folder = Files.createTempDirectory("heddle-oracle-");
  private final MemoryStore store = new MemoryStore();
  private final OracleCentral central = new OracleCentral(folder);
  private final NorthboundCopy rows = new NorthboundCopy(store, central.databases());
  private final ConnectedSwitches<DummySwitch> switches;
  private final Map<UUID, OracleHost> hosts = new LinkedHashMap<>();
  private final TestScene scene = new TestScene(store, this);
  private long settled = -1;
  private Optional<Sent> last = Optional.empty();

  /**
   * @param pool from {@link #switches}
   */
  public Oracle(SwitchPool pool) throws IOException, CannotListenException {
    this.switches = new ConnectedSwitches<>(pool);
  }

  /** Starts switches of the version that the oracle was released with. */
  public static SwitchPool switches() throws IOException {
    return OracleCentral.switches(3);
  }

  /** OVN gets its changes before the scene answers the next question. */
  public TestScene scene() {
    return scene;
  }

  /** The tables and columns with values that this version of OVN does not have. */
  Set<String> newer() {
    return rows.newer();
  }

  /** Returns what the switches send by themselves; see {@link #late}. */
  public List<String> send(String host, String port, Packet packet) {
    var from = scene.fabric().hosts().stream().filter(one -> one.name().equals(host)).findFirst();
    return switches.send(scene, from.orElseThrow().chassis(), port, packet);
  }

  /** The packet that the scene has sent last. */
  Sent last() {
    return last.orElseThrow();
  }

  OracleCentral central() {
    return central;
  }

  /** Runs an action for the switch of each host. */
  void switches(Consumer<DummySwitch> action) {
    hosts.keySet().stream().map(switches::at).forEach(action);
  }

  /** Waits until all hosts know what an ovn-controller has learned from packets. */
  public List<String> learn() {
    sync(2);
    return late();
  }

  /** The MAC bindings of OVN's routers. Hosts may still lack their flows; see {@link #learn}. */
  public Set<JsonElement> learnedAddresses() {
    return ImmutableSet.copyOf(
        central.southbound(
            json("{op: select, table: MAC_Binding, where: [], columns: [_uuid, mac]}")));
  }

  /** The number of packets that the switches have dropped because they recirculated too often. */
  public long recirculationDrops() {
    return hosts.keySet().stream()
        .map(switches::at)
        .mapToLong(one -> one.count("datapath_drop_recirc_error"))
        .sum();
  }

  /**
   * Has all hosts compute their flows anew. After a gateway has moved, OVN 25.03 may otherwise
   * replace the router's MAC address by {@code ovn-chassis-mac-mappings} on the wrong host.
   */
  public void recompute() throws IOException {
    for (var host : hosts.values()) {
      host.recompute();
    }
    sync(1);
  }

  /** Forgets the MAC addresses that routers and the bridges to physical networks have learned. */
  public void forget() {
    central.southbound(json("{op: delete, table: MAC_Binding, where: []}"));
    switches(DummySwitch::forgetMacs);
    sync(1);
  }

  @Override
  public void sent(
      TestScene scene, TracedNetwork.Host from, int ofport, Packet packet, Trace trace) {
    var wire = (TracedNetwork.Wire.Interface) from.wires().get(ofport);
    last = Optional.of(new Sent(from.name(), wire.name(), wire.logicalPort(), packet));
  }

  /** Gives OVN the scene's rows and hosts. */
  @Override
  public void settled(TestScene scene) {
    if (scene.snapshot().revision() == settled) {
      return;
    }
    settled = scene.snapshot().revision();
    rows.update();
    boolean moved = removeHosts() || hosts.size() < scene.fabric().hosts().size();
    switches.take(
        scene,
        host ->
            hosts.put(
                host.chassis(), new OracleHost(switches.at(host.chassis()), scene, host, central)));
    for (var host : scene.fabric().hosts()) {
      switches.address(scene, host);
      moved |= hosts.get(host.chassis()).configure(scene, host);
    }
    // The hosts claim ports and add tunnels, the others learn that, and the switches report ports.
    sync(moved ? 4 : 2);
    awaitGateways();
    late();
  }

  /** A router port with several gateways works only once they hear each other. */
  private void awaitGateways() {
    long deadline = System.nanoTime() + Rpc.PATIENCE.toNanos();
    boolean waited = false;
    while (!hosts.keySet().stream().map(switches::at).allMatch(DummySwitch::hearsAllPeers)) {
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("the BFD sessions of OVN's hosts stay down");
      }
      waited = true;
      switches.collect(scene);
      LockSupport.parkNanos(50_000_000);
    }
    if (waited) {
      // ovs-vswitchd writes the states into its database up to 100 ms later.
      LockSupport.parkNanos(150_000_000);
      sync(4);
    }
  }

  private boolean removeHosts() {
    var present = scene.fabric().hosts().stream().map(TracedNetwork.Host::chassis).toList();
    var gone = hosts.keySet().stream().filter(chassis -> !present.contains(chassis)).toList();
    for (var chassis : gone) {
      var host = hosts.remove(chassis);
      host.close();
      for (var table : List.of("Chassis", "Chassis_Private")) {
        central.southbound(
            json("{op: delete, table: %s, where: [[name, '==', '%s']]}", table, host.name()));
      }
    }
    switches.release(scene, chassis -> {});
    return !gone.isEmpty();
  }

  private void sync(int rounds) {
    for (int round = 0; round < rounds; round++) {
      central.sync(hosts.values());
    }
  }

  /** Returns the packets that leave until all ovn-controllers have answered their packet-ins. */
  public List<String> late() {
    hosts.values().forEach(OracleHost::drain);
    var came = new ArrayList<String>();
    long deadline = System.nanoTime() + Rpc.PATIENCE.toNanos();
    for (int echoes = 0; echoes < hosts.size(); ) {
      for (var line : switches.collect(scene)) {
        if (line.matches("\\S+ " + OracleHost.ECHO + ": .*")) {
          echoes++;
        } else {
          came.add(line);
        }
      }
      if (System.nanoTime() > deadline) {
        throw new IllegalStateException("an ovn-controller does not answer packet-ins");
      }
      LockSupport.parkNanos(1_000_000);
    }
    came.addAll(switches.collect(scene));
    return came;
  }

  @Override
  public void close() throws IOException {
    hosts.values().forEach(OracleHost::close);
    switches.close();
    rows.close();
    central.close();
    MoreFiles.deleteRecursively(folder);
  }
}
