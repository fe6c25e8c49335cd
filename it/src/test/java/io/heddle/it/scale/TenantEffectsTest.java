package io.heddle.it.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import io.heddle.compiler.TestNetwork;
import io.heddle.model.DeltaReplay;
import io.heddle.model.FirstRows;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.ovsdb.cloud.OvnRows;
import io.heddle.northbound.ovsdb.cloud.Tenants;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.OperationReader;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.northbound.raft.state.Batch;
import io.heddle.northbound.raft.state.SpeculativeExecution;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import io.heddle.v1.Transaction;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Only the member that receives a tenant of {@link CloudBench} executes its transaction, unless
 * another member's commit reaches the log first.
 */
class TenantEffectsTest {
  private static final int TENANTS = 20;
  private static final int VMS = 10;
  private static final String HOST = "hv";

  /** The place in the log of a host's report about the VMs of the tenant before. */
  private enum Report {
    NONE,

    /** The receiving member has applied it when the tenant arrives. */
    APPLIED,

    /** The receiving member owns the host, and sends the report and the tenant in one batch. */
    SAME_BATCH,

    /** Another member commits it after the receiving member has executed the tenant. */
    OVERTAKING
  }

  private final UUID source = UUID.randomUUID();
  private Snapshot snapshot = FirstRows.NEW_STORE;
  private final SpeculativeExecution receiver =
      new SpeculativeExecution(source, () -> snapshot, () -> true);

  @Test
  void otherMembersExecuteNoTenant() throws Exception {
    assertEquals(List.of(), executedByOthers(tenant -> Report.NONE));
    assertEquals(2 * TENANTS, portsUp(), "no commit for the links comes between two tenants");
  }

  @Test
  void whileHostsReportOtherMembersExecuteOnlyOvertakenTenants() throws Exception {
    var reports = List.of(Report.APPLIED, Report.SAME_BATCH, Report.OVERTAKING);
    assertEquals(
        List.of(2, 5, 8, 11, 14, 17, 20),
        executedByOthers(tenant -> tenant == 1 ? Report.NONE : reports.get(tenant % 3)));
    assertEquals((TENANTS - 1) * VMS, snapshot.rows(PortBinding.class).size());
  }

  /** Returns the tenants whose log entry has no state delta for the revision before it. */
  private List<Integer> executedByOthers(IntFunction<Report> reports) throws Exception {

    apply(Edit.observation(TestNetwork.chassis(HOST, 0, "geneve")));
    // The first transaction has the rows that all tenants share.
    var network = new Tenants(10, TENANTS, VMS).network().toList();
    var executed = new ArrayList<Integer>();
    for (int tenant = 0; tenant < network.size(); tenant++) {
      var report = tenant == 0 ? Report.NONE : reports.apply(tenant);
      if (!commitHasDeltas(transaction(network.get(tenant)), report)) {
        executed.add(tenant);
      }
    }
    assertEquals(TENANTS, snapshot.rows(LogicalRouter.class).size());
    return executed;
  }

  private boolean commitHasDeltas(Transaction tenant, Report report) {
    if (report == Report.APPLIED) {
      apply(bindings());
    }
    var own = report == Report.SAME_BATCH ? List.of(bindings(), tenant) : List.of(tenant);
    var batch =
        receiver.execute(
            new Batch(source, 1, own.stream().map(Transaction::toByteArray).toList()),
            own.stream().map(Optional::of).toList());
    if (report == Report.OVERTAKING) {
      apply(bindings());
    }
    long before = snapshot.revision();
    own.forEach(this::apply);
    return IntStream.range(0, own.size()).allMatch(place -> batch.hasEffect(place, before));
  }

  /** A report that binds all VMs without a host. */
  private Transaction bindings() {
    var bound =
        snapshot.rows(PortBinding.class).values().stream()
            .map(row -> row.as(PortBinding.class).getLogicalPort())
            .collect(Collectors.toSet());
    var rows = new ArrayList<Operation>();
    for (var row : snapshot.rows(LogicalSwitchPort.class).values()) {
      var port = row.as(LogicalSwitchPort.class);
      if (port.getType().isEmpty() && !bound.contains(port.getName())) {
        rows.add(TestNetwork.bind(port.getName(), HOST, bound.size() + rows.size() + 1));
      }
    }
    return Edit.observation(rows);
  }

  private void apply(Transaction transaction) {
    snapshot = DeltaReplay.apply(snapshot, transaction).snapshot();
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
