package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.api.BackupRequest;
import io.heddle.v1.api.ClusterGrpc;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class BackupSenderTest {
  /** The longest row needs several pieces. */
  @Test
  void fullPiecesMakeUpTheRows() throws Exception {
    try (var served = new TestServer(TestLimits.by("pageBytes", 100), 10)) {
      for (int length : new int[] {1, 250, 2}) {
        var row = LogicalSwitch.newBuilder().setName("s".repeat(length)).build();
        served.store.commit(Edit.transaction(Edit.put(row))).join();
      }
      var pieces = new ArrayList<ByteString>();
      ClusterGrpc.newBlockingStub(served.channel)
          .backup(BackupRequest.getDefaultInstance())
          .forEachRemaining(piece -> pieces.add(piece.getData()));
      var file = ByteString.copyFrom(pieces);
      assertEquals((file.size() + 99) / 100, pieces.size());
      assertTrue(pieces.stream().allMatch(piece -> piece.size() <= 100));
      var rows = SnapshotFile.read(file.newInput()).rows(LogicalSwitch.class);
      assertEquals(3, rows.size());
      assertEquals(served.store.snapshot().rows(LogicalSwitch.class), rows);
    }
  }
}
