package io.heddle.it.simulation;

import com.google.common.collect.Maps;
import io.heddle.ovsdb.wire.RowEdits;
import io.heddle.ovsdb.wire.RowValues;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The ovn-controller of a host. It works only while the host has {@code ovn-remote}: it deletes
 * tunnels to unknown chassis, and replaces all flows after a wait. It fails the run if Heddle
 * changes or deletes flows that it still controls.
 */
final class SimulatedOvnController {
  static final String REMOTE = "ovn-remote";

  private static final String CHASSIS = "ovn-chassis-id";
  private static final Duration ROUND = Duration.ofMillis(200);

  private final SimulatedHost host;
  private final SimulatedCluster cluster;
  private boolean running;
  private Duration started = Duration.ZERO;

  /** Whether it has installed its flows since its start. */
  private boolean controls;

  /** Gives the host the rows of OVN, and starts. */
  SimulatedOvnController(SimulatedHost host, SimulatedCluster cluster) {
    this.host = host;
    this.cluster = cluster;
    host.setKey(REMOTE, "tcp:192.0.2.250:6642");
    cluster.hosts().stream().filter(other -> other != host).forEach(this::addTunnel);
    host.bridge().onChange(this::changedBy);
    host.thread().repeat(Duration.ZERO, ROUND, this::round);
    start();
  }

  void start() {
    if (!running) {
      cluster.story().tell("ovn-controller starts on " + host.name());
      running = true;
      started = cluster.time().elapsed();
    }
  }

  /** Leaves the flows and rows, as {@code exit --restart} does. */
  void stop() {
    if (running) {
      cluster.story().tell("ovn-controller stops on " + host.name());
      running = false;
      controls = false;
    }
  }

  boolean controls() {
    return controls;
  }

  private void addTunnel(SimulatedHost to) {
    var end = to.name() + "@" + to.address() + "%" + host.address();
    host.addPort(
        "ovn-" + to.name() + "-0",
        RowValues.of().with("external_ids", Map.of(CHASSIS, end)),
        RowValues.of()
            .with("type", "geneve")
            .with("options", Map.of("remote_ip", to.address(), "key", "flow", "csum", "true")));
  }

  private void changedBy(String member) {
    if (controls) {
      cluster
          .story()
          .fail(member + " changes the flows of " + host.name() + ", which ovn-controller serves");
    }
  }

  private void round() {
    // Open vSwitch deletes all flows when a bridge gets its first primary controller.
    if (host.rows("Controller").values().stream()
        .anyMatch(row -> !row.text("type").equals("service"))) {
      cluster.story().fail(host.name() + " gets a primary controller, and loses its flows");
    }
    controls &= host.runs() && host.key(REMOTE).isPresent();
    if (!running || !host.runs() || host.key(REMOTE).isEmpty()) {
      return;
    }
    deleteUnknownTunnels();
    long wait = host.key("ovn-ofctrl-wait-before-clear").map(Long::valueOf).orElse(0L);
    if (!controls && cluster.time().elapsed().minus(started).toMillis() >= wait) {
      cluster.story().tell("ovn-controller replaces the flows of " + host.name());
      controls = true;
      host.bridge().takeForeignFlows();
      host.transact(
          List.of(
              RowEdits.put("Bridge", host.bridgeRow(), "external_ids", Map.of("ovn-nb-cfg", "1"))));
    }
  }

  private void deleteUnknownTunnels() {
    var unknown =
        Maps.filterValues(
            host.rows("Port"), port -> isUnknown(port.map("external_ids").get(CHASSIS)));
    if (!unknown.isEmpty()) {
      var ports = Set.copyOf(unknown.keySet());
      host.transact(List.of(RowEdits.exclude("Bridge", host.bridgeRow(), "ports", ports)));
    }
  }

  private boolean isUnknown(String end) {
    return end != null && cluster.hosts().stream().noneMatch(to -> end.startsWith(to.name()));
  }
}
