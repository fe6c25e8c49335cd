package io.heddle.analysis.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.MemoryStore;
import io.heddle.model.analysis.Reachability.Watch;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.LivePath;
import io.heddle.model.counter.RowCount;
import io.heddle.model.counter.SingleFlow;
import io.heddle.packets.TestScene;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a trace says about switches that have counted this or that. */
class LiveCheckTest {
  private static final Question PING = Question.of(List.of("vm1", "vm2"));
  private static final Duration TIME = Duration.ofSeconds(1);

  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
  private final Explanation explanation;
  private final List<Visit> visits;

  /** Packets that each flow counts between two reports, by the position of the host. */
  private final Map<Integer, Integer> growth = new HashMap<>();

  private final Set<UUID> missing = new HashSet<>();
  private final Map<UUID, SingleFlow.State> states = new HashMap<>();

  LiveCheckTest() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "host hv2 geneve 192.0.2.2",
            "switch blue",
            "port vm1 on blue at hv1 addresses \"0a:01 10.0.1.10\"",
            "port vm2 on blue at hv2 addresses \"0a:02 10.0.1.20\"")
        .forEach(scene::perform);
    explanation = Explainer.explain(scene.snapshot(), scene.fabric(), PING);
    visits = Visit.of(scene.fabric(), explanation.legs());
    for (int i = 0; i < visits.size(); i++) {
      growth.put(i, 2);
    }
  }

  private UUID host(String name) {
    return scene.snapshot().index(Chassis.class, "name", name).iterator().next();
  }

  /** Switches that count more packets at each reading. */
  private CounterReader switches() {
    var readings = new ArrayList<Integer>();
    return asked -> {
      readings.add(1);
      var rows = new HashMap<UUID, RowCount>();
      var answered = new HashSet<UUID>();
      for (var name : List.of("hv1", "hv2")) {
        var state = states.getOrDefault(host(name), SingleFlow.State.ANSWERED);
        if (state == SingleFlow.State.ANSWERED) {
          answered.add(host(name));
        }
        if (state != SingleFlow.State.UNKNOWN) {
          rows.put(SingleFlow.state(host(name)), SingleFlow.count(answered.contains(host(name))));
        }
      }
      for (int i = 0; i < visits.size(); i++) {
        for (var flow : visits.get(i).flows()) {
          var id = visits.get(i).id(flow);
          long packets = 5L + growth.get(i) * readings.size();
          if (asked.contains(id) && !missing.contains(id)) {
            rows.merge(
                id,
                new RowCount(packets, 0, 0, 0),
                (one, other) -> one.packets() > other.packets() ? one : other);
          }
        }
      }
      return CompletableFuture.completedFuture(new CounterReport(answered, rows));
    };
  }

  private LivePath watch(Duration time) {
    var clock = new VirtualTime(1);
    return clock.join(
        LiveCheck.of(scene.fabric(), PING, explanation)
            .by(new Watch(switches(), time), clock.process()));
  }

  private void finds(boolean works, String sentence) {
    var path = watch(TIME);
    assertTrue(path.verdict().contains(sentence), path.verdict());
    assertEquals(works, path.works(), path.verdict());
  }

  @Test
  void followsRealPacketsThereAndBack() {
    assertEquals(
        List.of("hv1", "hv2", "hv2", "hv1"), visits.stream().map(v -> v.host().name()).toList());
    finds(true, "real packets from vm1 reach vm2, and replies return (2 there, 2 back in 1 s)");
  }

  @Test
  void comparesOnlyFlowsWithoutTime() {
    assertEquals("the switches on the way have all flows", watch(Duration.ZERO).verdict());
  }

  @Test
  void namesTheTunnelThatLosesPackets() {
    for (int i : List.of(1, 2, 3)) {
      growth.put(i, 0);
    }
    finds(false, "packets reach hv1 and its tunnel to hv2, but hv2 receives none: check");
  }

  @Test
  void namesTheVmThatDoesNotReply() {
    growth.put(2, 0);
    growth.put(3, 0);
    finds(false, "packets reach vm2 on hv2, but no replies come from there: check its firewall");
  }

  @Test
  void saysIfThereAreNoPackets() {
    growth.replaceAll((host, packets) -> 0);
    finds(true, "no such packets were seen in 1 s: vm1 sends nothing");
  }

  @Test
  void namesMissingFlows() {
    missing.add(visits.get(0).id(visits.get(0).flows().get(1)));
    finds(false, "hv1 lacks 1 of the %d flows".formatted(visits.get(0).flows().size()));
  }

  @Test
  void namesSwitchesThatDoNotAnswer() {
    states.put(host("hv2"), SingleFlow.State.LATE);
    finds(false, "hv2: its switch did not answer within 2 s");
    states.put(host("hv2"), SingleFlow.State.UNKNOWN);
    finds(false, "hv2: its switch is not connected to a controller that answers");
    assertFalse(watch(TIME).hosts().get(1).fault().isEmpty());
  }
}
