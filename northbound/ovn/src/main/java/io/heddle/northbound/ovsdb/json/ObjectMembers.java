package io.heddle.northbound.ovsdb.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads the members of a JSON object and rejects those that no method asked for. The first fault is
 * kept until {@link #check} or {@link #finish}, so callers can read all members before they check.
 */
public final class ObjectMembers {
  private final String name;
  private final JsonElement json;
  private final Set<String> used = new LinkedHashSet<>();
  private Optional<OvsdbErrorException> fault = Optional.empty();

  /**
   * @param name describes the object in error messages
   */
  public ObjectMembers(JsonElement json, String name) {
    this.json = json;
    this.name = name;
    if (!json.isJsonObject()) {
      raise("Object expected.");
    }
  }

  JsonElement json() {
    return json;
  }

  /** Whether the value is an {@code <id>} (RFC 7047, section 3.1). */
  public static boolean isId(JsonElement value) {
    return Json.isString(value) && isId(value.getAsString());
  }

  /** Works without a regular expression, because nearly every string of a request is checked. */
  private static boolean isId(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
      boolean digit = i > 0 && c >= '0' && c <= '9';
      if (!letter && !digit) {
        return false;
      }
    }
    return !text.isEmpty();
  }

  static boolean isInteger(JsonElement value) {
    return value instanceof JsonPrimitive primitive
        && primitive.isNumber()
        && primitive.getAsNumber() instanceof Long;
  }

  Optional<String> id(String member) {
    return required(member, ObjectMembers::isId).map(JsonElement::getAsString);
  }

  Optional<String> optionalId(String member) {
    return optional(member, ObjectMembers::isId).map(JsonElement::getAsString);
  }

  Optional<JsonElement> string(String member) {
    return required(member, Json::isString);
  }

  Optional<JsonElement> optionalString(String member) {
    return optional(member, Json::isString);
  }

  Optional<JsonArray> array(String member) {
    return required(member, JsonElement::isJsonArray).map(JsonElement::getAsJsonArray);
  }

  public Optional<JsonArray> optionalArray(String member) {
    return optional(member, JsonElement::isJsonArray).map(JsonElement::getAsJsonArray);
  }

  Optional<JsonObject> object(String member) {
    return required(member, JsonElement::isJsonObject).map(JsonElement::getAsJsonObject);
  }

  public Optional<JsonObject> optionalObject(String member) {
    return optional(member, JsonElement::isJsonObject).map(JsonElement::getAsJsonObject);
  }

  Optional<JsonElement> optionalInteger(String member) {
    return optional(member, ObjectMembers::isInteger);
  }

  Optional<Boolean> bool(String member) {
    return required(member, Json::isBoolean).map(JsonElement::getAsBoolean);
  }

  public boolean bool(String member, boolean otherwise) {
    return optional(member, Json::isBoolean).map(JsonElement::getAsBoolean).orElse(otherwise);
  }

  private Optional<JsonElement> required(String member, Predicate<JsonElement> type) {
    var value = optional(member, type);
    if (value.isEmpty() && json instanceof JsonObject object && !object.has(member)) {
      raise("Required '" + member + "' member is missing.");
    }
    return value;
  }

  private Optional<JsonElement> optional(String member, Predicate<JsonElement> type) {
    var value = json instanceof JsonObject object ? object.get(member) : null;
    if (value == null) {
      return Optional.empty();
    }
    if (!type.test(value)) {
      raise("Type mismatch for member '" + member + "'.");
      return Optional.empty();
    }
    used.add(member);
    return Optional.of(value);
  }

  /** Records a fault in the object, unless there is an earlier one. */
  void raise(String details) {
    if (fault.isEmpty()) {
      var text = "Parsing " + name + " failed: " + details;
      fault =
          Optional.of(
              json.isJsonObject()
                  ? OvsdbErrorException.syntax(json, text)
                  : OvsdbErrorException.syntax(text));
    }
  }

  /**
   * Throws the recorded fault, if any. Otherwise all required members exist and have the right
   * type.
   */
  void check() throws OvsdbErrorException {
    if (fault.isPresent()) {
      throw fault.get();
    }
  }

  /** Like {@link #check}, but also rejects members that no method asked for. */
  public void finish() throws OvsdbErrorException {
    check();
    if (used.size() == json.getAsJsonObject().size()) {
      return;
    }
    var others = new LinkedHashSet<>(json.getAsJsonObject().keySet());
    others.removeAll(used);
    if (!others.isEmpty()) {
      int more = others.size() - 1;
      var rest = more == 0 ? "" : " and " + more + " other member" + (more == 1 ? "" : "s");
      raise(
          "Member '"
              + others.iterator().next()
              + "'"
              + rest
              + (more == 0 ? " is" : " are")
              + " present but not allowed here.");
      check();
    }
  }
}
