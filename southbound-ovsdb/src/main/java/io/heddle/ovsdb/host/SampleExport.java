package io.heddle.ovsdb.host;

import io.heddle.model.observation.ObservationOptions;
import io.heddle.model.relation.Operation;
import io.heddle.ovsdb.wire.RowEdits;
import io.heddle.ovsdb.wire.RowValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/**
 * The rows by which a host exports samples to Heddle: a Flow_Sample_Collector_Set with Heddle's ID
 * and its IPFIX row. Other sets of collectors stay as they are.
 *
 * @param sets the rows of table Flow_Sample_Collector_Set
 * @param exporters the rows of table IPFIX
 */
public record SampleExport(
    io.vavr.collection.Map<UUID, RowValues> sets,
    io.vavr.collection.Map<UUID, RowValues> exporters) {
  static final String SETS = "Flow_Sample_Collector_Set";
  static final String EXPORTERS = "IPFIX";

  /**
   * Where a host sends its samples.
   *
   * @param target such as "192.0.2.1:4739"
   * @param token identifies the host in each record
   */
  public record Wanted(String target, String token) {
    private RowValues columns() {
      return RowValues.of()
          .with("targets", Set.of(target))
          .with("other_config", Map.of("virtual_obs_id", token, "enable-tunnel-sampling", "false"));
    }
  }

  /**
   * Returns the edits that the host needs.
   *
   * @param wanted empty if the host should export nothing
   */
  public static List<HostEdit> edits(HostState host, JoinRequest request, Optional<Wanted> wanted) {
    var bridge = request.bridge().flatMap(host::bridge).map(HostRows.Bridge::uuid);
    var edits = new ArrayList<HostEdit>();
    boolean right = false;
    for (var set : host.samples().sets()) {
      if (set._2.number("id").equals(OptionalLong.of(ObservationOptions.COLLECTOR_SET))) {
        if (bridge.filter(set._2.references("bridge")::contains).isPresent()
            && wanted.filter(to -> host.samples().exports(set._2, to)).isPresent()) {
          right = true;
        } else {
          edits.add(new HostEdit.RemoveCollectors(set._1));
        }
      }
    }
    if (!right && bridge.isPresent() && wanted.isPresent()) {
      edits.add(new HostEdit.AddCollectors(bridge.get(), wanted.get().columns()));
    }
    return edits;
  }

  /** The operations that add the set. */
  static List<Operation> added(UUID bridge, RowValues columns, int number) {
    var exporter = RowEdits.newRow("exporter" + number);
    return List.of(
        RowEdits.insert(EXPORTERS, exporter, columns),
        RowEdits.insert(
            SETS,
            RowEdits.newRow("collectors" + number),
            RowValues.of()
                .with("id", ObservationOptions.COLLECTOR_SET)
                .with("bridge", bridge)
                .with("ipfix", Set.of(exporter))
                .with("external_ids", Map.of(HostConfiguration.MARK, "observation"))));
  }

  private boolean exports(RowValues set, Wanted wanted) {
    var columns = wanted.columns();
    return set.references("ipfix").stream()
        .flatMap(uuid -> exporters.get(uuid).toJavaStream())
        .anyMatch(
            row ->
                row.texts("targets").equals(columns.texts("targets"))
                    && row.map("other_config").equals(columns.map("other_config")));
  }
}
