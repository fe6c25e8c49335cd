package io.heddle.northbound.migration;

import io.heddle.model.bgp.RoutingOptions;
import io.heddle.model.ovn.DeliberateDifference;
import io.heddle.model.ovn.OvnCaveats;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.problem.CompilerCheck;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.RowProblems;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.migration.follower.Obstacles;
import io.heddle.northbound.migration.follower.OvnNetwork;
import io.heddle.northbound.migration.follower.TrialImport;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.northbound.problem.ProblemMessages;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.api.MigrationReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.regex.Pattern;

/** Finds what would behave differently in a network of OVN, by importing and compiling it. */
public final class MigrationCheck {
  private static final Pattern LINK = Pattern.compile("\\[([^]]*)]\\(([^)]*)\\)");

  private final OvnNetwork network;
  private final Findings findings = new Findings();

  private MigrationCheck(OvnNetwork network) {
    this.network = network;
  }

  /** Without a southbound database, each chassis that the rows name is taken to exist. */
  public static MigrationReport of(OvnNetwork network, CompilerCheck compiler) {
    var schema = network.northbound().schema();
    var report = MigrationReport.newBuilder().setSchema(schema.version());
    report.setRows(
        schema
            .tables()
            .keySet()
            .toJavaStream()
            .mapToLong(t -> network.northbound().rows(t).size())
            .sum());
    boolean withHosts = !network.southbound().schema().tables().isEmpty();
    if (withHosts) {
      report.setHosts(network.chassis().size());
    }
    var obstacles = new ArrayList<>(Obstacles.of(network));
    var check = new MigrationCheck(network);
    check.hosts();
    check.dynamicRouting();
    check.unknownParts();
    check.losses();
    var conditions = new CaveatConditions(network);
    OvnCaveats.read().forEach((subject, note) -> check.caveat(subject, note, conditions));
    var differences = new ArrayList<>(check.findings.list());
    try {
      var imported = TrialImport.of(network);
      var snapshot = AssumedHosts.connect(withHosts ? imported : AssumedHosts.add(imported));
      var all = Difference.between(Snapshot.empty(), snapshot);
      new RowProblems().follow(snapshot, all).ifPresent(differences::addAll);
      differences.addAll(compiler.problems(snapshot));
    } catch (IOException e) {
      obstacles.add(new Problem(Impact.OUTAGE, "Migration", "import", e.getMessage()));
    }
    obstacles.forEach(problem -> report.addObstacles(ProblemMessages.of(problem)));
    differences.stream()
        .distinct()
        .sorted(Problem.ORDER)
        .forEach(problem -> report.addDifferences(ProblemMessages.of(problem)));
    return report.build();
  }

  private void hosts() {
    for (var chassis : network.chassis()) {
      var name = chassis.text("name");
      if (network.geneve(chassis).size() > 1) {
        findings.add(
            Impact.DEGRADED, "Chassis", name, "Heddle uses only one of its tunnel addresses");
      }
    }
    var key = Schema.rows().kind(LogicalSwitchPort.class).column("tunnel_key");
    for (var binding : network.southbound().rows("Port_Binding")) {
      if (binding.number("tunnel_key").orElse(0) > key.allocated().orElseThrow().getMax()) {
        findings.add(
            Impact.FAILURE,
            "PortBinding",
            binding.text("logical_port"),
            "Heddle needs its tunnel key itself, so the port does not work between hosts of OVN and of"
                + " Heddle; give it another requested-tnl-key");
      }
    }
  }

  /** OVN relies on FRR on each host, and Heddle imports none of the routes learned there. */
  private void dynamicRouting() {
    var message =
        "a moved host exchanges no routes with its FRR; add BgpPeer rows before you move one, see"
            + " docs/migration.md#with-bgp-or-evpn";
    network.northbound().rows("Logical_Router").stream()
        .filter(row -> row.entry("options", RoutingOptions.ENABLED).equalsIgnoreCase("true"))
        .forEach(row -> findings.add(Impact.OUTAGE, "LogicalRouter", name(row), message));
    network.northbound().rows("Logical_Switch").stream()
        .filter(row -> !row.entry("other_config", RoutingOptions.ENABLED + "-vni").isEmpty())
        .forEach(row -> findings.add(Impact.OUTAGE, "LogicalSwitch", name(row), message));
  }

  private void losses() {
    var conditions = new LossConditions(network);
    for (var loss : DeliberateDifference.losses()) {
      var message =
          "%s: %s See %s"
              .formatted(loss.effect().word(), loss.text().replace("`", ""), loss.effect().link());
      conditions
          .concerned(loss)
          .forEach(
              row -> findings.add(Impact.NOTICE, kind(row.table().name()), name(row), message));
    }
  }

  /** Reports the tables and columns of a newer OVN, where they have values. */
  private void unknownParts() {
    for (var table : network.northbound().schema().tables().values()) {
      var known = OvnSchema.database().table(table.name());
      for (var row : network.northbound().rows(table.name())) {
        if (known.isEmpty()) {
          findings.add(
              Impact.FAILURE, table.name(), name(row), "not imported: Heddle has no such table");
          continue;
        }
        for (var column : table.columns().keySet()) {
          if (known.get().column(column).isEmpty() && CaveatConditions.isSet(row, column)) {
            findings.add(
                Impact.FAILURE,
                kind(table.name()),
                name(row),
                column + ": not imported: Heddle has no such column");
          }
        }
      }
    }
  }

  /**
   * @param subject as in {@link OvnCaveats#read}
   */
  private void caveat(String subject, String note, CaveatConditions conditions) {
    var words = subject.split("[ :]", 3);
    if (words.length == 1 || note.endsWith(", as in OVN")) {
      return;
    }
    var pages =
        LINK.matcher(note).results().map(link -> "docs/" + link.group(2)).distinct().toList();
    var text = LINK.matcher(note).replaceAll("$1").replace("`", "");
    var message =
        "%s: %s; see %s".formatted(subject.split(" ", 2)[1], text, String.join(", ", pages));
    for (var row : network.northbound().rows(words[0])) {
      if (conditions.apply(subject, row)) {
        findings.add(Impact.NOTICE, kind(words[0]), name(row), message);
      }
    }
  }

  private static String kind(String table) {
    return OvnSchema.table(table).kind().name();
  }

  private static String name(DatabaseRow row) {
    return row.text("name").isEmpty() ? row.uuid().toString() : row.text("name");
  }
}
