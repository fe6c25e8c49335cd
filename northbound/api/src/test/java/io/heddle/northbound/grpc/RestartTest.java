package io.heddle.northbound.grpc;

import static io.heddle.northbound.grpc.TestServer.aSwitch;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Context;
import io.heddle.model.store.Edit;
import io.heddle.northbound.raft.PatientSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.v1.api.WatchEvent;
import io.heddle.v1.api.WatchRequest;
import java.nio.file.Path;
import java.util.Iterator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Guarantees to clients when the controller restarts with the same data. */
class RestartTest {
  private final Context.CancellableContext context = Context.current().withCancellation();

  @TempDir private Path folder;

  @AfterEach
  void cancel() {
    context.cancel(null);
  }

  private Iterator<WatchEvent> watch(TestServer served, long from) throws Exception {
    var request = WatchRequest.newBuilder().setFromRevision(from).build();
    return context.call(() -> served.api().watch(request));
  }

  @Test
  void receiptsAndWatchesSurviveARestart() throws Exception {
    var transaction = Edit.transaction(aSwitch("s1")).toBuilder().setRequestId("r1").build();
    var settings = PatientSettings.alone(folder);
    var store = RaftStore.open(settings);
    var first = new TestServer(store);
    var receipt = first.commit(transaction);
    first.commit(aSwitch("s2"));
    first.close();
    store.close();

    try (var again = RaftStore.open(settings);
        var second = new TestServer(again)) {
      assertEquals(receipt, second.commit(transaction), "the retry of a commit");
      assertEquals(3, again.snapshot().revision());

      var upToDate = watch(second, 3);
      assertEquals(WatchEvent.Type.CHANGES, upToDate.next().getType());
      var behind = watch(second, 2);
      assertEquals(2, behind.next().getRevision());
      var missed = behind.next();
      assertEquals(
          WatchEvent.Type.CHANGES, missed.getType(), "changes from before the restart are known");
      assertEquals(3, missed.getRevision());
      assertEquals(1, missed.getChangesCount());

      second.commit(aSwitch("s3"));
      assertEquals(4, upToDate.next().getRevision());
      assertEquals(4, behind.next().getRevision());
    }
  }
}
