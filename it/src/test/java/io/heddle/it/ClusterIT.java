package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.it.LabMember.Ports;
import io.heddle.model.FreePort;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.MemberStatus;
import io.heddle.v1.api.RowChange;
import io.heddle.v1.api.WatchEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three controllers in three processes. */
@Timeout(600)
class ClusterIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Half the time for which the library's own client waits for the last leader. */
  private static final Duration SILENCE = Duration.ofSeconds(5);

  @TempDir Path folder;

  private final TreeMap<String, ControllerProcess> members = new TreeMap<>();
  private final TreeMap<String, MemberClient> clients = new TreeMap<>();

  @BeforeEach
  void start() throws IOException {
    var names = List.of("m1", "m2", "m3");
    var list = names.stream().map(name -> name + "=" + FreePort.next()).toList();
    for (var name : names) {
      var process = member(folder(name), name, list);
      members.put(name, process);
      clients.put(name, new MemberClient(process.ports().grpc()));
      process.launch();
    }
    members.values().forEach(ControllerProcess::awaitReady);
    await("m1", ClusterIT::allLive);
  }

  private static ControllerProcess member(Path folder, String name, List<String> list) {
    var arguments = Stream.concat(Stream.of(name, "127.0.0.1"), list.stream()).toList();
    return ControllerProcess.member(folder, Ports.free(), arguments);
  }

  private Path folder(String name) throws IOException {
    return Files.createDirectories(folder.resolve(name));
  }

  @AfterEach
  void stop() {
    clients.values().forEach(MemberClient::close);
    members.values().forEach(ControllerProcess::close);
  }

  private void start(String member) {
    members.get(member).launch();
    members.get(member).awaitReady();
  }

  private GetMembersResponse await(String member, Predicate<GetMembersResponse> expected) {
    Northbound.await(
        member + " to see what is expected",
        PATIENCE,
        () -> expected.test(clients.get(member).members()));
    return clients.get(member).members();
  }

  private static long live(GetMembersResponse seen) {
    return seen.getMembersList().stream().filter(m -> m.getLive() && m.getVotes()).count();
  }

  private static boolean allLive(GetMembersResponse seen) {
    return live(seen) == 3 && !leader(seen).isEmpty();
  }

  private static String leader(GetMembersResponse seen) {
    return seen.getMembersList().stream()
        .filter(MemberStatus::getLeads)
        .map(MemberStatus::getName)
        .findFirst()
        .orElse("");
  }

  private static String name(RowChange change) {
    try {
      return change.getAfter().getRow().unpack(LogicalSwitch.class).getName();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * Waits until all members have the same revision and switches. Changes of the chassis' owners may
   * still raise the revision.
   */
  private void assertSameRows() {
    Northbound.await(
        "all members to have the same", Duration.ofSeconds(120), () -> contents().size() == 1);
  }

  private Set<String> contents() {
    return clients.values().stream()
        .map(MemberClient::snapshot)
        .map(s -> s.revision() + " " + s.rows(LogicalSwitch.class))
        .collect(Collectors.toSet());
  }

  private void wipe(String member) throws IOException {
    try (var files = Files.walk(folder.resolve(member).resolve("data"))) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @Test
  void membersFailAndReturn() throws Exception {
    eachMemberListsTheProblemsOfTheCluster();
    aLeaderThatIsKilledIsSucceededAndAWatchGoesOnElsewhere();
    aLeaderThatFallsSilentIsSucceededToo();
    assertSameRows();
    aBackupIsRestoredOnAllMembersAsOneCommit();
    allThatAreKilledComeBack();
    aMemberWithTheDataOfAnotherClusterIsRefused();
    aMemberWithoutAMajorityRefuses();
  }

  /** Only the leader finds routers with an invalid pool. */
  private void eachMemberListsTheProblemsOfTheCluster() {
    var router = LogicalRouter.newBuilder().setName("r").putOptions("subnet_pool", "many").build();
    clients.get("m1").tryCommit(Edit.transaction(Edit.put(router)));
    clients.forEach(
        (name, client) ->
            Northbound.await(
                name + " to list the problem",
                PATIENCE,
                () ->
                    client.problems().stream()
                        .anyMatch(problem -> problem.getMessage().contains("subnet_pool"))));
  }

  private void aLeaderThatIsKilledIsSucceededAndAWatchGoesOnElsewhere() {
    var leader = leader(clients.get("m1").members());
    var others = members.keySet().stream().filter(m -> !m.equals(leader)).toList();
    clients.get(leader).commit("s1");
    // Each member shows the rows that another has acknowledged.
    clients.values().forEach(c -> c.get("s1", false));
    long told = clients.get(leader).watch(0).next().getRevision();
    long committed = clients.get(others.get(0)).commit("s2");

    members.get(leader).kill();
    long killed = System.nanoTime();
    assertTrue(clients.get(others.get(0)).commit("s3") > committed);
    System.out.printf(
        "committed %d ms after the leader was killed%n",
        Duration.ofNanos(System.nanoTime() - killed).toMillis());
    clients.get(others.get(1)).get("s3", false);

    var resumed = clients.get(others.get(1)).watch(told);
    var names = new ArrayList<String>();
    while (names.size() < 2) {
      var event = resumed.next();
      assertEquals(WatchEvent.Type.CHANGES, event.getType(), "it needs no snapshot");
      event.getChangesList().forEach(change -> names.add(name(change)));
    }
    assertEquals(List.of("s2", "s3"), names);

    start(leader);
    clients.get(leader).get("s3", false);
    await(leader, ClusterIT::allLive);
  }

  /**
   * A frozen leader keeps its connections but answers nothing. When it is back, it deposes no
   * leader.
   */
  private void aLeaderThatFallsSilentIsSucceededToo() {
    var silent = leader(clients.get("m1").members());
    var others = members.keySet().stream().filter(m -> !m.equals(silent)).toList();
    members.get(silent).freeze();
    long began = System.nanoTime();
    others.forEach(other -> clients.get(other).commit("through " + other));
    var waited = Duration.ofNanos(System.nanoTime() - began);
    System.out.printf(
        "committed through both others %d ms after the leader fell silent%n", waited.toMillis());
    assertTrue(waited.compareTo(SILENCE) < 0, "they wait for the silent one: " + waited);
    long term = clients.get(others.get(0)).members().getTerm();
    members.get(silent).thaw();
    clients.get(silent).commit("through " + silent);
    await(silent, ClusterIT::allLive);
    long after = clients.get(silent).members().getTerm();
    // A busy machine may cause one election, but terms must not keep rising while a member is away.
    assertTrue(after <= term + 1, after + " after " + term);
  }

  private void aBackupIsRestoredOnAllMembersAsOneCommit() throws Exception {
    clients.get("m1").commit("kept");
    var backup = clients.get("m2").backup();
    clients.get("m2").commit("lost");
    long revision = clients.get("m3").restore(backup).get();
    for (var client : clients.values()) {
      client.get("kept", false);
      var refused = assertThrows(StatusRuntimeException.class, () -> client.get("lost", false));
      assertEquals(Code.NOT_FOUND, refused.getStatus().getCode());
      assertTrue(client.snapshot().revision() >= revision);
    }
    var cut = Arrays.copyOf(backup, backup.length - 1);
    var why =
        assertInstanceOf(
            StatusRuntimeException.class,
            assertThrows(ExecutionException.class, () -> clients.get("m1").restore(cut).get())
                .getCause());
    assertEquals(Code.INVALID_ARGUMENT, why.getStatus().getCode());
  }

  private void allThatAreKilledComeBack() {
    members.values().forEach(ControllerProcess::kill);
    members.values().forEach(ControllerProcess::launch);
    members.values().forEach(ControllerProcess::awaitReady);
    clients.get("m3").get("kept", false);
    clients.get("m1").commit("s4");
    assertSameRows();
  }

  private void aMemberWithTheDataOfAnotherClusterIsRefused() throws Exception {
    try (var stranger = member(folder("elsewhere"), "m3", List.of("m3=" + FreePort.next()))) {
      stranger.start();
    }
    members.get("m3").kill();
    wipe("m3");
    Files.move(folder.resolve("elsewhere/data"), folder.resolve("m3/data"));
    members.get("m3").launch();
    members.get("m3").awaitEnd();
    var output = members.get("m3").output();
    assertTrue(output.contains("cannot join the cluster: its data belongs to cluster"), output);
    clients.get("m1").commit("s5");
  }

  /** At first m3 is not running. */
  private void aMemberWithoutAMajorityRefuses() throws Exception {
    members.get("m2").kill();
    await("m1", seen -> live(seen) == 1);
    var lonely = clients.get("m1");
    var refused =
        assertThrows(
            StatusRuntimeException.class, () -> lonely.tryCommit(MemberClient.aSwitch("s6")));
    assertEquals(Code.UNAVAILABLE, refused.getStatus().getCode());
    var why = refused.getStatus().getDescription();
    assertTrue(why.contains("no majority") && why.contains("the last known leader"), why);
    assertThrows(StatusRuntimeException.class, () -> lonely.get("s5", false));
    assertEquals("s5", lonely.get("s5", true).getName());

    // m3 has lost its disk and fetches everything again.
    wipe("m3");
    start("m2");
    start("m3");
    await("m3", ClusterIT::allLive);
    clients.get("m3").get("s5", false);
    assertSameRows();
  }
}
