package io.heddle.model.schema;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts between a map of texts and the list of entries that {@link MessageOrBuilder#getField}
 * returns. Protobuf's own conversion keeps both forms in the row for good, which adds a fifth to
 * the memory of rows with {@code external_ids}.
 */
final class TextMaps {
  private TextMaps() {}

  static boolean serve(FieldDescriptor field) {
    return field.isMapField()
        && field.getMessageType().getFields().stream()
            .allMatch(part -> part.getJavaType() == JavaType.STRING);
  }

  /** Returns an empty entry of the field. */
  @SuppressWarnings("unchecked")
  static MapEntry<Object, Object> prototype(FieldDescriptor field, MessageOrBuilder row) {
    return (MapEntry<Object, Object>)
        row.getDefaultInstanceForType().newBuilderForType().newBuilderForField(field).build();
  }

  static List<Message> entries(Map<?, ?> map, MapEntry<Object, Object> prototype) {
    if (map.isEmpty()) {
      return List.of();
    }
    var entries = new ArrayList<Message>(map.size());
    map.forEach(
        (key, value) ->
            entries.add(prototype.newBuilderForType().setKey(key).setValue(value).buildPartial()));
    return Collections.unmodifiableList(entries);
  }

  /** Takes entries of Protobuf or of Java. */
  static Map<Object, Object> map(List<?> entries) {
    var map = new LinkedHashMap<Object, Object>();
    for (var element : entries) {
      if (element instanceof Map.Entry<?, ?> plain) {
        map.put(plain.getKey(), plain.getValue());
      } else {
        var entry = (Message) element;
        var parts = entry.getDescriptorForType();
        map.put(
            entry.getField(parts.findFieldByNumber(1)), entry.getField(parts.findFieldByNumber(2)));
      }
    }
    return map;
  }
}
