package io.heddle.northbound.view;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.SimilarNames;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The command {@code show}: switches and their ports.
 *
 * @param mtu the MTU of the network; 0 if it is not known
 * @param rows has the ports, their bindings and the chassis
 */
public record SwitchesView(long revision, int mtu, List<Row> switches, RowSource rows) {
  /** The switches with this name, or all if the name is empty. */
  public static List<Row> named(String name, List<Row> all) {
    return all.stream().filter(row -> name.isEmpty() || row.name().equals(name)).toList();
  }

  /** The error message for a name that no switch has. */
  public static String unknown(String name, List<Row> all) {
    var similar = SimilarNames.hint(name, all.stream().map(Row::name).toList());
    return "There is no logical switch " + name + similar + ".";
  }

  public String text() {
    if (switches.isEmpty()) {
      return "There are no switches.\n";
    }

    var table =
        new TextTable("SWITCH", "KEY", "MTU", "PORT", "ADDRESSES", "HOST", "INTERFACE", "UP");
    var size = mtu == 0 ? "" : Integer.toString(mtu);
    for (var row : switches) {
      var key = Integer.toString(row.as(LogicalSwitch.class).getTunnelKey());
      var ports = ports(row);
      if (ports.isEmpty()) {
        table.add(row.name(), key, size, "", "", "", "", "");
      }
      for (var each : ports) {
        var port = each.as(LogicalSwitchPort.class);
        var bindings = bindings(each);
        var current = bindings.isEmpty() ? PortBinding.getDefaultInstance() : bindings.get(0);
        var more = bindings.size() > 1 ? " and " + (bindings.size() - 1) + " more" : "";
        table.add(
            row.name(),
            key,
            size,
            each.name(),
            String.join(", ", port.getAddressesList()),
            chassis(current) + (isRemote(current) ? " (remote)" : "") + more,
            current.getInterface(),
            port.getUp() ? "up" : "down");
      }
    }
    return table.text();
  }

  public JsonObject json() {
    var array = new JsonArray();
    for (var row : switches) {
      var ports = new JsonArray();
      ports(row).forEach(port -> ports.add(json(port)));
      var object = RowJson.of(row);
      if (mtu != 0) {
        object.addProperty("mtu", mtu);
      }
      object.add("ports", ports);
      array.add(object);
    }
    var answer = new JsonObject();
    answer.addProperty("revision", revision);
    answer.add("switches", array);
    return answer;
  }

  private JsonObject json(Row port) {
    var bindings = new JsonArray();
    for (var binding : bindings(port)) {
      var object = new JsonObject();
      object.addProperty("chassis", chassis(binding));
      object.addProperty("interface", binding.getInterface());
      if (isRemote(binding)) {
        object.addProperty("remote", true);
      } else {
        object.addProperty("ofport", binding.getOfport());
      }
      bindings.add(object);
    }
    var object = RowJson.of(port);
    object.remove("logical_switch");
    object.add("bindings", bindings);
    return object;
  }

  private List<Row> ports(Row logicalSwitch) {
    return SortedRows.referring(rows, LogicalSwitchPort.class, "logical_switch", logicalSwitch);
  }

  /** The interfaces with an accepted claim of the port, the current one first. */
  private List<PortBinding> bindings(Row port) {
    return PortClaims.of(port.as(LogicalSwitchPort.class), rows).accepted().stream()
        .map(claim -> claim.as(PortBinding.class))
        .toList();
  }

  private boolean isRemote(PortBinding binding) {
    return !binding.getChassis().isEmpty()
        && RemoteChassis.is(UUID.fromString(binding.getChassis()), rows);
  }

  private String chassis(PortBinding binding) {
    return Optional.of(binding.getChassis())
        .filter(uuid -> !uuid.isEmpty())
        .flatMap(uuid -> rows.row(Chassis.class, UUID.fromString(uuid)))
        .map(Row::name)
        .orElse("");
  }
}
