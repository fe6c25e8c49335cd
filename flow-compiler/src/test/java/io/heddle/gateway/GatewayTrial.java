package io.heddle.gateway;

import io.heddle.model.store.Store;
import io.heddle.packets.Installation;
import io.heddle.packets.TestScene;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;

/**
 * VMs behind two routers and a machine in the physical network exchange packets, while gateways and
 * address translations change. The physical network sends frames for a router to its gateway and
 * others to all connected hosts. The first packet of a conversation must arrive where {@link
 * Translations} predicts, with the predicted addresses. The packets after it must get the same
 * addresses, and replies must get the original ones.
 */
public final class GatewayTrial {
  public static final List<String> HOSTS = RandomGateways.HOSTS;

  private static final String OUTSIDE = "outside";

  /** Conversations that are continued; older ones have ended. */
  private static final int CURRENT = 4;

  private static final Pattern DELIVERED = Pattern.compile("(\\w+) (\\w+): (eth .*)");

  /**
   * Counts packets and their results.
   *
   * @param continued delivered packets after the first of their conversation
   */
  public record Tally(int packets, int delivered, int continued) {
    public static final Tally NOTHING = new Tally(0, 0, 0);

    public Tally plus(Tally other) {
      return new Tally(
          packets + other.packets, delivered + other.delivered, continued + other.continued);
    }
  }

  /** A packet at one end of a conversation: a VM or {@link #OUTSIDE}. */
  private record Seen(String at, Segment segment) {
    Seen reply() {
      return new Seen(at, segment.reply());
    }
  }

  /** The first packet of a conversation, as its client sent it and as its server received it. */
  private record Conversation(Seen sent, Seen received) {}

  private final long seed;
  private final Random random;
  private final TestScene scene;
  private final List<String> commands = new ArrayList<>();
  private final RandomGateways network;
  private final List<Conversation> conversations = new ArrayList<>();
  private int port = 10_000;

  private GatewayTrial(long seed, Store store, TestScene.Witness witness) {
    this.seed = seed;
    this.random = new Random(seed);
    this.scene = new TestScene(store, witness, Installation.forSeed(seed));
    this.network = new RandomGateways(random, this::perform);
  }

  /**
   * Sends packets in a network that follows from the seed.
   *
   * @param store an empty store, as for {@link TestScene}
   * @throws AssertionError with a data file that reproduces the fault, if a packet does not arrive
   *     as predicted
   */
  public static Tally run(long seed, int packets, Store store, TestScene.Witness witness) {
    var trial = new GatewayTrial(seed, store, witness);
    var tally = Tally.NOTHING;
    while (tally.packets() < packets) {
      if (trial.random.nextInt(10) == 0) {
        trial.network.change();
        // The change may apply to the packets of old conversations, too.
        trial.conversations.clear();
        trial.askForAddress();
      }
      tally = tally.plus(trial.next());
    }
    return tally;
  }

  private List<String> perform(String command) {
    commands.add(command);
    try {
      return scene.perform(command);
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(report(String.valueOf(e.getMessage())), e);
    }
  }

  /** Only the gateway replies to a machine that asks for an address of its router. */
  private void askForAddress() {
    var edge = network.one(RandomGateways.EDGES);
    int number = random.nextInt(10);
    var ip = edge.outside(false, number);
    var replies = new ArrayList<String>();
    for (var host : RandomGateways.CONNECTED) {
      var request = "arp request who-has " + ip + " tell 198.51.100.254";
      replies.addAll(perform("send ln at " + host + " eth 0c:fe > broadcast " + request));
    }
    replies.removeIf(line -> !line.contains("arp reply"));
    boolean used = network.translations.rows.stream().anyMatch(row -> row.external().equals(ip));
    var reply =
        "%s ln: eth %s > 0c:fe arp reply %s is-at %s to 198.51.100.254"
            .formatted(network.gateways.get(edge), edge.mac(), ip, edge.mac());
    compare(number == 0 || used ? List.of(reply) : List.of(), replies);
  }

  private Tally next() {
    if (conversations.isEmpty() || random.nextInt(3) == 0) {
      return begin();
    }
    int newest = conversations.size() - 1;
    var in = conversations.get(newest - random.nextInt(Math.min(CURRENT, newest + 1)));
    if (random.nextInt(3) == 0) {
      compare(List.of(in.received()), send(in.sent(), false));
    } else {
      compare(List.of(in.sent().reply()), send(in.received().reply(), true));
    }
    return new Tally(1, 1, 1);
  }

  /** Begins a conversation between a VM and the outside, or between two VMs. */
  private Tally begin() {
    boolean ipv6 = random.nextInt(3) == 0;
    var remote = ipv6 ? "2001:db8:f::9" : "203.0.113.9";
    var protocol = random.nextBoolean() ? "tcp" : "udp";
    var vm = network.one(network.one(RandomGateways.EDGES).vms());
    var source = network.translations.source(vm.edge(), vm.ip(ipv6));
    var other = network.one(RandomGateways.EDGES);
    var external = other.outside(ipv6, random.nextInt(10));
    var server = network.translations.destination(other, external);
    var toOutside = new Segment(protocol, vm.ip(ipv6), port++, remote, 53);
    int kind = random.nextInt(3);
    if (kind == 0) {
      var from = source.orElse(vm.ip(ipv6));
      var expected = new Seen(OUTSIDE, toOutside.between(from, remote));
      return begin(new Seen(vm.name(), toOutside), Optional.of(expected));
    }
    if (kind == 1) {
      var sent = new Seen(OUTSIDE, toOutside.between(remote, external));
      return begin(sent, server.map(ip -> at(other, toOutside.between(remote, ip))));
    }
    // Replies to a VM without a translation would not pass its router's gateway.
    if (source.isEmpty() || server.isEmpty()) {
      return Tally.NOTHING;
    }
    var sent = new Seen(vm.name(), toOutside.between(vm.ip(ipv6), external));
    var received = at(other, toOutside.between(source.get(), server.get()));
    return begin(sent, Optional.of(received));
  }

  /** A packet that arrives at the VM with its destination address. */
  private static Seen at(Edge edge, Segment segment) {
    return edge.vms().stream()
        .filter(vm -> vm.ip(segment.ipv6()).equals(segment.to()))
        .map(vm -> new Seen(vm.name(), segment))
        .findFirst()
        .orElseThrow();
  }

  private Tally begin(Seen sent, Optional<Seen> expected) {
    var arrived = send(sent, false);
    // The router may refuse a connection with a packet of its own.
    arrived.removeIf(one -> expected.isEmpty() && one.equals(sent.reply()));
    compare(expected.stream().toList(), arrived);
    expected.ifPresent(received -> conversations.add(new Conversation(sent, received)));
    return new Tally(1, arrived.size(), 0);
  }

  private List<Seen> send(Seen packet, boolean isReply) {
    var segment = packet.segment();
    var arrived = new ArrayList<Seen>();
    if (packet.at().equals(OUTSIDE)) {
      var to = RandomGateways.EDGES.stream().filter(e -> e.leadsTo(segment.to())).findFirst();
      var frame = segment.text(RandomGateways.OUTSIDE_MAC, to.orElseThrow().mac(), isReply);
      passOn(frame, OUTSIDE, arrived);
    } else {
      var vm =
          RandomGateways.EDGES.stream()
              .flatMap(edge -> edge.vms().stream())
              .filter(one -> one.name().equals(packet.at()))
              .findFirst()
              .orElseThrow();
      var frame = segment.text(vm.mac(), vm.edge().insideMac(), isReply);
      follow(perform("send " + vm.name() + " " + frame), arrived);
    }
    return arrived;
  }

  /** The physical network knows the routers' gateways, and floods frames for others. */
  private void passOn(String frame, String from, List<Seen> arrived) {
    var gateway =
        RandomGateways.EDGES.stream()
            .filter(edge -> frame.contains(" > " + edge.mac() + " "))
            .map(network.gateways::get)
            .findFirst();
    for (var host : gateway.map(List::of).orElse(RandomGateways.CONNECTED)) {
      if (!host.equals(from)) {
        follow(perform("send ln at " + host + " " + frame), arrived);
      }
    }
  }

  private void follow(List<String> results, List<Seen> arrived) {
    for (var line : results) {
      var delivered = DELIVERED.matcher(line);
      if (delivered.matches()) {
        var frame = delivered.group(3);
        boolean leaves = delivered.group(2).equals(RandomGateways.WIRE);
        if (leaves) {
          passOn(frame, delivered.group(1), arrived);
        }
        var at = leaves ? OUTSIDE : delivered.group(2);
        if (!leaves || frame.contains(" > " + RandomGateways.OUTSIDE_MAC + " ")) {
          Segment.parse(frame).ifPresent(segment -> arrived.add(new Seen(at, segment)));
        }
      }
    }
  }

  private void compare(List<?> expected, List<?> actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError(report("expected " + expected + ", but was " + actual));
    }
  }

  private String report(String fault) {
    return "seed %d: %s\nThis data file shows it:\n%s\n----"
        .formatted(seed, fault, String.join("\n", commands));
  }
}
