package io.heddle.northbound.client;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.heddle.model.PortClaims;
import io.heddle.model.net.SimilarNames;
import io.heddle.model.schema.Row;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.ListedRows;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.client.text.TextTable;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import io.heddle.v1.api.RowMessage;
import io.heddle.v1.api.SystemStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Shows switches and their ports. */
@Command(
    name = "show",
    description = "Shows switches and their ports, with the host and state of each port.",
    mixinStandardHelpOptions = true)
final class ShowCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Parameters(arity = "0..1", paramLabel = "SWITCH", description = "only this switch")
  private String only = "";

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  /** The switches to show, with all rows that are needed for it. */
  private static final class Network {
    private final SystemStatus status;
    private final List<RowMessage> switches;
    private final ListedRows rows;
    private final Map<String, List<RowMessage>> ports;

    Network(HeddleClient client, SystemStatus status, List<RowMessage> switches) {
      this.status = status;
      this.switches = switches;
      var listed = list(client, LogicalSwitchPort.class);
      var all = new ArrayList<>(listed);
      all.addAll(list(client, Chassis.class));
      all.addAll(list(client, PortBinding.class));
      this.rows = new ListedRows(all);
      this.ports =
          listed.stream().collect(Collectors.groupingBy(row -> port(row).getLogicalSwitch()));
    }

    List<RowMessage> ports(RowMessage ofSwitch) {
      return ports.getOrDefault(ofSwitch.getUuid(), List.of());
    }

    LogicalSwitchPort port(RowMessage row) {
      return rows.row(LogicalSwitchPort.class, UUID.fromString(row.getUuid()))
          .orElseThrow()
          .as(LogicalSwitchPort.class);
    }

    /** The interfaces that claim a port, the current one first. */
    List<PortBinding> bindings(LogicalSwitchPort port) {
      return PortClaims.of(port, rows).accepted().stream()
          .map(claim -> claim.as(PortBinding.class))
          .toList();
    }

    String host(PortBinding binding) {
      return Optional.of(binding.getChassis())
          .filter(uuid -> !uuid.isEmpty())
          .flatMap(uuid -> rows.row(Chassis.class, UUID.fromString(uuid)))
          .map(Row::name)
          .orElse("");
    }
  }

  @Override
  public Integer call() {
    try (var client = heddlectl.connect(spec.commandLine())) {
      var status = client.status();
      var all = list(client, LogicalSwitch.class);
      var switches =
          all.stream().filter(row -> only.isEmpty() || RowText.name(row).equals(only)).toList();
      if (!only.isEmpty() && switches.isEmpty()) {
        var similar = SimilarNames.hint(only, all.stream().map(RowText::name).toList());
        spec.commandLine()
            .getErr()
            .println(RowText.safe("There is no logical switch " + only + similar + "."));
        return ErrorMessages.NOT_FOUND;
      }
      var network = new Network(client, status, switches);
      var out = spec.commandLine().getOut();
      out.print(json ? RowText.pretty(json(network)) + "\n" : text(network));
      out.flush();
    }
    return 0;
  }

  private static List<RowMessage> list(HeddleClient client, Class<? extends Message> kind) {
    return client.list(kind.getSimpleName(), List.of());
  }

  private static String text(Network network) {
    if (network.switches.isEmpty()) {
      return "There are no switches.\n";
    }
    int mtu = network.status.getMtu();
    var table =
        new TextTable("SWITCH", "KEY", "MTU", "PORT", "ADDRESSES", "HOST", "INTERFACE", "UP");
    for (var row : network.switches) {
      var name = RowText.name(row);
      var key = "" + ((LogicalSwitch) RowText.value(row)).getTunnelKey();
      var size = mtu == 0 ? "" : "" + mtu;
      var ports = network.ports(row);
      if (ports.isEmpty()) {
        table.add(name, key, size, "", "", "", "", "");
      }
      for (var each : ports) {
        var port = network.port(each);
        var bindings = network.bindings(port);
        var current = bindings.isEmpty() ? PortBinding.getDefaultInstance() : bindings.get(0);
        var more = bindings.size() > 1 ? " and " + (bindings.size() - 1) + " more" : "";
        table.add(
            name,
            key,
            size,
            port.getName(),
            String.join(", ", port.getAddressesList()),
            network.host(current) + more,
            current.getInterface(),
            port.getUp() ? "up" : "down");
      }
    }
    return table.text();
  }

  /** The same members as those that the console prints. */
  private static JsonObject json(Network network) {
    var switches = new JsonArray();
    for (var row : network.switches) {
      var ports = new JsonArray();
      for (var port : network.ports(row)) {
        var object = RowText.row(port);
        object.remove("logical_switch");
        object.add("bindings", bindings(network, port));
        ports.add(object);
      }
      var object = RowText.row(row);
      if (network.status.getMtu() != 0) {
        object.addProperty("mtu", network.status.getMtu());
      }
      object.add("ports", ports);
      switches.add(object);
    }
    var object = new JsonObject();
    object.addProperty("revision", network.status.getRevision());
    object.add("switches", switches);
    return object;
  }

  private static JsonArray bindings(Network network, RowMessage port) {
    var bindings = new JsonArray();
    for (var binding : network.bindings(network.port(port))) {
      var object = new JsonObject();
      object.addProperty("chassis", network.host(binding));
      object.addProperty("interface", binding.getInterface());
      object.addProperty("ofport", binding.getOfport());
      bindings.add(object);
    }
    return bindings;
  }
}
