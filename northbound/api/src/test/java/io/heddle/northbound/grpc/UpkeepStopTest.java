package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.RefusingStore;
import io.heddle.model.wiring.Replication;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.authority.EnrolmentUpkeep;
import io.heddle.northbound.raft.PatientSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** After a stop, the member's folder belongs to its next start. */
class UpkeepStopTest extends EnrolmentFixture {
  @Test
  void aStopWaitsForTheCheckThatWritesToTheFolder() throws Exception {
    parts.close();
    store = parts.add(RaftStore.open(PatientSettings.alone(top.resolve("empty"))));
    var checking = new CompletableFuture<Void>();
    var goOn = new CompletableFuture<Boolean>();
    var held = new RefusingStore(store);
    held.refuse(
        _ -> {
          checking.complete(null);
          return goOn.join();
        });
    var log =
        new Replication(held, store.membership(), store.messenger(), store.cluster(), store::fault);
    var access = AccessControl.of(top.resolve("access"));
    var upkeep = new EnrolmentUpkeep(folder, log, access, tls, problems, Scheduler.system());
    checking.join();

    var stop = Thread.ofPlatform().start(upkeep::close);
    boolean stoppedDuringTheCheck = stop.join(Duration.ofSeconds(1));
    goOn.complete(false);
    stop.join();
    assertFalse(stoppedDuringTheCheck);
  }
}
