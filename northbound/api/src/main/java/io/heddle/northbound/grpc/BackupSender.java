package io.heddle.northbound.grpc;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.v1.api.BackupPiece;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Encodes and sends a backup piece by piece, as fast as the client takes it. */
final class BackupSender implements Runnable {
  private final ServerCallStreamObserver<BackupPiece> client;
  private final int pieceBytes;
  private final ByteString.Output encoded = ByteString.newOutput();
  private long revision;

  /** Empty before the beginning and after the end. */
  private Optional<SnapshotFile.Writer> writer = Optional.empty();

  /** The bytes that did not fit into the last piece. */
  private ByteString rest = ByteString.EMPTY;

  BackupSender(ServerCallStreamObserver<BackupPiece> client, int pieceBytes) {
    this.client = client;
    this.pieceBytes = pieceBytes;
  }

  synchronized void begin(Snapshot snapshot) {
    revision = snapshot.revision();
    try {
      writer = Optional.of(new SnapshotFile.Writer(snapshot, encoded));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    run();
  }

  @Override
  public synchronized void run() {
    while (writer.isPresent() && client.isReady()) {
      client.onNext(
          BackupPiece.newBuilder().setRevision(revision).setData(next(writer.get())).build());
      if (rest.isEmpty() && !writer.get().hasNext()) {
        writer = Optional.empty();
        client.onCompleted();
      }
    }
  }

  private ByteString next(SnapshotFile.Writer records) {
    try {
      while (records.hasNext() && rest.size() + encoded.size() < pieceBytes) {
        records.writeNext();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var all = rest.concat(encoded.toByteString());
    encoded.reset();
    int length = Math.min(pieceBytes, all.size());
    rest = all.substring(length);
    return all.substring(0, length);
  }
}
