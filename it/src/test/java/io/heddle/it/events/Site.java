package io.heddle.it.events;

import io.heddle.it.events.Event.Change;
import io.heddle.it.events.Event.Damage;
import io.heddle.it.events.Event.Equip;
import io.heddle.it.events.Event.Loss;
import io.heddle.it.events.Event.Repair;
import io.heddle.it.lab.Command;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.oracle.OracleFiles;
import io.heddle.it.platform.Cloud;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Four hosts with a provider network and a control plane, which play one story after the other. */
final class Site {
  static final Duration PATIENCE = Duration.ofSeconds(120);

  /** Slower than by default, because a busy machine would raise false alarms. */
  static final Duration BFD_INTERVAL = Duration.ofMillis(500);

  private static final List<String> ROOT_TABLES =
      List.of(
          "Logical_Router",
          "Logical_Switch",
          "Port_Group",
          "Address_Set",
          "Load_Balancer_Group",
          "Load_Balancer",
          "HA_Chassis_Group");

  private final ControlPlane control;
  private final Lab lab;
  private final Map<String, Host> hosts = new LinkedHashMap<>();
  private final ProviderNetwork network;
  private final Machines machines;
  private Optional<Situation> played = Optional.empty();

  Site(ControlPlane control) throws IOException {
    this.control = control;
    lab = control.createLab();
    network = new ProviderNetwork(lab);
    machines = new Machines(network.seat);
  }

  /** Starts the hosts. */
  void start() {
    for (var name : Stream.concat(Stream.of(Story.IDLE_HOST), Cloud.HOSTS.stream()).toList()) {
      var underlay = "192.0.2." + (hosts.size() + 1);
      var host = lab.host(name, underlay, "--no-join");
      hosts.put(name, host);
      network.connect(host);
      control.join(host, underlay);
      host.steady();
    }
    long millis = BFD_INTERVAL.toMillis();
    nbctl(
        List.of(
            "set",
            "NB_Global",
            ".",
            "options:bfd-min-rx=" + millis,
            "options:bfd-min-tx=" + millis));
  }

  /** Removes all that is left of the last story, and creates the machines of this one. */
  void begin(Story story) {
    played.ifPresent(this::clear);
    var situation = new Situation(story.cloud());
    played = Optional.of(situation);
    machines.create(story.cloud());
    network.equip(story.equipment());
    situation.places.forEach(this::plug);
  }

  private void clear(Situation last) {
    Map.copyOf(last.damaged).forEach((host, damage) -> set(hosts.get(host), damage, true));
    last.places.forEach(this::unplug);
    // A reference counts until the end of the transaction that deletes its owner.
    ROOT_TABLES.forEach(table -> nbctl(List.of("--all", "destroy", table)));
    nbctl(List.of("--wait=hv", "sync"));
    for (var host : hosts.values()) {
      host.run("sh", "-ec", "ovs-appctl dpctl/flush-conntrack; ovs-appctl fdb/flush");
    }
  }

  void play(Event event) {
    var situation = played.orElseThrow();
    switch (event) {
      case Change change -> change(change, situation);
      case Equip(var equipment) -> network.equip(equipment);
      case Loss(var host, var damage) -> set(hosts.get(host), damage, false);
      case Repair(var host, var damage) -> set(hosts.get(host), damage, true);
    }
    situation.apply(event);
    network.route(situation);
  }

  private void change(Change change, Situation before) {
    if (!change.nbctl().isEmpty()) {
      // A host that is off confirms nothing.
      var wait = before.damaged.containsValue(Damage.POWER) ? "--wait=sb" : "--wait=hv";
      nbctl(Stream.concat(Stream.of(wait), change.nbctl().stream()).toList());
    }
    change
        .step()
        .moves()
        .forEach(
            (guest, host) -> {
              unplug(guest, before.places.get(guest));
              machines.move(guest, host);
              plug(guest, host);
            });
    change
        .step()
        .takeovers()
        .forEach(
            (address, guest) -> {
              if (before.holders.containsKey(address)) {
                machines.configure(
                    before.holders.get(address), "address delete " + address + "/32 dev eth0");
              }
              machines.configure(guest, "address add " + address + "/32 dev eth0");
            });
  }

  private void set(Host host, Damage damage, boolean works) {
    switch (damage) {
      case UPLINK -> network.plug(host, works);
      case TUNNELS -> cable(host, Host.Cable.UNDERLAY, works);
      case POWER -> {
        if (works) {

          host.startVswitchd();
          host.steady();
          network.configure(host);
          control.power(host, true);
        } else {
          host.killVswitchd();

          control.power(host, false);
        }
      }
    }
  }

  private static void cable(Host host, Host.Cable cable, boolean in) {
    if (in) {
      host.plug(cable);
    } else {
      host.unplug(cable);
    }
  }

  private void plug(String guest, String host) {
    var port = Machines.cable(guest);
    vsctl(
        host,
        "add-port br-int %1$s -- set Interface %1$s external_ids:iface-id=%2$s"
            .formatted(port, guest));
  }

  private void unplug(String guest, String host) {
    vsctl(host, "del-port " + Machines.cable(guest));
  }

  private void vsctl(String host, String command) {
    hosts.get(host).vsctl(("--no-wait " + command).split(" "));
  }

  /** Tries all paths. Guests repeat their announcements, as keepalived does. */
  Machines.Round attempt(boolean keep) {
    var situation = played.orElseThrow();
    situation.holders.forEach((address, guest) -> machines.announce(guest, address));
    return machines.attempt(situation.paths(), keep);
  }

  List<Boolean> resume(Duration patience) {
    return machines.resume(patience);
  }

  Situation situation() {
    return played.orElseThrow();
  }

  private void nbctl(List<String> words) {
    var line =
        new ArrayList<>(List.of(OracleFiles.program("ovn-nbctl"), "--db=" + control.northbound()));
    line.addAll(words);
    Command.run(line, Map.of(), PATIENCE);
  }

  /** The name by which {@code it/lab/lab} finds the hosts. */
  String labName() {
    return lab.environment().get("LAB_PREFIX");
  }

  void close() throws Exception {
    try (lab) {
      machines.close();
      control.close();
    }
  }
}
