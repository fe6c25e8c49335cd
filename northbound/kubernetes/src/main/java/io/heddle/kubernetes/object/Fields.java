package io.heddle.kubernetes.object;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.heddle.model.schema.SharedTexts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A part of a Kubernetes object as JSON or YAML gives it: maps, lists, texts, numbers and booleans.
 * A part that is missing, or has another type than expected, reads as empty.
 */
public final class Fields {
  private static final Gson JSON = new Gson();
  private static final Fields MISSING = new Fields(Optional.empty());

  private final Optional<Object> value;

  private Fields(Optional<Object> value) {
    this.value = value;
  }

  /**
   * @param object its values may be parts of other objects
   */
  public static Fields of(Map<?, ?> object) {
    return new Fields(Optional.of(object));
  }

  /** Parses JSON that an object has as a text. Invalid JSON reads as empty. */
  public static Fields parse(String json) {
    try {
      return new Fields(Optional.ofNullable(JSON.fromJson(json, Object.class)));
    } catch (JsonParseException invalid) {
      return MISSING;
    }
  }

  /** Returns the part below these keys. */
  public Fields at(String... path) {
    Object part = value.orElse(null);
    for (var key : path) {
      part = part instanceof Map<?, ?> map ? map.get(key) : null;
      part = part instanceof Fields fields ? fields.value.orElse(null) : part;
    }
    return part == null ? MISSING : new Fields(Optional.of(part));
  }

  String json() {
    return JSON.toJson(value.orElse(null));
  }

  public String text() {
    return text("");
  }

  String text(String otherwise) {
    return value.orElse(null) instanceof String text && !text.isEmpty()
        ? SharedTexts.of(text)
        : otherwise;
  }

  /** Returns a condition in the status of an object. */
  Fields condition(String type) {
    return at("status", "conditions").list().stream()
        .filter(one -> one.at("type").text().equals(type))
        .findFirst()
        .orElse(MISSING);
  }

  boolean isPresent() {
    return value.isPresent();
  }

  boolean isList() {
    return value.orElse(null) instanceof List;
  }

  boolean isMap() {
    return value.orElse(null) instanceof Map;
  }

  int number(int otherwise) {
    return value.orElse(null) instanceof Number number && number.doubleValue() == number.intValue()
        ? number.intValue()
        : otherwise;
  }

  boolean isTrue(boolean otherwise) {
    return value.orElse(null) instanceof Boolean flag ? flag : otherwise;
  }

  public List<Fields> list() {
    return value.orElse(null) instanceof List<?> list
        ? list.stream().map(element -> new Fields(Optional.ofNullable(element))).toList()
        : List.of();
  }

  /** Returns the texts of a list, or those below a key in each of its elements. */
  public List<String> texts(String... path) {
    return list().stream().map(element -> element.at(path).text()).toList();
  }

  /** Returns a map of texts, such as labels. */
  Map<String, String> map() {
    if (!(value.orElse(null) instanceof Map<?, ?> map)) {
      return Map.of();
    }
    var texts = new HashMap<String, String>();
    map.forEach(
        (key, text) ->
            texts.put(
                SharedTexts.of(String.valueOf(key)), SharedTexts.of(Objects.toString(text, ""))));
    return Map.copyOf(texts);
  }
}
