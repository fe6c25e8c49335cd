package io.heddle.northbound.grpc;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.heddle.model.migration.HostController;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Store;
import io.heddle.northbound.migration.DatabaseExport;
import io.heddle.northbound.migration.MigrationControl;
import io.heddle.northbound.migration.MigrationException;
import io.heddle.northbound.problem.ProblemMessages;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.api.CancelMigrationRequest;
import io.heddle.v1.api.ExportDatabaseRequest;
import io.heddle.v1.api.ExportPiece;
import io.heddle.v1.api.FinishMigrationRequest;
import io.heddle.v1.api.GetMigrationRequest;
import io.heddle.v1.api.MigrationStatus;
import io.heddle.v1.api.OvnMigrationGrpc;
import io.heddle.v1.api.SetHostControllerRequest;
import io.heddle.v1.api.StartMigrationRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The service {@code heddle.v1.OvnMigration}. Its calls wait for OVN, each on its own thread. */
final class MigrationService extends OvnMigrationGrpc.OvnMigrationImplBase {
  private interface Call<T> {
    List<T> answer(MigrationControl control)
        throws MigrationException, IOException, InterruptedException;
  }

  private final Store store;
  private final Progress progress;
  private final GrpcSettings.Program program;
  private final ApiLimits limits;
  private final GrpcErrors refusals;

  MigrationService(
      Store store,
      Progress progress,
      GrpcSettings.Program program,
      ApiLimits limits,
      GrpcErrors refusals) {
    this.store = store;
    this.progress = progress;
    this.program = program;
    this.limits = limits;
    this.refusals = refusals;
  }

  @Override
  public void startMigration(
      StartMigrationRequest request, StreamObserver<MigrationStatus> client) {
    answer(client, control -> List.of(control.start(request)));
  }

  @Override
  public void getMigration(GetMigrationRequest request, StreamObserver<MigrationStatus> client) {
    answer(client, control -> List.of(withListener(control.status())));
  }

  private MigrationStatus withListener(MigrationStatus status) {
    return status.toBuilder()
        .setManagerPort(program.managerPort())
        .setManagerTls(program.managerTls())
        .build();
  }

  @Override
  public void setHostController(
      SetHostControllerRequest request, StreamObserver<MigrationStatus> client) {
    HostController.named(request.getState())
        .ifPresentOrElse(
            state -> answer(client, control -> List.of(control.assign(request.getHost(), state))),
            () ->
                client.onError(
                    refusals.invalid("state", "must be ovn, moving, heddle or returning")));
  }

  @Override
  public void finishMigration(
      FinishMigrationRequest request, StreamObserver<MigrationStatus> client) {
    answer(client, control -> List.of(control.finish(request.getForce())));
  }

  @Override
  public void cancelMigration(
      CancelMigrationRequest request, StreamObserver<MigrationStatus> client) {
    answer(client, control -> List.of(control.cancel()));
  }

  @Override
  public void exportDatabase(ExportDatabaseRequest request, StreamObserver<ExportPiece> client) {
    answer(client, control -> pieces(DatabaseExport.of(control.fresh(), request.getSchema())));
  }

  private List<ExportPiece> pieces(DatabaseExport.Exported exported) {
    var pieces = new ArrayList<ExportPiece>();
    var leftOut = exported.leftOut().stream().map(ProblemMessages::of).toList();
    pieces.add(ExportPiece.newBuilder().addAllLeftOut(leftOut).build());
    var data = exported.data();
    for (int from = 0; from < data.length; from += limits.pageBytes()) {
      var piece = ByteString.copyFrom(data, from, Math.min(limits.pageBytes(), data.length - from));
      pieces.add(ExportPiece.newBuilder().setData(piece).build());
    }
    return pieces;
  }

  /** A client that cancels a call only gets no answer. */
  private <T> void answer(StreamObserver<T> client, Call<T> call) {
    ((ServerCallStreamObserver<T>) client).setOnCancelHandler(() -> {});
    var control = new MigrationControl(store, progress::whenInstalled, Caller.current().origin());
    BackgroundTasks.daemon("grpc-migration").newThread(() -> answer(client, call, control)).start();
  }

  private static <T> void answer(StreamObserver<T> client, Call<T> call, MigrationControl control) {
    try {
      call.answer(control).forEach(client::onNext);
      client.onCompleted();
    } catch (MigrationException e) {
      client.onError(GrpcErrors.plain(Code.FAILED_PRECONDITION, e.getMessage()));
    } catch (IOException e) {
      client.onError(GrpcErrors.plain(Code.UNAVAILABLE, e.getMessage()));
    } catch (InterruptedException | RuntimeException e) {
      client.onError(GrpcErrors.failed(e));
    }
  }
}
