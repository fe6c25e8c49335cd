package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.northbound.command.CommandFailure;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads the fields of requests. */
final class Fields {
  private Fields() {}

  static Optional<String> given(String text) {
    return Optional.of(text).filter(own -> !own.isEmpty());
  }

  static <T> Optional<T> given(boolean present, T value) {
    return present ? Optional.of(value) : Optional.empty();
  }

  static <E extends Enum<E>> E choice(Class<E> type, String field, String text) {
    var all = List.of(type.getEnumConstants());
    return all.stream()
        .filter(one -> one.name().equalsIgnoreCase(text.strip()))
        .findFirst()
        .orElseThrow(
            () ->
                CommandFailure.invalid(
                    "%s: \"%s\" is none of %s"
                        .formatted(field, text, all.toString().toLowerCase(Locale.ROOT))));
  }

  /**
   * Refuses a request that gives one of these fields another value. Both messages must spell values
   * alike.
   */
  static void keep(String subject, Message wanted, Message present, String... fields) {
    wanted
        .getAllFields()
        .forEach(
            (field, value) -> {
              if (List.of(fields).contains(field.getName())
                  && !value.equals(present.getField(field))) {
                throw CommandFailure.refused(
                    "%s exists with %s %s, which cannot change; remove it first"
                        .formatted(subject, field.getName(), present.getField(field)));
              }
            });
  }
}
