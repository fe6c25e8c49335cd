package io.heddle.northbound.view;

import com.google.gson.JsonObject;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.HostActivity;
import io.heddle.v1.SharedTunnel;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The command {@code chassis}: hosts and their connections.
 *
 * @param revision the newest revision
 */
public record ChassisView(long revision, List<Host> hosts) {
  /**
   * A chassis with its state.
   *
   * @param encaps see {@link ChassisView#encaps}
   * @param activity its MTU, connections, flows and tunnels
   * @param installed the revision that its switch runs, if that is known
   */
  public record Host(Row row, List<String> encaps, HostActivity activity, OptionalLong installed) {
    /** The row with its tunnel endpoints. */
    public JsonObject json() {
      var object = RowJson.of(row);
      object.add("encaps", RowJson.strings(encaps));
      return object;
    }
  }

  /** The tunnel endpoints and shared tunnels of a chassis. */
  public static List<String> encaps(Row chassis, RowSource rows) {
    return Stream.concat(
            SortedRows.referring(rows, Encap.class, "chassis", chassis).stream()
                .map(row -> row.as(Encap.class))
                .map(encap -> encap.getType() + ":" + encap.getIp()),
            SortedRows.referring(rows, SharedTunnel.class, "chassis", chassis).stream()
                .map(row -> row.as(SharedTunnel.class))
                .map(tunnel -> tunnel.getEncapsulation() + " (" + tunnel.getUse() + ")"))
        .toList();
  }

  public String text() {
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
    var errors = new StringBuilder();
    for (var host : hosts) {
      table.add(cells(host));
      var error = host.activity().getLastError();
      if (!error.isEmpty()) {
        errors.append("Last error of " + host.row().name() + ": " + error + "\n");
      }
    }
    return table.text() + SafeText.lines(errors + "The newest revision is " + revision + ".\n");
  }

  private static List<String> cells(Host host) {
    var state = host.activity();
    boolean ovsdb = !state.getOvsdb().isEmpty();
    boolean openflow = !state.getOpenflow().isEmpty();
    var absent = RemoteChassis.is(host.row()) ? "remote" : "-";
    return List.of(
        host.row().name(),
        host.row().as(Chassis.class).getHostname(),
        String.join(", ", host.encaps()),
        state.getMtu() == 0 ? "" : Integer.toUnsignedString(state.getMtu()),
        ovsdb ? state.getOvsdb() : absent,
        openflow ? state.getOpenflow() : absent,
        host.installed().isPresent() ? Long.toUnsignedString(host.installed().getAsLong()) : "",
        openflow ? Integer.toUnsignedString(state.getFlows()) : "",
        ovsdb ? Integer.toUnsignedString(state.getTunnels()) : "");
  }
}
