package io.heddle.northbound.client;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.argument.BackupOptions;
import io.heddle.northbound.client.argument.JoinedCluster;
import io.heddle.northbound.client.argument.Subcommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Saves all rows. */
@Command(name = "backup", description = "Writes all rows to a file on this machine.")
final class BackupCommand extends Subcommand {

  @Mixin private BackupOptions options = new BackupOptions();

  @Option(
      names = "--stale-ok",
      description = "save the rows of one member, even if it cannot reach the others")
  private boolean staleOk;

  @Override
  public Integer call() {
    try (var client = connect()) {
      options.write(
          JoinedCluster.folderFor(connector().server()),
          () -> UnsafeByteOperations.unsafeWrap(fetch(client)),
          out());
    }
    return 0;
  }

  private byte[] fetch(HeddleClient client) {
    try {
      return client.cluster().backup(staleOk);
    } catch (StatusRuntimeException e) {
      // A failure of the connection has a cause; the refusal of a member has none.
      if (staleOk || e.getStatus().getCode() != Status.Code.UNAVAILABLE || e.getCause() != null) {
        throw e;
      }
      var remedy = "; to save this member's own rows, give --stale-ok";
      throw e.getStatus()
          .withDescription(e.getStatus().getDescription() + remedy)
          .asRuntimeException(e.getTrailers());
    }
  }
}
