package io.heddle.it.compare;

import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.feature.announcement.AddressAnnouncements;
import io.heddle.feature.dns.DnsQueries;
import io.heddle.feature.neighbour.MacBindings;
import io.heddle.feature.virtual.VirtualAddresses;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.it.OverlappingRules;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Change;
import io.heddle.packets.Injected;
import io.heddle.packets.TestScene;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Traced hosts whose controller announces addresses, resolves next hops, follows VIPs and sends the
 * heartbeats for DNS, with the real handlers in virtual time. Its packets and rows are in the
 * packet file too, so a replay needs no such controller.
 */
final class ControlledHosts implements Surroundings.Hosts, TestScene.Witness, AutoCloseable {
  /** Longer than all announcements of a new address. */
  private static final Duration SILENCE = Duration.ofSeconds(14);

  private final MemoryStore store = new MemoryStore();
  private final TestScene scene = new TestScene(store, this);
  private final TracedHosts traced = new TracedHosts(scene);
  private final VirtualTime time = new VirtualTime(0);
  private final PacketInDispatcher controller;
  private final Set<String> connected = new HashSet<>();
  private final Deque<Injected> injections = new ArrayDeque<>();

  /** Repetitions are left out until the controller has been silent, and heartbeats for ever. */
  private final Set<Injected> sent = new HashSet<>();

  private boolean busy;
  private boolean editing;

  ControlledHosts() {
    var handlers =
        Stream.of(
                new AddressAnnouncements(),
                new MacBindings(),
                new DnsQueries(),
                new VirtualAddresses())
            .flatMap(feature -> feature.packetIns().stream())
            .filter(handler -> !handler.replies())
            .toList();
    controller =
        new PacketInDispatcher(
            handlers,
            new SingleOperations(store),
            new Problems(),
            new LossyTunnels(),
            MemberMessenger.NONE,
            snapshot -> Ownership.sole("m1", 1),
            time.process());
    store.subscribe((after, changes) -> changes.forEach(this::written));
  }

  TestScene scene() {
    return scene;
  }

  List<String> lines() {
    return traced.lines();
  }

  /** Runs commands, and returns those that are refused. */
  List<String> change(List<String> commands) {
    editing = true;
    var refused = traced.change(commands);
    editing = false;
    busy = true;
    for (var host : scene.fabric().hosts()) {
      if (connected.add(host.name())) {
        controller.connected(host.chassis(), injector(host));
      }
    }
    return refused;
  }

  private Injector injector(TracedNetwork.Host host) {
    return injection -> {
      var injected = new Injected(host.name(), injection);
      if (sent.add(injected)) {
        injections.add(injected);
      }
    };
  }

  private void written(Change change) {
    if (!editing && change.kind().type() == LogicalSwitchPort.class) {
      var port = change.after().orElseThrow().as(LogicalSwitchPort.class);
      lines()
          .add(
              "set LogicalSwitchPort "
                  + port.getName()
                  + " virtual_parent="
                  + port.getVirtualParent());
    }
    if (editing || change.kind().type() != MacBinding.class) {
      return;
    }
    var row = change.after().or(change::before).orElseThrow().as(MacBinding.class);
    var key = "logical_port=" + row.getLogicalPort() + " ip=" + row.getIp();
    if (change.after().isEmpty()) {
      lines().add("delete MacBinding " + key);
    } else if (change.before().isEmpty()) {
      lines().add("row MacBinding " + key + " mac=" + row.getMac());
    } else {
      lines().add("set MacBinding \"" + key + "\" mac=" + row.getMac());
    }
  }

  @Override
  public List<String> with(String port) {
    return traced.with(port);
  }

  @Override
  public List<String> uplinks(String port) {
    return traced.uplinks(port);
  }

  @Override
  public List<String> send(String host, String port, Packet packet) {
    return traced.send(host, port, packet);
  }

  @Override
  public List<String> late() {
    var left = new ArrayList<String>();
    while (busy && left.stream().noneMatch(line -> line.matches("\\S+ \\S+: eth .*"))) {
      busy = time.runUntil(() -> !injections.isEmpty(), SILENCE);
      while (!injections.isEmpty()) {
        var command = injections.removeFirst().command();
        lines().add(command);
        var answer = scene.perform(command);
        lines().add("----");
        lines().addAll(answer);
        left.addAll(answer);
      }
    }
    if (!busy) {
      sent.removeIf(one -> one.injection().stage() != Stage.PRESENCE);
    }
    return left;
  }

  @Override
  public void sent(TestScene in, TracedNetwork.Host host, int ofport, Packet packet, Trace trace) {
    punt(trace);
  }

  @Override
  public void injected(TestScene in, TracedNetwork.Host host, Injection injection, Trace trace) {
    punt(trace);
  }

  @Override
  public boolean isHarmless(Trace.Looked ambiguous) {
    return new OverlappingRules().isHarmless(ambiguous);
  }

  private void punt(Trace trace) {
    for (var handover : trace.handovers()) {
      var packet = new PuntedPacket(handover.why(), handover.packet(), handover.registers());
      controller.punted(handover.host().chassis(), packet, injector(handover.host()));
      busy = true;
    }
  }

  @Override
  public void close() {
    controller.close();
  }
}
