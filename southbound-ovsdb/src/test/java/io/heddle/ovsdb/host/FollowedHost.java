package io.heddle.ovsdb.host;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.FirstRows;
import io.heddle.model.Work;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.host.Moves;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Chassis;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/** A host and a store that one {@link HostComparison} keeps in agreement, as a session does. */
final class FollowedHost {
  static final List<String> TARGETS = List.of("tcp:192.0.2.9:6653");

  final InMemoryHost host = InMemoryHost.joining("hv1", "geneve", "192.0.2.1");

  /** The time in nanoseconds. */
  final AtomicLong clock = new AtomicLong();

  final Moves moves = new Moves(clock::get);
  final HostComparison comparison = new HostComparison(HostState.empty(), moves);
  final Work work = new Work();
  final UUID integration = host.bridge("br-int");
  final UUID provider = host.bridge("br-ex");

  /** The names of the chassis that commits have concerned. */
  final Set<String> concerned = new TreeSet<>();

  private Snapshot snapshot = FirstRows.NEW_STORE;

  /** A host with a network card, on a datapath that limits zones. */
  FollowedHost() {
    host.port(provider, "eth1", RowValues.of().with("ofport", 1L), Map.of());
    host.externalId("ovn-bridge-mappings", "phys:br-ex");
    var datapath = host.insert("Datapath", RowValues.of().with("ct_zone_default_limit", Set.of()));
    host.set(
        "Open_vSwitch",
        host.state().root().orElseThrow().uuid(),
        "datapaths",
        Map.of("system", datapath));
    settle();
  }

  Snapshot snapshot() {
    return snapshot;
  }

  Row chassis() {
    return Observation.chassis(snapshot, "hv1").orElseThrow();
  }

  void commit(Operation... operations) {
    assertInstanceOf(Outcome.Committed.class, attempt(List.of(operations)));
  }

  Outcome attempt(List<Operation> operations) {
    var before = snapshot;
    var applied = StateMachine.apply(before, Edit.observation(operations));
    snapshot = applied.snapshot();
    moves.ended(ConcernedHosts.endedBindings(applied.changes()), snapshot);
    var hosts = work.of(() -> ConcernedHosts.of(before, snapshot, applied.changes()));
    hosts
        .parts()
        .forEach(
            (chassis, outdated) -> {
              var name = snapshot.row(Chassis.class, chassis).map(Row::name).orElse("");
              concerned.add(name);
              if (name.equals("hv1")) {
                comparison.outdate(outdated);
              }
            });
    return applied.outcome();
  }

  UUID plug(UUID bridge, String name, long ofport, Map<String, String> ids) {
    return host.port(
        bridge, name, RowValues.of().with("ofport", ofport).with("external_ids", ids), Map.of());
  }

  /** Passes on the changes of the host's database. */
  JoinRequest receive() {
    var update = host.update();
    work.run(() -> comparison.hostChanged(update));
    return JoinRequest.of(comparison.host().root().orElseThrow());
  }

  /** Applies the differences until none remain. */
  void settle() {
    for (int round = 0; round < 12; round++) {
      var request = receive();
      var facts = work.of(() -> comparison.observe("hv1", request, snapshot)).operations();
      if (!facts.isEmpty()) {
        assertInstanceOf(Outcome.Committed.class, attempt(facts));
        continue;
      }
      var edits =
          work.of(() -> comparison.configure(chassis(), request, snapshot, TARGETS)).edits();
      if (edits.isEmpty()) {
        return;
      }
      host.carryOut(edits);
    }
    throw new AssertionError("differences remain");
  }
}
