package io.heddle.web;

import com.google.common.base.Suppliers;
import com.google.protobuf.Message;
import io.heddle.model.activity.ActivityReport;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.observation.RowNames;
import io.heddle.model.problem.Problem;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.page.Page;
import io.heddle.northbound.view.ChassisView;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.Guard;
import io.heddle.v1.HostActivity;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The state of the controller, its members and its hosts. */
final class SystemData {
  private static final List<Class<? extends Message>> COUNTED =
      List.of(
          Chassis.class,
          LogicalSwitch.class,
          LogicalRouter.class,
          LogicalSwitchPort.class,
          Acl.class,
          Guard.class);

  private final WebSources sources;

  /** All browsers share one list, because it is sorted for each call. */
  private final Supplier<List<Problem>> problems;

  SystemData(WebSources sources) {
    this.sources = sources;
    this.problems =
        Suppliers.memoizeWithExpiration(sources.problems()::list, Duration.ofMillis(200));
  }

  Page.Pulse pulse() {
    var snapshot = sources.store().snapshot();
    var rows = new TreeMap<String, Integer>();
    COUNTED.forEach(type -> rows.put(type.getSimpleName(), snapshot.rows(type).size()));
    var all = problems.get();
    return Page.Pulse.newBuilder()
        .setMember(sources.cluster().self())
        .setRevision(snapshot.revision())
        .setCompiled(sources.progress().compiled())
        .addAllLacking(sources.readiness().lacking())
        .setProblems(all.size())
        .setWorst(all.isEmpty() ? "" : all.getFirst().impact().text())
        .setProblemsTag(all.hashCode())
        .putAllRows(rows)
        .build();
  }

  Page.Problems problems(Request request) {
    var snapshot = sources.store().snapshot();
    var words = request.text("q").strip().toLowerCase(Locale.ROOT);
    var found =
        problems.get().stream()
            .filter(
                problem ->
                    String.join(
                            " ",
                            problem.impact().text(),
                            problem.kind(),
                            problem.name(),
                            problem.message())
                        .toLowerCase(Locale.ROOT)
                        .contains(words))
            .toList();
    return Page.Problems.newBuilder()
        .setTotal(found.size())
        .addAllProblems(found.stream().limit(WebLimits.LIST).map(p -> shown(p, snapshot)).toList())
        .build();
  }

  static Page.Problem shown(Problem problem, Snapshot snapshot) {
    var row =
        RowData.kind(problem.kind())
            .flatMap(
                kind ->
                    problem
                        .row()
                        .flatMap(uuid -> snapshot.row(kind, uuid))
                        .or(() -> RowData.named(kind, problem.name(), snapshot)));
    var advice = problem.advice();
    var shown =
        Page.Problem.newBuilder()
            .setImpact(problem.impact().text())
            .setKind(problem.kind())
            .setName(problem.name())
            .setFault(advice.fault())
            .setRemedy(advice.remedy());
    row.map(RowNames::of).ifPresent(shown::setRow);
    return shown.build();
  }

  CompletableFuture<Page.Hosts> hosts() {
    return sources
        .activity()
        .read()
        .thenApply(
            report ->
                Page.Hosts.newBuilder()
                    .addAllHosts(hosts(report))
                    .addAllMembers(members())
                    .build());
  }

  private List<Page.Host> hosts(ActivityReport report) {
    var snapshot = sources.store().snapshot();
    var seen = new HashMap<String, Map.Entry<String, HostActivity>>();
    for (var member : report.members()) {
      member
          .getHostsList()
          .forEach(host -> seen.put(host.getUuid(), Map.entry(member.getMember(), host)));
    }
    return snapshot.rows(Chassis.class).values().stream()
        .sorted(Comparator.comparing(Row::name))
        .map(
            row -> {
              var uuid = row.uuid().toString();
              var at = Optional.ofNullable(seen.get(uuid));
              var shown =
                  Page.Host.newBuilder()
                      .setRow(RowNames.of(row))
                      .setRemote(RemoteChassis.is(row))
                      .addAllTunnels(ChassisView.encaps(row, snapshot))
                      .setPorts(snapshot.index(PortBinding.class, "chassis", uuid).size())
                      .setMember(at.map(Map.Entry::getKey).orElse(""));
              at.map(Map.Entry::getValue).ifPresent(shown::setActivity);
              return shown.build();
            })
        .toList();
  }

  private List<Page.Member> members() {
    return sources.cluster().members().stream()
        .map(
            member ->
                Page.Member.newBuilder()
                    .setName(member.name())
                    .setAddress(member.address().orElse(""))
                    .setRole(
                        member.leads() ? "leader" : member.votes() ? "follower" : "catching up")
                    .setLive(member.live())
                    .setSelf(member.name().equals(sources.cluster().self()))
                    .setRevision(member.told().map(Cluster.Reached::revision).orElse(0L))
                    .build())
        .toList();
  }
}
