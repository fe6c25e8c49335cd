package io.heddle.northbound.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.heddle.northbound.authority.Enrolment;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.api.EnrolmentGrpc;
import io.heddle.v1.api.InviteRequest;
import io.heddle.v1.api.InviteResponse;
import io.heddle.v1.api.RevokeRequest;
import io.heddle.v1.api.RevokeResponse;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The service {@code heddle.v1.Enrolment}. */
final class EnrolmentService extends EnrolmentGrpc.EnrolmentImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(EnrolmentService.class);

  private final Enrolment enrolment;

  EnrolmentService(Enrolment enrolment) {
    this.enrolment = enrolment;
  }

  @Override
  public void invite(InviteRequest request, StreamObserver<InviteResponse> client) {
    answer(
        enrolment.invite(request),
        "Invited the " + request.getType() + " " + request.getName(),
        client);
  }

  @Override
  public void revoke(RevokeRequest request, StreamObserver<RevokeResponse> client) {
    answer(
        enrolment.revoke(request.getName()).thenApply(row -> RevokeResponse.getDefaultInstance()),
        "Revoked " + request.getName(),
        client);
  }

  private static <T> void answer(
      CompletableFuture<T> result, String done, StreamObserver<T> client) {
    var caller = Caller.current().identity();
    ((ServerCallStreamObserver<T>) client).setOnCancelHandler(() -> {});
    BackgroundTasks.whenComplete(
        result,
        (response, failure) -> {
          if (failure == null) {
            caller.ifPresent(identity -> LOG.info("{} for {}", done, identity));
            client.onNext(response);
            client.onCompleted();
          } else {
            client.onError(GrpcErrors.invalidOrUnavailable(failure));
          }
        });
  }
}
