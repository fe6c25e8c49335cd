package io.heddle.model.schema;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Writes one field of builders of one class through the {@link GeneratedMethods}, which are linked
 * at the first write, as in {@link FieldReader}.
 */
final class FieldWriter {
  private final FieldDescriptor field;
  private final Class<? extends Message> type;
  private BiFunction<Message.Builder, Object, Object> setter;

  private FieldWriter(FieldDescriptor field, Class<? extends Message> type) {
    this.field = field;
    this.type = type;
  }

  static FieldWriter of(FieldDescriptor field, Class<? extends Message> type) {
    return new FieldWriter(field, type);
  }

  private BiFunction<Message.Builder, Object, Object> linkedSetter() {
    var linked = setter;
    if (linked == null) {
      linked = setter();
      setter = linked;
    }
    return linked;
  }

  private BiFunction<Message.Builder, Object, Object> setter() {
    if (TextMaps.serve(field)) {
      var putting = method(type, "putall" + GeneratedMethods.name(field));
      return (row, value) -> putting.apply(row.clearField(field), TextMaps.map((List<?>) value));
    }
    if (!GeneratedMethods.serve(field)) {
      return (row, value) -> row.setField(field, value);
    }
    if (!field.isRepeated()) {
      return method(type, "set" + GeneratedMethods.name(field));
    }
    var adding = method(type, "addall" + GeneratedMethods.name(field));
    return (row, value) -> adding.apply(row.clearField(field), value);
  }

  /** Links a method of the message's builder. */
  @SuppressWarnings("unchecked")
  private static BiFunction<Message.Builder, Object, Object> method(
      Class<? extends Message> type, String name) {
    var builders =
        Arrays.stream(type.getDeclaredClasses()).filter(Message.Builder.class::isAssignableFrom);
    return GeneratedMethods.method(BiFunction.class, builders, name, 1);
  }

  /** Sets the value like {@link Message.Builder#setField}. */
  void write(Message.Builder row, Object value) {
    var unused = linkedSetter().apply(row, value);
  }
}
