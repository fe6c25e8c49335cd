package io.heddle.client;

import io.heddle.model.migration.HostController;
import io.heddle.runtime.Timings;
import io.heddle.v1.api.CancelMigrationRequest;
import io.heddle.v1.api.ExportDatabaseRequest;
import io.heddle.v1.api.ExportPiece;
import io.heddle.v1.api.FinishMigrationRequest;
import io.heddle.v1.api.GetMigrationRequest;
import io.heddle.v1.api.MigrationStatus;
import io.heddle.v1.api.OvnMigrationGrpc;
import io.heddle.v1.api.OvnMigrationGrpc.OvnMigrationBlockingStub;
import io.heddle.v1.api.SetHostControllerRequest;
import io.heddle.v1.api.StartMigrationRequest;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The calls of the service {@code heddle.v1.OvnMigration}; a part of {@link HeddleClient}. */
public final class MigrationClient {
  /** Longer than the server waits for an import. */
  private static final Duration CALL_TIME = Timings.RESTORE.plusMinutes(5);

  private final Servers servers;

  MigrationClient(Servers servers) {
    this.servers = servers;
  }

  public MigrationStatus start(StartMigrationRequest request) {
    return ask(api -> api.startMigration(request));
  }

  public MigrationStatus status() {
    return ask(api -> api.getMigration(GetMigrationRequest.getDefaultInstance()));
  }

  /** Records which controller serves a host. */
  public MigrationStatus setHost(String host, HostController controller) {
    var request = SetHostControllerRequest.newBuilder().setHost(host).setState(controller.text());
    return ask(api -> api.setHostController(request.build()));
  }

  public MigrationStatus finish(boolean force) {
    return ask(
        api -> api.finishMigration(FinishMigrationRequest.newBuilder().setForce(force).build()));
  }

  public MigrationStatus cancel() {
    return ask(api -> api.cancelMigration(CancelMigrationRequest.getDefaultInstance()));
  }

  /**
   * Returns all pieces of a database file as one.
   *
   * @param schema that of OVN_Northbound, as JSON
   */
  public ExportPiece export(String schema) {
    var request = ExportDatabaseRequest.newBuilder().setSchema(schema).build();
    return ask(
        api -> {
          var whole = ExportPiece.newBuilder();
          api.exportDatabase(request)
              .forEachRemaining(
                  piece ->
                      whole
                          .addAllLeftOut(piece.getLeftOutList())
                          .setData(whole.getData().concat(piece.getData())));
          return whole.build();
        });
  }

  private <T> T ask(Function<OvnMigrationBlockingStub, T> call) {
    return servers.ask(
        channel ->
            call.apply(
                OvnMigrationGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(CALL_TIME.toMillis(), TimeUnit.MILLISECONDS)));
  }
}
