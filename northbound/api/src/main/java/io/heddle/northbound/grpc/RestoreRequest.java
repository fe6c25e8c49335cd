package io.heddle.northbound.grpc;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.heddle.model.apply.Restoration;
import io.heddle.model.schema.ModelLimits;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.BackupPiece;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Collects the pieces of a backup as one transaction, to commit or to plan it. */
final class RestoreRequest<T> implements StreamObserver<BackupPiece> {
  private final Function<Transaction, CompletableFuture<T>> action;
  private final ApiLimits limits;
  private final StreamObserver<T> client;
  private final Runnable done;
  private final Restoration.Gathering backup = new Restoration.Gathering();
  private final long start = System.nanoTime();
  private boolean refused;
  private boolean committing;

  /**
   * @param action fails with the error for the client; is cancelled if the client gives up
   * @param done runs once, when the backup is no longer in memory
   */
  RestoreRequest(
      Function<Transaction, CompletableFuture<T>> action,
      ApiLimits limits,
      ServerCallStreamObserver<T> client,
      Runnable done) {
    this.action = action;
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
      var commit = action.apply(restoration.build());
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

  private void answer(T response, Throwable failure) {
    if (failure == null) {
      client.onNext(response);
      client.onCompleted();
    } else if (failure.getCause() instanceof StatusRuntimeException error) {
      client.onError(error);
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
