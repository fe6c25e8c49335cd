package io.heddle.model.schema;

import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads {@code external_ids} of any kind of row as a map. {@link Column#elements} would make
 * protobuf keep a second copy of the entries with each row that is read.
 */
public final class ExternalIds {
  /** The key with the owner of a row, which {@code apply --prune} writes. */
  public static final String OWNER = "heddle-owner";

  /** The key with the name of a port of the everyday commands. */
  public static final String PORT = "heddle-port";

  /** The same for a group. */
  public static final String GROUP = "heddle-group";

  /** The same for a network. */
  public static final String NETWORK = "heddle-network";

  private static final ClassValue<Function<Message, Map<String, String>>> GETTERS =
      new ClassValue<>() {
        @Override
        @SuppressWarnings("unchecked") // Each field of this name is a map of texts.
        protected Function<Message, Map<String, String>> computeValue(Class<?> type) {
          return GeneratedMethods.method(Function.class, Stream.of(type), "getExternalIdsMap", 0);
        }
      };

  private ExternalIds() {}

  public static boolean existIn(Kind kind) {
    return kind.descriptor().findFieldByName("external_ids") != null;
  }

  /** Returns the entries of a row; its kind must have them. */
  public static Map<String, String> of(Message row) {
    return GETTERS.get(row.getClass()).apply(row);
  }

  /** Returns the row with one entry added or replaced. */
  public static Message with(Message row, String key, String value) {
    var field = row.getDescriptorForType().findFieldByName("external_ids");
    var changed = row.toBuilder();
    var entry = changed.newBuilderForField(field);
    entry.setField(field.getMessageType().findFieldByName("key"), key);
    entry.setField(field.getMessageType().findFieldByName("value"), value);
    if (of(row).containsKey(key)) {
      var others = new ArrayList<Object>((List<?>) row.getField(field));
      others.removeIf(other -> ((MapEntry<?, ?>) other).getKey().equals(key));
      changed.setField(field, others);
    }
    return changed.addRepeatedField(field, entry.build()).build();
  }
}
