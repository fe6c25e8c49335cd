package io.heddle.it.compare;

import java.util.List;

/** Generates security groups as Neutron writes them, and single ACLs of switches. */
final class RandomAcls {
  private RandomAcls() {}

  static void addGroup(Draft draft, Tenant tenant) {
    tenant.traits.add(Trait.ACLS);
    var group = "g" + draft.number();
    draft.add("row PortGroup name=%s", group);
    tenant.vms.stream()
        .filter(vm -> draft.chance(70) && draft.claim("group", vm.name()))
        .forEach(vm -> draft.add("set LogicalSwitchPort %s port_groups=%s", vm.name(), group));
    var from = "inport == @" + group + " && ";
    var to = "outport == @" + group + " && ";
    var owner = "port_groups=" + group;
    add(draft, owner, "from-lport", 1001, "drop", from + "ip");
    add(draft, owner, "to-lport", 1001, "drop", to + "ip");
    add(
        draft,
        owner,
        "from-lport",
        1002,
        "allow-related",
        from + (draft.chance(85) ? "ip" : "udp"));
    for (var allowed :
        List.of("tcp.dst == 8080", "udp.dst == 8080", "icmp", "ip4.src == $" + group + "_ip4")) {
      if (draft.chance(75)) {
        add(draft, owner, "to-lport", 1002 + draft.number(), "allow-related", to + allowed);
      }
    }
  }

  static void addRule(Draft draft, Tenant tenant) {
    tenant.traits.add(Trait.ACLS);
    var family = draft.family();
    var vm = draft.any(tenant.vms);
    var address = vm.machine().address(family);
    var match =
        draft.any(
            List.of(
                "tcp.dst == " + RandomServices.PORT,
                "udp.dst == " + RandomServices.BACK_END_PORT,
                Subnet.ip(family) + ".dst == " + address + " && tcp",
                Subnet.ip(family) + ".src == " + address + " && udp"));
    var direction =
        draft.any(List.of("from-lport", "from-lport options.apply-after-lb=true", "to-lport"));
    var action = draft.any(List.of("drop", "drop", "reject", "allow", "allow-related"));
    add(draft, "switches=" + vm.logicalSwitch(), direction, 2000 + draft.number(), action, match);
  }

  static void add(
      Draft draft, String owner, String direction, int priority, String action, String match) {
    draft.removable(
        "Acl",
        "name=a" + draft.number(),
        "%s direction=%s priority=%d action=%s \"match=%s\""
            .formatted(owner, direction, priority, action, match),
        () -> {});
  }
}
