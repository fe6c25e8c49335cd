package io.heddle.northbound.grpc;

import io.heddle.model.activity.ActivityLimits;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.ActivityReport;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.Prefix;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Store;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.HostActivity;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.ListBgpPathsRequest;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Answers what the members of the cluster and their hosts do. */
final class ActivityRequests {
  private final Store store;
  private final ActivityReader reader;
  private final ConnectionReader connections;
  private final ApiLimits limits;
  private final GrpcErrors refusals;

  ActivityRequests(
      Store store,
      ActivityReader reader,
      ConnectionReader connections,
      ApiLimits limits,
      GrpcErrors refusals) {
    this.limits = limits;
    this.connections = connections;
    this.refusals = refusals;
    this.store = store;
    this.reader = reader;
  }

  CompletableFuture<Activity> get() {
    return reader.read().thenApply(this::response);
  }

  BgpPaths paths(ListBgpPathsRequest request) {
    int limit = ListRequests.limit(request.getLimit(), limits, refusals);
    var network = Prefix.parseNetwork(request.getNetwork());
    if (network.isEmpty() && !request.getNetwork().isEmpty()) {
      throw refusals.invalid("network", "is not an IP address or network");
    }
    return reader.bgp().paths(request.getReceived(), network, limit);
  }

  CompletableFuture<ConnectionReport> connections(ConnectionQuery query) {
    try {
      return connections.read(query);
    } catch (IllegalArgumentException invalid) {
      throw refusals.invalid("address, pod, limit", invalid.getMessage());
    }
  }

  private Activity response(ActivityReport report) {
    var known =
        report.members().stream()
            .flatMap(member -> member.getHostsList().stream())
            .map(HostActivity::getName)
            .collect(Collectors.toSet());
    return Activity.newBuilder()
        .addAllMembers(report.members())
        .addAllTraffic(reader.traffic().busiest(ActivityLimits.TRAFFIC, store.snapshot()))
        .addAllSilentMembers(report.silent())
        .addAllMissingChassis(
            RemoteChassis.others(store.snapshot()).stream()
                .map(Row::name)
                .filter(name -> !known.contains(name))
                .sorted()
                .toList())
        .build();
  }
}
