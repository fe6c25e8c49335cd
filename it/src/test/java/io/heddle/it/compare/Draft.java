package io.heddle.it.compare;

import com.google.errorprone.annotations.FormatMethod;
import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Datagram.Protocol;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** A network while it is generated: its commands so far, and what later ones need to know. */
final class Draft {
  static final List<String> HOSTS = List.of("hv1", "hv2", "hv3");

  /** The hosts' own MAC addresses in physical networks, without the last digit. */
  static final String HOST_MACS = "0c:00:00:00:ff:0";

  /** Addresses that the physical networks route to a tenant's router. */
  static final Subnet ROUTED = new Subnet("203.0.113.", "2001:db8:f::");

  /** The number of a physical network's own router in its subnet. */
  static final int UPSTREAM = 254;

  /**
   * A switch with a physical network.
   *
   * @param far the subnet behind its router
   * @param vlan 0 for untagged frames
   */
  record ProviderNetwork(String name, Subnet subnet, Subnet far, Machine router, int vlan) {}

  /** A switch of VMs. Its router has the first address. */
  record Segment(String name, Subnet subnet, String routerPort, boolean vlan) {}

  /**
   * @param tenant empty in a provider network
   * @param translations how its addresses are translated now, with the traits of a client
   */
  record Vm(
      Machine machine,
      String logicalSwitch,
      Optional<Tenant> tenant,
      Map<Family, Set<Trait>> translations) {
    String name() {
      return machine.name();
    }

    /** Those on which it may run. */
    List<String> hosts() {
      return tenant.map(own -> own.hosts).orElse(HOSTS);
    }
  }

  /**
   * An address that clients use.
   *
   * @param protocol empty for any
   * @param server the VM that should get the packets
   */
  record Target(
      String address,
      Optional<Protocol> protocol,
      Optional<Vm> server,
      Optional<Tenant> tenant,
      Set<Trait> traits) {}

  final List<ProviderNetwork> providers = new ArrayList<>();
  final List<Tenant> tenants = new ArrayList<>();
  final List<Machine> machines = new ArrayList<>();

  /** Those that are clients and servers. */
  final List<Vm> vms = new ArrayList<>();

  /** Those of NAT rules and services. */
  final List<Target> targets = new ArrayList<>();

  /** Changes that take rows back. */
  final List<Runnable> removals = new ArrayList<>();

  private final Random random;
  private final List<String> commands = new ArrayList<>();
  private final Set<String> claims = new HashSet<>();
  private final Map<String, List<String>> balancers = new LinkedHashMap<>();
  private final Set<String> rebalanced = new HashSet<>();
  private int numbers;

  Draft(long seed) {
    // Neighbouring seeds begin with nearly the same numbers.
    this.random = new Random(new Random(seed).nextLong());
  }

  /** Adds a command of a packet file. */
  @FormatMethod
  void add(String format, Object... values) {
    commands.add(String.format(format, values));
  }

  /** Adds a row without a name, which a change may delete again. */
  void removable(String kind, String key, String more, Runnable gone) {
    add("row %s %s %s", kind, key, more);
    removals.add(
        () -> {
          add("delete %s %s", kind, key);
          gone.run();
        });
  }

  /**
   * @param owner the kind and the name of a switch or router
   */
  void balance(String owner, String loadBalancer) {
    balancers.computeIfAbsent(owner, any -> new ArrayList<>()).add(loadBalancer);
    rebalanced.add(owner);
  }

  /** Returns the commands since the last call. They may be run in any order that succeeds. */
  List<String> take() {
    balancers.forEach(
        (owner, names) -> {
          if (rebalanced.remove(owner)) {
            add("set %s load_balancer=%s", owner, String.join(" load_balancer=", names));
          }
        });
    var taken = List.copyOf(commands);
    commands.clear();
    return taken;
  }

  /** Returns true only for the first call with these words, to avoid rows that are in conflict. */
  boolean claim(Object... what) {
    return claims.add(List.of(what).toString());
  }

  /** A number that no other call returns. */
  int number() {
    return ++numbers;
  }

  String mac() {
    int number = number();
    return "0a:00:00:00:%02x:%02x".formatted(number >> Byte.SIZE, number & 0xff);
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  int between(int least, int most) {
    return least + random.nextInt(most - least + 1);
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  Family family() {
    return chance(65) ? Family.IPV4 : Family.IPV6;
  }

  static Set<Trait> traits(Trait... some) {
    var traits = EnumSet.noneOf(Trait.class);
    traits.addAll(List.of(some));
    return traits;
  }
}
