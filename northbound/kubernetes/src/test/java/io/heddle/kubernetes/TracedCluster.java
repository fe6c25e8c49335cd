package io.heddle.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.explain.Explainer;
import io.heddle.analysis.explain.Explanation;
import io.heddle.analysis.explain.Question;
import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.compiler.Network;
import io.heddle.compiler.TestNetwork;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.model.MemoryStore;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.host.HostNotes;
import io.heddle.model.host.PortClaims;
import io.heddle.model.net.AddressText;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A cluster with simulated hosts that have plugged all ports. Packets pass the compiled flows. */
final class TracedCluster {
  final MemoryStore store = new MemoryStore();
  final TestCluster cluster = new TestCluster(store);
  private final Network network = new Network(Features.ALL);
  private final List<Change> uncompiled = new ArrayList<>();
  private int interfaces;

  TracedCluster() {
    network.update(store.snapshot(), List.of());
    var unused = store.subscribe((after, changes) -> uncompiled.addAll(changes));
  }

  void commit(Operation... operations) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.transaction(operations)).join());
    cluster.settle();
  }

  void observe(List<Operation> operations) {
    var outcome = store.commit(Edit.observation(operations)).join();
    assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
  }

  /** Answers a question such as "shop/a shop/b tcp 80". */
  Explanation trace(String question) {
    compile();
    var traced = TracedNetwork.of(network.snapshot(), chassis -> network.plan(chassis).toList());
    return Explainer.explain(network.snapshot(), traced, Question.of(List.of(question.split(" "))));
  }

  void assertPasses(String question, String verdict) {
    var answer = trace(question);
    assertTrue(
        answer.works() && answer.verdict().contains(verdict), () -> describe(question, answer));
  }

  void assertFails(String question, String verdict) {
    var answer = trace(question);
    assertTrue(
        !answer.works() && answer.verdict().contains(verdict), () -> describe(question, answer));
  }

  private static String describe(String question, Explanation answer) {
    return question + ": " + answer.verdict() + " " + Reachability.lines(answer.steps());
  }

  /** A new leader computes all rows from scratch, and must find nothing to change. */
  void assertRestartChangesNothing() {
    int before = uncompiled.size();
    cluster.restart();
    assertEquals(List.of(), uncompiled.subList(before, uncompiled.size()));
  }

  /** Returns the port at which the first packet of a working connection arrives. */
  String receiver(String question) {
    var answer = trace(question);
    assertTrue(answer.works(), () -> describe(question, answer));
    return answer.legs().get(0).trace().arrivals().get(0).to().logicalPort();
  }

  /**
   * Returns "PORT from ADDRESS" for the first packet of a connection; empty if it is dropped.
   *
   * @param source replaces the sender's address, as a node does for its external clients
   */
  Optional<String> arrival(String question, Optional<String> source) {
    var answer = trace(question);
    var first = answer.legs().getFirst().trace();
    if (source.isPresent()) {
      var ip = AddressText.address(source.get()).orElseThrow();
      var start = first.hops().getFirst();
      first =
          Tracer.trace(
              TracedNetwork.of(network.snapshot(), chassis -> network.plan(chassis).toList()),
              LearnedState.NOTHING,
              start.host().chassis(),
              start.ofport(),
              start.packet().with(Family.of(ip).source(), Bits.of(ip)));
    } else {
      assertEquals(!first.arrivals().isEmpty(), answer.works(), () -> describe(question, answer));
    }
    return first.arrivals().stream()
        .map(
            at ->
                at.to().logicalPort()
                    + " from "
                    + at.packet().address(Family::source).orElseThrow())
        .findFirst();
  }

  /** Returns the notes that the interface of a port gets. */
  Map<String, String> notes(String port) {
    return HostNotes.of(cluster.port(port).orElseThrow(), store.snapshot());
  }

  /** Returns what the compiler has to object to. */
  List<String> problems() {
    compile();
    return network.problems().stream().map(Problem::toString).toList();
  }

  /** Returns each route for BGP as "NETWORK NEXT-HOP", sorted. */
  List<String> announcements() {
    compile();
    return network.announcements().stream()
        .map(one -> one.nlri() + " " + one.attributes().nextHop())
        .sorted()
        .toList();
  }

  private void compile() {
    plug();
    var merged = new LinkedHashMap<UUID, Change>();
    uncompiled.forEach(change -> merged.merge(change.uuid(), change, Change::then));
    merged.values().removeIf(change -> change.before().isEmpty() && change.after().isEmpty());
    network.update(store.snapshot(), merged.values());
    uncompiled.clear();
  }

  private void plug() {
    for (var row : store.snapshot().rows(LogicalSwitchPort.class).values()) {
      var port = row.as(LogicalSwitchPort.class);
      var node = port.getOptionsOrDefault("requested-chassis", "").replaceFirst(",.*", "");
      var snapshot = store.snapshot();
      if (!node.isEmpty()
          && !port.containsExternalIds(KubernetesMarks.STANDS_FOR)
          && PortClaims.of(port, snapshot).accepted().isEmpty()) {
        snapshot
            .index(PortBinding.class, "logical_port", port.getName())
            .forEach(old -> observe(List.of(Edit.delete(PortBinding.class, old))));
        if (snapshot.index(Chassis.class, "name", node).isEmpty()) {
          observe(TestNetwork.chassis(node, Integer.parseInt(node.substring(1)), "geneve"));
          // Guests get the MTU of the tunnels.
          cluster.settle();
        }
        var binding =
            PortBinding.newBuilder()
                .setLogicalPort(port.getName())
                .setChassis(node)
                .setInterface("if" + ++interfaces)
                .setOfport(interfaces)
                .setIfaceIdVer(port.getOptionsOrDefault("iface-id-ver", ""));
        observe(List.of(Edit.put(binding.build())));
      }
    }
  }
}
