package io.heddle.northbound.resource.value;

import com.google.common.base.Splitter;
import io.heddle.northbound.failure.CommandFailure;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads the fields of requests. */
public final class Fields {
  private Fields() {}

  public static Optional<String> given(String text) {
    return Optional.of(text).filter(own -> !own.isEmpty());
  }

  public static <T> Optional<T> given(boolean present, T value) {
    return present ? Optional.of(value) : Optional.empty();
  }

  public static <E extends Enum<E>> E choice(Class<E> type, String field, String text) {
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

  /** Returns the values of a list, in which one empty text stands for none. */
  public static List<String> nonEmpty(String field, List<String> list) {
    if (list.size() > 1 && list.contains("")) {
      throw CommandFailure.invalid(field + ": the list has an empty value");
    }
    return list.contains("") ? List.of() : list;
  }

  /** Returns the values that commas separate. */
  public static List<String> split(String field, String text) {
    var values = Splitter.on(',').trimResults().splitToList(text);
    if (values.contains("")) {
      throw CommandFailure.invalid(field + ": a value is empty");
    }
    return values.stream().distinct().toList();
  }

  /** Refuses a deletion that gives a field, but not with the resource's value. */
  public static void checkPlace(String subject, String field, String wanted, String present) {
    if (!wanted.isEmpty() && !wanted.equals(present)) {
      throw CommandFailure.refused(
          "%s has the %s %s, not %s; leave the field out to remove it anyway"
              .formatted(subject, field, given(present).orElse("\"\""), wanted));
    }
  }
}
