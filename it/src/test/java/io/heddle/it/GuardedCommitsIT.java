package io.heddle.it;

import static io.heddle.model.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.heddle.analysis.reach.GuardWatch;
import io.heddle.analysis.reach.UntimedAnalysis;
import io.heddle.model.ManualPages;
import io.heddle.model.Needs;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.LogLevels;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.apply.GuardAdmission;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Outcome.Reason;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.client.Heddlectl;
import io.heddle.northbound.grpc.CommitHistory;
import io.heddle.northbound.grpc.GrpcServer;
import io.heddle.northbound.grpc.GrpcSettings;
import io.heddle.northbound.guard.GuardedStore;
import io.heddle.northbound.ovsdb.OvsdbServer;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.TestCluster;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.Chassis;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardCheck;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.NorthboundGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Guards in a cluster of three members, for clients of the gRPC API and of OVN's database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GuardedCommitsIT {
  private static final String NETWORK =
      """
      - {kind: PortGroup, name: db}
      - {kind: PortGroup, name: web}
      - {kind: LogicalSwitch, name: blue}
      - {kind: LogicalSwitchPort, name: web1, logical_switch: blue, addresses: ["0a:00:00:00:00:01 10.0.0.1"], port_groups: [web]}
      - {kind: LogicalSwitchPort, name: db1, logical_switch: blue, addresses: ["0a:00:00:00:00:02 10.0.0.2"], port_groups: [db]}
      - {kind: Acl, name: closed, port_groups: [db], direction: to-lport, priority: 1000, match: "outport == @db && ip", action: drop}
      - {kind: Guard, name: db-closed, rule: never-reaches, from: "group:web", to: "group:db"}
      """;

  private static final String OPEN =
      "- {kind: Acl, name: open, port_groups: [db], direction: to-lport, priority: 1001, match: tcp.dst == 5432, action: allow}";

  private static final String BROKEN =
      "guard db-closed is broken: group web never reaches group db";
  private static final String TRACE =
      "heddlectl trace web1 --packet 'eth 0a:00:00:00:00:01 > 0a:00:00:00:00:02 ip 10.0.0.1 > 10.0.0.2 tcp 50000 > 5432'";

  private final List<AutoCloseable> parts = new ArrayList<>();
  private final List<GuardedStore> members = new ArrayList<>();
  private final Problems problems = new Problems();
  private Path folder;
  private RaftStore follower;
  private int grpc;
  private int ovsdb;

  private <T extends AutoCloseable> T part(T part) {
    parts.add(0, part);
    return part;
  }

  /** The leader is the first member. The servers are those of the last one. */
  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    folder = temporary;
    var cluster = part(new TestCluster(folder));
    cluster.open("m1", "m2", "m3");
    cluster.await(view -> view.leader().isPresent());
    var analysis = new AccessAnalysis(Optional::empty);
    for (var store :
        cluster.stores.values().stream()
            .sorted(Comparator.comparing(one -> !one.membership().view().leads()))
            .toList()) {
      var analyzer = part(UntimedAnalysis.analyzer());
      analysis = AccessAnalysis.of(analyzer);
      members.add(part(new GuardedStore(store, analysis, store.messenger(), Scheduler.system())));
      part(new GuardWatch(store, analyzer, members.size() == 3 ? problems : new Problems()));
      follower = store;
    }
    var store = members.get(2);
    var history = part(new CommitHistory(store, 100));
    var settings = GrpcSettings.DEFAULT.withPort(0);
    grpc =
        part(new GrpcServer(
                store,
                Optional.of(follower.cluster()),
                new Progress(),
                problems,
                new MatchCheck(text -> Optional.empty()),
                CounterReader.NOTHING,
                ActivityReader.NOTHING,
                ConnectionReader.NOTHING,
                new Reachability(Optional::empty),
                analysis,
                LogLevels.FIXED,
                history,
                List::of,
                settings))
            .port();
    ovsdb =
        part(OvsdbServer.of(store, follower.membership(), new OvsdbServerSettings("127.0.0.1", 0)))
            .address()
            .getPort();
  }

  @AfterAll
  void stop() throws Exception {
    for (var part : parts) {
      part.close();
    }
  }

  @BeforeEach
  void build() throws Exception {
    assertInstanceOf(Outcome.Committed.class, members.get(0).commit(rows(NETWORK)).join());
  }

  @AfterEach
  void clear() {
    var snapshot = follower.fresh().join();
    var deletions =
        Stream.of(Guard.class, LogicalSwitch.class, PortGroup.class, AddressSet.class)
            .flatMap(
                type -> snapshot.rows(type).keySet().stream().map(uuid -> Edit.delete(type, uuid)));
    assertInstanceOf(
        Outcome.Committed.class,
        members.get(0).commit(Edit.transaction(deletions.toList())).join());
  }

  private static Transaction rows(String yaml) throws RowFile.MalformedException {
    return RowFile.read("rows", new ByteArrayInputStream(yaml.getBytes(StandardCharsets.UTF_8)))
        .transaction();
  }

  private List<String> heddlectl(int status, String... words) {
    var out = new StringWriter();
    var arguments = Stream.concat(Stream.of(words), Stream.of("--server", "127.0.0.1:" + grpc));
    assertEquals(
        status,
        Heddlectl.run(
            new PrintWriter(out, true),
            new PrintWriter(out, true),
            arguments.toArray(String[]::new)),
        out::toString);
    return out.toString().lines().toList();
  }

  private List<String> apply(int status, String yaml) throws IOException {
    return heddlectl(
        status, "apply", Files.writeString(folder.resolve("rows.yaml"), yaml).toString());
  }

  private int acls() {
    return follower.fresh().join().rows(Acl.class).size();
  }

  @Test
  void aPrunedGuardStillRefuses() throws Exception {
    var file = Files.writeString(folder.resolve("net.yaml"), NETWORK);
    heddlectl(0, "apply", "--prune", "--owner", "net", file.toString());
    Files.write(file, NETWORK.lines().filter(row -> !row.contains("closed")).toList());
    var refusal = heddlectl(1, "apply", "--prune", "--owner", "net", file.toString());
    assertEquals("heddlectl: Refused: " + BROKEN, refusal.getFirst());
    assertEquals(1, acls());

    heddlectl(0, "delete", "Guard", "db-closed");
    heddlectl(0, "apply", "--prune", "--owner", "net", file.toString());
    assertEquals(0, acls());
  }

  @Test
  void heddlectlIsRefused() throws Exception {
    assertEquals(
        List.of(
            "heddlectl: Refused: " + BROKEN,
            "heddlectl:   web1 reaches db1 on TCP 5432, because ACL open accepts it",
            "heddlectl:   " + TRACE),
        apply(1, OPEN));
    assertEquals(1, acls());
    assertEquals(
        List.of("Guard db-closed holds: group web never reaches group db"), heddlectl(0, "verify"));
    assertTrue(
        apply(1, "- {kind: Guard, name: typo, rule: isolated, from: outside, to: \"group:dbs\"}")
            .get(0)
            .contains("typo is not decided"));
  }

  @Test
  void theManualShowsWhatHappens() throws Exception {
    clear();
    var page = Files.readString(ManualPages.named("how-guards-work.md"));
    Function<String, List<String>> lines =
        start -> page.lines().filter(line -> line.startsWith(start)).toList();
    apply(0, "- {kind: LogicalSwitch, name: blue}\n" + page.split("```(yaml)?\n", -1)[1]);
    assertEquals(lines.apply("heddlectl: "), apply(1, lines.apply("{kind: Acl").get(0)));
    assertEquals(lines.apply("Guard "), heddlectl(0, "verify"));
  }

  @Test
  void ovnNbctlIsRefused() throws Exception {
    var nbctl =
        List.of(
            Needs.program("ovn-nbctl"),
            "--db=tcp:127.0.0.1:" + ovsdb,
            "--no-leader-only",
            "--timeout=60",
            "--type=port-group",
            "acl-add",
            "db",
            "to-lport",
            "1001");
    for (var action : List.of("allow", "drop")) {
      var process =
          new ProcessBuilder(
                  Stream.concat(nbctl.stream(), Stream.of("tcp.dst == 5432", action)).toList())
              .redirectErrorStream(true)
              .start();
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      boolean refused = action.equals("allow");
      assertEquals(refused ? 1 : 0, process.waitFor(), output);
      for (var part :
          List.of(
              "constraint violation",
              BROKEN,
              "ACL to-lport 1001 (tcp.dst == 5432) allow accepts it",
              TRACE)) {
        assertEquals(refused, output.contains(part), output);
      }
      assertEquals(refused ? 1 : 2, acls());
    }
  }

  @Test
  void aWarningLetsTheCommitPassAndBecomesAProblem() throws Exception {
    apply(
        0,
        "- {kind: Guard, name: db-closed, rule: never-reaches, from: \"group:web\", to: \"group:db\", action: warn}");
    var lines = apply(0, OPEN);
    assertTrue(
        lines.stream()
            .anyMatch(line -> line.startsWith("warning: " + BROKEN) && line.endsWith(TRACE)),
        lines::toString);
    assertEquals(
        "Guard db-closed is broken: group web never reaches group db",
        heddlectl(1, "verify").get(0));
    assertTrue(heddlectl(1, "verify", "--json").get(0).contains("\"verdict\":\"BROKEN\""));
    eventually("a problem", () -> problems.list().stream().anyMatch(Problem::security));
    heddlectl(0, "delete", "Guard", "db-closed");
    eventually("no problem", () -> problems.list().isEmpty());
  }

  @Test
  void theStateMachineRefusesWhatWasNotCheckedInThePresentState() throws Exception {
    var before = follower.fresh().join();
    var open = rows(OPEN);
    Function<Transaction, Reason> refusal =
        transaction ->
            assertInstanceOf(Outcome.Refused.class, follower.commit(transaction).join()).reason();
    assertEquals(Reason.STALE, refusal.apply(open));
    var checked = open.toBuilder().setChecked(GuardAdmission.checkedIn(before, open)).build();
    members.get(1).commit(rows("- {kind: LogicalSwitch, name: red}")).join();
    assertEquals(Reason.STALE, refusal.apply(checked));
    var current =
        open.toBuilder()
            .setChecked(GuardAdmission.checkedIn(follower.fresh().join(), open))
            .build();
    follower
        .commit(Edit.observation(Edit.put(Chassis.newBuilder().setName("a fact").build())))
        .join();
    assertInstanceOf(Outcome.Committed.class, follower.commit(current).join());
    var channel = ManagedChannelBuilder.forAddress("127.0.0.1", grpc).usePlaintext().build();
    try {
      var client = NorthboundGrpc.newBlockingStub(channel);
      var exempt = open.toBuilder().setChecked(GuardCheck.newBuilder().setExempt(true)).build();
      assertTrue(
          assertThrows(StatusRuntimeException.class, () -> client.commit(exempt))
              .getMessage()
              .contains("only Heddle itself"));
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aRestoreBringsItsGuardsToAllMembers() throws Exception {
    var guarded = folder.resolve("guarded").toString();
    heddlectl(0, "backup", guarded);
    var open = rows(OPEN);
    heddlectl(0, "delete", "Guard", "db-closed");
    apply(0, OPEN);
    var unguarded = folder.resolve("unguarded").toString();
    heddlectl(0, "backup", unguarded);
    var checked =
        open.toBuilder()
            .setChecked(GuardAdmission.checkedIn(follower.fresh().join(), open))
            .build();

    heddlectl(0, "restore", guarded);
    assertEquals(1, acls());
    assertEquals(
        Reason.STALE,
        assertInstanceOf(Outcome.Refused.class, follower.commit(checked).join()).reason());
    for (var member : members) {
      assertEquals(
          Reason.GUARD,
          assertInstanceOf(Outcome.Refused.class, member.commit(open).join()).reason());
    }
    heddlectl(0, "verify");

    // No guard keeps an administrator from restoring a backup.
    heddlectl(0, "restore", unguarded);
    assertEquals(2, acls());
    assertTrue(follower.fresh().join().rows(Guard.class).isEmpty());
  }

  @Test
  void guardsCanBeDeletedWithoutTheAnalysis() throws Exception {
    try (var store =
        new GuardedStore(
            follower,
            new AccessAnalysis(Optional::empty),
            MemberMessenger.NONE,
            Scheduler.system())) {
      members
          .get(0)
          .commit(
              rows("- {kind: Guard, name: other, rule: isolated, from: outside, to: \"group:db\"}"))
          .join();
      follower.fresh().join();
      var deletion = Edit.transaction(Edit.delete(Guard.class, "db-closed"));
      assertInstanceOf(Outcome.Committed.class, store.commit(deletion).join());
    }
  }

  /** Each of two ACLs alone keeps the guard. Two members delete one each at the same time. */
  @Test
  void twoHarmlessCommitsAtDifferentMembersCannotBreakAGuardTogether() throws Exception {
    var drop =
        "- {kind: Acl, port_groups: [db], direction: to-lport, priority: 900, match: \"outport == @db && ip\", action: drop}";
    for (int round = 0; round < 15; round++) {
      members.get(0).commit(rows(drop)).join();
      var both = List.copyOf(follower.fresh().join().rows(Acl.class).keySet());
      var one =
          members.get(round % 3).commit(Edit.transaction(Edit.delete(Acl.class, both.get(0))));
      var other =
          members
              .get((round + 1) % 3)
              .commit(Edit.transaction(Edit.delete(Acl.class, both.get(1))));
      var refused =
          Stream.of(one.join(), other.join())
              .filter(Outcome.Refused.class::isInstance)
              .map(outcome -> ((Outcome.Refused) outcome).reason());
      assertEquals(List.of(Reason.GUARD), refused.toList());
      assertEquals(1, acls());
    }
  }

  @Test
  void aBusyLeaderDoesNotStarveAFollower() throws Exception {
    var stream = new ArrayDeque<CompletableFuture<Outcome>>();
    int sets = 0;
    while (sets < 10) {
      stream.add(addSet(sets++));
    }
    // The stream lasts until this commit succeeds, or has lost too often.
    var outcome = members.get(2).commit(rows("- {kind: LogicalSwitch, name: red}"));
    while (!stream.isEmpty()) {
      assertInstanceOf(Outcome.Committed.class, stream.remove().join());
      if (!outcome.isDone()) {
        stream.add(addSet(sets++));
      }
    }
    assertInstanceOf(Outcome.Committed.class, outcome.join());
  }

  private CompletableFuture<Outcome> addSet(int number) {
    var set = AddressSet.newBuilder().setName("s" + number).build();
    return members.get(0).commit(Edit.transaction(Edit.put(set)));
  }

  @Test
  void theGuardedStoreForwardsEachMethod() throws Exception {
    for (var method : Store.class.getDeclaredMethods()) {
      if (Modifier.isPublic(method.getModifiers()) && !method.getName().equals("valid")) {
        assertEquals(
            GuardedStore.class,
            GuardedStore.class
                .getMethod(method.getName(), method.getParameterTypes())
                .getDeclaringClass(),
            method::toString);
      }
    }
  }
}
