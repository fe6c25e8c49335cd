package io.heddle.firewall;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.firewall.Restrictions.Case;
import io.heddle.model.MemoryStore;
import io.heddle.model.Seeds;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.packets.TestScene;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * No invalid or oversized value lets a packet pass that it should restrict. Clients of OVN's
 * database can write any such value; the API may refuse it instead.
 */
class FailClosedTest {
  @ParameterizedTest
  @Seeds(4)
  void unusableValuesDropTheirTraffic(long seed) {
    var random = new Random(seed * 0x9e37_79b9L);
    assertAll(
        new Restrictions(random)
            .all().entrySet().stream()
                .<Executable>map(
                    one -> () -> new Trial(one.getKey(), one.getValue()).run(seed % 4 == 0)));
  }

  @Test
  void portSecurityMayHaveHundredsOfAddresses() {
    var valid = new Restrictions(new Random(1)).all().get("long port security");
    for (boolean api : List.of(false, true)) {
      var trial = new Trial("long port security", valid);
      assertTrue(trial.write(api));
      assertFalse(trial.arrives(valid.restricted()));
      assertTrue(trial.arrives(valid.restricted().replace("10.0.1.99", "10.100.102.199")));
      assertEquals(List.of(), trial.scene.network().problems());
    }
  }

  @Test
  void discardRoutesMayHaveNetmasks() {
    var rows = List.of("row StaticRoute logical_router=r nexthop=discard ip_prefix=10.9.0.0/16");
    var prefix = "10.0.2.12/255.255.255.254";
    var other = Restrictions.ROUTED.replace("10.0.2.13", "10.0.2.14");
    var masked =
        new Case(rows, "StaticRoute", "", "ip_prefix", prefix, Restrictions.ROUTED, other, false);
    new Trial("netmask", masked).run(false);
  }

  private static final class Trial {
    private final MemoryStore store = new MemoryStore();
    private final TestScene scene = new TestScene(store, TestScene.Witness.NOBODY);
    private final Case tried;
    private final String label;

    Trial(String name, Case tried) {
      this.tried = tried;
      var value = tried.value().toString();
      this.label = name + ", " + value.substring(0, Math.min(80, value.length())) + ": ";
      Restrictions.NETWORK.forEach(scene::perform);
      assertTrue(arrives(tried.restricted()), label + "lost without the restriction");
      tried.rows().forEach(scene::perform);
    }

    void run(boolean api) {
      if (!write(api)) {
        return;
      }
      assertFalse(arrives(tried.restricted()), label + "the packet passes");
      assertTrue(arrives(tried.unaffected()), label + "other traffic is dropped");
      var problems = scene.network().problems();
      var messages = problems.stream().map(Problem::message).toList();
      assertTrue(messages.stream().noneMatch(m -> m.contains("internal fault")), label + messages);
      assertTrue(
          !tried.reported() || problems.stream().anyMatch(Trial::reportsLoss), label + messages);
    }

    private static boolean reportsLoss(Problem problem) {
      return problem.impact() == Impact.FAILURE
          && problem.message().matches("(?s).*(drops|has no effect).*");
    }

    boolean arrives(String packet) {
      return scene.perform("send " + packet).stream()
          .anyMatch(line -> line.matches("hv1 [b-e]: .*"));
    }

    /** Returns whether the store accepts the value. */
    boolean write(boolean api) {
      var row = row();
      if (api) {
        var edit = Edit.update(row.uuid(), message(row), tried.column());
        return store.commit(Edit.transaction(edit)).join() instanceof Outcome.Committed;
      }
      var id = new Datum.Ids(Set.of(row.uuid()));
      var update =
          new Operation.Update(
              row.kind().options().getOvnTable(),
              List.of(new Clause.Comparison("_uuid", Clause.Function.EQUAL, id)),
              HashMap.of(tried.column(), datum()));
      var ovsdb = Transaction.newBuilder().setOvsdb(OperationMessages.write(List.of(update)));
      var executed = assertInstanceOf(Outcome.Executed.class, store.commit(ovsdb.build()).join());
      assertTrue(
          executed.results().stream().noneMatch(OperationResult.Failed.class::isInstance),
          label + executed);
      return true;
    }

    private Row row() {
      var kind = Schema.rows().kind(tried.kind()).orElseThrow();
      var wanted = tried.row().split("=", 2);
      return store.snapshot().rows(kind).values().stream()
          .filter(
              row ->
                  wanted.length < 2 || kind.column(wanted[0]).text(row.value()).equals(wanted[1]))
          .findAny()
          .orElseThrow();
    }

    private Message message(Row row) {
      var message = row.value().newBuilderForType();
      var field = row.kind().column(tried.column()).field();
      if (!(tried.value() instanceof Map<?, ?> map)) {
        return message.setField(field, tried.value()).build();
      }
      var parts = field.getMessageType().getFields();
      map.forEach(
          (key, value) -> {
            var entry = message.newBuilderForField(field);
            entry.setField(parts.get(0), key).setField(parts.get(1), value);
            message.addRepeatedField(field, entry.build());
          });
      return message.build();
    }

    private Datum datum() {
      if (tried.value() instanceof Map<?, ?> map) {
        return new Datum.Pairs(
            TreeMap.ofAll(map.entrySet().stream(), e -> atom(e.getKey()), e -> atom(e.getValue())));
      }
      List<?> all = tried.value() instanceof List<?> list ? list : List.of(tried.value());
      return new Datum.Atoms(TreeSet.ofAll(all.stream().map(Trial::atom)));
    }

    private static Atom atom(Object text) {
      return Atom.of((String) text);
    }
  }
}
