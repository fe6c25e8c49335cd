package io.heddle.it.platform;

import com.google.errorprone.annotations.FormatMethod;
import io.heddle.it.platform.Cloud.Guest;
import io.heddle.it.platform.Cloud.Net;
import io.heddle.it.platform.Cloud.Path;
import io.heddle.it.platform.Cloud.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A {@link Cloud} while it is drawn, and the rows that all platforms write alike. */
final class Sketch {
  /** The IP versions, as the value of a parameter {@code six}. */
  static final List<Boolean> VERSIONS = List.of(false, true);

  /** One end of a connection: its machine, its own address, and the one that the other end uses. */
  record End(String machine, String own, String seen) {
    static End of(Guest guest, boolean six) {
      return new End(guest.name(), guest.ip(six), guest.ip(six));
    }

    static End outside(boolean six) {
      var far = Cloud.FAR.get(six ? 1 : 0);
      return new End(Cloud.OUTSIDE, far, far);
    }

    End as(String address) {
      return new End(machine, own, address);
    }
  }

  /** Whether no other tenants use the provider network. */
  final boolean alone;

  final Map<String, String> routes = new LinkedHashMap<>();

  private final Platform platform;
  private final Random random;
  private final int vlan;
  private final List<Guest> guests = new ArrayList<>();
  private final List<String> uplinks = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<String> rows = new ArrayList<>();
  private final List<Path> paths = new ArrayList<>();
  private final Map<String, String> moves = new LinkedHashMap<>();
  private final Map<String, String> takeovers = new LinkedHashMap<>();
  private int numbers;
  private int external = 140;

  Sketch(long seed, int vlan, boolean alone) {
    this.platform = Platform.values()[Math.floorMod(seed, Platform.values().length)];
    this.random = new Random(new Random(seed).nextLong());
    this.vlan = vlan;
    this.alone = alone;
  }

  Cloud draw() {
    platform.draw(this);
    uplinks.remove(Cloud.SHARED_UPLINK);
    return new Cloud(platform, guests, uplinks, routes, steps);
  }

  /**
   * Ends a step.
   *
   * @param surviving selects among the allowed TCP paths of the previous step
   */
  void step(String title, Predicate<Path> surviving) {
    var open = steps.isEmpty() ? List.<Path>of() : steps.getLast().paths();
    steps.add(
        new Step(
            title,
            List.copyOf(rows),
            Map.copyOf(moves),
            Map.copyOf(takeovers),
            List.copyOf(paths),
            open.stream()
                .filter(path -> path.allowed() && !path.udp())
                .filter(surviving)
                .toList()));
    rows.clear();
    paths.clear();
    moves.clear();
    takeovers.clear();
  }

  @FormatMethod
  void add(String format, Object... values) {
    rows.add(String.format(format, values));
  }

  /** Adds a connection to {@link Cloud#SERVED}, by TCP or UDP. */
  void path(End from, End to) {
    path(chance(20), from, to, Cloud.SERVED, Cloud.SERVED, true);
  }

  /** Adds a TCP connection to the port 80 of a load balancer. */
  void service(End from, End to) {
    path(false, from, to, 80, Cloud.BACKEND, true);
  }

  /** Adds a connection to a port that ACLs close. */
  void closed(End from, End to) {
    path(chance(20), from, to, 22, 22, false);
  }

  private void path(boolean udp, End from, End to, int port, int seenPort, boolean allowed) {
    paths.add(
        new Path(
            udp,
            from.machine(),
            from.own(),
            to.seen(),
            port,
            to.machine(),
            from.seen(),
            to.own(),
            seenPort,
            allowed));
  }

  /** Moves a guest from its first host to another one. */
  void move(Guest guest) {
    var to = any(Cloud.HOSTS.stream().filter(host -> !host.equals(guest.host())).toList());
    add("add LogicalSwitchPort %s options.requested-chassis=%s", guest.name(), to);
    moves.put(guest.name(), to);
  }

  void takeOver(String address, Guest guest) {
    takeovers.put(address, guest.name());
  }

  Guest guest(String name, Net net, int number, String host) {
    var guest = new Guest(name, mac(), net, number, host);
    guests.add(guest);
    return guest;
  }

  /** The MAC address and both IP addresses. */
  static String addresses(Guest guest) {
    return guest.mac() + " " + guest.ip(false) + " " + guest.ip(true);
  }

  static String networks(Net net, int number) {
    return VERSIONS.stream()
        .map(six -> "networks=" + net.withLength(six, number))
        .collect(Collectors.joining(" "));
  }

  static String everything(boolean six) {
    return six ? "::/0" : "0.0.0.0/0";
  }

  static String endpoint(String ip, int port) {
    return (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + port;
  }

  /** Adds a switch in the physical network that only one router uses, and returns its name. */
  String externalSwitch(String router) {
    externalSwitch(router + "-ext", Cloud.SHARED_UPLINK + "." + router);
    return router + "-ext";
  }

  void externalSwitch(String name, String uplink) {
    add("row LogicalSwitch name=%s", name);
    add(
        "row LogicalSwitchPort name=%s logical_switch=%s type=localnet addresses=unknown options.network_name=%s%s",
        uplink, name, Cloud.NETWORK, vlan == 0 ? "" : " tag=" + vlan);
    uplinks.add(uplink);
  }

  /**
   * Connects a router to a switch by the ports ROUTER-SWITCH and SWITCH-ROUTER.
   *
   * @param ofPort further columns of the router's port
   * @param ofLink the same for the switch's port
   * @return the name of the router's port
   */
  String attach(String router, String to, String mac, String ofPort, String ofLink) {
    var port = router + "-" + to;
    add("row LogicalRouterPort name=%s logical_router=%s mac=%s %s", port, router, mac, ofPort);
    add(
        "row LogicalSwitchPort name=%s-%s logical_switch=%s type=router options.router-port=%s %s",
        to, router, to, port, ofLink);
    return port;
  }

  void route(String router, String prefix, String nextHop, String more) {
    add(
        "row StaticRoute logical_router=%s ip_prefix=%s nexthop=%s%s",
        router, prefix, nextHop, more);
  }

  void nat(String router, String type, String external, String logical, String more) {
    add(
        "row Nat routers=%s type=%s external_ip=%s logical_ip=%s%s",
        router, type, external, logical, more);
  }

  /**
   * Adds an ACL, and returns its name.
   *
   * @param columns its owner, direction, priority and action
   */
  String acl(String columns, String match) {
    var name = "pa" + ++numbers;
    add("row Acl name=%s %s %s", name, columns, match(match));
    return name;
  }

  /** The column of a match, as one word. A word in quotes can contain no others. */
  static String match(String match) {
    return match.contains("\"") ? "match=" + match.replace(" ", "") : "\"match=" + match + '"';
  }

  void deleteAcls(List<String> names) {
    names.forEach(name -> add("delete Acl name=%s", name));
  }

  /** An unused number in the provider network's subnet. */
  int external() {
    return external++;
  }

  String mac() {
    return "0a:00:00:09:%02x:%02x".formatted(++numbers >> Byte.SIZE, numbers & 0xff);
  }

  /** At most so many of the choices, in a random order. */
  <T> List<T> some(List<T> choices, int count) {
    var all = new ArrayList<>(choices);
    Collections.shuffle(all, random);
    return all.stream().limit(count).toList();
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
