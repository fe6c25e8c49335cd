package io.heddle.northbound.grpc;

import io.grpc.stub.StreamObserver;
import io.heddle.northbound.authority.Enrolment;
import io.heddle.v1.api.AuthorityRequest;
import io.heddle.v1.api.AuthorityStatus;
import io.heddle.v1.api.EnrolmentGrpc;
import io.heddle.v1.api.InviteRequest;
import io.heddle.v1.api.InviteResponse;
import io.heddle.v1.api.RevokeRequest;
import io.heddle.v1.api.RevokeResponse;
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
    var done = "Invited the " + request.getType() + " " + request.getName();
    UnaryCalls.answerChange(
        client, enrolment.invite(request, Caller.current().origin()), LOG, done);
  }

  @Override
  public void replaceAuthority(AuthorityRequest request, StreamObserver<AuthorityStatus> client) {
    UnaryCalls.answerChange(
        client,
        enrolment.replacement().begin(Caller.current().origin()),
        LOG,
        "Replacing the authority");
  }

  @Override
  public void getAuthority(AuthorityRequest request, StreamObserver<AuthorityStatus> client) {
    UnaryCalls.answerLater(client, () -> enrolment.replacement().status());
  }

  @Override
  public void revoke(RevokeRequest request, StreamObserver<RevokeResponse> client) {
    var revoked =
        enrolment
            .revoke(request.getName(), Caller.current().origin())
            .thenApply(row -> RevokeResponse.getDefaultInstance());
    UnaryCalls.answerChange(client, revoked, LOG, "Revoked " + request.getName());
  }
}
