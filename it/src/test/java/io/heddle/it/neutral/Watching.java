package io.heddle.it.neutral;

import io.heddle.model.state.Snapshot;
import io.heddle.v1.Capture;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** An operator who captures all packets at all ports and tunnels. */
public final class Watching {
  private Watching() {}

  /** Gives the commands of a packet file that start captures and counters for the present rows. */
  public static void start(Supplier<Snapshot> rows, Consumer<List<String>> commands) {
    // The first round creates the row that the second one names.
    for (int round = 0; round < 2; round++) {
      var edits = new RowEdits(rows.get(), Set.of());
      capture(edits);
      edits.entries(LogicalSwitch.class, "other_config", "count_routers=true");
      var additions =
          edits.additions().stream().flatMap(one -> one.command("add", rows.get()).stream());
      commands.accept(Stream.concat(edits.creations().stream(), additions).toList());
    }
  }

  static void capture(RowEdits rows) {
    rows.one(Capture.class, any -> true, "capture_key=1 member=" + RowEdits.MARK)
        .ifPresent(
            uuid ->
                rows.each(LogicalSwitchPort.class, port -> !port.hasCapture(), "capture=" + uuid));
    for (var host : rows.all(Chassis.class, any -> true).keySet()) {
      rows.each(Capture.class, row -> !row.getChassisList().contains(host), "chassis=" + host);
    }
    Stream.concat(
            rows.all(LogicalSwitch.class, any -> true).values().stream()
                .map(LogicalSwitch::getTunnelKey),
            rows.all(LogicalRouter.class, any -> true).values().stream()
                .map(LogicalRouter::getTunnelKey))
        .forEach(
            key ->
                rows.each(
                    Capture.class,
                    row -> !row.getDatapathsList().contains(key),
                    "datapaths=" + key));
  }
}
