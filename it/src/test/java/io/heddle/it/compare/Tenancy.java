package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Datagram.Protocol;
import io.heddle.it.compare.Habit.Connection;
import io.heddle.it.compare.Habit.End;
import io.heddle.it.platform.Cloud;
import io.heddle.it.platform.Cloud.Step;
import java.util.ArrayList;
import java.util.List;

/** A platform's {@link Cloud} among simulated machines. Its steps change their addresses. */
final class Tenancy {
  private static final int FIRST_PORT = 40_000;

  final Cloud cloud;

  private final List<Machine> machines;

  /**
   * @param machines contains the router of the physical network, and gets the guests
   */
  Tenancy(Cloud cloud, List<Machine> machines) {
    this.cloud = cloud;
    this.machines = machines;
    cloud.routes().forEach(machine(Cloud.OUTSIDE)::route);
    for (var guest : cloud.guests()) {
      var subnet = new Subnet(guest.net().ipv4(), guest.net().ipv6());
      var machine = Machine.in(subnet, guest.number(), guest.name(), guest.name(), guest.mac());
      for (var family : Family.values()) {
        machine.route(Subnet.everything(family), subnet.address(family, 1));
      }
      machines.add(machine);
    }
  }

  /** Creates the machines for a cloud without other tenants. */
  static Tenancy alone(Cloud cloud) {
    var subnet = new Subnet(Cloud.PROVIDER.ipv4(), Cloud.PROVIDER.ipv6());
    var router =
        Machine.in(subnet, Cloud.UPSTREAM, Cloud.OUTSIDE, Cloud.SHARED_UPLINK, "0a:00:00:00:00:01");
    router.addresses().addAll(Cloud.FAR);
    return new Tenancy(cloud, new ArrayList<>(List.of(router)));
  }

  /** The commands that a cloud without other tenants needs before its first step. */
  static List<String> hosts() {
    var commands = new ArrayList<String>();
    for (var host : Cloud.HOSTS) {
      commands.add("host %s geneve 192.0.2.%d".formatted(host, Cloud.HOSTS.indexOf(host) + 1));
      commands.add("bind " + Cloud.SHARED_UPLINK + " at " + host);
    }
    return commands;
  }

  List<Machine> machines() {
    return machines;
  }

  /** The rows of a step, and what the hosts do. */
  List<String> commands(Step step) {
    var commands = new ArrayList<>(step.rows());
    if (step.equals(cloud.steps().getFirst())) {
      for (var uplink : cloud.uplinks()) {
        Cloud.HOSTS.forEach(host -> commands.add("bind " + uplink + " at " + host));
      }
      cloud.guests().forEach(one -> commands.add("bind " + one.name() + " at " + one.host()));
    }
    step.moves().forEach((guest, host) -> commands.add("move " + guest + " to " + host));
    return commands;
  }

  /** Plays a step after its commands, and returns what went wrong. */
  List<String> play(int step, Surroundings around) {
    var faults = new ArrayList<String>();
    around.rest();
    takeOver(cloud.steps().get(step), around);
    for (var connection : surviving(step)) {
      connection.resume(around).forEach(fault -> faults.add("open connection: " + fault));
    }
    opened(step).forEach(connection -> faults.addAll(connection.begin(around, 0)));
    return faults;
  }

  /** Lets the guests take their IPv4 addresses of a step, and announce them. */
  void takeOver(Step step, Surroundings around) {
    step.takeovers()
        .forEach(
            (ip, guest) -> {
              machines.forEach(machine -> machine.addresses().remove(ip));
              machine(guest).addresses().add(ip);
              around.forget(ip);
              around.ask(machine(guest), ip, ip);
              around.rest();
            });
  }

  /** The new connections of a step. */
  List<Connection> opened(int step) {
    return cloud.steps().get(step).paths().stream().map(path -> connection(step, path)).toList();
  }

  /** The connections of the previous step that must outlast this one. */
  List<Connection> surviving(int step) {
    return cloud.steps().get(step).surviving().stream()
        .map(path -> connection(step - 1, path))
        .toList();
  }

  private Connection connection(int step, Cloud.Path path) {
    int port = FIRST_PORT + 20 * step + cloud.steps().get(step).paths().indexOf(path);
    return new Connection(
        path.udp() ? Protocol.UDP : Protocol.TCP,
        machine(path.client()),
        new End(path.source(), port),
        new End(path.destination(), path.port()),
        machine(path.server()),
        new End(path.seenSource(), port),
        new End(path.seenDestination(), path.seenPort()),
        path.allowed());
  }

  private Machine machine(String name) {
    return machines.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
  }
}
