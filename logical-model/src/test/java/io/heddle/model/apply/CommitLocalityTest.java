package io.heddle.model.apply;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Depth;
import io.heddle.model.FirstRows;
import io.heddle.model.Rollbacks;
import io.heddle.model.Work;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import io.heddle.v1.PortGroup;
import io.heddle.v1.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/**
 * The work for a commit does not grow with the port groups of a port, its switch, or the ACLs in
 * the store. {@code -Dlocality.ports} sets the size of the large network.
 */
class CommitLocalityTest {
  private static final List<String> GROUPS = List.of("all", "namespace", "policy");
  private static final int LARGE =
      Integer.getInteger("locality.ports", Depth.choose(3_000, 10_000));

  /** All ports are in all groups, and there are three ACLs for every four ports. */
  private static final class Cluster {
    final Work work = new Work();
    private Snapshot snapshot = FirstRows.NEW_STORE;

    Cluster(int ports) {
      var rows = new ArrayList<Operation>();
      rows.add(Edit.put(Chassis.newBuilder().setName("hv").build()));
      GROUPS.forEach(name -> rows.add(Edit.put(PortGroup.newBuilder().setName(name).build())));
      for (int i = 0; i < ports; i++) {
        int network = i / 10_000;
        if (i % 10_000 == 0) {
          var subnet = "10.%d.0.0/16".formatted(network);
          rows.add(
              Edit.put(
                  LogicalSwitch.newBuilder()
                      .setName("s" + network)
                      .putOtherConfig("subnet", subnet)
                      .build()));
        }
        rows.add(port("old" + i, network, "dynamic"));
        if (i % 4 > 0) {
          rows.add(acl(i));
        }
        if (rows.size() >= 2_000 || i == ports - 1) {
          commit(rows);
          rows.clear();
        }
      }
    }

    /** Returns the work of the leader and of one follower. */
    long commit(List<Operation> operations) {
      return commit(Edit.observation(operations));
    }

    long commit(Transaction transaction) {
      var before = snapshot;
      var applied = work.of(() -> StateMachine.apply(before, transaction));
      assertInstanceOf(Outcome.Committed.class, applied.outcome());
      work.run(
          () ->
              StateDeltas.of(before, transaction, applied)
                  .ifPresent(
                      delta ->
                          assertTrue(
                              assertDoesNotThrow(() -> StateDeltas.apply(before, delta))
                                  .isPresent())));
      snapshot = applied.snapshot();
      return work.take();
    }
  }

  private static Operation port(String name, int network, String addresses) {
    var port = LogicalSwitchPort.newBuilder().setName(name).setLogicalSwitch("s" + network);
    return Edit.put(port.addAddresses(addresses).addAllPortGroups(GROUPS).build());
  }

  private static Operation acl(int number) {
    var acl =
        Acl.newBuilder()
            .addPortGroups("policy")
            .setDirection("to-lport")
            .setAction("allow-related");
    return Edit.put(
        new UUID(1, number),
        acl.setMatch("outport==@policy && ip4.src==$all_ip4 && ct_mark==" + number).build());
  }

  /** Unlike observations, the commits of clients enter the history. */
  @Test
  void historyAndRollbackAreLocal() {
    var small = new Cluster(200);
    var large = new Cluster(LARGE);
    for (int i = 0; i < Depth.choose(1_000, 2_000); i++) {
      large.commit(Edit.transaction(Edit.put(PortGroup.newBuilder().setName("g" + i).build())));
    }
    IntFunction<Transaction> add = n -> Edit.transaction(port("new" + n, 0, "dynamic"));
    Work.assertLocal(
        "a port of a client", n -> small.commit(add.apply(n)), n -> large.commit(add.apply(n)));
    Work.assertLocal("a rollback", n -> undoDeletion(small, n), n -> undoDeletion(large, n));
  }

  private static long undoDeletion(Cluster cluster, int number) {
    cluster.commit(Edit.transaction(Edit.delete(LogicalSwitchPort.class, "old" + number)));
    return cluster.commit(Rollbacks.of(cluster.snapshot.revision()));
  }

  @Test
  void portsAndAclsAreLocal() {
    var small = new Cluster(200);
    var large = new Cluster(LARGE);
    var changes = new LinkedHashMap<String, IntFunction<Operation>>();
    changes.put(
        "a port with addresses",
        n -> port("fixed" + n, 0, "0a:58:00:00:00:0%d 10.0.200.%d".formatted(n, n)));
    changes.put("a port with dynamic addresses", n -> port("new" + n, 0, "dynamic"));
    changes.put(
        "a binding",
        n ->
            Edit.put(
                PortBinding.newBuilder()
                    .setChassis("hv")
                    .setLogicalPort("new" + n)
                    .setInterface("tap" + n)
                    .setOfport(n)
                    .build()));
    changes.put("a deleted port", n -> Edit.delete(LogicalSwitchPort.class, "old" + n));
    changes.put("an ACL", n -> acl(1_000_000 + n));
    changes.put("a deleted ACL", n -> Edit.delete(Acl.class, new UUID(1, 1_000_000 + n)));
    changes.put(
        "a changed group",
        n ->
            Edit.put(PortGroup.newBuilder().setName("policy").putExternalIds("n", "" + n).build()));
    changes.put("a new group", n -> Edit.put(PortGroup.newBuilder().setName("group" + n).build()));
    changes.put("a deleted group", n -> Edit.delete(PortGroup.class, "group" + n));
    assertAll(
        changes.entrySet().stream()
            .map(
                change ->
                    () ->
                        Work.assertLocal(
                            change.getKey(),
                            n -> small.commit(List.of(change.getValue().apply(n))),
                            n -> large.commit(List.of(change.getValue().apply(n))))));
  }
}
