package io.heddle.it.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import io.heddle.model.DeltaReplay;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.ovsdb.cloud.OvnRows;
import io.heddle.northbound.ovsdb.cloud.Tenants;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.OperationReader;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.northbound.raft.state.Batch;
import io.heddle.northbound.raft.state.SpeculativeExecution;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Transaction;
import java.io.StringReader;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Only the member that receives a tenant of {@link CloudBench} executes its transaction. */
class TenantEffectsTest {
  private static final int TENANTS = 20;

  private Snapshot snapshot = Snapshot.empty();

  @Test
  void otherMembersExecuteNoTenant() throws Exception {
    assertEquals(0, executedByOthers(FormatVersion.VERSION));
    assertEquals(2 * TENANTS, portsUp(), "no commit for the links comes between two tenants");
  }

  @Test
  void membersOfOlderVersionsGetNoDeltaThatChangesAddresses() throws Exception {
    assertEquals(TENANTS, executedByOthers(FormatVersion.ALL_EFFECTS - 1));
    assertEquals(0, portsUp());
  }

  /** Returns the number of transactions whose log entry has no state delta. */
  private int executedByOthers(int version) throws Exception {
    var row = ClusterVersion.newBuilder().setVersion(version).build();
    snapshot = DeltaReplay.apply(snapshot, Edit.observation(Edit.put(row))).snapshot();
    var source = UUID.randomUUID();
    var receiver = new SpeculativeExecution(source, () -> snapshot, () -> true);
    int executed = 0;
    for (var operations : new Tenants(10, TENANTS, 10).network().toList()) {
      var transaction = transaction(operations);
      var batch = new Batch(source, 1, List.of(transaction.toByteArray()));
      executed += receiver.execute(batch, List.of(Optional.empty())).effects().isEmpty() ? 1 : 0;
      snapshot = DeltaReplay.apply(snapshot, transaction).snapshot();
    }
    assertEquals(TENANTS, snapshot.rows(LogicalRouter.class).size());
    return executed;
  }

  private long portsUp() {
    return snapshot.rows(LogicalSwitchPort.class).values().stream()
        .filter(row -> row.as(LogicalSwitchPort.class).getUp())
        .count();
  }

  private static Transaction transaction(List<JsonObject> operations) throws Exception {
    var schema = OvnDatabase.NORTHBOUND.schema();
    var params = OvnRows.array(schema.name());
    operations.forEach(params::add);
    var read =
        new OperationReader(schema, lock -> false, UUID::randomUUID)
            .operations(
                Json.read(new StringReader(params.toString()), OvsdbLimits.DEFAULT)
                    .getAsJsonArray());
    return Transaction.newBuilder().setOvsdb(OperationMessages.write(read)).build();
  }
}
