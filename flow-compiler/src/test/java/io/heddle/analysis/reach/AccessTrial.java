package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.heddle.analysis.reach.network.AccessModel;
import io.heddle.analysis.reach.network.AccessModel.Purpose;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.SenderWalk;
import io.heddle.analysis.reach.network.Walk;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.engine.Reads;
import io.heddle.framework.packet.Packet;
import io.heddle.model.MemoryStore;
import io.heddle.model.state.Snapshot;
import io.heddle.packets.Installation;
import io.heddle.packets.TestScene;
import io.heddle.v1.AccessChange;
import io.heddle.v1.ExamplePacket;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult.Verdict;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One random network with its model. */
final class AccessTrial {
  private static final String OF_SERVICES =
      "((tcp.src==4000&&tcp.dst==80)||(udp.src==4000&&udp.dst==53)||(%s&&%s.code==0))";

  final AccessPlan plan;
  final TestScene scene;
  final AccessModel model = UntimedAnalysis.model();
  final Multiset<Verdict> verdicts = HashMultiset.create();

  AccessTrial(long seed) {
    plan = new AccessPlan(seed);
    scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY, Installation.forSeed(seed));
    plan.commands.forEach(scene::perform);
  }

  <V> V read(Function<Reads, V> function) {
    return model.answer(Purpose.OTHER, now -> now.read(scene.snapshot(), function));
  }

  Supplier<String> about(Object what) {
    return () -> what + "\n" + String.join("\n", plan.commands);
  }

  UUID uuid(String port) {
    return scene.snapshot().index(LogicalSwitchPort.class, "name", port).iterator().next();
  }

  /** The packets that arrive lie between the bounds of the analysis. */
  void checkBounds(List<Tried> all) {
    var headers = Maps.toMap(all, Tried::header);
    read(
        network -> {
          var space = Packets.space(network);
          var sets = Maps.toMap(new HashSet<>(headers.values()), space::of);
          Multimaps.index(all, Tried::sender)
              .asMap()
              .forEach(
                  (sender, some) -> {
                    for (var receiver :
                        Sets.difference(Set.copyOf(TracedAccess.PORTS), Set.of(sender))) {
                      for (var mode : Mode.values()) {
                        var target = new Party.Listed(Set.of(uuid(receiver)));
                        var bounds =
                            SenderWalk.of(
                                    uuid(sender),
                                    mode == Mode.ANY_WAY,
                                    space.all(),
                                    Walk.ofAll(target, mode, network))
                                .estimate();
                        for (var tried : some) {
                          boolean arrives =
                              (mode == Mode.ANY_WAY
                                      ? tried.anyWay()
                                      : mode == Mode.USUAL_WAY ? tried.usual() : tried.answered())
                                  .contains(receiver);
                          var packet = sets.get(headers.get(tried));
                          if ((mode == Mode.ANY_WAY || tried.honest())
                              && isCompared(tried, receiver, mode)
                              && (arrives
                                  ? !packet.overlaps(bounds.possible())
                                  : packet.overlaps(bounds.sure()))) {
                            var trail =
                                SenderWalk.of(
                                        uuid(sender),
                                        mode == Mode.ANY_WAY,
                                        packet,
                                        Walk.ofOne(target, mode, network))
                                    .trail();
                            fail(
                                about(
                                    mode
                                        + " to "
                                        + receiver
                                        + ": "
                                        + tried
                                        + "\n"
                                        + trail.stream()
                                            .map(cause -> cause.role() + " " + cause.text())
                                            .toList()));
                          }
                        }
                      }
                    }
                  });
          return true;
        });
  }

  /** Within the provider network, only the machine outside can be resolved, and is sent to. */
  private boolean isCompared(Tried tried, String receiver, Mode mode) {
    return !receiver.equals(TracedAccess.OUTSIDE)
        || tried.destination().equals(plan.remote())
        || (mode == Mode.ANY_WAY && tried.anyWay().contains(receiver));
  }

  Set<String> ports(String name) {
    var words = name.split("[: ]", 2);
    return TracedAccess.PORTS.stream()
        .filter(
            port ->
                switch (words[0]) {
                  case "outside" -> port.equals(TracedAccess.OUTSIDE);
                  case "port" -> port.equals(words[1]);
                  case "switch" ->
                      TracedAccess.vm(port)
                          .filter(vm -> words[1].equals("s" + vm.network()))
                          .isPresent();
                  case "group" -> {
                    var group =
                        scene.snapshot().index(PortGroup.class, "name", words[1]).iterator().next();
                    yield scene
                        .snapshot()
                        .get(LogicalSwitchPort.class, uuid(port))
                        .orElseThrow()
                        .getPortGroupsList()
                        .contains(group.toString());
                  }
                  default -> true;
                })
        .collect(Collectors.toSet());
  }

  List<Guard> guards() {
    var selectors =
        List.of(
            "outside",
            "group:g1",
            "group:g2",
            "group:g3",
            "switch:s1",
            "switch:s2",
            "switch:s3",
            "port:v12",
            "port:v22",
            "port:v92");
    var ip = plan.six ? "ip6" : "ip4";
    var icmp = plan.six ? "icmp6" : "icmp4";
    var range =
        "%s.src=={%s}&&%s.dst=={%s}&&"
                .formatted(
                    ip, String.join(",", plan.sources()), ip, String.join(",", plan.destinations()))
            + OF_SERVICES.formatted(icmp + (plan.six ? ".type==128" : ".type==8"), icmp);
    var guards = new ArrayList<Guard>();
    while (guards.size() < 30) {
      var guard =
          Guard.newBuilder()
              .setName("g" + guards.size())
              .setFrom(plan.any(selectors))
              .setTo(plan.any(selectors));
      guard.setRule(
          plan.any(List.of("never-reaches", "never-reaches", "always-reaches", "isolated")));
      guard.setMatch(plan.any(List.of(range, range, range + "&&tcp", "")));
      guards.add(guard.setIgnoreSpoofing(plan.any(List.of(true, false))).build());
    }
    return guards;
  }

  /** Whether the example is for a machine in the provider network that no router knows yet. */
  private static boolean needsNeighbour(ExamplePacket example) {
    return example.getReceiver().equals(TracedAccess.OUTSIDE)
        && example.getPacket().split(" ", -1)[7].matches("(10.0.9.|fd00:9::)(?!7$|254$).*");
  }

  /** The flows after a machine in the provider network has answered ARP for the example. */
  private TracedAccess resolving(ExamplePacket example) {
    var ip = example.getPacket().split(" ", -1)[7];
    var bindings =
        Stream.of("r1-s9", "r2-s9")
            .filter(
                port -> !scene.snapshot().index(LogicalRouterPort.class, "name", port).isEmpty())
            .filter(port -> needsNeighbour(example))
            .map(port -> "StaticMacBinding logical_port=" + port + " ip=" + ip)
            .toList();
    bindings.forEach(row -> scene.perform("row " + row + " mac=" + AccessPlan.OUTSIDE_MAC));
    var traced = new TracedAccess(scene);
    bindings.forEach(row -> scene.perform("delete " + row));
    return traced;
  }

  void checkGuards(List<Guard> guards, List<Tried> all) {
    for (var guard : guards) {
      var result = read(network -> network.ask(new Judgement.Of(guard))).result();
      verdicts.add(result.getVerdict());
      var from = ports(guard.getFrom());
      var to = ports(guard.getTo());
      boolean always = guard.getRule().equals("always-reaches");
      boolean both = guard.getRule().equals("isolated");
      if (result.getVerdict() == Verdict.BROKEN) {
        var example = result.getExample();
        assertTrue(
            from.contains(example.getPort()) || (both && to.contains(example.getPort())),
            about(result));
        var packet = Packet.parse(example.getPacket());
        var traced = resolving(example);
        var arrivals =
            traced.send(example.getPort(), packet).stream()
                .filter(
                    at ->
                        always ? to.contains(at.port()) : at.port().equals(example.getReceiver()));
        assertEquals(
            !always,
            arrivals.anyMatch(at -> !always || traced.answers(at, example.getPort(), packet)),
            about(result));
        assertTrue(
            always
                || to.contains(example.getReceiver())
                || (both && from.contains(example.getReceiver())),
            about(result));
      } else if (result.getVerdict() == Verdict.HOLDS) {
        for (var tried : all) {
          if ((guard.getMatch().endsWith("&&tcp") && !tried.service().startsWith("tcp"))
              || ((always || guard.getIgnoreSpoofing()) && !tried.honest())) {
            continue;
          }
          boolean sends = from.contains(tried.sender());
          if (always) {
            boolean wanted =
                sends
                    && to.stream()
                        .anyMatch(port -> Tried.address(plan, port).equals(tried.destination()));
            assertTrue(
                !wanted || !Collections.disjoint(tried.answered(), to),
                about(result + " " + tried));
          } else {
            assertFalse(
                sends && !Collections.disjoint(tried.anyWay(), to), about(result + " " + tried));
            assertFalse(
                both && to.contains(tried.sender()) && !Collections.disjoint(tried.anyWay(), from),
                about(result + " " + tried));
          }
        }
      }
    }
  }

  /** Makes a change, and returns the number of sentences about it. */
  int checkChange() {
    var before = scene.snapshot();
    var tracedBefore = new TracedAccess(scene);
    var earlier = Tried.all(plan, scene, false);
    var names = AccessPlan.GROUPS.stream().map(group -> "group " + group).toList();
    var groupsBefore = Maps.toMap(names, this::ports);
    plan.commands.add("# the change");
    for (var command : plan.change()) {
      plan.commands.add(command);
      scene.perform(command);
    }
    var traced = new TracedAccess(scene);
    var later = Tried.all(plan, scene, false);
    var report =
        model.answer(Purpose.PLAN, now -> AccessDifference.between(now, before, scene.snapshot()));
    for (var change : report.getChangesList()) {
      var example = change.getExample();
      if (change.getType() != AccessChange.Type.NOT_DECIDED && !needsNeighbour(example)) {
        Predicate<TracedAccess> arrives =
            flows ->
                change.getSentence().contains(" replies ")
                    ? flows.answers(example)
                    : flows.delivers(example);
        assertEquals(
            change.getType() == AccessChange.Type.GAINED, arrives.test(traced), about(change));
        assertEquals(
            change.getType() == AccessChange.Type.LOST, arrives.test(tracedBefore), about(change));
      }
    }
    for (int i = 0; i < later.size(); i++) {
      var tried = later.get(i);
      for (var receiver : Sets.symmetricDifference(earlier.get(i).usual(), tried.usual())) {
        boolean gained = tried.usual().contains(receiver);
        Function<String, Set<String>> named =
            name ->
                gained || !groupsBefore.containsKey(name)
                    ? ports(name)
                    : Sets.union(groupsBefore.get(name), ports(name));
        boolean listed =
            report.getChangesList().stream()
                .filter(
                    change ->
                        change.getType()
                            != (gained ? AccessChange.Type.LOST : AccessChange.Type.GAINED))
                .anyMatch(
                    change ->
                        named.apply(change.getFrom()).contains(tried.sender())
                            && named.apply(change.getTo()).contains(receiver));
        // Where a packet's fate is not decided before the change and after it, nothing is listed.
        assertTrue(
            listed
                || !isCompared(tried, receiver, Mode.USUAL_WAY)
                || isUndecided(tried, receiver, before),
            about(report + " lacks " + receiver + " " + tried));
      }
    }
    return report.getChangesCount();
  }

  private boolean isUndecided(Tried tried, String receiver, Snapshot before) {
    Function<Reads, Boolean> undecided =
        network -> {
          var walk = Walk.ofAll(new Party.Listed(Set.of(uuid(receiver))), Mode.USUAL_WAY, network);
          var bounds =
              SenderWalk.of(uuid(tried.sender()), false, walk.space.all(), walk).estimate();
          return walk.space.of(tried.header()).within(bounds.possible().minus(bounds.sure()));
        };
    return read(undecided) && model.answer(Purpose.OTHER, now -> now.read(before, undecided));
  }
}
