package io.heddle.northbound.grpc;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.grpc.stub.StreamObserver;
import io.heddle.model.store.AuditQuery;
import io.heddle.model.store.Store;
import io.heddle.v1.api.AuditGrpc;
import io.heddle.v1.api.ListCommitsRequest;
import io.heddle.v1.api.ListCommitsResponse;
import java.time.Instant;
import java.util.Optional;

/** The service {@code heddle.v1.Audit}. */
final class AuditService extends AuditGrpc.AuditImplBase {
  private final Store store;
  private final ApiLimits limits;
  private final GrpcErrors refusals;

  AuditService(Store store, ApiLimits limits, GrpcErrors refusals) {
    this.store = store;
    this.limits = limits;
    this.refusals = refusals;
  }

  @Override
  public void listCommits(ListCommitsRequest request, StreamObserver<ListCommitsResponse> client) {
    UnaryCalls.guarded(
        client,
        () -> {
          var query = query(request);
          UnaryCalls.read(client, store, request.getStaleOk(), snapshot -> commits(query));
        });
  }

  private ListCommitsResponse commits(AuditQuery query) {
    var log = store.audit();
    return ListCommitsResponse.newBuilder()
        .addAllCommits(query.of(log))
        .setForgotten(log.forgotten())
        .build();
  }

  private AuditQuery query(ListCommitsRequest request) {
    int limit = ListRequests.limit(request.getLimit(), limits, refusals);
    return new AuditQuery(
        request.getAfter(),
        request.getBefore() == 0 ? Long.MAX_VALUE : request.getBefore(),
        request.hasSince() ? Optional.of(instant("since", request.getSince())) : Optional.empty(),
        request.hasUntil() ? Optional.of(instant("until", request.getUntil())) : Optional.empty(),
        Optional.of(request.getWho()).filter(who -> !who.isEmpty()),
        limit);
  }

  private Instant instant(String field, Timestamp time) {
    if (!Timestamps.isValid(time)) {
      throw refusals.invalid(field, "is not a time between the years 1 and 9999");
    }
    return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
  }
}
