package io.heddle.northbound.grpc;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.guard.GuardedStore;
import io.heddle.northbound.ovsdb.OvsdbServer;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.StoppableTime;
import io.heddle.v1.AccessReport;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Transaction;
import io.heddle.v1.Verification;
import io.heddle.v1.api.NorthboundGrpc;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A commit that waits for guards or for the log is dropped when its client has gone. */
class AbandonedCommitsTest {
  /** What the first commit waits for, and so all others. */
  enum Delay {
    GUARDS,
    LOG
  }

  private final CompletableFuture<Void> release = new CompletableFuture<>();
  private final CompletableFuture<Void> delayed = new CompletableFuture<>();

  /** The commits that the servers have passed to the store, and have not cancelled there. */
  private final AtomicInteger commits = new AtomicInteger();

  private RaftStore raft;
  private GuardedStore guarded;

  @BeforeEach
  void open(@TempDir Path folder) {
    raft = RaftStore.open(StoreSettings.alone(folder).withCommitTimeout(Duration.ofMinutes(2)));
    var analysis = AccessAnalysis.of(new SlowAnalysis());
    guarded = new GuardedStore(raft, analysis, MemberMessenger.NONE, StoppableTime.stopped());
  }

  @AfterEach
  void close() {
    release.complete(null);
    guarded.close();
    raft.close();
  }

  private void delay() {
    delayed.complete(null);
    release.join();
  }

  private static Transaction aSwitch(String name) {
    return Edit.transaction(TestServer.aSwitch(name));
  }

  @ParameterizedTest
  @EnumSource
  void onlyCommitsWithAClientTakeEffect(Delay delay) throws Exception {
    var store = new Recording();
    try (var grpc = new TestServer(store);
        var ovsdb =
            OvsdbServer.of(
                store,
                raft.membership(),
                new OvsdbServerSettings("127.0.0.1", 0).withProbe(86_400))) {
      if (delay == Delay.GUARDS) {
        var guard =
            Guard.newBuilder().setName("g").setRule("isolated").setFrom("outside").setTo("port:p");
        raft.commit(Edit.observation(Edit.put(guard.build()))).join();
      } else {
        raft.subscribe((after, changes) -> delay());
      }
      var api = NorthboundGrpc.newFutureStub(grpc.channel);
      var first = api.commit(aSwitch("first"));
      delayed.join();
      var cancelled = api.commit(aSwitch("cancelled"));
      var another = grpc.connect();
      var disconnected = NorthboundGrpc.newFutureStub(another).commit(aSwitch("disconnected"));
      try (var client = new Socket(ovsdb.address().getAddress(), ovsdb.address().getPort())) {
        var insert =
            """
            {"id":1,"method":"transact","params":["OVN_Northbound",
              {"op":"insert","table":"Logical_Switch","row":{"name":"closed"}}]}
            """;
        client.getOutputStream().write(insert.getBytes(UTF_8));
        becomes(4, commits::get);
      }
      var late = api.withDeadlineAfter(1, TimeUnit.SECONDS).commit(aSwitch("late"));
      first.cancel(true);
      cancelled.cancel(true);
      another.shutdownNow();
      eventually("the calls have ended", () -> late.isDone() && disconnected.isDone());
      eventually("the servers have noticed", store::releaseIfAllAreCancelled);

      assertTrue(grpc.commit(aSwitch("wanted")).getRevision() > 0);
      assertEquals(
          delay == Delay.GUARDS ? List.of("wanted") : List.of("first", "wanted"),
          raft.snapshot().rows(LogicalSwitch.class).values().stream()
              .map(Row::name)
              .sorted()
              .toList());
    }
  }

  /** Finds no objection, and takes its time for that. */
  private final class SlowAnalysis implements AccessAnalysis.Source {
    @Override
    public CompletableFuture<List<GuardResult>> objections(Snapshot before, Snapshot after) {
      delay();
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<AccessReport> compare(Snapshot before, Snapshot after) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<List<GuardResult>> guards(Snapshot snapshot) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Verification> verify(Snapshot snapshot) {
      throw new UnsupportedOperationException();
    }
  }

  private final class Recording implements Store {
    synchronized boolean releaseIfAllAreCancelled() {
      return commits.get() == 0 && release.complete(null);
    }

    @Override
    public synchronized CompletableFuture<Outcome> commit(Transaction transaction) {
      if (release.isDone() && transaction.getOperations(0).equals(TestServer.aSwitch("late"))) {
        // It was on its way for all of its deadline, so it is no commit that has waited.
        return new CompletableFuture<>();
      }
      var commit = guarded.commit(transaction);
      commits.incrementAndGet();
      // A future says that it is cancelled before it has passed that on to the log's queue.
      var answer = commit.copy();
      BackgroundTasks.whenCancelled(
          answer,
          () -> {
            if (commit.cancel(false)) {
              commits.decrementAndGet();
            }
          });
      return answer;
    }

    @Override
    public Snapshot snapshot() {
      return guarded.snapshot();
    }

    @Override
    public Subscription subscribe(Listener listener) {
      return guarded.subscribe(listener);
    }

    @Override
    public void close() {}
  }
}
