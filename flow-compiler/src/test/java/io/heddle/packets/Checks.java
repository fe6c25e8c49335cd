package io.heddle.packets;

import com.google.common.collect.Sets;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.plan.Layer;
import io.heddle.model.FirstRows;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.WatchedHosts;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Mirror;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Checks invariants before each packet or question: the incremental result of all changes equals
 * that of a new compilation; undoing the changes restores the earlier state; the flows of a chassis
 * have different keys and cookies; registers are written before they are read.
 */
final class Checks implements TestScene.Witness {
  /** Everything that a compiled network exposes. */
  private record View(
      Map<UUID, Set<Flow>> flows, Map<UUID, Set<Layer>> layers, Set<Problem> problems) {
    static View of(Network network) {
      var flows = new HashMap<UUID, Set<Flow>>();
      var layers = new HashMap<UUID, Set<Layer>>();
      for (var chassis : network.chassis()) {
        flows.put(chassis, Checks.flows(network, chassis));
        layers.put(chassis, Set.copyOf(network.layers(chassis)));
      }
      return new View(flows, layers, Set.copyOf(network.problems()));
    }
  }

  private final Liveness liveness;

  /** The network at the last check. */
  private Snapshot before = FirstRows.NEW_STORE;

  private Optional<View> last = Optional.empty();

  /** What has changed since then. */
  private final Map<UUID, Change> changes = new LinkedHashMap<>();

  /**
   * @param liveness checks the registers; several scenes may share it
   */
  Checks(Liveness liveness) {
    this.liveness = liveness;
  }

  @Override
  public void changing(Network network, Snapshot after, List<Change> more) {
    if (last.isEmpty()) {
      last = Optional.of(View.of(network));
    }
    network.update(after, more);
    more.forEach(change -> changes.merge(change.uuid(), change, Change::then));
  }

  /** Undoes the changes and applies them again at once. */
  @Override
  public void settled(TestScene scene) {
    if (changes.isEmpty()) {
      return;
    }
    var network = scene.network();
    for (var problem : network.problems()) {
      if (problem.message().contains("internal fault")) {
        throw new AssertionError(problem.toString());
      }
    }
    var next = network.snapshot();
    var again =
        changes.values().stream()
            .filter(c -> c.before().isPresent() || c.after().isPresent())
            .toList();
    changes.clear();
    var old = last.orElseThrow();
    var after = View.of(network);
    network.update(before, again.stream().map(Checks::undone).toList());
    same("undoing the changes does not restore what was", old, View.of(network));
    network.update(next, again);
    same("making the changes again makes something else", after, View.of(network));
    var fresh = Network.of(Features.ALL, next);
    same("compiled from nothing, it is something else", View.of(fresh), after);
    if (!Set.copyOf(fresh.announcements()).equals(Set.copyOf(network.announcements()))) {
      throw new AssertionError("compiled from nothing, it announces " + fresh.announcements());
    }
    distinct(network);
    network.chassis().stream()
        .flatMap(network::plan)
        .flatMap(unit -> unit.flows().stream())
        .forEach(Checks::arrivesUntracked);
    after
        .flows()
        .forEach(
            (chassis, flows) -> {
              if (!flows.equals(old.flows().get(chassis))) {
                liveness.check(flows);
              }
            });
    before = next;
    last = Optional.of(after);
  }

  /**
   * Scenes have few hosts, which are all hubs. So this checks that they would be peers among many.
   */
  @Override
  public void sent(
      TestScene scene, TracedNetwork.Host host, int ofport, Packet packet, Trace trace) {
    for (var hop : trace.hops()) {
      if (hop.tunnel().filter(by -> !wouldBePeers(by, hop.host().chassis(), scene)).isPresent()) {
        throw new AssertionError(hop.host().name() + " shares no domain with the sender");
      }
    }
  }

  private static boolean wouldBePeers(Trace.Tunnelled by, UUID to, TestScene scene) {
    var rows = scene.snapshot();
    var shared = Sets.intersection(scene.network().layers(by.from()), scene.network().layers(to));
    return shared.stream().anyMatch(Layer.Domain.class::isInstance)
        || rows.rows(Mirror.class).values().stream()
            .anyMatch(row -> row.as(Mirror.class).getMirrorKey() == by.key())
        || Stream.of(by.from(), to)
            .map(end -> rows.get(Chassis.class, end).orElseThrow())
            .anyMatch(
                end -> RemoteChassis.speaksOvn(end) || WatchedHosts.isGateway(end.getName(), rows));
  }

  private static Change undone(Change change) {
    return new Change(
        change.kind(), change.uuid(), /* before= */ change.after(), /* after= */ change.before());
  }

  static Set<Flow> flows(Network network, UUID chassis) {
    var of = new HashSet<Flow>();
    network.plan(chassis).forEach(unit -> of.addAll(unit.flows()));
    return of;
  }

  static void distinct(Network network) {
    for (var chassis : network.chassis()) {
      var keys = new HashMap<Flow.Key, Flow>();
      var cookies = new HashMap<Long, Flow>();
      network
          .plan(chassis)
          .flatMap(unit -> unit.flows().stream())
          .forEach(
              flow -> {
                refuse("two flows with one key", keys.put(flow.key(), flow), flow);
                refuse("two flows with one cookie", cookies.put(flow.cookie(), flow), flow);
              });
    }
  }

  private static void refuse(String fault, Flow one, Flow other) {
    if (one != null) {
      throw new AssertionError(fault + ": " + one + "; " + other);
    }
  }

  private static void same(String fault, View expected, View actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError(fault + ":\nexpected " + expected + "\nis       " + actual);
    }
  }

  /** On the kernel's datapath, a packet from the host itself arrives with the host's connection. */
  private static void arrivesUntracked(Flow flow) {
    boolean enters =
        flow.table() == Table.PHYSICAL_IN
            && flow.actions().stream()
                .anyMatch(a -> a instanceof Action.Load load && load.field() == Field.DATAPATH);
    if (enters && !flow.actions().contains(Action.ctClear())) {
      throw new AssertionError("keeps the connection of the host: " + flow);
    }
  }
}
