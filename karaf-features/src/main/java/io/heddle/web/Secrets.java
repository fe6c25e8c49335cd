package io.heddle.web;

import static io.heddle.model.schema.Secrets.HIDDEN;
import static io.heddle.model.schema.Secrets.isSecret;
import static io.heddle.model.schema.Secrets.suggestsSecret;

import io.heddle.model.schema.Column;
import io.heddle.v1.FieldDifference;
import io.heddle.v1.RowDifference;
import java.util.List;

/**
 * Keeps passwords and keys from the page, whatever the client's role, because screens are shared. A
 * value is secret if the schema marks it, or if its field or map key has the name of a secret.
 */
final class Secrets {
  private Secrets() {}

  /**
   * Returns the value, or a replacement if it is secret.
   *
   * @param value "key=value" for the entry of a map
   */
  static String shown(Column column, String value) {
    var key = column.isMap() ? value.substring(0, value.indexOf('=') + 1) : "";
    return isSecret(column) || suggestsSecret(column.name() + " " + key) ? key + HIDDEN : value;
  }

  /** Returns a row's difference without secrets. It still shows that one has changed. */
  static RowDifference shown(RowDifference row) {
    var columns = RowData.kind(row.getKind()).orElseThrow().columns();
    var shown = row.toBuilder().clearFields();
    for (var field : row.getFieldsList()) {
      var column =
          columns.stream().filter(c -> c.name().equals(field.getName())).findFirst().orElseThrow();
      shown.addFields(
          FieldDifference.newBuilder()
              .setName(field.getName())
              .addAllRemoved(shown(column, field.getRemovedList()))
              .addAllAdded(shown(column, field.getAddedList())));
    }
    return shown.build();
  }

  private static List<String> shown(Column column, List<String> values) {
    return values.stream().map(value -> shown(column, value)).toList();
  }
}
