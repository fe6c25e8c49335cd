package io.heddle.model.state;

import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Row;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.NetworkFunctionGroup;
import java.util.Optional;

/** The facts within rows of the configuration, such as a port's {@code up}, during a restore. */
final class FactFields {
  private FactFields() {}

  /** Returns the row of a backup with the facts of its present version. */
  static Message kept(Row saved, Row present) {
    if (Configuration.same(Optional.of(saved), Optional.of(present))) {
      return present.value();
    }
    var value = saved.value().toBuilder();
    var configuration = Configuration.columns(saved.kind());
    for (var column : saved.kind().columns()) {
      if (!configuration.contains(column) || isLearned(column, saved, present)) {
        value.clearField(column.field());
        if (column.isRepeated() || present.value().hasField(column.field())) {
          value.setField(column.field(), present.value().getField(column.field()));
        }
      }
    }
    return value.build();
  }

  /** Returns a row that was deleted since the backup, without the facts that hosts report. */
  static Message cleared(Row saved) {
    var value = saved.value().toBuilder();
    for (var column : saved.kind().columns()) {
      if (column.observed() && !column.name().equals("remote_chassis")) {
        value.clearField(column.field());
        if (column.options().getStartsFalse()) {
          column.write(value, false);
        }
      }
    }
    return value.build();
  }

  /** Clients may write these fields too, so the schema does not mark them as observed. */
  private static boolean isLearned(Column column, Row saved, Row present) {
    if (saved.value() instanceof NetworkFunctionGroup group) {
      return column.name().equals("network_function_active")
          && group
              .getNetworkFunctionList()
              .contains(present.as(NetworkFunctionGroup.class).getNetworkFunctionActive());
    }
    return column.name().equals("ipv6_prefix") && isDelegated(saved) && isDelegated(present);
  }

  private static boolean isDelegated(Row row) {
    return row.value() instanceof LogicalRouterPort port
        && Boolean.parseBoolean(port.getOptionsOrDefault("prefix", ""));
  }
}
