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
import io.heddle.northbound.view.ChassisView;
import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.Guard;
import io.heddle.v1.HostActivity;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NamedRow;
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
  /**
   * What the page asks for several times a second, to learn of changes.
   *
   * @param problemsTag changes with the problems
   * @param lacking why the member is not ready
   */
  record Pulse(
      String member,
      long revision,
      long compiled,
      List<String> lacking,
      int problems,
      int problemsTag,
      Map<String, Integer> rows) {}

  /**
   * @param row empty if the problem is not about a row that can be found
   */
  record ShownProblem(
      String impact, String kind, String name, String message, Optional<NamedRow> row) {}

  record ProblemList(int total, List<ShownProblem> problems) {}

  /**
   * @param member the member that controls it; empty if it is connected to none
   */
  record Host(
      NamedRow row,
      boolean remote,
      List<String> tunnels,
      int ports,
      String member,
      Optional<HostActivity> activity) {}

  record Member(
      String name, String address, String role, boolean live, boolean self, long revision) {}

  record Hosts(List<Host> hosts, List<Member> members) {}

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

  Pulse pulse() {
    var snapshot = sources.store().snapshot();
    var rows = new TreeMap<String, Integer>();
    COUNTED.forEach(type -> rows.put(type.getSimpleName(), snapshot.rows(type).size()));
    var all = problems.get();
    return new Pulse(
        sources.cluster().self(),
        snapshot.revision(),
        sources.progress().compiled(),
        sources.readiness().lacking(),
        all.size(),
        all.hashCode(),
        rows);
  }

  ProblemList problems(Request request) {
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
    return new ProblemList(
        found.size(), found.stream().limit(WebLimits.LIST).map(p -> shown(p, snapshot)).toList());
  }

  static ShownProblem shown(Problem problem, Snapshot snapshot) {
    var row =
        RowData.kind(problem.kind())
            .flatMap(
                kind ->
                    problem
                        .row()
                        .flatMap(uuid -> snapshot.row(kind, uuid))
                        .or(() -> RowData.named(kind, problem.name(), snapshot)));
    return new ShownProblem(
        problem.impact().text(),
        problem.kind(),
        problem.name(),
        problem.message(),
        row.map(RowNames::of));
  }

  CompletableFuture<Hosts> hosts() {
    return sources.activity().read().thenApply(report -> new Hosts(hosts(report), members()));
  }

  private List<Host> hosts(ActivityReport report) {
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
              return new Host(
                  RowNames.of(row),
                  RemoteChassis.is(row),
                  ChassisView.encaps(row, snapshot),
                  snapshot.index(PortBinding.class, "chassis", uuid).size(),
                  at.map(Map.Entry::getKey).orElse(""),
                  at.map(Map.Entry::getValue));
            })
        .toList();
  }

  private List<Member> members() {
    return sources.cluster().members().stream()
        .map(
            member ->
                new Member(
                    member.name(),
                    member.address().orElse(""),
                    member.leads() ? "leader" : member.votes() ? "follower" : "catching up",
                    member.live(),
                    member.name().equals(sources.cluster().self()),
                    member.told().map(Cluster.Reached::revision).orElse(0L)))
        .toList();
  }
}
