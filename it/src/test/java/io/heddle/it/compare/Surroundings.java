package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.packet.ReceivedPacket;
import io.heddle.it.compare.Conversation.Arrival;
import io.heddle.it.compare.Conversation.Course;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * The machines around the hosts of one implementation, and the learning switches of the physical
 * networks between them. Machines ask for the MAC addresses of next hops, answer such questions and
 * reply to requests.
 */
final class Surroundings {
  /** The hosts of one implementation. Packets that leave them are lines of packet files. */
  interface Hosts {
    /** The names of those that have this interface. */
    List<String> with(String port);

    /** The interfaces into the same physical network as this one, itself included. */
    default List<String> uplinks(String port) {
      return List.of(port);
    }

    List<String> send(String host, String port, Packet packet);

    /** What leaves when the implementation's controllers have handled all packets. */
    List<String> late();
  }

  private static final Pattern LEFT = Pattern.compile("(\\S+) (\\S+): ((?:eth|hex) .*)");
  private static final String BROADCAST = "ff:ff:ff:ff:ff:ff";

  /** More frames in one conversation are a loop. */
  private static final int FRAMES = 200;

  /**
   * A frame at an interface.
   *
   * @param host empty for a machine in the physical network
   */
  private record Frame(Optional<String> host, String port, Packet packet) {
    boolean isAt(String otherHost, String otherPort) {
      return host.equals(Optional.of(otherHost)) && port.equals(otherPort);
    }
  }

  private final Hosts hosts;
  private final List<Machine> machines;
  private final Deque<Frame> underway = new ArrayDeque<>();
  private final Deque<Arrival> arrived = new ArrayDeque<>();

  /** By physical network and MAC address. */
  private final Map<List<String>, Frame> senders = new HashMap<>();

  /** By machine and IP address. */
  private final Map<List<String>, String> neighbours = new HashMap<>();

  /** An IP packet at a machine, other than neighbour discovery. */
  record Heard(Machine machine, Packet packet) {}

  private final List<Heard> heard = new ArrayList<>();
  private final boolean overhearing;
  private int frames;

  Surroundings(Hosts hosts, List<Machine> machines) {
    this(hosts, machines, false);
  }

  /**
   * @param overhearing whether machines update known neighbours from all ARP and ND frames that
   *     they get, as Linux does (RFC 826, RFC 4861 section 7.2)
   */
  Surroundings(Hosts hosts, List<Machine> machines, boolean overhearing) {
    this.overhearing = overhearing;
    this.hosts = hosts;
    this.machines = machines;
  }

  /** Forgets all MAC addresses, as machines and switches do after a while. */
  void forget() {
    senders.clear();
    neighbours.clear();
  }

  /** Lets all machines ask for an address again. */
  void forget(String ip) {
    neighbours.keySet().removeIf(key -> key.get(1).equals(ip));
  }

  /** Carries frames until the controllers and all machines are silent. */
  void rest() {
    frames = 0;
    carryUntil(() -> false);
  }

  /** Sends one frame, to which no application replies. Returns the IP packets that arrive. */
  List<Heard> emit(Machine from, String to, String payload) {
    return emit(from, frame(from, to, payload));
  }

  List<Heard> emit(Machine from, Packet packet) {
    heard.clear();
    transmit(from, packet);
    rest();
    arrived.clear();
    return List.copyOf(heard);
  }

  /** The same for a packet to the machine's next hop towards an address. */
  List<Heard> route(Machine from, String destination, String payload) {
    frames = 0;
    return from.nextHop(destination)
        .flatMap(next -> resolve(from, next))
        .map(mac -> emit(from, mac, payload))
        .orElse(List.of());
  }

  Course hold(Conversation conversation) {
    frames = 0;
    var arrivals = new ArrayList<Arrival>();
    send(conversation.client(), conversation.request());
    while (!arrived.isEmpty()) {
      var arrival = arrived.removeFirst();
      arrivals.add(arrival);
      var datagram = arrival.datagram();
      machines.stream()
          .filter(machine -> machine.name().equals(arrival.machine()))
          .filter(machine -> !datagram.reply())
          .filter(machine -> machine.addresses().contains(datagram.destination()))
          .forEach(machine -> send(machine, datagram.answer()));
    }
    return new Course(arrivals);
  }

  private void send(Machine from, Datagram datagram) {
    var mac = from.nextHop(datagram.destination()).flatMap(next -> resolve(from, next));
    if (mac.isPresent()) {
      int before = arrived.size();
      transmit(from, mac.get(), datagram.text());
      carryUntil(() -> arrived.size() > before);
    }
  }

  private Optional<String> resolve(Machine from, String ip) {
    var key = List.of(from.name(), ip);
    if (from.macs().containsKey(ip)) {
      return Optional.of(from.macs().get(ip));
    }
    if (!neighbours.containsKey(key)) {
      ask(from, ip);
      carryUntil(() -> neighbours.containsKey(key));
    }
    return Optional.ofNullable(neighbours.get(key));
  }

  private void ask(Machine from, String ip) {
    ask(from, from.address(Subnet.family(ip)), ip);
  }

  /** Asks for an address, in the name of any other. {@link #rest} carries the frames. */
  void ask(Machine from, String own, String ip) {
    if (Subnet.family(ip) == Family.IPV4) {
      transmit(from, BROADCAST, "arp request who-has " + ip + " tell " + own);
      return;
    }
    var last = HexFormat.of().formatHex(Prefix.of(ip).address().bytes(), 13, 16);
    var group = "ff02::1:ff" + last.substring(0, 2) + ":" + last.substring(2);
    var mac = "33:33:ff" + last.replaceAll("..", ":$0");
    transmit(from, mac, "ip6 " + own + " > " + group + " icmp solicit " + ip);
  }

  private void transmit(Machine from, String to, String payload) {
    transmit(from, frame(from, to, payload));
  }

  static Packet frame(Machine from, String to, String payload) {
    return Packet.parse("eth " + from.mac() + " > " + to + " " + payload);
  }

  private void transmit(Machine from, Packet packet) {
    if (from.isOutside()) {
      underway.add(new Frame(Optional.empty(), from.port(), packet));
    } else {
      hosts.with(from.port()).forEach(host -> leave(hosts.send(host, from.port(), packet)));
    }
  }

  private void leave(List<String> lines) {
    for (var line : lines) {
      var left = LEFT.matcher(line);
      if (left.matches()) {
        var packet = Packet.parse(left.group(3));
        underway.add(new Frame(Optional.of(left.group(1)), left.group(2), packet));
      }
    }
  }

  /** Waits for the controllers only while the result is missing and they still send frames. */
  private void carryUntil(BooleanSupplier done) {
    do {
      carry();
      if (!done.getAsBoolean()) {
        leave(hosts.late());
      }
    } while (!underway.isEmpty() && frames < FRAMES);
    underway.clear();
  }

  /** Carries frames until none is left. */
  private void carry() {
    while (!underway.isEmpty() && frames++ < FRAMES) {
      var frame = underway.removeFirst();
      boolean physical = frame.port().startsWith(Machine.UPLINK);
      if (physical) {
        forward(frame);
      }
      if (frame.host().isPresent()) {
        machines.stream()
            .filter(machine -> machine.port().equals(Machine.network(frame.port())))
            .forEach(machine -> receive(machine, frame.packet()));
      }
    }
  }

  /** Passes a frame to the hosts in its physical network. */
  private void forward(Frame frame) {
    var packet = frame.packet();
    var network = Machine.network(frame.port());
    senders.put(List.of(network, mac(packet, Field.ETH_SRC)), frame);
    var to = mac(packet, Field.ETH_DST);
    if (machines.stream().anyMatch(m -> m.port().equals(network) && m.mac().equals(to))) {
      return;
    }
    var known =
        Optional.ofNullable(senders.get(List.of(network, to))).filter(f -> f.host().isPresent());
    for (var port : hosts.uplinks(network)) {
      for (var host : hosts.with(port)) {
        if (!frame.isAt(host, port) && known.map(last -> last.isAt(host, port)).orElse(true)) {
          leave(hosts.send(host, port, packet));
        }
      }
    }
  }

  private void receive(Machine machine, Packet packet) {
    var to = mac(packet, Field.ETH_DST);
    boolean own = to.equals(machine.mac());
    if (!(own || to.equals(BROADCAST) || to.startsWith("33:33"))) {
      return;
    }
    if (overhearing) {
      overhear(machine, packet);
    }
    if (packet.get(Field.ARP_OP).isPresent()) {
      receiveArp(machine, packet, own);
    } else if (packet.get(Field.ND_TARGET).isPresent()) {
      receiveDiscovery(machine, packet, own);
    } else if (own) {
      heard.add(new Heard(machine, packet));
      Datagram.in(packet).ifPresent(datagram -> arrived.add(new Arrival(machine.name(), datagram)));
    }
  }

  private void overhear(Machine machine, Packet packet) {
    if (packet.get(Field.ARP_OP).isPresent()) {
      var sender = ip(packet, Field.ARP_SPA, Family.IPV4);
      neighbours.replace(List.of(machine.name(), sender), mac(packet, Field.ARP_SHA));
    } else if (packet.get(Field.ND_TARGET).isPresent()) {
      var target = ip(packet, Field.ND_TARGET, Family.IPV6);
      if (packet.get(Field.ICMPV6_TYPE).orElseThrow().low() != 135) {
        neighbours.replace(List.of(machine.name(), target), mac(packet, Field.ND_TLL));
      } else if (target.equals(machine.address(Family.IPV6))) {
        var sender = ip(packet, Field.IPV6_SRC, Family.IPV6);
        neighbours.replace(List.of(machine.name(), sender), mac(packet, Field.ND_SLL));
      }
    }
  }

  private void receiveArp(Machine machine, Packet packet, boolean own) {
    var sender = ip(packet, Field.ARP_SPA, Family.IPV4);
    var target = ip(packet, Field.ARP_TPA, Family.IPV4);
    var mac = mac(packet, Field.ARP_SHA);
    if (packet.get(Field.ARP_OP).orElseThrow().low() != 1) {
      if (own) {
        neighbours.put(List.of(machine.name(), sender), mac);
      }
    } else if (machine.answersFor(target)) {
      transmit(machine, mac, "arp reply " + target + " is-at " + machine.mac() + " to " + sender);
    }
  }

  private void receiveDiscovery(Machine machine, Packet packet, boolean own) {
    var target = ip(packet, Field.ND_TARGET, Family.IPV6);
    if (packet.get(Field.ICMPV6_TYPE).orElseThrow().low() != 135) {
      if (own) {
        neighbours.put(List.of(machine.name(), target), mac(packet, Field.ND_TLL));
      }
    } else if (target.equals(machine.address(Family.IPV6))) {
      var sender = Address.ip(new ReceivedPacket(packet).source()).toString();
      var advertisement = "ip6 " + target + " > " + sender + " icmp advertise " + target;
      transmit(machine, mac(packet, Field.ETH_SRC), advertisement);
    }
  }

  private static String ip(Packet packet, Field field, Family family) {
    return family.address(packet.get(field).orElseThrow()).toString();
  }

  private static String mac(Packet packet, Field field) {
    return HexFormat.ofDelimiter(":").formatHex(packet.get(field).orElseThrow().bytes(6));
  }
}
