package io.heddle.model.problem;

import com.google.protobuf.Message;
import io.heddle.model.net.Quoted;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Finds options that must be "true" or "false" and are something else, such as "yes". As in OVN,
 * the default applies to them, which is rarely what the user wanted.
 */
public final class BooleanOptions {
  /** The option whose default lets traffic pass, so that it does not apply to invalid values. */
  public static final String DEFAULT_DROP = "default_acl_drop";

  private static final Set<String> DENIALS = Set.of("", "false", "no", "off", "0");

  private BooleanOptions() {}

  /** Whether a value of {@link #DEFAULT_DROP} drops frames: any does, except a clear denial. */
  public static boolean drops(String value) {
    return !DENIALS.contains(value.strip().toLowerCase(Locale.ROOT));
  }

  /** Reports each such option of a row. */
  static List<Problem> problems(Row row) {
    var problems = new ArrayList<Problem>();
    for (var column : row.kind().withBooleans()) {
      for (var entry : column.elements(row.value())) {
        var fields = ((Message) entry).getDescriptorForType().getFields();
        var key = String.valueOf(((Message) entry).getField(fields.get(0)));
        var value = String.valueOf(((Message) entry).getField(fields.get(1)));
        if (isWrong(column, key, value)) {
          boolean drops = key.equals(DEFAULT_DROP) && drops(value);
          var message =
              "%s[%s]: %s is neither true nor false, so %s; correct it"
                  .formatted(
                      column.name(),
                      key,
                      Quoted.of(value),
                      drops ? "it counts as true and drops frames" : "the default applies");
          problems.add(RowProblems.problem(row, message, drops ? Impact.FAILURE : Impact.DEGRADED));
        }
      }
    }
    return problems;
  }

  private static boolean isWrong(Column column, String key, String value) {
    return column.options().getBooleansList().contains(key)
        && !value.isEmpty()
        && !value.equalsIgnoreCase("true")
        && !value.equalsIgnoreCase("false");
  }
}
