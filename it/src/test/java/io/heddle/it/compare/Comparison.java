package io.heddle.it.compare;

import com.google.gson.JsonElement;
import io.heddle.framework.packet.Packet;
import io.heddle.it.compare.Difference.Incident;
import io.heddle.it.oracle.Oracle;
import io.heddle.it.oracle.Repeats;
import io.heddle.it.packets.SwitchPool;
import io.heddle.model.MemoryStore;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.packets.TestScene;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Plays a trial three times: under OVN, under Heddle, and under Heddle with the rows in another
 * order, which gives them other UUIDs and keys.
 */
final class Comparison {
  /**
   * @param commands those of each round that were run, in the order that their references allow
   * @param refused the other commands
   */
  record Result(List<Difference> differences, List<List<String>> commands, List<String> refused) {}

  /** Requests for another address than the sender's own. */
  private static final Pattern ASKED_AS_HOST =
      Pattern.compile("eth " + Draft.HOST_MACS + ". .*(who-has (\\S+) tell (?!\\2 )|icmp solicit)");

  private final Oracle oracle;
  private final TracedHosts hosts;
  private final TracedHosts shuffled =
      new TracedHosts(new TestScene(new MemoryStore(), TestScene.Witness.NOBODY));
  private final Surroundings ovn;
  private final Surroundings heddle;
  private final Surroundings reordered;

  /** The packets that have left OVN's hosts in the last attempt. */
  private final List<String> fromOvn = new ArrayList<>();

  /** {@link Oracle#recirculationDrops} before that attempt. */
  private long recirculated;

  /** The MAC bindings for which all of OVN's hosts have flows. */
  private Set<JsonElement> installed = Set.of();

  private Comparison(Oracle oracle, List<Machine> machines) {
    this.oracle = oracle;
    this.hosts = new TracedHosts(oracle.scene());
    this.ovn = new Surroundings(new OvnHosts(), machines);
    this.heddle = new Surroundings(hosts, machines);
    this.reordered = new Surroundings(shuffled, machines);
  }

  static Result of(Trial trial, SwitchPool switches) throws IOException, CannotListenException {
    try (var oracle = new Oracle(switches)) {
      return new Comparison(oracle, trial.machines()).play(trial);
    }
  }

  private Result play(Trial trial) throws IOException {
    var differences = new ArrayList<Difference>();
    var commands = new ArrayList<List<String>>();
    var refused = new ArrayList<String>();
    for (int i = 0; i < trial.rounds().size(); i++) {
      var round = trial.rounds().get(i);
      hosts.lines().clear();
      refused.addAll(hosts.change(round.commands()));
      commands.add(List.copyOf(hosts.lines()));
      shuffled.change(i == 0 ? shuffle(round.commands()) : round.commands());
      if (i > 0) {
        oracle.recompute();
        oracle.forget();
      }
      List.of(ovn, heddle, reordered).forEach(Surroundings::forget);
      for (var conversation : round.conversations()) {
        compare(i, conversation).ifPresent(differences::add);
      }
    }
    return new Result(differences, commands, refused);
  }

  /** Commands keep their order if some are left out. */
  private static List<String> shuffle(List<String> commands) {
    var others = new ArrayList<>(commands);
    others.sort(Comparator.comparing(command -> new Random(command.hashCode()).nextLong()));
    return others;
  }

  private Optional<Difference> compare(int round, Conversation first) {
    hosts.lines().clear();
    var course = heddle.hold(first);
    var other = reordered.hold(first);
    if (!other.equals(course)) {
      return Optional.of(
          new Difference(round, first, true, other, course, Set.of(), List.copyOf(hosts.lines())));
    }
    awaitLearnedAddresses();
    var firstOfOvn = ovn.hold(first);
    if (firstOfOvn.equals(course)) {
      return Optional.empty();
    }
    // OVN's routers may have had to learn a MAC address, for the request and then for the reply.
    var conversation = first;
    var expected = course;
    for (int attempt = 0; attempt < 2; attempt++) {
      oracle.learn();
      conversation = conversation.again();
      hosts.lines().clear();
      course = heddle.hold(conversation);
      fromOvn.clear();
      recirculated = oracle.recirculationDrops();
      expected = ovn.hold(conversation);
      if (expected.equals(course)) {
        if (oracle.learnedAddresses().equals(installed)) {
          Repeats.report(
              "CompareIT " + first, "OVN had no address to learn, and first had " + firstOfOvn);
        } else {
          System.out.println("Repeated, because OVN had to learn an address: " + first);
        }
        return Optional.empty();
      }
    }
    return Optional.of(
        new Difference(
            round, conversation, false, expected, course, incidents(), List.copyOf(hosts.lines())));
  }

  /**
   * OVN learns in the background, also from conversations that needed no second attempt. The next
   * one must not meet hosts that lack these flows, or packets that have waited for them.
   */
  private void awaitLearnedAddresses() {
    var learned = oracle.learnedAddresses();
    if (!learned.equals(installed)) {
      oracle.learn();
      installed = learned;
    }
  }

  private Set<Incident> incidents() {
    var incidents = EnumSet.noneOf(Incident.class);
    if (fromOvn.stream().anyMatch(ASKED_AS_HOST.asPredicate())) {
      incidents.add(Incident.ASKED_AS_HOST);
    }
    if (oracle.recirculationDrops() > recirculated) {
      incidents.add(Incident.RECIRCULATION_LIMIT);
    }
    return incidents;
  }

  private final class OvnHosts implements Surroundings.Hosts {
    @Override
    public List<String> with(String port) {
      return hosts.with(port);
    }

    @Override
    public List<String> send(String host, String port, Packet packet) {
      return kept(oracle.send(host, port, packet));
    }

    @Override
    public List<String> late() {
      return kept(oracle.late());
    }

    private List<String> kept(List<String> lines) {
      fromOvn.addAll(lines);
      return lines;
    }
  }
}
