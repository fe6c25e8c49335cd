package io.heddle.client;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.heddle.model.schema.FormatVersion;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.runtime.Timings;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceResult;
import io.heddle.v1.api.ResourcesGrpc;
import io.heddle.v1.api.SuggestRulesRequest;
import io.heddle.v1.api.SuggestRulesResponse;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Calls the service {@code heddle.v1.Resources}. Its own refusals are {@link CommandFailure}s. */
public final class ResourceClient {
  /** A change with more resources gets as much time as a plan. */
  private static final int FEW = 100;

  private final Servers servers;
  private final Duration leastTime;
  private final PlanWait plans;
  private final IntSupplier format;

  /**
   * @param format asks for the format version of the cluster
   */
  ResourceClient(Servers servers, Duration leastTime, PlanWait plans, IntSupplier format) {
    this.format = format;
    this.plans = plans;
    this.servers = servers;
    this.leastTime = leastTime;
  }

  /** Commits exactly once, even if the request has to be sent several times. */
  public ResourceResult change(ResourceChange change) {
    requireUpgrade(change);
    var once =
        change.getRequestId().isEmpty()
            ? change.toBuilder().setRequestId(UUID.randomUUID().toString()).build()
            : change;
    boolean large =
        change.getPrune()
            || change.getPrunedOwnersCount() > 0
            || change.getResourcesCount() + change.getAbsentCount() > FEW;
    var within = large || change.getKeepObserved() ? HeddleClient.PLAN_TIME : Timings.CALL;
    return Servers.repeating(() -> ask(within, api -> api.changeResources(once)));
  }

  public ChangePlan plan(ResourceChange change) {
    requireUpgrade(change);
    return ask(
        channel ->
            plans.await(
                channel,
                raised(HeddleClient.PLAN_TIME),
                () -> ResourcesGrpc.newFutureStub(channel).planResources(change)));
  }

  private void requireUpgrade(ResourceChange change) {
    var field = NewerFields.in(change);
    if (field.isPresent() && format.getAsInt() < FormatVersion.VERSION) {
      throw CommandFailure.refused(
          "members of the last release do not know the field \"%s\"; finish the upgrade first"
              .formatted(field.get()));
    }
  }

  public SuggestRulesResponse suggest(SuggestRulesRequest request) {
    return ask(Timings.CALL, api -> api.suggestRules(request));
  }

  public Resource get(Resource.Builder wanted) {
    return ask(Timings.CALL, api -> api.getResource(wanted.build()));
  }

  public List<Resource> list(Resource.Builder selection) {
    return ask(Timings.CALL, api -> api.listResources(selection.build())).getResourcesList();
  }

  private <T> T ask(Duration usual, Function<ResourcesGrpc.ResourcesBlockingStub, T> call) {
    return ask(
        channel ->
            call.apply(ResourcesGrpc.newBlockingStub(channel).withDeadlineAfter(raised(usual))));
  }

  private Duration raised(Duration usual) {
    return usual.compareTo(leastTime) < 0 ? leastTime : usual;
  }

  private <T> T ask(Function<ManagedChannel, T> call) {
    try {
      return servers.ask(call);
    } catch (StatusRuntimeException failure) {
      throw explained(failure);
    }
  }

  private static RuntimeException explained(StatusRuntimeException failure) {
    var status = StatusProto.fromStatusAndTrailers(failure.getStatus(), failure.getTrailers());
    boolean own = status.getDetailsList().stream().anyMatch(detail -> detail.is(ErrorInfo.class));
    return switch (failure.getStatus().getCode()) {
      case INVALID_ARGUMENT -> own ? each(status, CommandFailure::invalid) : failure;
      case FAILED_PRECONDITION, NOT_FOUND -> own ? each(status, CommandFailure::refused) : failure;
      default -> failure;
    };
  }

  /** The details have the mistakes that are too long for the message. */
  private static CommandFailure each(Status status, Function<String, CommandFailure> failure) {
    var lines = List.of(status.getMessage().split("\n", -1));
    for (var detail : status.getDetailsList()) {
      try {
        if (detail.is(BadRequest.class)) {
          lines =
              detail.unpack(BadRequest.class).getFieldViolationsList().stream()
                  .map(BadRequest.FieldViolation::getDescription)
                  .toList();
        }
      } catch (InvalidProtocolBufferException _) {
        // The message has the first mistake.
      }
    }
    return CommandFailure.all(lines.stream().map(failure).toList());
  }
}
