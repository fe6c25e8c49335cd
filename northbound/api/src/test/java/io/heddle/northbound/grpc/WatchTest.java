package io.heddle.northbound.grpc;

import static io.heddle.northbound.grpc.TestServer.aPort;
import static io.heddle.northbound.grpc.TestServer.aSwitch;
import static io.heddle.northbound.grpc.TestServer.eventually;
import static io.heddle.northbound.grpc.TestServer.info;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Context;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.northbound.raft.PatientSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.api.RowChange;
import io.heddle.v1.api.RowMessage;
import io.heddle.v1.api.WatchEvent;
import io.heddle.v1.api.WatchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches over a real socket. */
class WatchTest {
  private final Context.CancellableContext context = Context.current().withCancellation();
  private TestServer served;

  @BeforeEach
  void serve() throws CannotListenException {
    served = new TestServer();
  }

  @AfterEach
  void close() {
    context.cancel(null);
    served.close();
  }

  private Iterator<WatchEvent> watch(long from, String... kinds) {
    return watch(served, from, kinds);
  }

  private Iterator<WatchEvent> watch(TestServer at, long from, String... kinds) {
    var request =
        WatchRequest.newBuilder().setFromRevision(from).addAllKinds(List.of(kinds)).build();
    return call(() -> at.api().watch(request));
  }

  private <T> T call(java.util.concurrent.Callable<T> call) {
    try {
      return context.call(call);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** Name of the row before and after; "-" for none. */
  private static String text(RowChange change) {
    return change.getKind()
        + " "
        + (change.hasBefore() ? name(change.getBefore()) : "-")
        + ">"
        + (change.hasAfter() ? name(change.getAfter()) : "-");
  }

  private static String name(RowMessage row) {
    try {
      return row.getRow().is(LogicalSwitch.class)
          ? row.getRow().unpack(LogicalSwitch.class).getName()
          : row.getRow().unpack(LogicalSwitchPort.class).getName();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static List<String> texts(WatchEvent event) {
    return event.getChangesList().stream().map(WatchTest::text).sorted().toList();
  }

  @Test
  void newWatchSendsASnapshotAndThenEachChange() {
    served.commit(aSwitch("s1"), aPort("p1", "s1"));
    var events = watch(0, "LogicalSwitch", "LogicalSwitchPort");
    var snapshot = events.next();
    assertEquals(WatchEvent.Type.SNAPSHOT, snapshot.getType());
    assertEquals(2, snapshot.getRevision());
    assertTrue(snapshot.getComplete());
    assertEquals(List.of("LogicalSwitch ->s1", "LogicalSwitchPort ->p1"), texts(snapshot));

    served.commit(aPort("p1", "s1", "unknown"));
    var changed = events.next();
    assertEquals(WatchEvent.Type.CHANGES, changed.getType());
    assertEquals(3, changed.getRevision());
    assertEquals(List.of("LogicalSwitchPort p1>p1"), texts(changed));
    assertEquals(2, changed.getChanges(0).getBefore().getVersion());
    assertEquals(3, changed.getChanges(0).getAfter().getVersion());

    served.commit(Edit.delete(LogicalSwitch.class, "s1"));
    assertEquals(List.of("LogicalSwitch s1>-", "LogicalSwitchPort p1>-"), texts(events.next()));
  }

  @Test
  void aKindWithoutRowsHasAnEmptySnapshot() {
    var snapshot = watch(0, "LogicalSwitch").next();
    assertEquals(WatchEvent.Type.SNAPSHOT, snapshot.getType());
    assertEquals(1, snapshot.getRevision());
    assertTrue(snapshot.getComplete());
  }

  @Test
  void resumedWatchSendsChangesAfterTheRevision() {
    for (int i = 1; i <= 5; i++) {
      served.commit(aSwitch("s" + i));
    }
    var events = watch(4);
    var first = events.next();
    assertEquals(
        WatchEvent.newBuilder().setRevision(4).setComplete(true).build(),
        first,
        "an empty event says that the watch resumed");
    assertEquals(5, events.next().getRevision());
    assertEquals(List.of("LogicalSwitch ->s5"), texts(events.next()));
  }

  @Test
  void watchResumesAfterARestart(@TempDir Path data) throws Exception {
    try (var store = RaftStore.open(PatientSettings.alone(data));
        var before = new TestServer(store)) {
      for (int i = 1; i <= 3; i++) {
        before.commit(aSwitch("s" + i));
      }
    }
    try (var store = RaftStore.open(PatientSettings.alone(data));
        var after = new TestServer(store)) {
      var events = watch(after, 2);
      assertEquals(WatchEvent.Type.CHANGES, events.next().getType());
      assertEquals(List.of("LogicalSwitch ->s2"), texts(events.next()));
      assertEquals(List.of("LogicalSwitch ->s3"), texts(events.next()));
      after.commit(aSwitch("s4"));
      assertEquals(List.of("LogicalSwitch ->s4"), texts(events.next()));
    }
  }

  @Test
  void watchFromAForgottenRevisionStartsWithASnapshot() throws Exception {
    try (var small = new TestServer(ApiLimits.DEFAULT, 2)) {
      for (int i = 1; i <= 5; i++) {
        small.commit(aSwitch("s" + i));
      }
      assertEquals(WatchEvent.Type.CHANGES, watch(small, 4).next().getType());
      var snapshot = watch(small, 3, "LogicalSwitch").next();
      assertEquals(WatchEvent.Type.SNAPSHOT, snapshot.getType());
      assertEquals(6, snapshot.getRevision());
      assertEquals(5, snapshot.getChangesCount());
    }
  }

  @Test
  void futureRevisionIsOutOfRange() {
    var refused = assertThrows(StatusRuntimeException.class, () -> watch(2).next());
    assertEquals(Code.OUT_OF_RANGE, refused.getStatus().getCode());
    assertEquals("1", info(refused).getMetadataOrThrow("newest"));
    var negative = assertThrows(StatusRuntimeException.class, () -> watch(-1).next());
    assertEquals(Code.OUT_OF_RANGE, negative.getStatus().getCode());
  }

  @Test
  void onlyRequestedKindsAreSent() throws Exception {
    try (var brief = new TestServer(TestLimits.by("silentRevisions", 3), 100)) {
      var events = watch(brief, 0, "LogicalSwitchPort");
      assertTrue(events.next().getComplete());
      for (int i = 1; i <= 4; i++) {
        brief.commit(aSwitch("s" + i));
      }
      brief.commit(aPort("p1", "s1"));
      var silent = events.next();
      assertEquals(4, silent.getRevision(), "a silent watcher learns of revisions now and then");
      assertEquals(0, silent.getChangesCount());
      assertTrue(silent.getComplete());
      assertEquals(List.of("LogicalSwitchPort ->p1"), texts(events.next()));
    }
    var refused = assertThrows(StatusRuntimeException.class, () -> watch(0, "Nothing").next());
    assertEquals(java.util.Set.of("kinds[0]"), TestServer.violations(refused).keySet());
  }

  @Test
  void onlyTheLastEventOfALargeRevisionIsComplete() throws Exception {
    try (var cut = new TestServer(TestLimits.by("eventBytes", 200), 100)) {
      cut.commit(aSwitch("s1"), aSwitch("s2"), aSwitch("s3"), aSwitch("s4"), aSwitch("s5"));
      var events = watch(cut, 0, "LogicalSwitch");
      var all = new ArrayList<String>();
      int incomplete = 0;
      var event = events.next();
      while (!event.getComplete()) {
        incomplete++;
        all.addAll(texts(event));
        event = events.next();
      }
      all.addAll(texts(event));
      assertTrue(incomplete > 0);
      assertEquals(5, all.size());
    }
  }

  /** A client that applies all events has the same rows as the store, however often it resumes. */
  @Test
  void eventsAddUpToTheStore() {
    var random = Rotation.random(7);
    var rows = new TreeMap<String, RowMessage>();
    long from = 0;
    for (int round = 0; round < Depth.choose(3, 10); round++) {
      var events = watch(from, "LogicalSwitch");
      for (int i = 0; i < 30; i++) {
        int number = random.nextInt(10);
        if (random.nextInt(3) == 0
            && !served.store.snapshot().named(kind(), "s" + number).isEmpty()) {
          served.commit(Edit.delete(LogicalSwitch.class, "s" + number));
        } else {
          served.commit(
              Edit.put(
                  LogicalSwitch.newBuilder()
                      .setName("s" + number)
                      .putExternalIds("i", Integer.toString(i))
                      .build()));
        }
      }
      while (from < served.store.snapshot().revision()) {
        var event = events.next();
        event.getChangesList().forEach(change -> take(rows, change));
        from = event.getComplete() ? event.getRevision() : from;
      }
    }
    var stored = new TreeMap<String, RowMessage>();
    served
        .store
        .snapshot()
        .rows(LogicalSwitch.class)
        .values()
        .forEach(row -> stored.put(row.uuid().toString(), RowMessages.of(row)));
    assertEquals(stored, rows);
    assertFalse(stored.isEmpty());
  }

  private static io.heddle.model.schema.Kind kind() {
    return io.heddle.model.schema.Schema.rows().kind(LogicalSwitch.class);
  }

  private static void take(Map<String, RowMessage> rows, RowChange change) {
    if (change.hasBefore()) {
      assertEquals(change.getBefore(), rows.remove(change.getBefore().getUuid()));
    }
    if (change.hasAfter()) {
      rows.put(change.getAfter().getUuid(), change.getAfter());
    }
  }

  @Test
  void slowWatcherEndsWithTheRevisionToResumeFrom() throws Exception {
    var limits = TestLimits.by("watcherLag", 50);
    try (var impatient = new TestServer(limits, 100)) {
      var events = watch(impatient, 0, "LogicalSwitch");
      assertTrue(events.next().getComplete());
      var text = "x".repeat(255);
      int commits = 0;
      // More than the connection buffers: the watcher lags, and the server ends the watch.
      while (impatient.server.watching() == 1 && commits < 20_000) {
        var large = LogicalSwitch.newBuilder().setName("s" + commits % 3);
        for (int i = 0; i < 200; i++) {
          large.putExternalIds(i + text.substring(10), commits + text.substring(10));
        }
        impatient.commit(Edit.put(large.build()));
        commits++;
      }
      assertEquals(0, impatient.server.watching(), "after " + commits + " commits");
      var received = new ArrayList<Long>();
      var ended =
          assertThrows(
              StatusRuntimeException.class,
              () -> {
                while (true) {
                  received.add(events.next().getRevision());
                }
              });
      assertEquals(Code.RESOURCE_EXHAUSTED, ended.getStatus().getCode(), ended.toString());
      assertEquals("WATCHER_TOO_SLOW", info(ended).getReason());
      long resume = Long.parseLong(info(ended).getMetadataOrThrow("resume_from"));
      assertEquals(received.get(received.size() - 1), resume);
      for (int i = 0; i < received.size(); i++) {
        assertEquals(i + 2, received.get(i), "no gap before the end");
      }
    }
  }

  @Test
  void finishedWatchersMakeRoomForOthers() throws Exception {
    try (var few = new TestServer(TestLimits.by("watchers", 2), 100)) {
      var mine = Context.current().withCancellation();
      var request = WatchRequest.getDefaultInstance();
      mine.call(() -> few.api().watch(request)).next();
      watch(few, 0).next();
      var refused = assertThrows(StatusRuntimeException.class, () -> watch(few, 0).next());
      assertEquals(Code.RESOURCE_EXHAUSTED, refused.getStatus().getCode());
      assertEquals("watchers", info(refused).getMetadataOrThrow("limit"));
      mine.cancel(null);
      eventually("the place is free", () -> few.server.watching() == 1);
      watch(few, 0).next();
    }
  }

  @Test
  void stoppingServerSendsTheRevisionToResumeFrom() {
    served.commit(aSwitch("s1"));
    var events = watch(0);
    events.next();
    served.server.close();
    var ended = assertThrows(StatusRuntimeException.class, events::next);
    assertEquals(Code.UNAVAILABLE, ended.getStatus().getCode(), ended.toString());
    assertEquals("2", info(ended).getMetadataOrThrow("resume_from"));
  }
}
