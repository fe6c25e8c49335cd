package io.heddle.northbound.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.client.text.TextTable;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.HostActivity;
import io.heddle.v1.SharedTunnel;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.RowMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Shows the hosts with their connections. */
@Command(
    name = "chassis",
    description =
        "Shows the hosts: their connections, the revision they run, their flows and tunnels.",
    mixinStandardHelpOptions = true)
final class ChassisCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Option(names = "--json", description = "print one host per line, as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var out = spec.commandLine().getOut();
    try (var client = heddlectl.connect(spec.commandLine())) {
      var encaps = encaps(client);
      var activity = client.activity();
      var hosts = new HashMap<String, HostActivity>();
      activity
          .getMembersList()
          .forEach(
              member -> member.getHostsList().forEach(host -> hosts.put(host.getUuid(), host)));
      var table =
          new TextTable(
              "CHASSIS",
              "HOST",
              "ENCAPS",
              "MTU",
              "OVSDB",
              "OPENFLOW",
              "INSTALLED",
              "FLOWS",
              "TUNNELS");
      for (var row : client.list("Chassis", List.of())) {
        var host = hosts.getOrDefault(row.getUuid(), HostActivity.getDefaultInstance());
        var its = encaps.getOrDefault(row.getUuid(), List.of());
        if (json) {
          out.println(json(row, host, its));
        }
        add(table, (Chassis) RowText.value(row), host, its);
      }
      if (!json) {
        out.print(table.text());
        out.print(errors(hosts.values()));
        out.print(end(activity));
      }
      out.flush();
    }
    return 0;
  }

  private static void add(TextTable table, Chassis row, HostActivity host, List<String> encaps) {
    boolean connected = !host.getOpenflow().isEmpty();
    table.add(
        row.getName(),
        row.getHostname(),
        String.join(", ", encaps),
        host.getMtu() == 0 ? "" : Integer.toUnsignedString(host.getMtu()),
        host.getOvsdb().isEmpty() ? "-" : host.getOvsdb(),
        connected ? host.getOpenflow() : "-",
        connected ? Long.toUnsignedString(host.getInstalled()) : "",
        connected ? Integer.toUnsignedString(host.getFlows()) : "",
        host.getOvsdb().isEmpty() ? "" : Integer.toUnsignedString(host.getTunnels()));
  }

  private static String errors(Collection<HostActivity> hosts) {
    return hosts.stream()
        .filter(host -> !host.getLastError().isEmpty())
        .sorted(Comparator.comparing(HostActivity::getName))
        .map(host -> "Last error of " + host.getName() + ": " + host.getLastError())
        .map(line -> RowText.safe(line) + "\n")
        .collect(Collectors.joining());
  }

  private static String end(Activity activity) {
    long newest =
        activity.getMembersList().stream().mapToLong(m -> m.getRevision()).max().orElse(0);
    var silent = activity.getSilentMembersList();
    return "The newest revision is "
        + newest
        + ".\n"
        + (silent.isEmpty()
            ? ""
            : RowText.safe(
                "Incomplete: no answer from member %s, so the state of its hosts is missing.%n"
                    .formatted(String.join(", ", silent))));
  }

  /** The tunnel endpoints of each chassis, by its UUID. */
  private static Map<String, List<String>> encaps(HeddleClient client) {
    var encaps = new HashMap<String, List<String>>();
    for (var row : client.list("Encap", List.of())) {
      var encap = (Encap) RowText.value(row);
      encaps
          .computeIfAbsent(encap.getChassis(), chassis -> new ArrayList<>())
          .add(encap.getType() + ":" + encap.getIp());
    }
    for (var row : client.list("SharedTunnel", List.of())) {
      var tunnel = (SharedTunnel) RowText.value(row);
      encaps
          .computeIfAbsent(tunnel.getChassis(), chassis -> new ArrayList<>())
          .add(tunnel.getEncapsulation() + " (" + tunnel.getUse() + ")");
    }
    return encaps;
  }

  private static JsonObject json(RowMessage row, HostActivity host, List<String> encaps) {
    var object = RowText.row(row);
    var array = new JsonArray();
    encaps.forEach(array::add);
    object.add("encaps", array);
    object.add("activity", JsonParser.parseString(RowText.json(host)));
    return object;
  }
}
