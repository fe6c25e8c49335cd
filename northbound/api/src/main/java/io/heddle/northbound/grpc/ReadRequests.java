package io.heddle.northbound.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Code;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.host.Mtu;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.problem.WaitingHost;
import io.heddle.model.problem.WrittenRows;
import io.heddle.model.progress.PlanHashes;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.ModelLimits;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.northbound.problem.ProblemMessages;
import io.heddle.v1.Chassis;
import io.heddle.v1.HostActivity;
import io.heddle.v1.api.ChassisStatus;
import io.heddle.v1.api.GetRequest;
import io.heddle.v1.api.ListProblemsRequest;
import io.heddle.v1.api.ListProblemsResponse;
import io.heddle.v1.api.ProblemMessage;
import io.heddle.v1.api.RowMessage;
import io.heddle.v1.api.SystemStatus;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Answers single-row, problem and status requests from the current state. */
final class ReadRequests {
  /**
   * The status is sent without plan hashes if they take longer than this, which happens during
   * large compilations.
   */
  private static final Duration PLANS = Duration.ofMillis(300);

  private final Store store;
  private final Progress progress;
  private final Problems problems;
  private final Supplier<List<String>> lacking;
  private final Supplier<List<Cluster.Member>> members;
  private final ActivityReader activity;
  private final String version;
  private final ApiLimits limits;
  private final GrpcErrors refusals;

  ReadRequests(
      Store store,
      Progress progress,
      Problems problems,
      Supplier<List<String>> lacking,
      Supplier<List<Cluster.Member>> members,
      ActivityReader activity,
      String version,
      ApiLimits limits,
      GrpcErrors refusals) {
    this.store = store;
    this.progress = progress;
    this.problems = problems;
    this.lacking = lacking;
    this.members = members;
    this.activity = activity;
    this.version = version;
    this.limits = limits;
    this.refusals = refusals;
  }

  RowMessage get(Snapshot snapshot, GetRequest ref) {
    var kind = RowFilter.kind("kind", ref.getKind(), refusals);
    if (!ref.getUuid().isEmpty()) {
      return snapshot
          .row(kind, uuid(ref.getUuid()))
          .map(RowMessages::of)
          .orElseThrow(() -> none(kind + " " + ref.getUuid()));
    }
    if (kind.nameColumn().isEmpty()) {
      throw refusals.invalid("uuid", "rows of kind " + kind + " have no names: give the UUID");
    }
    if (ref.getName().isEmpty()) {
      throw refusals.invalid("name", "give the row's name or UUID");
    }
    var named = snapshot.named(kind, ref.getName());
    if (named.size() > 1) {
      throw refusals.invalid(
          "name",
          named.size() + " rows are called " + kind + " " + ref.getName() + ": give the UUID");
    }
    return named.stream()
        .findFirst()
        .flatMap(uuid -> snapshot.row(kind, uuid))
        .map(RowMessages::of)
        .orElseThrow(() -> none(kind + " " + ref.getName()));
  }

  private UUID uuid(String text) {
    try {
      if (text.length() == 36) {
        return UUID.fromString(text);
      }
    } catch (IllegalArgumentException e) {
      // Falls through to the error for all invalid UUIDs.
    }
    throw refusals.invalid("uuid", "is not a UUID");
  }

  private static RuntimeException none(String row) {
    return GrpcErrors.plain(Code.NOT_FOUND, "there is no " + row);
  }

  ListProblemsResponse problems(ListProblemsRequest request) {
    if (request.getRowsCount() > 0) {
      return ofRows(request);
    }
    int size = ListRequests.pageSize(request.getPageSize(), limits, refusals);
    var all = problems.list();
    int from = request.getPageToken().isEmpty() ? 0 : after(all, last(request.getPageToken()));
    var response = ListProblemsResponse.newBuilder();
    int bytes = 0;
    int next = from;
    while (next < all.size() && next - from < size && bytes < limits.pageBytes()) {
      var problem = ProblemMessages.of(all.get(next));
      bytes += problem.getSerializedSize();
      response.addProblems(problem);
      next++;
    }
    if (next < all.size()) {
      response.setNextPageToken(token(ProblemMessages.of(all.get(next - 1))));
    }
    return response.build();
  }

  /**
   * Problems have no revision, so the token contains the last problem of the page. The next page
   * starts with the first problem that sorts after it.
   */
  private static String token(ProblemMessage last) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(last.toByteArray());
  }

  private ListProblemsResponse ofRows(ListProblemsRequest request) {
    int most = ModelLimits.OPERATIONS_PER_TRANSACTION;
    if (request.getRowsCount() > most) {
      throw refusals.invalid("rows", "has more than " + most + " elements");
    }
    var response = ListProblemsResponse.newBuilder().setOfRows(true);
    WrittenRows.problems(store.snapshot(), request.getRowsList(), problems)
        .forEach(problem -> response.addProblems(ProblemMessages.of(problem)));
    return response.build();
  }

  private Problem last(String token) {
    try {
      var last = ProblemMessage.parseFrom(Base64.getUrlDecoder().decode(token));
      return new Problem(
          Impact.valueOf(last.getImpact().name()),
          last.getKind(),
          last.getName(),
          last.getMessage());
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw refusals.invalid("page_token", "was not issued by this server");
    }
  }

  private static int after(List<Problem> all, Problem last) {
    return (int) all.stream().takeWhile(p -> Problem.ORDER.compare(p, last) <= 0).count();
  }

  /** The current status. Plan hashes are left out if they are not available soon. */
  CompletableFuture<SystemStatus> status() {
    return progress
        .plans()
        .completeOnTimeout(PlanHashes.NONE, PLANS.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(closed -> PlanHashes.NONE)
        .thenCombine(elsewhere(), this::status);
  }

  /** The installed revisions of chassis that other members control, by UUID. */
  private CompletableFuture<Map<String, Long>> elsewhere() {
    boolean away =
        RemoteChassis.others(store.snapshot()).stream()
            .anyMatch(chassis -> progress.installed(chassis.uuid()).isEmpty());
    return away
        ? activity
            .read()
            .thenApply(
                report ->
                    report.members().stream()
                        .flatMap(member -> member.getHostsList().stream())
                        .filter(host -> !host.getOpenflow().isEmpty())
                        .collect(
                            Collectors.toMap(
                                HostActivity::getUuid, HostActivity::getInstalled, Math::max)))
        : CompletableFuture.completedFuture(Map.of());
  }

  private SystemStatus status(PlanHashes plans, Map<String, Long> elsewhere) {
    var snapshot = store.snapshot();
    var lacks = lacking.get();
    var found = problems.list();
    var status =
        SystemStatus.newBuilder()
            .setReady(lacks.isEmpty())
            .addAllLacking(lacks)
            .setRevision(snapshot.revision())
            .setCompiled(progress.compiled())
            .setPlanned(plans.revision())
            .setPlan(plans.text())
            .setVersion(version)
            .setUptimeSeconds(ManagementFactory.getRuntimeMXBean().getUptime() / 1000)
            .setProblems(found.size());
    found.stream()
        .flatMap(problem -> WaitingHost.of(problem).stream())
        .distinct()
        .sorted(Comparator.comparing(WaitingHost::name).thenComparing(WaitingHost::address))
        .forEach(
            host -> status.addWaitingBuilder().setName(host.name()).setAddress(host.address()));
    Mtu.carried(snapshot).ifPresent(status::setMtu);
    var all = members.get();
    status.setMembers(all.size());
    all.stream().filter(m -> !m.live()).forEach(m -> status.addSilentMembers(m.name()));
    chassis(snapshot).forEach(row -> status.addChassis(status(row, plans, elsewhere)));
    return status.build();
  }

  private static List<Row> chassis(Snapshot snapshot) {
    return snapshot.rows(Chassis.class).values().stream()
        .sorted(Comparator.comparing(Row::name))
        .toList();
  }

  private ChassisStatus status(Row chassis, PlanHashes plans, Map<String, Long> elsewhere) {
    var there = Optional.ofNullable(elsewhere.get(chassis.uuid().toString()));
    var own = progress.installed(chassis.uuid());
    var installed = own.isPresent() ? Optional.of(own.getAsLong()) : there;
    return ChassisStatus.newBuilder()
        .setUuid(chassis.uuid().toString())
        .setName(chassis.name())
        .setConnected(installed.isPresent())
        .setRemote(RemoteChassis.is(chassis))
        .setInstalled(installed.orElse(0L))
        .setPlan(plans.text(chassis.uuid()))
        .build();
  }
}
