package io.heddle.northbound.grpc;

import io.heddle.model.RemoteChassis;
import io.heddle.model.Store;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.ActivityReport;
import io.heddle.model.schema.Row;
import io.heddle.v1.HostActivity;
import io.heddle.v1.api.Activity;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Answers what the members of the cluster and their hosts do. */
final class ActivityRequests {
  private final Store store;
  private final ActivityReader reader;

  ActivityRequests(Store store, ActivityReader reader) {
    this.store = store;
    this.reader = reader;
  }

  CompletableFuture<Activity> get() {
    return reader.read().thenApply(this::response);
  }

  private Activity response(ActivityReport report) {
    var known =
        report.members().stream()
            .flatMap(member -> member.getHostsList().stream())
            .map(HostActivity::getName)
            .collect(Collectors.toSet());
    return Activity.newBuilder()
        .addAllMembers(report.members())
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
