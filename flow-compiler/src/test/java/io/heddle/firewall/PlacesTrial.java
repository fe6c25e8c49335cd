package io.heddle.firewall;

import io.heddle.firewall.FirewallTrial.Tally;
import io.heddle.model.MemoryStore;
import io.heddle.packets.Installation;
import io.heddle.packets.TestScene;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Random access rules in a network that is built twice: on one host, and spread over four hosts
 * with random tunnels. VMs exchange requests, replies and ICMP errors, also after rules have
 * changed. They must receive the same packets in both networks, and all replies and errors that the
 * rules let pass.
 */
public final class PlacesTrial {
  private static final int CONVERSATIONS = 10;

  // Flags of TCP segments.
  private static final int SYN = 0x2;
  private static final int ACK = 0x10;

  private static final Pattern RECEIVED = Pattern.compile("hv\\d (\\w+: .*)");
  private static final Pattern SENT =
      Pattern.compile("(?<host>hv\\d) (?<port>[\\w-]+): (?<frame>.*)");

  private static final String FORGED = "0c:0c";

  /** Answers to the forged address, as text or, if they have no data, in hexadecimal. */
  private static final Pattern ANSWER =
      Pattern.compile(".*: (eth \\S+ > 0c:0c|hex 0c000000000c).*");

  private static final Pattern SENDER = Pattern.compile("^eth \\S+");

  /** One of the two networks, and the commands that it has executed. */
  private record Scene(TestScene scene, List<String> commands) {
    Scene(Installation installation, List<String> first) {
      this(
          new TestScene(new MemoryStore(), TestScene.Witness.NOBODY, installation),
          new ArrayList<>());
      first.forEach(this::perform);
    }

    List<String> perform(String command) {
      commands.add(command);
      return scene.perform(command);
    }

    /** Sends a frame, and carries what leaves a host by a VLAN to the others that have it. */
    List<String> send(String command, Map<String, Set<String>> vlans) {
      var results = new ArrayList<>(perform(command));
      for (int i = 0; i < results.size(); i++) {
        var sent = SENT.matcher(results.get(i));
        if (sent.matches() && vlans.containsKey(sent.group("port"))) {
          for (var host : vlans.get(sent.group("port"))) {
            if (!host.equals(sent.group("host"))) {
              results.addAll(
                  perform(
                      "send %s at %s %s".formatted(sent.group("port"), host, sent.group("frame"))));
            }
          }
        }
      }
      return results;
    }
  }

  private final long seed;
  private final Random random;
  private final ScatteredNetwork network;
  private final PortRules rules;
  private final List<Conversation> conversations;
  private final Scene together;
  private final Scene apart;

  /** Conversations with a request that reached the server. */
  private final Set<Conversation> served = new HashSet<>();

  private Tally tally = Tally.NOTHING;

  private PlacesTrial(long seed) {
    this.seed = seed;
    this.random = new Random(seed);
    this.network = new ScatteredNetwork(random);
    this.rules = new PortRules(random, network);
    this.conversations =
        IntStream.range(0, CONVERSATIONS).mapToObj(i -> conversation(4_000 + i)).toList();
    var installation = Installation.forSeed(seed);
    this.together = new Scene(installation, network.commands(true));
    this.apart = new Scene(installation, network.commands(false));
  }

  private Conversation conversation(int clientPort) {
    var ends = new ArrayList<>(network.vms());
    Collections.shuffle(ends, random);
    int serverPort = List.of(53, 53, 9, 7).get(random.nextInt(4));
    var protocol = random.nextInt(4) == 0 ? "tcp" : "udp";
    return new Conversation(
        ends.get(0), ends.get(1), random.nextBoolean(), protocol, clientPort, serverPort);
  }

  /**
   * Plays the network that follows from the seed.
   *
   * @return the packets that were sent in each of the two networks
   * @throws AssertionError with a data file that reproduces the fault, if the VMs receive different
   *     packets, or if a reply or an ICMP error is lost although the rules let it pass
   */
  public static Tally run(long seed) {
    var trial = new PlacesTrial(seed);
    try {
      trial.play();
    } catch (RuntimeException e) {
      throw new AssertionError(trial.report(e.getMessage()), e);
    }
    return trial.tally;
  }

  private void play() {
    rules.commands().forEach(this::change);
    conversations.forEach(this::converse);
    if (network.tracksVlans()) {
      // Rules accept a connection on its way into the VLAN as well. Without them it ends.
      return;
    }
    change(rules.delete());
    conversations.forEach(this::resume);
    change(rules.add());
    conversations.forEach(this::resume);
  }

  private void change(String command) {
    together.perform(command);
    apart.perform(command);
  }

  /** Continues a conversation after a change. Either side may send first. */
  private void resume(Conversation in) {
    if (random.nextBoolean()) {
      answer(in, false);
    }
    converse(in);
  }

  /** Sends a request and, if it arrives, the answers. */
  private void converse(Conversation in) {
    var request = request(in).text();
    if (network.vlans().isEmpty()) {
      // The port does not have this address, but rules with inport are about the port.
      send(in.client(), in.server(), SENDER.matcher(request).replaceFirst("eth " + FORGED));
    }
    boolean delivered = send(in.client(), in.server(), request);
    if (delivered) {
      served.add(in);
    }
    boolean certain = delivered && rules.stateful() && !network.distant(in.client(), in.server());
    answer(in, certain);
  }

  /**
   * Sends a reply and an ICMP error if a request has reached the server. A TCP connection carries
   * data in between.
   *
   * @param certain whether all of them must arrive
   */
  private void answer(Conversation in, boolean certain) {
    if (!served.contains(in)) {
      return;
    }
    boolean tcp = in.protocol().equals("tcp");
    var answers = new ArrayList<>(List.of(Frame.of(in, false, SYN + ACK, 64, 0)));
    if (tcp) {
      answers.add(Frame.of(in, true, ACK, 64, 0));
      answers.add(Frame.of(in, false, ACK, 64, 0));
    }
    answers.add(Frame.unreachable(request(in)));
    for (var answer : answers) {
      boolean delivered =
          answer.byClient()
              ? send(in.client(), in.server(), answer.text())
              : send(in.server(), in.client(), answer.text());
      if (delivered) {
        tally = tally.plus(new Tally(0, 0, 1));
      } else if (certain) {
        throw new AssertionError(report("the last packet is lost"));
      }
    }
  }

  private static Frame request(Conversation in) {
    return Frame.of(in, true, SYN, 64, 0);
  }

  /** Sends a frame in both networks, and returns whether it reached the receiver. */
  private boolean send(End from, End to, String frame) {
    var command = "send " + from.name() + " " + frame;
    var expected = received(together.perform(command));
    var actual = received(apart.send(command, network.vlans()));
    if (!expected.equals(actual)) {
      throw new AssertionError(
          report("on one host VMs receive " + expected + ", but on several " + actual));
    }
    boolean delivered = actual.stream().anyMatch(line -> line.startsWith(to.name() + ":"));
    tally = tally.plus(new Tally(1, delivered ? 1 : 0, 0));
    return delivered;
  }

  /**
   * The packets that VMs receive, without the names of the hosts. Another host does not know the
   * receiver of answers to a forged address.
   */
  private static List<String> received(List<String> results) {
    return results.stream()
        .map(RECEIVED::matcher)
        .filter(line -> line.matches() && !ANSWER.matcher(line.group(1)).matches())
        .map(line -> line.group(1))
        .sorted()
        .toList();
  }

  private String report(String fault) {
    return "seed %d: %s\nThis data file has several hosts:\n%s\n----"
        .formatted(seed, fault, String.join("\n", apart.commands()));
  }
}
