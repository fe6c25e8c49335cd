package io.heddle.it.platform;

import static io.heddle.it.platform.Cloud.PROVIDER;

import io.heddle.it.platform.Cloud.Guest;
import io.heddle.it.platform.Cloud.Net;
import io.heddle.it.platform.Sketch.End;
import java.util.List;

/**
 * Two isolated networks of the OVN plugin that is proposed for CloudStack. Each has its own public
 * switch, one gateway chassis, and only IPv4. Both have the same inner subnet.
 */
final class CloudStackShape {
  private static final Net INSIDE = new Net("10.1.1.", "fd00:1:1::");

  private record Network(String name, String mac, int outer, List<Guest> guests) {
    End behindSnat() {
      return End.of(guests.getFirst(), false).as(PROVIDER.ip(false, outer));
    }
  }

  private final Sketch sketch;

  /** Whether the public switches have rules for each public address. */
  private final boolean firewalls;

  CloudStackShape(Sketch sketch) {
    this.sketch = sketch;
    this.firewalls = sketch.chance(50);
  }

  void draw() {
    var first = network(1);
    var second = network(2);
    var rules = rules(first, "8080");
    rules(second, "8080");
    var one = staticNat(first, 1);
    paths(first, second, List.of(one));
    sketch.step("CloudStack builds two networks, one with a static NAT", path -> false);

    var both = List.of(one, staticNat(first, 2));
    paths(first, second, both);
    sketch.step("A second VM gets a static NAT", path -> true);

    sketch.deleteAcls(rules);
    rules(first, "{443, 8080}");
    paths(first, second, both);
    sketch.step("An edit of an ACL list replaces all its rows", path -> true);

    var moved = first.guests().get(1);
    sketch.move(moved);
    paths(first, second, both);
    sketch.step("A VM with a static NAT migrates", path -> true);
  }

  private void paths(Network first, Network second, List<End> exposed) {
    var outside = End.outside(false);
    sketch.path(first.behindSnat(), outside);
    sketch.path(End.of(first.guests().get(0), false), End.of(first.guests().get(1), false));
    for (var vm : exposed) {
      sketch.path(outside, vm);
      if (!firewalls) {
        // The public switch tracks no connections of its router, so it would drop the replies.
        sketch.path(vm, outside);
      }
      sketch.path(second.behindSnat(), vm);
    }
    sketch.closed(outside, exposed.getLast());
  }

  private Network network(int number) {
    var name = "cs" + number;
    var mac = sketch.mac();
    int outer = sketch.external();
    sketch.add("row LogicalRouter name=%s", name);
    sketch.add("row LogicalSwitch name=%s-net", name);
    var inner = "networks=" + INSIDE.withLength(false, 1);
    sketch.attach(name, name + "-net", sketch.mac(), inner, "addresses=router");
    var port =
        sketch.attach(
            name,
            sketch.externalSwitch(name),
            mac,
            "networks=" + PROVIDER.withLength(false, outer),
            "addresses=router");
    sketch.add(
        "row GatewayChassis name=%s router_ports=%s chassis_name=%s priority=10",
        port, port, sketch.any(Cloud.HOSTS));
    sketch.nat(name, "snat", PROVIDER.ip(false, outer), INSIDE.prefix(false), "");
    sketch.route(name, Sketch.everything(false), PROVIDER.ip(false, Cloud.UPSTREAM), "");
    return new Network(name, mac, outer, List.of(vm(name, 11), vm(name, 12), vm(name, 13)));
  }

  private Guest vm(String network, int number) {
    var vm = sketch.guest(network + "v" + number, INSIDE, number, sketch.any(Cloud.HOSTS));
    sketch.add(
        "row LogicalSwitchPort name=%1$s logical_switch=%2$s-net \"addresses=%3$s\" \"port_security=%3$s\"",
        vm.name(), network, vm.mac() + " " + vm.ip(false));
    return vm;
  }

  /** The row has the MAC address of the router's public port. */
  private End staticNat(Network network, int index) {
    var vm = End.of(network.guests().get(index), false).as(PROVIDER.ip(false, sketch.external()));
    sketch.nat(
        network.name(),
        "dnat_and_snat",
        vm.seen(),
        vm.own(),
        " logical_port=" + vm.machine() + " external_mac=" + network.mac());
    if (firewalls) {
      var in = "switches=" + network.name() + "-ext direction=to-lport priority=";
      var to =
          "outport == \"%1$s-ext-%1$s\" && ip4 && ip4.dst == %2$s"
              .formatted(network.name(), vm.seen());
      sketch.acl(in + "100 action=drop", to);
      sketch.acl(in + "1000 action=allow-related", to + " && tcp && tcp.dst == 8080");
      sketch.acl(in + "1000 action=allow-related", to + " && udp && udp.dst == 8080");
    }
    return vm;
  }

  /** Adds the ACLs of the switch, and returns their names. */
  private List<String> rules(Network network, String ports) {
    var in = "switches=" + network.name() + "-net direction=";
    var inward = "ip4.dst == " + INSIDE.prefix(false);
    var open = " && (tcp.dst == %1$s || udp.dst == %1$s)".formatted(ports);
    return List.of(
        sketch.acl(in + "to-lport priority=1000 action=allow-related", inward + open),
        sketch.acl(in + "to-lport priority=1 action=drop", inward),
        sketch.acl(in + "from-lport priority=1000 action=allow-related", "ip4"));
  }
}
