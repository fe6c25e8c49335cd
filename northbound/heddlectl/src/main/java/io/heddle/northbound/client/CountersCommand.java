package io.heddle.northbound.client;

import io.heddle.client.HeddleClient;
import io.heddle.model.counter.Counted;
import io.heddle.model.counter.RowCount;
import io.heddle.model.schema.Schema;
import io.heddle.model.store.Edit;
import io.heddle.northbound.client.argument.KindParameter;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ListedRows;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.CountersView;
import io.heddle.northbound.view.RowJson;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import io.heddle.v1.api.CountedRow;
import io.heddle.v1.api.Filter;
import io.heddle.v1.api.ListCountersRequest;
import io.heddle.v1.api.ListCountersResponse;
import java.util.HashMap;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows how many packets each access rule decided about. */
@Command(
    name = "counters",
    description = "Shows how many packets each access rule decided about, on all hosts.")
final class CountersCommand extends Subcommand {
  private static final int PAGE = 1_000;

  @Option(names = "--switch", paramLabel = "NAME", description = "only rules of this switch")
  private String ofSwitch = "";

  @Option(
      names = "--port-group",
      paramLabel = "NAME",
      description = "only rules of this port group")
  private String ofGroup = "";

  @Option(names = "--rule", paramLabel = "NAME", description = "only rules with this name or UUID")
  private String rule = "";

  @Option(
      names = "--start",
      paramLabel = "SWITCH",
      description = "count the traffic of the routers at this switch, for heddlectl top")
  private String start = "";

  @Option(names = "--stop", paramLabel = "SWITCH", description = "stop that")
  private String stop = "";

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    boolean switches = !(start + stop).isEmpty();
    if (switches
        && (json
            || (!start.isEmpty() && !stop.isEmpty())
            || !(ofSwitch + ofGroup + rule).isEmpty())) {
      throw usageError("--start and --stop cannot be combined with other options");
    }
    try (var client = connect()) {
      if (switches) {
        countRouters(client);
        return 0;
      }
      var counted = client.northbound().counters(request());
      var view =
          new CountersView(
              counted.getRevision(), rules(client, counted), counted.getSilentChassisList());
      out().print(json ? RowJson.pretty(view.json()) + "\n" : view.text());
    }
    return 0;
  }

  private void countRouters(HeddleClient client) {
    var kind = Schema.rows().kind(LogicalSwitch.class);
    var row = RowText.row(client.northbound().get(KindParameter.row(kind, start + stop)));
    var config = new HashMap<>(row.as(LogicalSwitch.class).getOtherConfigMap());
    config.compute(Counted.OPTION, (key, value) -> start.isEmpty() ? null : "true");
    var value = LogicalSwitch.newBuilder().putAllOtherConfig(config).build();
    var transaction =
        Edit.transaction(Edit.update(row.uuid(), value, "other_config")).toBuilder()
            .addPreconditions(Edit.unchanged(kind.type(), row.uuid(), row.version()));
    client.northbound().commit(transaction.build());
    out()
        .println(
            start.isEmpty()
                ? "The routers at this switch are no longer counted."
                : "The routers at this switch are counted. heddlectl top shows their traffic.");
  }

  private ListCountersRequest request() {
    var request = ListCountersRequest.newBuilder().setKind("Acl").setPageSize(PAGE);
    filter(request, "switches", ofSwitch);
    filter(request, "port_groups", ofGroup);
    if (KindParameter.isUuid(rule)) {
      if (request.getFiltersCount() > 0) {
        throw usageError("--rule with a UUID cannot be combined with other filters");
      }
      request.setUuid(rule);
    } else {
      filter(request, "name", rule);
    }
    return request.build();
  }

  private static void filter(ListCountersRequest.Builder request, String field, String value) {
    if (!value.isEmpty()) {
      request.addFilters(Filter.newBuilder().setField(field).setValue(value));
    }
  }

  private static List<CountersView.Rule> rules(HeddleClient client, ListCountersResponse counted) {
    if (counted.getRowsCount() == 0) {
      return List.of();
    }
    var owners = ListedRows.of(client, List.of(LogicalSwitch.class, PortGroup.class));
    return counted.getRowsList().stream()
        .map(row -> CountersView.Rule.of(RowText.row(row.getRow()), count(row), owners))
        .toList();
  }

  private static RowCount count(CountedRow row) {
    return new RowCount(
        row.getPackets(), row.getBytes(), row.getReplyPackets(), row.getReplyBytes());
  }
}
