package io.heddle.northbound.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ListedRows;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.ChassisView;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.HostActivity;
import io.heddle.v1.SharedTunnel;
import io.heddle.v1.api.Activity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the hosts with their connections. */
@Command(
    name = "chassis",
    description =
        "Shows the hosts: their connections, the revision they run, their flows and tunnels.")
final class ChassisCommand extends Subcommand {

  @Option(names = "--json", description = "print one host per line, as JSON")
  private boolean json;

  @Override
  public Integer call() {
    try (var client = connect()) {
      var tunnels = ListedRows.of(client, List.of(Encap.class, SharedTunnel.class));
      var activity = client.northbound().activity();
      var hosts = hosts(ListedRows.list(client, Chassis.class), tunnels, activity);
      if (json) {
        hosts.forEach(host -> out().println(json(host)));
      } else {
        long newest =
            activity.getMembersList().stream().mapToLong(m -> m.getRevision()).max().orElse(0);
        out().print(new ChassisView(newest, hosts).text());
        out().print(incomplete(activity.getSilentMembersList()));
      }
    }
    return 0;
  }

  private static List<ChassisView.Host> hosts(
      List<Row> rows, RowSource tunnels, Activity activity) {
    var states = new HashMap<String, HostActivity>();
    for (var member : activity.getMembersList()) {
      member.getHostsList().forEach(host -> states.put(host.getUuid(), host));
    }
    var hosts = new ArrayList<ChassisView.Host>();
    for (var row : rows) {
      var state = states.getOrDefault(row.uuid().toString(), HostActivity.getDefaultInstance());
      var installed =
          state.getOpenflow().isEmpty()
              ? OptionalLong.empty()
              : OptionalLong.of(state.getInstalled());
      hosts.add(new ChassisView.Host(row, ChassisView.encaps(row, tunnels), state, installed));
    }
    return hosts;
  }

  private static String incomplete(List<String> silent) {
    return silent.isEmpty()
        ? ""
        : RowText.safe(
            "Incomplete: no answer from member %s, so the state of its hosts is missing.%n"
                .formatted(String.join(", ", silent)));
  }

  private static JsonObject json(ChassisView.Host host) {
    var object = host.json();
    object.add("activity", JsonParser.parseString(RowText.json(host.activity())));
    return object;
  }
}
