package io.heddle.model.schema;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Internal;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Reads one field of messages of one class, and of their builders, through the {@link
 * GeneratedMethods}. These are linked at the first read, which shortens the start of commands that
 * read few fields. No lock is needed: threads that race link the same methods.
 */
final class FieldReader {
  private final FieldDescriptor field;
  private final Class<? extends Message> type;
  private Function<MessageOrBuilder, Object> value;
  private Function<MessageOrBuilder, Object> presence;
  private Function<MessageOrBuilder, Object> count;

  private FieldReader(FieldDescriptor field, Class<? extends Message> type) {
    this.field = field;
    this.type = type;
  }

  static FieldReader of(FieldDescriptor field, Class<? extends Message> type) {
    return new FieldReader(field, type);
  }

  private Function<MessageOrBuilder, Object> linkedValue() {
    var linked = value;
    if (linked == null) {
      linked = reader();
      value = linked;
    }
    return linked;
  }

  private Function<MessageOrBuilder, Object> reader() {
    var getter = "get" + GeneratedMethods.name(field);
    if (TextMaps.serve(field)) {
      var map = method(type, getter + "map");
      var entry = TextMaps.prototype(field, Internal.getDefaultInstance(type));
      return row -> TextMaps.entries((Map<?, ?>) map.apply(row), entry);
    }
    return GeneratedMethods.serve(field)
        ? method(type, getter + (field.isRepeated() ? "list" : ""))
        : row -> row.getField(field);
  }

  private Function<MessageOrBuilder, Object> linkedPresence() {
    var linked = presence;
    if (linked == null) {
      linked = presence();
      presence = linked;
    }
    return linked;
  }

  private Function<MessageOrBuilder, Object> linkedCount() {
    var linked = count;
    if (linked == null) {
      linked = method(type, "get" + GeneratedMethods.name(field) + "count");
      count = linked;
    }
    return linked;
  }

  private Function<MessageOrBuilder, Object> presence() {
    if (field.isRepeated()) {
      var size = linkedCount();
      return row -> !size.apply(row).equals(0);
    }
    if (field.hasPresence()) {
      return method(type, "has" + GeneratedMethods.name(field));
    }
    var none = field.getDefaultValue();
    var read = linkedValue();
    return row -> !read.apply(row).equals(none);
  }

  /** Links a method of the interface that messages and builders share. */
  @SuppressWarnings("unchecked")
  private static Function<MessageOrBuilder, Object> method(
      Class<? extends Message> type, String name) {
    var shared =
        Arrays.stream(type.getInterfaces()).filter(MessageOrBuilder.class::isAssignableFrom);
    return GeneratedMethods.method(Function.class, shared, name, 0);
  }

  /** Returns the value like {@link MessageOrBuilder#getField}. */
  Object value(MessageOrBuilder row) {
    return linkedValue().apply(row);
  }

  /** Returns the number of elements of a repeated field. */
  int size(MessageOrBuilder row) {
    return (Integer) linkedCount().apply(row);
  }

  /** Returns the elements of a repeated field. */
  List<?> elements(MessageOrBuilder row) {
    return (List<?>) linkedValue().apply(row);
  }

  /**
   * Returns whether the field is set or, without presence, whether it is neither zero nor empty.
   */
  boolean isSet(MessageOrBuilder row) {
    return (Boolean) linkedPresence().apply(row);
  }
}
