package io.heddle.it.survival;

import io.heddle.it.lab.Command;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.lab.Vm;
import io.heddle.it.platform.IncusShape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A tenant with stateful ACLs behind a router with NAT, built by ovn-nbctl under Heddle or OVN. The
 * VMs a, b and c are behind SNAT and are the back ends of services, f has a floating IP, and p
 * never moves. The machine x is outside, with a cable to each gateway.
 */
public final class SurvivalNetwork {
  static final int SNAT = 5;
  static final int FLOATING = 6;
  static final int SERVICES = 7;
  static final Duration BFD_INTERVAL = Duration.ofMillis(600);

  /** The last part of the address of each VM. */
  static final Map<String, Integer> VMS = Map.of("a", 11, "b", 12, "c", 13, "f", 14, "p", 15);

  private static final List<String> MOVING = List.of("a", "b", "c", "f");
  private static final int OUTSIDE = 254;
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final String SERVED = "(tcp.dst == {7000, 8080, 8081, 8082} || udp.dst == 7000)";
  private static final String ALL_EGRESS = "inport == @g && ip";

  /**
   * An emulated host may need longer for its upcalls than the three seconds after which Linux gives
   * a neighbour up. That would end each connection that is about to open.
   */
  private static final String PATIENT_NEIGHBOURS =
      "for file in /proc/sys/net/ipv?/neigh/*/mcast_solicit; do echo 120 >$file; done";

  /**
   * The hosts of the network; one host may have several roles.
   *
   * @param gateways in the order of their priority
   * @param first has the VMs that move, which alternate between it and the second
   * @param fixed has the VM p
   */
  public record Hosts(List<Host> gateways, Host first, Host second, Host fixed) {}

  private final Lab lab;
  private final String northbound;
  private final Hosts hosts;
  private final List<Addresses> versions;
  private final Map<String, Vm> machines = new ConcurrentHashMap<>();
  private final Gateways gateways = new Gateways(this);
  private boolean atFirst = true;

  /**
   * Builds the network, and waits until its VMs reach the outside.
   *
   * @param northbound the address of the northbound database
   */
  public SurvivalNetwork(Lab lab, String northbound, Hosts hosts, List<Addresses> versions) {
    this.lab = lab;
    this.northbound = northbound;
    this.hosts = hosts;
    this.versions = versions;
    addRows();
    setBfdInterval(BFD_INTERVAL);
    restrictEgress(false);
    addOutside();
    // An emulated host numbers its network cards one after the other.
    VMS.keySet().forEach(this::addVm);
    machines.values().forEach(machine -> machine.run("sh", "-ec", PATIENT_NEIGHBOURS));
    awaitOutside();
  }

  public Hosts hosts() {
    return hosts;
  }

  public Gateways gateways() {
    return gateways;
  }

  public List<Addresses> versions() {
    return versions;
  }

  Lab lab() {
    return lab;
  }

  /** The VMs and the machine outside, by their names. */
  public Map<String, Vm> machines() {
    return Map.copyOf(machines);
  }

  /** Runs commands of ovn-nbctl in one transaction. A tilde is a space within a word. */
  public void nbctl(String commands) {
    var words = new ArrayList<>(List.of("ovn-nbctl", "--db=" + northbound));
    for (var command : commands.lines().toList()) {
      words.add("--");
      Stream.of(command.split(" ", -1)).forEach(word -> words.add(word.replace('~', ' ')));
    }
    Command.run(words, Map.of(), PATIENCE);
  }

  /** Waits until all hosts have the newest rows. */
  public void sync() {
    Command.run(
        List.of("ovn-nbctl", "--db=" + northbound, "--wait=hv", "sync"), Map.of(), PATIENCE);
  }

  /** A gateway counts as failed after three such intervals. */
  void setBfdInterval(Duration interval) {
    nbctl(
        "set NB_Global . options:bfd-min-rx=%1$d options:bfd-min-tx=%1$d"
            .formatted(interval.toMillis()));
  }

  /** Waits until new connections of the VMs reach the outside. */
  public void awaitOutside() {
    for (var version : versions) {
      for (var vm : List.of("a", "f")) {
        machines.get(vm).awaitReaches(version.far(9), PATIENCE);
      }
    }
  }

  /** Lets VMs open only the connections of {@link Conversations}, or all again. */
  public void restrictEgress(boolean restricted) {
    var rule = "g from-lport 1002 " + word(ALL_EGRESS);
    nbctl(restricted ? "acl-del " + rule : "--may-exist acl-add " + rule + " allow-related");
    sync();
  }

  /** Adds the ACLs that Incus gives each network. They match ip.ttl and tcp.flags. */
  public void addBaseRulesOfIncus() {
    IncusShape.BASE_RULES.forEach(
        match -> nbctl("acl-add s to-lport 1002 " + word(match) + " allow"));
    sync();
  }

  /** Migrates all VMs but p to their other host, as OpenStack does. */
  public void migrate() {
    var from = atFirst ? hosts.first() : hosts.second();
    var to = atFirst ? hosts.second() : hosts.first();
    request(from.name() + "," + to.name());
    MOVING.forEach(vm -> machines.get(vm).prepareAt(to));
    sync();
    together(MOVING, vm -> machines.get(vm).finishAt(to));
    request(to.name());
    atFirst = !atFirst;
  }

  private void request(String chassis) {
    nbctl(
        MOVING.stream()
            .map(vm -> "lsp-set-options " + vm + " requested-chassis=" + chassis)
            .collect(Collectors.joining("\n")));
    sync();
  }

  private static void together(Collection<String> names, Consumer<String> work) {
    names.stream()
        .map(
            name -> CompletableFuture.runAsync(() -> work.accept(name), r -> new Thread(r).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static String word(String text) {
    return text.replace(' ', '~');
  }

  private String each(Function<Addresses, String> text, String separator) {
    return versions.stream().map(text).collect(Collectors.joining(separator));
  }

  private void addRows() {
    var rows =
        new StringBuilder(
            """
            init
            lr-add r
            ls-add s
            ls-add pub
            lrp-add r r-s 02:00:00:00:01:01 %s
            lrp-add r r-pub 02:00:00:00:01:02 %s
            lsp-add s s-r
            set Logical_Switch_Port s-r type=router addresses=router options:router-port=r-s
            lsp-add pub pub-r
            set Logical_Switch_Port pub-r type=router addresses=router options:router-port=r-pub options:nat-addresses=router
            lsp-add pub ln
            set Logical_Switch_Port ln type=localnet addresses=unknown options:network_name=phys
            """
                .formatted(
                    each(v -> v.withLength(v.inside(1)), " "),
                    each(v -> v.withLength(v.provider(SNAT)), " ")));
    int priority = 10 * hosts.gateways().size();
    for (var gateway : hosts.gateways()) {
      rows.append("lrp-set-gateway-chassis r-pub %s %d\n".formatted(gateway.name(), priority));
      priority -= 10;
    }
    VMS.forEach(
        (vm, number) ->
            rows.append(
                "lsp-add s %1$s\nlsp-set-addresses %1$s %2$s~%3$s\nlsp-set-port-security %1$s %2$s~%3$s\n"
                    .formatted(vm, mac(vm), each(v -> v.inside(number), "~"))));
    versions.forEach(version -> rows.append(translations(version)));
    rows.append("pg-add g a b c f p\n");
    for (var side : List.of("to-lport %d outport", "from-lport %d inport")) {
      rows.append("acl-add g " + side.formatted(1000) + word(" == @g && ip") + " drop\n");
      rows.append(
          "acl-add g " + side.formatted(1001) + word(" == @g && " + SERVED) + " allow-related\n");
    }
    nbctl(rows.toString());
  }

  private static String translations(Addresses v) {
    var services = v.provider(SERVICES);
    var backends =
        Stream.of("a", "b", "c")
            .map(vm -> v.withPort(v.inside(VMS.get(vm)), 8080))
            .collect(Collectors.joining(","));
    return String.join(
        "\n",
        "lr-route-add r " + v.any() + "/0 " + v.provider(OUTSIDE),
        "lr-nat-add r snat " + v.provider(SNAT) + " " + v.withLength(v.inside(0)),
        "lr-nat-add r dnat_and_snat " + v.provider(FLOATING) + " " + v.inside(VMS.get("f")),
        "lb-add balancer" + v + " " + v.withPort(services, 80) + " " + backends,
        "lb-add forward%s %s %s"
            .formatted(v, v.withPort(services, 81), v.withPort(v.inside(VMS.get("a")), 8081)),
        "lr-lb-add r balancer" + v,
        "lr-lb-add r forward" + v + "\n");
  }

  private static String mac(String vm) {
    return "02:00:00:00:00:" + VMS.get(vm);
  }

  private void addVm(String name) {
    var options = versions.stream().flatMap(v -> Stream.of("--gateway", v.inside(1)));
    var host = MOVING.contains(name) ? hosts.first() : hosts.fixed();
    var addresses = each(v -> v.withLength(v.inside(VMS.get(name))), ",");
    machines.put(
        name, lab.vm(name, host, name, mac(name), addresses, options.toArray(String[]::new)));
  }

  private void addOutside() {
    var outside = lab.outside("x");
    var script = new StringBuilder("ip link add br0 up type bridge mcast_snooping 0\n");
    for (var gateway : hosts.gateways()) {
      lab.wire(gateway.name(), outside);
      var type =
          gateway.vsctl(
              "wait-until", "Bridge", "br-int", "--", "get", "Bridge", "br-int", "datapath_type");
      gateway.vsctl(
          "add-br", "br-ex", "--", "set", "Bridge", "br-ex", "datapath_type=" + type.strip());
      gateway.vsctl("add-port", "br-ex", "to-x");
      gateway.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-bridge-mappings=phys:br-ex");
      script.append("ip link set to-" + gateway.name() + " master br0\n");
    }
    script.append("sysctl -qw net.ipv6.conf.all.disable_ipv6=0\nip link set lo up\n");
    for (var v : versions) {
      var nodad = v == Addresses.IPV6 ? " nodad\n" : "\n";
      script.append("ip address add " + v.withLength(v.provider(OUTSIDE)) + " dev br0" + nodad);
      script.append("ip address add " + v.far(8) + " dev lo" + nodad);
      script.append("ip address add " + v.far(9) + " dev lo" + nodad);
    }
    outside.run("sh", "-ec", script.toString());
    machines.put("x", outside);
  }
}
