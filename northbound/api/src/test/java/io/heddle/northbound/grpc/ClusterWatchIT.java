package io.heddle.northbound.grpc;

import static io.heddle.northbound.grpc.TestServer.aSwitch;
import static io.heddle.northbound.grpc.TestServer.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Context;
import io.heddle.northbound.raft.TestCluster;
import io.heddle.v1.api.WatchEvent;
import io.heddle.v1.api.WatchRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches at members that elect their leader in real time. */
class ClusterWatchIT {
  /** A follower applies a revision slightly later than other members report it. */
  @Test
  void watchWaitsForARevisionOfAnotherMember(@TempDir Path data) throws Exception {
    try (var members = new TestCluster(data)) {
      members.open("m1", "m2", "m3");
      members.await(view -> view.leader().isPresent());
      var leads = members.view("m1").leader().orElseThrow();
      var follows = leads.equals("m1") ? "m2" : "m1";
      try (var leader = new TestServer(members.store(leads));
          var follower = new TestServer(members.store(follows));
          var context = Context.current().withCancellation()) {
        for (int i = 0; i < 30; i++) {
          long revision = leader.commit(aSwitch("s" + i)).getRevision();
          var request = WatchRequest.newBuilder().setFromRevision(revision).build();
          var event = context.call(() -> follower.api().watch(request)).next();
          assertEquals(WatchEvent.Type.CHANGES, event.getType());
          assertEquals(revision, event.getRevision());
        }
        eventually("all to end but those", () -> follower.server.watching() == 30);
      }
    }
  }
}
