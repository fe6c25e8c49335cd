package io.heddle.northbound.client;

import static io.heddle.v1.api.Stage.INSTALLED;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.heddle.client.HeddleClient;
import io.heddle.model.observation.ObservationLimits;
import io.heddle.model.observation.ObservationOptions;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.northbound.client.argument.KindParameter;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.ConnectionsView;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Follows the connections that hosts accept and refuse. */
@Command(
    name = "observe",
    description =
        "Prints accepted and refused connections with the rows that decided, and follows them.")
final class ObserveCommand extends Subcommand {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration MARGIN = Duration.ofSeconds(10);
  private static final Duration INSTALLING = Duration.ofSeconds(60);

  @Option(names = "--start", description = "start to observe the whole network, or the --switch")
  private boolean start;

  @Option(names = "--stop", description = "stop that")
  private boolean stop;

  @Option(names = "--switch", paramLabel = "NAME", description = "only in this switch or router")
  private String network = "";

  @Option(
      names = "--port",
      paramLabel = "NAME",
      description = "only from or to this logical port, or to the TCP or UDP port of this number")
  private String port = "";

  @Option(
      names = "--address",
      paramLabel = "ADDRESS",
      description = "only from or to this IP address or network")
  private String address = "";

  @Option(
      names = "--pod",
      paramLabel = "NAMESPACE/NAME",
      description = "only from or to this pod; without NAME, all pods of the namespace")
  private String pod = "";

  @Option(
      names = "--verdict",
      paramLabel = "VERDICT",
      description = "only " + ConnectionsView.VERDICTS + " connections; refused means not accepted")
  private String verdict = "";

  @Option(
      names = "--rule",
      paramLabel = "NAME",
      description = "only decisions of the row with this name or UUID")
  private String rule = "";

  @Option(
      names = "--limit",
      paramLabel = "NUMBER",
      description = "maximum number of earlier connections (default: 100)")
  private int limit = ObservationLimits.REPORT;

  @Option(names = "--once", description = "print the earlier connections as a table, and end")
  private boolean once;

  @Option(names = "--json", description = "print JSON: one connection per line, or one report")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    var query = query();
    try (var client = connect()) {
      if (start || stop) {
        client
            .northbound()
            .waitFor(
                client.northbound().commit(switching(client)).getRevision(), INSTALLED, INSTALLING);
        out().println(ConnectionsView.sampling(client.northbound().connections(query)));
      } else if (once) {
        var report = client.northbound().connections(query);
        out().print(json ? RowText.json(report) + "\n" : ConnectionsView.text(report));
      } else {
        follow(client, query);
      }
    }
    return 0;
  }

  private ConnectionQuery query() {
    try {
      if (start && stop) {
        throw new IllegalArgumentException("--start and --stop exclude each other");
      } else if ((start || stop) && !(port + address + pod + verdict + rule).isEmpty()) {
        throw new IllegalArgumentException("--start and --stop take no filter but --switch");
      } else if (limit < 1) {
        throw new IllegalArgumentException("--limit must be at least 1");
      }
      return ConnectionQuery.newBuilder()
          .setNetwork(network)
          .setPort(port)
          .setAddress(address)
          .setPod(pod)
          .addAllVerdicts(ConnectionsView.verdicts(verdict))
          .setRule(rule)
          .setLimit(limit)
          .build();
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
  }

  /** Sets or removes the option, unless its row changes meanwhile. */
  private Transaction switching(HeddleClient client) {
    if (!network.isEmpty()) {
      var kind = Schema.rows().kind(LogicalSwitch.class);
      var row = RowText.row(client.northbound().get(KindParameter.row(kind, network)));
      var config = switched(row.as(LogicalSwitch.class).getOtherConfigMap());
      return update(row, LogicalSwitch.newBuilder().putAllOtherConfig(config), "other_config");
    }
    var global =
        client.northbound().list("NbGlobal", List.of()).stream().findFirst().map(RowText::row);
    var options = global.map(row -> row.as(NbGlobal.class).getOptionsMap()).orElse(Map.of());
    var value = NbGlobal.newBuilder().putAllOptions(switched(options));
    return global
        .map(row -> update(row, value, "options"))
        .orElseGet(() -> Edit.transaction(Edit.put(UUID.randomUUID(), value.build())));
  }

  private Map<String, String> switched(Map<String, String> before) {
    var after = new HashMap<>(before);
    after.compute(ObservationOptions.OBSERVE, (key, value) -> start ? "true" : null);
    return after;
  }

  private static Transaction update(Row row, Message.Builder value, String field) {
    return Edit.transaction(Edit.update(row.uuid(), value.build(), field)).toBuilder()
        .addPreconditions(Edit.unchanged(row.kind().type(), row.uuid(), row.version()))
        .build();
  }

  /** Prints each sum again when it has grown. Notes go to the error output. */
  private void follow(HeddleClient client, ConnectionQuery query) throws InterruptedException {
    var notes = err();
    var most = query.toBuilder().setLimit(ObservationLimits.MOST_REPORT).build();
    var report = client.northbound().connections(query);
    print(report, Set.of());
    var printed = sums(report);
    // Sums beyond the limit are old, and must not appear as news.
    var all = client.northbound().connections(most);
    long newest = report.getConnectionsCount() == 0 ? 0 : last(report.getConnections(0));
    all.getConnectionsList().stream().filter(c -> last(c) < newest).forEach(printed::add);
    var note = "";
    for (report = all;
        !out().checkError();
        report = client.northbound().connections(recent(most, report))) {
      if (!note.equals(ConnectionsView.sampling(report))) {
        note = ConnectionsView.sampling(report);
        notes.println(RowText.safe(note));
      }
      if (!report.equals(all)
          && report.getTruncated()
          && report.getConnectionsList().stream().noneMatch(printed::contains)) {
        notes.println("Too many connections; some are left out. Use filters.");
      }
      print(report, printed);
      printed = sums(report);
      Thread.sleep(INTERVAL.toMillis());
    }
  }

  /** Asks only for news. The margin allows for the clocks of other members. */
  private static ConnectionQuery recent(ConnectionQuery query, ConnectionReport before) {
    if (before.getConnectionsCount() == 0) {
      return query;
    }
    long since = before.getConnections(0).getLast().getSeconds() - MARGIN.toSeconds();
    return query.toBuilder().setSince(Timestamp.newBuilder().setSeconds(since)).build();
  }

  private static long last(ObservedConnection connection) {
    return connection.getLast().getSeconds() * 1_000_000_000 + connection.getLast().getNanos();
  }

  private static Set<ObservedConnection> sums(ConnectionReport report) {
    return new HashSet<>(report.getConnectionsList());
  }

  private void print(ConnectionReport report, Set<ObservedConnection> printed) {
    for (int i = report.getConnectionsCount() - 1; i >= 0; i--) {
      var connection = report.getConnections(i);
      if (!printed.contains(connection)) {
        out().println(json ? RowText.json(connection) : ConnectionsView.line(connection));
      }
    }
  }
}
