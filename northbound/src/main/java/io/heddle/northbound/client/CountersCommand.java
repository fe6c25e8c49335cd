package io.heddle.northbound.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.heddle.model.counter.CountedRule;
import io.heddle.model.counter.RowCount;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.client.text.TextTable;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import io.heddle.v1.api.CountedRow;
import io.heddle.v1.api.Filter;
import io.heddle.v1.api.ListCountersRequest;
import io.heddle.v1.api.ListCountersResponse;
import io.heddle.v1.api.RowMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Shows how many packets each access rule decided about. */
@Command(
    name = "counters",
    description = "Shows how many packets each access rule decided about, on all hosts.",
    mixinStandardHelpOptions = true)
final class CountersCommand implements Callable<Integer> {
  private static final int PAGE = 1_000;

  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Option(names = "--switch", paramLabel = "NAME", description = "only rules of this switch")
  private String ofSwitch = "";

  @Option(
      names = "--port-group",
      paramLabel = "NAME",
      description = "only rules of this port group")
  private String ofGroup = "";

  @Option(names = "--rule", paramLabel = "NAME", description = "only rules with this name or UUID")
  private String rule = "";

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var out = spec.commandLine().getOut();
    try (var client = heddlectl.connect(spec.commandLine())) {
      var counted = client.counters(request());
      var rules = rules(client, counted);
      out.print(json ? json(rules, counted) + "\n" : text(rules, counted));
      out.flush();
    }
    return 0;
  }

  private ListCountersRequest request() {
    var request = ListCountersRequest.newBuilder().setKind("Acl").setPageSize(PAGE);
    filter(request, "switches", ofSwitch);
    filter(request, "port_groups", ofGroup);
    if (KindParameter.isUuid(rule)) {
      if (request.getFiltersCount() > 0) {
        throw new ParameterException(
            spec.commandLine(), "--rule with a UUID cannot be combined with other filters");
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

  private static List<CountedRule> rules(HeddleClient client, ListCountersResponse counted) {
    if (counted.getRowsCount() == 0) {
      return List.of();
    }
    var names = new HashMap<String, String>();
    for (var kind : List.<Class<? extends Message>>of(LogicalSwitch.class, PortGroup.class)) {
      client
          .list(kind.getSimpleName(), List.of())
          .forEach(row -> names.put(row.getUuid(), RowText.name(row)));
    }
    return counted.getRowsList().stream()
        .map(row -> rule(row, names))
        .sorted(CountedRule.ORDER)
        .toList();
  }

  private static CountedRule rule(CountedRow row, Map<String, String> names) {
    var count =
        new RowCount(row.getPackets(), row.getBytes(), row.getReplyPackets(), row.getReplyBytes());
    return CountedRule.of(
        UUID.fromString(row.getRow().getUuid()),
        (Acl) RowText.value(row.getRow()),
        uuid -> names.getOrDefault(uuid, uuid),
        count);
  }

  private static String text(List<CountedRule> rules, ListCountersResponse counted) {
    var table = new TextTable(CountedRule.COLUMNS.toArray(String[]::new));
    rules.forEach(counts -> table.add(counts.words().toArray(String[]::new)));
    var incomplete = CountedRule.incomplete(counted.getSilentChassisList());
    return (rules.isEmpty() ? "" : table.text())
        + (incomplete.isEmpty() ? "" : RowText.safe(incomplete) + "\n");
  }

  private static String json(List<CountedRule> rules, ListCountersResponse counted) {
    var rows = new HashMap<String, RowMessage>();
    counted.getRowsList().forEach(row -> rows.put(row.getRow().getUuid(), row.getRow()));
    var array = new JsonArray();
    for (var counts : rules) {
      var object = RowText.row(rows.get(counts.uuid().toString()));
      object.add("owners", strings(counts.owners()));
      object.addProperty("packets", counts.count().packets());
      object.addProperty("bytes", counts.count().bytes());
      object.addProperty("reply_packets", counts.count().replyPackets());
      object.addProperty("reply_bytes", counts.count().replyBytes());
      array.add(object);
    }
    var answer = new JsonObject();
    answer.addProperty("revision", counted.getRevision());
    answer.add("rules", array);
    answer.add("silent_chassis", strings(counted.getSilentChassisList()));
    return RowText.pretty(answer);
  }

  private static JsonArray strings(List<String> texts) {
    var array = new JsonArray();
    texts.forEach(array::add);
    return array;
  }
}
