package io.heddle.northbound.ovsdb.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.heddle.model.relation.OvsdbError;
import java.util.Optional;

/** A request or a part of it is invalid or refused. Contains the error for the client. */
public final class OvsdbErrorException extends Exception {
  private final transient OvsdbError error;

  OvsdbErrorException(OvsdbError error) {
    super(error.details(), null, false, false);
    this.error = error;
  }

  public static OvsdbErrorException of(String error, String details) {
    return new OvsdbErrorException(OvsdbError.of(error, details));
  }

  public static OvsdbErrorException at(JsonElement syntax, String error, String details) {
    return new OvsdbErrorException(
        new OvsdbError(error, details, Optional.of(Json.sorted(syntax))));
  }

  public static OvsdbErrorException syntax(JsonElement syntax, String details) {
    return at(syntax, OvsdbError.SYNTAX_ERROR, details);
  }

  public static OvsdbErrorException syntax(String details) {
    return of(OvsdbError.SYNTAX_ERROR, details);
  }

  OvsdbError error() {
    return error;
  }

  public JsonObject json() {
    return json(error);
  }

  /**
   * The error as JSON (RFC 7047, section 3.1, {@code <error>}); "syntax" is an extension of
   * ovsdb-server.
   */
  public static JsonObject json(OvsdbError error) {
    var json = new JsonObject();
    json.addProperty("error", error.error());
    if (!error.details().isEmpty()) {
      json.addProperty("details", error.details());
    }
    error.syntax().ifPresent(syntax -> json.addProperty("syntax", syntax));
    return json;
  }
}
