package io.heddle.northbound.ovsdb;

import static io.heddle.northbound.ovsdb.cloud.OvnRows.array;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Streams;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.heddle.model.Depth;
import io.heddle.model.FirstRows;
import io.heddle.model.SettableMembership;
import io.heddle.model.Work;
import io.heddle.model.apply.StateDeltas;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.model.store.Store.Listener;
import io.heddle.model.store.Store.Subscription;
import io.heddle.northbound.ovsdb.cloud.OvnRows;
import io.heddle.northbound.ovsdb.cloud.Shape;
import io.heddle.northbound.ovsdb.cloud.Tenants;
import io.heddle.northbound.ovsdb.database.Database;
import io.heddle.northbound.ovsdb.database.StoreDatabase;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.JsonRpcMessage;
import io.heddle.northbound.ovsdb.json.OperationReader;
import io.heddle.northbound.ovsdb.json.OvsdbErrorException;
import io.heddle.northbound.ovsdb.monitor.Monitor;
import io.heddle.northbound.ovsdb.monitor.Monitors;
import io.heddle.northbound.ovsdb.monitor.SharedContents;
import io.heddle.northbound.ovsdb.monitor.SharedUpdates;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Origin;
import io.heddle.v1.PortBinding;
import io.heddle.v1.Transaction;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * The work for a transaction, from its JSON through the state machine to the updates for clients
 * that monitor both databases, does not grow with the provider switch or the group of all ports.
 */
class ServerLocalityTest {
  private static final int FEW = Depth.choose(10, 20);
  private static final int MANY = Depth.choose(200, 1_000);

  /** A server without sockets and threads, whose client monitors all columns of all tables. */
  private static final class Server implements Store {
    final Work work = new Work();
    final Tenants shape;
    private final List<Listener> listeners = new ArrayList<>();
    private final Monitors monitors =
        new Monitors(
            new SharedUpdates(OvsdbLimits.DEFAULT),
            new SharedContents(OvsdbLimits.DEFAULT),
            OvsdbLimits.DEFAULT);
    private Snapshot snapshot = FirstRows.NEW_STORE;
    private final StoreDatabase northbound = database(OvnDatabase.NORTHBOUND);

    Server(int tenants) throws OvsdbErrorException {
      shape = new Tenants(Shape.GATEWAYS + 1, tenants, 5);
      observe(Edit.put(NbGlobal.getDefaultInstance()));
      for (int host = 1; host <= shape.hosts(); host++) {
        observe(Edit.put(Chassis.newBuilder().setName("c" + host).build()));
        var encap = Encap.newBuilder().setChassis("c" + host).setType("geneve");
        observe(Edit.put(encap.setIp("192.0.2." + host).build()));
      }
      shape.network().forEach(this::transact);
      monitor(northbound);
      monitor(database(OvnDatabase.SOUTHBOUND));
    }

    private StoreDatabase database(OvnDatabase which) {
      return new StoreDatabase(
          which, this, new SettableMembership(View.alone("m1", 1)), OvsdbLimits.DEFAULT);
    }

    private void monitor(Database database) throws OvsdbErrorException {
      var tables = new JsonObject();
      database
          .schema()
          .tables()
          .keySet()
          .forEach(table -> tables.add(table, array(new JsonObject())));
      var name = database.schema().name();
      var request =
          new JsonRpcMessage.Request("monitor_cond", array(name, name, tables), JsonNull.INSTANCE);
      monitors.add(request, Monitor.Version.MONITOR_COND, database);
    }

    void transact(List<JsonObject> operations) {
      var params = array(northbound.schema().name());
      operations.forEach(params::add);
      var read =
          new OperationReader(northbound.schema(), lock -> false, UUID::randomUUID)
              .operations(
                  assertDoesNotThrow(
                          () -> Json.read(new StringReader(params.toString()), OvsdbLimits.DEFAULT))
                      .getAsJsonArray());
      var answer =
          northbound
              .transact(northbound.permitted(read), Origin.getDefaultInstance(), Runnable::run)
              .join();
      assertEquals(
          List.of(),
          answer.results().stream().filter(OperationResult.Failed.class::isInstance).toList());
    }

    void observe(io.heddle.v1.Operation operation) {
      assertInstanceOf(Outcome.Committed.class, commit(Edit.observation(operation)).join());
    }

    /** Returns the work for a change and its updates. */
    long measure(Runnable change) {
      work.run(change);
      long bytes = work.of(this::sendUpdates);
      assertTrue(bytes > 0, "the client gets no update");
      return work.take();
    }

    private long sendUpdates() {
      long bytes = 0;
      for (var next = monitors.next(); next.isPresent(); next = monitors.next()) {
        bytes += Streams.stream(next.get()).mapToLong(chunk -> chunk.length).sum();
      }
      return bytes;
    }

    /** Applies a transaction as the leader does, and its state delta as a follower does. */
    @Override
    public CompletableFuture<Outcome> commit(Transaction transaction) {
      var before = snapshot();
      var applied = StateMachine.apply(before, transaction);
      StateDeltas.of(before, transaction, applied)
          .ifPresent(
              delta ->
                  assertTrue(
                      assertDoesNotThrow(() -> StateDeltas.apply(before, delta)).isPresent()));
      snapshot = applied.snapshot();
      listeners.forEach(listener -> listener.committed(snapshot, applied.changes()));
      return CompletableFuture.completedFuture(applied.outcome());
    }

    @Override
    public Snapshot snapshot() {
      return snapshot;
    }

    @Override
    public Subscription subscribe(Listener listener) {
      var from = snapshot();
      listeners.add(listener);
      return new Subscription() {
        @Override
        public Snapshot from() {
          return from;
        }

        @Override
        public void close() {
          listeners.remove(listener);
        }
      };
    }

    @Override
    public void close() {}
  }

  @Test
  void changesOfNeutronAndFactsOfHostsAreLocal() throws OvsdbErrorException {
    var small = new Server(FEW);
    var large = new Server(MANY);
    var checks = new ArrayList<Executable>();
    BiConsumer<String, ObjIntConsumer<Server>> check =
        (name, change) ->
            checks.add(
                () ->
                    Work.assertLocal(
                        name,
                        n -> small.measure(() -> change.accept(small, n)),
                        n -> large.measure(() -> change.accept(large, n))));
    check.accept("a binding", (server, n) -> server.observe(binding(n)));
    check.accept(
        "a port that comes up",
        (server, n) ->
            server.observe(
                Edit.update(
                    OvnRows.id("p" + n + "_0"),
                    LogicalSwitchPort.newBuilder().setUp(true).build(),
                    "up")));
    for (var name : small.shape.changes().keySet()) {
      check.accept(
          name,
          (server, n) -> {
            var operations = new ArrayList<>(server.shape.changes().get(name).apply(n));
            operations.add(OvnRows.global("nb_cfg", server.snapshot().revision()));
            server.transact(operations);
          });
    }
    assertAll(checks);
  }

  private static io.heddle.v1.Operation binding(int n) {
    var binding = PortBinding.newBuilder().setChassis("c4").setLogicalPort("p" + n + "_0");
    return Edit.put(binding.setInterface("tap" + n).setOfport(n).build());
  }
}
