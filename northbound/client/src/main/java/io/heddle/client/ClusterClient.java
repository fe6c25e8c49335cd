package io.heddle.client;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.heddle.runtime.Timings;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.api.BackupPiece;
import io.heddle.v1.api.BackupRequest;
import io.heddle.v1.api.ClusterGrpc;
import io.heddle.v1.api.GetMembersRequest;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.ReadLogRequest;
import io.heddle.v1.api.ReadLogResponse;
import io.heddle.v1.api.RemoveMemberRequest;
import io.heddle.v1.api.RestoreResponse;
import io.heddle.v1.api.SetLogLevelRequest;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** The calls of the service {@code heddle.v1.Cluster}; a part of {@link HeddleClient}. */
public final class ClusterClient {
  private static final int PIECE_BYTES = 1 << 20;

  private final Servers servers;
  private final PlanWait plans;

  ClusterClient(Servers servers, PlanWait plans) {
    this.servers = servers;
    this.plans = plans;
  }

  /** The members of the cluster, as seen by the member that answers. */
  public GetMembersResponse members() {
    return servers.ask(
        channel -> cluster(channel).getMembers(GetMembersRequest.getDefaultInstance()));
  }

  /** Removes a member from the cluster that has failed for good. */
  public void removeMember(String name) {
    var request = RemoveMemberRequest.newBuilder().setName(name).build();
    servers.ask(channel -> cluster(channel).removeMember(request));
  }

  /** Sets a log level of the member that answers, until its next start. */
  public void setLogLevel(String logger, String level) {
    var request = SetLogLevelRequest.newBuilder().setLogger(logger).setLevel(level).build();
    servers.ask(channel -> cluster(channel).setLogLevel(request));
  }

  /** Lines of the log of the member that answers. */
  public ReadLogResponse readLog(ReadLogRequest request) {
    return servers.ask(channel -> cluster(channel).readLog(request));
  }

  /** A backup file with all rows. */
  public byte[] backup() {
    return backup(false);
  }

  /**
   * @param staleOk accepts the rows of one member, even if it cannot reach the others
   */
  public byte[] backup(boolean staleOk) {
    var request = BackupRequest.newBuilder().setStaleOk(staleOk).build();
    return servers.ask(
        channel -> {
          var file = new ByteArrayOutputStream();
          cluster(channel)
              .backup(request)
              .forEachRemaining(piece -> file.writeBytes(piece.getData().toByteArray()));
          return file.toByteArray();
        });
  }

  /**
   * Replaces the configuration with that of a backup file, and returns the new revision. If a
   * server fails meanwhile, the next one is asked; restoring twice has the same result.
   */
  public long restore(byte[] file) {
    return servers.ask(
        channel -> {
          var stub = ClusterGrpc.newStub(channel).withDeadlineAfter(Timings.RESTORE);
          try {
            return ClusterClient.<RestoreResponse>upload(file, stub::restore).join().getRevision();
          } catch (CompletionException e) {
            throw e.getCause() instanceof StatusRuntimeException refused ? refused : e;
          }
        });
  }

  /** Asks what {@link #restore} would do. */
  public ChangePlan planRestore(byte[] file) {
    return servers.ask(
        channel ->
            plans.<ChangePlan>await(
                channel,
                Timings.RESTORE,
                () -> upload(file, ClusterGrpc.newStub(channel)::planRestore)));
  }

  private static <T> CompletableFuture<T> upload(
      byte[] file, Function<StreamObserver<T>, StreamObserver<BackupPiece>> call) {
    var answer = new CompletableFuture<T>();
    var pieces = call.apply(new SingleResponse<>(answer));
    for (int from = 0; from < file.length && !answer.isDone(); from += PIECE_BYTES) {
      int length = Math.min(PIECE_BYTES, file.length - from);
      pieces.onNext(
          BackupPiece.newBuilder().setData(ByteString.copyFrom(file, from, length)).build());
    }
    pieces.onCompleted();
    return answer;
  }

  private static ClusterGrpc.ClusterBlockingStub cluster(ManagedChannel channel) {
    return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(Timings.CALL);
  }
}
