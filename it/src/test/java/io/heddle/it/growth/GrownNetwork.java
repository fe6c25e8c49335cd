package io.heddle.it.growth;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.heddle.analysis.reach.Planner;
import io.heddle.compiler.FollowedNetwork;
import io.heddle.compiler.Tenants;
import io.heddle.compiler.TestNetwork;
import io.heddle.framework.pipeline.NatAddresses;
import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.Work;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.ovsdb.database.StoreDatabase;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage;
import io.heddle.northbound.ovsdb.monitor.Monitor;
import io.heddle.northbound.ovsdb.monitor.Monitors;
import io.heddle.northbound.ovsdb.monitor.SharedContents;
import io.heddle.northbound.ovsdb.monitor.SharedUpdates;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.openflow.update.EndedConnections;
import io.heddle.openflow.update.FlowDump;
import io.heddle.openflow.update.Meters;
import io.heddle.openflow.update.Reconciler;
import io.heddle.openflow.update.RepeatedDeletions;
import io.heddle.openflow.update.ZoneUses;
import io.heddle.v1.Operation;
import io.heddle.v1.RowRef;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * The parts of a member that follow each commit, all on the caller's thread: the store, an OVSDB
 * client that monitors everything, the compiler, and the OpenFlow sessions of a gateway and a host.
 */
final class GrownNetwork {
  enum Part {
    STORE,
    MONITORS,
    COMPILER,
    SESSIONS
  }

  private final MemoryStore store = new MemoryStore();
  private final Monitors monitors =
      new Monitors(
          new SharedUpdates(OvsdbLimits.DEFAULT),
          new SharedContents(OvsdbLimits.DEFAULT),
          OvsdbLimits.DEFAULT);
  private final TestNetwork world = new TestNetwork();
  private final FollowedNetwork followed = new FollowedNetwork(world);
  private final List<Reconciler> sessions = new ArrayList<>();
  private final Planner planner = new Planner();

  /** The rows that {@link #become} has written. */
  private SequencedMap<UUID, Operation> rows = new LinkedHashMap<>();

  /** Begins with gateways, hosts and the first of {@link Tenants}. */
  GrownNetwork() {
    commit(Lists.transform(Tenants.cloud(Inputs.HOSTS), GrownNetwork::identified));
    commit(Lists.transform(Tenants.tenant(0, false, "hv0", "hv1"), GrownNetwork::identified));
    for (var chassis : List.of("gw0", "hv0")) {
      var session = new Reconciler();
      followed.follow(chassis, session.plan()::take);
      session.resync(new FlowDump(), new Meters(), ZoneUses.NONE);
      sessions.add(session);
    }
    Arrays.stream(OvnDatabase.values()).forEach(this::monitor);
    sendUpdates();
  }

  /** Commits the difference to the rows of the last call, and returns the work of each part. */
  Map<Part, Long> become(List<Operation> wanted) {
    var next = new LinkedHashMap<UUID, Operation>();
    for (var row : Lists.transform(wanted, GrownNetwork::identified)) {
      next.put(UUID.fromString(row.getPut().getUuid()), row);
    }
    var edits = new ArrayList<Operation>();
    next.forEach(
        (uuid, row) -> {
          if (!row.equals(rows.get(uuid))) {
            edits.add(row);
          }
        });
    rows.reversed()
        .forEach(
            (uuid, row) -> {
              if (!next.containsKey(uuid)) {
                var kind = row.getPut().getRow().getTypeUrl().replaceFirst(".*\\.", "");
                var gone = RowRef.newBuilder().setKind(kind).setUuid(uuid.toString());
                edits.add(Operation.newBuilder().setDelete(gone).build());
              }
            });
    rows = next;
    return commit(edits);
  }

  /** The work of planning a rule that opens a port of the first tenant. */
  Map<String, Long> plan(int port) {
    var match = "outport == @g0 && tcp.dst == " + port;
    var rule = Edit.transaction(Tenants.rule("g0", "to-lport", 1002, match, "allow-related"));
    var before = store.snapshot();
    var after = StateMachine.apply(before, rule).snapshot();
    long operations = planner.operations(before);
    var work = new Work();
    assertTrue(work.of(() -> planner.plan(before, after)).getChangesCount() > 0);
    return Map.of("bytes", work.take(), "operations", planner.operations(before) - operations);
  }

  /** The memory of the compiler and the sessions, in bytes. */
  long memory() {
    return Retained.by(world.network(), sessions);
  }

  /** The flows of the two switches. */
  long flows() {
    return sessions.stream().mapToLong(Reconciler::flows).sum();
  }

  List<Problem> problems() {
    return world.network().problems();
  }

  /** Rows get the same UUIDs in each run, and so hash tables get the same shapes. */
  private static Operation identified(Operation row) {
    var put = row.getPut();
    var uuid = UUID.nameUUIDFromBytes(put.getRow().toByteArray()).toString();
    return put.getUuid().isEmpty()
        ? row.toBuilder().setPut(put.toBuilder().setUuid(uuid)).build()
        : row;
  }

  private Map<Part, Long> commit(List<Operation> edits) {
    var transaction = Edit.observation(edits).toBuilder().setLarge(true).build();
    var costs = new EnumMap<Part, Long>(Part.class);
    var work = new Work();
    var outcome = work.of(() -> store.commit(transaction).join());
    assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
    costs.put(Part.STORE, work.take());
    work.run(this::sendUpdates);
    costs.put(Part.MONITORS, work.take());
    var changes = world.commitOnly(transaction);
    work.run(() -> followed.compile(changes));
    costs.put(Part.COMPILER, work.take());
    var addresses = new NatAddresses(world.snapshot());
    // The flows of sets are created again after a garbage collection, which must not count.
    var created = new ArrayList<>();
    sessions.forEach(
        session -> session.plan().units().forEach(unit -> created.add(unit.flows().iterator())));
    try {
      sessions.forEach(session -> work.run(() -> install(session, addresses)));
    } finally {
      Reference.reachabilityFence(created);
    }
    costs.put(Part.SESSIONS, work.take());
    return costs;
  }

  private static void install(Reconciler session, NatAddresses addresses) {
    var bundle = session.next();
    var used = session.zones().backends();
    var ended = EndedConnections.of(bundle, session.plan().zoned(), used, addresses, true);
    var repeated = new RepeatedDeletions();
    repeated.add(ended, 0);
    var unused = repeated.due(Long.MAX_VALUE / 2, used);
  }

  private void monitor(OvnDatabase which) {
    var alone = new SettableMembership(View.alone("m1", 1));
    var database = new StoreDatabase(which, store, alone, OvsdbLimits.DEFAULT);
    var everything = new JsonArray();
    everything.add(new JsonObject());
    var tables = new JsonObject();
    database.schema().tables().keySet().forEach(table -> tables.add(table, everything));
    var parameters = new JsonArray();
    parameters.add(database.schema().name());
    parameters.add(database.schema().name());
    parameters.add(tables);
    var request = new JsonRpcMessage.Request("monitor_cond", parameters, JsonNull.INSTANCE);
    assertDoesNotThrow(() -> monitors.add(request, Monitor.Version.MONITOR_COND, database));
  }

  private void sendUpdates() {
    for (var next = monitors.next(); next.isPresent(); next = monitors.next()) {
      Streams.stream(next.get()).forEach(_ -> {});
    }
  }
}
