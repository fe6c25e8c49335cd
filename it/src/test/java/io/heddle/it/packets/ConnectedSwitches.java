package io.heddle.it.packets;

import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.packets.TestScene;
import io.heddle.v1.Encap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/** Real switches for the hosts of a scene, and the network that carries packets between them. */
public final class ConnectedSwitches<S extends TestSwitch> implements AutoCloseable {
  private record Arrival(TestSwitch at, String port, Packet packet) {}

  private final TestSwitch.Pool<S> pool;
  private final Map<UUID, S> switches = Collections.synchronizedMap(new LinkedHashMap<>());

  /** Packets in the network between the hosts. */
  private final Deque<Arrival> underway = new ArrayDeque<>();

  public ConnectedSwitches(TestSwitch.Pool<S> pool) {
    this.pool = pool;
  }

  /** Returns the switches to the pool. */
  @Override
  public void close() {
    var used = all();
    switches.clear();
    used.forEach(pool::give);
  }

  List<S> all() {
    return List.copyOf(switches.values());
  }

  public S at(UUID chassis) {
    return switches.get(chassis);
  }

  /** Returns the switches of deleted hosts to the pool. */
  public void release(TestScene scene, Consumer<UUID> released) {
    for (var gone : List.copyOf(switches.keySet())) {
      if (scene.fabric().hosts().stream().noneMatch(host -> host.chassis().equals(gone))) {
        pool.give(switches.remove(gone));
        released.accept(gone);
      }
    }
  }

  /** Takes a switch for each new host. */
  public void take(TestScene scene, Consumer<TracedNetwork.Host> taken) {
    for (var host : scene.fabric().hosts()) {
      if (!switches.containsKey(host.chassis())) {
        switches.put(host.chassis(), pool.take());
        taken.accept(host);
      }
    }
  }

  /** Gives a host its tunnel addresses and the ways to the others. */
  public void address(TestScene scene, TracedNetwork.Host host) {
    var own = switches.get(host.chassis());
    var ips = addresses(scene, host.chassis()).values().stream().distinct().toList();
    own.have(ips);
    for (var other : scene.fabric().hosts()) {
      if (!other.equals(host)) {
        addresses(scene, other.chassis()).values().stream()
            .filter(ip -> ips.stream().anyMatch(mine -> mine.contains(":") == ip.contains(":")))
            .forEach(ip -> own.know(ip, switches.get(other.chassis()).hardwareAddress()));
      }
    }
    VtepPackets.addresses(scene)
        .filter(ip -> ips.stream().anyMatch(mine -> mine.contains(":") == ip.contains(":")))
        .forEach(ip -> own.know(ip, VtepPackets.MAC));
  }

  /** A chassis' addresses by tunnel type. */
  public static Map<String, String> addresses(TestScene scene, UUID chassis) {
    var addresses = new TreeMap<String, String>();
    for (var uuid : scene.snapshot().index(Encap.class, "chassis", chassis.toString())) {
      var encap = scene.snapshot().get(Encap.class, uuid).orElseThrow();
      addresses.put(encap.getType(), encap.getIp());
    }
    return addresses;
  }

  /**
   * Injects a packet into a port. Returns what leaves the hosts' other ports until no packet is
   * underway.
   */
  public List<String> send(TestScene scene, UUID chassis, String port, Packet packet) {
    underway.add(new Arrival(switches.get(chassis), port, packet));
    return collect(scene);
  }

  /** Returns what has left the hosts' ports since the last call, as {@link TestScene} prints it. */
  public List<String> collect(TestScene scene) {
    var delivered = new ArrayList<String>();
    do {
      if (!underway.isEmpty()) {
        var arrival = underway.removeFirst();
        arrival.at().receive(arrival.port(), arrival.packet());
      }
      scene.fabric().hosts().forEach(host -> collect(host, delivered));
    } while (!underway.isEmpty());
    return delivered;
  }

  private void collect(TracedNetwork.Host host, List<String> delivered) {
    switches
        .get(host.chassis())
        .sent()
        .forEach(
            (port, packets) -> {
              for (var packet : packets) {
                if (port.equals(TestSwitch.NIC)) {
                  owner(packet)
                      .ifPresent(to -> underway.add(new Arrival(to, TestSwitch.NIC, packet)));
                  VtepPackets.unwrap(host, packet).ifPresent(delivered::add);
                } else {
                  delivered.add(TestScene.text(/* host= */ host.name(), /* name= */ port, packet));
                }
              }
            });
  }

  /** Empty if a switch asks for a tunnel address that it has not been told yet. */
  private Optional<S> owner(Packet underlay) {
    var to =
        HexFormat.ofDelimiter(":")
            .formatHex(underlay.get(Field.ETH_DST).orElseThrow().bytes(Field.ETH_DST.length()));
    return switches.values().stream()
        .filter(running -> running.hardwareAddress().equals(to))
        .findFirst();
  }
}
