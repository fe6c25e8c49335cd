package io.heddle.model.ovn.southbound;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.heddle.model.DeltaReplay;
import io.heddle.model.FirstRows;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisPrivate;
import io.heddle.v1.Encap;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.Transaction;
import io.vavr.collection.HashMap;
import java.util.List;

/** OVN's southbound database of one network, for tests that read and write it like clients. */
abstract class SouthboundDatabase {
  Snapshot snapshot = FirstRows.NEW_STORE;

  /** Writes rows as Heddle itself does. */
  void observe(Message... rows) {
    for (var row : rows) {
      var applied = DeltaReplay.apply(snapshot, Edit.observation(Edit.put(row)));
      assertInstanceOf(Outcome.Committed.class, applied.outcome());
      snapshot = applied.snapshot();
    }
  }

  /** Creates the chassis hv1, and the rows that are always there. */
  void host() {
    observe(
        NbGlobal.getDefaultInstance(),
        Chassis.newBuilder().setName("hv1").putOtherConfig("ovn-bridge-mappings", "a:b").build(),
        Encap.newBuilder().setChassis("hv1").setType("geneve").setIp("192.0.2.1").build(),
        ChassisPrivate.newBuilder().setChassis("hv1").setNbCfg(7).build());
  }

  /** Returns the only row of a table. */
  OvsdbRow only(String table) {
    var rows = OvnDatabase.SOUTHBOUND.tables(snapshot).rows(table).iterator();
    var row = rows.next();
    assertTrue(!rows.hasNext());
    return row;
  }

  long count(String table) {
    return OvnDatabase.SOUTHBOUND.tables(snapshot).count(table);
  }

  /** Applies operations of a client, and returns a result for each. */
  List<OperationResult> transact(Operation... operations) {
    var permitted = OvnDatabase.SOUTHBOUND.permitted(List.of(operations), snapshot);
    var asked = OperationMessages.write(permitted).toBuilder().setSouthbound(true);
    var applied = DeltaReplay.apply(snapshot, Transaction.newBuilder().setOvsdb(asked).build());
    snapshot = applied.snapshot();
    return ((Outcome.Executed) applied.outcome()).results();
  }

  static Datum pair(String key, String value) {
    return Datum.Pairs.EMPTY.with(Atom.of(key), Atom.of(value));
  }

  static Operation set(String table, String column, Datum datum) {
    return new Operation.Update(table, List.of(), HashMap.of(column, datum));
  }
}
