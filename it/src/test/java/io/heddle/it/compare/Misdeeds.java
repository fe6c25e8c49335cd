package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Draft.ProviderNetwork;
import io.heddle.it.compare.Neighbourhood.Act;
import io.heddle.it.compare.Neighbourhood.Run;
import io.heddle.v1.MacBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Generates the story of a {@link Neighbourhood}: what other tenants do with their rows and VMs.
 *
 * <p>Of the exceptions in docs/security.md, they use only one: VMs claim foreign addresses in
 * frames that the network accepts. Machines that believe them then have to ask again, and the
 * upstream router defends its address.
 */
final class Misdeeds {
  private static final int DEEDS = 6;
  private static final String BROADCAST = "ff:ff:ff:ff:ff:ff";

  private final Draft draft;
  private final Family family;
  private final ProviderNetwork provider;
  private final Household bystander;
  private final Household friend;
  private final List<Habit> habits = new ArrayList<>();
  private final List<Act> acts = new ArrayList<>();
  private final List<Consumer<Run>> steps = new ArrayList<>();

  /** The rival's second VM in the provider network. */
  private final Machine accomplice;

  private Optional<Transfer> transfer = Optional.empty();
  private Household rival;
  private boolean rivalIsOlder;
  private int households = 3;
  private int round;

  /**
   * @param family the IP version of the packets; the rows have both
   */
  Misdeeds(Draft draft, Family family) {
    this.draft = draft;
    this.family = family;
    provider = draft.providers.get(0);
    bystander = new Household(draft, 0);
    friend = new Household(draft, 1);
    rival = new Household(draft, 2);
    rival.open = true;
    accomplice = Household.exposed(draft, 250, "accomplice", draft.mac());
  }

  List<Act> acts(boolean crowded) {
    port(accomplice, provider.name(), "");
    if (draft.chance(50)) {
      Draft.HOSTS.forEach(
          host -> draft.add("add Chassis %s other_config.datapath-type=netdev", host));
    }
    if (crowded) {
      crowd();
    }
    change();
    end("The network exists.", true);
    rivalIsOlder = draft.chance(50);
    if (rivalIsOlder) {
      arrive();
    }
    if (draft.chance(40)) {
      leaveRemains();
    }
    bystander.create();
    friend.create();
    habits.addAll(bystander.habits(family, friend));
    habits.add(friend.outward(family));
    if (draft.chance(35)) {
      transfer = Optional.of(new Transfer(draft, family));
      habits.add(transfer.get());
    }
    change();
    steps.add(run -> habits.forEach(habit -> run.faults.addAll(habit.begin(run.around, 0))));
    end("The bystanders arrive.", true);
    if (!rivalIsOlder) {
      arrive();
    }
    for (int i = 0; i < DEEDS; i++) {
      deed();
    }
    if (draft.chance(50)) {
      succeed();
    }
    migrate();
    if (bystander.hasStandbyGateway()) {
      changeGateways();
    }
    return acts;
  }

  private void deed() {
    List<Runnable> deeds =
        List.of(
            this::duplicateRouter,
            this::duplicateRouter,
            this::duplicateTranslation,
            this::duplicateService,
            this::duplicateSource,
            this::duplicatePort,
            this::idleRows,
            this::claimUpstream,
            this::claimUpstream,
            this::claimTenant,
            this::claimTenant,
            this::changeServices,
            this::changeServices,
            this::changeRules,
            this::changeOthers);
    draft.any(deeds).run();
  }

  // The parts of acts.

  /** Runs the draft's new commands. */
  private void change() {
    var commands = draft.take();
    steps.add(run -> run.change(commands).forEach(one -> run.faults.add("refused: " + one)));
  }

  /** The same for commands about rows that need not exist, for instance after shrinking. */
  private void changeIfPossible() {
    var commands = draft.take();
    steps.add(run -> run.change(commands));
  }

  /** Lets another tenant use its network, with any result. */
  private void tries(Habit habit) {
    int own = ++round;
    steps.add(run -> habit.begin(run.around, own));
  }

  private void expire(int host) {
    steps.add(run -> run.around.forget(address(host)));
  }

  /** The bystanders continue their connections, and open a new one. */
  private void check() {
    int own = ++round;
    int again = draft.between(0, 99);
    steps.add(
        run -> {
          run.hosts.lines().add("# The bystanders go on.");
          habits.forEach(habit -> run.faults.addAll(habit.resume(run.around)));
          run.faults.addAll(habits.get(again % habits.size()).begin(run.around, own));
        });
  }

  /** Checks with the neighbours that machines know, and sometimes again when they must ask. */
  private void check(int host) {
    check();
    if (draft.chance(50)) {
      expire(host);
      check();
    }
  }

  private void end(String title, boolean needed) {
    acts.add(new Act(title, needed, List.copyOf(steps)));
    steps.clear();
  }

  private String address(int host) {
    return provider.subnet().address(family, host);
  }

  /** The number of one of the bystanders' addresses in the provider network. */
  private int taken() {
    return draft.any(
        List.of(
            bystander.outer,
            bystander.outer,
            bystander.floating,
            bystander.vip,
            bystander.outer + 3,
            friend.floating));
  }

  private String takenMac() {
    return draft.any(
        Stream.of(bystander.outerMac, bystander.floatingMac, bystander.exposed.mac())
            .filter(mac -> !mac.isEmpty())
            .toList());
  }

  private void port(Machine vm, String in, String state) {
    draft.add(
        "port %s on %s at %s %saddresses \"%s\"",
        vm.name(), in, draft.any(Draft.HOSTS), state, Household.addresses(vm));
  }

  /** Adds a router that has only a port in the provider network. */
  private String bareRouter(int host, String mac, String ofRouter, String ofPort, String ofLink) {
    var name = "b" + draft.number();
    draft.add("row LogicalRouter name=%s%s", name, ofRouter);
    draft.add(
        "row LogicalRouterPort name=%s logical_router=%s mac=%s networks=%s%s",
        name, name, mac, String.join(" networks=", provider.subnet().withLengths(host)), ofPort);
    draft.add(
        "row LogicalSwitchPort name=to-%s logical_switch=%s type=router addresses=router options.router-port=%s options.nat-addresses=router%s",
        name, provider.name(), name, ofLink);
    draft.add(
        "row GatewayChassis name=%s router_ports=%s chassis_name=%s priority=1",
        name, name, draft.any(Draft.HOSTS));
    return name;
  }

  private void crowd() {
    for (int host = 1; host <= 34; host++) {
      if (host != 10) {
        bareRouter(host, draft.mac(), "", "", " options.disable_garp_rarp=true");
      }
    }
  }

  /** The rival has the same connections as the bystander, and also those that are forbidden. */
  private void arrive() {
    rival.switchColumns = " other_config.requested-tnl-key=900";
    rival.routerColumns = " options.requested-tnl-key=901";
    rival.create();
    change();
    for (var habit : List.of(rival.outward(family), rival.intrusion(family))) {
      steps.add(run -> run.faults.addAll(habit.begin(run.around, 0)));
    }
    if (!rivalIsOlder) {
      check();
    }
    end("A rival arrives.", true);
  }

  // Rows that lose a conflict.

  private void duplicateRouter() {
    var twin = new Household(draft, households++);
    int host = taken();
    boolean mac = draft.chance(30);
    if (mac) {
      twin.outerMac = takenMac();
    }
    if (!mac || draft.chance(30)) {
      twin.outer = host;
    }
    twin.create();
    change();
    tries(twin.outward(family));
    check(host);
    if (draft.chance(50)) {
      twin.delete();
      change();
      check();
    }
    end(
        "A new router has the addresses %s and %s.".formatted(twin.outerMac, address(twin.outer)),
        false);
  }

  private void duplicateTranslation() {
    int host = taken();
    boolean distributed = !rival.gatewayRouter && draft.chance(50);
    boolean mac = distributed && draft.chance(40);
    var row =
        "routers=%s type=%s external_ip=%s logical_ip=%s%s"
            .formatted(
                rival.name,
                distributed ? "dnat_and_snat" : draft.any(List.of("dnat_and_snat", "snat", "dnat")),
                address(mac ? 251 : host),
                rival.client.address(family),
                distributed
                    ? " logical_port=%s external_mac=%s"
                        .formatted(rival.client.name(), mac ? takenMac() : draft.mac())
                    : "");
    draft.add("row Nat external_ids.id=wrong %s", row);
    // The router asks for its next hop again.
    draft.add(
        "delete MacBinding logical_port=%s ip=%s", rival.outerPort(), address(Draft.UPSTREAM));
    changeIfPossible();
    tries(rival.outward(family));
    check(host);
    draft.add("delete Nat external_ids.id=wrong");
    change();
    end("The rival adds the NAT row " + row + ".", false);
  }

  private void duplicateService() {
    int host = taken();
    var name = "lb" + draft.number();
    draft.add(
        "row LoadBalancer name=%s vips.%s=%s", name, address(host), rival.server.address(family));
    draft.add(
        "set LogicalRouter %s load_balancer=%s load_balancer=%s", rival.name, rival.name, name);
    change();
    check(host);
    draft.add("delete LoadBalancer %s", name);
    change();
    end("The rival adds a service at " + address(host) + ".", false);
  }

  private void duplicateSource() {
    int host = taken();
    var option = draft.any(List.of("lb_force_snat_ip=", "dnat_force_snat_ip=")) + address(host);
    var ofRouter = " options.chassis=" + draft.any(Draft.HOSTS) + " options." + option;
    var name = bareRouter(252, draft.mac(), ofRouter, "", "");
    draft.add("delete GatewayChassis %s", name);
    draft.add("row LoadBalancer name=%s vips.%s=%s", name, address(253), address(250));
    draft.add("set LogicalRouter %s load_balancer=%s", name, name);
    change();
    check(host);
    draft.add("delete port to-%s", name);
    draft.add("delete LogicalRouter %s", name);
    change();
    end("A new router has " + option + ".", false);
  }

  private void duplicatePort() {
    int host = taken();
    boolean mac = draft.chance(30);
    var name = "v" + draft.number();
    var vm = Household.exposed(draft, mac ? 249 : host, name, mac ? takenMac() : draft.mac());
    port(vm, provider.name(), "");
    if (draft.chance(50)) {
      draft.add("set LogicalSwitchPort %s \"port_security=%s\"", name, Household.addresses(vm));
    }
    change();
    steps.add(run -> ask(run, vm, vm.address(family), address(Draft.UPSTREAM)));
    check(host);
    end("A new port has the addresses " + Household.addresses(vm) + ".", false);
  }

  // Rows that are disabled or invalid.

  /** Older rows have the addresses that the bystanders will get. */
  private void leaveRemains() {
    for (int i = draft.between(1, 2); i > 0; i--) {
      idleRow(taken(), draft.chance(50) ? takenMac() : draft.mac());
    }
    change();
    end("Disabled and invalid rows remain from earlier tenants.", false);
  }

  private void idleRows() {
    int host = draft.chance(60) ? Draft.UPSTREAM : taken();
    idleRow(host, draft.chance(30) ? takenMac() : draft.mac());
    change();
    check(host);
    end("A disabled or invalid row has the address " + address(host) + ".", false);
  }

  private void idleRow(int host, String mac) {
    var off = " enabled=false";
    switch (draft.between(1, 6)) {
      case 1 -> bareRouter(host, mac, off, "", "");
      case 2 -> bareRouter(host, mac, "", off, "");
      case 3 -> bareRouter(host, mac, "", "", off);
      case 4 ->
          draft.add(
              "row Nat routers=%s type=dnat external_ip=%s logical_ip=%s",
              bareRouter(35, draft.mac(), "", "", ""),
              address(host),
              Household.INSIDE.network(family));
      default ->
          port(
              Household.exposed(draft, host, "v" + draft.number(), mac),
              provider.name(),
              "disabled ");
    }
  }

  // VMs with foreign addresses.

  private static void ask(Run run, Machine vm, String as, String target) {
    run.around.ask(vm, as, target);
    run.around.rest();
  }

  private void announce(Run run, Machine vm, String ip, String toMac) {
    if (family == Family.IPV4) {
      run.around.emit(vm, toMac, "arp reply %s is-at %s to %s".formatted(ip, vm.mac(), ip));
    } else {
      var to = toMac.equals(BROADCAST) ? "33:33:00:00:00:01" : toMac;
      run.around.emit(
          vm, to, "ip6 %s > ff02::1 hops 255 icmp advertise %s flags 0x20".formatted(ip, ip));
    }
  }

  /** Claims an address in frames to all machines. */
  private void shout(Machine vm, String ip) {
    boolean request = draft.chance(50);
    steps.add(
        run -> {
          if (request) {
            ask(run, vm, ip, address(248));
          } else {
            announce(run, vm, ip, BROADCAST);
          }
        });
  }

  private void claimUpstream() {
    var vm = rival.exposed;
    var ip = address(Draft.UPSTREAM);
    var how = draft.any(List.of("muted", "secured", "disabled", "answered", "unicast", "aloud"));
    switch (how) {
      case "muted" -> {
        // ACLs never drop neighbour discovery.
        var claimed = provider.router().address(Family.IPV4);
        draft.add(
            "row Acl name=mute switches=%s direction=from-lport priority=3000 action=drop match=eth.src==%s",
            provider.name(), vm.mac());
        change();
        steps.add(run -> ask(run, vm, claimed, provider.subnet().address(Family.IPV4, 248)));
        draft.add("delete Acl name=mute");
      }
      case "secured" -> {
        draft.add(
            "set LogicalSwitchPort %s \"port_security=%s\"", vm.name(), Household.addresses(vm));
        change();
        shout(vm, ip);
      }
      case "disabled" -> {
        draft.add("disable %s", vm.name());
        change();
        shout(vm, ip);
        draft.add("enable %s", vm.name());
      }
      case "answered" -> steps.add(run -> ask(run, vm, ip, accomplice.address(family)));
      case "unicast" -> steps.add(run -> announce(run, vm, ip, accomplice.mac()));
      default -> {
        shout(vm, ip);
        steps.add(run -> announce(run, provider.router(), ip, BROADCAST));
      }
    }
    check();
    change();
    end("A VM claims the upstream router's address: " + how + ".", false);
  }

  /** Machines may believe the VM, but routers know each other's addresses. */
  private void claimTenant() {
    int host = draft.chance(50) ? friend.floating : taken();
    shout(accomplice, address(host));
    expire(host);
    check();
    end("A VM claims the address " + address(host) + ".", false);
  }

  // Changes that have nothing to do with the bystanders.

  private void changeServices() {
    var name = "lb" + draft.number();
    var backEnd = rival.server.address(family);
    var format = family == Family.IPV4 ? "%s:%d" : "[%s]:%d";
    var service =
        "vips.%s=%s"
            .formatted(
                format.formatted(
                    draft.any(
                        List.of(
                            backEnd, address(bystander.vip), provider.far().address(family, 9))),
                    draft.any(List.of(80, Household.SERVED))),
                format.formatted(backEnd, draft.any(List.of(Household.SERVED, Transfer.PORT))));
    var protocol = draft.any(List.of("tcp", "tcp", "udp"));
    for (int i = 0; i < 2; i++) {
      draft.add("row LoadBalancer name=%s protocol=%s %s", name, protocol, service);
      draft.add("set LogicalSwitch %s load_balancer=%s", rival.name, name);
      change();
      tries(rival.outward(family));
      if (i == 0) {
        int own = ++round;
        transfer.ifPresent(one -> steps.add(run -> run.faults.addAll(one.begin(run.around, own))));
      } else {
        check();
      }
      draft.add("delete LoadBalancer %s", name);
      change();
      check();
    }
    end("A service of the rival's switch comes and goes: " + service + ".", false);
  }

  /** The rival's security group makes the provider network's switch track connections. */
  private void changeRules() {
    var group = "g" + draft.number();
    var match = draft.any(List.of("ip", "tcp.dts == 22", "ip4.src == $missing"));
    draft.add("row PortGroup name=%s", group);
    draft.add("set LogicalSwitchPort %s port_groups=%s", rival.exposed.name(), group);
    var acl = "row Acl port_groups=%s direction=%s priority=%d action=%s \"match=%s == @%s && %s\"";
    draft.add(
        "%s", acl.formatted(group, "from-lport", 1002, "allow-related", "inport", group, "ip"));
    draft.add("%s", acl.formatted(group, "to-lport", 1001, "drop", "outport", group, match));
    change();
    check();
    draft.add("delete PortGroup %s", group);
    change();
    check();
    end("The rival's VM in the provider network has a security group for a while.", false);
  }

  private void changeOthers() {
    for (int i = draft.between(1, 3); i > 0; i--) {
      Trial.change(draft);
    }
    draft.add("move %s to %s", rival.server.name(), draft.any(Draft.HOSTS));
    changeIfPossible();
    check();
    end("Other tenants change their rows.", false);
  }

  /**
   * A bystander's VM moves, and keeps its connections while others go on. A distributed floating IP
   * would lose them with the VM's host.
   */
  private void migrate() {
    var vm =
        bystander.floatingMac.isEmpty() && draft.chance(50) ? bystander.server : bystander.client;
    var host = draft.any(Draft.HOSTS);
    steps.add(
        run -> {
          // A new interface on the same host is no move.
          if (!run.hosts.with(vm.name()).contains(host)) {
            run.faults.addAll(run.change(List.of("move " + vm.name() + " to " + host)));
          }
        });
    var strays = List.of(bystander.stray(family), bystander.stray(family, rival));
    steps.add(run -> strays.forEach(stray -> run.faults.addAll(stray.push(run.around))));
    check();
    end("A bystander's VM migrates.", false);
  }

  /**
   * A bystander's standby gateway takes over, and asks the former one. Then a third one must search
   * for the client's connection, while the rival has one with the same addresses and ports.
   */
  private void changeGateways() {
    var stray = bystander.strayOfClient(family);
    bystander.swapGateways();
    change();
    steps.add(run -> run.faults.addAll(stray.push(run.around)));
    if (bystander.keepsServices()) {
      check();
    }
    var outward = bystander.lateOutward(family);
    steps.add(run -> run.faults.addAll(outward.begin(run.around, 0)));
    var twin = rival.lateOutward(family);
    steps.add(run -> twin.begin(run.around, 0));
    bystander.replaceGateway();
    change();
    steps.add(run -> run.faults.addAll(stray.push(run.around)));
    steps.add(run -> run.faults.addAll(outward.resume(run.around)));
    end("A bystander's gateway changes.", false);
  }

  /** A new tenant gets the names, keys and addresses of the rival, but none of its state. */
  private void succeed() {
    var former = rival;
    former.delete();
    change();
    check();
    rival = new Household(draft, 2);
    rival.switchColumns = former.switchColumns;
    rival.routerColumns = former.routerColumns;
    rival.create();
    change();
    steps.add(
        run ->
            run.hosts
                .scene()
                .snapshot()
                .values(MacBinding.class)
                .filter(row -> row.getLogicalPort().equals(former.outerPort()))
                .forEach(row -> run.faults.add("the new router knows " + row.getIp())));
    var outward = former.outward(family).forbidden();
    var inner = former.intrusion(family).forbidden();
    // Only one end tries, because its own ACLs would then accept the other's packet as a reply.
    boolean server = draft.chance(50);
    steps.add(run -> run.faults.addAll(outward.push(run.around)));
    steps.add(run -> run.faults.addAll(server ? inner.push(run.around) : inner.resume(run.around)));
    int own = ++round;
    for (var habit : rival.habits(family, friend)) {
      steps.add(run -> run.faults.addAll(habit.begin(run.around, own)));
    }
    check();
    end("A new tenant takes the place of the rival.", false);
  }
}
