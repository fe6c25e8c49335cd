package io.heddle.it.follower;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.model.Eventually.stays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.follower.RunningOvn.Version;
import io.heddle.model.FreePort;
import io.heddle.model.migration.HostController;
import io.heddle.model.problem.Impact;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.migration.MigrationControl;
import io.heddle.northbound.migration.MigrationException;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.TestCluster;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.MacBinding;
import io.heddle.v1.Origin;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code heddlectl migrate start}, {@code status}, {@code finish} and {@code cancel}. */
class FollowOvnIT extends FollowerTestBase {
  @ParameterizedTest
  @EnumSource
  void importsAndFollowsRowsKeysAndAddresses(Version version) throws Exception {
    begin(version);
    var started = heddle.succeed("migrate", "start", ovn.northbound(), ovn.southbound());

    assertEquals(ovn.rows(ovn.northbound()), ovn.rows(heddle.northbound));
    assertEquals(ovn.keys(ovn.southbound()), ovn.keys(heddle.southbound));
    assertTrue(
        started.matches("(?s).*State: +following\n.*hv1 +ovn +1 +192.0.2.1\nhv2 +ovn +1 .*"),
        started);
    var gateway = heddle.row(LogicalRouterPort.class, "name", "lr0-pub").orElseThrow();
    assertEquals(
        ovn.run("sb get Port_Binding cr-lr0-pub tunnel_key"),
        gateway.as(LogicalRouterPort.class).getOptionsOrThrow("redirect-tnl-key"));

    ovn.run(
        """
        nb $(for n in $(seq 40); do echo "-- lsp-add sw0 p$n -- lsp-set-addresses p$n dynamic"; done)
        nb lsp-del p7 -- lsp-del vm2 -- lsp-add sw0 late -- lsp-set-addresses late dynamic
        nb lsp-add sw0 child vm1 0 -- ls-add sw1 -- lsp-add sw1 other -- acl-del all
        nb create Address_Set name=many addresses=$(seq -s, -f 10.1.0.%g 30)
        nb remove Address_Set many addresses 10.1.0.9 -- add Address_Set many addresses 10.2.0.1
        nb set Logical_Switch sw0 external_ids:a=1 external_ids:b=2
        nb set Logical_Switch sw0 external_ids:a=3 -- remove Logical_Switch sw0 external_ids b
        nb --id=@p get Logical_Switch_Port p3 -- remove Logical_Switch sw0 ports @p -- add Logical_Switch sw1 ports @p
        """);
    assertFollows();
    assertEquals(List.of(), heddle.claims("vm2"));
  }

  @Test
  void rowsWaitForTheKeysAndAddressesOfNorthd() throws Exception {
    begin(Version.INSTALLED);
    heddle.start(ovn);
    ovn.run("ovs-appctl -t $PWD/northd.ctl pause");
    ovn.run(
        "nbctl --db=" + ovn.northbound() + " lsp-add sw0 early -- lsp-set-addresses early dynamic");
    var uuid = heddle.uuid(LogicalSwitchPort.class, "early");

    var early = heddle.store.snapshot().get(LogicalSwitchPort.class, uuid).orElseThrow();
    assertFalse(early.hasDynamicAddresses());
    assertTrue(early.getTunnelKey() > 10_000, "OVN may give this key to another port");

    // OVN gives that key to another port, and has none for this one.
    ovn.run("sb set Port_Binding vm1 tunnel_key=" + early.getTunnelKey());
    becomes("" + early.getTunnelKey(), () -> ovn.keys(heddle.southbound).get("vm1"));
    ovn.run("ovs-appctl -t $PWD/northd.ctl resume; nb sync");
    assertFollows();
  }

  @Test
  void continuesAfterRestartsOfBothSides() throws Exception {
    begin(Version.INSTALLED);
    heddle.start(ovn);
    var learned = MacBinding.newBuilder().setLogicalPort("lr0-pub").setIp("198.51.100.9");
    heddle.observe(Edit.put(learned.setMac("02:00:00:00:00:01").build()));
    becomes("02:00:00:00:00:01", () -> ovn.run("sb --bare --columns=mac list MAC_Binding"));
    closeHeddle();
    ovn.run("sb --all destroy MAC_Binding");
    ovn.run(
        "nb lsp-del vm1 -- lsp-add sw0 vm3 -- lsp-set-addresses vm3 dynamic; sb lsp-bind vm3 hv2 -- chassis-del hv1");
    openHeddle();
    assertFollows();
    becomes(List.of("hv2"), () -> heddle.claims("vm3"));
    becomes(Map.of(), () -> heddle.store.snapshot().rows(MacBinding.class));
    assertFalse(heddle.succeed("migrate", "status").contains("hv1"));

    ovn.stop("nb");
    ovn.stop("sb");
    eventually(
        "the fault shows",
        () -> heddle.succeed("migrate", "status").contains("Fault:       " + ovn.northbound()));
    assertEquals(Impact.OUTAGE, heddle.problems.list().get(0).impact());
    ovn.startDatabases();
    ovn.run("nb ls-add after");
    assertFollows();
    eventually(
        "the fault ends",
        () -> !heddle.succeed("migrate", "status", "--json").contains("fault\":\"tcp"));
    becomes(List.of(), heddle.problems::list);
  }

  @Test
  void theNextLeaderContinues() throws Exception {
    ovn = new RunningOvn(Version.INSTALLED, folder);
    ovn.run(RunningOvn.NETWORK);
    var members = new TreeMap<String, FollowingController>();
    try (var cluster = new TestCluster(folder.resolve("cluster"))) {
      cluster.open("m1", "m2", "m3");
      try {
        for (var name : cluster.stores.keySet()) {
          members.put(name, new FollowingController(cluster.store(name)));
        }
        var leader = cluster.await("m1", view -> view.leader().isPresent()).leader().orElseThrow();
        var other = members.get(leader.equals("m1") ? "m2" : "m1");
        other.start(ovn);
        members.remove(leader).close();
        cluster.close(leader);
        ovn.run("nb lsp-del vm1 -- ls-add after");

        other.uuid(LogicalSwitch.class, "after");
        becomes(ovn.rows(ovn.northbound()), () -> ovn.rows(other.northbound));
      } finally {
        for (var member : members.values()) {
          member.close();
        }
      }
    }
  }

  @Test
  void followsAnotherMemberOfOvnsClusterByTls() throws Exception {
    begin(Version.INSTALLED);
    heddle.succeed("certificates", ovn.file("pki"), "--controller", "ovn", "--client", "heddle");
    var raft = IntStream.range(0, 3).mapToObj(i -> "tcp:127.0.0.1:" + FreePort.next()).toList();
    var ports = IntStream.range(0, 3).mapToObj(i -> FreePort.next()).toList();
    ovn.run(
        "ovsdb-client backup %s >copy.db; ovsdb-tool create-cluster c0.db copy.db %s"
            .formatted(ovn.northbound(), raft.get(0)));
    for (int i = 0; i < 3; i++) {
      if (i > 0) {
        ovn.run(
            "ovsdb-tool join-cluster c%d.db OVN_Northbound %s %s"
                .formatted(i, raft.get(i), raft.get(0)));
      }
      ovn.start(
          "c" + i,
          "ovsdb-server c%d.db --remote=punix:%s --remote=pssl:%d:127.0.0.1 -p pki/ovn-key.pem -c pki/ovn.pem -C pki/ca.pem"
              .formatted(i, ovn.file("c" + i + ".sock"), ports.get(i)));
      ovn.await("unix:" + ovn.file("c" + i + ".sock"), "OVN_Northbound");
    }
    var members =
        "ssl:127.0.0.1:%d,ssl:127.0.0.1:%d,ssl:127.0.0.1:%d"
            .formatted(ports.get(2), ports.get(1), ports.get(0));
    heddle.assertRefuses(
        "TLS needs --ovn-certificate", "migrate", "start", members, ovn.southbound());
    heddle.succeed(
        "migrate",
        "start",
        members,
        ovn.southbound(),
        "--ovn-certificate",
        ovn.file("pki/heddle.pem"),
        "--ovn-key",
        ovn.file("pki/heddle-key.pem"),
        "--ovn-ca",
        ovn.file("pki/ca.pem"));

    ovn.stop("c2");
    var survivor = "unix:" + ovn.file("c0.sock");
    ovn.run("nbctl --no-leader-only --db=" + survivor + " ls-add after");
    becomes(ovn.rows(survivor), () -> ovn.rows(heddle.northbound));
  }

  @Test
  void refusesWhatCannotMove() throws Exception {
    begin(Version.INSTALLED);
    var start = new String[] {"migrate", "start", ovn.northbound(), ovn.southbound()};
    ovn.run("nb set NB_Global . ipsec=true");
    heddle.assertRefuses("cannot move while IPsec is on", start);
    ovn.run("nb set NB_Global . ipsec=false; sb chassis-add hv3 vxlan 192.0.2.3");
    heddle.assertRefuses("Chassis hv3: it has only vxlan tunnels", start);
    ovn.run("sb chassis-del hv3 -- set-connection read-only punix:$PWD/ro.sock");
    var readOnly = "unix:" + ovn.file("ro.sock");
    ovn.await(readOnly, "OVN_Southbound");
    heddle.assertRefuses(
        "must write to OVN's southbound database", "migrate", "start", ovn.northbound(), readOnly);
    heddle.assertRefuses(
        "it has no OVN_Northbound", "migrate", "start", ovn.southbound(), ovn.northbound());
    heddle.assertRefuses(
        "is not tcp:HOST:PORT", "migrate", "start", "ovnnb_db.db", ovn.southbound());
    heddle.assertRefuses(
        "ovn-northd has never run", "migrate", "start", heddle.northbound, heddle.southbound);
    ovn.run("nbctl --db=" + heddle.northbound + " ls-add own");
    heddle.assertRefuses("already has rows of the kind LogicalSwitch", start);
    assertEquals("There is no migration.\n", heddle.succeed("migrate", "status"));
    heddle.assertRefuses("there is no migration", "migrate", "finish");

    heddle.succeed("delete", "LogicalSwitch", "own");
    heddle.start(ovn);
    ovn.run("sb chassis-add hv3 vxlan 192.0.2.3");
    eventually("the fault shows", () -> heddle.succeed("migrate", "status").contains("only vxlan"));
  }

  @Test
  void clientsWriteToOvnUntilTheEnd() throws Exception {
    begin(Version.INSTALLED);
    heddle.start(ovn);
    var refusal = "Heddle follows OVN; write to OVN";
    heddle.assertRefuses(refusal, "delete", "LogicalSwitch", "sw0");
    var written = ovn.run("nbctl --db=" + heddle.northbound + " ls-add own 2>&1 || true");
    assertTrue(written.contains(refusal), written);

    heddle.assign("hv1", HostController.HEDDLE);
    heddle.assertRefuses("not all hosts have moved: hv2", "migrate", "finish");
    heddle.assertRefuses("not all hosts are with OVN: hv1", "migrate", "cancel");
    heddle.assign("hv2", HostController.HEDDLE);
    ovn.stop("sb");
    heddle.assertRefuses("cannot take OVN's last changes", "migrate", "finish");
    ovn.stop("nb");
    ovn.startDatabases();
    ovn.run("nb ls-add last");
    heddle.uuid(LogicalSwitch.class, "last");
    heddle.succeed("migrate", "finish");

    assertEquals(ovn.rows(ovn.northbound()), ovn.rows(heddle.northbound));
    assertEquals(
        Map.of(),
        heddle
            .row(Chassis.class, "name", "hv1")
            .orElseThrow()
            .as(Chassis.class)
            .getExternalIdsMap());
    heddle.progress.compiled(heddle.store.snapshot().revision());
    becomes(
        "{}",
        () ->
            ovn.run(
                "nbctl --db=" + heddle.northbound + " get Logical_Router_Port lr0-pub options"));
    ovn.run(
        "nb ls-add ignored; nbctl --db="
            + heddle.northbound
            + " lsp-add sw0 own -- lsp-set-addresses own dynamic");
    assertTrue(heddle.succeed("get", "LogicalSwitchPort", "own").contains("10.0.0.2"));
    stays(
        "Heddle ignores OVN",
        Duration.ofSeconds(1),
        () -> heddle.row(LogicalSwitch.class, "name", "ignored").isEmpty());
  }

  @Test
  void cancelDeletesTheCopyAndForceGivesUpHosts() throws Exception {
    begin(Version.INSTALLED);
    var rows = ovn.rows(ovn.northbound());
    heddle.start(ovn);
    heddle.succeed("migrate", "cancel");
    assertEquals(1, ovn.rows(heddle.northbound).size(), "only NB_Global is left");
    assertEquals(Map.of(), heddle.store.snapshot().rows(Chassis.class));
    assertEquals(rows, ovn.rows(ovn.northbound()));

    heddle.start(ovn);
    heddle.assign("hv1", HostController.HEDDLE);
    heddle.start(ovn);
    ovn.stop("nb");
    heddle.succeed("migrate", "finish", "--force");
    assertEquals(rows, ovn.rows(heddle.northbound));
    assertEquals(
        List.of("hv1"),
        heddle.store.snapshot().rows(Chassis.class).values().stream().map(Row::name).toList());
  }

  @Test
  void anInterruptedCancelIsCompletedWithoutOvn() throws Exception {
    begin(Version.INSTALLED);
    // It takes three commits: the request, the deletion of OVN's rows, and that of the facts.
    for (int commits = 1; commits <= 2; commits++) {
      heddle.start(ovn);
      closeHeddle();
      ovn.stop("nb");
      ovn.stop("sb");
      try (var store = RaftStore.open(StoreSettings.alone(folder.resolve("store")))) {
        var control =
            new MigrationControl(
                failingAfter(commits, store),
                heddle.progress::whenInstalled,
                Origin.getDefaultInstance());
        assertThrows(IOException.class, control::cancel);
        assertEquals("cancelling", control.status().getState());
        assertThrows(MigrationException.class, () -> control.finish(true));
      }
      openHeddle();
      becomes("There is no migration.\n", () -> heddle.succeed("migrate", "status"));
      assertEquals(1, ovn.rows(heddle.northbound).size(), "only NB_Global is left");
      assertEquals(Map.of(), heddle.store.snapshot().rows(Chassis.class));
      ovn.startDatabases();
    }
  }

  /** A store that its member loses after some commits. */
  private static Store failingAfter(int commits, Store store) {
    var left = new AtomicInteger(commits);
    return new Store() {
      @Override
      public CompletableFuture<Outcome> commit(Transaction transaction) {
        return left.getAndDecrement() > 0
            ? store.commit(transaction)
            : CompletableFuture.failedFuture(UnavailableException.untouched("no majority"));
      }

      @Override
      public Snapshot snapshot() {
        return store.snapshot();
      }

      @Override
      public Subscription subscribe(Listener listener) {
        return store.subscribe(listener);
      }

      @Override
      public void close() {}
    };
  }
}
