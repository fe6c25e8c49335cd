package io.heddle.northbound.grpc;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.heddle.model.apply.Restoration;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.BackupPiece;
import io.heddle.v1.api.RestoreResponse;

/** Collects the pieces of a backup and commits them as one transaction. */
final class RestoreRequest implements StreamObserver<BackupPiece> {
  private final Store store;
  private final GrpcErrors refusals;
  private final ApiLimits limits;
  private final StreamObserver<RestoreResponse> client;
  private final Runnable done;
  private final Restoration.Gathering backup = new Restoration.Gathering();
  private final long start = System.nanoTime();
  private boolean refused;
  private boolean committing;

  /**
   * @param done runs once, when the backup is no longer in memory
   */
  RestoreRequest(
      Store store,
      GrpcErrors refusals,
      ApiLimits limits,
      ServerCallStreamObserver<RestoreResponse> client,
      Runnable done) {
    this.store = store;
    this.refusals = refusals;
    this.limits = limits;
    this.client = client;
    this.done = done;
    client.setOnCancelHandler(this::ended);
    client.setOnCloseHandler(this::ended);
  }

  /** Called when the client has disconnected or has got its answer. */
  private void ended() {
    if (!committing) {
      done.run();
    }
  }

  @Override
  public void onNext(BackupPiece piece) {
    if (refused) {
      return;
    }
    backup.add(piece.getData());
    if (backup.length() > ModelLimits.BACKUP_BYTES) {
      refuse("backup bytes", ModelLimits.BACKUP_BYTES);
    } else if (backup.held() > limits.restoreBytes()) {
      refuse("restore_bytes", limits.restoreBytes());
    } else if (System.nanoTime() - start > limits.restoreTime().toNanos()) {
      refuse("restore_time", limits.restoreTime());
    }
  }

  private void refuse(String limit, Object value) {
    refused = true;
    client.onError(GrpcErrors.exhausted(limit, value));
  }

  @Override
  public void onError(Throwable gone) {
    refused = true;
  }

  @Override
  public void onCompleted() {
    if (!refused) {
      var restoration = backup.transaction().toBuilder().setOrigin(Caller.current().origin());
      committing = true;
      var commit = store.commit(restoration.build());
      Context.current().addListener(ended -> commit.cancel(false), Runnable::run);
      BackgroundTasks.whenComplete(
          commit,
          (outcome, failure) -> {
            done.run();
            if (!commit.isCancelled()) {
              answer(outcome, failure);
            }
          });
    }
  }

  private void answer(Outcome outcome, Throwable failure) {
    if (outcome instanceof Outcome.Committed committed) {
      long revision = committed.receipt().getRevision();
      client.onNext(RestoreResponse.newBuilder().setRevision(revision).build());
      client.onCompleted();
    } else if (outcome instanceof Outcome.Refused refusal) {
      client.onError(refusals.of(refusal, Transaction.getDefaultInstance()));
    } else {
      client.onError(GrpcErrors.unavailable(failure));
    }
  }

  /** Discards what a client still sends after its call was refused. */
  static final class Ignored implements StreamObserver<BackupPiece> {
    @Override
    public void onNext(BackupPiece piece) {}

    @Override
    public void onError(Throwable gone) {}

    @Override
    public void onCompleted() {}
  }
}
