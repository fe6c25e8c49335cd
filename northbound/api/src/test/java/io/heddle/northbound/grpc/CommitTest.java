package io.heddle.northbound.grpc;

import static io.heddle.northbound.grpc.TestServer.aPort;
import static io.heddle.northbound.grpc.TestServer.aSwitch;
import static io.heddle.northbound.grpc.TestServer.violations;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.model.MemoryStore;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.OvsdbTransaction;
import io.heddle.v1.Precondition;
import io.heddle.v1.Put;
import io.heddle.v1.Qos;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.GetRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commits over a real socket, and the errors of refused ones. */
class CommitTest {
  private TestServer served;

  @BeforeEach
  void serve() throws CannotListenException {
    served = new TestServer();
  }

  @AfterEach
  void close() {
    served.close();
  }

  private StatusRuntimeException refused(Code code, Transaction transaction) {
    long before = served.store.snapshot().revision();
    var refused = assertThrows(StatusRuntimeException.class, () -> served.commit(transaction));
    assertEquals(code, refused.getStatus().getCode(), refused.toString());
    assertEquals(before, served.store.snapshot().revision(), "a refusal changes nothing");
    return refused;
  }

  @Test
  void committedRowCanBeRead() throws Exception {
    var receipt = served.commit(aSwitch("s1"), aPort("p1", "s1", "0a:00:00:00:00:01 10.0.0.1"));
    assertEquals(2, receipt.getRevision());
    assertEquals(2, receipt.getRowsCount());
    var row =
        served
            .api()
            .get(GetRequest.newBuilder().setKind("LogicalSwitchPort").setName("p1").build());
    assertEquals(receipt.getRows(1).getUuid(), row.getUuid());
    assertEquals(2, row.getVersion());
    var port = row.getRow().unpack(LogicalSwitchPort.class);
    assertEquals(receipt.getRows(0).getUuid(), port.getLogicalSwitch());
    assertEquals(
        row,
        served
            .api()
            .get(
                GetRequest.newBuilder()
                    .setKind("LogicalSwitchPort")
                    .setUuid(row.getUuid())
                    .build()));
  }

  @Test
  void retryWithTheSameRequestIdGetsTheFirstReceipt() {
    var transaction = Edit.transaction(aSwitch("s1")).toBuilder().setRequestId("r1").build();
    var first = served.commit(transaction);
    served.commit(aSwitch("s2"));
    assertEquals(first, served.commit(transaction));
    assertEquals(3, served.store.snapshot().revision());
  }

  @Test
  void allErrorsAreReportedWithTheirRowsAndFields() {
    var refused =
        refused(
            Code.INVALID_ARGUMENT,
            Edit.transaction(
                aSwitch("s1"),
                aPort("p1", "s1", "0a:00:00:00:00:01", "nonsense"),
                aPort("p2", "nowhere"),
                Edit.delete(LogicalSwitch.class, "absent")));
    var violations = violations(refused);
    assertEquals(
        Set.of(
            "operations[1].put.row.addresses[1]",
            "operations[2].put.row.logical_switch",
            "operations[3].delete"),
        violations.keySet());
    assertTrue(
        violations.get("operations[1].put.row.addresses[1]").startsWith("LogicalSwitchPort p1: "));
    assertEquals(
        "LogicalSwitchPort p2: there is no LogicalSwitch nowhere",
        violations.get("operations[2].put.row.logical_switch"));
    assertEquals(
        "LogicalSwitch absent: there is no such row", violations.get("operations[3].delete"));
    assertTrue(refused.getStatus().getDescription().contains("3 errors"), refused.toString());
  }

  private static LogicalRouterPolicy policy(int priority, String match) {
    return LogicalRouterPolicy.newBuilder()
        .setLogicalRouter("r1")
        .setPriority(priority)
        .setMatch(match)
        .setAction("drop")
        .build();
  }

  /**
   * OVSDB clients can still write such a match, and it does not block later changes of other
   * fields.
   */
  @Test
  void invalidMatchIsRefused() {
    served.commit(Edit.put(LogicalRouter.newBuilder().setName("r1").build()));
    served.language = text -> text.contains("(") ? Optional.of("no end") : Optional.<String>empty();
    var refused =
        refused(
            Code.INVALID_ARGUMENT, Edit.transaction(aSwitch("s1"), Edit.put(policy(1, "(udp"))));
    assertEquals(
        Map.of("operations[1].put.row.match", "LogicalRouterPolicy: no end"), violations(refused));
    served.commit(Edit.put(policy(1, "udp")));

    var row = new UUID(1, 1);
    served.store.commit(Edit.observation(Edit.put(row, policy(2, "(tcp")))).join();
    served.commit(Edit.put(row, policy(3, "(tcp")));
    served.commit(Edit.update(row, policy(4, "(ip4"), "priority"));
    refused(
        Code.INVALID_ARGUMENT,
        Edit.transaction(Edit.update(row, policy(4, "(ip4"), "priority", "match")));
  }

  @Test
  void invalidMatchesOfAclsAndQosRulesAreRefused() {
    served.commit(aSwitch("s1"));
    served.language = text -> text.contains("(") ? Optional.of("no end") : Optional.<String>empty();
    var acl = Acl.newBuilder().addSwitches("s1").setDirection("to-lport").setAction("drop");
    var qos = Qos.newBuilder().addSwitches("s1").setDirection("to-lport");
    var refused =
        refused(
            Code.INVALID_ARGUMENT,
            Edit.transaction(
                Edit.put(acl.setMatch("(udp").build()), Edit.put(qos.setMatch("(tcp").build())));
    assertEquals(
        Map.of(
            "operations[0].put.row.match",
            "Acl: no end",
            "operations[1].put.row.match",
            "Qos: no end"),
        violations(refused));
    served.commit(Edit.put(acl.setMatch("udp").build()), Edit.put(qos.setMatch("tcp").build()));
  }

  /** OVSDB clients that monitor such a row would lose the connection. */
  @Test
  void valuesThatOvnToolsCannotReadAreRefused() {
    var row =
        LogicalSwitch.newBuilder()
            .setName("s\0")
            .putExternalIds("a", "good")
            .putExternalIds("b", "b\0ad")
            .putOtherConfig("b\0ad", "")
            .build();
    var refused = refused(Code.INVALID_ARGUMENT, Edit.transaction(aSwitch("s1"), Edit.put(row)));
    var why = "LogicalSwitch: a text must not contain U+0000";
    assertEquals(
        Map.of(
            "operations[1].put.row.name",
            why,
            "operations[1].put.row.external_ids[1]",
            why,
            "operations[1].put.row.other_config[0]",
            why),
        violations(refused));
    served.commit(Edit.put(new UUID(1, 1), LogicalSwitch.newBuilder().setName("s1").build()));
    served.commit(Edit.update(new UUID(1, 1), row, "load_balancer"));
  }

  @Test
  void uniquenessErrorNamesEachField() {
    served
        .store
        .commit(
            Edit.observation(
                Edit.put(Chassis.newBuilder().setName("hv1").build()),
                Edit.put(
                    Encap.newBuilder()
                        .setChassis("hv1")
                        .setType("geneve")
                        .setIp("192.0.2.1")
                        .build())))
        .join();
    served.commit(aSwitch("s1"), aPort("p1", "s1"));
    var refused =
        refused(
            Code.INVALID_ARGUMENT,
            Edit.transaction(
                Operation.newBuilder()
                    .setPut(
                        Put.newBuilder()
                            .setUuid("00000000-0000-0000-0000-00000000000a")
                            .setRow(
                                Any.pack(
                                    LogicalSwitchPort.newBuilder()
                                        .setName("p1")
                                        .setLogicalSwitch("s1")
                                        .build())))
                    .build()));
    assertEquals(Set.of("operations[0].put.row.name"), violations(refused).keySet());
  }

  @Test
  void unknownPayloadIsRefused() {
    var strange = Any.newBuilder().setTypeUrl("type.googleapis.com/heddle.v1.Nonsense").build();
    var broken =
        Any.pack(LogicalSwitch.getDefaultInstance()).toBuilder()
            .setValue(ByteString.copyFrom(new byte[] {10, 100, 1}))
            .build();
    var refused =
        refused(
            Code.INVALID_ARGUMENT,
            Edit.transaction(
                Operation.newBuilder().setPut(Put.newBuilder().setRow(strange)).build(),
                Operation.newBuilder().setPut(Put.newBuilder().setRow(broken)).build(),
                Operation.getDefaultInstance(),
                Operation.newBuilder().setPut(Put.getDefaultInstance()).build()));
    assertEquals(
        Set.of(
            "operations[0].put.row",
            "operations[1].put.row",
            "operations[2]",
            "operations[3].put.row"),
        violations(refused).keySet());
  }

  @Test
  void clientsCannotCommitObservations() {
    var refused =
        refused(
            Code.INVALID_ARGUMENT,
            Edit.observation(Edit.put(Chassis.newBuilder().setName("hv1").build())));
    assertEquals(Set.of("observation"), violations(refused).keySet());
  }

  /** Such a transaction would bypass the checks of this API. */
  @Test
  void ovsdbTransactionsAreRefused() {
    var ovsdb = OvsdbTransaction.getDefaultInstance();
    var refused = refused(Code.INVALID_ARGUMENT, Transaction.newBuilder().setOvsdb(ovsdb).build());
    assertEquals(Set.of("ovsdb"), violations(refused).keySet());
  }

  @Test
  void unmetPreconditionAborts() {
    served.commit(aSwitch("s1"));
    var refused =
        refused(
            Code.ABORTED,
            Edit.transaction(aSwitch("s2")).toBuilder()
                .addPreconditions(Precondition.newBuilder().setRevision(0))
                .build());
    assertEquals(Set.of("preconditions[0]"), violations(refused).keySet());
  }

  @Test
  void tooManyOperationsNeverReachTheStore() {
    var operations =
        Collections.nCopies(
            ModelLimits.OPERATIONS_PER_TRANSACTION + 1, Operation.getDefaultInstance());
    var refused = refused(Code.RESOURCE_EXHAUSTED, Edit.transaction(operations));
    assertEquals(Set.of("operations"), violations(refused).keySet());
  }

  @Test
  void unavailableStoreIsReported() throws Exception {
    var store = new MemoryStore();
    store.available(false);
    try (var without = new TestServer(store)) {
      var refused = assertThrows(StatusRuntimeException.class, () -> without.commit(aSwitch("s1")));
      assertEquals(Code.UNAVAILABLE, refused.getStatus().getCode());
      assertTrue(refused.getStatus().getDescription().contains("request_id"), refused.toString());
    }
  }

  @Test
  void manyLongErrorsFitIntoTheTrailers() {
    var operations = new ArrayList<Operation>();
    for (int i = 0; i < 200; i++) {
      operations.add(aPort("p" + i, "語".repeat(5_000) + i));
    }
    var refused = refused(Code.INVALID_ARGUMENT, Edit.transaction(operations));
    var violations = violations(refused);
    assertTrue(violations.size() >= 5, "told " + violations.size());
    assertTrue(
        refused.getStatus().getDescription().contains("only " + violations.size() + " of them"),
        refused.toString());
  }
}
