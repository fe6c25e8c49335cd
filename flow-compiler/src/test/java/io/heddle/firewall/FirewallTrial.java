package io.heddle.firewall;

import io.heddle.model.problem.Impact;
import io.heddle.model.store.Store;
import io.heddle.packets.Installation;
import io.heddle.packets.TestScene;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Random access rules that change while some VMs exchange packets. Each packet must reach the VMs
 * that {@link Verdicts} predicts.
 */
public final class FirewallTrial {
  public static final List<String> HOSTS = List.of("hv1", "hv2", "hv3");
  private static final List<String> GROUPS = List.of("g", "h", "vms");
  private static final int RULES = 12;
  private static final Pattern DELIVERED = Pattern.compile("hv\\d (\\w+): .*");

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

  private final long seed;
  private final Random random;
  private final TestScene scene;
  private final Firewall firewall;
  private final RandomRules rules;
  private final Verdicts verdicts;
  private final RandomTraffic traffic;
  private final List<String> commands = new ArrayList<>();
  private final List<String> groups;
  private int created;

  private FirewallTrial(long seed, List<String> groups, Store store, TestScene.Witness witness) {
    this.groups = groups;
    this.seed = seed;
    this.random = new Random(seed);
    this.scene = new TestScene(store, witness, Installation.forSeed(seed));
    this.firewall = new Firewall(RandomTraffic.vms(random, HOSTS));
    this.rules = new RandomRules(random, firewall);
    this.verdicts = new Verdicts(firewall);
    this.traffic = new RandomTraffic(random, firewall.vms);
  }

  /**
   * Sends packets in a network that follows from the seed.
   *
   * @param store an empty store, as for {@link TestScene}
   * @throws AssertionError with a data file that reproduces the fault, if a packet does not reach
   *     the predicted VMs
   */
  public static Tally run(long seed, int packets, Store store, TestScene.Witness witness) {
    return run(seed, packets, GROUPS, store, witness);
  }

  /** The same with other names for the port groups. */
  static Tally run(
      long seed, int packets, List<String> groups, Store store, TestScene.Witness witness) {
    var trial = new FirewallTrial(seed, groups, store, witness);
    trial.build();
    var tally = Tally.NOTHING;
    while (tally.packets() < packets) {
      if (trial.rules.sometimes(5)) {
        trial.change();
      }
      tally = tally.plus(trial.send(trial.traffic.next()));
    }
    return tally;
  }

  private void perform(String command) {
    commands.add(command);
    scene.perform(command);
  }

  private void build() {
    perform("host hv1 geneve,vxlan 192.0.2.1");
    perform("host hv2 geneve,vxlan 192.0.2.2");
    perform("host hv3 vxlan 192.0.2.3");
    perform("row LogicalRouter name=r");
    End.LINKS.forEach(link -> link.connect().forEach(this::perform));
    for (var vm : firewall.vms) {
      perform(
          "port %s on %s at %s addresses \"%s %s %s\""
              .formatted(vm.name(), vm.network(), vm.host(), vm.mac(), vm.ip4(), vm.ip6()));
    }
    for (var group : groups) {
      perform("row PortGroup name=" + group);
      firewall.groups.put(group, new TreeSet<>());
    }
    for (var set : List.of("set4", "set6")) {
      firewall.sets.put(set, rules.addressSet(set.equals("set6")));
      perform("row AddressSet name=" + set + addresses(set));
    }
    firewall.dropsOthers = rules.sometimes(4);
    firewall.dropsInvalid = !rules.sometimes(4);
    perform("row NbGlobal" + options());
    if (firewall.dropsOthers) {
      // Without such rules hardly any frame would pass.
      for (var link : End.LINKS) {
        add(rules.acceptingTcp(created++, link.network(), false, false));
        add(rules.acceptingTcp(created++, link.network(), false, true));
        add(rules.acceptingTcp(created++, link.network(), true, false));
      }
    }
    for (int i = 0; i < RULES; i++) {
      regroup();
      add(rules.rule(created++));
    }
  }

  private String options() {
    return " options.default_acl_drop="
        + firewall.dropsOthers
        + " options.use_ct_inv_match="
        + firewall.dropsInvalid;
  }

  private String addresses(String set) {
    var text = new StringBuilder();
    firewall.sets.get(set).forEach(address -> text.append(" addresses=").append(address));
    return text.toString();
  }

  private void change() {
    switch (random.nextInt(8)) {
      case 0 -> regroup();
      case 1 -> {
        var set = rules.one(List.of("set4", "set6"));
        firewall.sets.put(set, rules.addressSet(set.equals("set6")));
        perform("set AddressSet " + set + addresses(set));
        check();
      }
      case 2, 3, 4 -> {
        if (firewall.rules.size() > RULES / 2) {
          delete(rules.one(firewall.rules));
        }
      }
      case 5 -> update();
      default -> add(rules.rule(created++));
    }
  }

  /** Puts a port into other groups. */
  private void regroup() {
    var end = rules.one(firewall.ends().toList());
    var chosen = new TreeSet<String>(Set.of(rules.one(groups)));
    if (random.nextBoolean()) {
      chosen.add(rules.one(groups));
    }
    if (!end.isVm()) {
      // Only VMs' addresses are predicted.
      chosen.remove("vms");
    }
    if (chosen.isEmpty()) {
      return;
    }
    firewall.groups.forEach((group, ports) -> ports.remove(end.name()));
    chosen.forEach(group -> firewall.groups.get(group).add(end.name()));
    var text = new StringBuilder("set LogicalSwitchPort " + end.name());
    chosen.forEach(group -> text.append(" port_groups=").append(group));
    perform(text.toString());
    check();
  }

  private void add(Rule rule) {
    firewall.rules.add(rule);
    perform(rule.create());
    check();
  }

  private void update() {
    var old = rules.one(firewall.rules);
    var match =
        random.nextBoolean() ? old.match() : rules.match(old.members().isEmpty(), old.leaving());
    var action = rules.one(List.of("allow", "allow-related", "allow-stateless", "drop", "pass"));
    var changed = old.with(rules.priority(), action, match);
    firewall.rules.set(firewall.rules.indexOf(old), changed);
    perform(changed.update());
    check();
  }

  private void delete(Rule rule) {
    firewall.rules.remove(rule);
    perform("delete Acl name=" + rule.name());
  }

  /** Deletes rules that take too many flows, as these have no effect. */
  private void check() {
    for (var problem : List.copyOf(scene.network().problems())) {
      // Such as that a rule names a port of another switch: the model has the same verdict.
      if (problem.impact() == Impact.NOTICE) {
        continue;
      }
      if (!problem.kind().equals("Acl") || !problem.message().contains("limit")) {
        throw new AssertionError(report("unexpected problem: " + problem));
      }
      firewall.rules.stream()
          .filter(rule -> rule.name().equals(problem.name()))
          .findFirst()
          .ifPresent(this::delete);
    }
  }

  private Tally send(RandomTraffic.Sent sent) {
    var command = "send " + sent.from().name() + " " + sent.frame().text();
    commands.add(command);
    var expected = verdicts.receivers(sent.from(), sent.frame());
    List<String> result;
    try {
      result = scene.perform(command);
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(report(e.getMessage()), e);
    }
    var actual =
        result.stream()
            .map(DELIVERED::matcher)
            .filter(line -> line.matches())
            .map(line -> line.group(1))
            .sorted()
            .toList();
    boolean rejected = expected.contains(sent.from().name());
    // Rules apply to the answer too. acl-reject-answers.packets checks that.
    boolean answerFiltered =
        result.stream().anyMatch(line -> line.contains(" to controller REJECTED"))
            && expected.stream()
                .filter(vm -> !vm.equals(sent.from().name()))
                .toList()
                .equals(actual);
    if (!expected.equals(actual) && !(rejected && answerFiltered)) {
      throw new AssertionError(report("expected at " + expected + ", but was " + result));
    }
    if (rejected) {
      sent.frame().conversation().ifPresent(traffic::end);
    }
    boolean delivered = !actual.isEmpty() && !rejected;
    boolean first = sent.frame().kind() == Frame.Kind.OPENING && sent.frame().byClient();
    return new Tally(1, delivered ? 1 : 0, delivered && !first ? 1 : 0);
  }

  private String report(String fault) {
    return "seed %d: %s\nThis data file shows it:\n%s\n----"
        .formatted(seed, fault, String.join("\n", commands));
  }
}
