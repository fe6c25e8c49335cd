package io.heddle.northbound.rowfile;

import com.google.protobuf.Any;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.northbound.rowfile.FileValue.Mapping;
import io.heddle.northbound.rowfile.FileValue.Scalar;
import io.heddle.northbound.rowfile.FileValue.Style;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.Set;

/** The fields of a row in a file that are not fields of its message. */
final class RowFields {
  static final Set<String> KIND = Set.of("kind", "@type");

  private static final Set<String> ALL = Set.of("kind", "@type", "uuid");

  /** Fields that {@code heddlectl} prints in addition, and ignores when it reads rows. */
  private static final Set<String> PRINTED = Set.of("created", "version");

  private RowFields() {}

  static Optional<Kind> kind(Mapping row) {
    var typed =
        text(row, "@type")
            .flatMap(url -> Schema.rows().kind(Any.newBuilder().setTypeUrl(url).build()));
    return typed.or(() -> text(row, "kind").flatMap(KindNames::named));
  }

  static String unknownKind(Mapping row) {
    return text(row, "@type")
        .or(() -> text(row, "kind"))
        .map(KindNames::unknown)
        .orElse("has no kind, such as \"kind\": \"LogicalSwitch\"");
  }

  static Optional<String> text(Mapping row, String field) {
    return row.fields().get(typed(row, field)) instanceof Scalar scalar
            && scalar.style() != Style.ABSENT
        ? Optional.of(scalar.text())
        : Optional.empty();
  }

  /** The field's name as the row has it, for instance "Kind" for "kind". */
  private static String typed(Mapping row, String field) {
    return row.fields().containsKey(field)
        ? field
        : row.fields().keySet().stream().filter(field::equalsIgnoreCase).findFirst().orElse(field);
  }

  /** The fields of the row's message. */
  static Mapping own(Kind kind, Mapping row) {
    var own = without(row, ALL);
    PRINTED.stream()
        .filter(name -> kind.descriptor().findFieldByName(name) == null)
        .forEach(own.fields()::remove);
    return own;
  }

  static Mapping without(Mapping row, Set<String> names) {
    var fields = new LinkedHashMap<>(row.fields());
    names.forEach(name -> fields.remove(typed(row, name)));
    return new Mapping(fields, row.line());
  }
}
