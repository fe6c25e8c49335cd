package io.heddle.kubernetes.store;

import io.heddle.kubernetes.object.ObjectId;
import java.util.Map;

/**
 * A write to the API server that its objects do not show yet.
 *
 * @param subject the object that gets the event about a failure
 * @param what such as "its addresses", for that event
 */
public record Patch(
    Part.Subject subject, String what, Verb verb, ObjectId target, Map<String, ?> body) {
  /** Stands for the time of the write, so that a repeated patch is equal. */
  public static final String NOW = "$now";

  public enum Verb {
    STATUS,
    PATCH,
    CREATE,
    DELETE
  }

  /** With the UID, the server refuses the patch for a successor with the same name. */
  public static Patch status(Part.Subject subject, String what, Map<String, ?> status) {
    var body = Map.of("metadata", Map.of("uid", subject.uid()), "status", status);
    return new Patch(subject, what, Verb.STATUS, subject.id(), body);
  }

  public static Map<String, String> condition(
      String type, boolean holds, String reason, String message) {
    return Map.of(
        "type",
        type,
        "status",
        holds ? "True" : "False",
        "reason",
        reason,
        "message",
        message,
        "lastTransitionTime",
        NOW);
  }
}
